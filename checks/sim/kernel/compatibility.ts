/**
 * The differences between the versions of replay tokens.
 *
 * Users keep tokens in their tests, so a token must replay exactly the same run in every release. A
 * change that brings the simulator closer to Node, but adds or reorders events, therefore applies
 * only from a new token version. Each such change is a flag here, which the kernel or a simulated
 * built-in reads from `run.compatibility`. Searches always use the latest version.
 *
 * Version 4 has no flag. It only adds choices: aimed faults, and the faults of single messages.
 * Version 5 differs from it only in consensus tests.
 */

export type TokenVersion = 1 | 2 | 3 | 4 | 5 | 6;

/** The version that a search uses. */
export const LATEST_TOKEN_VERSION: TokenVersion = 6;
/** The version for which a seed alone stands. */
export const SEED_TOKEN_VERSION: TokenVersion = 4;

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

  /**
   * Whether `fetch` is undici's, as in Node, rather than an imitation. Sockets then also honour block
   * lists, `reusePort`, `localAddress` and `checkServerIdentity`, and object URLs follow the seed.
   */
  readonly hasUndici: boolean;
  /** Whether default delays alone never cause a violation through a timeout of the platform. */
  readonly exemptsPlatformTimeouts: boolean;
  /** Whether `close` of an HTTP server also ends a connection that has sent no request. */
  readonly closesUnusedConnections: boolean;
  /** Whether `disconnect` may break an idle connection, and a real server's reply be split or cut. */
  readonly breaksIdleConnections: boolean;
  /**
   * Whether PostgreSQL has `transaction_timeout` and a UTF-8 locale by default, and PL/pgSQL can handle
   * the timeout of a lock.
   */
  readonly hasServerTimeouts: boolean;
  /** Whether `SCAN` of the imitation of Redis has a cursor, and the order of keys follows the seed. */
  readonly scansByCursor: boolean;
  /**
   * Whether a host has its own `TZ` and locale, only strings in `process.env`, files that deny access, and the
   * options of Node 26 for `fs`. A pending disk call may then also take effect in the middle of a step.
   */
  readonly hasHostEnvironment: boolean;
  /** Whether each node must serve `clients: "any"` again, and a joint change has several members. */
  readonly hasStrictProgress: boolean;
  /** Whether a prolonged run fires each pending timer with `unref` once, however far off it is. */
  readonly firesDistantTimers: boolean;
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
  hasUndici: version >= 6,
  exemptsPlatformTimeouts: version >= 6,
  closesUnusedConnections: version >= 6,
  breaksIdleConnections: version >= 6,
  hasServerTimeouts: version >= 6,
  scansByCursor: version >= 6,
  hasHostEnvironment: version >= 6,
  hasStrictProgress: version >= 6,
  firesDistantTimers: version >= 6,
});
