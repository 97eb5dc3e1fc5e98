/**
 * Finds a forged message for each branch that traitors can trigger. The engine's transition lists
 * would lose some: they omit forgeries without effect, and keep one of those with the same effect.
 */
import { areEqual, distinctBy } from "../../base/collections.ts";
import { membersOf } from "../../engine/memos/environment.ts";
import { successors } from "../../engine/states/successors.ts";
import { type Tables, traitorsInState } from "../../engine/states/tables.ts";
import type { Node } from "../../model/instance.ts";
import type { CoverTarget } from "../../results/cover-report.ts";
import { type Action, withChoice } from "../../semantics/actions.ts";
import type { CoverTargets } from "./targets.ts";

interface ForgedTarget {
  readonly action: Action;
  readonly step: number;
  readonly targets: readonly CoverTarget[];
}

export class ForgedTargets {
  readonly #tables: Tables;
  readonly #targets: CoverTargets;
  /** Memoises the forgeries for a node, by its local state, the traitors and the environment. */
  readonly #known = new Map<string, readonly ForgedTarget[]>();

  constructor(tables: Tables, targets: CoverTargets) {
    this.#tables = tables;
    this.#targets = targets;
  }

  /** Lists the deliveries of forged messages in a state that cover a wanted target. */
  stepsFrom(before: readonly number[], isWanted: (target: CoverTarget) => boolean) {
    const { instance, cells } = this.#tables;
    if (instance.traitors === 0) return [];

    const forgeries = instance.nodes.flatMap((node) => {
      const table = cells[node.index]!;
      const cell = before[node.index]!;
      if (!table.isUp(cell) || !table.isLoyal(cell)) return [];
      const key = [node.index, table.local(cell), table.coalition(cell), before[cells.length]];
      return this.#known.getOrInsertComputed(key.join(), () => this.#forgeriesFor(node, before));
    });
    return forgeries
      .filter(({ targets }) => targets.some(isWanted))
      .flatMap(({ action, step, targets }) => {
        const columns = this.#after(before, step);
        return columns === null ? [] : [{ action, columns, targets }];
      });
  }

  #forgeriesFor(node: Node, columns: readonly number[]): readonly ForgedTarget[] {
    const { adversary, cells, environment, obsolete, steps } = this.#tables;
    const { index } = node;
    const { known, cut, paused } = environment.value(columns[cells.length]!);
    if (membersOf(paused).includes(index)) return [];

    const traitors = traitorsInState(this.#tables, columns);
    const local = cells[index]!.local(columns[index]!);
    const forgeries = [...traitors]
      .filter((sender) => !membersOf(cut).includes(sender * cells.length + index))
      .flatMap((sender) =>
        node.receives.flatMap(
          (_, tag) => adversary.menuOf(node, tag, { sender, round: 0, traitors, known }).offers,
        ),
      )
      .filter(({ envelope }) => obsolete.filters[index]?.(local, envelope) !== true)
      .flatMap(({ envelope }) =>
        steps.outcomesOnLie(index, local, envelope).map((step) => {
          const delivery: Action = { kind: "deliver", node: index, subject: envelope, said: "lie" };
          const action = withChoice(delivery, steps.choice(step));
          return { action, step, targets: this.#targets.ofAction(action, step) };
        }),
      );
    return distinctBy(forgeries, ({ targets }) => targets[0]!.name);
  }

  /**
   * Returns the state after a forged message is delivered, which is `before` if it has no effect.
   * Otherwise it is taken from a transition of the engine with the same effect; null if there is
   * none.
   */
  #after(before: readonly number[], step: number): readonly number[] | null {
    const { steps } = this.#tables;
    if (steps.after(step) === steps.before(step) && steps.sends(step).length === 0) return before;

    for (const { action, entry, columns } of successors(this.#tables, before))
      if (
        action.said === "lie" &&
        action.leaving === undefined &&
        action.node === steps.node(step) &&
        steps.after(entry.step) === steps.after(step) &&
        areEqual(steps.sends(entry.step), steps.sends(step))
      )
        return columns;
    return null;
  }
}
