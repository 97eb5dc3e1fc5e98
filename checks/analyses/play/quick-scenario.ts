/**
 * Chooses the scenario in which the playground opens a model. The first scenario, which `check`
 * takes, may have millions of states, but a search in the browser has only seconds.
 */
import type { Scenario } from "../../../models/language/protocol.ts";

type Sized = Pick<Scenario, "expect" | "method" | "nightly">;

/** About as many states as a slow machine searches within the playground's time limit. */
const QUICK_STATES = 50_000;

/** The pinned number of states. A scenario without one counts as small, unless it is marked slow. */
const sizeOf = ({ expect, method, nightly }: Sized): number => {
  if (nightly || method !== undefined) return Infinity;
  return expect?.verdict === "holds-within-bounds" ? (expect.states ?? 0) : 0;
};

const isViolated = ({ expect }: Sized): boolean => expect?.verdict === "violated";

/**
 * Returns the name of the first scenario that is quick to search, or else of the model's first. It
 * expects the same verdict as the model's first, so that a correct protocol does not open in a
 * configuration that is meant to fail.
 */
export const quickScenario = (scenarios: Readonly<Record<string, Sized>>): string => {
  const named = Object.entries(scenarios);
  const [firstName, first] = named[0]!;
  const quick = named.find(
    ([, scenario]) =>
      sizeOf(scenario) <= QUICK_STATES && isViolated(scenario) === isViolated(first),
  );
  return quick?.[0] ?? firstName;
};
