/**
 * The differences between the versions of replay tokens.
 *
 * Users keep tokens in their tests, so a token must replay exactly the same run in every release. A
 * change that brings the simulator closer to Node, but adds or reorders events, therefore applies
 * only from a new token version. Each such change is a flag here, which the kernel or a simulated
 * built-in reads from `run.compatibility`. Searches always use the latest version.
 *
 * Version 4 has no flag. It only adds choices: aimed faults, and the faults of single messages.
 * Version 5 differs only in consensus tests, so no other world prints it.
 */

export type TokenVersion = 1 | 2 | 3 | 4 | 5;

/** The version that a search uses in an ordinary world, and for which a seed alone stands. */
export const WORLD_TOKEN_VERSION: TokenVersion = 4;
export const CONSENSUS_TOKEN_VERSION: TokenVersion = 5;

/** The behaviours of the simulator that depend on the version of the replay token. */
export interface Compatibility {
  /**
   * Whether a due event waits for its phase of Node's event loop. If false, due times alone order
   * the events.
   */
  readonly hasLoopPhases: boolean;
  /**
   * Whether virtual time advances faster while code waits out a long delay in a loop of
   * `setImmediate` calls.
   */
  readonly fastForwardsPolling: boolean;

  /** Whether a `MessagePort` delivers its queued messages in one poll phase, as a batch. */
  readonly batchesPortMessages: boolean;
  /** Whether a `BroadcastChannel` reaches the channels of its own process without a latency. */
  readonly broadcastsDirectlyInProcess: boolean;

  /** Whether `crypto.randomInt` needs the thread pool only for its first call, to fill a cache. */
  readonly cachesRandomInts: boolean;
  /** Whether `crypto.subtle.importKey` completes without the thread pool. */
  readonly importsKeysAtOnce: boolean;

  /** Whether an `fs.WriteStream` buffers 16 KiB by default, rather than 64 KiB. */
  readonly hasSmallWriteBuffer: boolean;
  /** Whether `writeFile` and `appendFile` of `fs.promises` write large data in several calls. */
  readonly splitsLargeWrites: boolean;

  /**
   * Whether `dns.lookup` of an IP address calls back through `process.nextTick`, rather than after
   * a simulated job in Node's thread pool.
   */
  readonly looksUpAddressesInTick: boolean;
  /**
   * Whether `server.listen` resolves a host name as a simulated job in Node's thread pool, rather
   * than through `process.nextTick`.
   */
  readonly resolvesListenHostInPool: boolean;
  /** Whether each read of a socket is a step of its own, so that microtasks run between reads. */
  readonly separatesSocketReads: boolean;
  /** Whether a socket's shutdown completes in the loop's `pending` phase, rather than at once. */
  readonly defersSocketShutdown: boolean;
  /** Whether the body stream of `fetch` joins the HTTP chunks that arrive in one read. */
  readonly mergesFetchChunks: boolean;

  /** Whether an uncaught connect timeout of `fetch` is no violation, if default delays cause it. */
  readonly ignoresConnectTimeouts: boolean;
  /** Whether a real server's clock gives a later time at each reading within a statement. */
  readonly advancesClockReadings: boolean;

  /**
   * Whether a consensus test has lasting outages, later goals of progress, livelocks, failed writes, and
   * requests for transfers, learners and joint changes.
   */
  readonly hasFullContract: boolean;
}

export const compatibilityOf = (version: TokenVersion): Compatibility => ({
  hasLoopPhases: version >= 2,
  fastForwardsPolling: version >= 2,
  batchesPortMessages: version >= 2,
  broadcastsDirectlyInProcess: version >= 2,
  cachesRandomInts: version >= 2,
  importsKeysAtOnce: version >= 2,
  hasSmallWriteBuffer: version >= 2,
  splitsLargeWrites: version >= 2,
  looksUpAddressesInTick: version >= 2,
  resolvesListenHostInPool: version >= 2,
  separatesSocketReads: version >= 2,
  defersSocketShutdown: version >= 2,
  mergesFetchChunks: version >= 2,
  ignoresConnectTimeouts: version >= 3,
  advancesClockReadings: version >= 3,
  hasFullContract: version >= 5,
});
