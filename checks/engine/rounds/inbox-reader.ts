/**
 * Enumerates the results of one node's step in a synchronous round. The messages of loyal senders
 * are fixed, while each traitor may send any sequence of the messages that it can forge.
 *
 * For most rules, the order and the repetition of a traitor's messages make no difference
 * (`commutation.ts`), so subsets suffice. The subsets are not enumerated. The node reads the
 * possible messages in order, and a set of partial results (drafts) is kept. Each forgeable message
 * splits every draft in two, received or not, and equal drafts are merged at once. So if a node
 * keeps only the first of ten possible values, there are 11 drafts instead of 1,024 subsets.
 *
 * For other rules, `sequences.ts` adds the results of all sequences. They come last, so that the
 * results of subsets keep the numbers that stored paths give them.
 */
import type { Node } from "../../model/instance.ts";
import { type LieCount, LieCounter } from "../../semantics/adversary/lie-counter.ts";
import type { Menu } from "../../semantics/adversary/menus.ts";
import { messageEvent, NONE, roundEvent } from "../../semantics/network/events.ts";
import type { MemoSources } from "../memos/sources.ts";
import { charge } from "../memos/work-meter.ts";
import { areSubsetsEnough } from "./commutation.ts";
import type { Copies } from "./copies.ts";
import { afterStep, type Draft, Drafts, firstDraft, withLies } from "./drafts.ts";
import type { MenuEffects } from "./menu-effects.ts";
import { SequenceReader, type TraitorLink } from "./sequences.ts";

export interface ReadingSources extends MemoSources {
  readonly effects: MenuEffects;
  readonly copies: Copies;
  /**
   * Whether lies are counted. If so, each traitor also runs the protocol as a loyal node would, and
   * lies are the deviations from the messages that this loyal copy sends.
   */
  readonly counting: boolean;
}

/** The node that takes its step in a synchronous round, and what traitors can send it. */
export interface TurnContext {
  readonly node: Node;
  readonly traitors: ReadonlySet<number>;
  readonly round: number;
  /** The signed values that traitors have learnt by this round. */
  readonly known: readonly number[];
}

/** The input of one node's step in a synchronous round. */
export interface TurnInput extends TurnContext {
  /** The messages sent to the node for this round, sorted by sender and then canonically. */
  readonly messages: readonly number[];
  readonly local: number;
  readonly anyRuleFired: boolean;
}

export class InboxReader {
  readonly #sources: ReadingSources;
  readonly #sequences: SequenceReader;

  constructor(sources: ReadingSources) {
    this.#sources = sources;
    this.#sequences = new SequenceReader(sources);
  }

  /**
   * Returns every distinct result of one node's step in a synchronous round, in a fixed order.
   * @param areSilent whether to leave out the results that need a message of a traitor.
   */
  read(input: TurnInput, areSilent = false): readonly Draft[] {
    const { instance, envelopes } = this.#sources;
    const { node, traitors, messages } = input;
    const sentBy = (sender: number) =>
      messages.filter((envelope) => envelopes.sender(envelope) === sender);

    let drafts: readonly Draft[] = [firstDraft(input.local, input.anyRuleFired)];
    if (instance.scenario.inboxOrder === "any" && !traitors.has(node.index)) {
      const loyal = messages.filter((envelope) => !traitors.has(envelopes.sender(envelope)));
      const speakers = areSilent ? [] : [...traitors];
      const links = speakers.map((sender) => this.#linkFrom(input, sender, sentBy(sender)));
      return this.endTurn(input, this.#sequences.read({ node, traitors, loyal, links }, drafts));
    }

    for (const { index: sender } of instance.nodes) {
      if (areSilent && traitors.has(sender)) continue;
      drafts = this.readFrom(input, sender, sentBy(sender), drafts);
    }
    return this.endTurn(input, drafts);
  }

  /**
   * Extends the partial results of a node's step by the messages of one sender.
   * @param sent the messages that the sender sends if it follows the protocol. A traitor may send a
   * loyal node any others instead.
   */
  readFrom(
    turn: TurnContext,
    sender: number,
    sent: readonly number[],
    before: readonly Draft[],
  ): readonly Draft[] {
    const { node, traitors } = turn;
    const isLoyal = !traitors.has(node.index);
    if (isLoyal && traitors.has(sender))
      return this.#readTraitor(turn, this.#linkFrom(turn, sender, sent), before);

    let drafts = before;
    for (const [at, envelope] of sent.entries()) {
      const earlierCopies = at - sent.indexOf(envelope);
      if (isLoyal)
        for (const { local } of drafts)
          this.#sources.copies.noteRead(node, local, envelope, earlierCopies);
      drafts = this.#readLoyal(node, envelope, drafts, isLoyal);
    }
    return drafts;
  }

  /** Completes the partial results of a node's step by running its end-of-round rule, `Round`. */
  endTurn({ node, traitors, round }: TurnContext, drafts: readonly Draft[]): readonly Draft[] {
    const isLoyal = !traitors.has(node.index);
    const end = roundEvent(round);
    const ended = drafts.map((draft) => this.#handleEvent(node, draft, end, isLoyal) ?? draft);
    return this.#mergeResults(traitors, ended);
  }

  #readLoyal(
    node: Node,
    envelope: number,
    drafts: readonly Draft[],
    isLoyalReceiver: boolean,
  ): Draft[] {
    return drafts.map((draft) => {
      const next = this.#handleEvent(node, draft, messageEvent(envelope), isLoyalReceiver) ?? draft;
      const { lies, events, open } = next.lieCount;
      return isLoyalReceiver ? withLies(next, next.said, { lies, events: events + 1, open }) : next;
    });
  }

  #linkFrom(turn: TurnContext, sender: number, sent: readonly number[]): TraitorLink {
    const { adversary, counting } = this.#sources;
    return { menu: adversary.menu(turn.node, { ...turn, sender }), truths: counting ? sent : [] };
  }

  /** Returns the receiver's distinct states and sends after all that one traitor could send it. */
  #readTraitor(
    { node, traitors }: TurnContext,
    link: TraitorLink,
    before: readonly Draft[],
  ): readonly Draft[] {
    const ofSubsets = this.#readSubsets(node, link.menu, link.truths, before);
    const locals = new Set(ofSubsets.map(({ local }) => local));
    if (areSubsetsEnough(this.#sources, node, link, locals)) return ofSubsets;

    const ofSequences = this.#sequences.read({ node, traitors, loyal: [], links: [link] }, before);
    const merged = new Drafts();
    for (const draft of [...ofSubsets, ...ofSequences]) merged.add(draft);
    return merged.all;
  }

  /**
   * Returns the receiver's distinct states and sends after each set of messages that one traitor
   * could send it in this round. A message that cannot affect the receiver is not tried. The
   * exception is a message that a loyal sender would send, because withholding it counts as a lie.
   */
  #readSubsets(
    node: Node,
    menu: Menu,
    truthfulMessages: readonly number[],
    before: readonly Draft[],
  ): readonly Draft[] {
    const { effects, counting } = this.#sources;
    const slots = () =>
      menu.offers.map(({ slot, envelope }) => ({
        slot,
        trueCopies: truthfulMessages.filter((truth) => truth === envelope).length,
      }));
    const counter = counting ? new LieCounter(slots()) : null;
    const effectsIn = (candidates: readonly Draft[]) =>
      candidates.map(({ local }) => effects.of(node, local, menu));

    let drafts = before;
    let steps = effectsIn(before);
    for (let offerIndex = 0; offerIndex < menu.offers.length; offerIndex++) {
      const { envelope } = menu.offers[offerIndex]!;
      charge(drafts.length);
      const isTrue = truthfulMessages.includes(envelope);
      if (!isTrue && !hasEffect(steps, offerIndex)) continue;

      const lieCountAfter = ({ lieCount }: Draft, isSent: boolean): LieCount =>
        counter === null ? lieCount : counter.after(lieCount, isSent, offerIndex);
      const merged = new Drafts();
      drafts.forEach((draft, at) => {
        const step = steps[at]![offerIndex]!;
        if (step !== NONE || isTrue) {
          const next = step === NONE ? draft : afterStep(this.#sources, draft, step);
          merged.add(withLies(next, [...draft.said, envelope], lieCountAfter(draft, true)));
        }
        merged.add(withLies(draft, draft.said, lieCountAfter(draft, false)));
      });
      drafts = merged.all;
      if (offerIndex + 1 < menu.offers.length) steps = effectsIn(drafts);
    }

    if (counter === null) return drafts;
    return drafts.map((draft) => ({
      ...draft,
      lieCount: counter.closed(draft.lieCount, Infinity),
    }));
  }

  /**
   * Runs a node's rule for one event of a synchronous round, and returns `draft` with the new state
   * and sends; null if the rule is disabled. Rules also run at a traitor, to show what it would
   * send if loyal. Those firings do not count for coverage, and do not cause another round.
   */
  #handleEvent(node: Node, draft: Draft, event: number, isLoyalReceiver: boolean): Draft | null {
    const step = this.#sources.steps.step(node.index, draft.local, event);
    if (step === NONE) return null;
    const after = afterStep(this.#sources, draft, step);
    return isLoyalReceiver ? after : { ...after, anyRuleFired: draft.anyRuleFired, fires: [] };
  }

  /**
   * Removes duplicates among the possible results of a node's round. Messages to traitors are first
   * replaced by the signatures that they reveal, so that more results are equal. If lies are
   * counted, the messages are kept too: they determine what a traitor would send if it were loyal.
   */
  #mergeResults(traitors: ReadonlySet<number>, drafts: readonly Draft[]): readonly Draft[] {
    const { envelopes, counting, learning } = this.#sources;
    const isRelevant = (sent: number): boolean =>
      counting || !traitors.has(envelopes.receiver(sent));
    const merged = new Drafts();
    for (const draft of drafts)
      merged.add({
        ...draft,
        sends: [...draft.sends, ...learning.from(traitors, draft.sends)].filter(isRelevant),
      });
    return merged.all;
  }
}

const hasEffect = (effects: readonly Int32Array[], offerIndex: number): boolean => {
  for (const steps of effects) if (steps[offerIndex] !== NONE) return true;
  return false;
};
