/**
 * Checks a temporal formula: it is violated if the automaton of its negation accepts a fair run
 * (Vardi and Wolper, 1986). The automaton reads one *letter* for each state: a bit mask of the
 * formula's predicates that hold there. Accepted runs are sought in the product of the automaton
 * with the state graph (`product.ts`).
 *
 * If the formula holds, the same method looks for a fair run that satisfies each *premise*: the
 * left side of an implication in the formula. A premise that no fair run satisfies makes the
 * formula vacuous, as when no fair run satisfies `[]<>P` in `[]<>P => <>Q`.
 */
import type { Temporal } from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Buchi } from "../../model/temporal/automaton.ts";
import { EXEMPT } from "../../model/temporal/formula.ts";
import { automataOf } from "../../model/temporal/property.ts";
import type { FoundGraph } from "../search/search.ts";
import type { IsOver } from "../search/budget.ts";
import { FairCycleFinder } from "./fair-cycles.ts";
import { buildLasso, type FoundLasso } from "./lasso.ts";
import { LimitBlockedActions } from "./limit-blocked.ts";
import { predicateView } from "./marks.ts";
import { BuchiProduct } from "./product.ts";
import {
  inconclusive,
  type Lasso,
  limitedCycleReason,
  type LivenessResult,
  truncationReason,
} from "./result.ts";

interface FormulaTask {
  readonly search: FoundGraph;
  readonly property: CheckedProperty;
  /**
   * If the search starts at the end of a trace, a bit mask of the formula's true predicates for
   * each state of that trace but the last. Otherwise it is empty.
   */
  readonly past: readonly number[];
  /**
   * True if the caller only looks for a violation, in a graph that may be incomplete. Truncated
   * runs and vacuity are then ignored, so the result `holds` proves nothing.
   */
  readonly seeksViolation: boolean;
  readonly isOver: IsOver;
}

/**
 * Checks that all fair runs satisfy a temporal formula, and that the formula is not vacuous.
 * @throws Interrupted if the time or memory limit is reached.
 */
export const checkFormula = async (
  task: FormulaTask,
  { formula }: Temporal,
): Promise<LivenessResult> => {
  const { found, tables } = task.search;
  const letters = new Uint16Array(found.size);
  found.eachHolding(predicateView(tables, task.property), found.size, (row, letter) => {
    letters[row] = letter;
  });

  const { violations, premises } = automataOf(formula);
  const result = await findAcceptedRun(task, violations, letters);
  if (result.status === "accepted") return result.asViolation();
  if (result.status !== "holds" || task.seeksViolation) return result;

  for (const { text, automaton } of premises) {
    const run = await findAcceptedRun(task, automaton, letters);
    if (run.status === "inconclusive") return run;
    if (run.status !== "accepted") return { status: "never-due", premise: text };
  }
  return result;
};

/**
 * Whether the initial states alone make a formula true, whatever follows them. Such a formula
 * checks nothing about the protocol's steps, and its author may have forgotten an outer `[]`, as in
 * `p => <>q` where `p` is false initially.
 */
export const isSettledInitially = (
  { found, tables }: FoundGraph,
  property: CheckedProperty,
  { formula }: Temporal,
): boolean =>
  range(found.starts.length).every((row) => {
    const letter = found.holding(predicateView(tables, property), row);
    return (letter & EXEMPT) !== 0 || automataOf(formula).violations.moves(0, letter).length === 0;
  });

/**
 * The result of looking for a fair run that an automaton accepts. The status is `accepted` if there
 * is such a run, and `holds` if there is none. `asViolation` builds the counterexample on demand,
 * since the check for vacuity needs none.
 */
type Acceptance =
  | LivenessResult
  | { readonly status: "accepted"; readonly asViolation: () => Promise<LivenessResult> };

/**
 * Returns the initial vertices of the product of the state graph and an automaton. It omits initial
 * states to which the formula does not apply, as when it is about one node (`forEach`), and that
 * node is a traitor there.
 */
const startVerticesOf = (
  { search, past }: FormulaTask,
  automaton: Buchi,
  letters: Uint16Array,
  product: BuchiProduct,
): readonly number[] => {
  const after = (states: readonly number[], letter: number): readonly number[] => [
    ...new Set(states.flatMap((state) => automaton.moves(state, letter).map(({ to }) => to))),
  ];
  const states = past.reduce(after, [0]);
  return range(search.found.starts.length)
    .filter((row) => (letters[row]! & EXEMPT) === 0)
    .flatMap((row) => states.map((state) => product.vertexOf(row, state)));
};

/** Looks for a fair run that an automaton accepts. */
const findAcceptedRun = async (
  task: FormulaTask,
  automaton: Buchi,
  letters: Uint16Array,
): Promise<Acceptance> => {
  const { search, property, seeksViolation, isOver } = task;
  const { found, tables } = search;
  const product = new BuchiProduct(search, automaton, letters);
  const { rowOf } = product;
  const starts = startVerticesOf(task, automaton, letters, product);
  await product.explore(starts, isOver);

  const limited = new LimitBlockedActions(tables, true);
  const isBlocked = (vertex: number): boolean =>
    limited.actions(found.columns(rowOf(vertex))).length > 0;
  const alsoEnabled = (vertex: number): readonly string[] => [
    ...product.conditions,
    ...limited.classes(found.columns(rowOf(vertex))),
  ];

  const acceptedResult = (
    canStutter: (vertex: number) => boolean,
    components: readonly (readonly number[])[],
  ): Acceptance => ({
    status: "accepted",
    asViolation: async () => {
      if (tables.symmetry !== null)
        return inconclusive("symmetric", property, "its counterexample must tell nodes apart");
      // The exploration stops at the first accepted prefix, and is not breadth-first. A shorter
      // prefix may pass through vertices that it has not reached.
      const origins = { starts, levelOf: () => 1, mayVisit: product.hasMoves };
      const targets = { canStutter, components, isFailing: () => true, alsoEnabled };
      const lasso = projectLasso(await buildLasso(product, origins, targets, isOver), rowOf);
      const run = product.acceptsPrefix ? { badPrefix: lasso.prefix } : { lasso };
      return { status: "violated", row: lasso.prefix.at(-1)!, ...run };
    },
  });
  if (product.acceptsPrefix) return acceptedResult(product.acceptsAll, []);

  const stutters = (vertex: number): boolean =>
    product.canStutter(vertex) && product.acceptsStuttering(vertex) && !isBlocked(vertex);
  const isCutShort = (vertex: number): boolean =>
    (product.isTruncated(vertex) || (product.canStutter(vertex) && isBlocked(vertex))) &&
    product.isPending(vertex);
  const cyclic = await product.trimAcyclic(isOver);
  const canEnd = product.find(stutters) >= 0;
  const truncatedVertex = seeksViolation ? -1 : product.find(isCutShort);
  if (cyclic.length === 0 && !canEnd && truncatedVertex < 0) return { status: "holds" };
  if (tables.symmetry !== null) return inconclusive("symmetric", property);

  const cycles = new FairCycleFinder(product, cyclic, isOver);
  const components = await cycles.fairComponents({ isAccepting: () => true, alsoEnabled });
  if (canEnd || components.length > 0) return acceptedResult(stutters, components);

  const [loop] = await cycles.fairComponents({ isAccepting: isBlocked, alsoEnabled: () => [] }, 1);
  if (loop !== undefined)
    return { status: "undecided", reason: limitedCycleReason(search, limited, loop.map(rowOf)) };
  return truncatedVertex < 0
    ? { status: "holds" }
    : {
        status: "undecided",
        reason: truncationReason(found, limited, rowOf(truncatedVertex), property),
      };
};

/**
 * Projects a lasso of the product (state graph and automaton) to a lasso of the model. The
 * automaton may enter its cycle later than the model does, so the cycle's start is moved as early
 * as possible: `a b (c b)*` becomes `a (b c)*`.
 */
const projectLasso = (lasso: FoundLasso, rowOf: (vertex: number) => number): Lasso => {
  const prefix = lasso.prefix.map(rowOf).filter((row, at, all) => row !== all[at - 1]);
  const loop = [...lasso.loop];
  while (loop.length > 1 && rowOf(loop.at(-2)!.to) === prefix.at(-2)) {
    loop.unshift(loop.pop()!);
    prefix.pop();
  }
  return { prefix, loop };
};
