// Turns errors of Docker into LabErrors of one line with a remedy. They come as socket error codes, HTTP statuses and
// texts, which differ between versions.

import { type ErrorCode, LabError } from '../../errors.ts';

type Spoken = {
  readonly code?: string;
  readonly statusCode?: number;
  readonly message?: string;
  readonly json?: { readonly message?: string };
};
/** doing: what failed, such as 'creating the container …'. url: the address of the daemon. */
export type Attempt = { readonly doing: string; readonly url: string };
type Rule = {
  readonly when: (text: string, code: string) => boolean;
  readonly code: ErrorCode;
  readonly message: (attempt: Attempt, text: string) => string;
  readonly hint: string;
};

const said = (pattern: RegExp) => (text: string) => pattern.test(text);
/** Error codes of a connection that the daemon has closed. */
const LOST = ['ECONNRESET', 'EPIPE'];
const LOG = "Docker's own log says more: journalctl -u docker";

/** The program that Docker cannot start in a container. */
const NO_PROGRAM = /exec: "([^"]+)": .*(?:not found|no such file|permission denied|is a directory)/i;

/** What Docker reports when it cannot pull an image. */
export const CANNOT_PULL = new RegExp(
  'pull access denied|manifest .*(?:unknown|not found)|repository does not exist|failed to resolve|no such host|' +
    'dial tcp|TLS handshake|i/o timeout|toomanyrequests',
  'i',
);

/** What Docker reports when its machine lacks a path that a container is to mount. */
export const NO_SOURCE = /bind source path does not exist|mounts denied/i;

const RULES: readonly Rule[] = [
  {
    when: (text, code) => /CERT|SSL|TLS|SIGNATURE|EPROTO/.test(code) || /HTTP request to an HTTPS server/.test(text),
    code: 'machine-lacks',
    message: ({ url }, text) =>
      `TLS with the Docker daemon at ${url} fails: ${/SSL routines:\w*:([^:]+)/.exec(text)?.[1] ?? text}`,
    hint: 'set DOCKER_TLS_VERIFY=1, and DOCKER_CERT_PATH to the folder of ca.pem, cert.pem and key.pem for this daemon',
  },
  {
    when: (_text, code) =>
      ['ENOENT', 'ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT'].includes(code),
    code: 'machine-lacks',
    message: ({ url }) => `no Docker daemon answers at ${url}`,
    hint:
      'start it (Linux: sudo systemctl start docker; Debian and Ubuntu have it as the package docker.io), or name ' +
      'another one with DOCKER_HOST',
  },
  {
    when: (_text, code) => code === 'EACCES' || code === 'EPERM',
    code: 'machine-lacks',
    message: ({ url }) => `this user may not use the Docker daemon at ${url}`,
    hint: 'sudo usermod -aG docker $USER and log in again, or name a rootless daemon with DOCKER_HOST',
  },
  {
    when: (_text, code) => LOST.includes(code),
    code: 'machine-lacks',
    message: ({ doing }) => `the Docker daemon went away while ${doing}`,
    hint: `${LOG}; lab clean removes what is left once it is back`,
  },
  {
    when: said(/client version .* is too (old|new)|API version/i),
    code: 'machine-lacks',
    message: (_attempt, text) => `the Docker daemon speaks another version: ${text}`,
    hint: 'install Docker Engine 20.10 or newer',
  },
  {
    when: said(/no space left on device/i),
    code: 'machine-lacks',
    message: ({ doing }) => `Docker has no space left for ${doing}`,
    hint: 'docker system df shows what takes it, docker system prune frees it',
  },
  {
    when: said(/pool overlaps|overlaps with|networks have same bridge/i),
    code: 'port-in-use',
    message: ({ doing }) => `${doing}: another network has addresses of this subnet`,
    hint:
      'lab clean removes what a killed lab has left; docker network ls shows the others; ' +
      '--subnet names another one',
  },
  {
    when: said(/address already in use/i),
    code: 'port-in-use',
    message: ({ doing }) => `${doing}: its address is in use`,
    hint: 'lab clean removes what a killed lab has left; docker network inspect shows who has it',
  },
  {
    when: said(/container name .* is already in use|network with name .* already exists/i),
    code: 'port-in-use',
    message: ({ doing }) => `${doing}: its name is taken`,
    hint: 'lab clean removes what a killed lab has left; else docker rm or docker network rm',
  },
  {
    when: said(CANNOT_PULL),
    code: 'machine-lacks',
    message: ({ doing }, text) => `${doing}: ${text}`,
    hint: 'where no registry can be reached: lab image build --local-base, or --base with an image that is here',
  },
  {
    when: said(/unable to set memory limit|device or resource busy/i),
    code: 'not-supported',
    message: ({ doing }) =>
      `${doing}: it uses more memory already, and this kernel (cgroup v1) does not end it for that`,
    hint: 'give it a higher limit, such as limit: 128MiB; a machine with cgroup v2 ends it',
  },
  {
    when: said(NO_PROGRAM),
    code: 'machine-lacks',
    message: ({ doing }, text) => `${doing}: its image has no program ${NO_PROGRAM.exec(text)?.[1]}`,
    hint: 'name its path inside the image: { NAME: { program: /path } }',
  },
  {
    when: said(/no such image/i),
    code: 'machine-lacks',
    message: ({ doing }, text) => `${doing}: ${text}`,
    hint: 'lab image build makes it',
  },
];

/** Docker's own message in one line. */
function wordsOf(error: unknown): string {
  const { json, message } = (error ?? {}) as Spoken;
  return (json?.message ?? message ?? String(error))
    .replace(/^\(HTTP code \d+\) [a-z ]+ - /, '')
    .trim()
    .replaceAll(/\s*\n\s*/g, '; ');
}

export function statusOf(error: unknown): number | null {
  return ((error ?? {}) as Spoken).statusCode ?? null;
}

export function isConnectionLost(error: unknown): boolean {
  return LOST.includes(((error ?? {}) as Spoken).code ?? '');
}

export function dockerFailure(error: unknown, attempt: Attempt): LabError {
  if (error instanceof LabError) return error;
  const text = wordsOf(error);
  const { code = '' } = (error ?? {}) as Spoken;
  const rule = RULES.find(({ when }) => when(text, code));
  if (rule === undefined) return new LabError('machine-lacks', `Docker: ${attempt.doing}: ${text}`, LOG, error);
  return new LabError(rule.code, rule.message(attempt, text), rule.hint, error);
}
