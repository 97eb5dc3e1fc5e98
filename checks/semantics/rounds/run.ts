/**
 * Reference interpreter for synchronous models: executes an adversary strategy round by round,
 * without memo tables. Each traitor has a shadow, an honest copy that receives the same messages; a
 * lie is any difference from what the shadow sends. Among themselves, traitors follow the protocol.
 */
import { combinations } from "../../base/combinatorics.ts";
import { applyRule, type NamedRule } from "../../model/apply.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import { deepFreeze } from "../../model/freeze.ts";
import { initialOutcomes } from "../../model/initial.ts";
import {
  checkedInitialState,
  checkedState,
  type Instance,
  type Node,
} from "../../model/instance.ts";
import type { Snapshot } from "../../model/properties/evaluate.ts";
import { envelopesOf } from "../../model/sends.ts";
import { RoundKnowledge } from "../adversary/knowledge.ts";
import type { StrategyMessage, Strategy } from "../adversary/strategy.ts";
import { EnvelopeTable } from "../network/envelopes.ts";
import { findLies, type JudgedMessage } from "./lies.ts";
import { actsLater, firstAwaitableRound } from "./waiting.ts";

export class RoundRun {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly strategy: Strategy;
  readonly turns: Turn[] = [];
  /**
   * The number of lies told to correct nodes: messages that a traitor has altered, invented or
   * omitted. Several false versions of one expected message count as one lie.
   */
  lies = 0;
  /** Whether the run is over: a round has passed in which no rule fired, and nobody waits. */
  hasEnded = false;
  /**
   * The state of every node; for a Byzantine node, that of an honest copy that receives the same
   * messages.
   */
  readonly states: object[];
  /** For each node, the messages that it receives in the current round if no traitor lies. */
  #inboxes: number[][];
  #nextInboxes: number[][];
  /** The number of rounds that have ended. */
  round = 0;
  /**
   * The rule calls of the latest turn of a loyal node, each noted before it is made. If a rule
   * throws, the last of them is the call that has failed.
   */
  unfinishedTurn: { readonly heard: Received[]; ended: NamedRule | null } = {
    heard: [],
    ended: null,
  };
  /** The index of the node that takes its step next in the current round. */
  #nextNode = 0;
  /** Whether a rule of a loyal node has fired in the current round. */
  #anyRuleFired = false;
  readonly #traitors: ReadonlySet<number>;
  /** The strategy's messages, by round and receiver. */
  readonly #said: ReadonlyMap<string, readonly StrategyMessage[]>;
  readonly #signatures: RoundKnowledge;

  constructor(instance: Instance, strategy: Strategy, envelopes = new EnvelopeTable(instance)) {
    this.instance = instance;
    this.envelopes = envelopes;
    this.strategy = strategy;
    this.#traitors = new Set(strategy.traitors);
    this.#signatures = new RoundKnowledge(instance, envelopes, this.#traitors);
    this.#said = Map.groupBy(strategy.said, ({ round, to }) => `${round} ${to}`);
    this.#inboxes = instance.nodes.map(() => []);
    this.#nextInboxes = instance.nodes.map(() => []);

    this.states = instance.nodes.map((node) =>
      checkedInitialState(node, strategy.outcomes[node.index]!.state),
    );
    for (const { index, role } of instance.nodes) {
      const place = { rule: `initial.${role}` };
      const sent = envelopesOf(instance, envelopes.intern, index, strategy.outcomes[index]!, place);
      for (const envelope of sent) this.#inboxes[envelopes.receiver(envelope)]!.push(envelope);
      this.#signatures.note(sent);
    }
  }

  /**
   * The messages that correct nodes send on startup. Throws once any correct node has taken a step.
   */
  get initialMessages(): readonly number[] {
    if (this.turns.length > 0) throw new Error("the initial messages have already been delivered");
    const sent = this.#inboxes.flatMap((inbox) => this.#inOrder(inbox));
    return sent.filter((envelope) => !this.#traitors.has(this.envelopes.sender(envelope)));
  }

  /**
   * Runs until correct nodes have taken `turns` steps in total (one per node and round), or the run
   * has ended.
   */
  run(turns: number): this {
    // `turns` limits only the steps of loyal nodes. After the last of those, still run any traitors
    // that are next in order, since their steps may complete the round.
    while (!this.hasEnded && (this.turns.length < turns || this.#traitors.has(this.#nextNode)))
      this.#stepNextNode();
    return this;
  }

  /**
   * Describes the next loyal node's step, at which `run` has stopped; null if the run has ended.
   */
  get next(): NextTurn | null {
    if (this.hasEnded) return null;
    return {
      round: this.round,
      node: this.#nextNode,
      anyRuleFired: this.#anyRuleFired,
      inbox: this.#inOrder(this.#inboxes[this.#nextNode]!),
      known: this.#signatures.by(this.round),
    };
  }

  /**
   * For a run that has ended, the first round for which the traitors could have waited, since a loyal
   * node listens to them in it; null if there is none.
   */
  get awaitableRound(): number | null {
    const { instance, states, round } = this;
    if (!this.hasEnded) return null;
    return firstAwaitableRound(instance, this.#traitors, states, round, this.#signatures.by(round));
  }

  /** A snapshot of the current state for evaluating properties; later steps do not change it. */
  get snapshot(): Snapshot {
    const { hasEnded } = this;
    const isEmpty = this.instance.nodes.map(({ index }) =>
      [this.#inboxes[index]!, this.#nextInboxes[index]!].every((inbox) =>
        inbox.every((envelope) => this.#traitors.has(this.envelopes.sender(envelope))),
      ),
    );
    return {
      instance: this.instance,
      states: [...this.states],
      history: undefined,
      isUp: () => true,
      isLoyal: (node) => !this.#traitors.has(node),
      isInboxEmpty: (node) => isEmpty[node]!,
      isTimely: true,
      isDeadlocked: () => hasEnded,
      isQuiescent: () => hasEnded,
    };
  }

  /**
   * Executes the next node's step of the synchronous round, and begins a new round after the last
   * node.
   */
  #stepNextNode(): void {
    const node = this.instance.nodes[this.#nextNode]!;
    if (this.#traitors.has(node.index)) this.#stepShadow(node);
    else this.turns.push(this.#stepLoyalNode(node));

    this.#nextNode++;
    if (this.#nextNode < this.instance.nodes.length) return;

    this.hasEnded = !this.#anyRuleFired && this.#mayEnd();
    this.#anyRuleFired = false;
    this.#nextNode = 0;
    this.round++;
    this.#inboxes = this.#nextInboxes;
    this.#nextInboxes = this.instance.nodes.map(() => []);
  }

  /**
   * Whether a round in which no rule fired ends the run. It does not while the traitors wait, which
   * they do at least for the length of a run without traitors, or if a node will act later.
   */
  #mayEnd(): boolean {
    const { instance, strategy, round, states } = this;
    const isWaiting =
      this.#traitors.size > 0 &&
      (round < (strategy.waitsUntil ?? 0) || round + 1 < minRounds(instance));
    return !isWaiting && !this.#loyal.some((node) => actsLater(node, states[node.index]!, round));
  }

  get #loyal(): readonly Node[] {
    return this.instance.nodes.filter(({ index }) => !this.#traitors.has(index));
  }

  /**
   * Runs the model's normal rules for a traitor for one round, to learn what the node would send if
   * it were honest. Any difference from those messages counts as a lie.
   */
  #stepShadow(node: Node): void {
    for (const envelope of this.#takeInbox(node)) this.#receive(node, envelope);
    this.#fireRoundEnd(node);
  }

  #stepLoyalNode(node: Node): Turn {
    const before = this.states[node.index]!;
    const inbox = this.#takeInbox(node);
    const sends: number[] = [];

    const heard: Received[] = [];
    this.unfinishedTurn = { heard, ended: null };
    for (const { from, envelope, lie, truth } of this.#messagesTo(node, inbox)) {
      const rule = envelope === null ? null : node.receives[this.envelopes.tag(envelope)]!;
      heard.push({ from, envelope, rule, lie, truth });
      const fired = envelope === null ? null : this.#receive(node, envelope);
      if (fired === null) heard[heard.length - 1] = { from, envelope, rule: null, lie, truth };
      else {
        sends.push(...fired.sends);
        this.#anyRuleFired ||= !this.#traitors.has(from) || fired.matters();
      }
    }

    const afterInbox = this.states[node.index]!;
    this.unfinishedTurn.ended = node.roundEnd;
    const ended = this.#fireRoundEnd(node);
    sends.push(...(ended?.sends ?? []));
    this.#anyRuleFired ||= ended !== null;
    return {
      round: this.round,
      node: node.index,
      heard,
      ended: ended?.named ?? null,
      before,
      afterInbox,
      after: this.states[node.index]!,
      sends,
    };
  }

  /**
   * Returns all that a loyal node reads in this round, in order, and adds the lies to `lies`.
   * @param inbox what the node would read if no traitor lied.
   */
  #messagesTo(node: Node, inbox: readonly number[]): readonly Omit<Received, "rule">[] {
    const { envelopes, instance, round, strategy } = this;
    const isAnyOrder = instance.scenario.inboxOrder === "any";
    const listed = (this.#said.get(`${round} ${node.index}`) ?? []).map(({ from, tag, payload }) =>
      envelopes.intern(from, node.index, tag, payload, round),
    );
    const said = strategy.isInOrder ? listed : this.#inOrder(listed);

    const bySender = instance.nodes.flatMap(({ index: from }) => {
      const isFromSender = (envelope: number): boolean => envelopes.sender(envelope) === from;
      const truths = inbox.filter(isFromSender);
      if (!this.#traitors.has(from))
        return truths.map((envelope) => ({ from, envelope, lie: false, truth: null }));

      const forged = said.filter(isFromSender);
      for (const message of forged) this.#signatures.assertForgeable(message);
      const slotOf = (envelope: number): string => this.#slotOf(node, envelope);
      const { lies, messages, silences } = findLies({ said: forged, truths, slotOf, isAnyOrder });
      this.lies += lies;
      return [...messages, ...silences].map((message) => ({ from, ...message }));
    });
    if (!isAnyOrder || !strategy.isInOrder) return bySender;

    const placed = said.flatMap((envelope) => {
      const at = bySender.findIndex((message) => message.envelope === envelope);
      return at < 0 ? [] : bySender.splice(at, 1);
    });
    return [...placed, ...bySender];
  }

  #slotOf(node: Node, envelope: number): string {
    const tag = this.envelopes.tag(envelope);
    const payload = this.envelopes.payload(envelope) as object;
    return `${tag} ${node.receives[tag]!.slot.of(payload)}`;
  }

  #takeInbox(node: Node): readonly number[] {
    const inbox = this.#inOrder(this.#inboxes[node.index]!);
    this.#inboxes[node.index] = [];
    return inbox;
  }

  #inOrder(envelopes: readonly number[]): readonly number[] {
    return envelopes.toSorted(this.envelopes.compare);
  }

  #receive(node: Node, envelope: number) {
    const message = node.receives[this.envelopes.tag(envelope)]!;
    return this.#fire(node, message, this.envelopes.event(envelope));
  }

  #fireRoundEnd(node: Node) {
    return this.#fire(node, node.roundEnd!, { round: this.round });
  }

  #fire(node: Node, named: NamedRule, event: object) {
    const before = this.states[node.index]!;
    const place = { rule: named.name };
    const outcome = applyRule(named.rule, before, deepFreeze(event), node.context, place);
    if (outcome === null) return null;

    const after = checkedState(node, outcome.state, place);
    const intern = this.envelopes.internIn(this.round + 1);
    const sends = envelopesOf(this.instance, intern, node.index, outcome, place);

    this.states[node.index] = after;
    this.#signatures.note(sends);
    for (const envelope of sends)
      this.#nextInboxes[this.envelopes.receiver(envelope)]!.push(envelope);
    const matters = (): boolean => sends.length > 0 || !isSameState(node, before, after);
    return { named, sends, matters };
  }
}

/** A run without traitors that lasts more rounds than this is treated as non-terminating. */
export const MAX_ROUNDS = 64;

const MIN_ROUNDS = new WeakMap<Instance, number>();

/**
 * Returns the number of rounds in the longest run without traitors. Runs with traitors are kept
 * going for at least this many rounds, even through rounds in which nothing happens, since a silent
 * traitor may still send in a later round.
 */
export const minRounds = (instance: Instance): number =>
  MIN_ROUNDS.getOrInsertComputed(instance, () => {
    let longest = 0;
    for (const outcomes of combinations(initialOutcomes(instance)))
      longest = Math.max(longest, loyalRun(instance, outcomes).round);
    return longest;
  });

/**
 * Runs a synchronous model without Byzantine nodes, until it ends or for `MAX_ROUNDS`. The run
 * therefore contains no messages that are sent only in response to a Byzantine node.
 */
export const loyalRun = (instance: Instance, outcomes: Strategy["outcomes"]): RoundRun =>
  new RoundRun(
    { ...instance, traitors: 0, confinement: null },
    { traitors: [], outcomes, said: [] },
  ).run(MAX_ROUNDS * instance.nodes.length);

const isSameState = ({ state }: Node, a: object, b: object): boolean =>
  state.encode(a).join() === state.encode(b).join();

/**
 * Counts the messages that loyal nodes received, plus the expected messages that traitors omitted.
 */
export const readsIn = (turns: readonly Turn[]): number =>
  turns.reduce((sum, { heard }) => sum + heard.length, 0);

/** A message that a node received in a round, or a traitor's silence. */
export interface Received extends JudgedMessage {
  readonly from: number;
  /** The rule that handled the message, if one was enabled. */
  readonly rule: NamedRule | null;
}

/**
 * One loyal node's part of a synchronous round: the messages it receives and sends, and its state
 * change.
 */
export interface Turn {
  readonly round: number;
  readonly node: number;
  readonly heard: readonly Received[];
  /** The node's end-of-round rule (`Round`), if it fired. */
  readonly ended: NamedRule | null;
  readonly before: object;
  /** The node's state after it has read all messages, and before its rule `Round`. */
  readonly afterInbox: object;
  readonly after: object;
  readonly sends: readonly number[];
}

/** The inputs of the step that a loyal node is about to take in a synchronous round. */
export interface NextTurn extends Pick<Turn, "round" | "node"> {
  /** Whether a rule of a loyal node has fired earlier in the round. */
  readonly anyRuleFired: boolean;
  /** The messages that the node receives if no traitor lies, in the order of delivery. */
  readonly inbox: readonly number[];
  /** The signatures that traitors can use. */
  readonly known: readonly SignedValue[];
}
