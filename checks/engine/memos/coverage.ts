/**
 * Action coverage: how often each kind of action was taken at each node, and how often each rule
 * fired. It is computed from how many states used each memoised transition list or passed each
 * guard.
 */
import type { Instance } from "../../model/instance.ts";
import { isBeforeMessageHook } from "../../model/instance/before-message.ts";
import {
  ALL_KINDS,
  kindIndexOf,
  kindOf,
  subjectOf,
  type EncodedKind,
} from "../../semantics/actions.ts";
import {
  COUNTER,
  ENTRIES_END,
  ENTRY_ACTION,
  ENTRY_STEP,
  entryLength,
  GATE_COUNTER,
  GATED,
  HEADER,
  LIST_NODE,
  NEXT_LIST,
} from "../store/entries.ts";
import type { ListPool } from "../store/list-pool.ts";
import type { Observer } from "./observer.ts";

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

export class CoverageCounts implements Observer {
  readonly #names: string[] = [];
  readonly #ruleIds = new Map<string, number>();
  readonly #times: number[] = [];
  readonly #firstRows: number[] = [];
  readonly #declined: number[] = [];
  /**
   * The outcomes of rules that choose, by id. An outcome is counted like a rule of its own, named
   * `payments.Charge:declined`, and each of its counts also goes to its rule.
   */
  readonly #outcomes: ({ readonly rule: number; readonly label: string } | undefined)[] = [];
  /** How often each node has taken each kind of action, indexed by node and by `kindIndexOf`. */
  readonly #actionCounts: readonly Float64Array[];
  readonly #jointRuleIds: readonly number[];

  constructor({ model, nodes, joint }: Instance) {
    for (const [role, table] of Object.entries(model.rules))
      for (const tag of Object.keys(table))
        if (!isBeforeMessageHook(model.vocabulary.roles[role]!, tag)) this.rule(`${role}.${tag}`);
    for (const name of Object.keys(model.joint ?? {})) this.rule(`joint.${name}`);
    this.#actionCounts = [...nodes, null].map(() => new Float64Array(ALL_KINDS.length));
    this.#jointRuleIds = joint.map(({ name }) => this.rule(name));
  }

  /** Interns a rule name, and returns its id. */
  rule(name: string): number {
    const known = this.#ruleIds.get(name);
    if (known !== undefined) return known;

    this.#ruleIds.set(name, this.#names.length);
    this.#times.push(0);
    this.#firstRows.push(Infinity);
    this.#declined.push(0);
    this.#outcomes.push(undefined);
    return this.#names.push(name) - 1;
  }

  /** Interns an outcome of a rule, and returns an id that counts for both. */
  outcome(rule: number, label: string): number {
    const id = this.rule(`${this.#names[rule]}:${label}`);
    this.#outcomes[id] ??= { rule, label };
    return id;
  }

  /** Returns how often each outcome of a rule was taken, sorted by label; none if never enabled. */
  outcomesOf(rule: string): readonly { readonly outcome: string; readonly times: number }[] {
    const id = this.#ruleIds.get(rule);
    return this.#outcomes
      .flatMap((outcome, at) =>
        outcome !== undefined && outcome.rule === id && this.#firstRows[at]! < Infinity
          ? [{ outcome: outcome.label, times: this.#times[at]! }]
          : [],
      )
      .toSorted((a, b) => (a.outcome < b.outcome ? -1 : 1));
  }

  /** Records that a rule is enabled in an expanded state, and that its budget allows it. */
  markEnabled(rule: number, row: number): void {
    if (row >= this.#firstRows[rule]!) return;
    this.#firstRows[rule] = row;
    const outcome = this.#outcomes[rule];
    if (outcome !== undefined) this.markEnabled(outcome.rule, row);
  }

  /**
   * Counts a rule that partial-order reduction has fired at once, as part of another transition
   * from the state `row`. The normal coverage counters miss such firings.
   */
  countUrgentFiring(rule: number, row: number): void {
    this.markEnabled(rule, row);
    this.#times[rule]!++;
  }

  /** Resets the counts, before a search is repeated on the same memos. */
  clear(): void {
    this.#times.fill(0);
    for (const actionCounts of this.#actionCounts) actionCounts.fill(0);
  }

  /** Restores the counts of rules and of kinds of action from a checkpoint. */
  restore(
    rules: readonly RuleCoverage[],
    kinds: readonly Iterable<readonly [EncodedKind, number]>[],
  ): void {
    for (const { rule, times, first, declined } of rules) {
      const at = this.rule(rule);
      this.#times[at] = times;
      this.#firstRows[at] = first;
      this.#declined[at] = declined;
    }

    for (const [node, actionCounts] of this.#actionCounts.entries())
      for (const [kind, times] of kinds[node]!) actionCounts[ALL_KINDS.indexOf(kind)] = times;
  }

  /** Records that a joint (multi-node) step is enabled in an expanded state. */
  markJointEnabled(step: number, row: number): void {
    this.markEnabled(this.#jointRuleIds[step]!, row);
  }

  countRejection(rule: number, times = 1): void {
    this.#declined[rule]! += times;
  }

  /**
   * Marks as never enabled the rules that were first enabled at state index `row` or later. Called
   * when a limit stops the search at that state.
   */
  retracted(row: number): void {
    this.#firstRows.forEach((first, rule) => {
      if (first >= row) this.#firstRows[rule] = Infinity;
    });
  }

  /** Action counts by kind, for each node; the last entry counts actions that belong to no node. */
  get kinds(): readonly ReadonlyMap<EncodedKind, number>[] {
    return this.#actionCounts.map((actionCounts) => {
      const kinds = new Map<EncodedKind, number>(
        ALL_KINDS.map((kind, at) => [kind, actionCounts[at]!]),
      );
      // A timeout that a traitor has induced is reported as an ordinary timer.
      kinds.set("timer", kinds.get("timer")! + kinds.get("induced")!);
      kinds.delete("induced");
      return new Map([...kinds].filter(([, times]) => times !== 0));
    });
  }

  get rules(): readonly RuleCoverage[] {
    return this.#names.map((rule, at) => ({
      rule,
      times: this.#times[at]!,
      first: this.#firstRows[at]!,
      declined: this.#declined[at]!,
    }));
  }

  /**
   * Converts the search's raw counters to counts per rule and kind of action. The search only
   * counts how often it uses each memoised list of a node's transitions, and how often each guard
   * in the list passes. So 5 uses of a list add 5 to each of its unguarded transitions. Lists that
   * are still being built are skipped.
   */
  add({ words, complete }: ListPool, counts: Int32Array, ruleOf: (step: number) => number): void {
    for (let start = 0; start < complete; start = words[start + NEXT_LIST]!) {
      const uses = counts[words[start + COUNTER]!]!;
      const end = words[start + ENTRIES_END]!;
      const node = words[start + LIST_NODE]!;
      for (let at = start + HEADER; at < end; at += entryLength(words[at]!)) {
        const times = (words[at]! & GATED) === 0 ? uses : counts[words[at + GATE_COUNTER]!]!;
        if (times === 0) continue;
        const step = words[at + ENTRY_STEP]!;
        const action = words[at + ENTRY_ACTION]!;
        this.count(node, action, step < 0 ? this.#jointRule(action) : ruleOf(step), times);
      }

      if (uses === 0) continue;
      // Actions that leave the state unchanged also count for coverage. They are stored after the
      // list's transitions, as pairs (action, rule).
      for (let at = end; at < words[start + NEXT_LIST]!; at += 2)
        this.count(node, words[at]!, words[at + 1]!, uses);
    }
  }

  #jointRule(action: number): number {
    return kindOf(action) === "joint" ? this.#jointRuleIds[subjectOf(action)]! : -1;
  }

  /** Adds `times` to the counts of an action's kind and of a rule. Pass -1 to skip either. */
  count(node: number, action: number, rule: number, times: number): void {
    const outcome = rule >= 0 ? this.#outcomes[rule] : undefined;
    if (outcome !== undefined) this.#times[outcome.rule]! += times;
    if (rule >= 0) this.#times[rule]! += times;
    if (action >= 0) this.#actionCounts[node]![kindIndexOf(action)]! += times;
  }
}
