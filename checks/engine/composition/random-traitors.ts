/**
 * Draws what a traitor of Oral Messages sends to a lieutenant. Besides wrong orders, that includes
 * all that the recursion does not describe: silence, repetition, messages in the wrong round, and
 * reports for the paths of other generals.
 */
import { cached, range } from "../../base/collections.ts";
import type { Random } from "../../base/random.ts";
import { orNull } from "../../base/values.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import type { StrategyMessage } from "../../semantics/adversary/strategy.ts";
import { type Roles, rolesOf } from "./recursion.ts";
import { isSmall } from "./sample-runs.ts";
import { toModelMessage } from "./strategy.ts";

/** A message that the recursion has a lieutenant receive. */
export interface Report {
  /** The lieutenants that have relayed the order, the sender last. */
  readonly path: readonly number[];
  readonly from: number;
  /** The message for each order. */
  readonly messages: readonly StrategyMessage[];
  /** The reports whose paths extend this path by one lieutenant. */
  readonly relays: readonly Report[];
}

/** The probabilities with which a traitor misbehaves in each way, for each report. */
type Manner = Readonly<Record<Misbehaviour, number>>;

const MISBEHAVIOURS = [
  "silence",
  "delay",
  "repeat",
  "conflict",
  "late",
  "early",
  "forge",
  "junk",
] as const;
type Misbehaviour = (typeof MISBEHAVIOURS)[number];

/** Most runs leave out each way, so that the others are not drowned (swarm testing). */
const PROBABILITIES = [0, 0, 0, 0, 0, 0.2, 0.5, 1];

export class RandomTraitors {
  readonly instance: Instance;
  readonly roles: Roles;
  readonly #random: Random;
  readonly #burst: number | undefined;

  /** @param burst how often a traitor repeats a report; by default up to three times. */
  constructor(instance: Instance, random: Random, burst?: number) {
    this.#burst = burst;
    this.instance = instance;
    this.roles = rolesOf(instance);
    this.#random = random;
  }

  /** The commander's message to a lieutenant, as the root of the tree of all its reports. */
  readonly firstReportTo = cached((node: Node): Report => this.#reportAlong(node, []));

  /** All reports to a lieutenant. */
  readonly reportsTo = cached((node: Node): readonly Report[] => {
    const withRelays = (report: Report): readonly Report[] => [
      report,
      ...report.relays.flatMap(withRelays),
    ];
    return withRelays(this.firstReportTo(node));
  });

  /** All messages that a lieutenant's schemas allow; none if they are too many to list. */
  readonly #junkFor = cached((node: Node) =>
    isSmall(this.instance)
      ? (orNull(() => forgeriesBy(new Set(), [], this.instance, node)) ?? [])
      : [],
  );

  /** Draws a traitor's behaviour for one run, as the function that gives its messages to a node. */
  drawTraitor(from: number): (node: Node) => readonly StrategyMessage[] {
    const random = this.#random;
    const manner = Object.fromEntries(
      MISBEHAVIOURS.map((kind) => [kind, random.pick(PROBABILITIES)!]),
    ) as Manner;
    const orderOf = this.#drawOrders();
    return (node) => {
      const sent = this.reportsTo(node).flatMap((report) =>
        this.#messagesFor(report, from, orderOf(node, report), manner),
      );
      return inRandomOrder(random, [...sent, ...this.#junk(node, from, manner)]);
    };
  }

  /**
   * A traitor does most harm if it is consistent in some way, as by telling one lieutenant to attack
   * in all reports. So the order of a report depends only on some of its attributes.
   */
  #drawOrders(): (node: Node, report: Report) => number {
    const random = this.#random;
    const attributes = range(this.roles.relays + 1).map(() => ({
      receiver: random.next() < 0.8,
      path: random.next() < 0.4,
    }));
    const isByLength = random.next() < 0.5;
    const drawn = new Map<string, number>();
    return ({ index }, { path, messages }) => {
      const uses = attributes[path.length]!;
      const key = `${isByLength && path.length} ${uses.receiver && index} ${uses.path && path.join()}`;
      return drawn.getOrInsertComputed(key, () => random.below(messages.length));
    };
  }

  #messagesFor(report: Report, from: number, order: number, manner: Manner): StrategyMessage[] {
    const random = this.#random;
    const does = (kind: Misbehaviour): boolean => random.next() < manner[kind];
    const message = { ...report.messages[order]!, from };
    if (report.from !== from) return does("forge") ? [message] : [];

    const inRound = (delay: number) => ({ ...message, round: message.round + delay });
    return [
      ...(does("silence") ? [] : [does("delay") ? inRound(1) : message]),
      ...(does("repeat") ? range(this.#burst ?? 1 + random.below(3)).map(() => message) : []),
      ...(does("conflict") ? [random.pick(report.messages)!] : []),
      ...(does("late") ? [inRound(1 + random.below(this.roles.relays + 1))] : []),
      ...(does("early") ? [inRound(-1)] : []),
    ];
  }

  #junk(node: Node, from: number, manner: Manner): readonly StrategyMessage[] {
    const random = this.#random;
    const menu = manner.junk === 0 ? [] : this.#junkFor(node);
    const count = menu.length === 0 ? 0 : Math.ceil(manner.junk * this.reportsTo(node).length);
    return range(count).map(() => {
      const { tag, payload } = random.pick(menu)!;
      return { round: random.below(this.roles.relays + 3), from, to: node.index, tag, payload };
    });
  }

  #reportAlong(node: Node, path: readonly number[]): Report {
    const { lieutenants, relays, recursion } = this.roles;
    const messages = range(recursion.orders.length).map((order) =>
      toModelMessage(this, { path, to: node.index, order }),
    );
    const relayers = (path.length < relays ? lieutenants : []).filter(
      ({ index }) => index !== node.index && !path.includes(index),
    );
    return {
      path,
      from: messages[0]!.from,
      messages,
      relays: relayers.map(({ index }) => this.#reportAlong(node, [...path, index])),
    };
  }
}

export const inRandomOrder = <T>(random: Random, items: readonly T[]): readonly T[] =>
  items
    .map((item) => ({ item, rank: random.next() }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
