/**
 * Compositional checking of recursive protocols such as OM(m): computes every reachable combination
 * of decisions, with its minimal number of lies, from those of the recursive calls.
 */
import type { Strategy } from "../../semantics/adversary/strategy.ts";
import type { Limits } from "../search/limits.ts";
import type { Watching } from "../search/search.ts";
import type { Host } from "../../base/host/host.ts";
import type { Instance } from "../../model/instance.ts";
import { isViolation, type CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckReport } from "../../results/report.ts";
import { numbers } from "./vote-automaton.ts";
import { rejectUnsupported, settles } from "./evaluate.ts";
import { LimitedRun } from "./limited-run.ts";
import { Outcomes, type Part, type ReachableOutcomes } from "./outcomes.ts";
import { rolesOf, votingOf, type Roles } from "./recursion.ts";
import { startsOf, type Starts } from "./starts.ts";
import { readsOf } from "./strategies.ts";
import { strategyOf, type Setup } from "./strategy.ts";

export interface Composition {
  /** One status for each checked property, in the same order. */
  readonly statuses: readonly Status[];
  /**
   * The work done: the number of distinct combinations of the lieutenants' vote tallies or
   * decisions that were examined.
   */
  readonly states: number;
  /**
   * The number of initial configurations: each command (attack, retreat), with a loyal and a
   * traitorous commander.
   */
  readonly initial: number;
  /** The number of synchronous rounds in which nodes receive messages. */
  readonly depth: number;
  readonly seconds: number;
  /** The limit that stopped the computation, if any. Properties still undecided are unknown. */
  readonly stopped: CheckReport["stopped"];
  /**
   * The minimal violation: by number of lies, then length, then property order. If a limit stopped
   * the computation, it is minimal among those found so far.
   */
  readonly worst: MinimalViolation | null;
}

interface Status {
  readonly property: CheckedProperty;
  readonly settled: "violated" | "met" | null;
  /**
   * The minimal number of Byzantine lies needed to violate the property or, for a reachability
   * goal, to satisfy it; null if no run does.
   */
  readonly lies: number | null;
}

interface MinimalViolation {
  readonly property: CheckedProperty;
  readonly lies: number;
  /** The number of messages that loyal nodes read, plus the missing messages that they detect. */
  readonly length: number;
  readonly strategy: Strategy;
}

/** A combination of final decisions that violates a property or satisfies a reachability goal. */
interface SettlingOutcome {
  readonly property: CheckedProperty;
  readonly part: Part;
  readonly outcome: readonly number[];
  readonly lies: number;
  readonly length: number;
}

/**
 * Checks a recursive protocol such as OM(m) compositionally, on final states only: a lieutenant
 * decides in the last round. `maxDepth` does not apply, since there are no BFS levels.
 * @throws UsageError for a property that depends on more than final states.
 * @throws InvalidModel if the declared recursion does not match the instance.
 */
export const compose = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
  limits: Omit<Limits, "maxDepth">,
  host: Host,
  watching: Watching = {},
): Promise<Composition> => {
  rejectUnsupported(properties);
  const roles = rolesOf(instance);
  const starts = startsOf(instance, roles);
  const outcomes = new Outcomes(votingOf(roles.recursion));
  const run = new LimitedRun(outcomes, limits, host, watching);
  const parts = partsOf(roles, starts);
  const cases: SettlingOutcome[] = [];
  for (const part of parts) {
    const reaches = await run.finish(outcomes.reach(part));
    if (reaches === null) break;
    cases.push(...casesOf({ roles, starts }, properties, part, reaches));
  }
  return {
    statuses: properties.map((property) => statusOf(property, cases)),
    states: outcomes.examined,
    initial: parts.length,
    depth: roles.relays + 1,
    seconds: run.seconds,
    stopped: run.stopped,
    worst: minimalViolationOf({ instance, roles, starts, outcomes }, properties, cases),
  };
};

/**
 * Lists the top-level calls of OM(m): each command (attack, retreat), with a loyal and a traitorous
 * commander.
 */
const partsOf = (roles: Roles, starts: Starts): readonly Part[] => {
  const { lieutenants, traitors, relays, commanderIs } = roles;
  const orders = numbers(starts.outcomes.length).filter((order) => starts.outcomes[order] !== null);
  return orders.flatMap((order) => {
    const part = (commander: Part["commander"], below: number): readonly Part[] => {
      if (commander !== (commanderIs ?? commander)) return [];
      const loyal = lieutenants.length - below;
      return loyal < 0 || below < 0 ? [] : [{ commander, loyal, traitors: below, relays, order }];
    };
    return [...part("loyal", traitors), ...part("traitor", traitors - 1)];
  });
};

const casesOf = (
  setup: Pick<Setup, "roles" | "starts">,
  properties: readonly CheckedProperty[],
  part: Part,
  reaches: ReachableOutcomes,
): readonly SettlingOutcome[] => {
  const length = part.loyal * readsOf(setup.roles.lieutenants.length, setup.roles.relays);
  return properties.flatMap((property) =>
    [...reaches.values()]
      .filter(({ outcome }) => settles(setup, property, part, outcome))
      .map(({ outcome, lies }) => ({ property, part, outcome, lies, length })),
  );
};

const statusOf = (property: CheckedProperty, cases: readonly SettlingOutcome[]): Status => {
  const found = cases.filter((it) => it.property === property).map(({ lies }) => lies);
  if (found.length === 0) return { property, settled: null, lies: null };
  return {
    property,
    settled: isViolation(property) ? "violated" : "met",
    lies: Math.min(...found),
  };
};

const minimalViolationOf = (
  setup: Setup,
  properties: readonly CheckedProperty[],
  cases: readonly SettlingOutcome[],
): MinimalViolation | null => {
  const worst = cases
    .filter(({ property }) => property.decides && isViolation(property))
    .toSorted(
      (a, b) =>
        a.lies - b.lies ||
        a.length - b.length ||
        properties.indexOf(a.property) - properties.indexOf(b.property),
    )[0];
  if (worst === undefined) return null;
  const { property, lies, length, part, outcome } = worst;
  return { property, lies, length, strategy: strategyOf(setup, part, outcome) };
};
