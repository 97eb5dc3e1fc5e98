/**
 * Groups steps into classes that have the same effect on the history variable. The model's update
 * functions (recorders) are pure, so they cannot distinguish two steps of a node that agree in all
 * fields that they have read so far. One call then serves a whole class.
 */
import { FieldClasses, FieldReads } from "../../model/functions/field-reads.ts";
import { ListInterner } from "../../base/memory/list-interner.ts";
import type { Instance } from "../../model/instance.ts";
import type { StepMemo } from "./steps.ts";

export class RecordedClasses {
  readonly before = new FieldReads();
  readonly after = new FieldReads();
  /**
   * Tracks whether the model's functions that update the history variable have ever read their
   * event argument. Fields are not tracked singly: after any read, even of the tag, the whole event
   * is assumed to matter.
   */
  readonly event = new FieldReads();
  readonly reads = [this.before, this.after, this.event];
  readonly #steps: StepMemo;
  readonly #nodes: readonly {
    readonly before: FieldClasses;
    readonly after: FieldClasses;
    /** Whether the node's role has a separate history update function for each type of event. */
    readonly isByEvent: boolean;
  }[];
  readonly #isGroupingOff: boolean;
  readonly #classes = new ListInterner();
  /**
   * For each step, the id of its class (the steps with the same effect on the history variable), or
   * -1 if not computed yet. Cleared when an update of that variable reads a new field, which may
   * split classes.
   */
  #classOfStep: number[] = [];
  #version = 0;

  constructor({ model, nodes, time, scenario }: Instance, steps: StepMemo) {
    // With both time and symmetry, do not let similar steps share one memoised update of the
    // history variable. After the search, the memoised updates are rerun at fractional times, to
    // verify the verdict for dense time. That needs each update under every renaming of the nodes,
    // and sharing would leave some of those out.
    this.#isGroupingOff = time !== null && scenario.symmetric === true;
    this.#steps = steps;
    this.#nodes = nodes.map(({ index, role }) => ({
      before: new FieldClasses(steps.records[index]!, this.before),
      after: new FieldClasses(steps.records[index]!, this.after),
      isByEvent: typeof model.history?.record[role] !== "function",
    }));
  }

  /**
   * A number that grows whenever an update of the history variable reads a field for the first
   * time. Steps that seemed to have the same effect may then differ, so earlier results of
   * `classOf` are invalid.
   */
  get version(): number {
    return this.before.version + this.after.version + Math.min(this.event.version, 1);
  }

  classOf(step: number): number {
    if (this.#version !== this.version) {
      this.#version = this.version;
      this.#classOfStep = [];
    }

    while (this.#classOfStep.length <= step) this.#classOfStep.push(-1);
    if (this.#classOfStep[step]! < 0)
      this.#classOfStep[step] = this.#classes.intern(this.#keyOf(step));
    return this.#classOfStep[step]!;
  }

  #keyOf(step: number): readonly number[] {
    const steps = this.#steps;
    const node = steps.node(step);
    const event = steps.event(step);
    const { before, after, isByEvent } = this.#nodes[node]!;
    const seesEvent = isByEvent || this.event.version > 0;
    const isMessage = (event & 1) === 0;
    // If the update of the history variable reads the event, a step by a timer or request shares
    // its memoised update with no other step. Under symmetry, renaming nodes may turn `ProposeA`
    // into `ProposeB`. Which event it becomes depends on the node's whole state, but steps that
    // share an update agree only in the fields that the update reads.
    if (this.#isGroupingOff || (seesEvent && !isMessage)) return [this.#version, step];
    // The outcomes of a choice may differ in nothing but their labels.
    if (steps.choice(step) !== undefined) return [this.#version, step];

    const states = [before.classOf(steps.before(step)), after.classOf(steps.after(step))];
    return [this.#version, node, seesEvent ? event : -1, ...states];
  }
}
