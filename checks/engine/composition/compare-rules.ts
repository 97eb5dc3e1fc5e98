/**
 * Compares a lieutenant's rules with the model's recursion, on many random inboxes.
 *
 * Composition lets a traitor send one order in each of its own reports, and nothing else. That
 * covers a real traitor if, whatever it sends, the lieutenant acts as if it had sent such orders.
 * So the lieutenant must relay each loyal report unchanged, relay each of a traitor's reports as one
 * order to everyone, and decide as `vote` does for some orders in the traitors' last reports.
 */
import { equal } from "../../../models/language/protocol.ts";
import { cached, range } from "../../base/collections.ts";
import { combinations } from "../../base/combinatorics.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { Random } from "../../base/random.ts";
import { mayBeTraitor } from "../../model/byzantine/traitors.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { StrategyMessage } from "../../semantics/adversary/strategy.ts";
import { agreeIn, stateFieldsOf, type MadeUpField } from "./made-up-fields.ts";
import { RandomTraitors, type Report, inRandomOrder } from "./random-traitors.ts";
import {
  commanderStartsOf,
  hasLongRuns,
  rolesOf,
  type CommanderStarts,
  votingOf,
} from "./recursion.ts";
import { instanceToSample, runSingleNode } from "./sample-runs.ts";
import { messagesPerLieutenant } from "./strategy-counts.ts";
import type { Voting } from "./vote-automaton.ts";

/** The number of inboxes at a small size. A larger size gets fewer, of about the same total cost. */
const INBOXES = 2_000;
const COST_AT_LARGE_SIZE = 2_000_000;

interface Comparison {
  /** The fields of a lieutenant that no property may read, and that therefore need not agree. */
  readonly madeUp: readonly MadeUpField[];
  /** Whether the messages of different senders are shuffled too. */
  readonly isAnyOrder: boolean;
  /** The fraction of the usual number of inboxes. */
  readonly share: number;
}

/** Yields, for each inbox, how the rules differ from the recursion, or null if they agree. */
export function* differencesOf(
  instance: Instance,
  comparison: Comparison,
): Generator<string | null> {
  const small = instanceToSample(instance);
  const { lieutenants, relays } = rolesOf(instance);
  // Each of a lieutenant's messages may copy all earlier ones.
  const cost = messagesPerLieutenant(lieutenants.length, relays) ** 2;
  const isLargeSampled = small !== instance && !hasLongRuns(rolesOf(instance));

  for (const [sampled, inboxes] of [
    [small, INBOXES],
    [isLargeSampled ? instance : null, Math.min(INBOXES, COST_AT_LARGE_SIZE / cost)],
  ] as const) {
    if (sampled === null || rolesOf(sampled).lieutenants.length === 0) continue;
    const comparer = new RuleComparer(sampled, comparison);
    for (let left = inboxes * comparison.share; left > 0; left--) yield comparer.compareOnce();
  }
}

interface Inbox {
  readonly node: Node;
  readonly messages: readonly StrategyMessage[];
  /** The order of each report from a loyal general. */
  readonly orders: ReadonlyMap<Report, number>;
}

class RuleComparer {
  readonly #random = new Random(1);
  readonly #comparison: Comparison;
  readonly #traitors: RandomTraitors;
  readonly #starts: CommanderStarts;
  readonly #voting: Voting;
  /**
   * Set if a lieutenant passes on a missing report as silence. This is then the order for which
   * silence must stand, from loyal generals too.
   */
  readonly #silentOrder: number | null;

  constructor(instance: Instance, comparison: Comparison) {
    this.#comparison = comparison;
    this.#traitors = new RandomTraitors(instance, this.#random);
    this.#starts = commanderStartsOf(instance, this.#traitors.roles);
    this.#voting = votingOf(this.#traitors.roles.recursion);
    this.#silentOrder = this.#findSilentOrder();
  }

  compareOnce(): string | null {
    const inbox = this.#drawInbox();
    const run = this.#run(inbox.node, inbox.messages);
    if (run instanceof InvalidModel) return `${run.rule} fails (${run.message})`;

    const decisions = this.#decisionsOn(this.#traitors.firstReportTo(inbox.node), inbox, run);
    if (decisions.length === 0) return "a lieutenant does not relay the order that it has received";
    const shown = this.#shownBy(inbox.node, run.states);
    return decisions.some((order) => shown.includes(order))
      ? null
      : "a lieutenant does not decide as recursion.vote does";
  }

  #run(node: Node, messages: readonly StrategyMessage[]) {
    const { instance, roles } = this.#traitors;
    const initial = this.#random.pick(initialOutcomes(instance)[node.index]!)!.state;
    return attempt(() => {
      const { states, sends } = runSingleNode(instance, roles, { node, initial, messages });
      return { states: [initial, ...states], sends };
    });
  }

  #findSilentOrder(): number | null {
    const node = this.#traitors.roles.lieutenants[0]!;
    const run = this.#run(node, []);
    if (run instanceof InvalidModel || run.sends.length > 0) return null;
    return this.#shownBy(node, run.states)[0] ?? null;
  }

  #drawInbox(): Inbox {
    const random = this.#random;
    const { instance, roles } = this.#traitors;
    const node = random.pick(roles.lieutenants)!;
    const candidates = inRandomOrder(random, instance.nodes).filter(
      (other) => other !== node && mayBeTraitor(instance, other.role),
    );
    // The commander has one report among many, but its report matters most.
    const isFirst = (other: Node): number => Number(other === roles.commander);
    const ranked =
      random.next() < 0.3 ? candidates.toSorted((a, b) => isFirst(b) - isFirst(a)) : candidates;
    // The fewer the traitors, the fewer decisions the recursion allows, so one is the usual number.
    const count =
      random.next() < 0.5 ? Math.min(1, roles.traitors) : random.below(roles.traitors + 1);
    const traitors = ranked.slice(0, count).map(({ index }) => index);

    const orders = this.#drawLoyalOrders(node, traitors);
    const isSent = ([{ path }, order]: readonly [Report, number]): boolean =>
      path.length === 0 || order !== this.#silentOrder || random.next() < 0.5;

    const messages = [
      ...[...orders].filter(isSent).map(([report, order]) => report.messages[order]!),
      ...traitors.flatMap((from) => this.#traitors.drawTraitor(from)(node)),
    ];
    const ordered = this.#comparison.isAnyOrder
      ? inRandomOrder(random, messages)
      : messages.toSorted((a, b) => a.from - b.from);
    return { node, messages: ordered, orders };
  }

  /**
   * Draws either an independent order for each report or, as in a real run, the same order for all
   * relays of a loyal lieutenant's report. In the second case, a traitor's report more often decides.
   */
  #drawLoyalOrders(node: Node, traitors: readonly number[]): Inbox["orders"] {
    const random = this.#random;
    const favoured = random.below(this.#voting.orders);
    const bias = random.pick([0, 0, 0, 0.5, 0.9]);
    const isFaithful = random.next() < 0.6;

    const orders = new Map<Report, number>();
    const draw = (report: Report, repeated: number | null): void => {
      const order =
        repeated ?? (random.next() < bias ? favoured : random.below(this.#voting.orders));
      const isLoyal = !traitors.includes(report.from);
      if (isLoyal) orders.set(report, order);
      const isRepeated = isFaithful && isLoyal && report.path.length > 0;
      for (const relay of report.relays) draw(relay, isRepeated ? order : null);
    };
    draw(this.#traitors.firstReportTo(node), null);
    return orders;
  }

  /** Lists the orders that the recursion can obtain for a report; none if it is wrongly relayed. */
  #decisionsOn(report: Report, inbox: Inbox, run: Run): readonly number[] {
    const { orders, vote } = this.#voting;
    const given = inbox.orders.get(report);
    const received = (given === undefined ? range(orders) : [given]).filter((order) =>
      this.#isRelayedAs(order, report, inbox, run),
    );

    const ofRelays = report.relays.map((relay) => this.#decisionsOn(relay, inbox, run));
    const decisions = new Set<number>();
    for (const said of combinations(ofRelays)) {
      const tally = range(orders).map((order) => said.filter((other) => other === order).length);
      for (const order of received) decisions.add(vote(order, tally));
    }
    return [...decisions];
  }

  /** The reports to a lieutenant, by their paths. */
  readonly #reportsByPath = cached(
    (node: Node) =>
      new Map(this.#traitors.reportsTo(node).map((report) => [report.path.join(), report])),
  );

  /** Whether the node has relayed a report as this order, and as no other, to all who expect it. */
  #isRelayedAs(order: number, report: Report, { node }: Inbox, { sends }: Run): boolean {
    const { nodes } = this.#traitors.instance;
    const path = [...report.path, node.index].join();
    const maySkip = order === this.#silentOrder;
    return report.relays.every(({ from: to }) => {
      const { id, tagNumber } = nodes[to]!;
      const { messages } = this.#reportsByPath(nodes[to]!).get(path)!;
      const toReceiver = sends.filter(
        ({ send, round }) => round === messages[0]!.round && send.to.includes(id),
      );
      const sent = messages.map(({ tag, payload }) =>
        toReceiver.filter(
          ({ send }) => tagNumber.get(send.tag) === tag && equal(send.payload, payload),
        ),
      );
      return sent.every(({ length }, other) =>
        other === order ? length > 0 || maySkip : length === 0,
      );
    });
  }

  /** Lists the decisions for which `recursion.shows` declares exactly these states of a node. */
  #shownBy(node: Node, states: readonly object[]): readonly number[] {
    const { instance, roles } = this.#traitors;
    const madeUp = this.#comparison.madeUp.filter(({ role }) => role === node.role);
    const undecided = states.slice(0, roles.relays + 2);
    const decided = states.slice(roles.relays + 2);

    return range(this.#voting.orders).filter((order) =>
      stateFieldsOf({ instance, roles, starts: this.#starts }, node).every((field) => {
        const doubts = madeUp.filter((entry) => entry.field === field);
        if (doubts.some(({ isRightAtEnd }) => !isRightAtEnd)) return true;
        const shown = this.#starts.lieutenant[order]!;
        return doubts.length > 0
          ? agreeIn(field, [shown, states.at(-1)!])
          : agreeIn(field, undecided) && agreeIn(field, [shown, ...decided]);
      }),
    );
  }
}

type Run = Pick<ReturnType<typeof runSingleNode>, "sends">;
