/** The intern tables and memos of one search. They refer to each other by id. */
import type { Instance } from "../../model/instance.ts";
import { MidSteps } from "../../semantics/actions.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";
import { Forwarding } from "../../semantics/adversary/forwarding.ts";
import { type AdversaryMenus, Menus } from "../../semantics/adversary/menus.ts";
import { Fairness } from "../../semantics/fairness.ts";
import { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { SignatureLearner } from "../../semantics/network/known-signatures.ts";
import { VoteGroups } from "../../semantics/network/votes.ts";
import { CellTable, type Loyalty } from "../memos/cells.ts";
import { bits, Environment } from "../memos/environment.ts";
import { HistoryMemo } from "../memos/ghost-state.ts";
import { JointMemo } from "../memos/joint-memo.ts";
import { Learning } from "../memos/learning.ts";
import { Lies } from "../memos/lies.ts";
import { ObsoleteMessages } from "../memos/obsolete.ts";
import { SendMemo } from "../memos/send-memo.ts";
import { StepMemo } from "../memos/steps.ts";
import { TimeMemo } from "../memos/time-memo.ts";
import { MenuEffects } from "../rounds/memos.ts";
import { Turns } from "../rounds/turns.ts";
import { TransitionMemo } from "../transitions/transitions.ts";
import { verifyEquivariance } from "./equivariance.ts";
import { Symmetry } from "./symmetry.ts";

export interface Tables {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly voteGroups: VoteGroups;
  readonly steps: StepMemo;
  /** The intern table of (state, inbox) cells for each node. */
  readonly cells: readonly CellTable[];
  readonly environment: Environment;
  readonly history: HistoryMemo;
  readonly lists: TransitionMemo;
  readonly sending: SendMemo;
  /** Every possible set of Byzantine nodes. States refer to one by its index in this list. */
  readonly coalitions: readonly ReadonlySet<number>[];
  readonly adversary: AdversaryMenus;
  readonly effects: MenuEffects;
  readonly turns: Turns;
  readonly joint: JointMemo;
  readonly time: TimeMemo;
  readonly midSteps: MidSteps;
  readonly lies: Lies;
  readonly learning: Learning;
  readonly forwarding: Forwarding;
  readonly obsolete: ObsoleteMessages;
  readonly fairness: Fairness;
  /** Whether an observation has depended on `inboxEmpty`, which some reductions do not preserve. */
  readonly observed: { dependsOnInbox: boolean };
  /** Takes urgent steps in each successor before it is stored or looked up; null if none are. */
  readonly urgent: {
    /**
     * Changes `columns` in place, and returns whether it did. It may intern ids, derive transition
     * lists and throw, like a rule.
     * @param parent the stored state that has this successor, and `row` its index.
     */
    settle(columns: Int32Array, parent: Int32Array, row: number): boolean;
  } | null;
  /** The symmetry reduction; null if it is off. */
  readonly symmetry: Symmetry | null;
}

/** Returns the set of traitors in a global state; it is stored with every node's local state. */
export const traitorsInState = (
  { cells, coalitions }: Pick<Tables, "cells" | "coalitions">,
  columns: readonly number[],
): ReadonlySet<number> => coalitions[cells[0]?.coalition(columns[0]!) ?? 0]!;

/** @param isSymmetric whether to apply symmetry reduction. */
export const tablesOf = (
  instance: Instance,
  keepsHistory: boolean,
  isSymmetric = false,
): Tables => {
  const envelopes = new EnvelopeTable(instance);
  const steps = new StepMemo(instance, envelopes);
  const adversary = new Menus(instance, envelopes);
  const effects = new MenuEffects(instance, steps);
  const base = { instance, envelopes, steps, adversary, effects };
  const tables = tablesOver(base, keepsHistory, false);
  if (!isSymmetric) return tables;
  const symmetry = new Symmetry(tables);
  verifyEquivariance(tables, symmetry);
  return { ...tables, symmetry };
};

/**
 * Returns the tables for the search that minimises a counterexample's lies. They share the memo of
 * rule results with `tables`, but track the state that each traitor would have if it were loyal.
 */
export const countingTables = (tables: Tables): Tables => {
  const counting = tablesOver(tables, tables.history.isKept, true);
  const isSymmetric = tables.instance.scenario.symmetric === true && !tables.instance.inRounds;
  return isSymmetric ? { ...counting, symmetry: new Symmetry(counting) } : counting;
};

const tablesOver = (
  base: Pick<Tables, "instance" | "envelopes" | "steps" | "adversary" | "effects">,
  keepsHistory: boolean,
  counting: boolean,
): Tables => {
  const { instance, envelopes, steps, adversary, effects } = base;
  const coalitions = coalitionsOf(instance);
  const obsolete = new ObsoleteMessages({ instance, envelopes, steps });
  const resetsLinks = instance.scenario.resetsLinks === true;
  const cells = instance.nodes.map(({ index }) => {
    const loyalties = coalitions.map((traitors): Loyalty => {
      if (!traitors.has(index)) return "loyal";
      return counting ? "shadow" : "traitor";
    });
    return new CellTable(envelopes, loyalties, resetsLinks, obsolete.filters[index]!);
  });
  const left = instance.budgets.pools.map(({ amount }) => amount);
  const down = bits(instance.nodes.flatMap(({ startsDown, index }) => (startsDown ? [index] : [])));
  const { learn } = new SignatureLearner(instance, envelopes);
  const cut = bits(instance.apart.links);
  const environment = new Environment({ left, down, paused: 0n, cut, known: [] }, learn);
  const history = new HistoryMemo(instance, steps, keepsHistory);
  const learning = new Learning(base);
  const turns = new Turns({ ...base, cells, coalitions, counting, learning });
  const joint = new JointMemo({ instance, envelopes, steps, cells, obsolete });
  const midSteps = new MidSteps();
  const lies = new Lies({ ...base, history });
  const parts = {
    instance,
    envelopes,
    voteGroups: new VoteGroups(instance, envelopes),
    steps,
    cells,
    coalitions,
    adversary,
    environment,
    history,
    turns,
    midSteps,
    lies,
    learning,
    forwarding: new Forwarding(base),
    obsolete,
    fairness: new Fairness(instance, envelopes),
  };
  const lists = new TransitionMemo({ ...parts, coverage: steps.coverage });
  const sending = new SendMemo({ instance, envelopes, cells });
  return {
    ...parts,
    effects,
    lists,
    sending,
    joint,
    time: new TimeMemo(parts),
    observed: { dependsOnInbox: false },
    urgent: null,
    symmetry: null,
  };
};
