/** The real servers of each search. A server starts in the first run, and serves all later ones. */
import { getOrCreate } from "../../base/collections.ts";
import type { RealServer, ServerDriver } from "./driver.ts";

export type AnyDriver = ServerDriver<unknown[]>;

export class RunningServer {
  /** Null until `start` has succeeded. */
  server: RealServer<unknown[]> | null = null;
  /** Why it cannot serve another run: it did not start, or did not answer. */
  failure: Error | null = null;
  /** The options with which it was started, as far as they can be compared. */
  readonly identity: string;

  constructor(identity: string) {
    this.identity = identity;
  }

  async start(driver: AnyDriver): Promise<RealServer<unknown[]>> {
    if (this.failure !== null) throw this.failure;
    try {
      return (this.server ??= await driver.start());
    } catch (error) {
      throw (this.failure = error as Error);
    }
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
  await Promise.allSettled(servers.map(async ({ server }) => server?.stop()));
};
