/** The intern tables and memos from which each node's list of transitions is derived. */
import type { InvalidModel } from "../../base/errors.ts";
import type { Environment, Gate } from "../memos/environment.ts";
import type { Adversary } from "../../semantics/adversary/menus.ts";
import type { Instance } from "../../model/instance.ts";
import type { VoteGroups } from "../../semantics/network/votes.ts";
import type { MidSteps } from "../../semantics/actions.ts";
import type { CellTable } from "../memos/cells.ts";
import type { Learning } from "../memos/learning.ts";
import type { Lies } from "../memos/lies.ts";
import type { ObsoleteMessages } from "../memos/obsolete.ts";
import type { WriterSources } from "./list-writer.ts";
import type { Turns } from "../rounds/turns.ts";
import type { Forwarding } from "../../semantics/adversary/forwarding.ts";

export interface ListSources extends WriterSources {
  readonly instance: Instance;
  readonly voteGroups: VoteGroups;
  readonly cells: readonly CellTable[];
  readonly coalitions: readonly ReadonlySet<number>[];
  readonly environment: Environment;
  readonly turns: Turns;
  readonly midSteps: MidSteps;
  readonly adversary: Adversary;
  readonly lies: Lies;
  readonly learning: Learning;
  readonly forwarding: Forwarding;
  readonly obsolete: ObsoleteMessages;
}

/** A candidate action of a node: the memoised rule call that it runs, and the resulting inbox. */
export interface Offer {
  /** The id of the memoised rule call; `NONE` for a message discarded at the head of a queue. */
  readonly step: number;
  readonly action: number;
  /** Overrides the next local state that the rule returned, e.g. to omit other nodes' votes. */
  readonly local?: number;
  /** The intern id of the acting node's inbox after the action. */
  readonly inbox: number;
  /** The action's guard on budgets, links and crashes; null if it has none. */
  readonly gate: Gate | null;
  /** The deferred error of a guarded rule, thrown only if the guard ever holds. */
  readonly error?: InvalidModel;
}
