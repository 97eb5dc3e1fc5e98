/** Decides one question with some variants, and compares the result with the plain search. */
import { check } from "../../../checks/analyses/check/check.ts";
import { type CheckOptions, type CheckReport, UsageError } from "../../../checks/index.ts";
import { RELAXABLE_DEFAULTS } from "../../../checks/results/constants.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { exceedsLimits } from "../../fuzz/compare.ts";
import {
  addsVacuity,
  type Claims,
  excessClaims,
  lostAssumptions,
  refutedClaims,
} from "../claims.ts";
import { scenarioOf } from "../outcome.ts";
import { type DrawnProperty, withProperties } from "./properties.ts";
import { type VariantName, VARIANTS } from "./variants.ts";

export interface Trial {
  readonly variants: readonly VariantName[];
  /** If there are none, the model's own properties are checked. */
  readonly properties: readonly DrawnProperty[];
  readonly options: CheckOptions;
}

export interface TrialOutcome {
  readonly result: Claims;
  readonly plain: CheckReport;
  readonly discrepancies: readonly string[];
}

/** The fields of a scenario that choose a method or a reduction, or name the model's properties. */
const REPLACED = new Set([
  "symmetric",
  "reduce",
  "countsVotes",
  "lossy",
  "method",
  "skip",
  "outOfReach",
  "expect",
]);

/** Returns a model whose only reductions are these variants. */
export const withVariants = (model: Model, names: readonly VariantName[]): Model => {
  const { obsolete, proof: _, ...rest } = model;
  const { parameters, ...fields } = scenarioOf(model);
  const kept = Object.entries(fields).filter(([field]) => !REPLACED.has(field));
  // Not every method searches beyond the defaults, so all are compared within them.
  const scenario = { parameters, ...Object.fromEntries(kept), accepts: RELAXABLE_DEFAULTS };
  const plain: Model = {
    ...rest,
    ...(obsolete && names.includes("obsolete") && { obsolete }),
    scenarios: { [Object.keys(model.scenarios)[0]!]: scenario },
    bugs: {},
  };
  return names.reduce((reduced, name) => VARIANTS[name].enable?.(reduced) ?? reduced, plain);
};

/** A command may refuse a model or an option, since it then claims nothing. */
export const unlessRefused = <T>(work: Promise<T>): Promise<T | null> =>
  work.catch((error: unknown) => {
    if (error instanceof UsageError) return null;
    throw error;
  });

/** Whether a check has rejected a declaration that only a reduction reads. */
const rejectsDeclaration = ({ problem }: Claims): boolean =>
  problem?.rule.startsWith("obsolete.") === true ||
  problem?.message.includes("countsVotes") === true;

const countsTicks = ({ goal, other }: DrawnProperty): boolean =>
  [goal, other].some(({ role, field }) => role === "clock" && field === "ticks");

export class TrialRunner {
  readonly #model: Model;
  readonly #maxStates: number;
  readonly #baselines = new Map<string, CheckReport | null>();

  constructor(model: Model, maxStates: number) {
    this.#model = model;
    this.#maxStates = maxStates;
  }

  /** Returns null if the plain search does not finish, or a variant is refused. */
  async run(trial: Trial): Promise<TrialOutcome | null> {
    const result = await this.#decide(trial);
    const plain = result && (await this.searchPlainly(trial));
    if (result === null || plain === null) return null;
    // Obsolete messages do not count against `caps`, which then cut off other states.
    if (trial.variants.includes("obsolete") && plain.cut > 0 && scenarioOf(this.#model).caps)
      return null;
    // Beyond a timer's limit, a check lets time pass. Further firings are outside the stated bounds.
    if (trial.variants.includes("timerLimits") && trial.properties.some(countsTicks)) return null;
    const omitsSteps = (name: VariantName): boolean => {
      const { ownVacuity } = VARIANTS[name];
      return ownVacuity !== undefined && addsVacuity(result, plain, ownVacuity);
    };
    if (trial.variants.some(omitsSteps)) return null;

    const omissions = trial.variants.flatMap((name) => VARIANTS[name].omission?.source ?? []);
    const missed = trial.variants.flatMap((name) => VARIANTS[name].missedNotes ?? []);
    const unexamined = [...(result.unexamined ?? []), ...missed];
    const excess =
      omissions.length === 0
        ? excessClaims({ ...result, unexamined }, plain)
        : refutedClaims(result, plain, new RegExp(omissions.join("|")));
    return {
      result,
      plain,
      discrepancies: [...excess, ...(await this.#compareDual(trial, result))],
    };
  }

  async searchPlainly({ variants, properties, options }: Trial): Promise<CheckReport | null> {
    const changing = variants.filter((name) => VARIANTS[name].baseline !== undefined);
    const { probeProperties = false } = options;
    const key = JSON.stringify([changing, properties, probeProperties]);
    if (!this.#baselines.has(key)) {
      const model = changing.reduce(
        (changed, name) => VARIANTS[name].baseline!(changed),
        withVariants(this.#modelWith(properties), []),
      );
      const report = await unlessRefused(
        check(model, { method: "search", goOn: true, maxStates: this.#maxStates, probeProperties }),
      );
      this.#baselines.set(key, report?.stopped === null && !exceedsLimits(report) ? report : null);
    }
    return this.#baselines.get(key)!;
  }

  #modelWith(properties: readonly DrawnProperty[]): Model {
    return properties.length === 0 ? this.#model : withProperties(this.#model, properties);
  }

  async #decide({ variants, properties, options }: Trial): Promise<Claims | null> {
    const model = withVariants(this.#modelWith(properties), variants);
    const chosen = variants.map((name) => VARIANTS[name]);
    const command = chosen.find((variant) => variant.command)?.command ?? check;
    const allOptions = { maxStates: this.#maxStates, ...options };
    for (const variant of chosen) Object.assign(allOptions, variant.options);

    const result = await unlessRefused<Claims>(command(model, allOptions));
    return result === null || rejectsDeclaration(result) ? null : result;
  }

  /**
   * "No run meets P" is the invariant "never P", so it needs the same assumptions. This finds the
   * loss of an assumption that belongs to a variant, and that the plain search therefore lacks too.
   */
  async #compareDual(trial: Trial, result: Claims): Promise<readonly string[]> {
    const isMissed = (at: number): boolean =>
      result.properties.some(({ name, status }) => name === `p${at}` && status === "not-met");
    if (!trial.properties.some((_, at) => isMissed(at))) return [];

    const properties = trial.properties.map((property, at): DrawnProperty =>
      isMissed(at) ? { ...property, kind: "always" } : property,
    );
    const dual = await this.#decide({ ...trial, properties });
    if (dual === null || dual.method !== result.method || dual.isByFlows !== result.isByFlows)
      return [];
    return lostAssumptions(result, dual).map((text) => `${text}, which the dual invariant has`);
  }
}
