/** A workload: which calls clients make, and what their history must satisfy. */
import type { Random } from "../../base/random.ts";
import type { CheckHistoryOptions } from "../../histories/linearizability/history.ts";
import type { Level } from "../../results/levels.ts";
import type { Completion, Request } from "./recorder.ts";

/**
 * Defines the calls that clients make in a test run, and how their history is checked.
 *
 * @typeParam R the calls, as a union of type aliases; `invoke` receives them.
 * @category Workloads
 */
export interface Workload<R extends Request = Request> {
  /** The workload's name in reports. */
  readonly name: string;
  /**
   * How the history is checked: either the options of `checkHistory`, which name a data type such
   * as a register, or the isolation levels that transactions must satisfy. If those are undefined,
   * they are checked as by `transactions` without a level.
   */
  readonly check:
    | Pick<CheckHistoryOptions, "object" | "guarantee" | "initial">
    | { readonly levels: readonly Level[] | undefined };
  /**
   * Whether the system is only eventually consistent. It then gets time to converge before the
   * final reads, which every node must answer. Otherwise a response from any one node suffices.
   */
  readonly isEventual?: boolean;
  /** Creates the generator that chooses the clients' calls during one test run. */
  readonly start: (random: Pick<Random, "next" | "below">) => CallGenerator<R>;
}

/**
 * Chooses the calls that clients make during one run of a workload.
 * @category Workloads
 */
export interface CallGenerator<R extends Request = Request> {
  /** Returns the next call for a client to make. */
  readonly next: (client: string) => R;
  /**
   * Called after each call completes, including final reads, so that later calls can depend on it.
   */
  observe?(client: string, request: R, completion: Completion): void;
  /**
   * Returns the reads to make at the end of the test. They should cover everything that was
   * written, or a lost write or a dead system can go unnoticed. One client runs each inner sequence
   * in order. The next read is taken from a sequence only after `observe` has seen the previous
   * read's response.
   */
  readonly finalReads?: () => Iterable<Iterable<R>>;
}
