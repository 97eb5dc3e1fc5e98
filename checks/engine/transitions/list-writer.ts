/** Encodes lists of transitions into the integer array that memoises them, one list at a time. */
import { FAULT_KINDS, isOptional, kindOf, subjectOf } from "../../semantics/actions.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { CellPart } from "../memos/channels.ts";
import { NO_GATE } from "../memos/environment.ts";
import type { MemoSources } from "../memos/sources.ts";
import {
  COUNTER,
  entryLength,
  FAULT,
  GATED,
  GLOBAL,
  HEADER,
  IDLE,
  JOINT,
  RECORDED,
  SENDS_SHIFT,
  UNFAIR,
} from "../store/entries.ts";
import type { ListPool } from "../store/list-pool.ts";

const NOTHING: readonly number[] = [];

/** The context of the list of transitions that is being memoised. */
export interface ListHead {
  readonly node: number;
  readonly cell: number;
  /** The index of the state whose expansion caused this miss in the transition memo. */
  readonly row: number;
  /** Whether the node's steps update the history variable. */
  readonly isRecorded: boolean;
  /** Null unless the list is a section of a split cell's. */
  readonly part: ListPart | null;
}

export interface ListPart {
  /** The channel that the section reads, or else the head. */
  readonly field: CellPart;
  /** The environment, if the section is for just one. It then omits the actions that this forbids. */
  readonly now: number | null;
}

export class ListWriter {
  readonly #pool: ListPool;
  readonly #sources: MemoSources;
  #start = 0;
  #list: ListHead = { node: 0, cell: 0, row: 0, isRecorded: true, part: null };
  #counted = 0;
  /** The no-op actions of the list and their rules: the first `#idleWords` items. */
  readonly #idle: number[] = [];
  #idleWords = 0;

  constructor(pool: ListPool, sources: MemoSources) {
    this.#pool = pool;
    this.#sources = sources;
  }

  begin(list: ListHead): void {
    this.#start = this.#pool.begin(HEADER);
    this.#list = list;
    this.#counted = 0;
    this.#idleWords = 0;
  }

  /** Completes the list of transitions being memoised, and returns its offset in the memo. */
  end(): number {
    const pool = this.#pool;
    const start = this.#start;
    const end = pool.take(this.#idleWords);
    // Most sections are empty. One list serves for them all, and stays in the processor's cache.
    if (this.#list.part !== null && pool.top === start + HEADER) {
      if (pool.empty >= 0) return pool.empty;
      pool.empty = start;
    }
    const { words } = pool;
    for (let at = 0; at < this.#idleWords; at++) words[end + at] = this.#idle[at]!;
    words[start] = this.#counted;
    words[start + 1] = end;
    words[start + COUNTER] = pool.counter();
    words[start + 3] = pool.top;
    words[start + 4] = this.#list.node;
    pool.end();
    return start;
  }

  /**
   * Records coverage for a rule fired within a larger action, such as a node's synchronous round.
   */
  note(step: number): void {
    const { steps } = this.#sources;
    steps.coverage.fires(steps.rule(step), this.#list.row);
    this.#addIdle(-1, steps.rule(step));
  }

  /**
   * Counts an action as generated, and memoises its transition unless it is a no-op.
   * @param next the id of the acting node's state and inbox after the action.
   * @param step the id of the memoised rule step; `NONE` if no rule runs.
   * @param gate the id of the action's guard on budgets, links and crashes, or `NO_GATE`.
   */
  write(action: number, next: number, step = NONE, gate = NO_GATE, sends = NOTHING): void {
    const { steps, history } = this.#sources;
    const { coverage } = steps;
    const { cell, row } = this.#list;
    const rule = step === NONE ? NONE : steps.rule(step);
    if (gate < 0) this.#counted++;
    if (gate < 0 && rule !== NONE) coverage.fires(rule, row);
    const isRecorded = this.#list.isRecorded && step !== NONE && history.records(step);
    const isIdle = next === cell && sends.length === 0;
    if (isIdle && gate < 0 && !isRecorded) {
      this.#addIdle(action, rule);
      return;
    }
    const effect = (isIdle ? IDLE : 0) | (isRecorded && history.mayChange(step) ? RECORDED : 0);
    const flags = (gate < 0 ? 0 : GATED) | effect | this.#fairnessOf(action);
    if (this.#list.part === null) this.#put(flags, next - cell, step, action, gate, sends);
    else this.#putSplit(flags, next, step, action, gate, sends);
  }

  /** Encodes a multi-node atomic step, whose effect depends on the states of all its nodes. */
  writeJoint(action: number, gate: number): void {
    this.#put(GATED | JOINT | this.#fairnessOf(action), 0, NONE, action, gate, NOTHING);
  }

  /** Encodes an action that changes several nodes but runs no rule. Its gate must be open. */
  writeGlobal(action: number, gate: number): void {
    this.#put(GATED | GLOBAL | this.#fairnessOf(action), 0, NONE, action, gate, NOTHING);
  }

  #addIdle(action: number, rule: number): void {
    this.#idle[this.#idleWords++] = action;
    this.#idle[this.#idleWords++] = rule;
  }

  /** Returns an action's flags `FAULT` and `UNFAIR`. */
  #fairnessOf(action: number): number {
    const kind = kindOf(action);
    const subject = subjectOf(action);
    if (FAULT_KINDS.has(kind)) return FAULT;
    if (isOptional(kind, subject, this.#sources.envelopes)) return FAULT | UNFAIR;
    const described = { kind, node: this.#list.node, subject };
    return this.#sources.fairness.isListedUnfair(described) ? UNFAIR : 0;
  }

  #put(
    flags: number,
    delta: number,
    step: number,
    action: number,
    gate: number,
    sends: readonly number[],
  ): void {
    let at = this.#putHead(flags | (sends.length << SENDS_SHIFT), delta, step, action, gate);
    const { words } = this.#pool;
    for (const envelope of sends) {
      words[at++] = this.#sources.envelopes.receiver(envelope);
      words[at++] = envelope;
    }
  }

  #putSplit(
    flags: number,
    next: number,
    step: number,
    action: number,
    gate: number,
    sends: readonly number[],
  ): void {
    const { cells, channels, environment } = this.#sources;
    const { node, cell } = this.#list;
    const { field, now } = this.#list.part!;
    if (gate >= 0 && now !== null && !environment.isOpen(now, gate)) return;
    const inbox = cells[node]!.inbox(next);
    const takes = inbox === cells[node]!.inbox(cell) ? 0 : 1;
    const delta = channels.headOf(node, next) - channels.headOf(node, cell);
    const first = flags | ((takes + sends.length) << SENDS_SHIFT);
    let at = this.#putHead(first, delta, step, action, gate);
    const { words } = this.#pool;
    if (takes === 1) {
      words[at++] = field.index;
      words[at++] = ~channels.idOf(field, inbox);
    }
    for (const envelope of sends) {
      words[at++] = channels.channelOf(envelope).index;
      words[at++] = envelope;
    }
  }

  /** Allocates an entry, and writes all of it but the sends. Returns their offset. */
  #putHead(flags: number, delta: number, step: number, action: number, gate: number): number {
    let at = this.#pool.take(entryLength(flags));
    const { words } = this.#pool;
    words[at++] = flags;
    words[at++] = delta;
    words[at++] = step;
    words[at++] = action;
    if (gate >= 0) {
      words[at++] = gate;
      words[at++] = this.#pool.counter();
    }
    return at;
  }
}
