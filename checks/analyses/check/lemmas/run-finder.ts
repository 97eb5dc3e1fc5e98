/**
 * Finds real runs for the method `lemmas`, whose graphs can only show that a run does not exist.
 * Every step is a step of the whole scenario, with its limits and its network. A proposal of the
 * prover only selects among the steps, so a wrong proposal finds nothing. The searches are
 * generators, which yield wherever the caller may pause.
 */
import { Random } from "../../../base/random.ts";
import { PropertyChecker } from "../../../engine/evaluation/property-checker.ts";
import { StateChecker } from "../../../engine/evaluation/state-checker.ts";
import { charge, RULE_COST } from "../../../engine/memos/work-meter.ts";
import { ListStepper } from "../../../engine/states/list-stepper.ts";
import { type NumberedAction, type Path, pathFrom } from "../../../engine/states/path.ts";
import { distinctStarts, type Starts } from "../../../engine/states/start-table.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { kindIndexOf } from "../../../semantics/actions.ts";
import { type Waypoint, waypointAfter } from "./waypoints.ts";

/** The traitors and the messages of a run that the prover could not refute. */
export interface ProposedRun {
  readonly traitors: ReadonlySet<number>;
  readonly hasMessage: (envelope: number) => boolean;
  /** By a node's index, its first waypoint; null if the node may take any step. */
  readonly waypoints: readonly (Waypoint | null)[];
  /** Waypoints use the ids of the local graphs. These functions translate a real run's ids to them. */
  readonly messageInGraphs: (envelope: number) => number;
  readonly stateInGraphs: (node: number, local: number) => number;
}

/**
 * A run's last state, linked to its predecessor. `number` is the index of the action that led here
 * or, if `before` is null, of the initial state.
 */
interface RunEnd {
  readonly columns: readonly number[];
  readonly before: RunEnd | null;
  readonly number: number;
}

/** The limit on states for each of a proposal's searches, best-first and breadth-first. */
const MAX_STATES = 30_000;
/** Random runs end after `most` runs, or after `stale` runs in a row that found nothing new. */
const RUNS = { steps: 40, most: 4_000, stale: 200 };

export class RealRunFinder {
  readonly tables: Tables;
  readonly starts: Starts;
  /** For each property that was sought, a run that violates it or, for a witness, meets it. */
  readonly found = new Map<CheckedProperty, Path>();
  /** Whether some step has led from a state within the scenario's bounds to another. */
  hasMoved = false;
  readonly #stepper: ListStepper;
  readonly #bounds: StateChecker;
  /** For each rule id, how often the rule was enabled without having any effect. */
  readonly #stutters: number[] = [];
  #sought: readonly PropertyChecker[] = [];

  constructor(tables: Tables) {
    this.tables = tables;
    this.starts = distinctStarts(tables);
    this.#stepper = new ListStepper(tables);
    this.#bounds = new StateChecker(tables, []);
  }

  /** The names of the rules that were enabled in some state of a run. */
  get firedRules(): ReadonlySet<string> {
    const { rules } = this.tables.steps.coverage;
    return new Set(
      rules.filter(({ times }, id) => times > 0 || id in this.#stutters).map(({ rule }) => rule),
    );
  }

  /**
   * Searches the runs that deliver only proposed messages, and records a success in `found`. It
   * follows the waypoints first. A real run may differ from the proposal, so it then searches
   * breadth first and, beyond `MAX_STATES`, at random.
   */
  *searchAmong(property: CheckedProperty | null, proposal: ProposedRun): Generator<void, void> {
    const properties = property === null ? [] : [property];
    const isDone = (): boolean => property !== null && this.found.has(property);
    const queue = this.#begin(properties, proposal);
    yield* this.#followWaypoints(queue, proposal, isDone);

    const keyOf = this.#keyFunctionOf(proposal);
    const seen = new Set(queue.map(keyOf));

    for (const end of queue) {
      if (isDone()) return;
      if (seen.size > MAX_STATES) return yield* this.simulate(properties, isDone, proposal);
      yield;
      for (const number of this.#listActions(end, proposal)) {
        const next = this.#step(end, number);
        if (next !== null && seen.size < seen.add(keyOf(next)).size) queue.push(next);
      }
    }
  }

  /** A greedy best-first search, by the sum of the distances of the nodes' waypoints. */
  *#followWaypoints(
    starts: readonly RunEnd[],
    proposal: ProposedRun,
    isDone: () => boolean,
  ): Generator<void, void> {
    const { cells } = this.tables;
    const stepper = this.#stepper;
    const keyOf = this.#keyFunctionOf(proposal);
    const seen = new Set<string>();
    const byDistance: ([RunEnd, ProposedRun["waypoints"]][] | undefined)[] = [];
    const enqueue = (end: RunEnd, before: ProposedRun["waypoints"]): void => {
      const isInitial = end.before === null;
      const waypoints = before.map((from, node) => {
        if (from === null || !(isInitial || node === stepper.actor(end.number))) return from;
        const [table, cell] = [cells[node]!, end.columns[node]!];
        const to = waypointAfter(
          from,
          proposal.stateInGraphs(node, table.local(cell)),
          isInitial ? null : stepper.sends(end.number).map(proposal.messageInGraphs),
        );
        // A local graph has one edge for a crash and the restart after it.
        return to ?? (table.isUp(cell) ? undefined : from);
      });
      if (!waypoints.every((waypoint) => waypoint !== undefined)) return;
      const distance = waypoints.reduce((sum, one) => sum + (one?.distance ?? 0), 0);
      if (seen.size < seen.add(`${keyOf(end)} ${distance}`).size)
        (byDistance[distance] ??= []).push([end, waypoints]);
    };

    for (const start of starts) enqueue(start, proposal.waypoints);
    while (!isDone() && seen.size <= MAX_STATES) {
      const nearest = byDistance.find((ends) => ends?.[0] !== undefined)?.shift();
      if (nearest === undefined) return;
      yield;
      const [end, waypoints] = nearest;
      for (const number of this.#listActions(end, proposal)) {
        const next = this.#step(end, number);
        if (next !== null) enqueue(next, waypoints);
      }
    }
  }

  /**
   * Takes random runs with a fixed seed. Most continue an earlier run from where it has reached a
   * new local state or history, so that rare events build on each other.
   */
  *simulate(
    properties: readonly CheckedProperty[],
    isDone: () => boolean,
    proposal: ProposedRun | null = null,
  ): Generator<void, void> {
    const { cells } = this.tables;
    const random = new Random(1, 0);
    const starts = this.#begin(properties, proposal);
    const archive = [...starts];
    const seen = new Set<number>();
    const recordValues = ({ columns }: RunEnd): boolean => {
      const { size } = seen;
      for (const [node, table] of cells.entries())
        seen.add(table.packedState(columns[node]!) * cells.length + node);
      return seen.add(-1 - columns[cells.length + 1]!).size > size;
    };

    for (let run = 0, stale = 0; run < RUNS.most && stale < RUNS.stale; run++, stale++) {
      if (starts.length === 0 || isDone()) return;
      yield;
      const origins = run % 4 === 0 ? starts : archive;
      const weights = new Map<number, number>();
      let end: RunEnd | null = origins[random.below(origins.length)]!;
      for (let step = 0; end !== null && step < RUNS.steps; step++) {
        end = this.#stepAtRandom(end, proposal, random, weights);
        if (end === null || !recordValues(end)) continue;
        archive.push(end);
        stale = 0;
      }
    }
  }

  /**
   * Takes a random step that changes the state; null if there is none.
   * @param weights of the rules and faults. Each run draws its own (swarm testing), since equal
   * weights would spend all timeouts before anything is decided.
   */
  #stepAtRandom(
    end: RunEnd,
    proposal: ProposedRun | null,
    random: Random,
    weights: Map<number, number>,
  ): RunEnd | null {
    const stepper = this.#stepper;
    const drawWeight = (): number => 8 ** random.below(4);
    const delays = this.#listActions(end, proposal).map((number) => {
      const isRule = stepper.rule(number) >= 0 && !stepper.isFault(number);
      const group = isRule ? stepper.rule(number) : -1 - kindIndexOf(stepper.code(number));
      return {
        number,
        delay: -Math.log(random.next()) / weights.getOrInsertComputed(group, drawWeight),
      };
    });

    for (const { number } of delays.toSorted((a, b) => a.delay - b.delay)) {
      const next = this.#step(end, number);
      if (next !== null) return next;
    }
    return null;
  }

  /**
   * Sets the properties to search for. Returns the initial states that are within the bounds, and
   * have no traitors beyond the proposal's.
   */
  #begin(properties: readonly CheckedProperty[], proposal: ProposedRun | null): RunEnd[] {
    this.#sought = properties.map((property) => new PropertyChecker(this.tables, property));
    return [...this.starts].flatMap(({ columns, traitors }, number) => {
      const end = { columns, before: null, number };
      const isProposed = traitors.every((node) => proposal?.traitors.has(node) ?? true);
      return isProposed && this.#visit(end) ? [end] : [];
    });
  }

  #listActions({ columns }: RunEnd, proposal: ProposedRun | null): readonly number[] {
    const stepper = this.#stepper;
    stepper.list(columns);
    charge(RULE_COST + stepper.count);
    stepper.countStuttering(this.#stutters);

    const numbers: number[] = [];
    for (let number = 0; number < stepper.count; number++) {
      this.tables.steps.coverage.count(
        stepper.actor(number),
        stepper.code(number),
        stepper.rule(number),
        1,
      );
      const action = proposal && stepper.action(number);
      if (action?.kind !== "deliver" || this.#mayArrive(action.subject, proposal!))
        numbers.push(number);
    }
    return numbers;
  }

  /** On a FIFO channel even an unproposed message may arrive, or it would block later messages. */
  #mayArrive(envelope: number, { hasMessage }: ProposedRun): boolean {
    return isInOrder(this.tables.envelopes.kind(envelope)) || hasMessage(envelope);
  }

  /** Takes a listed action. Returns null if it changes nothing, or leaves the bounds. */
  #step(before: RunEnd, number: number): RunEnd | null {
    const columns: number[] = [];
    const hasChanged = this.#stepper.apply(number, columns);
    const end = { columns, before, number };
    if (!this.#visit(end) || !hasChanged) return null;
    this.hasMoved = true;
    return end;
  }

  /** Records the properties that a run settles, and returns whether it is within the bounds. */
  #visit(end: RunEnd): boolean {
    const { columns, before } = end;
    const isOutside = this.#bounds.isOutside(columns);
    for (const checker of this.#sought)
      if (
        !this.found.has(checker.property) &&
        (checker.isSettledByState(columns, isOutside, () => false) ||
          (before !== null && checker.isViolatedByStep(before.columns, columns)))
      )
        this.found.set(checker.property, this.#pathTo(end));
    return !isOutside;
  }

  #pathTo(last: RunEnd): Path {
    const stepper = new ListStepper(this.tables);
    const taken: NumberedAction[] = [];
    let end = last;
    for (; end.before !== null; end = end.before) {
      stepper.list(end.before.columns);
      taken.push({ action: stepper.action(end.number), number: end.number });
    }
    return pathFrom(this.starts.at(end.number)!, end.number, taken.toReversed());
  }

  /** States that differ only in messages that will never arrive get the same key. */
  #keyFunctionOf(proposal: ProposedRun): (end: RunEnd) => string {
    const ids = new Map<string, number>();
    const classes = this.tables.cells.map((table) => {
      const known: number[] = [];
      const classify = (cell: number): number => {
        const inbox = table.messagesOf(cell).filter((sent) => this.#mayArrive(sent, proposal));
        return ids.getOrInsertComputed(
          `${table.packedState(cell)} ${inbox.join()}`,
          () => ids.size,
        );
      };
      return (cell: number): number => (known[cell] ??= classify(cell));
    });
    return ({ columns }) => columns.map((id, column) => classes[column]?.(id) ?? id).join();
  }
}
