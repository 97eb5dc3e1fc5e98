/** Runs a synchronous model and all loyal nodes of its implementation in lockstep. */
import type { Adapter } from "../../../impl/adapter.ts";
import type { Outcome } from "../../../models/language/protocol.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { envelopesOf } from "../../model/sends.ts";
import type { Counterexample } from "../../results/report.ts";
import { HeardSignatures } from "../../semantics/adversary/knowledge.ts";
import type { Said } from "../../semantics/adversary/strategy.ts";
import { messageEvent, NONE, roundEvent } from "../../semantics/network/events.ts";
import { minRounds, MAX_ROUNDS, RoundRun } from "../../semantics/rounds/run.ts";
import { roundTraceOf } from "../../semantics/traces/round-counterexample.ts";
import { Cores } from "./cores.ts";
import type { ModelMemos } from "./sources.ts";

/** The set of traitors, and each node's initial state. */
export interface RoundsStart {
  readonly outcomes: readonly Outcome<object>[];
  readonly traitors: ReadonlySet<number>;
}

/**
 * A traitor's lie, as message ids: an honest message that is dropped, a forged one that is added,
 * or both.
 */
export interface LinkLie {
  readonly drop: number | null;
  readonly add: number | null;
}

/** The messages from one traitor to one loyal node in one round. */
export interface RoundLink {
  readonly round: number;
  readonly from: number;
  readonly to: number;
  /** The signatures of loyal nodes that traitors have collected by this round. */
  readonly signatures: readonly SignedValue[];
}

/**
 * Returns the messages that a Byzantine node drops or forges on one link in one round. Each such
 * lie may be given as a function of the messages that it sends there so far.
 */
export type LieSource = (
  link: RoundLink,
) => Iterable<LinkLie | ((said: readonly number[]) => LinkLie | null)>;

export class LockstepRounds {
  readonly #instance: Instance;
  readonly #outcomes: readonly Outcome<object>[];
  readonly cores: Cores;
  /** The lies that traitors have sent in this run. */
  readonly taken: LinkLie[] = [];
  readonly #traitors: readonly number[];
  readonly #said: Said[] = [];
  readonly #signatures: HeardSignatures;
  /** Messages by receiver, to be read in this round and in the next. */
  #inboxes: number[][];
  #nextInboxes: number[][];
  #round = 0;
  /** The number of steps that loyal nodes have taken, one per node and synchronous round. */
  #turns = 0;
  #anyRuleFired = false;

  constructor(sources: ModelMemos, adapter: Adapter, { outcomes, traitors }: RoundsStart) {
    const { instance, envelopes } = sources;
    this.#instance = instance;
    this.#outcomes = outcomes;
    this.#traitors = [...traitors];
    const states = outcomes.map(({ state }) => state);
    this.cores = new Cores(sources, adapter, states);
    this.#signatures = new HeardSignatures(instance, envelopes, traitors);
    this.#inboxes = instance.nodes.map(() => []);
    this.#nextInboxes = instance.nodes.map(() => []);
    for (const { index, role } of instance.nodes) {
      const place = { rule: `initial.${role}` };
      const sent = envelopesOf(instance, envelopes.intern, index, outcomes[index]!, place);
      for (const envelope of sent) this.#inboxes[envelopes.receiver(envelope)]!.push(envelope);
      this.#signatures.note(sent);
    }
  }

  /** Executes all rounds, stopping at the first difference between model and implementation. */
  play(source: LieSource): void {
    while (this.cores.found === null && this.#round < MAX_ROUNDS) {
      this.#anyRuleFired = false;
      for (const node of this.#instance.nodes) this.#turn(node, source);
      this.#round++;
      this.#inboxes = this.#nextInboxes;
      this.#nextInboxes = this.#instance.nodes.map(() => []);
      // A traitor that holds a message back may still send it in a later round.
      if (!this.#anyRuleFired && this.#round >= minRounds(this.#instance)) break;
    }
  }

  /** Returns the trace of the first `turns` steps, one per loyal node and synchronous round. */
  trace(turns: number): Counterexample {
    const strategy = { traitors: this.#traitors, outcomes: this.#outcomes, said: this.#said };
    return roundTraceOf(new RoundRun(this.#instance, strategy), turns);
  }

  #turn(node: Node, source: LieSource): void {
    const { envelopes } = this.cores.sources;
    if (this.cores.found !== null) return;
    const inbox = this.#inboxes[node.index]!.toSorted(envelopes.compare);
    if (this.#traitors.includes(node.index)) {
      for (const envelope of inbox) this.#playShadow(node, messageEvent(envelope));
      return this.#playShadow(node, roundEvent(this.#round));
    }
    for (const { index: from } of this.#instance.nodes) {
      const truths = inbox.filter((envelope) => envelopes.sender(envelope) === from);
      const isTraitor = this.#traitors.includes(from);
      const delivered = isTraitor ? this.#saidBy(from, node, truths, source) : truths;
      for (const envelope of delivered) this.#deliver(node, messageEvent(envelope), isTraitor);
    }
    this.#deliver(node, roundEvent(this.#round), false);
    this.#turns++;
  }

  /**
   * Runs the honest implementation on an event in a Byzantine node's place. Its output is what that
   * node would send if it did not lie.
   */
  #playShadow(node: Node, event: number): void {
    const step = this.cores.step(node, event);
    this.cores.take(node, step);
    this.#send(step);
  }

  #deliver(node: Node, event: number, isOfTraitor: boolean): void {
    if (this.cores.found !== null) return;
    const before = this.cores.locals[node.index];
    const step = this.cores.step(node, event);
    this.cores.deliver(node, event, this.#turns);
    if (step === NONE) return;
    const { steps } = this.cores.sources;
    const matters = steps.sends(step).length > 0 || steps.after(step) !== before;
    this.#anyRuleFired ||= matters || !isOfTraitor;
    this.#send(step);
  }

  #send(step: number): void {
    if (step === NONE) return;
    const { steps, envelopes } = this.cores.sources;
    for (const sent of steps.sends(step)) this.#nextInboxes[envelopes.receiver(sent)]!.push(sent);
    this.#signatures.note(steps.sends(step));
  }

  #saidBy(
    from: number,
    node: Node,
    truths: readonly number[],
    source: LieSource,
  ): readonly number[] {
    const { envelopes } = this.cores.sources;
    const place = { round: this.#round, from, to: node.index };
    let said = truths;
    const signatures = this.#signatures.by(this.#round);
    for (const next of source({ ...place, signatures })) {
      const lie = typeof next === "function" ? next(said) : next;
      if (lie === null || !isPossible(lie, said)) continue;
      this.taken.push(lie);
      said = afterLie(lie, said);
    }
    for (const envelope of said)
      this.#said.push({
        ...place,
        tag: envelopes.tag(envelope),
        payload: envelopes.payload(envelope) as object,
      });
    return said.toSorted(envelopes.compare);
  }
}

const isPossible = ({ drop, add }: LinkLie, said: readonly number[]): boolean =>
  (drop === null || said.includes(drop)) && (add === null || !said.includes(add));

/**
 * Applies a lie to a list of messages. A forged message takes the position of the message it
 * replaces.
 */
const afterLie = ({ drop, add }: LinkLie, said: readonly number[]): readonly number[] => {
  const added = add === null ? [] : [add];
  return drop === null ? [...said, ...added] : said.toSpliced(said.indexOf(drop), 1, ...added);
};
