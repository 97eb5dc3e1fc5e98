/**
 * Builds a replayable counterexample for compositional checking: the traitor messages that lead the
 * loyal nodes to given decisions. It backtracks through the dynamic-programming table of
 * `outcomes.ts`, and then has the model's `recursion.tells` build each message.
 */
import { InvalidModel } from "../../base/errors.ts";
import { withSchemaErrors } from "../../model/apply.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { StrategyMessage, Strategy } from "../../semantics/adversary/strategy.ts";
import {
  decisionsKey,
  type Outcomes,
  type ReachableOutcome,
  type RecursiveCall,
  type RelayCounts,
  relayCallOf,
} from "./outcomes.ts";
import { callRecursion, recursionPlace, type Roles, type CommanderStarts } from "./recursion.ts";

/**
 * A model of Byzantine generals at one size, with the table (`outcomes`) of the decisions that its
 * loyal lieutenants can reach. Counterexamples are built from this table.
 */
export interface ComposedInstance {
  readonly instance: Instance;
  readonly roles: Roles;
  readonly starts: CommanderStarts;
  readonly outcomes: Outcomes;
}

/**
 * Returns what the traitors must send, with the fewest lies, so that the i-th loyal lieutenant
 * decides on `target[i]`. The first `call.loyal` lieutenants are loyal, and the rest are traitors.
 * `call.commander` says whether the commander is a traitor too.
 */
export const strategyReaching = (
  setup: ComposedInstance,
  call: RecursiveCall,
  target: readonly number[],
): Strategy => {
  const { commander, lieutenants } = setup.roles;
  const loyal = lieutenants.slice(0, call.loyal);
  const traitors = lieutenants.slice(call.loyal);
  const topLevel = { part: call, path: [], loyal: indices(loyal), traitors: indices(traitors) };
  const said = rebuildTraitorMessages(setup.outcomes, topLevel, target).map((message) =>
    toModelMessage(setup, message),
  );

  const disloyal = call.commander === "traitor" ? [commander, ...traitors] : traitors;
  const outcomes = initialOutcomes(setup.instance).map((choices, index) =>
    index === commander.index ? setup.starts.outcomes[call.order]! : choices[0]!,
  );
  return {
    traitors: indices(disloyal).toSorted((a, b) => a - b),
    outcomes,
    said: said.toSorted((a, b) => a.round - b.round),
  };
};

const indices = (nodes: readonly Node[]): readonly number[] => nodes.map(({ index }) => index);

/** Builds the message that relays an order along a path. @throws InvalidModel */
export const toModelMessage = (
  { instance, roles }: Pick<ComposedInstance, "instance" | "roles">,
  { path, to, order }: TraitorMessage,
): StrategyMessage => {
  const { recursion, commander } = roles;
  const { nodes } = instance;
  const receiver = nodes[to]!;
  const names = Object.freeze(path.map((index) => nodes[index]!.id));
  const place = recursionPlace("tells");
  const send = callRecursion("tells", () =>
    recursion.tells(receiver.id, names, recursion.orders[order]!),
  );

  const tag = receiver.tagNumber.get(send?.tag);
  if (tag === undefined)
    throw new InvalidModel(`it sends ${send?.tag}, which no lieutenant receives`, place);
  const { payload } = receiver.receives[tag]!;
  withSchemaErrors("tells", place, () => payload.encode(send.payload));

  const from = path.at(-1) ?? commander.index;
  return { round: path.length + 1, from, to, tag, payload: send.payload };
};

/** A message from a traitor to a loyal node. */
interface TraitorMessage {
  /** The lieutenants that relayed the order, the sender last; empty if the commander sends it. */
  readonly path: readonly number[];
  readonly to: number;
  readonly order: number;
}

/** A recursive call of OM(m), with the concrete nodes that take part in it. */
interface ConcreteCall {
  readonly part: RecursiveCall;
  readonly path: readonly number[];
  readonly loyal: readonly number[];
  readonly traitors: readonly number[];
}

/**
 * Returns what traitors must send in one recursive call of Oral Messages, with the fewest lies, so
 * that the i-th loyal node decides on `target[i]`. Throws if the table `outcomes` does not list
 * these decisions as reachable.
 */
export const rebuildTraitorMessages = (
  outcomes: Outcomes,
  { part, path, loyal, traitors }: ConcreteCall,
  target: readonly number[],
): readonly TraitorMessage[] => {
  const reached = outcomes.known(part)?.get(decisionsKey(target));
  if (reached === undefined) throw new Error("the target outcome was never reached");

  const { received, turns } = assignReceivers(outcomes, part, reached, target);
  const sent = received.map((order, at) => ({ path, to: loyal[at]!, order }));
  const relayed = turns.flatMap(({ speaker, said }, turn) => {
    const traitor = traitors[turn - loyal.length];
    const subCall: ConcreteCall = {
      part: relayCallOf(part, received[speaker] ?? -1),
      path: [...path, speaker === -1 ? traitor! : loyal[speaker]!],
      loyal: loyal.filter((_, at) => at !== speaker),
      traitors: traitors.filter((id) => speaker !== -1 || id !== traitor),
    };
    const heard = said.filter((_, at) => at !== speaker);
    return rebuildTraitorMessages(outcomes, subCall, heard);
  });
  return [...(part.commander === "traitor" ? sent : []), ...relayed];
};

/** One lieutenant's relay of the commander's order, and what each receiver obtains from it. */
interface RelayTurn {
  /**
   * The lieutenant who forwards the commander's order, as an index into the loyal lieutenants of
   * this recursive call; -1 if a traitor forwards it.
   */
  readonly speaker: number;
  readonly said: readonly number[];
}

/**
 * An outcome of Oral Messages says how many lieutenants reach each decision, but not which ones.
 * This assigns the nodes so that node i decides on `target[i]`. Returns the command that each node
 * receives from the commander, and the commands that lieutenants relay.
 */
const assignReceivers = (
  outcomes: Outcomes,
  call: RecursiveCall,
  { sent, tally }: ReachableOutcome,
  target: readonly number[],
): { readonly received: readonly number[]; readonly turns: readonly RelayTurn[] } => {
  if (tally === null) return { received: target, turns: [] };

  const { received, turns, outcome } = replay(outcomes, call, sent, tally);
  const free = outcome.map((_, at) => at);
  const places = target.map((order) => {
    const at = free.findIndex((place) => outcome[place] === order);
    return free.splice(at, 1)[0]!;
  });
  return {
    received: places.map((place) => received[place]!),
    turns: turns.map(({ speaker, said }) => ({
      speaker: places.indexOf(speaker),
      said: places.map((place) => said[place]!),
    })),
  };
};

/**
 * Reconstructs what each lieutenant hears in one call of Oral Messages. The table of outcomes sorts
 * the lieutenants by their vote counts after each relay, which loses their identities. So this
 * follows each lieutenant through the sorts, and numbers it by its initial position.
 */
const replay = (
  outcomes: Outcomes,
  { loyal, traitors }: RecursiveCall,
  sent: readonly number[],
  last: RelayCounts,
) => {
  const receiverStates = outcomes.receiverStatesAmong(loyal + traitors);
  const tallies: RelayCounts[] = [];
  for (let tally: RelayCounts | null = last; tally !== null; tally = tally.before)
    tallies.unshift(tally);

  let places = sent.map((_, place) => place);
  let before = tallies[0]!.receiverStates;
  const received = before.map((receiverState) => receiverStates.receivedOrder(receiverState));
  const turns = tallies.slice(1).map(({ said }): RelayTurn => {
    const byPlace = said.map((_, place) => said[places.indexOf(place)]!);
    const speaker = byPlace.indexOf(-1);
    const after = receiverStates.after(before, said);
    const order = after.map((_, at) => at).toSorted((a, b) => after[a]! - after[b]!);
    places = order.map((at) => places[at]!);
    before = order.map((at) => after[at]!);
    return { speaker, said: byPlace };
  });

  const outcome = places.map((_, place) => receiverStates.outcome(before[places.indexOf(place)]!));
  return { received, turns, outcome };
};
