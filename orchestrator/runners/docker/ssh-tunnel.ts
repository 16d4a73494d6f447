// Reaches a daemon by one login of the user's own ssh, which forwards a socket in the state folder to the daemon's. All
// calls of a command share it: dockerode would log in for each, and does not read the configuration of ssh.

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { LabError } from '../../errors.ts';
import { atEnd } from '../at-end.ts';
import { socketPath, stateFolder } from '../state/state-folder.ts';
import type { SshTarget } from './endpoint.ts';

const LOGIN_WITHIN_MS = 60_000;
const STDERR_KEPT_CHARS = 4_096;
const NO_PROGRAM = 127;
const OPTIONS = [
  'BatchMode=yes',
  'ConnectTimeout=20',
  'ExitOnForwardFailure=yes',
  'ServerAliveInterval=10',
  'ServerAliveCountMax=3',
  'ForwardAgent=no',
  'RemoteCommand=none',
  // A shared connection would go on forwarding after the lab has ended.
  'ControlPath=none',
].flatMap((option) => ['-o', option]);
/** ssh leaves its socket behind, and a lab that was killed cannot remove it. */
const THEN_REMOVE = 'ssh "$@"; code=$?; rm -f "$0"; exit $code';

const tunnels = new Map<string, Promise<string>>();

/** Returns the path of the socket on this machine. Rejects with a LabError. */
export function openTunnel(target: SshTarget): Promise<string> {
  const key = JSON.stringify(target);
  const tunnel = tunnels.get(key) ?? logIn(target, () => tunnels.delete(key));
  tunnels.set(key, tunnel);
  return tunnel;
}

function logIn(target: SshTarget, ended: () => void): Promise<string> {
  const path = socketPath(stateFolder(), `ssh-${randomBytes(4).toString('hex')}`);
  // cat shows by its echo that the login is done, and ends it when the lab's end of the input closes.
  const words = ['-T', ...OPTIONS, '-L', `${path}:${target.socket}`, ...loginOf(target), 'cat'];
  // Ctrl-C must not reach ssh, because the results of an interrupted run still come through it.
  const child = spawn('sh', ['-c', THEN_REMOVE, path, ...words], { detached: true });
  const close = () => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) process.kill(-child.pid);
    rmSync(path, { force: true });
  };
  atEnd(close);
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said = (said + text).slice(-STDERR_KEPT_CHARS);
  });
  child.stdin.on('error', () => undefined).write('\n');
  const late = setTimeout(close, LOGIN_WITHIN_MS);
  return new Promise<string>((resolve, reject) => {
    child.stdout.on('data', () => resolve(path));
    child.once('error', () => reject(loginFailure(target, NO_PROGRAM, '')));
    child.once('close', (code) => {
      ended();
      reject(loginFailure(target, code, said));
    });
  }).finally(() => clearTimeout(late));
}

function loginOf({ host, port }: SshTarget): readonly string[] {
  return port === '' ? [host] : ['-p', port, host];
}

function loginFailure(target: SshTarget, code: number | null, said: string): LabError {
  const login = loginOf(target).join(' ');
  const failure = (message: string, hint: string) => new LabError('machine-lacks', message, hint);
  if (code === NO_PROGRAM)
    return failure(`ssh, which reaches ${target.host}, is not there`, 'install the client of OpenSSH');
  if (/Permission denied|Too many authentication failures/.test(said))
    return failure(
      `${target.host} refuses the keys of ssh`,
      `ssh-copy-id ${login} installs yours there; the lab asks for no passphrase, so unlock it with ssh-add`,
    );
  if (said.includes('Host key verification failed'))
    return failure(
      `the host key of ${target.host} is unknown, or has changed`,
      `ssh ${login} shows its fingerprint, and says how to accept it`,
    );
  return failure(
    `ssh does not reach ${target.host}: ${said.trim().split('\n').at(-1) || 'no answer'}`,
    `ssh -v ${login} shows more`,
  );
}

/** The server of ssh does not tell these reasons apart. */
export function socketRefusal({ host, socket }: SshTarget): LabError {
  return new LabError(
    'machine-lacks',
    `${host} has no Docker daemon at ${socket}, or may not use it`,
    'there: start Docker, join the group docker, and let sshd forward (AllowTcpForwarding, ' +
      'AllowStreamLocalForwarding); ssh://host/path names another socket',
  );
}
