/** What the search and the reports read of a run in a world that `consensus` has made. */
import type { LastingFault } from "../../results/constants.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { Machine } from "../kernel/interfaces.ts";

export interface ConsensusState {
  readonly nodes: readonly ObservedNode[];
  /** The agreed log. The entry at position 0 has the index 1. */
  readonly log: readonly AgreedEntry[];
  /** The acknowledged commands that are not in the agreed log, in the order of their replies. */
  readonly missing: readonly string[];
  /** Why the run violates a property of the contract; null if it violates none of them. */
  readonly reason: string | null;
  /** Whether a stale read has ended the run. The linearizability checker then confirms it. */
  readonly isOver: boolean;
  /**
   * Whether this is the search's fault-free run, and has waited in vain for a first commit or leader.
   * That shows a mistake in connecting the code, so the search ends as vacuous.
   */
  readonly isIdle: boolean;
  /** The Byzantine nodes that have sent a message, and the correct nodes whose logs were compared. */
  readonly activeNodes: readonly string[];
  /** The virtual time since which progress has waited for its current goal. */
  readonly waitingSince: number;
  /** Reads the status of the nodes. Call it after each step, before evaluating the properties. */
  observe(): void;
  /** Completes the client history and the assumptions. Call it after the last step. */
  finish(isBaseline: boolean): void;
  /** Lists why a search without a violation is vacuous. Call it on the fault-free run. */
  vacuity(coverage: SearchCoverage): string[];
  /** Returns the advice to append to "the fault drop never occurred", or an empty text. */
  adviceOn(fault: string): string;
  /** Names what no run with these marks has tested, such as snapshots or an outage. */
  untested(marks: ReadonlyMap<string, number>): WorldAssumption[];
}

/** What all runs of a search have done together. */
export interface SearchCoverage {
  readonly marks: ReadonlyMap<string, number>;
  readonly activeNodes: ReadonlySet<string>;
}

export interface ObservedNode {
  /** The name of the host. It differs from `id` only for a twin. */
  readonly name: string;
  readonly id: string;
  readonly machine: Machine;
  /** Whether the node is a twin or a liar. No property applies to it. */
  readonly isByzantine: boolean;
  /** A node is `starting` until its `start` returns, and has `exited` if its own code ended it. */
  phase: "starting" | "running" | "crashed" | "exited";
  /** The latest status, also while the node is down. A field that it does not report is absent. */
  status: NodeStatus;
  applied: string[];
  /** The lasting outage that has hit the node; null if none has. */
  outage: LastingFault | null;
  /** The virtual time at which the node's term last changed. */
  termChangedAt: number;
  /** The latest request that the node has refused with an error, and the virtual time of that. */
  refusal: { readonly operation: string; readonly error: unknown; readonly at: number } | null;
  /** For each sender's name, the virtual time at which its latest message arrived. */
  readonly heardAt: Map<string, number>;
  /** The greatest length that `applied` has had. Like `hasSent`, it covers the run's restarts. */
  mostApplied: number;
  hasSent: boolean;
}

export interface NodeStatus {
  readonly term?: number | string | null | undefined;
  readonly isLeader?: boolean | undefined;
  readonly leader?: string | null | undefined;
  readonly votedFor?: string | number | null | undefined;
  readonly voters?: readonly string[] | undefined;
  readonly learners?: readonly string[] | undefined;
}

export interface AgreedEntry {
  readonly command: string;
  /** The first node that had the command at this index. It may have lost it since. */
  readonly node: string;
  readonly how: "applied" | "restored" | "read";
}
