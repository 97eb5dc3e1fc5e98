/**
 * Finds the timers and joint steps that only a used-up limit disables. A run that stays where there
 * are any says nothing about a liveness property.
 */
import { InvalidModel } from "../../base/errors.ts";
import { actionOf, kindOf, subjectOf, type Action } from "../../semantics/actions.ts";
import { entriesOf, type ReadEntry } from "../store/entries.ts";
import { attempt } from "../transitions/offers.ts";
import { afterEntry, sendsOf } from "../states/path.ts";
import { isSame } from "../states/quiescence.ts";
import type { Tables } from "../states/tables.ts";
import { NONE } from "../../semantics/network/events.ts";

export class Limited {
  readonly #tables: Tables;
  /** The limits of fair timers and joint steps. */
  readonly #pools: ReadonlySet<number>;
  /** For each environment, whether one of the limits is used up. */
  readonly #isSpent: boolean[] = [];
  readonly #mayLose: boolean;

  /** @param mayLose whether the runs in question may lose what a step beyond its limit sends. */
  constructor(tables: Tables, mayLose: boolean) {
    this.#tables = tables;
    this.#mayLose = mayLose;
    const { nodes, joint } = tables.instance;
    const inputs = nodes.flatMap(({ index, inputs }) =>
      inputs.map(({ kind }, subject): Action => ({ kind, node: index, subject })),
    );
    const steps = joint.map(({ node }, subject): Action => ({ kind: "joint", node, subject }));
    const pools = [...inputs, ...steps].map((action) => tables.fairness.limitOf(action));
    this.#pools = new Set(pools.filter((pool) => pool >= 0));
  }

  /** The actions that would change a state, if more were left of a limit. */
  in(columns: readonly number[]): readonly Action[] {
    const around = columns[this.#tables.cells.length]!;
    this.#isSpent[around] ??= this.#tables.environment
      .value(around)
      .left.some((amount, pool) => amount === 0 && this.#pools.has(pool));
    return this.#isSpent[around] ? [...this.#timers(columns), ...this.#jointSteps(columns)] : [];
  }

  /** The fairness classes that these actions would enable. */
  classes(columns: readonly number[]): readonly string[] {
    return this.in(columns).flatMap((action) => this.#tables.fairness.classesOf(action));
  }

  /** The tags whose limits disable an action in a state. */
  tags(columns: readonly number[]): readonly string[] {
    const { instance, fairness } = this.#tables;
    const pools = new Set(this.in(columns).map((action) => fairness.limitOf(action)));
    return [...pools].map((pool) => instance.budgets.pools[pool]!.excuse);
  }

  *#timers(columns: readonly number[]): Generator<Action> {
    const { cells, lists, environment } = this.#tables;
    for (const node of cells.keys())
      for (const entry of entriesOf(lists.pool.words, lists.listAt(node, columns))) {
        if (kindOf(entry.action) !== "timer" || entry.gate === null) continue;
        if (!environment.isShutBy(columns[cells.length]!, entry.gate, this.#pools)) continue;
        // An entry without a step stands for a rule that fails.
        if (entry.step === NONE || this.#changes(columns, node, entry))
          yield { kind: "timer", node, subject: subjectOf(entry.action) };
      }
  }

  /** Joint steps beyond their limit are in no list. */
  *#jointSteps(columns: readonly number[]): Generator<Action> {
    const { cells, environment, instance } = this.#tables;
    const around = cells.length;
    for (const [subject, { node, links, budget }] of instance.joint.entries()) {
      const gate = environment.gate({ open: links, ...(budget >= 0 && { spends: [budget] }) });
      if (!environment.isShutBy(columns[around]!, gate, this.#pools)) continue;
      if (this.#changes(columns, around, { ...JOINT_ENTRY, action: actionOf("joint", subject) }))
        yield { kind: "joint", node, subject };
    }
  }

  /**
   * Whether an action would change anything but what is left of a limit. One that would leave the
   * schema does: schemas often have room for just as many steps as the limit allows.
   */
  #changes(columns: readonly number[], place: number, entry: ReadEntry): boolean {
    const tables = this.#tables;
    const changes = attempt(() => {
      const isLost =
        this.#mayLose && sendsOf(tables, columns, entry).every(tables.fairness.isRepeatable);
      const after = afterEntry(tables, columns, place, { ...entry, gate: null });
      if (after === null) return false;
      return isLost
        ? !isSame(this.#withoutInboxes(columns), this.#withoutInboxes(after))
        : !isSame(columns, after);
    });
    return changes instanceof InvalidModel || changes;
  }

  #withoutInboxes(columns: readonly number[]): readonly number[] {
    return columns.map((id, column) => this.#tables.cells[column]?.standing(id) ?? id);
  }
}

const JOINT_ENTRY = {
  at: 0,
  delta: 0,
  step: NONE,
  gate: null,
  isRecorded: false,
  isJoint: true,
  sends: [],
};
