/**
 * Finds the steps that cannot change the history variable, whatever its value. Such steps need no
 * memo entry for each value.
 *
 * The model's update function (the recorder) is called with the step's real states, but with
 * stand-ins for the history and the event that throw on any use. If it returns the stand-in
 * untouched, it would return any value untouched. For example, a recorder that begins with
 * `if (before.decision === after.decision) return history` ignores most steps.
 */
import { cached } from "../../base/collections.ts";
import { FieldMemo } from "../../model/functions/field-memo.ts";
import type { Records } from "../../model/functions/field-reads.ts";
import { orNull } from "../../base/values.ts";
import { callModel } from "../../model/apply.ts";
import { StandIns } from "../../model/functions/stand-ins.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { bindRecorder, roleRecorderOf } from "../../model/recorders.ts";
import { holdsNode } from "../../model/schema/map-leaves.ts";
import { bareShapes } from "../../model/schema/members.ts";
import { type Shape, structFields } from "../../model/schema/shape.ts";
import type { StepMemo } from "./steps.ts";

export class IgnoredSteps {
  readonly #instance: Instance;
  readonly #steps: StepMemo;
  /**
   * For each node, memoises whether a step from one local state to another leaves the history
   * variable unchanged, whatever its value. Null if this cannot be tested for the node.
   */
  readonly #memos: (FieldMemo<boolean> | null)[] = [];
  readonly #isIgnored: (boolean | undefined)[] = [];
  readonly #standIns = new StandIns();

  /**
   * Prepares to detect steps that never change the history variable. Symmetric nodes share their
   * results.
   * @param stateBefore decodes a node's state before a step. It must share no cached object with
   * `steps`, or a model's `before.log === after.log` would depend on the cache.
   */
  constructor(instance: Instance, steps: StepMemo, stateBefore: StepMemo["state"]) {
    const { nodes, scenario } = instance;
    this.#instance = instance;
    this.#steps = steps;

    // Each node numbers its local states separately, but symmetric nodes share one memo. So the
    // memo's keys include the node: `localStateId * nodes.length + node`.
    const recordsFrom = (state: StepMemo["state"]): Records => ({
      value: (id) => state(id % nodes.length, Math.floor(id / nodes.length)),
      field: (name) => {
        const numbers = steps.records.map(({ field }) => field(name));
        return (id) => numbers[id % nodes.length]!(Math.floor(id / nodes.length));
      },
    });
    const earlier = recordsFrom(stateBefore);
    const later = recordsFrom(steps.state.bind(steps));

    const groups = Map.groupBy(nodes, ({ role, id }) => (scenario.symmetric === true ? role : id));
    for (const group of groups.values()) {
      const ignores = this.#createIgnoreTest(group);
      const memo = ignores && new FieldMemo(earlier, later, ignores);
      for (const { index } of group) this.#memos[index] = memo;
    }
  }

  has(step: number): boolean {
    while (this.#isIgnored.length <= step) this.#isIgnored.push(undefined);
    return (this.#isIgnored[step] ??= this.#derive(step));
  }

  #derive(step: number): boolean {
    const steps = this.#steps;
    const idOf = (local: number): number => local * this.#memos.length + steps.node(step);
    const memo = this.#memos[steps.node(step)];
    return memo?.result(idOf(steps.before(step)), idOf(steps.after(step))) ?? false;
  }

  /**
   * Returns a test of whether a step from `before` to `after` never changes the history variable;
   * null if the model allows no such test. The test calls the model's update function with a dummy
   * history that throws when used, and passes if the dummy comes back untouched.
   *
   * Under symmetry reduction, the answer must also hold with the nodes renamed. So the test lets
   * each node of `group` take the step, and fails if the function reads a field that holds node
   * ids.
   */
  #createIgnoreTest(group: readonly Node[]): ((before: object, after: object) => boolean) | null {
    const { model, scenario, time, history } = this.#instance;
    const [first] = group as readonly [Node];
    const recorder = roleRecorderOf(model, first);
    // A timed model must memoise every update of the history variable, even one that changes
    // nothing. The search uses whole time units, and a later check reruns the memoised updates at
    // fractional times.
    if (recorder === null || history?.shape.kind !== "struct" || time !== null) return null;

    const mayRead = cached(
      (name: string) => scenario.symmetric !== true || !fieldHoldsNode(first.shape, name),
    );
    const place = { rule: `history.${first.role}` };

    return (earlier, later) => {
      const { uses, abort } = this.#standIns;
      return group.every((node) => {
        const past = this.#opaqueHistory(history.shape);
        const event = this.#standIns.create(false);
        const before = this.#standIns.restrict(earlier, mayRead);
        const after = this.#standIns.restrict(later, mayRead);
        const record = bindRecorder(recorder, { node, tag: "", event, before, after }, abort);
        const next = orNull(() => callModel(() => record(past), place));
        return next === past && this.#standIns.uses === uses;
      });
    };
  }

  /**
   * Returns a dummy history variable, to test whether an update depends on the real value. A field
   * that holds a collection or record yields another dummy: `history.log` works, but
   * `history.log.length` throws. Any other use throws too.
   */
  #opaqueHistory(record: Shape): object {
    const fields = structFields(record).flatMap(({ name, shape, optional }) =>
      !optional && ["list", "set", "map", "struct"].includes(shape.kind)
        ? [[name, this.#standIns.create(shape.kind === "list")] as const]
        : [],
    );
    const history = Object.fromEntries(fields);
    return this.#standIns.restrict(history, (name) => Object.hasOwn(history, name));
  }
}

const fieldHoldsNode = (state: Shape, name: string): boolean =>
  bareShapes(state).some((member) =>
    member.kind === "struct"
      ? member.fields.some((field) => field.name === name && holdsNode(field.shape))
      : holdsNode(member),
  );
