/**
 * One attempt at a breadth-first search with partial-order reduction; `attempts.ts` restarts it if
 * necessary. One transition of this search may stand for several actions (`urgent-steps.ts`,
 * `deferred-steps.ts`), so this class also expands its paths into paths of the unreduced model.
 */
import type { Platform } from "../../../base/host/host.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import { URGENT_REDUCTIONS } from "../../../results/constants.ts";
import type { Action } from "../../../semantics/actions.ts";
import { isAtStart } from "../../evaluation/property-monitor.ts";
import { CheckingSearch } from "../../search/checking-search.ts";
import { runRequiredPass } from "../../search/graph-passes.ts";
import type { SearchRunOptions, SearchSettings } from "../../search/settings.ts";
import { successors } from "../../states/successors.ts";
import type { Path } from "../../states/path.ts";
import { DeferredSteps } from "../deferral/deferred-steps.ts";
import { ProductMonitor } from "../deferral/product-monitor.ts";
import { verifyTermination } from "../deferral/termination.ts";
import type { Applicability } from "./applicability.ts";
import { type InferenceState, periodicClaimVerifier } from "./inference-state.ts";
import { playActions, withDueDeliveries, withLastSteps } from "./plain-path.ts";
import { UrgentSteps } from "./urgent-steps.ts";

export class ReducedSearch extends CheckingSearch {
  readonly applicability: Applicability;
  readonly probe: InferenceState["probe"];
  readonly #urgent: UrgentSteps | null;
  readonly deferred: DeferredSteps | null;
  readonly #earlierSeconds: number;

  /** @param earlierSeconds the time that abandoned attempts have taken, for progress reports. */
  constructor(
    inferred: InferenceState,
    properties: readonly CheckedProperty[],
    settings: SearchSettings,
    host: Platform,
    earlierSeconds: number,
  ) {
    const { dead, confluent, applicability, recorded } = inferred;
    const { instance, steps } = inferred.tables;
    const hasUrgent = URGENT_REDUCTIONS.some(
      (reduction) => applicability.messages[reduction].size > 0,
    );
    const urgent = hasUrgent ? new UrgentSteps(inferred) : null;
    const deferred = applicability.defers
      ? new DeferredSteps(inferred.tables, properties, recorded)
      : null;
    const tables = { ...inferred.tables, urgent, deferred };

    dead.clear();
    confluent.clear();
    steps.coverage.clear();

    super(
      instance,
      properties,
      settings,
      host,
      [periodicClaimVerifier(inferred)],
      tables,
      deferred?.monitor,
    );
    this.applicability = applicability;
    this.probe = inferred.probe;
    this.#urgent = urgent;
    this.deferred = deferred;
    this.#earlierSeconds = earlierSeconds;
  }

  override get seconds(): number {
    return this.#earlierSeconds + super.seconds;
  }

  override get fullTransitions(): number {
    const { deferred, found, generated } = this;
    return deferred === null ? generated : found.starts.length + deferred.work.transitions;
  }

  /**
   * Completes the check of the liveness properties, if any, by verifying that the explored graph
   * has no cycle. Every run then ends, and the search has already checked the properties wherever a
   * run may end. So they hold if the search was complete.
   * @throws NotReducible if there is a cycle, or if a pass may be vacuous, as when a complete
   * search for P ~> Q found no state with P but without Q. Only a search without partial-order
   * reduction can decide those cases.
   */
  async verifyLiveness(runOptions: SearchRunOptions): Promise<void> {
    const liveness = this.deferred?.monitor.liveness;
    if (liveness === undefined) return;

    const { local, monitor } = this.deferred!;
    const [untriggered] = this.isComplete ? monitor.untriggered : [];
    if (untriggered !== undefined)
      throw new NotReducible("reduce", `${untriggered.name} is never pending`);
    await runRequiredPass(this, runOptions, (isOver) =>
      verifyTermination(this, local, liveness, isOver),
    );
  }

  /**
   * Returns a path of the unreduced model to a stored state, including the steps that the reduction
   * has merged. Messages that the search has dropped, because they can never have an effect, may
   * still be in flight at the path's end.
   */
  override pathTo(row: number): Path {
    return this.#pathOf(row, () => []);
  }

  /**
   * Returns an example run through the stored state `row`. Partial-order reduction may have
   * postponed steps that affect only one node, so that no stored state shows their results. The run
   * continues from `row` with those steps.
   */
  pathBeyond(row: number): Path {
    return this.#pathOf(row, (here) => this.deferred?.farthestFrom(here) ?? []);
  }

  override pathSettling(property: CheckedProperty): Path {
    const settlement = this.monitor.settled.get(property)!;
    const { row } = settlement;
    if (isAtStart(property, settlement)) return this.pathTo(row);

    const path = this.#pathOf(row, (here) => {
      if (this.deferred === null) return [];
      const monitor = new ProductMonitor(this.tables, [property], this.deferred.local);
      monitor.check(this.deferred.local.rootsOf(here, Infinity), Infinity);
      return monitor.stepsToVerdict();
    });
    return withLastSteps(this.tables, path, this.found.starts.at(path.initial)!, property);
  }

  /**
   * Reconstructs a path of the unreduced model to the stored state `row`.
   * @param ending returns actions to append. It gets the state reached, which under symmetry may be
   *   a permutation of the stored state.
   */
  #pathOf(row: number, ending: (here: readonly number[]) => readonly Action[]): Path {
    const { found, tables } = this;
    const [initial = row, ...rest] = found.rowsTo(row);
    const start = found.starts.at(initial)!;

    const actions: Action[] = [];
    let here = start.columns;
    for (const next of rest) {
      const step = this.#stepTo(here, next);
      actions.push(...step.actions);
      here = step.columns;
    }

    const all = withDueDeliveries(tables, start.columns, [...actions, ...ending(here)]);
    return playActions(tables, start, initial, all);
  }

  /**
   * Under partial-order reduction, one transition may stand for several actions. Returns the
   * actions that lead from the state `from` to the stored state `row`, and the state that they
   * reach. With symmetry, that state may be `row` with its nodes permuted.
   */
  #stepTo(from: readonly number[], row: number) {
    const transitions =
      this.deferred?.transitions(from) ??
      Array.from(successors(this.tables, from), (step) => ({ ...step, actions: [step.action] }));
    for (const transition of transitions) {
      const settled = Int32Array.from(transition.columns);
      const urgent = this.#urgent?.settleAndListActions(settled, Int32Array.from(from)) ?? [];
      if (this.found.rowOf([...settled]) === row)
        return { actions: [...transition.actions, ...urgent], columns: [...settled] };
    }

    // No transition leads to the path's next state. This can happen after a search has stopped at a
    // limit, before verifying which steps are independent. The reduction may then choose different
    // steps in a stored state and in its symmetric copy on this path.
    throw new NotReducible("reduce", "a path of the reduced search could not be reconstructed");
  }
}
