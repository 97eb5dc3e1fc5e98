/**
 * Tabulates a property's predicate over how many nodes show each observed value. The predicate is
 * executed symbolically once for each set of values that may occur, which covers all sizes. If that
 * fails, the table is inferred from samples instead, and the verdict says so.
 */
import type { Deadline } from "../../../base/deadline.ts";
import { attempt, catchError } from "../../../base/errors.ts";
import { host } from "../../../base/host/host.ts";
import { callModel } from "../../../model/apply.ts";
import { evaluateOnce } from "../../../model/observed.ts";
import type { SymbolicModel } from "../extraction/paths.ts";
import { constantsIn } from "../symbolic/constants.ts";
import {
  boundariesOf,
  type SamplingCause,
  samplingCauseOf,
  samplingRefusal,
} from "../symbolic/sampling.ts";
import { countSteps } from "../symbolic/evaluator.ts";
import { UnsupportedOperation } from "../../../model/functions/syntax/unsupported.ts";
import { type DecisionTree, decisionOf, withoutIdleQuestions } from "../symbolic/predicates.ts";
import { hasOneNode } from "../family.ts";
import type { SizeShape } from "../symbolic/size-flow.ts";
import { PredicateTrials } from "./predicate-trials.ts";
import { MAX_COUNT, reachOf } from "./sample-reach.ts";
import { type Evaluate, sampledTableOf } from "./sampled-table.ts";
import { type ValueColumn, nodesOf, type CountRow, type TruthTable, tabulate } from "./tables.ts";

/**
 * A property's predicate. Its argument has, for each role, the list of its nodes' observed values.
 */
export type ObservationPredicate = (seen: object) => boolean;

interface TableRequest {
  readonly name: string;
  /** The names of the roles that the property observes. */
  readonly roles: readonly string[];
  readonly predicate: ObservationPredicate;
  /**
   * The result of the predicate that the prover looks for, and that the table therefore marks as
   * true. It is false for violations, and true for reachability goals and the premises of liveness
   * properties.
   */
  readonly hit: boolean;
}

/**
 * Builds the truth table of a predicate over how many nodes have each observed value. If symbolic
 * execution fails, the table is inferred from sample inputs, and the result says why.
 * @throws OutsideFragment if both symbolic execution and sampling fail, or if JavaScript contradicts
 * the symbolic execution.
 */
export const tabulatePredicate = (
  { sources, family }: Pick<SymbolicModel, "sources" | "family">,
  columns: readonly ValueColumn[],
  { name, roles, predicate, hit }: TableRequest,
  deadline: Deadline,
): { readonly table: TruthTable; readonly samplingCause?: SamplingCause } => {
  const part = { name: `property ${name}`, rule: predicate };
  const seenAmong = (nodes: readonly ValueColumn[]): object => {
    const valuesOf = (role: string) =>
      nodes.filter((node) => node.role.name === role).map(({ value }) => value);
    return Object.fromEntries(roles.map((role) => [role, valuesOf(role)]));
  };

  // A state in which the predicate throws counts as a state that the prover looks for, such as a
  // violation, so that no proof overlooks it. A replay on the model shows whether that state is
  // reachable.
  const evaluate: Evaluate = (nodes) =>
    attempt(() => evaluateOnce(predicate, [seenAmong(nodes)], part.name)) !== !hit;

  const constantsOfCode = constantsIn(sources, [predicate]);
  const reach = reachOf(columns, (row) => {
    const count = () => countSteps(sources, predicate, [seenAmong(nodesOf(columns, row))]);
    return callModel(count, { rule: part.name });
  });
  const trials = new PredicateTrials({ part, family, columns, evaluate, reach }, constantsOfCode);

  const decide = (row: CountRow): DecisionTree => {
    const occurring = roles.map((role) => ({
      role,
      hasOneNode: family.roles.some((known) => known.name === role && hasOneNode(known)),
      values: columns.flatMap((column, index) =>
        column.role.name === role && row[index]! > 0
          ? [[index, column.symbolic ?? column.value] as const]
          : [],
      ),
    }));

    const execute = () =>
      catchError(UnsupportedOperation, () => decisionOf(sources, predicate, occurring, hit));
    const decision = callModel(execute, { rule: part.name });
    if (decision instanceof UnsupportedOperation) throw decision;
    // The trials need the whole tree, since a misread branch may seem to have no effect.
    trials.crossCheck(row, decision);
    return withoutIdleQuestions(decision);
  };
  const symbolicTable = catchError(UnsupportedOperation, () => tabulate(columns, 1, decide));
  if (!(symbolicTable instanceof UnsupportedOperation)) return { table: symbolicTable };

  const samplingCause = samplingCauseOf(part, symbolicTable);
  if (columns.some(({ symbolic }) => symbolic !== undefined))
    throw samplingRefusal(samplingCause, "It observes a threshold, so it cannot be sampled");

  const observed = constantsIn(
    sources,
    columns.map(({ value }) => value),
  );
  const constants = [...constantsOfCode, ...observed];
  const shape: SizeShape = Object.fromEntries(roles.map((role) => [role, "list"]));
  const findLimits = () =>
    constantsIn(sources, [predicate], {}, [shape]).filter((limit) => !observed.includes(limit));

  const boundaries = boundariesOf(samplingCause, constants, reach, findLimits);
  const table = sampledTableOf(
    columns,
    boundaries,
    reach,
    withinTimeLimit(evaluate, samplingCause, deadline),
  );
  if (table === null)
    throw samplingRefusal(samplingCause, "So it depends on the number or the order of the nodes");

  const limit = `. Its loops are nested, so its samples end at about ${reach} nodes with each value`;
  return {
    table,
    samplingCause: {
      ...samplingCause,
      reason: samplingCause.reason + (reach < MAX_COUNT ? limit : ""),
    },
  };
};

/**
 * The next evaluation of a predicate on a sample input is assumed to take at most this many times
 * as long as the slowest evaluation so far. Each sample is at most twice as large as the earlier
 * ones.
 */
const MAX_SLOWDOWN = 16;

/**
 * Wraps a predicate so that it throws `OutsideFragment` rather than start an evaluation that might
 * outlast the time limit. A running evaluation cannot be interrupted reliably.
 */
const withinTimeLimit = (
  evaluate: Evaluate,
  samplingCause: SamplingCause,
  deadline: Deadline,
): Evaluate => {
  let slowest = 0;
  return (nodes) => {
    if (deadline.remainingSeconds <= MAX_SLOWDOWN * slowest)
      throw samplingRefusal(samplingCause, "Its samples would outlast the time limit");

    const start = host.now();
    const result = evaluate(nodes);
    slowest = Math.max(slowest, host.now() - start);
    return result;
  };
};
