/** The tables from which transition lists are derived. */
import type { InvalidModel } from "../../base/errors.ts";
import type { Environment, Gate } from "../memos/environment.ts";
import type { Adversary } from "../../semantics/adversary/menus.ts";
import type { Instance } from "../../model/instance.ts";
import type { Ballots } from "../../semantics/network/votes.ts";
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
  readonly ballots: Ballots;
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

/** An action that a node can take: its step, and the inbox that it leaves. */
export interface Offer {
  /** The step's id; `NONE` for a message that is discarded at the head of a queue. */
  readonly step: number;
  readonly action: number;
  /** The local state after the action, where it is not that of the step. */
  readonly local?: number;
  /** The inbox id after the action. */
  readonly inbox: number;
  /** Null if the action does not depend on the environment. */
  readonly gate: Gate | null;
  /** The error of an invalid rule behind a gate. It is thrown if the gate ever opens. */
  readonly error?: InvalidModel;
}
