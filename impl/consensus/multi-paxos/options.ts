/**
 * Extensions and limits of a Multi-Paxos server. They must be equal on all servers of a cluster.
 */
export interface Options {
  /**
   * A leader steps down when no majority responds, and a server with a live leader ignores prepare
   * requests. Required for lease reads.
   */
  readonly checkQuorum: boolean;
  /** The maximum number of proposals in flight. Requests that arrive at the limit are batched. */
  readonly window: number;
  /** The maximum number of client requests batched into one log entry. */
  readonly batchSizeMax: number;
}

const DEFAULTS: Options = { checkQuorum: true, window: 16, batchSizeMax: 256 };

/**
 * Fills in default options.
 *
 * @throws RangeError for a limit below 1, which would block all proposals
 */
export const withDefaults = (options: Partial<Options>): Options => {
  const all = { ...DEFAULTS, ...options };
  for (const name of ["window", "batchSizeMax"] as const)
    if (!(all[name] >= 1)) throw new RangeError(`${name} must be at least 1: ${all[name]}`);
  return all;
};
