/**
 * The transition table of the history variable, filled on demand. It over-approximates all runs,
 * because any recorded step may follow any other.
 */
import { cached } from "../../../base/collections.ts";
import type { Fields } from "../../../base/values.ts";
import { canonicalCopy } from "../../../model/freeze.ts";
import type { Field } from "../../../model/schema/shape.ts";
import { recordBlindly } from "./blind-recording.ts";
import type { GoalContext } from "./goal-context.ts";
import { type HistoryGraph, historyTooLarge } from "./history-conditions.ts";
import type { StepGroup } from "./recorded-steps.ts";

/** These limits count only the values whose successors are explored. */
const [MAX_VALUES, MAX_EDGES] = [2_000, 300_000];

/** Thrown if a recorder may depend on a hidden field. The error's message is the field's name. */
export class HiddenFieldNeeded extends Error {}

export class HistoryTable {
  readonly groups: readonly StepGroup[];
  readonly #context: GoalContext;
  readonly #hidden: readonly Field[];
  /** The initial values of the fields that the graph does not track. */
  readonly #untracked: Fields;
  readonly #values: object[] = [];
  readonly #ids = new Map<string, number>();

  /**
   * @param hidden the fields that recorders may only pass on or `add` to.
   * @param ofFacts the fields that the checker has added, which a model's recorders do not know.
   */
  constructor(
    context: GoalContext,
    groups: readonly StepGroup[],
    hidden: readonly Field[] = [],
    ofFacts: readonly Field[] = [],
  ) {
    [this.#context, this.groups, this.#hidden] = [context, groups, hidden];
    const initial = this.#values[this.#idOf(context.instance.model.history!.initial)] as Fields;
    this.#untracked = Object.fromEntries(
      [...hidden, ...ofFacts].map(({ name }) => [name, initial[name]]),
    );
  }

  /**
   * For each group, the history after its step, or null if the recorder fails. A hidden set holds
   * its initial elements and those that this step adds.
   * @throws HiddenFieldNeeded
   */
  readonly resultsAt = cached((history: object): readonly (object | null)[] => {
    const own = this.#idOf(history);
    const identify = (next: object) => (next === history ? own : this.#idOf(next));
    return this.groups.map(({ record }, at) => {
      if (at % 256 === 0) this.#context.poll();
      const id = recordBlindly(record, history, this.#hidden, identify);
      if (typeof id === "string") throw new HiddenFieldNeeded(id);
      const isDeterministic = id === recordBlindly(record, history, this.#hidden, identify);
      return id === null || !isDeterministic ? null : this.#values[id]!;
    });
  });

  /**
   * @param isFinal is called once for each value; if true, the value gets no successors.
   * @throws NoGoals, HiddenFieldNeeded
   */
  explore(isFinal: (history: object, id: number) => boolean = () => false): HistoryGraph {
    const values: (object | null)[] = [];
    const open = new Set<object>();
    const idOf = cached((history: object | null) => {
      if (history !== null && !isFinal(history, values.length)) open.add(history);
      if (open.size > MAX_VALUES || open.size * this.groups.length > MAX_EDGES)
        throw historyTooLarge();
      return values.push(history) - 1;
    });
    const rowAt = (history: object) =>
      this.resultsAt(history).map((result) => idOf(result && this.#trackedPartOf(result)));

    const next: (readonly number[] | null)[] = [];
    idOf(this.#values[0]!);
    for (const history of values) next.push(history && open.has(history) ? rowAt(history) : null);
    return { values, groups: this.groups, next };
  }

  readonly #trackedPartOf = cached((history: object): object =>
    Object.keys(this.#untracked).length === 0
      ? history
      : this.#values[this.#idOf({ ...history, ...this.#untracked })]!,
  );

  /** @throws OutsideSchema */
  #idOf(history: object): number {
    const codec = this.#context.instance.history!;
    const add = () => this.#values.push(canonicalCopy(codec, history)) - 1;
    return this.#ids.getOrInsertComputed(codec.encode(history).join(), add);
  }
}
