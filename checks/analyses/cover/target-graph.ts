/**
 * The state graph of a search, with the targets of each step. Unlike `successors`, it includes the
 * steps that change nothing, such as the repeated delivery of a message that a `set` network keeps.
 */
import { areEqual } from "../../base/collections.ts";
import type { Pacer } from "../../base/pacer.ts";
import type { Search } from "../../engine/search/search.ts";
import { afterEntry, decodeListAction, sendsOf } from "../../engine/states/successors.ts";
import { type DecodedEntry, listEntries, listNoOps } from "../../engine/store/entries.ts";
import type { CoverTarget } from "../../results/cover-report.ts";
import type { Stop } from "../../results/report.ts";
import { actsOnMessage } from "../../results/constants.ts";
import type { Action } from "../../semantics/actions.ts";
import { inputEvent, messageEvent, NONE } from "../../semantics/network/events.ts";
import { ForgedTargets } from "./forged-targets.ts";
import { CoverTargets } from "./targets.ts";

/** An enabled action, the state vector after it, and the targets that it covers. */
export interface TargetStep {
  readonly action: Action;
  readonly columns: readonly number[];
  readonly targets: readonly CoverTarget[];
}

/** The first step in BFS order that covers a target, and the state in which it is taken. */
export interface FirstCover {
  readonly row: number;
  readonly step: TargetStep;
}

/** An action of a memoised list, which the rest of a global state may still disable. */
interface Candidate {
  readonly action: Action;
  /** The action's effect; null if it has none. */
  readonly entry: DecodedEntry | null;
  /** Null for a joint step, whose targets depend on the states of all its nodes. */
  readonly targets: readonly CoverTarget[] | null;
}

export class TargetGraph {
  readonly search: Search;
  readonly #targets: CoverTargets;
  readonly #forged: ForgedTargets;
  /** Memoises the targets of an action by its node, code and step. */
  readonly #known = new Map<string, readonly CoverTarget[]>();

  constructor(search: Search) {
    this.search = search;
    this.#targets = new CoverTargets(search.tables, search.found.starts);
    this.#forged = new ForgedTargets(search.tables, this.#targets);
  }

  /** Finds every target of the expanded states, or of as many as the limits of `pacer` allow. */
  async findTargets(pacer: Pacer) {
    const { found, tables } = this.search;
    const firsts = new Map<CoverTarget, FirstCover>();
    // For each place, the keys of the lists that cannot show a new target in any state.
    const exhausted = Array.from(tables.lists.pool.firsts, () => new Set<number>());
    let stopped: Stop["stopped"] = null;
    let states = 0;

    for (let row = 0; row < found.expanded && stopped === null; row++) {
      if (found.isOutside(row)) continue;
      const columns = found.columns(row);
      for (const [place, keys] of exhausted.entries()) {
        const key = tables.lists.keyAt(place, columns);
        if (keys.has(key)) continue;

        const open = this.#candidatesAt(place, columns).filter(
          ({ targets }) => targets?.some((target) => !firsts.has(target)) ?? true,
        );
        if (open.length === 0) keys.add(key);
        for (const step of this.#enabledAmong(open, place, columns))
          for (const target of step.targets)
            firsts.getOrInsertComputed(target, () => ({ row, step }));
      }
      for (const step of this.#forged.stepsFrom(columns, (target) => !firsts.has(target)))
        for (const target of step.targets)
          firsts.getOrInsertComputed(target, () => ({ row, step }));
      states++;
      if (pacer.pollSliceEnd()) stopped = await pacer.pause();
    }
    return { firsts, states, stopped };
  }

  /**
   * Lists the steps of a state; none if the search has not expanded it.
   * @param wanted a forgery that the search has omitted is listed only if it covers one of these.
   */
  stepsFrom(columns: readonly number[], wanted?: ReadonlySet<CoverTarget>): readonly TargetStep[] {
    const { found, tables } = this.search;
    const row = found.rowOf(columns);
    if (row < 0 || row >= found.expanded || found.isOutside(row)) return [];
    const listed = Array.from(tables.lists.pool.firsts, (_, place) =>
      this.#enabledAmong(this.#candidatesAt(place, columns), place, columns),
    ).flat();
    if (wanted === undefined) return listed;
    return [...listed, ...this.#forged.stepsFrom(columns, (target) => wanted.has(target))];
  }

  /** Returns the steps of a shortest path from an initial state to the state `row`. */
  stepsTo(row: number): readonly TargetStep[] {
    const { found } = this.search;
    const states = found.rowsTo(row).map((at) => found.columns(at));
    return states
      .slice(1)
      .map((next, at) => this.stepsFrom(states[at]!).find((step) => areEqual(step.columns, next))!);
  }

  #candidatesAt(place: number, columns: readonly number[]): readonly Candidate[] {
    const { tables } = this.search;
    const column = tables.lists.columnOf(place);
    const start = tables.lists.listAt(place, columns);
    const { words } = tables.lists.pool;
    const candidateOf = (code: number, step: number, entry: DecodedEntry | null): Candidate => {
      const action = decodeListAction(tables, column, code, step);
      if (action.kind === "joint") return { action, entry, targets: null };
      const key = `${column} ${code} ${step}`;
      const targets = this.#known.getOrInsertComputed(key, () =>
        this.#targets.ofAction(action, step),
      );
      return { action, entry, targets };
    };

    return [
      ...Array.from(listEntries(words, start), (entry) =>
        candidateOf(entry.action, entry.step, entry),
      ),
      ...listNoOps(words, start).map(({ action, rule }) =>
        candidateOf(action, this.#stepOfNoOp(column, columns[column]!, action, rule), null),
      ),
    ];
  }

  /**
   * Looks up the step of an action that has no effect. For such an action, a transition list stores
   * only the id of its coverage counter.
   */
  #stepOfNoOp(node: number, cell: number, code: number, counter: number): number {
    if (counter === NONE) return NONE;
    const { steps, cells, midSteps } = this.search.tables;
    const { kind, subject } = midSteps.read(node, code);
    const event = actsOnMessage(kind) ? messageEvent(subject) : inputEvent(subject);
    const outcomes = steps.outcomes(node, cells[node]!.local(cell), event);
    return outcomes.find((step) => steps.counter(step) === counter)!;
  }

  #enabledAmong(
    candidates: readonly Candidate[],
    place: number,
    before: readonly number[],
  ): readonly TargetStep[] {
    const { tables } = this.search;
    const column = tables.lists.columnOf(place);
    return candidates.flatMap(({ action, entry, targets }) => {
      const columns = entry === null ? before : afterEntry(tables, before, column, entry);
      if (columns === null) return [];
      if (targets !== null) return [{ action, columns, targets }];

      const changes = tables.instance.joint[action.subject]!.nodes.map((node) => ({
        node,
        before: tables.cells[node]!.local(before[node]!),
        after: tables.cells[node]!.local(columns[node]!),
      }));
      const sends = sendsOf(tables, before, entry!);
      return [{ action, columns, targets: this.#targets.ofJointStep(action, changes, sends) }];
    });
  }
}
