/**
 * Reads and validates a model's `recursion`, which declares that the model has the recursive
 * structure of the oral messages algorithm OM(m) for Byzantine generals. Such a model can be
 * checked compositionally.
 */
import type { Outcome, Recursion } from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import { InvalidModel } from "../../base/errors.ts";
import { grouped } from "../../base/text.ts";
import { callModel, withSchemaErrors } from "../../model/apply.ts";
import { mayBeTraitor } from "../../model/byzantine/traitors.ts";
import { canonicalCopy } from "../../model/freeze.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import { messagesPerLieutenant } from "./strategy-counts.ts";
import type { Voting } from "./vote-automaton.ts";

/** Returns the model's `recursion` with the selected bug's overrides, or null if it has none. */
export const recursionOf = ({ model, bug }: Instance): Recursion | null =>
  model.recursion === undefined ? null : { ...model.recursion, ...bug?.recursion };

/** Returns why a model instance cannot be checked compositionally, or null if it can. */
export const whyNotComposable = (instance: Instance): string | null => {
  const { model, scenario, scenarioName, bug, bugName, inRounds } = instance;
  if (recursionOf(instance) === null) return `${model.name} declares no recursion`;
  const isReplaced = bug?.rules !== undefined || bug?.quorum !== undefined;
  if (isReplaced && bug.recursion === undefined)
    return `the bug ${bugName} replaces rules, but declares no matching recursion`;
  if (bug?.signatures !== undefined)
    return `the bug ${bugName} weakens signatures, which composition cannot apply`;
  if (!inRounds) return `${model.name} does not run in synchronous rounds`;
  if (scenario.within !== undefined || scenario.caps !== undefined)
    return `the scenario ${scenarioName} has a state constraint, which composition cannot apply`;
  return null;
};

/**
 * With more lieutenants than this, `compose` tries to prove agreement by induction before it
 * enumerates all reachable decisions.
 */
export const MAX_LIEUTENANTS = 9;

/**
 * Describes an instance of the oral messages algorithm OM(m) for Byzantine generals: its commander
 * and lieutenants, its number of traitors, and its recursion depth m (`relays`).
 */
export interface Roles {
  readonly recursion: Recursion;
  readonly commander: Node;
  readonly lieutenants: readonly Node[];
  readonly traitors: number;
  /**
   * Whether the commander is loyal or a traitor. Present only if the model restricts which roles
   * the traitors have.
   */
  readonly commanderIs?: "loyal" | "traitor";
  readonly relays: number;
}

/**
 * Assigns the nodes of an instance to the roles of commander and lieutenant.
 * @throws InvalidModel if the declared recursion does not match the instance.
 */
export const rolesOf = (instance: Instance): Roles => {
  const recursion = recursionOf(instance);
  if (recursion === null)
    throw new InvalidModel("it declares no recursion", recursionPlace("relays"));
  validateNames(instance, recursion);

  const commanders = instance.nodes.filter(({ role }) => role === recursion.commander);
  const lieutenants = instance.nodes.filter(({ role }) => role === recursion.lieutenants);
  if (commanders.length !== 1)
    throw mismatch("commander", "one node of this role", String(commanders.length));
  const otherNode = instance.nodes.find((node) => ![...commanders, ...lieutenants].includes(node));
  if (otherNode !== undefined)
    throw mismatch("lieutenants", "no nodes but these and the commander", otherNode.id);

  const relays = callRecursion("relays", () => recursion.relays(instance.parameters));
  if (!isCount(relays)) throw mismatch("relays", "a whole number from 0 on", print(relays));

  const { traitors, confinement } = instance;
  const roles = { recursion, commander: commanders[0]!, lieutenants, traitors, relays };
  if (confinement === null) return roles;
  return {
    ...roles,
    commanderIs: mayBeTraitor(instance, recursion.commander) ? "traitor" : "loyal",
  };
};

/**
 * A run with more messages than this is not replayed through the model's rules. A node's state
 * holds all that it has received, and each delivery copies that state, so a run of this length
 * takes minutes.
 */
const MAX_REPLAYED_MESSAGES = 20_000;

export const LONG_RUNS = `a run has more than ${grouped(MAX_REPLAYED_MESSAGES)} messages`;

/**
 * Whether one run of the Oral Messages algorithm at this size sends so many messages that executing
 * it with the model's rules would take minutes.
 */
export const hasLongRuns = ({ lieutenants: { length }, relays }: Roles): boolean =>
  length * messagesPerLieutenant(length, relays) > MAX_REPLAYED_MESSAGES;

const validateNames = ({ model }: Instance, recursion: Recursion): void => {
  const { orders, shows } = recursion;
  const known = Object.keys(model.vocabulary.roles);
  for (const field of ["commander", "lieutenants"] as const) {
    const role = recursion[field];
    if (!known.includes(role)) throw mismatch(field, `one of ${known.join(", ")}`, print(role));
    if (typeof shows?.[role] !== "function")
      throw mismatch(`shows.${role}`, "a function", print(shows?.[role]));
  }

  if (recursion.commander === recursion.lieutenants)
    throw mismatch("lieutenants", "a role other than the commander's", recursion.lieutenants);
  if (!Array.isArray(orders) || orders.length === 0 || new Set(orders).size < orders.length)
    throw mismatch("orders", "one order or more, each once", print(orders));
};

const isCount = (value: unknown): value is number => Number.isInteger(value) && Number(value) >= 0;

/**
 * Wraps the model's `vote`, which computes a lieutenant's decision from the commands that it has
 * heard. The wrapper represents each command, such as "attack", by its index in `orders`.
 * @throws InvalidModel if a lieutenant that has heard only the commander decides on another
 * command.
 */
export const votingOf = ({ orders, vote }: Recursion): Voting => {
  const callVote = (received: number, tally: readonly number[]): number => {
    const list = orders.flatMap((order, at) => Array<string>(tally[at]!).fill(order));
    const result = callRecursion("vote", () => vote(orders[received]!, Object.freeze(list)));
    const outcome = orders.indexOf(result);
    if (outcome === -1) throw mismatch("vote", `one of ${orders.join(", ")}`, print(result));
    return outcome;
  };

  const noVotes = range(orders.length).map(() => 0);
  for (const received of range(orders.length)) {
    const alone = callVote(received, noVotes);
    if (alone !== received)
      throw mismatch(
        "vote",
        `its own ${orders[received]} if there are no other votes`,
        orders[alone]!,
      );
  }
  return { orders: orders.length, vote: callVote };
};

/**
 * Calls a user-defined function of the model's `recursion`.
 * @throws InvalidModel that names the field, if the function throws.
 */
export const callRecursion = <T>(field: string, call: () => T): T =>
  callModel(call, recursionPlace(field));

export const recursionPlace = (field: string) => ({ rule: "recursion", field });

const mismatch = (field: string, expected: string, actual: string): InvalidModel =>
  new InvalidModel(`expected ${expected}, actual ${actual}`, recursionPlace(field));

/**
 * The node states that compositional checking needs, in lists with one entry per command, such as
 * "attack". No rules run, so properties are evaluated on states that are assembled from these
 * lists. `commander` has the state of a commander who gave the command, and `lieutenant` the state
 * of a lieutenant who decided on it.
 */
export interface CommanderStarts {
  /**
   * For each command, such as "attack", the initial state and first messages of a commander who
   * gives it. An entry is null if the model's commander never gives that command.
   */
  readonly outcomes: readonly (Outcome<object> | null)[];
  readonly commander: readonly object[];
  readonly lieutenant: readonly object[];
}

/**
 * For each command, such as "attack", finds the initial state of a commander who gives it. Also
 * builds the final states on which properties are evaluated: of that commander, and of a lieutenant
 * who decides on the command.
 * @throws InvalidModel if an initial state of the commander matches no command.
 */
export const commanderStartsOf = (instance: Instance, roles: Roles): CommanderStarts => {
  const { commander, lieutenants } = roles;
  const shown = statesOf(roles, commander);
  const keys = shown.map((state) => keyOf(commander, state));

  const starts = initialOutcomes(instance)[commander.index]!;
  const startKeys = starts.map(({ state }) =>
    withSchemaErrors("state", { rule: `initial.${commander.role}` }, () => keyOf(commander, state)),
  );
  if (startKeys.some((key) => !keys.includes(key)))
    throw new InvalidModel(
      "expected every state in which the commander may start, actual not all of them",
      recursionPlace(`shows.${commander.role}`),
    );

  return {
    outcomes: keys.map((key) => starts[startKeys.indexOf(key)] ?? null),
    commander: shown,
    lieutenant: lieutenants[0] === undefined ? [] : statesOf(roles, lieutenants[0]),
  };
};

/**
 * For each command, such as "attack", builds the state of a node that has given or decided on that
 * command. It calls the model's `recursion.shows`, and puts the result in canonical form.
 */
const statesOf = ({ recursion }: Roles, { role, state }: Node): readonly object[] => {
  const place = recursionPlace(`shows.${role}`);
  return recursion.orders.map((order) => {
    const shown = callRecursion(`shows.${role}`, () => recursion.shows[role]!(order));
    return withSchemaErrors(`shows.${role}`, place, () => canonicalCopy(state, shown));
  });
};

const keyOf = (node: Node, state: object): string => node.state.encode(state).join();
