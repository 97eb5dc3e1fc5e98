/**
 * The error for a model outside the *fragment*: the subset of the modelling language that can be
 * translated to a threshold automaton, and hence proved for all sizes.
 */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { locateProperty, locateRules } from "../../base/host/host.ts";
import type { Instance } from "../../model/instance.ts";
import type { Sampled } from "../../results/prove-report.ts";

/**
 * A function or declaration of the model that an error message refers to. The function `rule` is
 * used to look up the file and line.
 */
export interface ModelPart {
  readonly name: string;
  readonly rule?: object;
}

/** Names a part of the model with its file and line, as in `replica.Vote (vote.ts:12)`. */
export const partText = ({ part, place }: Pick<Sampled, "part" | "place">): string =>
  place ? `${part} (${place})` : part;

/** Thrown if a part of a model uses a feature that proofs for all sizes do not support. */
export class OutsideFragment extends UsageError {
  /**
   * Builds a message such as `replica.Vote (vote.ts:12): REASON`.
   * @param line the `file:line` to show. The default is where the model's function `rule` is
   * defined.
   */
  constructor({ name, rule }: ModelPart, reason: string, line: string | null = null) {
    const place = line ?? locateRules([rule ?? {}])[0] ?? null;
    super(`${partText({ part: name, place })}: ${reason}`);
  }
}

export const refuseProperty = (model: Model, name: string, reason: string): never => {
  throw new OutsideFragment({ name: `property ${name}` }, reason, locateProperty(model, name));
};

/**
 * The options that a scenario may have if it is used for a proof. Some do not change the model's
 * runs, such as `expect`. The prover handles the others itself, such as `faults`.
 */
const SUPPORTED_OPTIONS: readonly string[] = [
  ...(["parameters", "expect", "nightly", "accepts", "outOfReach", "unused", "reduce"] as const),
  ...(["symmetric", "countsVotes", "unfair", "stronglyFair", "faults", "method", "skip"] as const),
] satisfies (keyof Scenario)[];

/** Rejects a scenario with an option that neither every proof supports, nor is in `supported`. */
export const refuseScenarioOptions = (
  { model, scenarioName }: Instance,
  supported: readonly (keyof Scenario)[],
): void => {
  for (const [name, value] of Object.entries(model.scenarios[scenarioName]!))
    if (
      ![...SUPPORTED_OPTIONS, ...supported].includes(name) &&
      value !== undefined &&
      value !== "bag"
    )
      throw new OutsideFragment(
        { name: `scenario ${scenarioName}` },
        `it sets ${name}, which a proof does not support`,
      );
};
