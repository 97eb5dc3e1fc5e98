/** What the translations of all kinds of property share. */
import type { Observed } from "../../../../models/language/protocol.ts";
import type { Instance } from "../../../model/instance.ts";
import type { AtomId } from "../local-system.ts";
import type { DescribedSystem } from "./described-system.ts";
import type { FactAtoms } from "./fact-atoms.ts";

export interface GoalContext extends DescribedSystem {
  readonly instance: Instance;
  readonly facts: FactAtoms;
  /** Is called often, and may throw to cancel. */
  readonly poll: () => void;
}

/** A condition on a run in disjunctive normal form: all atoms of one of the lists are true. */
export type AtomCondition = readonly (readonly AtomId[])[];

/** One input of a predicate: what it observes of a node, or of the history variable. */
export interface ObservedInput {
  /** The node's role, or `history`. */
  readonly name: string;
  /** Each possibility, as the values before and after the run's last step. */
  readonly values: readonly (readonly [before: Observed, after: Observed])[];
  /** What is true of each run that ends with one of some possibilities. */
  readonly conditionOf: (values: readonly number[]) => AtomCondition;
}

/** A product of sets: for each input some of its possibilities, or null for all. */
export type ValueCube = readonly (readonly number[] | null)[];
