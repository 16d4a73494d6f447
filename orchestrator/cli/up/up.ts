// `lab up` and `lab down`: start and stop the services of docker-compose.yml, which are InfluxDB and Grafana, or five
// nodes to try by hand. `lab up` makes what they need, waits until they are healthy, prints their addresses,
// and at a terminal opens Grafana's start page.

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { EXIT, LabError } from '../../errors.ts';
import { shellWord } from '../../format/shell.ts';
import { isRemote } from '../../runners/docker/endpoint.ts';
import { connectDocker, type Engine } from '../../runners/docker/engine.ts';
import { NO_SOURCE } from '../../runners/docker/failure.ts';
import { ensureNodeImage } from '../../runners/docker/image.ts';
import { openTunnel } from '../../runners/docker/ssh-tunnel.ts';
import { CLUSTER_NODES, clusterFile } from '../../runners/services/cluster-file.ts';
import { type Compose, findCompose } from '../../runners/services/compose.ts';
import {
  endForwarder,
  filesVolume,
  type Group,
  GROUPS,
  sendFiles,
  startForwarder,
} from '../../runners/services/far-services.ts';
import {
  CLUSTER_TOKEN,
  forgetServices,
  GRAFANA_PASSWORD,
  INFLUX_TOKEN,
  madePath,
  makeSecrets,
  noteServices,
  removeMade,
  type Services,
  writeMade,
} from '../../runners/services/secrets.ts';
import type { JsonDocuments } from '../json-documents.ts';
import type { Stop } from '../shared/flags.ts';
import { jsonDocument } from '../shared/output.ts';
import { openPage } from '../shared/report-page.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';

export type UpFlags = { readonly cluster?: string; readonly prepare: boolean; readonly json: boolean };
export type DownFlags = { readonly volumes: boolean; readonly json: boolean };

/** The name of the image in docker-compose.yml. */
const NODE_IMAGE = { repository: 'consensus-lab-node', tag: 'made-by-lab-up' };
/** The services, each with its port inside the container. */
const PORTS: { readonly [group in Group]: { readonly [service: string]: number } } = {
  dashboards: { influxdb: 8_086, grafana: 3_000 },
  cluster: Object.fromEntries(CLUSTER_NODES.map((node) => [node, 7_000])),
};
const ANSWER_WITHIN_MS = 10_000;
const EXAMPLE_COMMAND = '{"id":"me:1","op":{"type":"put","key":"k","value":"v"}}';

function say(line: string): void {
  toStderr(`${line}\n`);
}

/** Returns the exit code. What it has started is stopped again when something fails, and after Ctrl-C. */
export async function bringUp(flags: UpFlags, stop: Stop): Promise<number> {
  try {
    await prepareAndStart(flags);
    return EXIT.ok;
  } catch (error) {
    // Compose fails too when Ctrl-C reaches it.
    if (stop.requested) return EXIT.interrupted;
    throw error;
  }
}

async function prepareAndStart(flags: UpFlags): Promise<void> {
  const cluster = flags.cluster === undefined ? null : clusterFile(flags.cluster);
  const engine = await connectDocker();
  const compose = await composeFor(engine);
  const { rootless, remapped } = await engine.describe();
  // Where the daemon maps users, the files of a container belong to another user outside.
  makeSecrets(process.getuid?.() === 0 && !rootless && !remapped);
  if (cluster !== null) await makeImage(engine);
  const changed = cluster !== null && writeMade('cluster.json', `${JSON.stringify(cluster)}\n`);
  const isFar = isRemote(engine.endpoint);
  if (!flags.prepare) {
    if (cluster === null) return bringUpDashboards(compose, isFar, flags.json);
    say(`starting ${CLUSTER_NODES.length} nodes of ${cluster.protocol}`);
    return announceCluster(cluster.protocol, await start(compose, 'cluster', isFar, changed), flags.json);
  }
  const variables = Object.entries(isFar ? await sendFiles(compose) : {});
  const command = [...variables.map(([name, value]) => `${name}=${shellWord(value)}`), 'docker compose up --wait'];
  const prepared = Object.keys(PORTS[cluster === null ? 'dashboards' : 'cluster']);
  const token =
    cluster === null ? `LAB_INFLUX_TOKEN_FILE=${shown(INFLUX_TOKEN)} lets lab run --sink influx write there\n` : '';
  announce(flags.json, { prepared }, `${[...command, ...prepared].join(' ')} starts them\n${token}`);
}

async function composeFor({ endpoint: { connection } }: Engine): Promise<Compose> {
  const compose = await findCompose();
  // Compose would log in for each of its connections.
  if ('ssh' in connection)
    compose.setVariables({ DOCKER_HOST: `unix://${await openTunnel(connection.ssh)}`, DOCKER_CONTEXT: '' });
  return compose;
}

/** Returns the URLs of the services on this machine. Docker Desktop is not far: it shares files and ports by itself. */
async function start(compose: Compose, group: Group, isFar: boolean, again: boolean): Promise<readonly string[]> {
  if (isFar) compose.setVariables(await sendFiles(compose));
  else await endForwarder(group);
  try {
    await compose.up(Object.keys(PORTS[group]), again);
  } catch (error) {
    // A socket of this machine may lead to another one.
    if (!isFar && error instanceof LabError && NO_SOURCE.test(error.message)) return start(compose, group, true, again);
    throw error;
  }
  const urls = await Promise.all(Object.entries(PORTS[group]).map(([service, port]) => compose.url(service, port)));
  if (!isFar) return urls;
  say('forwarding their ports to this machine; after a lost connection, lab up does that again');
  return startForwarder(group, urls);
}

async function makeImage(engine: Engine): Promise<void> {
  const { tag } = await ensureNodeImage(engine, null, (line) => say(`docker: ${line}`));
  await engine.images.tag(tag, NODE_IMAGE.repository, NODE_IMAGE.tag);
}

function announce(json: boolean, document: JsonDocuments['up' | 'down'], text: string): void {
  toStdout(json ? jsonDocument<'up' | 'down'>(document) : text);
}

/** The shortest path from the working folder. */
function shown(name: string): string {
  const path = madePath(name);
  const short = relative(process.cwd(), path);
  return short.length < path.length ? short : path;
}

async function bringUpDashboards(compose: Compose, isFar: boolean, json: boolean): Promise<void> {
  // Grafana shows reports from this folder. If Docker made it, it would belong to root.
  const results = resolve(process.env['LAB_RESULTS'] ?? 'results');
  if (!existsSync(results)) mkdirSync(results, { recursive: true });
  compose.setVariables({ LAB_RESULTS: results });
  say('starting InfluxDB and Grafana; their images are pulled once');
  const [influxUrl = '', grafanaUrl = ''] = await start(compose, 'dashboards', isFar, false);
  const services: Services = { influxUrl, grafanaUrl };
  await checkToken(services.influxUrl);
  noteServices(services);
  announce(
    json,
    {
      influxdb: { url: services.influxUrl, tokenFile: madePath(INFLUX_TOKEN) },
      grafana: { url: services.grafanaUrl, passwordFile: madePath(GRAFANA_PASSWORD) },
    },
    `Grafana   ${services.grafanaUrl}  what runs now, and all boards; admin's password in ${shown(GRAFANA_PASSWORD)}
InfluxDB  ${services.influxUrl}  bucket lab, token in ${shown(INFLUX_TOKEN)}
lab run experiments/quickstart.yaml --sink influx writes there, lab down ends them
`,
  );
  if (!json && process.stdout.isTTY) openPage(services.grafanaUrl);
}

/** InfluxDB reads the token file only when its data are created, so older data may need another token. */
async function checkToken(url: string): Promise<void> {
  const authorization = `Token ${readFileSync(madePath(INFLUX_TOKEN), 'utf8')}`;
  const answer = await fetch(`${url}/query?db=lab&q=SHOW%20MEASUREMENTS`, {
    headers: { authorization },
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
  }).catch(() => null);
  if (answer?.ok === true) return;
  throw new LabError(
    'machine-lacks',
    `InfluxDB at ${url} does not take the token in ${shown(INFLUX_TOKEN)} ` +
      `(${answer === null ? 'no answer' : `HTTP ${answer.status}`})`,
    'its data were made with another one: put that one back, or lab down --volumes removes the data',
  );
}

function announceCluster(protocol: string, addresses: readonly string[], json: boolean): void {
  const urls = CLUSTER_NODES.map((node, index) => ({ node, url: addresses[index] ?? '' }));
  const [first = { url: '' }] = urls;
  announce(
    json,
    { protocol, nodes: urls, tokenFile: madePath(CLUSTER_TOKEN) },
    `${urls.map(({ node, url }) => `${node}  ${url}\n`).join('')}
curl ${first.url}/status
curl -H "Authorization: Bearer $(cat ${shown(CLUSTER_TOKEN)})" -d '${EXAMPLE_COMMAND}' ${first.url}/commands
docker compose kill n2, docker compose start n2: it crashes, it comes back; lab down ends all
`,
  );
}

export async function bringDown({ volumes, json }: DownFlags): Promise<void> {
  await Promise.all(GROUPS.map(endForwarder));
  const engine = await connectDocker();
  const compose = await composeFor(engine);
  await compose.down(volumes);
  forgetServices();
  if (volumes) {
    await engine.removeVolume(await filesVolume(compose));
    removeMade();
  }
  announce(
    json,
    { volumes },
    volumes
      ? 'all services are ended, their data and secrets are removed\n'
      : 'all services are ended; their data stay: lab down --volumes removes them\n',
  );
}
