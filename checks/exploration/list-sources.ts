/** The tables from which transition lists are derived. */
import type { InvalidModel } from "../common/errors.ts";
import type { Environment, Gate } from "./environment.ts";
import type { Adversary } from "../adversary/menus.ts";
import type { Instance } from "../model/instance.ts";
import type { Ballots } from "../network/votes.ts";
import type { MidSteps } from "./actions.ts";
import type { CellTable } from "./cells.ts";
import type { Learning } from "./learning.ts";
import type { Lies } from "./lies.ts";
import type { ObsoleteMessages } from "./obsolete.ts";
import type { WriterSources } from "./list-writer.ts";
import type { Turns } from "../rounds/turns.ts";
import type { Forwarding } from "../adversary/forwarding.ts";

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
