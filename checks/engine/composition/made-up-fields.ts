/**
 * Finds the fields in which the states that composition makes up may differ from the real ones.
 * Composition takes the commander to keep its initial state, and a lieutenant to keep its own until
 * it changes to `recursion.shows` in the last round.
 *
 * A field that `shows` leaves at its initial value, such as an empty set of received messages, is a
 * placeholder. Every other field is compared with sample runs of the rules.
 */
import { equal } from "../../../models/language/protocol.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { fieldNamesOf } from "../../model/faults/restarts.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { StrategyMessage } from "../../semantics/adversary/strategy.ts";
import { commanderStartsOf, rolesOf } from "./recursion.ts";
import {
  instanceToSample,
  lieutenantSamplesOf,
  runSingleNode,
  type SampleSend,
  unanimousMessagesOf,
} from "./sample-runs.ts";
import { type ComposedInstance, toModelMessage } from "./strategy.ts";

type Setup = Omit<ComposedInstance, "outcomes">;

export interface MadeUpField {
  readonly role: string;
  readonly field: string;
  /** Continues "the field, which". */
  readonly reason: string;
  /** Whether the field is right in final states, so that a property of only those may read it. */
  readonly isRightAtEnd?: true;
}

const WRONG = "differs between the rules and what recursion.shows and recursion.vote declare";

export const madeUpFieldsOf = (setup: Setup): readonly MadeUpField[] => {
  const instance = instanceToSample(setup.instance);
  if (instance === null)
    return setup.instance.nodes.flatMap((node) =>
      allFieldsOf(setup, node, "no instance is small enough to compare with the rules"),
    );

  const roles = rolesOf(instance);
  const sampled = { instance, roles, starts: commanderStartsOf(instance, roles) };
  return [
    ...undeclaredFields(setup),
    ...wrongOfLieutenants(sampled),
    ...wrongOfCommander(sampled),
    ...(setup.instance.traitors > 0 ? forgeableFields(sampled) : []),
  ];
};

const initialStatesOf = (instance: Instance, nodes: readonly Node[]): readonly object[] => {
  const outcomes = initialOutcomes(instance);
  return nodes.flatMap(({ index }) => outcomes[index]!.map(({ state }) => state));
};

export const stateFieldsOf = ({ instance, starts }: Setup, node: Node): readonly string[] =>
  fieldNamesOf(node.shape) ?? [
    ...new Set([...initialStatesOf(instance, [node]), ...starts.lieutenant].flatMap(Object.keys)),
  ];

const allFieldsOf = (setup: Setup, node: Node, reason: string): readonly MadeUpField[] =>
  stateFieldsOf(setup, node).map((field) => ({ role: node.role, field, reason }));

export const agreeIn = (field: string, states: readonly object[]): boolean =>
  states.every((state) => equal(Reflect.get(state, field), Reflect.get(states[0]!, field)));

const undeclaredFields = (setup: Setup): readonly MadeUpField[] => {
  const { instance, roles, starts } = setup;
  const [node] = roles.lieutenants;
  if (node === undefined) return [];

  const { role } = node;
  const initial = initialStatesOf(instance, roles.lieutenants);
  return stateFieldsOf(setup, node).flatMap((field): MadeUpField[] => {
    if (initial.some((state) => agreeIn(field, [state, ...starts.lieutenant])))
      return [{ role, field, reason: "recursion.shows only fills with its initial value" }];
    if (agreeIn(field, initial)) return [];
    return [{ role, field, reason: "has several initial values", isRightAtEnd: true }];
  });
};

const isAmong = (
  sends: readonly SampleSend[],
  message: StrategyMessage,
  { nodes }: Instance,
): boolean => {
  const { id, tagNumber } = nodes[message.to]!;
  return sends.some(
    ({ send, round }) =>
      round === message.round &&
      send.to.includes(id) &&
      tagNumber.get(send.tag) === message.tag &&
      equal(send.payload, message.payload),
  );
};

const wrongOfLieutenants = (setup: Setup): readonly MadeUpField[] => {
  const { instance, roles, starts } = setup;
  return lieutenantSamplesOf(instance, roles).flatMap((sample) => {
    const { node, initial, decision } = sample;
    const run = attempt(() => runSingleNode(instance, roles, sample));
    if (run instanceof InvalidModel)
      return allFieldsOf(
        setup,
        node,
        `is unknown since ${run.rule} fails on sample messages (${run.message})`,
      );

    if (!sample.relayed.every((message) => isAmong(run.sends, message, instance)))
      return allFieldsOf(
        setup,
        node,
        "depends on a relay that recursion.tells declares, but the rules do not send in its round",
      );

    const { role } = node;
    const shown = decision === null ? starts.lieutenant : [starts.lieutenant[decision]!];
    const undecided = [initial, ...run.states.slice(0, roles.relays + 1)];
    const decided = run.states.slice(roles.relays + 1);
    return stateFieldsOf(setup, node).flatMap((field): MadeUpField[] => {
      if (!shown.some((state) => agreeIn(field, [state, decided.at(-1)!])))
        return [{ role, field, reason: WRONG }];
      if (agreeIn(field, undecided) && agreeIn(field, decided)) return [];
      return [
        { role, field, reason: "changes outside the round of the decision", isRightAtEnd: true },
      ];
    });
  });
};

/**
 * Returns the fields that a traitor may affect by sending a message in another node's name.
 * Composition lets a traitor lie only in its own messages.
 */
const forgeableFields = (setup: Setup): readonly MadeUpField[] => {
  const { instance, roles } = setup;
  const orders = roles.recursion.orders.length;

  return roles.lieutenants.slice(0, orders).flatMap((node, order) => {
    const initial = initialStatesOf(instance, [node])[0]!;
    const statesWith = (messages: readonly StrategyMessage[]) =>
      attempt(() => runSingleNode(instance, roles, { node, initial, messages }).states);
    const changedBy = (added: readonly StrategyMessage[], given: readonly StrategyMessage[]) => {
      const runs = [statesWith(given), statesWith([...added, ...given, ...added])] as const;
      return stateFieldsOf(setup, node).filter((field) => !runsAgreeIn(field, ...runs));
    };

    // A forged default order looks like silence, so forgeries also compete with another order.
    const genuine = unanimousMessagesOf(setup, node, order);
    const rivals = unanimousMessagesOf(setup, node, (order + 1) % orders);
    const changed = [roles.commander, ...roles.lieutenants]
      .filter((forger) => forger !== node)
      .map((forger) => forgeriesOf(genuine, forger))
      .flatMap((forged) => [...changedBy(forged, []), ...changedBy(forged, rivals)]);

    // A forged vote that is outvoted in these runs may be decisive in another. So if forgeries reach
    // a field that genuine votes change, all fields are in doubt.
    const ofVotes = new Set([...changedBy(genuine, []), ...changedBy(rivals, [])]);
    const isVote = changed.some((field) => ofVotes.has(field));
    const reason = "a traitor may affect by sending another node's message";
    return allFieldsOf(setup, node, reason).filter(
      ({ field }) => isVote || changed.includes(field),
    );
  });
};

/** The messages as a forger would send them, without those that it may send in its own name. */
const forgeriesOf = (messages: readonly StrategyMessage[], { index: from }: Node) =>
  messages
    .map((message) => ({ ...message, from }))
    .filter((forged) => !messages.some((genuine) => equal(genuine, forged)));

type SampleStates = readonly object[] | InvalidModel;

const runsAgreeIn = (field: string, left: SampleStates, right: SampleStates): boolean =>
  !(left instanceof InvalidModel || right instanceof InvalidModel) &&
  left.length === right.length &&
  left.every((state, round) => agreeIn(field, [state, right[round]!]));

const wrongOfCommander = (setup: Setup): readonly MadeUpField[] => {
  const { instance, roles, starts } = setup;
  const { commander: node, lieutenants } = roles;
  if (node.receives.length > 0) return allFieldsOf(setup, node, "a message may change");

  return starts.outcomes.flatMap((start, order) => {
    if (start === null) return [];
    const { states, sends } = runSingleNode(instance, roles, {
      node,
      initial: start.state,
      messages: [],
    });
    const givesOrder = lieutenants.every(({ index }) =>
      isAmong(sends, toModelMessage(setup, { path: [], to: index, order }), instance),
    );
    if (!givesOrder) return allFieldsOf(setup, node, "is not the order that the rules send");
    return allFieldsOf(setup, node, "changes during a run").filter(
      ({ field }) => !agreeIn(field, [start.state, ...states]),
    );
  });
};
