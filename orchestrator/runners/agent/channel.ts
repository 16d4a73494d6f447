// The lab's end of the channel to an agent, over the connection that is attached to its container.

import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { Duplex, type Writable } from 'node:stream';
import { ERROR_CODES, LabError } from '../../errors.ts';
import { drain } from '../docker/streams.ts';
import { type Address, type Calls, type Line, type Note, SENT, TARGET } from './protocol.ts';
import { SESSION_OPTIONS, SILENT_S, watchSession } from './session.ts';

const STDERR_KEPT_CHARS = 4_096;
const MOST_LINE_CHARS = 16 << 20;

export class Channel {
  readonly #session: ClientHttp2Session;
  readonly #socket: Duplex;
  readonly #url: string;
  readonly #lost = Promise.withResolvers<LabError>();
  #loss: LabError | null = null;
  #isSilent = false;
  #stderr = '';

  /** url: that of the daemon, for messages. */
  constructor(socket: Duplex, url: string) {
    this.#socket = socket;
    this.#url = url;
    const wire = new Duplex({
      read: () => undefined,
      write: (bytes: Buffer, _encoding, done) => socket.write(bytes, () => done()),
    });
    this.#session = connect('http://agent', { ...SESSION_OPTIONS, createConnection: () => wire });
    this.#session.on('error', () => this.close());
    const heard = watchSession(this.#session, () => {
      this.#isSilent = true;
      this.close();
    });
    const stdout = (bytes: Buffer) => {
      heard();
      wire.push(bytes);
    };
    const stderr = (bytes: Buffer) => {
      this.#stderr = (this.#stderr + bytes.toString()).slice(-STDERR_KEPT_CHARS);
    };
    const close = () => this.close();
    drain(socket, { stdout, stderr }).then(close, close);
  }

  /** Resolves when the channel has ended, with the error for those who still needed it. */
  get lost(): Promise<LabError> {
    return this.#lost.promise;
  }

  /** Whether it ended because nothing arrived any more. */
  get isSilent(): boolean {
    return this.#isSilent;
  }

  async call<Name extends keyof Calls>(
    name: Name,
    question: Calls[Name][0],
    onNote?: (note: Note) => void,
  ): Promise<Calls[Name][1]> {
    return this.#answer(this.#request(name).end(JSON.stringify(question)), onNote);
  }

  /** The agent unpacks into this folder the archive that `write` writes. */
  async upload(folder: string, write: (to: Writable) => Promise<void>): Promise<void> {
    const stream = this.#request('upload', folder);
    await this.#unlessLost(Promise.all([this.#answer(stream), write(stream)]));
  }

  /** `read` gets the folder of the last run as an archive. */
  async download(read: (from: Duplex) => Promise<void>): Promise<void> {
    await this.#unlessLost(read(this.#request('download').end()));
  }

  /** Opens a TCP connection from the agent. Throws when the channel has ended. */
  connect(address: Address): Duplex {
    return this.#request('connect', JSON.stringify(address));
  }

  close(): void {
    const crash = /^(?:\w*Error\b|FATAL).*/m.exec(this.#stderr)?.[0];
    const why = this.#isSilent
      ? `nothing has arrived for ${SILENT_S} s`
      : (crash ?? 'the daemon went away, the connection broke, or its container was ended');
    this.#loss ??= new LabError(
      'machine-lacks',
      `the agent at ${this.#url} is lost: ${why}`,
      'try again when docker info answers; the agent removes what it made, and so does lab clean',
    );
    this.#lost.resolve(this.#loss);
    this.#session.destroy();
    this.#socket.destroy();
  }

  #request(name: string, target = ''): ClientHttp2Stream {
    if (this.#loss !== null) throw this.#loss;
    return this.#session.request({ ':method': 'POST', ':path': `/${name}`, [TARGET]: target });
  }

  async #unlessLost<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      throw this.#loss ?? error;
    }
  }

  #answer(stream: ClientHttp2Stream, onNote?: (note: Note) => void): Promise<unknown> {
    const read = async () => {
      let rest = '';
      for await (const text of stream.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
        const lines = (rest + (text as string)).split('\n');
        rest = lines.pop() ?? '';
        if (rest.length > MOST_LINE_CHARS) break;
        for (const line of lines.map((each) => JSON.parse(each) as Line)) {
          if ('error' in line) throw errorOf(line);
          if ('answer' in line) return line.answer;
          onNote?.(line.note);
        }
      }
      this.close();
      throw await this.lost;
    };
    stream.on('error', () => undefined);
    return this.#unlessLost(read()).finally(() => stream.resume());
  }
}

function errorOf({ error: { code, message, hint } }: Extract<Line, { error: unknown }>): Error {
  return code !== null && Object.hasOwn(ERROR_CODES, code)
    ? new LabError(code, message.replaceAll(SENT, ''), hint)
    : Object.assign(new Error(`in the agent: ${message}`), { stack: hint });
}
