/**
 * Compositional checking of recursive Byzantine agreement, such as the oral-messages algorithm
 * OM(m) of Lamport, Shostak & Pease ("The Byzantine Generals Problem"). In OM(m), a commander sends
 * an *order*, such as "attack", to its lieutenants. Each lieutenant relays the order to the others
 * by OM(m - 1), and decides by a vote on the orders that it obtains.
 *
 * The traitors have far too many strategies for a search. But the recursive calls are independent,
 * so the *outcomes* of a call (the combinations of loyal decisions that traitors can bring about)
 * follow from the outcomes of its sub-calls. `outcomes.ts` computes exactly the reachable outcomes,
 * each with its minimal number of lies, and this file evaluates the properties on them.
 *
 * For example, let a loyal commander order "attack" in OM(1), with one loyal and one traitorous
 * lieutenant. The outcomes are "attack" with no lie and, if a tied vote means retreat, "retreat"
 * with one lie. `strategy.ts` turns such an outcome into the traitors' messages.
 *
 * No run is executed, so properties see states that `recursion.shows` makes up. A property that
 * could tell those from the real states is left undecided (`shown-values.ts`).
 */
import { range } from "../../base/collections.ts";
import { locateProperty, type Platform } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import type { Instance } from "../../model/instance.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { type CheckedProperty, isViolation } from "../../model/properties/checked-property.ts";
import { settles } from "../../model/properties/evaluate.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import type { Strategy } from "../../semantics/adversary/strategy.ts";
import { readsIn, RoundRun } from "../../semantics/rounds/run.ts";
import type { SearchLimits } from "../search/limits.ts";
import type { SearchRunOptions } from "../search/settings.ts";
import { Induction } from "./induction.ts";
import { LastRound, type SettlingRun } from "./last-round.ts";
import { type MadeUpField, madeUpFieldsOf } from "./made-up-fields.ts";
import { Outcomes, type RecursiveCall } from "./outcomes.ts";
import {
  hasLongRuns,
  LONG_RUNS,
  MAX_LIEUTENANTS,
  type Roles,
  rolesOf,
  type CommanderStarts,
  commanderStartsOf,
  votingOf,
} from "./recursion.ts";
import { shownValuesOf } from "./shown-values.ts";
import { messagesPerLieutenant } from "./strategy-counts.ts";
import { type ComposedInstance, strategyReaching } from "./strategy.ts";

export interface Composition {
  /**
   * The result for each property, in the order in which the properties were passed to `compose`.
   */
  readonly statuses: readonly PropertyResult[];
  /** The properties about which nothing is known, although `statuses` lists them as unsettled. */
  readonly undecided: readonly { readonly property: CheckedProperty; readonly reason: string }[];
  /** The fields in which the states that properties have seen may differ from the real ones. */
  readonly madeUp: readonly MadeUpField[];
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
  /** Set if the instance was too large to attempt: the reason, as a message for the user. */
  readonly skipped?: string;
  /**
   * The minimal violation: by number of lies, then length, then property order. If a limit stopped
   * the computation, it is minimal among those found so far.
   */
  readonly worst: MinimalViolation | null;
}

interface PropertyResult {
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
  /** False if a run can violate a property before it ends: lies are minimised over whole runs. */
  readonly isMinimal: boolean;
}

/** A combination of final decisions that violates a property or satisfies a reachability goal. */
interface SettlingOutcome extends SettlingRun {
  readonly property: CheckedProperty;
  readonly call: RecursiveCall;
  readonly lies: number;
  readonly length: number;
}

/**
 * Checks a recursive agreement protocol, such as Oral Messages, without a state search: it derives
 * the possible decisions of each recursive call from those of its sub-calls. `maxDepth` does not
 * apply.
 * @throws InvalidModel if the declared recursion does not match the instance.
 */
export const compose = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
  limits: Omit<SearchLimits, "maxDepth">,
  host: Platform,
  { signal, onProgress, method }: SearchRunOptions & Pick<CheckOptions, "method"> = {},
): Promise<Composition> => {
  const roles = rolesOf(instance);
  const starts = commanderStartsOf(instance, roles);
  const voting = votingOf(roles.recursion);
  const outcomes = new Outcomes(voting);
  const induction = new Induction(voting);

  const examined = (): number => induction.examined + outcomes.examined;
  const { maxStates, maxMemory, timeout } = limits;
  const onPause = (seconds: number): void => {
    const counts = { states: examined(), generated: examined() };
    onProgress?.({ ...counts, depth: 0, frontier: 0, seconds, memory: host.memory() });
  };
  const pacer = new Pacer(host, { timeout, maxMemory, signal, onPause });

  const setup = { instance, roles, starts, outcomes };
  const calls = topLevelCallsOf(roles, starts);
  const madeUp = madeUpFieldsOf(setup);
  const obstacles = new Map<CheckedProperty, string>();
  const checks: LastRound[] = [];
  for (const property of properties) {
    const values = shownValuesOf(setup, madeUp, property);
    if (typeof values === "string") obstacles.set(property, values);
    else checks.push(new LastRound(roles, property, values));
  }

  let stopped: CheckReport["stopped"] = null;
  /**
   * Runs a generator, and checks the search limits at each `yield`. Returns true if it ran to its
   * end. Returns false if a limit stopped it, or if it yielded `false`, which means that a premise
   * of the proof by induction does not hold.
   */
  const runToEnd = async (steps: Iterator<boolean | undefined, unknown>): Promise<boolean> => {
    for (let isDone = false; !isDone && stopped === null;) {
      const step = steps.next();
      if (step.value === false) return false;
      isDone = step.done === true;
      stopped = examined() > maxStates ? "states" : pacer.exhausted();
      if (pacer.shouldYield && (await pacer.yieldAndCheckStop())) stopped ??= pacer.stopped;
    }
    return stopped === null;
  };

  const resultOf = (settling: readonly SettlingOutcome[]): Composition => ({
    statuses: properties.map((property) => statusOf(property, settling)),
    undecided: undecidedOf(instance, obstacles, checks, settling),
    madeUp,
    states: examined(),
    initial: calls.length,
    depth: roles.relays + 1,
    seconds: pacer.seconds,
    stopped,
    worst: minimalViolationOf(setup, properties, settling),
  });

  if (roles.lieutenants.length > MAX_LIEUTENANTS) {
    const unanimous = unanimousOutcomesOf(setup, checks, calls);
    if (unanimous !== null && (await runToEnd(premisesOf(induction, calls))))
      return resultOf(unanimous);
    if (stopped === null && method === undefined && hasLongRuns(roles))
      return { ...resultOf([]), stopped: "strategies", skipped: TOO_LONG };
  }

  const settling: SettlingOutcome[] = [];
  for (const call of calls)
    if (await runToEnd(outcomes.reach(call)))
      settling.push(
        ...settlingOutcomesOf(setup, checks, call, [...outcomes.known(call)!.values()]),
      );
  return resultOf(settling);
};

const TOO_LONG =
  "induction does not prove it, and a counterexample would be too long to replay: " +
  `${LONG_RUNS} (--method composition has no such limit)`;

function* premisesOf(induction: Induction, calls: readonly RecursiveCall[]): Generator<boolean> {
  for (const call of calls) yield* induction.unanimityPremises(call);
}

/**
 * Evaluates the properties on the outcomes in which all loyal lieutenants decide alike. The caller
 * must then prove by induction that no other outcome is reachable. Returns null if that approach
 * does not apply: a unanimous decision violates a property, or there is a command that the model's
 * loyal commander never gives. The report might then need the fewest lies that lead to some
 * outcome, which induction cannot compute.
 */
const unanimousOutcomesOf = (
  setup: ComposedInstance,
  checks: readonly LastRound[],
  calls: readonly RecursiveCall[],
): readonly SettlingOutcome[] | null => {
  // Null stands for a command that the model's loyal commander never gives.
  if (setup.starts.outcomes.includes(null)) return null;

  const settling = calls.flatMap((call) => {
    // An outcome lists the decision of each loyal lieutenant. Here all decide on the call's order.
    const outcome = Array<number>(call.loyal).fill(call.order);
    return settlingOutcomesOf(setup, checks, call, [{ outcome, lies: 0 }]);
  });
  return settling.some(({ property }) => isViolation(property)) ? null : settling;
};

/**
 * Lists the top-level calls of OM(m): each command (attack, retreat), with a loyal and a traitorous
 * commander.
 */
const topLevelCallsOf = (roles: Roles, starts: CommanderStarts): readonly RecursiveCall[] => {
  const { lieutenants, traitors, relays, commanderIs } = roles;
  const orders = range(starts.outcomes.length).filter((order) => starts.outcomes[order] !== null);
  return orders.flatMap((order) => {
    const callsWith = (
      commander: RecursiveCall["commander"],
      disloyal: number,
    ): RecursiveCall[] => {
      if (commander !== (commanderIs ?? commander)) return [];
      const loyal = lieutenants.length - disloyal;
      return loyal < 0 || disloyal < 0
        ? []
        : [{ commander, loyal, traitors: disloyal, relays, order }];
    };
    return [...callsWith("loyal", traitors), ...callsWith("traitor", traitors - 1)];
  });
};

/**
 * Pairs each property with the reachable combinations of final decisions that violate it or, for a
 * reachability goal, satisfy it.
 */
const settlingOutcomesOf = (
  setup: ComposedInstance,
  checks: readonly LastRound[],
  call: RecursiveCall,
  reached: readonly Pick<SettlingOutcome, "outcome" | "lies">[],
): readonly SettlingOutcome[] => {
  const length =
    call.loyal * messagesPerLieutenant(setup.roles.lieutenants.length, setup.roles.relays);
  return checks.flatMap((check) =>
    reached.flatMap(({ outcome, lies }) => {
      const run = check.findSettling(call, outcome);
      return run === null ? [] : [{ ...run, property: check.property, call, lies, length }];
    }),
  );
};

const undecidedOf = (
  { model }: Instance,
  obstacles: ReadonlyMap<CheckedProperty, string>,
  checks: readonly LastRound[],
  settling: readonly SettlingOutcome[],
): Composition["undecided"] => {
  const unfinished = checks
    .filter(
      ({ property, isExhaustive }) =>
        !isExhaustive && statusOf(property, settling).settled === null,
    )
    .map(({ property }) => [property, "can see too many arrangements of the decisions"] as const);
  return [...obstacles, ...unfinished].map(([property, text]) => {
    const source = locateProperty(model, declaredName(model, property.name));
    return { property, reason: `${property.name}${source === null ? "" : ` (${source})`} ${text}` };
  });
};

const statusOf = (
  property: CheckedProperty,
  settling: readonly SettlingOutcome[],
): PropertyResult => {
  const lieCounts = settling
    .filter((outcome) => outcome.property === property)
    .map(({ lies }) => lies);
  if (lieCounts.length === 0) return { property, settled: null, lies: null };
  const settled = isViolation(property) ? "violated" : "met";
  return { property, settled, lies: Math.min(...lieCounts) };
};

const minimalViolationOf = (
  setup: ComposedInstance,
  properties: readonly CheckedProperty[],
  settling: readonly SettlingOutcome[],
): MinimalViolation | null => {
  // Of the violations that affect the verdict (`decides`), take the one with the fewest lies, then
  // the shortest, then that of the property listed first.
  const minimal = settling
    .filter(({ property }) => property.decides && isViolation(property))
    .toSorted(
      (a, b) =>
        a.lies - b.lies ||
        a.length - b.length ||
        properties.indexOf(a.property) - properties.indexOf(b.property),
    )[0];
  if (minimal === undefined) return null;

  const { property, call, outcome, isEarly } = minimal;
  const strategy = strategyReaching(setup, call, outcome);
  const { lies, length } = isEarly
    ? costUntilViolated(setup.instance, strategy, property)
    : minimal;
  const isMinimal = !settling.some(
    (run) => run.isEarly && run.property.decides && isViolation(run.property),
  );
  return { property, lies, length, strategy, isMinimal };
};

const costUntilViolated = (instance: Instance, strategy: Strategy, property: CheckedProperty) => {
  const run = new RoundRun(instance, strategy).run(0);
  while (!run.hasEnded && !settles(run.snapshot, property)) run.run(run.turns.length + 1);
  return { lies: run.lies, length: readsIn(run.turns) };
};
