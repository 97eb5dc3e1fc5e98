/**
 * Shares the result of a rule among all states that differ only in sets and maps which the rule
 * overwrites unread. A leader has thousands of such states, and steps down from all to the same
 * state.
 *
 * Tracking reads of fields cannot show this, since `{ ...node, votes: empty }` reads them all. So
 * the rule is run once more, on stand-ins that throw when they are used.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { growArray } from "../../../base/memory/capacity.ts";
import { FieldClasses, FieldReads } from "../../../model/functions/field-reads.ts";
import { PairMap } from "../../../base/memory/pair-map.ts";
import { withoutStackTraces } from "../../../base/errors.ts";
import { orNull } from "../../../base/values.ts";
import { StandIns } from "../../../model/functions/stand-ins.ts";
import type { Node } from "../../../model/instance.ts";
import type { Shape } from "../../../model/schema/shape.ts";
import type { StepMemo } from "../../memos/steps.ts";

/**
 * The rule is run on stand-ins once this many states that differ only in sets and maps have handled
 * an event. Most such classes of states are too small to be worth the extra call.
 */
const CALLS_BEFORE_TRIAL = 3;

export class OverwritingCalls<Result> {
  /** States are in one class if they differ only in fields that always hold a set or a map. */
  readonly #classes: FieldClasses;
  readonly #hidden: string[] = [];
  /** The number of calls for each class and event. */
  readonly #calls = new PairMap();
  /** The shared results, with a row for each class and a column for each event that has any. */
  readonly #results: (Result[] | undefined)[] = [];
  #columns = new Int32Array(0);
  #columnCount = 0;
  readonly #stateOf: (local: number) => object;

  constructor({ index, shape }: Node, { records }: StepMemo) {
    const compared = new FieldReads();
    if (shape.kind !== "struct") compared.noteWhole();
    else
      for (const field of shape.fields)
        if (field.optional || !isCollection(field.shape)) compared.note(field.name);
        else this.#hidden.push(field.name);
    this.#classes = new FieldClasses(records[index]!, compared);
    this.#stateOf = records[index]!.value;
  }

  get(local: number, event: number): Result | undefined {
    const column = this.#columns[event] ?? -1;
    return column < 0 ? undefined : this.#results[this.#classes.classOf(local)]?.[column];
  }

  /**
   * Counts a call that missed the cache. At `CALLS_BEFORE_TRIAL` calls, the result is cached for
   * the state's whole class if the rule gives the same result without using the stand-ins.
   * @param run repeats the call on another state, and encodes all that the rule returns.
   */
  note(local: number, event: number, result: Result, run: (state: object) => Result): void {
    const group = this.#classes.classOf(local);
    const calls = Math.max(0, this.#calls.get(group, event)) + 1;
    this.#calls.set(group, event, calls);
    if (calls !== CALLS_BEFORE_TRIAL) return;

    // A memoised helper could hide its use of a stand-in that it has seen before.
    const standIns = new StandIns();
    const hidden = Object.fromEntries(this.#hidden.map((name) => [name, standIns.create(false)]));
    const state = Object.freeze({ ...this.#stateOf(local), ...hidden });
    const repeated = withoutStackTraces(() => orNull(() => run(state)));
    if (standIns.uses > 0 || !equal(result, repeated)) return;
    if (event >= this.#columns.length) this.#columns = growArray(this.#columns, event + 1, -1);
    if (this.#columns[event] === -1) this.#columns[event] = this.#columnCount++;
    (this.#results[group] ??= [])[this.#columns[event]!] = result;
  }
}

/** Whether a field is a `Set` or a `Map`. Only these get stand-ins. */
const isCollection = (shape: Shape): boolean =>
  shape.kind === "set" || (shape.kind === "map" && !shape.record);
