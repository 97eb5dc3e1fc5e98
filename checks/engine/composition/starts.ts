/**
 * Maps each order, such as "attack", to the commander's initial state and to the node states that
 * properties observe.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import { InvalidModel } from "../../base/errors.ts";
import { insideSchema } from "../../model/apply.ts";
import { deepFreeze } from "../../model/freeze.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { callRecursion, placeOf, type Roles } from "./recursion.ts";

/**
 * For each order, such as "attack": the commander's initial state, and the node states that
 * represent that order when properties are evaluated.
 */
export interface Starts {
  /**
   * The commander's initial state and sends for each command (attack, retreat); null for one that
   * it never gives.
   */
  readonly outcomes: readonly (Outcome<object> | null)[];
  readonly commander: readonly object[];
  readonly lieutenant: readonly object[];
}

/**
 * Derives the commander's initial states, and the node states that represent each order.
 * @throws InvalidModel if an initial state of the commander represents no order.
 */
export const startsOf = (instance: Instance, roles: Roles): Starts => {
  const { commander, lieutenants } = roles;
  const shown = statesOf(roles, commander);
  const keys = shown.map((state) => keyOf(commander, state));
  const starts = initialOutcomes(instance)[commander.index]!;
  const startKeys = starts.map(({ state }) =>
    insideSchema("state", { rule: `initial.${commander.role}` }, () => keyOf(commander, state)),
  );
  if (startKeys.some((key) => !keys.includes(key)))
    throw new InvalidModel(
      "expected every state in which the commander may start, actual not all of them",
      placeOf(`shows.${commander.role}`),
    );
  return {
    outcomes: keys.map((key) => starts[startKeys.indexOf(key)] ?? null),
    commander: shown,
    lieutenant: lieutenants[0] === undefined ? [] : statesOf(roles, lieutenants[0]),
  };
};

/** Returns, for each order such as "attack", the canonical node state that represents it. */
const statesOf = ({ recursion }: Roles, { role, state }: Node): readonly object[] => {
  const place = placeOf(`shows.${role}`);
  return recursion.orders.map((order) => {
    const shown = callRecursion(`shows.${role}`, () => recursion.shows[role]!(order));
    const bytes = insideSchema(`shows.${role}`, place, () => state.encode(shown));
    return deepFreeze(state.decode(bytes) as object);
  });
};

const keyOf = (node: Node, state: object): string => node.state.encode(state).join();
