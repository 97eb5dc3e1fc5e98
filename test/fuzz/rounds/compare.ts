/** Differential test of one random synchronous model: the engine against the reference. */
import { areAllTraitors } from "../confinement.ts";
import type { CheckReport } from "../../../checks/results/report.ts";
import type { Engine } from "../compare.ts";
import { SCENARIO } from "../names.ts";
import { modelOf } from "./interpret.ts";
import { isCheaper, type Cost } from "./lies.ts";
import { mirrorOf } from "./mirror.ts";
import type { Recipe } from "./recipe.ts";
import { enumerate, type ReferenceResult } from "./reference.ts";
import { traceError } from "./replay.ts";
import type { Limits } from "./turns.ts";

/** The reference explorer's limit on rule calls. Most models need a few thousand, some millions. */
const MAX_RULES = 7_000;

/** Runs the reference explorer on all properties of a random model; null if it is too large. */
export const referenceResult = (
  recipe: Recipe,
  talk: Limits["talk"] = "useful",
): ReferenceResult | null => {
  const model = modelOf(recipe);
  return enumerate(model, model.scenarios[SCENARIO]!, model.properties, { talk, left: MAX_RULES });
};

/** Returns one line per disagreement between engine and reference. */
export const differencesIn = async (
  recipe: Recipe,
  result: ReferenceResult,
  engine: Engine,
): Promise<readonly string[]> => {
  const differences = [];
  const model = modelOf(recipe);
  try {
    for (const variant of variantsOf(recipe, result)) {
      const { checked } = variant;
      const report = await engine(model, checked === null ? {} : { properties: checked });
      const fault = traceError(model, report);
      const known = result.isCut ? withFindings(result, report) : result;
      const mismatches = differencesBetween(expected(variant, known), fieldsOf(report));
      differences.push(...mismatches, ...(fault === null ? [] : [fault]));
    }
    if (result.loyal < 2) return differences;

    const mirror = mirrorOf(model, result);
    const report = await engine(mirror, {});
    const isBeyondBound =
      result.isCut && report.verdict === "violated" && traceError(mirror, report) === null;
    return isBeyondBound ? differences : [...differences, ...strayStates(result, report)];
  } catch (error) {
    return [...differences, `the engine throws: ${String(error)}`];
  }
};

/**
 * Adds what the engine has found beyond the reference's bound on copies. The engine must still find
 * all that the reference has, and the reference replays its counterexample without that bound.
 */
const withFindings = (result: ReferenceResult, report: CheckReport): ReferenceResult => {
  const { property, counterexample, properties } = report;
  const costs = new Map(result.costs);
  if (property !== null && counterexample && isCheaper(counterexample, costs.get(property)))
    costs.set(property, counterexample);
  for (const { name, status } of properties)
    if (status === "met" && !costs.has(name)) costs.set(name, { lies: Infinity, length: Infinity });
  return { ...result, costs };
};

/**
 * Also checks each violated property alone, since a violation can mask another that needs more
 * Byzantine deviations from the protocol.
 */
const variantsOf = (recipe: Recipe, result: ReferenceResult): readonly Recipe[] => {
  const hidden = violableIn(recipe).filter(({ name }) => result.costs.has(name));
  const alone = hidden.map(({ name }): Recipe => ({ ...recipe, checked: [name] }));
  return hidden.length > 1 ? [recipe, ...alone] : [recipe];
};

type ReportFields = ReadonlyMap<string, string>;

/**
 * Returns what the engine must report, according to the reference explorer. After a violation, the
 * statuses of individual properties are not compared.
 */
const expected = (recipe: Recipe, result: ReferenceResult): ReportFields => {
  const verdict = verdictOf(recipe, result);
  if (verdict === "vacuous" && result.loyal < 2) return new Map([["verdict", verdict]]);
  const cheapest = cheapestIn(recipe, result);
  const adversary = recipe.traitors === 0 ? "none" : `${recipe.traitors} in ${result.coalitions}`;
  const common = [["verdict", verdict] as const, ["adversary", adversary] as const];
  if (cheapest !== null) {
    const { lies, length } = cheapest;
    const cost = Object.entries({ lies, length, minimal: true });
    return new Map([...common, ...cost.map(([name, value]) => [name, String(value)] as const)]);
  }
  const statuses = checkedIn(recipe).map(({ name, kind }) => {
    const isMet = result.costs.has(name);
    if (kind !== "sometimes") return [name, "holds"] as const;
    if (recipe.outOfReach.includes(name)) return [name, "out-of-reach"] as const;
    return [name, isMet ? "met" : "not-met"] as const;
  });
  return new Map([...common, ...statuses]);
};

const checkedIn = ({ properties, checked }: Recipe): Recipe["properties"] =>
  properties.filter(({ name }) => checked?.includes(name) ?? true);

export const verdictOf = (recipe: Recipe, result: ReferenceResult): CheckReport["verdict"] => {
  if (result.loyal < 2) return "vacuous";
  if (cheapestIn(recipe, result) !== null) return "violated";
  const isNonVacuous = checkedIn(recipe).every(({ name, kind, clauses }) => {
    const observed = clauses.map(({ role }) => role);
    if (areAllTraitors(recipe, observed)) return false;
    if (kind === "atQuiescence") return result.ended.size > 0;
    return kind !== "sometimes" || recipe.outOfReach.includes(name) || result.costs.has(name);
  });
  return isNonVacuous ? "holds-within-bounds" : "vacuous";
};

/** Returns the minimal cost of any violation: fewest Byzantine lies, then fewest messages. */
export const cheapestIn = (recipe: Recipe, result: ReferenceResult): Cost | null => {
  if (result.loyal < 2) return null;
  const costs = violableIn(recipe).flatMap(({ name }) => result.costs.get(name) ?? []);
  return costs.toSorted((a, b) => a.lies - b.lies || a.length - b.length)[0] ?? null;
};

/** Lists the properties that can be violated, including reachability goals declared unreachable. */
const violableIn = (recipe: Recipe): Recipe["properties"] =>
  checkedIn(recipe).filter(
    ({ name, kind }) => kind !== "sometimes" || recipe.outOfReach.includes(name),
  );

const fieldsOf = (report: CheckReport): ReportFields => {
  const { verdict, adversary, counterexample, properties, problem } = report;
  const cost: readonly (readonly [string, string])[] = counterexample
    ? (["lies", "length", "minimal"] as const).map((name) => [name, String(counterexample[name])])
    : [];
  return new Map([
    ["verdict", verdict + (problem === null ? "" : ` (${problem.message})`)],
    ["adversary", adversary ? `${adversary.traitors} in ${adversary.coalitions}` : "none"],
    ...cost,
    ...properties.map(({ name, status }) => [name, status] as const),
  ]);
};

/** Compares only the report fields that the reference explorer has: the engine may report more. */
const differencesBetween = (reference: ReportFields, engine: ReportFields): readonly string[] =>
  [...reference].flatMap(([name, value]) =>
    engine.get(name) === value
      ? []
      : [`${name}: reference ${value}, engine ${engine.get(name) ?? "nothing"}`],
  );

/**
 * Checks that the engine reaches the reference explorer's states. If no run terminates within the
 * bounds, the engine must report the check as vacuous for exactly that reason.
 */
const strayStates = (
  { ended }: ReferenceResult,
  { verdict, property, problem, vacuity }: CheckReport,
): readonly string[] => {
  const wanted =
    ended.size > 0 ? [] : ["ends-as-known is never checked: no reachable state is quiescent"];
  const isWanted = verdict === (ended.size > 0 ? "holds-within-bounds" : "vacuous");
  return isWanted && vacuity.join() === wanted.join()
    ? []
    : [`states: ${verdict} ${property ?? ""} ${problem?.message ?? ""} ${vacuity.join()}`];
};
