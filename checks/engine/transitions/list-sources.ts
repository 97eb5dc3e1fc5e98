/** The intern tables and memos from which each node's list of transitions is derived. */
import type { Environment } from "../memos/environment.ts";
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
