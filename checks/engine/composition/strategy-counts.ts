/**
 * Counts the traitors' strategies and the messages in the oral-messages algorithm OM(m), without
 * enumerating them. The counts decide whether an instance is searched or checked compositionally.
 */
import { choose } from "../../base/combinatorics.ts";

interface Size {
  readonly nodes: number;
  readonly traitors: number;
  /** Whether the commander is a traitor. By default both cases count. */
  readonly commanderIs?: "loyal" | "traitor";
  readonly relays: number;
  /** The number of distinct commands, such as "attack" and "retreat", that a commander can give. */
  readonly orders: number;
}

/**
 * Counts the cases that an exhaustive check of the oral-messages algorithm must cover. A case fixes
 * the set of traitors, a loyal commander's command (such as "attack"), and the command in each
 * message from a traitor to a loyal node. Returns `Infinity` beyond the range of a double.
 */
export const strategiesOf = ({ nodes, traitors, commanderIs, relays, orders }: Size): number => {
  const lieutenants = nodes - 1;
  const count = (commander: "loyal" | "traitor", disloyal: number): number => {
    if (commander !== (commanderIs ?? commander)) return 0;
    const coalitions = choose(lieutenants, disloyal);
    if (coalitions === 0) return 0;
    return coalitions * orders ** slotsOf(commander, lieutenants - disloyal, disloyal, relays);
  };
  return orders * count("loyal", traitors) + count("traitor", traitors - 1);
};

/**
 * Counts the messages from traitors to loyal nodes in the Oral Messages algorithm, including its
 * recursive calls. `relays` is the recursion depth, the m of OM(m).
 */
export const slotsOf = (
  commander: "loyal" | "traitor",
  loyal: number,
  traitors: number,
  relays: number,
  known = new Map<string, number>(),
): number =>
  known.getOrInsertComputed([commander, loyal, traitors, relays].join(), () => {
    const fromCommander = commander === "traitor" ? loyal : 0;
    if (relays === 0) return fromCommander;

    const inLoyalRelays =
      loyal === 0 ? 0 : loyal * slotsOf("loyal", loyal - 1, traitors, relays - 1, known);
    const inTraitorRelays =
      traitors === 0 ? 0 : traitors * slotsOf("traitor", loyal, traitors - 1, relays - 1, known);
    return fromCommander + inLoyalRelays + inTraitorRelays;
  });

/**
 * Counts the messages that one lieutenant receives in the Oral Messages algorithm: one straight
 * from the commander, and one through each chain of up to `relays` other lieutenants.
 */
export const messagesPerLieutenant = (lieutenants: number, relays: number): number => {
  const others = lieutenants - 1;
  let paths = 1;
  let read = 0;
  for (let hops = 0; hops <= relays && paths > 0; hops++) {
    read += paths;
    paths *= Math.max(0, others - hops);
  }
  return read;
};
