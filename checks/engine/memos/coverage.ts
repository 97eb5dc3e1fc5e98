/**
 * Action coverage: how often each kind of action was taken at each node, and how often each rule
 * fired. It is computed from how many states used each memoised transition list or passed each
 * guard.
 */
import { isPreceding } from "../../model/before-message.ts";
import type { Instance } from "../../model/instance.ts";
import { kindOf, subjectOf, type Kind } from "../../semantics/actions.ts";
import { COUNTER, entriesOf, GATE_COUNTER } from "../store/entries.ts";
import type { Observer } from "./observer.ts";
import type { ListPool } from "../store/list-pool.ts";

export interface RuleCoverage {
  /** The rule's name: role and event (`server.Vote`), or `joint.Name` for a multi-node step. */
  readonly rule: string;
  /** The number of transitions in which the rule fired. */
  readonly times: number;
  /** The index of the first state in which the rule was enabled, or `Infinity`. */
  readonly first: number;
  /** The number of distinct (local state, event) pairs for which the rule was disabled. */
  readonly declined: number;
}

export class Coverage implements Observer {
  readonly #names: string[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #times: number[] = [];
  readonly #first: number[] = [];
  readonly #declined: number[] = [];
  /** Action counts by kind, for each node; the last entry counts actions that belong to no node. */
  readonly kinds: readonly Map<Kind, number>[];
  readonly #joint: readonly number[];

  constructor({ model, nodes, joint }: Instance) {
    for (const [role, table] of Object.entries(model.rules))
      for (const tag of Object.keys(table))
        if (!isPreceding(model.vocabulary.roles[role]!, tag)) this.rule(`${role}.${tag}`);
    for (const name of Object.keys(model.joint ?? {})) this.rule(`joint.${name}`);
    this.kinds = Array.from({ length: nodes.length + 1 }, () => new Map<Kind, number>());
    this.#joint = joint.map(({ name }) => this.rule(name));
  }

  /** Interns a rule name, and returns its id. */
  rule(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    this.#numbers.set(name, this.#names.length);
    this.#times.push(0);
    this.#first.push(Infinity);
    this.#declined.push(0);
    return this.#names.push(name) - 1;
  }

  /** Records that a rule is enabled in an expanded state, and that its budget allows it. */
  fires(rule: number, row: number): void {
    if (row < this.#first[rule]!) this.#first[rule] = row;
  }

  /** Records that a joint (multi-node) step is enabled in an expanded state. */
  firesJointly(step: number, row: number): void {
    this.fires(this.#joint[step]!, row);
  }

  declines(rule: number): void {
    this.#declined[rule]!++;
  }

  /**
   * Marks as never enabled the rules that were first enabled at state index `row` or later. Called
   * when a limit stops the search at that state.
   */
  retracted(row: number): void {
    this.#first.forEach((first, rule) => {
      if (first >= row) this.#first[rule] = Infinity;
    });
  }

  get rules(): readonly RuleCoverage[] {
    return this.#names.map((rule, at) => ({
      rule,
      times: this.#times[at]!,
      first: this.#first[at]!,
      declined: this.#declined[at]!,
    }));
  }

  /**
   * Updates action and rule coverage from the number of states that used each fully built, memoised
   * list of transitions.
   */
  add({ words, complete }: ListPool, counts: Int32Array, ruleOf: (step: number) => number): void {
    const countAt = (place: number): number => counts[words[place]!]!;
    for (let start = 0; start < complete; start = words[start + 3]!) {
      const uses = countAt(start + COUNTER);
      const kinds = this.kinds[words[start + 4]!]!;
      for (const { at, action, step, gate } of entriesOf(words, start)) {
        const times = gate === null ? uses : countAt(at + GATE_COUNTER);
        if (times === 0) continue;
        this.#count(kinds, action, step < 0 ? this.#jointRule(action) : ruleOf(step), times);
      }
      if (uses === 0) continue;
      for (let at = words[start + 1]!; at < words[start + 3]!; at += 2)
        this.#count(kinds, words[at]!, words[at + 1]!, uses);
    }
  }

  #jointRule(action: number): number {
    return kindOf(action) === "joint" ? this.#joint[subjectOf(action)]! : -1;
  }

  #count(kinds: Map<Kind, number>, action: number, rule: number, times: number): void {
    if (rule >= 0) this.#times[rule]! += times;
    if (action < 0) return;
    const kind = kindOf(action) === "induced" ? "timer" : kindOf(action);
    kinds.set(kind, (kinds.get(kind) ?? 0) + times);
  }
}
