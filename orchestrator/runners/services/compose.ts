// Runs the Docker Compose of the user in the folder of docker-compose.yml, so that its own settings apply
// (COMPOSE_PROJECT_NAME, docker-compose.override.yml, .env). Each of its failures becomes an error of one line.

import { spawn } from 'node:child_process';
import { LabError } from '../../errors.ts';
import { CANNOT_PULL, dockerFailure } from '../docker/failure.ts';
import { PACKAGE_ROOT } from '../package-files.ts';

const OLDEST = [2, 20] as const;
const CALL_WITHIN_MS = 60_000;
/** Long enough to pull images. */
const UP_WITHIN_MS = 1_800_000;
const HEALTHY_WITHIN_S = 180;
const DOWN_WITHIN_MS = 120_000;
const KEPT_CHARS = 65_536;
const MOST_SAID_CHARS = 300;
const ALL = ['--profile', '*'];
/** Lines that report progress, not errors. */
const PROGRESS = [
  /^\s*(Container|Network|Volume|Image|Service)\b(?!.*Error)/,
  /^\s*[\w-]+ (Pulling|Pulled|Skipped|Interrupted|Downloading|Extracting|Waiting)/,
  /^time=|^\s*$/,
];

type Ended = { readonly code: number | null; readonly stdout: string; readonly stderr: string };
type Finding = { readonly argv: readonly string[]; readonly found: string | null };

function run(argv: readonly string[], withinMs: number, env = process.env): Promise<Ended> {
  const [program = '', ...rest] = argv;
  return new Promise((resolve, reject) => {
    const child = spawn(program, rest, { cwd: PACKAGE_ROOT, env, stdio: ['ignore', 'pipe', 'pipe'] });
    // The timeout of spawn() would keep this process alive even when the program does not exist.
    const late = setTimeout(() => child.kill(), withinMs);
    const said = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => {
        said[name] = (said[name] + text).slice(-KEPT_CHARS);
      });
    child.once('error', (error) => {
      clearTimeout(late);
      reject(error);
    });
    child.once('close', (code) => {
      clearTimeout(late);
      resolve({ code, ...said });
    });
  });
}

/** Not every Debian and Ubuntu has a package with a version that is new enough, but this works on both. */
const REMEDY =
  'on Linux: curl -L --create-dirs -o ~/.docker/cli-plugins/docker-compose ' +
  'https://github.com/docker/compose/releases/latest/download/docker-compose-linux-$(uname -m) && ' +
  'chmod +x ~/.docker/cli-plugins/docker-compose; elsewhere: docs.docker.com/compose/install';

/** Finds the plug-in of Docker, or Compose as a program of its own. Rejects with a LabError when there is neither. */
export async function findCompose(): Promise<Compose> {
  const findings = await Promise.all(
    [['docker', 'compose'], ['docker-compose']].map(async (argv): Promise<Finding> => {
      const ended = await run([...argv, 'version', '--short'], CALL_WITHIN_MS).catch(() => null);
      return { argv, found: ended?.code === 0 ? ended.stdout.trim() : null };
    }),
  );
  const usable = findings.find(({ found }) => found !== null && isNewEnough(found));
  if (usable?.found != null) return new Compose(usable.argv, usable.found);
  const old = findings.find(({ found }) => found !== null);
  if (old === undefined)
    throw new LabError('machine-lacks', 'Docker Compose, which starts the services, is not there', REMEDY);
  throw new LabError('machine-lacks', `Docker Compose ${old.found} is too old: ${OLDEST.join('.')} is needed`, REMEDY);
}

/** version: such as 'v2.40.3' or '2.40.3+ds1'. Builds from source, such as that of conda-forge, say 'dev'. */
export function isNewEnough(version: string): boolean {
  if (version === 'dev') return true;
  const [, major, minor] = /^v?(\d+)\.(\d+)/.exec(version) ?? [];
  return Number(major) > OLDEST[0] || (Number(major) === OLDEST[0] && Number(minor) >= OLDEST[1]);
}

export class Compose {
  readonly version: string;
  readonly #argv: readonly string[];
  readonly #env = { ...process.env };

  constructor(argv: readonly string[], version: string) {
    this.#argv = argv;
    this.version = version;
  }

  /** Sets variables for all later calls. */
  setVariables(variables: { readonly [name: string]: string }): void {
    Object.assign(this.#env, variables);
  }

  async project(): Promise<string> {
    const config = await this.#ask('reading docker-compose.yml', ['config', '--format', 'json']);
    return (JSON.parse(config) as { readonly name: string }).name;
  }

  /** The names of the services that run. */
  async running(): Promise<ReadonlySet<string>> {
    return new Set(
      (await this.#ask('listing the services', [...ALL, 'ps', '--services', '--status', 'running']))
        .split('\n')
        .filter((line) => line !== ''),
    );
  }

  /** Resolves when all services are healthy. If one is not, those that were started here are removed again. */
  async up(services: readonly string[], again: boolean): Promise<void> {
    const before = await this.running();
    const argv = [
      'up',
      '--detach',
      '--wait',
      '--wait-timeout',
      String(HEALTHY_WITHIN_S),
      ...(again ? ['--force-recreate'] : []),
      ...services,
    ];
    const { code, stderr } = await this.#run(argv, UP_WITHIN_MS);
    if (code === 0) return;
    const failure = await this.#failureOf(stderr);
    const started = services.filter((service) => !before.has(service));
    // An error of this clean-up would hide the real one, so it is ignored.
    if (before.size === 0) await this.#run([...ALL, 'down'], DOWN_WITHIN_MS);
    else if (started.length > 0) await this.#run(['rm', '--stop', '--force', ...started], DOWN_WITHIN_MS);
    throw failure;
  }

  /** Stops all services of the project, whatever their profile. */
  async down(volumes: boolean): Promise<void> {
    await this.#ask(
      'stopping the services',
      [...ALL, 'down', '--remove-orphans', ...(volumes ? ['--volumes'] : [])],
      DOWN_WITHIN_MS,
    );
  }

  /** The address of a service's port, such as 'http://127.0.0.1:8086'. */
  async url(service: string, port: number): Promise<string> {
    return `http://${(await this.#ask(`looking for the port of ${service}`, ['port', service, String(port)])).trim()}`;
  }

  async #failureOf(stderr: string): Promise<LabError> {
    const service = unhealthyService(stderr);
    if (service === null) return composeFailure(stderr, 'starting the services');
    const logs = await this.#run(
      ['logs', '--no-log-prefix', '--no-color', '--tail', '20', service],
      CALL_WITHIN_MS,
    ).catch(() => null);
    const said = wordsOf(logs?.stdout ?? '');
    const problem = FAILED_BEFORE.test(stderr) ? 'fails' : 'does not become healthy';
    return new LabError(
      'machine-lacks',
      `${service} ${problem}${said === undefined ? '' : `; it said: ${said}`}`,
      'lab up again, or docker compose up without --detach, shows all that it says',
    );
  }

  async #ask(doing: string, argv: readonly string[], withinMs: number = CALL_WITHIN_MS): Promise<string> {
    const { code, stdout, stderr } = await this.#run(argv, withinMs);
    if (code !== 0) throw composeFailure(stderr, doing);
    return stdout;
  }

  #run(argv: readonly string[], withinMs: number): Promise<Ended> {
    return run([...this.#argv, '--ansi', 'never', '--progress', 'plain', ...argv], withinMs, this.#env);
  }
}

/** The last line that reports an error, or else the last line; undefined: there is none. */
function wordsOf(logs: string): string | undefined {
  const lines = logs
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return (lines.findLast((line) => /error|fail|cannot|denied|fatal|no such/i.test(line)) ?? lines.at(-1))?.slice(
    0,
    MOST_SAID_CHARS,
  );
}

/** How Compose names a service that has to end well before others start. */
const FAILED_BEFORE = /service "([^"]+)" didn't complete successfully/;

/**
 * The service in a text such as 'container consensus-lab-grafana-1 is unhealthy'; null: Compose failed for another
 * reason.
 */
export function unhealthyService(stderr: string): string | null {
  const [, failed] = FAILED_BEFORE.exec(stderr) ?? [];
  if (failed !== undefined) return failed;
  const [, service = null] =
    /container \S*?-([a-z0-9]+)-\d+ (?:is unhealthy|exited|has no healthcheck)/.exec(stderr) ?? [];
  return service;
}

const RULES: readonly {
  readonly when: RegExp;
  readonly failure: (found: RegExpExecArray, line: string) => LabError;
}[] = [
  {
    when: new RegExp(
      '(\\d+\\.\\d+\\.\\d+\\.\\d+:\\d+).*?' +
        '(?:address already in use|port is already allocated|ports are not available)|Bind for (\\S+) failed',
    ),
    failure: ([, socket, bound]) =>
      new LabError(
        'port-in-use',
        `${socket ?? bound} is taken by another program`,
        'end it (ss -ltnp shows it), or choose another port: LAB_INFLUX_PORT, LAB_GRAFANA_PORT, LAB_NODE_PORT ' +
          '(docker-compose.yml)',
      ),
  },
  {
    when: /not healthy after (\S+)/,
    failure: ([, after]) =>
      new LabError(
        'machine-lacks',
        `the services are not healthy after ${after}`,
        'lab up again, or docker compose up without --detach, shows all that they say',
      ),
  },
  {
    when: CANNOT_PULL,
    failure: (_found, line) =>
      new LabError(
        'machine-lacks',
        `an image cannot be pulled: ${line}`,
        'docker compose pull tries again; docker-compose.override.yml can name images that are here',
      ),
  },
  {
    when: /pool overlaps/i,
    failure: () =>
      new LabError(
        'port-in-use',
        'another network has addresses of the nodes',
        'choose another /24 by its first three numbers: LAB_CLUSTER_NET=198.19.249',
      ),
  },
];

export function composeFailure(stderr: string, doing: string): LabError {
  const line =
    stderr
      .split('\n')
      .findLast((text) => !PROGRESS.some((pattern) => pattern.test(text)))
      ?.trim() ?? 'it says nothing';
  for (const { when, failure } of RULES) {
    const found = when.exec(line);
    if (found !== null) return failure(found, line);
  }
  return dockerFailure(
    { message: line.replace(/^Error response from daemon: /, '') },
    { doing, url: process.env['DOCKER_HOST'] ?? 'its usual place' },
  );
}
