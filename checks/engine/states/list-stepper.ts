/**
 * Steps through packed states for random runs. It lists a state's enabled actions from the engine's
 * memoised transition lists, and computes a successor only on request, since a random run needs
 * just one. An action's `number` is its index among the enabled actions, as in a printed path.
 * `engine/store/entries.ts` describes the binary format of the lists.
 */
import { areEqual } from "../../base/collections.ts";
import { isGlobalStepEnabled, takeGlobalStep } from "./global-steps.ts";
import { applyJointStep, decodeListAction } from "./successors.ts";
import type { Tables } from "./tables.ts";
import {
  entryLength,
  FAULT,
  GATE,
  GATED,
  GLOBAL,
  HEADER,
  JOINT,
  RECORDED,
  SENDS_SHIFT,
  UNFAIR,
} from "../store/entries.ts";
import { kindOf, subjectOf, type Action } from "../../semantics/actions.ts";

/** A packed global state, as one interned id per component, in a buffer that is reused. */
export type StateVector = number[];

export const copyInto = (to: StateVector, from: readonly number[]): void => {
  for (let column = 0; column < from.length; column++) to[column] = from[column]!;
};

export class ListStepper {
  /** The number of enabled actions. */
  count = 0;
  readonly #tables: Tables;
  #state: readonly number[] = [];
  /** For each enabled action, the offset of its entry in the pool of memoised transitions. */
  readonly #entries: number[] = [];
  /**
   * Transitions are memoised in lists, each of which belongs to a column of the packed state. This
   * holds that column for each enabled action: the index of the acting node or, for an action of no
   * single node, the column of the environment.
   */
  readonly #columns: number[] = [];
  /** The offsets of the current state's transition lists in the pool of memoised transitions. */
  readonly #lists: number[] = [];
  readonly #locals: Int32Array;
  readonly #scratch: StateVector = [];
  readonly #jointRules: readonly number[];

  constructor(tables: Tables) {
    this.#tables = tables;
    this.#locals = new Int32Array(tables.cells.length);
    this.#jointRules = tables.instance.joint.map(({ name }) => tables.steps.coverage.rule(name));
  }

  /**
   * Lists the enabled actions of a state, to which the other methods then refer. The state is not
   * copied, so it must not change while its actions are in use.
   */
  list(state: readonly number[]): void {
    const { lists, environment, joint, cells } = this.#tables;
    const nodes = cells.length;
    let count = 0;
    for (let place = 0; place < lists.pool.firsts.length; place++) {
      const start = lists.listAt(place, state);
      const { words } = lists.pool;
      const column = lists.columnOf(place);
      this.#lists[place] = start;
      if (column === nodes)
        for (let node = 0; node < nodes; node++)
          this.#locals[node] = joint.localOf(node, state[node]!);
      for (let at = start + HEADER; at < words[start + 1]!; at += entryLength(words[at]!)) {
        const flags = words[at]!;
        if ((flags & GATED) !== 0 && !environment.isOpen(state[nodes]!, words[at + GATE]!))
          continue;
        if ((flags & JOINT) !== 0 && joint.take(subjectOf(words[at + 3]!), this.#locals) === null)
          continue;
        if ((flags & GLOBAL) !== 0 && !isGlobalStepEnabled(this.#tables, state, words[at + 3]!))
          continue;
        this.#entries[count] = at;
        this.#columns[count++] = column;
      }
    }
    this.#state = state;
    this.count = count;
  }

  /** Empties the list of enabled actions, for a state that must not be expanded. */
  clear(): void {
    this.count = 0;
    this.#lists.length = 0;
  }

  /**
   * Returns the integer that encodes an enabled action's kind, and the message, timer or other
   * object that it acts on (see `actionOf`).
   */
  code(number: number): number {
    return this.#word(number, 3);
  }

  /**
   * Returns the index of the node that takes an action. For an action of no single node, such as a
   * partition or the passing of time, it returns the number of nodes.
   */
  actor(number: number): number {
    return (this.#word(number, 0) & JOINT) === 0
      ? this.#columns[number]!
      : this.#tables.instance.joint[subjectOf(this.code(number))]!.node;
  }

  action(number: number): Action {
    return decodeListAction(
      this.#tables,
      this.#columns[number]!,
      this.code(number),
      this.#word(number, 2),
    );
  }

  /** The messages that an action's rule sends; none if it fires no rule of a single node. */
  sends(number: number): readonly number[] {
    const step = this.#word(number, 2);
    return step < 0 ? [] : this.#tables.steps.sends(step);
  }

  /** The indices of the fault budgets and limits that an action decrements, if any. */
  spends(number: number): readonly number[] | undefined {
    const { environment, instance } = this.#tables;
    if ((this.#word(number, 0) & GATED) !== 0)
      return environment.spendsOf(this.#word(number, GATE));

    // A partition's entry holds the next environment instead of a gate.
    const code = this.code(number);
    const isPartition = kindOf(code) === "partition" || kindOf(code) === "one-way";
    return isPartition ? [instance.partitions[subjectOf(code)]!.budget] : undefined;
  }

  /** The id of the rule that an action fires; -1 if it fires none. */
  rule(number: number): number {
    const step = this.#word(number, 2);
    if (step >= 0) return this.#tables.steps.rule(step);
    const isJoint = (this.#word(number, 0) & JOINT) !== 0;
    return isJoint ? this.#jointRules[subjectOf(this.code(number))]! : -1;
  }

  /**
   * Whether an action is a fault, or is controlled by a traitor. The flag `FAULT` is not enough to
   * tell: ordinary deliveries in a `lossy` network have it too, since they need not happen. Those
   * deliveries also have `UNFAIR`.
   */
  isFault(number: number): boolean {
    return (this.#word(number, 0) & (FAULT | UNFAIR)) === FAULT;
  }

  /** Whether fairness applies to an action, so that a run may not postpone it forever. */
  isRequired(number: number): boolean {
    return (this.#word(number, 0) & (FAULT | UNFAIR)) === 0;
  }

  /**
   * Returns the index of the first enabled action that changes the state and has none of the given
   * flags, such as `FAULT | UNFAIR`; -1 if there is none.
   */
  firstWithout(flags: number): number {
    for (let number = 0; number < this.count; number++)
      if ((this.#word(number, 0) & flags) === 0 && this.changes(number)) return number;
    return -1;
  }

  /** Whether an action changes the state. This can usually be decided without the successor. */
  changes(number: number): boolean {
    const { words } = this.#tables.lists.pool;
    const at = this.#entries[number]!;
    const end = at + entryLength(words[at]!);
    // An action that changes its node's state or inbox certainly changes the global state, unless
    // the node sends to itself: that message could restore the inbox.
    let isCertain = words[at + 1] !== 0;
    for (let send = end - 2 * (words[at]! >>> SENDS_SHIFT); send < end; send += 2)
      if (words[send] === this.#columns[number]) isCertain = false;
    return isCertain || this.apply(number, this.#scratch);
  }

  /** Writes the successor of an action to `next`, and returns whether it differs from the state. */
  apply(number: number, next: StateVector): boolean {
    const { lists, environment, history, sending, cells } = this.#tables;
    const { words } = lists.pool;
    const state = this.#state;
    const nodes = cells.length;
    const at = this.#entries[number]!;
    const flags = words[at]!;

    copyInto(next, state);
    next[this.#columns[number]!]! += words[at + 1]!;
    if ((flags & JOINT) !== 0) applyJointStep(this.#tables, next, subjectOf(words[at + 3]!));
    if ((flags & GLOBAL) !== 0) takeGlobalStep(this.#tables, next, words[at + 3]!);
    if ((flags & GATED) !== 0) next[nodes] = environment.pass(next[nodes]!, words[at + GATE]!);
    if ((flags & RECORDED) !== 0)
      next[nodes + 1] = history.after(state[nodes + 1]!, words[at + 2]!);

    const end = at + entryLength(flags);
    for (let send = end - 2 * (flags >>> SENDS_SHIFT); send < end; send += 2)
      next[words[send]!] = sending.send(words[send + 1]!, next[words[send]!]!);
    return !areEqual(state, next);
  }

  /**
   * In a synchronous model, returns the number of Byzantine lies that the acting node receives in
   * its round. For an asynchronous action, it returns 1 if the action is a fault or is controlled
   * by a traitor, and otherwise 0.
   */
  faultsAndLies(number: number): number {
    const { instance, turns } = this.#tables;
    if (!instance.inRounds) return Number(this.isFault(number));
    const node = this.actor(number);
    return turns.of(instance.nodes[node]!, this.#state[node]!)[number]!.lies;
  }

  /**
   * Adds to the coverage counts the rules that can fire in the current state but have no action of
   * their own: rules without effect, and rules that run as part of a node's synchronous round.
   * A rule whose action changes nothing, such as a joint step, is counted only if it has never fired.
   */
  countStuttering(timesByRule: number[]): void {
    for (let number = 0; number < this.count; number++) {
      const rule = this.rule(number);
      if (rule >= 0 && !timesByRule[rule] && !this.changes(number)) timesByRule[rule] = 1;
    }

    const { words } = this.#tables.lists.pool;
    for (const start of this.#lists)
      for (let at = words[start + 1]! + 1; at < words[start + 3]!; at += 2)
        if (words[at]! >= 0) timesByRule[words[at]!] = (timesByRule[words[at]!] ?? 0) + 1;
  }

  #word(number: number, offset: number): number {
    return this.#tables.lists.pool.words[this.#entries[number]! + offset]!;
  }
}
