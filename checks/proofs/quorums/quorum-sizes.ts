/**
 * Translates a model's declaration `quorums` for `prove --quorums`: a solver variable for each
 * quorum's size, the constraints that tie these sizes to n and t, and the list of claims to prove.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { type Comparison, parseComparisons } from "../../base/arithmetic.ts";
import { rewordUsageError, UsageError } from "../../base/errors.ts";
import { minus } from "../../base/linear.ts";
import { unknownName } from "../../base/names.ts";
import { traitorParametersOf } from "../../model/byzantine/traitors.ts";
import { leastValueOf, rangesOf } from "../../model/instance/parameters.ts";
import {
  formulaTextsOf,
  mentionsCrashes,
  sizeNamesOf,
  thresholdsOf,
  thresholdTextsOf,
} from "../../model/instance/thresholds.ts";
import type { QuorumClaim, QuorumsReport } from "../../results/quorums-report.ts";
import { type DomainClause, minimumClause, variablesIn } from "../solver/domain.ts";
import { and, eq, type Formula, ge, gt, not, or, reaches, TRUE } from "../solver/formula.ts";
import type { WrittenFormulas } from "../solver/readings.ts";

/** The most quorums in one intersection. The query needs a variable for each subset of them. */
const MAX_QUORUMS = 5;

/**
 * A statement to prove about quorums: they share a node (`any`), they share a loyal node (`loyal`),
 * or a quorum can be formed without the t faulty nodes (`available`).
 */
export type ClaimHead = Pick<QuorumClaim, "kind" | "quorums">;

export interface QuorumSizes extends Pick<
  QuorumsReport,
  "condition" | "least" | "hasFaults" | "sizes"
> {
  readonly claims: readonly ClaimHead[];
  /** Maps the name of each quorum or threshold to the solver variable for its size. */
  readonly variables: ReadonlyMap<string, string>;
  /**
   * All constraints on n, t and the quorum sizes: the conjunction of `comparisons`, `definitions`
   * and `domain`.
   */
  readonly formula: Formula;
  /** The parsed condition that the user or the model assumes, such as `read + write > n`. */
  readonly comparisons: readonly Comparison[];
  /** The constraints that set each quorum's size to the value of its declared threshold. */
  readonly definitions: Formula;
  readonly domain: readonly DomainClause[];
  readonly written: WrittenFormulas;
}

/** The model with some of its thresholds replaced. @throws UsageError */
export const withThresholds = (model: Model, replaced: Readonly<Record<string, string>>): Model => {
  const declared = Object.keys(thresholdTextsOf(model));
  for (const name of Object.keys(replaced))
    if (!declared.includes(name)) throw new UsageError(unknownName("threshold", name, declared));
  return { ...model, thresholds: { ...model.thresholds, ...replaced } };
};

/**
 * Encodes a model's quorum sizes, and lists the claims to prove about them.
 * @param assume a condition that replaces the model's `quorums.assume`.
 * @throws UsageError
 */
export const quorumSizesOf = (model: Model, assume: string | undefined): QuorumSizes => {
  const intersections = intersectionsOf(model);
  const names = [...new Set(intersections.flatMap(({ quorums }) => quorums))];
  const thresholds = thresholdsOf(model);
  const allNames = [...new Set([...Object.keys(model.thresholds ?? {}), ...names])];
  const variables = new Map(
    allNames.map((name, index) => [name, `size${index}_${name.replaceAll(/\W/g, "")}`]),
  );

  const condition = assume ?? model.quorums?.assume ?? null;
  const texts = [condition ?? "", ...Object.values(model.thresholds ?? {})];
  if (texts.some((text) => mentionsCrashes(model, text)))
    throw new UsageError(
      "--quorums does not support crashes beside traitors (c); prove the model without it",
    );

  const known = new Map([...variables, ["t", "t"], ...sizeNamesOf(model)]);
  const place = assume === undefined ? `${model.name}: quorums.assume` : "--assume";
  const parse = () => (condition === null ? [] : parseComparisons(condition, known));
  const comparisons = rewordUsageError(parse, (message) => `${place}: ${message}`);
  const named = new Set(comparisons.flatMap(variablesIn));

  // A quorum size that the assumed condition mentions, such as `read` in `read + write > n`, is a
  // free variable. Its declared threshold is ignored, as if `--param` had overridden it.
  const textOf = (name: string): string | null =>
    thresholds.has(name) && !named.has(variables.get(name)!) ? model.thresholds![name]! : null;
  const definitions = [...variables].map(([name, size]) => {
    if (textOf(name) === null) return TRUE;
    const threshold = thresholds.get(name)!;
    if (typeof threshold === "string") return eq(size, variables.get(threshold)!);
    return and(reaches(size, threshold), or(eq(size, 0), not(reaches(minus(size, 1), threshold))));
  });

  const least = Math.max(1, leastValueOf(model, "nodes"));
  const hasFaults = sizeNamesOf(model).has("t") || named.has("t");
  const ranges = [...variables].filter(([name]) => textOf(name) === null);
  const domain = [
    minimumClause("n", least, least === 1),
    hasFaults
      ? { formula: gt("n", "t"), text: "t < n", isPresumed: false }
      : { formula: eq("t", 0), text: "t = 0", isPresumed: true },
    ...ranges.flatMap(([name, size]) => [
      { ...minimumClause(size, 1, true), text: `${name} >= 1` },
      {
        formula: ge("n", size),
        text: `${name} <= n`,
        isPresumed: true,
        isReplacedBy: ({ term, isEquation }: Comparison) =>
          size in term && (isEquation || term[size]! < 0),
      },
    ]),
  ];
  const domainFormula = and(domain.map(({ formula }) => formula));
  const formulas = Object.entries(formulaTextsOf(model)).filter(([name]) => textOf(name) !== null);

  return {
    condition,
    least,
    hasFaults,
    sizes: Object.fromEntries(allNames.map((name) => [name, textOf(name)])),
    // Also prove that each quorum can be formed without the faulty nodes. Otherwise a quorum size
    // above n would pass, since quorums that cannot exist intersect vacuously.
    claims: [
      ...intersections,
      ...names.map((name) => ({ kind: "available", quorums: [name] }) as const),
    ],
    variables,
    formula: and(domainFormula, comparisons, definitions),
    comparisons,
    definitions: and(definitions),
    domain,
    written: {
      thresholds: Object.fromEntries(formulas),
      thresholdNames: sizeNamesOf(model),
      condition,
      conditionNames: known,
      domain: domainFormula,
    },
  };
};

const intersectionsOf = (model: Model): readonly ClaimHead[] => {
  const refuse = (why: string): never => {
    throw new UsageError(`${model.name}: quorums: ${why}`);
  };
  const claims = (["any", "loyal"] as const).flatMap((kind) =>
    (model.quorums?.[kind] ?? []).map((quorums) => ({ kind, quorums })),
  );
  const parameters = rangesOf(model).map(({ name }) => name);
  const traitors = traitorParametersOf(model);

  if (claims.length === 0) refuse('none are declared, as in quorums: { any: [["read", "write"]] }');
  if (!parameters.includes("nodes")) refuse("no parameter nodes counts their possible members");
  if (traitors.length > 1) refuse("the traitors have several parameters");
  for (const { kind, quorums } of claims) {
    if (kind === "loyal" && traitors.length === 0) refuse("the model has no traitors, so use any");
    if (quorums.length === 0 || quorums.length > MAX_QUORUMS)
      refuse(`expected lists of 1 to ${MAX_QUORUMS} parameters, actual ${quorums.length}`);
    const allowed = parameters.filter((name) => !sizeNamesOf(model).has(name) && name !== "t");
    for (const name of quorums)
      if (!allowed.includes(name)) refuse(unknownName("quorum size", name, allowed));
  }
  return claims;
};
