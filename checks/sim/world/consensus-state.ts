/** What the search and the reports read of a run in a world that `consensus` has made. */
import type { Machine } from "../kernel/interfaces.ts";

export interface ConsensusState {
  readonly nodes: readonly ObservedNode[];
  /** The agreed log. The entry at position 0 has the index 1. */
  readonly log: readonly AgreedEntry[];
  /** Why the run violates a property of the contract; null if it violates none of them. */
  readonly reason: string | null;
  /** Whether the run has shown a violation that is decided only after its end. */
  readonly isOver: boolean;
  /**
   * Whether this is the search's fault-free run, and has waited in vain for a first commit or leader.
   * That shows a mistake in connecting the code, so the search ends as vacuous.
   */
  readonly isIdle: boolean;
  /** Reads the status of the nodes. Call it after each step, before evaluating the properties. */
  observe(): void;
  /** Completes the client history and the assumptions. Call it after the last step. */
  finish(isBaseline: boolean): void;
  /**
   * Lists why a search without a violation is vacuous, if this is its fault-free run.
   * @param marks how often each kind of mark has occurred in the whole search.
   */
  vacuity(marks: ReadonlyMap<string, number>): string[];
  /** Names the optional features, such as snapshots, that no run with these marks has tested. */
  untested(marks: ReadonlyMap<string, number>): string[];
}

export interface ObservedNode {
  /** The name of the host. It differs from `id` only for a twin. */
  readonly name: string;
  readonly id: string;
  readonly machine: Machine;
  /** Whether two hosts share this identity. No property applies to either. */
  readonly isByzantine: boolean;
  /** The latest status, also while the node is down. A field that it does not report is absent. */
  status: NodeStatus;
  applied: string[];
}

export interface NodeStatus {
  readonly term?: number | string | null | undefined;
  readonly isLeader?: boolean | undefined;
  readonly leader?: string | null | undefined;
  readonly votedFor?: string | number | null | undefined;
}

export interface AgreedEntry {
  readonly command: string;
  /** The first node that had the command at this index. It may have lost it since. */
  readonly node: string;
  readonly how: "applied" | "restored" | "read";
}
