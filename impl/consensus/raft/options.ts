/** Extensions and limits of a Raft server. They must be equal on all servers of a cluster. */
export interface Options {
  /** PreVote: a server checks that it could win before it increments its term for an election. */
  readonly preVote: boolean;
  /**
   * CheckQuorum: a leader steps down when no quorum responds, and a server with a live leader
   * ignores vote requests. Required for lease reads.
   */
  readonly checkQuorum: boolean;
  /** A new leader appends a no-op entry, so that entries of earlier terms commit promptly. */
  readonly noOp: boolean;
  /**
   * A leader replicates entries in parallel with writing them to its disk (Raft thesis, 10.2.1).
   */
  readonly syncsLater: boolean;
  /**
   * The maximum number of AppendEntries messages in flight to a peer. 0 disables pipelining: each
   * message waits for the response to the previous one.
   */
  readonly window: number;
  /** The maximum total length of the commands in one message; a longer command is sent alone. */
  readonly batchLengthMax: number;
}

const DEFAULTS: Options = {
  preVote: true,
  checkQuorum: true,
  noOp: true,
  syncsLater: false,
  window: 64,
  batchLengthMax: 2 ** 20,
};

/**
 * Fills in default options.
 *
 * @throws RangeError if a limit is negative or NaN
 */
export const withDefaults = (options: Partial<Options>): Options => {
  const all = { ...DEFAULTS, ...options };
  for (const name of ["window", "batchLengthMax"] as const)
    if (!(all[name] >= 0)) throw new RangeError(`${name} must be at least 0: ${all[name]}`);
  return all;
};
