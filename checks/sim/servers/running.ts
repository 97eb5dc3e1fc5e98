/** The real servers of each search. A server starts in the first run, and serves all later ones. */
import { getOrCreate } from "../../base/collections.ts";
import type { RealServer, ServerDriver, ServerProgram } from "./driver.ts";
import { startProgram } from "./process.ts";

export type AnyDriver = ServerDriver<unknown[]>;

export class RunningServer {
  /** Null until `start` has succeeded. */
  server: RealServer<unknown[]> | null = null;
  /** Why it cannot serve another run: it did not start, or did not answer. */
  failure: Error | null = null;
  /** The options with which it was started, as far as they can be compared. */
  readonly identity: string;
  /** Stops each program that its driver has spawned. */
  readonly #programs: (() => void)[] = [];

  constructor(identity: string) {
    this.identity = identity;
  }

  async start(driver: AnyDriver): Promise<RealServer<unknown[]>> {
    if (this.failure !== null) throw this.failure;
    try {
      return (this.server ??= await driver.start((program) => this.#spawn(program)));
    } catch (error) {
      throw (this.failure = error as Error);
    }
  }

  async stop(): Promise<void> {
    try {
      await this.server?.stop();
    } finally {
      for (const stop of this.#programs) stop();
    }
  }

  async #spawn(program: ServerProgram): Promise<string> {
    const { folder, stop } = await startProgram(program);
    this.#programs.push(stop);
    return folder;
  }
}

const bySearch = new WeakMap<object, Map<string, RunningServer>>();

export const runningServer = (search: object, name: string, identity: string): RunningServer => {
  const servers = getOrCreate(bySearch, search, () => new Map<string, RunningServer>());
  return getOrCreate(servers, name, () => new RunningServer(identity));
};

/** A server that fails to stop must not take the verdict with it. */
export const stopServers = async (search: object): Promise<void> => {
  const servers = [...(bySearch.get(search)?.values() ?? [])];
  bySearch.delete(search);
  await Promise.allSettled(servers.map((server) => server.stop()));
};
