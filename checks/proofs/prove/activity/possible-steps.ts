/**
 * Finds the steps of an automaton that no run takes, at any size. It computes a least fixed point: a
 * step is *possible* if possible steps lead to its location, and its guards hold at some size when
 * every node sends whatever possible steps send.
 *
 * For example, if nodes ask for round 1, but count only the requests for round 0, the step that
 * changes the round needs a quorum of traitors. It is impossible, and so is all of round 1.
 *
 * Invariant: every step of a run is possible. A possible step need not be in any run.
 */
import { plus, type Term } from "../../../base/linear.ts";
import { and, type Formula, ge, isTrue, or, type Solution } from "../../solver/formula.ts";
import type { Solver } from "../../solver/solver.ts";
import type { FamilyRole } from "../family.ts";

export interface StepMessage {
  readonly type: { readonly tag: string };
  readonly payload: object;
}

/** A step with an effect, of either kind of automaton. */
export interface ActiveStep {
  /** Null if a node starts with this step. */
  readonly from: object | null;
  readonly to: { readonly state: object };
  readonly role: FamilyRole;
  /** The rule's name, such as `replica.Vote`, and the fields of its event; null for a start. */
  readonly cause: { readonly rule: string; readonly payload: object } | null;
  readonly sends: readonly StepMessage[];
  /**
   * Returns conditions that hold whenever the step is taken. Steps should share the object of an
   * equal condition, since satisfied conditions are cached by identity.
   */
  readonly guards: () => readonly Formula[];
  /** Notes that the step is possible, which can raise the `supplies`. */
  readonly take: () => void;
}

export interface StepSystem {
  readonly steps: readonly ActiveStep[];
  /** Relates the numbers of traitors in the guards to f. */
  readonly faults: Formula;
  /** Bounds each variable that counts senders, given the steps that were taken so far. */
  readonly supplies: () => readonly (readonly [variable: string, most: Term])[];
}

/**
 * Returns a superset of the steps that runs take.
 * @throws Undecided if a limit stops the solver.
 */
export const findPossibleSteps = async (
  { steps, faults, supplies }: StepSystem,
  condition: Formula,
  solver: Solver,
): Promise<readonly ActiveStep[]> => {
  const outgoing = new Map(Map.groupBy(steps, ({ from }) => from));
  const pending = new Set(outgoing.get(null));
  const guardsByStep = new Map<ActiveStep, readonly Formula[]>();
  const satisfied = new Set<Formula>();
  const possible: ActiveStep[] = [];
  let sample: Solution | null = null;

  for (;;) {
    const blocking = new Set<Formula>();
    for (const step of pending) {
      const guards = guardsByStep.getOrInsertComputed(step, step.guards);
      const unmet = guards.filter((guard) => !satisfied.has(guard));
      for (const guard of unmet) blocking.add(guard);
      if (unmet.length > 0) continue;

      step.take();
      possible.push(step);
      pending.delete(step);
      for (const next of outgoing.get(step.to) ?? []) pending.add(next);
      outgoing.delete(step.to);
    }
    if (blocking.size === 0) return possible;

    // The guards often hold at the size that the solver found last, which saves a query.
    const limits = supplies();
    const holdingAt = (values: Solution) => [...blocking].filter((guard) => isTrue(guard, values));
    let holding = sample === null ? [] : holdingAt(withFullSupplies(sample, new Map(limits)));
    if (holding.length === 0) {
      const areSupplied = limits.map(([variable, most]) => ge(most, variable));
      const query = and(condition, faults, areSupplied, or([...blocking]));
      sample = await solver.solve(query, "a size at which a further step is possible");
      if (sample === null) return possible;
      holding = holdingAt(sample);
    }
    for (const guard of holding) satisfied.add(guard);
  }
};

const withFullSupplies =
  (sample: Solution, limits: ReadonlyMap<string, Term>): Solution =>
  (name) =>
    Object.entries(plus(limits.get(name) ?? name)).reduce(
      (sum, [variable, factor]) => sum + factor * (variable === "" ? 1 : sample(variable)),
      0,
    );
