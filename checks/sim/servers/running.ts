/** The real servers of each search. A server starts in the first run, and serves all later ones. */
import type { RealServer, ServerDriver, ServerProgram } from "./driver.ts";
import { startProgram } from "./process.ts";

export type AnyDriver = ServerDriver<unknown[]>;

export class RunningServer {
  /** The started server; null until `start` has succeeded. */
  server: RealServer<unknown[]> | null = null;
  /** Why the server cannot serve another run: it did not start, or did not answer. Else null. */
  failure: Error | null = null;
  /**
   * The options that the server was started with, as text. All runs of a search reuse the server,
   * so this detects a later run that asks for different options.
   */
  readonly identity: string;
  /** For each program that the driver has spawned, the function that stops it. */
  readonly #programStops: (() => void)[] = [];

  constructor(identity: string) {
    this.identity = identity;
  }

  async start(driver: AnyDriver): Promise<RealServer<unknown[]>> {
    if (this.failure !== null) throw this.failure;

    try {
      this.server ??= await driver.start((program) => this.#spawn(program));
      return this.server;
    } catch (error) {
      this.failure = error as Error;
      throw error;
    }
  }

  async stop(): Promise<void> {
    try {
      await this.server?.stop();
    } finally {
      for (const stop of this.#programStops) stop();
    }
  }

  async #spawn(program: ServerProgram): Promise<string> {
    const { folder, stop } = await startProgram(program);
    this.#programStops.push(stop);
    return folder;
  }
}

const bySearch = new WeakMap<object, Map<string, RunningServer>>();

export const runningServer = (search: object, name: string, identity: string): RunningServer => {
  const servers = bySearch.getOrInsertComputed(search, () => new Map<string, RunningServer>());
  return servers.getOrInsertComputed(name, () => new RunningServer(identity));
};

interface Stoppable {
  readonly stop: () => Promise<void>;
}

const othersBySearch = new WeakMap<object, Stoppable[]>();

/** Has a process that is no server stopped together with the servers of a search. */
export const stopWithServers = (search: object, other: Stoppable): void =>
  void othersBySearch.getOrInsertComputed(search, () => []).push(other);

/**
 * Stops all servers of a search. Errors are ignored, so that the search still gives its verdict.
 */
export const stopServers = async (search: object): Promise<void> => {
  const servers = [
    ...(bySearch.get(search)?.values() ?? []),
    ...(othersBySearch.get(search) ?? []),
  ];
  bySearch.delete(search);
  othersBySearch.delete(search);
  await Promise.allSettled(servers.map((server) => server.stop()));
};
