/** Encodes lists of transitions into the integer array that memoises them, one list at a time. */
import type { History } from "../memos/ghost-state.ts";
import { FAULTS, isOptional, kindOf, subjectOf } from "../../semantics/actions.ts";
import type { Coverage } from "../memos/coverage.ts";
import {
  entryLength,
  FAULT,
  GATED,
  HEADER,
  JOINT,
  RECORDED,
  SENDS_SHIFT,
  UNFAIR,
} from "../store/entries.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import type { Fairness } from "../../semantics/fairness.ts";
import type { ListPool } from "../store/list-pool.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { StepMemo } from "../memos/steps.ts";

/** A candidate action and its effect on the acting node's state and inbox. */
export interface Entry {
  readonly action: number;
  readonly next: number;
  /** The id of the memoised rule step; `NONE` if no rule runs. */
  readonly step: number;
  /**
   * The id of the action's precondition: budget remaining, links connected, nodes up; -1 if it has
   * none.
   */
  readonly gate: number;
  readonly sends: readonly number[];
}

/** The memo key and the context of the list of transitions that is being memoised. */
export interface ListHead {
  readonly place: number;
  /**
   * The key under which transitions are memoised: the id of a node's state and inbox, of the shared
   * state, or of a node's forgeable messages.
   */
  readonly number: number;
  readonly node: number;
  readonly cell: number;
  /** The index of the state whose expansion caused this miss in the transition memo. */
  readonly row: number;
  /** Whether the node's steps update the history variable. */
  readonly isRecorded: boolean;
}

export interface WriterSources {
  readonly envelopes: EnvelopeTable;
  readonly steps: StepMemo;
  readonly history: History;
  readonly coverage: Coverage;
  readonly fairness: Fairness;
}

export class ListWriter {
  readonly #pool: ListPool;
  readonly #sources: WriterSources;
  #start = 0;
  #list: ListHead = { place: 0, number: 0, node: 0, cell: 0, row: 0, isRecorded: true };
  #counted = 0;
  readonly #idle: number[] = [];

  constructor(pool: ListPool, sources: WriterSources) {
    this.#pool = pool;
    this.#sources = sources;
  }

  begin(list: ListHead): void {
    this.#start = this.#pool.begin(HEADER);
    this.#list = list;
    this.#counted = 0;
    this.#idle.length = 0;
  }

  /** Completes the list of transitions being memoised, and returns its offset in the memo. */
  end(): number {
    const end = this.#pool.top;
    const at = this.#pool.take(this.#idle.length);
    this.#pool.words.set(this.#idle, at);
    const { place, number, node } = this.#list;
    const header = [this.#counted, end, this.#pool.counter(), this.#pool.top, node];
    this.#pool.words.set(header, this.#start);
    this.#pool.end(place, number, this.#start);
    return this.#start;
  }

  /**
   * Records coverage for a rule fired within a larger action, such as a node's synchronous round.
   */
  note(step: number): void {
    const { steps, coverage } = this.#sources;
    coverage.fires(steps.rule(step), this.#list.row);
    this.#idle.push(-1, steps.rule(step));
  }

  /** Counts an action as generated, and memoises its transition unless it is a no-op. */
  write({ action, next, step, gate, sends }: Entry): void {
    const { steps, history, coverage } = this.#sources;
    const { cell, row } = this.#list;
    const rule = step === NONE ? NONE : steps.rule(step);
    if (gate < 0) this.#counted++;
    if (gate < 0 && rule !== NONE) coverage.fires(rule, row);
    const isRecorded = this.#list.isRecorded && step !== NONE && history.records(step);
    const isIdle = next === cell && sends.length === 0;
    if (isIdle && gate < 0 && !isRecorded) {
      this.#idle.push(action, rule);
      return;
    }
    const kind = kindOf(action);
    const mayEnd = isOptional(kind, this.#sources.envelopes.isLossy);
    const isUnfair = !FAULTS.has(kind) && (mayEnd || this.#isUnfair(action));
    const flags =
      (gate < 0 ? 0 : GATED) |
      (isRecorded ? RECORDED : 0) |
      (mayEnd ? FAULT : 0) |
      (isUnfair ? UNFAIR : 0);
    this.#put(flags, next - cell, step, action, gate, sends);
  }

  /** Encodes a multi-node atomic step, whose effect depends on the states of all its nodes. */
  writeJoint(action: number, gate: number): void {
    const flags = GATED | JOINT | (this.#isUnfair(action) ? UNFAIR : 0);
    this.#put(flags, 0, NONE, action, gate, NOTHING);
  }

  #isUnfair(action: number): boolean {
    const { node } = this.#list;
    return this.#sources.fairness.isListedUnfair({
      kind: kindOf(action),
      node,
      subject: subjectOf(action),
    });
  }

  #put(
    flags: number,
    delta: number,
    step: number,
    action: number,
    gate: number,
    sends: readonly number[],
  ): void {
    const first = flags | (sends.length << SENDS_SHIFT);
    let at = this.#pool.take(entryLength(first));
    const { words } = this.#pool;
    words[at++] = first;
    words[at++] = delta;
    words[at++] = step;
    words[at++] = action;
    if (gate >= 0) {
      words[at++] = gate;
      words[at++] = this.#pool.counter();
    }
    for (const envelope of sends) {
      words[at++] = this.#sources.envelopes.receiver(envelope);
      words[at++] = envelope;
    }
  }
}

const NOTHING: readonly number[] = [];
