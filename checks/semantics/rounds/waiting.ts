/**
 * Looks ahead from a quiet round, in which no rule has fired. No message is then in flight, so each
 * node keeps its state until its rule `Round` or a traitor's message has an effect. Rules are opaque,
 * so they are tried on that state for each later round, up to `LAST_AWAITED_ROUND`.
 *
 * For example, a node that has decided in round 4 still obeys a king in every even round. Round 5 is
 * quiet, but a traitor can wait for the round in which it is king.
 */
import { equal } from "../../../models/language/protocol.ts";
import { asModelCode, type NamedRule } from "../../model/apply.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { LAST_AWAITED_ROUND } from "../../results/constants.ts";
import type { Forgery } from "../adversary/forgeries.ts";
import { forgeriesBy } from "../adversary/signing.ts";

/** Whether the rule `Round` changes a node's state, or sends, in some round after `round`. */
export const actsLater = (node: Node, state: object, round: number): boolean =>
  firstEffect(node, node.roundEnd!, state, [{}], round) < Infinity;

/**
 * Returns the first round after `round` in which one of a traitor's messages changes a node's state
 * or causes a send; `Infinity` if there is none.
 */
export const nextListeningRound = (
  node: Node,
  state: object,
  round: number,
  traitor: Node,
  forgeries: readonly Forgery[],
): number => {
  const firstRounds = node.receives.map((handler, tag) => {
    const messages = forgeries
      .filter((forgery) => forgery.tag === tag)
      .map(({ payload }) => ({ ...payload, from: traitor.id }));
    return firstEffect(node, handler, state, messages, round);
  });
  return Math.min(...firstRounds);
};

/**
 * Returns the first round, from `round` on, in which a loyal node listens to a traitor; null if
 * there is none.
 * @param collected the signatures that the traitors have.
 */
export const firstAwaitableRound = (
  instance: Instance,
  traitors: ReadonlySet<number>,
  states: readonly object[],
  round: number,
  collected: readonly SignedValue[],
): number | null => {
  if (traitors.size === 0) return null;

  const loyal = instance.nodes.filter(({ index }) => !traitors.has(index));
  const rounds = loyal.flatMap((node) => {
    const forgeries = forgeriesBy(traitors, collected, instance, node);
    return [...traitors].map((traitor) =>
      nextListeningRound(node, states[node.index]!, round - 1, instance.nodes[traitor]!, forgeries),
    );
  });
  const first = Math.min(...rounds);
  return first < Infinity ? first : null;
};

/** An error counts as an effect, so that a run reaches the call and reports it with a trace. */
const firstEffect = (
  { context }: Node,
  { name, rule }: NamedRule,
  state: object,
  events: readonly object[],
  after: number,
): number => {
  // Nearly all calls decline at once, so a new event for each would take most of the time.
  const reused = events.map((event) => Object.assign({ round: after }, event));
  const hasEffectIn = (round: number): boolean => {
    for (const event of reused) {
      event.round = round;
      const outcome = rule(state, event, context);
      if (outcome === null) continue;
      if (outcome.sends.some(({ to }) => to.length > 0) || !equal(outcome.state, state))
        return true;
    }
    return false;
  };

  return asModelCode(name, () => {
    let round = after + 1;
    try {
      while (round <= LAST_AWAITED_ROUND && !hasEffectIn(round)) round++;
    } catch {
      return round;
    }
    return round <= LAST_AWAITED_ROUND ? round : Infinity;
  });
};
