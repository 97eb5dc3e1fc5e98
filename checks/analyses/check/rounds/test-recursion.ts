/**
 * Tests rules that merely declare a recursion, after composition has found no violation in that
 * recursion. They are compared with it on random inboxes, and then simulated: briefly if they agree,
 * and at length if they differ, since a difference usually means that some run violates a property.
 */
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { host } from "../../../base/host/host.ts";
import { Pacer, type StopReason } from "../../../base/pacer.ts";
import { withDeadline } from "../../../base/replay-deadline.ts";
import { differencesOf } from "../../../engine/composition/compare-rules.ts";
import type { Composition } from "../../../engine/composition/compose.ts";
import { costOfRun, randomViolations } from "../../../engine/composition/random-runs.ts";
import { hasLongRuns, rolesOf } from "../../../engine/composition/recursion.ts";
import { type CheckedProperty, isViolation } from "../../../model/properties/checked-property.ts";
import { modelWarning } from "../../../results/warnings.ts";
import { type RoundViolation, withFewerLies } from "../../../semantics/traces/round-violation.ts";
import { type CheckTask, searchSettingsOf } from "../task.ts";
import { warnAtProperty } from "../warnings.ts";

/**
 * The work that each kind of simulation may take, in units of `costOfRun`. One run among seven
 * generals with two traitors costs about 4,000.
 */
const BUDGETS = { agreeing: 400_000, differing: 4_000_000, shrinking: 1_000_000 };
/** The most runs, which a small size would otherwise exceed. */
const MAX_RUNS = { agreeing: 200, differing: 1_000, shrinking: 500 };
/** The inboxes in other orders, as a fraction of those in the fixed order. */
const SHUFFLED_SHARE = 1 / 8;

export interface RecursionTest {
  /** How the rules differ from the recursion; null if no difference is known. */
  readonly difference: string | null;
  /** Whether the rules differ from the recursion if an inbox is not in the fixed order. */
  readonly needsFixedOrder: boolean;
  /** The properties of `Premises.simulated` that some run has triggered. */
  readonly exercised: readonly CheckedProperty[];
  readonly violation: RoundViolation | null;
  readonly stopped: StopReason | null;
}

interface Premises {
  /** A difference that composition has already shown. */
  readonly difference: string | null;
  /** Whether the rules are the catalogue's, which need no comparison. */
  readonly isKnown: boolean;
  /** The properties for which the simulation is the only evidence. */
  readonly simulated: readonly CheckedProperty[];
  /** How often a random traitor repeats a report, if a counterexample at another size suggests it. */
  readonly burst?: number;
}

export const testRecursion = async (
  task: CheckTask,
  { madeUp, undecided }: Composition,
  premises: Premises,
): Promise<RecursionTest> => {
  const { instance, properties } = task;
  const pacer = new Pacer(host, { ...searchSettingsOf(task), signal: task.signal });
  let stopped: StopReason | null = null;
  const findFirst = async <T>(results: Iterator<T | null>, count = Infinity) => {
    for (let left = count; left > 0 && stopped === null; left--) {
      const next = attempt(() => results.next());
      if (next instanceof InvalidModel) return next;
      if (next.done === true) break;
      if (next.value !== null) return next.value;
      if (pacer.shouldYield) stopped = await pacer.pause();
    }
    return null;
  };
  const compare = async (isAnyOrder: boolean, share: number) =>
    premises.isKnown
      ? null
      : textOf(await findFirst(differencesOf(instance, { madeUp, isAnyOrder, share })));

  const { inboxOrder } = instance.scenario;
  const difference = premises.difference ?? (await compare(inboxOrder === "any", 1));
  const isInDoubt = difference !== null || (undecided.length > 0 && !premises.isKnown);
  const needsFixedOrder =
    !isInDoubt && inboxOrder === undefined && (await compare(true, SHUFFLED_SHARE)) !== null;

  const hasRun = !hasLongRuns(rolesOf(instance));
  const runsFor = (purpose: keyof typeof BUDGETS): number =>
    hasRun ? Math.min(MAX_RUNS[purpose], Math.ceil(BUDGETS[purpose] / costOfRun(instance))) : 0;
  const sought = properties.filter(
    (property) =>
      property.decides && isViolation(property) && property.definition.kind !== "alwaysPossible",
  );
  const found = await findFirst(
    randomViolations(instance, sought, premises.burst),
    runsFor(isInDoubt ? "differing" : "agreeing"),
  );
  if (found === null || found instanceof InvalidModel) {
    const exercised: CheckedProperty[] = [];
    for (const property of premises.simulated.filter((other) => sought.includes(other))) {
      const idle = neverTriggered(property);
      const trigger =
        idle === null
          ? hasRun
          : await findFirst(randomViolations(instance, [idle]), runsFor("agreeing"));
      if (!trigger || trigger instanceof InvalidModel) continue;
      exercised.push(property);

      const trivial = neverPending(property);
      if (trivial === null) continue;
      const pending = await findFirst(randomViolations(instance, [trivial]), runsFor("agreeing"));
      if (pending === null && stopped === null) {
        const warning = modelWarning("true-when-triggered", property.name);
        warnAtProperty(instance, property.name, {
          ...warning,
          seenIn: "sample",
          isUncertain: true,
        });
      }
    }
    const known = difference ?? textOf(found);
    return { difference: known, needsFixedOrder, exercised, violation: null, stopped };
  }

  const shrink = () => attempt(() => withFewerLies(found, runsFor("shrinking")));
  const shrunk = withDeadline(() => pacer.poll() !== null, shrink);
  const violation = shrunk instanceof InvalidModel ? found : shrunk;
  return { difference, needsFixedOrder, exercised: [], violation, stopped: null };
};

/** For `leadsTo`, returns the invariant that the goal is true wherever the property is triggered. */
const neverPending = (property: CheckedProperty): CheckedProperty | null => {
  const { definition } = property;
  if (definition.kind !== "leadsTo") return null;
  return asInvariant(
    property,
    definition,
    (...seen) => !definition.due(...seen) || definition.holds(...seen),
  );
};

/** Returns the invariant that a property is never triggered; null if every run triggers it. */
const neverTriggered = (property: CheckedProperty): CheckedProperty | null => {
  const { definition } = property;
  if (!("due" in definition)) return null;
  return asInvariant(property, definition, (...seen) => !definition.due(...seen));
};

type Triggered = Extract<CheckedProperty["definition"], { readonly due: unknown }>;

const asInvariant = (
  property: CheckedProperty,
  { observation }: Triggered,
  holds: Triggered["due"],
): CheckedProperty => ({ ...property, definition: { kind: "always", observation, holds } });

const textOf = (found: string | InvalidModel | null): string | null =>
  found instanceof InvalidModel ? `${found.rule} fails (${found.message})` : found;
