/** The public types of `w.races`. */
import type { AppClient } from "../app/options.ts";

/**
 * A request for `w.races`: it calls the application, and returns the response. Its second argument
 * is the result of the application's `prepare`.
 * @category Applications
 */
export type RaceRequest<Prepared = undefined> = (
  client: AppClient,
  prepared: Prepared,
) => Promise<{ readonly status: number; readonly body?: unknown }>;

/**
 * The options of `w.races`: which requests to try, and what to compare with their serial orders.
 * @category Applications
 */
export interface RaceOptions {
  /** The requests to send at once, by name. Default: all pairs, each request with itself too. */
  readonly pairs?: readonly (readonly [string, string])[];
  /** The requests that must take effect once if they are repeated after a lost reply or a fault. */
  readonly retries?: readonly string[];
  /**
   * Whether a body that no serial order gives is a race. If this is not set, such a body leaves the
   * result open.
   */
  readonly bodies?: boolean;
  /** What not to compare, such as `audit_log`, `users.seen`, `redis:stats` or `api.test/events`. */
  readonly ignore?: readonly string[];
  /** The statuses that may refuse a request that has no effect. Default: 409, 412, 423 and 429. */
  readonly conflicts?: readonly number[];
  /**
   * Work that goes on after a reply counts as finished once no table has changed for this many
   * virtual ms. Default: 3,000.
   */
  readonly quiet?: number;
}
