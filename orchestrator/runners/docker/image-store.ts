// The images of a Docker daemon: finding, fetching, building, naming and removing them.

import type Docker from 'dockerode';
import { LabError } from '../../errors.ts';
import { splitLines } from '../lines.ts';
import { callDaemon, unless } from './call.ts';
import { DaemonLog } from './daemon-log.ts';
import { dockerFailure, isConnectionLost, statusOf } from './failure.ts';
import type { BuildSpec, Image } from './specs.ts';

const BUILD_WITHIN_MS = 900_000;

export class ImageStore {
  readonly #docker: Docker;
  readonly #url: string;
  readonly #stillThere: () => Promise<void>;

  /** stillThere: rejects when the daemon has ended. */
  constructor(docker: Docker, url: string, stillThere: () => Promise<void>) {
    this.#docker = docker;
    this.#url = url;
    this.#stillThere = stillThere;
  }

  /** null: there is no such image. */
  async find(reference: string): Promise<Image | null> {
    try {
      const found = await this.#call(`looking for the image ${reference}`, (abortSignal) =>
        this.#docker.getImage(reference).inspect({ abortSignal } as object),
      );
      return {
        id: found.Id,
        tags: found.RepoTags ?? [],
        labels: found.Config.Labels ?? {},
        createdS: Date.parse(found.Created) / 1_000,
        bytes: found.Size,
      };
    } catch (error) {
      if (error instanceof LabError && statusOf(error.cause) === 404) return null;
      throw error;
    }
  }

  /** The images with a label, the newest first. */
  async labelled(label: string): Promise<readonly Image[]> {
    const found = await this.#call('listing the images', (abortSignal) =>
      this.#docker.listImages({ filters: { label: [label] }, abortSignal }),
    );
    return found
      .map(({ Id, RepoTags, Labels, Created, Size }) => ({
        id: Id,
        tags: RepoTags ?? [],
        labels: Labels ?? {},
        createdS: Created,
        bytes: Size,
      }))
      .sort((a, b) => b.createdS - a.createdS);
  }

  /** The ids of the images that containers use, running or not. */
  async inUse(): Promise<ReadonlySet<string>> {
    const containers = await this.#call('listing the containers', (abortSignal) =>
      this.#docker.listContainers({ all: true, abortSignal }),
    );
    return new Set(containers.map(({ ImageID }) => ImageID));
  }

  /**
   * Removes this name of an image, and the image with its last name. Does nothing when the image is gone or a container
   * uses it.
   */
  async remove(reference: string): Promise<void> {
    await this.#call(`removing the image ${reference}`, (abortSignal) =>
      this.#docker.getImage(reference).remove({ abortSignal }),
    ).catch(unless(404, 409));
  }

  async pull(reference: string, onLine: (line: string) => void): Promise<void> {
    const doing = `pulling the image ${reference}`;
    await this.#call(
      doing,
      async (abortSignal) => this.#follow(doing, await this.#docker.pull(reference, { abortSignal }), onLine),
      BUILD_WITHIN_MS,
    );
  }

  /** onLine gets the output of the build. Rejects with the step that failed. */
  async build({ context, tag, args, labels }: BuildSpec, onLine: (line: string) => void): Promise<void> {
    const doing = `building the image ${tag}`;
    await this.#upload(doing, async (abortSignal) => {
      // The types allow only a path or a stream, but dockerode sends a buffer too.
      const stream = await this.#docker.buildImage(context as unknown as NodeJS.ReadableStream, {
        t: tag,
        buildargs: { ...args },
        labels: { ...labels },
        forcerm: true,
        abortSignal,
      });
      await this.#follow(doing, stream, onLine);
    });
  }

  /** Gives an image another name. */
  async tag(reference: string, repository: string, tag: string): Promise<void> {
    await this.#call(`naming the image ${reference}`, (abortSignal) =>
      this.#docker.getImage(reference).tag({ repo: repository, tag, abortSignal }),
    );
  }

  /** archive: a root file system as a tar stream. */
  async import(archive: NodeJS.ReadableStream, repository: string, tag: string): Promise<void> {
    const doing = `importing the image ${repository}:${tag}`;
    await this.#upload(doing, async (abortSignal) => {
      const stream = await this.#docker.importImage(archive, { repo: repository, tag, abortSignal } as object);
      await this.#follow(doing, stream, () => undefined);
    });
  }

  /** Takes an image from another daemon. */
  async copy(reference: string, from: ImageStore): Promise<void> {
    const doing = `copying the image ${reference}`;
    await this.#upload(doing, async (abortSignal) => {
      const archive = await from.#docker.getImage(reference).get();
      await this.#follow(doing, await this.#docker.loadImage(archive, { abortSignal } as object), () => undefined);
    });
  }

  /** Reads the records that a long call sends. Rejects when one of them reports a failure. */
  #follow(doing: string, stream: NodeJS.ReadableStream, onLine: (line: string) => void): Promise<void> {
    const log = new DaemonLog(doing, onLine);
    return new Promise((resolve, reject) => {
      splitLines(stream, (line) => log.heard(line));
      stream.on('error', reject).on('end', () => {
        if (log.failure === null) resolve();
        else reject(dockerFailure({ message: log.failure }, { doing: log.doing, url: this.#url }));
      });
    });
  }

  /** A daemon that refuses an upload closes the connection, sometimes before the reason is read. */
  async #upload(doing: string, work: (abortSignal: AbortSignal) => Promise<void>): Promise<void> {
    try {
      await this.#call(doing, work, BUILD_WITHIN_MS);
    } catch (error) {
      if (!(error instanceof LabError) || !isConnectionLost(error.cause)) throw error;
      await this.#stillThere();
      throw new LabError(
        'machine-lacks',
        `the Docker daemon broke off ${doing}`,
        "mostly it has no space left: docker system df shows what takes it; Docker's own log says more",
        error,
      );
    }
  }

  #call<T>(doing: string, work: (abortSignal: AbortSignal) => Promise<T>, withinMs?: number): Promise<T> {
    return callDaemon({ doing, url: this.#url, withinMs }, work);
  }
}
