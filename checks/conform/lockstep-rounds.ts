/** Runs a synchronous model and all loyal nodes of its implementation in lockstep. */
import type { SignedValue } from "../model/byzantine/signatures.ts";
import type { Node } from "../model/instance.ts";
import { envelopesOf } from "../model/sends.ts";
import type { Counterexample } from "../results/report.ts";
import { RoundKnowledge } from "../semantics/adversary/knowledge.ts";
import type { StrategyMessage } from "../semantics/adversary/strategy.ts";
import { messageEvent, NONE, roundEvent } from "../semantics/network/events.ts";
import { minRounds, MAX_ROUNDS, RoundRun } from "../semantics/rounds/run.ts";
import { actsLater, firstAwaitableRound } from "../semantics/rounds/waiting.ts";
import { roundTraceOf } from "../semantics/traces/round-counterexample.ts";
import type { Comparer } from "./comparer.ts";
import { Lockstep, type RunStart } from "./lockstep.ts";

/**
 * A traitor's lie, as message ids: an honest message that is dropped, a forged one that is added,
 * or both.
 */
export interface LinkLie {
  readonly drop: number | null;
  readonly add: number | null;
}

/** The link from one traitor to one loyal node in one round. */
export interface RoundLink extends Pick<StrategyMessage, "round" | "from" | "to"> {
  /** The signatures of loyal nodes that traitors have collected by this round. */
  readonly signatures: readonly SignedValue[];
}

/**
 * Chooses the lies that one traitor tells one node in one round, as a sequence of edits to the
 * traitor's messages. Each function receives the messages as edited so far. It returns which
 * message to drop or add, or null for no change.
 */
export type LieSource = (
  link: RoundLink,
) => Iterable<(messages: readonly number[]) => LinkLie | null>;

/**
 * Runs a synchronous model and its implementation side by side, and compares them. A failing run is
 * shrunk by removing the traitors' lies, so only those are recorded as its steps
 * (`Lockstep.taken`). The reported trace instead has one step for each loyal node and round.
 */
export class LockstepRounds extends Lockstep<LinkLie> {
  readonly #traitorMessages: StrategyMessage[] = [];
  readonly #signatures: RoundKnowledge;
  /** For each node, the messages that it receives in the current round. */
  #inboxes: number[][];
  #nextInboxes: number[][];
  #round = 0;
  #anyRuleFired = false;
  /** The traitors keep the run going until this round. */
  #waitsUntil = 0;

  constructor(comparer: Comparer, start: RunStart) {
    super(comparer, start);
    const { instance, envelopes } = comparer.memos;
    this.#signatures = new RoundKnowledge(instance, envelopes, new Set(start.traitors));
    this.#inboxes = instance.nodes.map(() => []);
    this.#nextInboxes = instance.nodes.map(() => []);

    for (const { index, role } of instance.nodes) {
      const place = { rule: `initial.${role}` };
      const sent = envelopesOf(instance, envelopes.intern, index, start.outcomes[index]!, place);
      for (const envelope of sent) this.#inboxes[envelopes.receiver(envelope)]!.push(envelope);
      this.#signatures.note(sent);
    }
  }

  /**
   * Executes rounds until the run ends, or the implementation differs from the model. After an end,
   * a further call continues the run.
   * @param waitsUntil the round until which the traitors wait, through rounds in which no rule fires.
   */
  play(source: LieSource, waitsUntil = 0): this {
    this.#waitsUntil = waitsUntil;
    const { instance } = this.memos;
    while (this.divergence === null && this.#round < MAX_ROUNDS) {
      this.#anyRuleFired = false;
      for (const node of instance.nodes) this.#playTurn(node, source);
      this.#round++;
      this.#inboxes = this.#nextInboxes;
      this.#nextInboxes = instance.nodes.map(() => []);
      // A round in which no rule fires normally ends the run. But a traitor may be holding a
      // message back for a later round, so play at least as many rounds as the longest run without
      // traitors has.
      const isWaiting = this.#round < minRounds(instance) || this.#round <= waitsUntil;
      if (!this.#anyRuleFired && !isWaiting && !this.#actsLater()) break;
    }
    return this;
  }

  /** For a run that has ended, the next round in which a loyal node listens to a traitor, if any. */
  get awaitableRound(): number | null {
    if (this.divergence !== null) return null;
    const { instance, steps } = this.memos;
    const states = this.byNode.map(({ local }, node) => steps.state(node, local));
    const signatures = this.#signatures.by(this.#round);
    return firstAwaitableRound(
      instance,
      new Set(this.start.traitors),
      states,
      this.#round,
      signatures,
    );
  }

  #actsLater(): boolean {
    const { instance, steps } = this.memos;
    return instance.nodes.some((node) => {
      const state = steps.state(node.index, this.byNode[node.index]!.local);
      return !this.start.traitors.includes(node.index) && actsLater(node, state, this.#round - 1);
    });
  }

  trace(turns: number): Counterexample {
    const strategy = { ...this.start, said: this.#traitorMessages, waitsUntil: this.#waitsUntil };
    return roundTraceOf(new RoundRun(this.memos.instance, strategy), turns);
  }

  replay(lies: readonly LinkLie[]): LockstepRounds {
    const { envelopes } = this.memos;
    const isOnLink = ({ round, from, to }: RoundLink, envelope: number): boolean =>
      envelopes.round(envelope) === round &&
      envelopes.sender(envelope) === from &&
      envelopes.receiver(envelope) === to;
    const source: LieSource = (link) =>
      lies.filter(({ drop, add }) => isOnLink(link, (drop ?? add)!)).map((lie) => () => lie);
    return new LockstepRounds(this.comparer, this.start).play(source, this.#waitsUntil);
  }

  #playTurn(node: Node, source: LieSource): void {
    const { instance, envelopes } = this.memos;
    if (this.divergence !== null) return;
    const inbox = this.#inboxes[node.index]!.toSorted(envelopes.compare);
    if (this.start.traitors.includes(node.index)) {
      for (const envelope of inbox) this.#playShadow(node, messageEvent(envelope));
      return this.#playShadow(node, roundEvent(this.#round));
    }

    for (const { index: from } of instance.nodes) {
      const honestMessages = inbox.filter((envelope) => envelopes.sender(envelope) === from);
      const isTraitor = this.start.traitors.includes(from);
      const delivered = isTraitor
        ? this.#applyLies(from, node, honestMessages, source)
        : honestMessages;
      for (const envelope of delivered) this.#receive(node, messageEvent(envelope), isTraitor);
    }
    this.#receive(node, roundEvent(this.#round), false);
    this.at++;
  }

  /**
   * Applies the model's rule for an event to a traitor's shadow: a loyal node that runs in the
   * traitor's place. The shadow's messages are what the traitor would send if it did not lie.
   */
  #playShadow(node: Node, event: number): void {
    const step = this.step(node, event);
    if (step === NONE) return;
    this.byNode[node.index]!.local = this.memos.steps.after(step);
    this.#send(step);
  }

  #receive(node: Node, event: number, isFromTraitor: boolean): void {
    if (this.divergence !== null) return;
    const before = this.byNode[node.index]!.local;
    const step = this.step(node, event);
    this.deliver(node, event);
    if (step === NONE) return;

    const { steps } = this.memos;
    const hasEffect = steps.sends(step).length > 0 || steps.after(step) !== before;
    this.#anyRuleFired ||= hasEffect || !isFromTraitor;
    this.#send(step);
  }

  #send(step: number): void {
    const { steps, envelopes } = this.memos;
    for (const sent of steps.sends(step)) this.#nextInboxes[envelopes.receiver(sent)]!.push(sent);
    this.#signatures.note(steps.sends(step));
  }

  /**
   * Returns the messages that a traitor sends to a node in this round, and records them for the
   * trace.
   */
  #applyLies(
    from: number,
    node: Node,
    honestMessages: readonly number[],
    source: LieSource,
  ): readonly number[] {
    const { envelopes } = this.memos;
    const place = { round: this.#round, from, to: node.index };
    let messages = honestMessages;
    const signatures = this.#signatures.by(this.#round);
    for (const next of source({ ...place, signatures })) {
      const lie = next(messages);
      if (lie === null || !isPossible(lie, messages)) continue;
      this.taken.push(lie);
      messages = afterLie(lie, messages);
    }

    for (const envelope of messages)
      this.#traitorMessages.push({
        ...place,
        tag: envelopes.tag(envelope),
        payload: envelopes.payload(envelope) as object,
      });
    return messages.toSorted(envelopes.compare);
  }
}

const isPossible = ({ drop, add }: LinkLie, messages: readonly number[]): boolean =>
  (drop === null || messages.includes(drop)) && (add === null || !messages.includes(add));

/**
 * Applies a lie to a list of messages. A forged message takes the position of the message it
 * replaces.
 */
const afterLie = ({ drop, add }: LinkLie, messages: readonly number[]): readonly number[] => {
  const added = add === null ? [] : [add];
  return drop === null
    ? [...messages, ...added]
    : messages.toSpliced(messages.indexOf(drop), 1, ...added);
};
