/**
 * Searches all runs of the rules at the smallest size of their recursion, such as OM(1) among four
 * generals. That finds the slips which random traitors miss, as when a mailbox overflows only after
 * 64 messages.
 */
import { range } from "../../base/collections.ts";
import { InvalidModel, OutsideSchema } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { orNull } from "../../base/values.ts";
import { compose } from "../../engine/composition/compose.ts";
import { type Roles, rolesOf } from "../../engine/composition/recursion.ts";
import { isSmall } from "../../engine/composition/sample-runs.ts";
import { TooManyReadings } from "../../engine/rounds/sequences.ts";
import { type Instance, instanceOf } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { writtenModelOf } from "../../model/store-clients.ts";
import type { Counterexample } from "../../results/trace.ts";
import { atEndOfRun } from "./rounds/end-of-run.ts";
import { type CheckTask, limitedTo, searchSettingsOf } from "./task.ts";

/** The search stops at this many states, or partial results of turns, which take a few seconds. */
const MAX_STATES = 50_000;
const MAX_READINGS = 200_000;
/** The highest value of a parameter that is tried in looking for the smallest size. */
const MAX_VALUE = 4;

export interface SmallViolation {
  readonly property: string;
  /** The options of `check` that show the violation. */
  readonly flags: string;
  /** The most messages that a traitor sends to one node in one round of the counterexample. */
  readonly burst: number;
}

/**
 * Searches the rules at the smallest size. Returns a violation that the declared recursion does not
 * predict; null if none is found.
 * @param simulated the properties about which the recursion says nothing.
 */
export const searchSmallestSize = async (
  task: CheckTask,
  simulated: readonly CheckedProperty[],
): Promise<SmallViolation | null> => {
  const instance = smallestOf(task.instance);
  if (instance === null) return null;

  const result = await task
    .checkVariant({
      instance: { ...instance, turnLimits: { readings: MAX_READINGS } },
      options: { ...task.options, method: "search", anyLies: true, goOn: false },
      observers: {},
      limits: limitedTo(task, MAX_STATES),
    })
    .catch((error: unknown) => {
      // The schemas may have been written for the scenario's size alone.
      const isOfSize = error instanceof InvalidModel || error instanceof OutsideSchema;
      if (isOfSize || error instanceof TooManyReadings) return null;
      throw error;
    });
  const property = task.properties.find(({ name }) => name === result?.property);
  const trace = result?.counterexample ?? null;
  if (property === undefined || trace === null) return null;

  if (!simulated.includes(property)) {
    const { worst } = await compose(instance, [atEndOfRun(property)], searchSettingsOf(task), host);
    if (worst !== null) return null;
  }

  const changed = Object.entries(instance.parameters)
    .filter(
      ([name, value]) => typeof value === "number" && value !== task.instance.parameters[name],
    )
    .map(([name, value]) => `--param ${name}=${String(value)}`);
  const flags = [...changed, "--method search"].join(" ");
  return { property: property.name, flags, burst: burstIn(trace) };
};

/**
 * Lowers one parameter after the other, for as long as the recursion shrinks. It keeps a traitor and
 * a round of relays if it has them, and enough generals for OM(m) to be correct.
 */
const smallestOf = (given: Instance): Instance | null => {
  const { model, scenarioName: scenario, bugName: bug } = given;
  const withParameters = (parameters: Instance["parameters"]): Instance | null =>
    orNull(() => instanceOf(writtenModelOf(model), { scenario, parameters, ...(bug && { bug }) }));

  const original = rolesOf(given);
  const isTypical = ({ lieutenants, traitors, relays }: Roles): boolean =>
    traitors >= Math.min(1, original.traitors) &&
    relays >= Math.min(Math.max(1, traitors), original.relays) &&
    lieutenants.length >= Math.min(Math.max(3, 2 * traitors + relays), original.lieutenants.length);

  const shrink = (instance: Instance): Instance => {
    const size = sizeOf(rolesOf(instance));
    for (const [name, value] of Object.entries(instance.parameters))
      for (const lower of typeof value === "number" ? range(Math.min(value, MAX_VALUE + 1)) : []) {
        const smaller = withParameters({ ...instance.parameters, [name]: lower });
        const roles = smaller && orNull(() => rolesOf(smaller));
        if (roles !== null && sizeOf(roles) < size && isTypical(roles)) return shrink(smaller!);
      }
    return instance;
  };

  // A search adds warnings to its instance, so it gets a new one even if none is smaller.
  const copy = withParameters(given.parameters);
  const smallest = copy && shrink(copy);
  return smallest !== null && isSmall(smallest) ? smallest : null;
};

const sizeOf = ({ lieutenants, traitors, relays }: Roles): number =>
  lieutenants.length + traitors + relays;

const burstIn = ({ steps, traitors }: Counterexample): number => {
  const links = steps.flatMap(({ reads }) => [...Map.groupBy(reads, ({ from }) => from)]);
  const lengths = links.map(([from, { length }]) => (traitors.includes(from) ? length : 0));
  return Math.max(0, ...lengths);
};
