/**
 * Prepares a user's own model for `compare` and `split-brain`: derives or validates a fault-free
 * scenario, and checks the result types of the user's functions that say what a node has decided
 * and whether it leads.
 */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import type { Rule } from "../../base/options.ts";
import { describeValue } from "../../model/schema/print.ts";
import { validateParts } from "../../model/validation/parts.ts";
import { nameCheckerIn } from "../../model/validation/assertions.ts";

/** A user's module: its path as typed, its model, and all its exports. */
export interface ComparedModule {
  readonly path: string;
  readonly model: Model;
  readonly exports: Readonly<Record<string, unknown>>;
}

/**
 * The scenario options that `compare` and `split-brain` do not allow, because they would add to the
 * faults that the commands inject, or hide those faults.
 */
const FAULT_OPTIONS = ["faults", "lossy", "down", "apart", "perfect"];
/**
 * The scenario options that `compare` and `split-brain` ignore. They either concern the model's own
 * properties, or are reductions whose premises an injected fault may break.
 */
const IGNORED_OPTIONS = [
  "expect",
  "outOfReach",
  "unused",
  "nightly",
  "symmetric",
  "reduce",
  "method",
  "seed",
  "runs",
  "steps",
  "skip",
];

const withoutOptions = (scenario: Scenario, options: readonly string[]): Scenario => ({
  parameters: {},
  ...Object.fromEntries(Object.entries(scenario).filter(([option]) => !options.includes(option))),
});

/**
 * The model's first scenario, without faults and traitors. Its perfect failure detectors become
 * timeouts, since they would never notice a partition.
 */
export const defaultScenario = ({ scenarios, traitors = {} }: Model): Scenario => {
  const first: Scenario = Object.values(scenarios)[0] ?? { parameters: {} };
  const silence = [...(first.silence ?? []), ...(first.perfect ?? [])];
  const traitorParameters = typeof traitors === "string" ? [traitors] : Object.values(traitors);
  return {
    ...withoutOptions(first, [...FAULT_OPTIONS, ...IGNORED_OPTIONS]),
    parameters: {
      ...first.parameters,
      ...Object.fromEntries(traitorParameters.map((name) => [name, 0])),
    },
    ...(silence.length > 0 && { silence }),
  };
};

/**
 * Validates a scenario that the user wrote for `compare` or `split-brain`, and returns it without
 * the options that those commands ignore.
 * @param place the prefix of error messages.
 * @throws UsageError if the scenario is invalid, or has faults or perfect failure detectors.
 */
export const validateGivenScenario = (model: Model, given: unknown, place: string): Scenario => {
  const scenario = given as Scenario;
  validateParts({ ...model, name: place, scenarios: { "it gives": scenario }, bugs: {} });
  const option = FAULT_OPTIONS.find((name) => name in scenario);
  if (option === undefined) return withoutOptions(scenario, IGNORED_OPTIONS);
  throw new UsageError(
    option === "perfect"
      ? `${place}: write silence for perfect, whose timers never notice a partition`
      : `${place}: leave out ${option}: the command injects the faults itself`,
  );
};

type Reader = (node: never, context: never) => unknown;

/**
 * Adds a check of the result type to `readers`: the user's functions, one per role, that say
 * whether a node leads or what it has decided. An accidental `undefined` would otherwise look like
 * a node that never leads or never disagrees, and the model would pass.
 * @throws UsageError for an unknown role.
 */
export const withResultChecks = <Readers extends Readonly<Record<string, Reader | undefined>>>(
  { vocabulary }: Model,
  readers: Readers,
  place: string,
  [expected, isValid]: Rule,
): Readers =>
  Object.fromEntries(
    Object.entries(readers).map(([role, read]) => {
      nameCheckerIn(place)("role", role, Object.keys(vocabulary.roles));
      const strict: Reader = (node, context) => {
        const value = read!(node, context);
        if (isValid(value)) return value;
        throw new TypeError(
          `${place}.${role}: expected ${expected}, actual ${describeValue(value)}`,
        );
      };
      return [role, strict];
    }),
  ) as Readers;
