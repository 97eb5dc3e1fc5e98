/**
 * Applies the passing of time to state vectors, and memoises the work for each node. Time is stored
 * as countdowns in local states and as ages of messages. When it passes, countdowns fall and ages
 * rise, as far as the next deadline allows. `semantics/time` defines these rules.
 */
import { PairMap } from "../../base/memory/pair-map.ts";
import { mapCountdowns, runningCountdownsIn } from "../../model/schema/countdowns.ts";
import { driftingNode, isSlowDrift } from "../../semantics/actions.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import { clockOf, advanceCountdowns, type Clock } from "../../semantics/time/clock.ts";
import {
  agedBy,
  agedTo,
  isTimely,
  passageOf,
  messageDeadlinesOf,
  timingOf,
  type Passage,
  type Surroundings,
  type TimedInbox,
  type Timing,
} from "../../semantics/time/passage.ts";
import { nextRegion } from "../../semantics/time/regions.ts";
import type { CellTable } from "./cells.ts";
import { membersOf } from "./environment.ts";
import type { MemoSources } from "./sources.ts";
import { charge, RULE_COST } from "./work-meter.ts";

export class TimeMemo {
  /** Called after the deadlines of a local state have been computed for the first time. */
  onInput: ((node: number, local: number) => void) | null = null;
  /**
   * Whether to intern a node's local state after each unit of time, even where time jumps by
   * several units. A reduction sets this if it has to inspect all those states.
   */
  keepsInstants = false;
  readonly #sources: MemoSources;
  /** Memoises the due timers and the next deadline, indexed by node and by local state id. */
  readonly #clocks: readonly Clock[][];
  /**
   * Memoises how much time may pass, given one node's timers and the ages of the messages in its
   * inbox. Indexed by node, then by the id of the node's (state, inbox) pair.
   */
  readonly #timings: readonly (Timing | null)[][];
  readonly #surroundings: Surroundings[] = [];
  /** For each node, maps (local state, duration) to the local state after that time has passed. */
  readonly #laterLocals: readonly PairMap[];
  /**
   * For each node, memoises how its inbox changes as time passes and the messages grow older. The
   * key is the inbox id combined with the set of traitors, and the duration.
   */
  readonly #agedInboxes: readonly PairMap[];
  /**
   * When time jumps by several units, some reductions also need a node's states in between.
   * `#visitedDurations[node][local]` is the duration after the state `local` for which those
   * intermediate states are already interned, so that they are not computed twice.
   */
  readonly #visitedDurations: readonly number[][];
  /** For each node, memoises `#remaindersAt`. Only a search of clock regions uses this and the next two. */
  readonly #remainders: readonly (readonly number[])[][];
  /** The ways to enter the next clock region, keyed by the remainders of all clocks. */
  readonly #regionMoves = new Map<string, { id: number; later: (left: number) => number }>();
  /** For each node, maps (cell, id in `#regionMoves`) to the cell in the next clock region. */
  readonly #nextRegions: readonly PairMap[];
  /**
   * The last state vector for which the durations that may pass were computed. A cache of one entry
   * suffices, since the search tries all durations of a state in a row.
   */
  #lastColumns: readonly number[] = [];
  #lastPassage: Passage | null = null;

  constructor(sources: MemoSources) {
    const { cells } = sources;
    this.#sources = sources;
    this.#clocks = cells.map(() => []);
    this.#timings = cells.map(() => []);
    this.#laterLocals = cells.map(() => new PairMap());
    this.#agedInboxes = cells.map(() => new PairMap());
    this.#visitedDurations = cells.map(() => []);
    this.#remainders = cells.map(() => []);
    this.#nextRegions = cells.map(() => new PairMap());
  }

  mayElapse(columns: readonly number[], duration: number): boolean {
    const passage = this.#passageIn(columns);
    return passage !== null && passage.least <= duration && duration <= passage.most;
  }

  mayDrift(columns: readonly number[], subject: number): boolean {
    const node = driftingNode(subject);
    const isRunning = (this.#timing(node, columns[node]!)?.clock.deadline ?? Infinity) < Infinity;
    return isRunning && (!isSlowDrift(subject) || this.#passageIn(columns) !== null);
  }

  /**
   * Lets time pass in a state vector, in place.
   * @param stoppedNode a node whose countdowns stand still, which models a slow clock.
   */
  elapse(columns: number[], duration: number, stoppedNode = -1): void {
    const { instance, cells, environment } = this.#sources;
    const messagesAge = isTimely(instance, environment.value(columns[cells.length]!).left);
    if (instance.timing.regions === true) return this.#enterNextRegion(columns, messagesAge);

    for (let node = 0; node < cells.length; node++)
      this.#advance(columns, node, node === stoppedNode ? 0 : duration, messagesAge ? duration : 0);
  }

  drift(columns: number[], subject: number): void {
    const { resolution } = this.#sources.instance.time!;
    if (isSlowDrift(subject)) this.elapse(columns, resolution, driftingNode(subject));
    else this.#advance(columns, driftingNode(subject), resolution, 0);
  }

  clock(node: number, local: number): Clock {
    const known = this.#clocks[node]![local];
    if (known !== undefined) return known;

    const { instance, steps } = this.#sources;
    charge(RULE_COST);
    const clock = clockOf(instance, instance.nodes[node]!, steps.state(node, local));
    this.#clocks[node]![local] = clock;
    this.onInput?.(node, local);
    return clock;
  }

  /**
   * Returns a node's local state one unit of time later, or -1 if the search has never let time
   * pass in this state. `keepsInstants` must have been set before the search.
   */
  nextInstant(node: number, local: number): number {
    const { time } = this.#sources.instance;
    return time === null
      ? -1
      : this.#laterLocals[node]!.get(local, this.#durationKey(time.resolution));
  }

  /**
   * Identifies the timers that were due anywhere in the search, and so may have kept time from
   * passing. Each is given as the index of the budget that limits how often it fires, or as -1 if
   * it is unlimited.
   */
  dueLimits(): ReadonlySet<number> {
    return new Set(this.#clocks.flat().flatMap(({ dueLimits }) => dueLimits));
  }

  /**
   * Lets dense time pass in a state vector, in place, until the next clock region is reached.
   * Traitors need no clock, since they may send at any instant.
   */
  #enterNextRegion(columns: number[], messagesAge: boolean): void {
    const { instance, cells } = this.#sources;
    const unit = instance.time!.resolution;
    const remainders = [
      ...new Set(cells.flatMap((_, node) => this.#remaindersAt(node, columns[node]!, messagesAge))),
    ].toSorted((a, b) => a - b);

    // The next value of a clock depends only on its own value, and on the remainders of all clocks.
    const key = `${messagesAge} ${remainders.join()}`;
    const move = this.#regionMoves.getOrInsertComputed(key, () => ({
      id: this.#regionMoves.size,
      later: nextRegion(remainders, unit),
    }));
    for (let node = 0; node < cells.length; node++) {
      const cell = columns[node]!;
      const known = this.#nextRegions[node]!.get(cell, move.id);
      columns[node] = known >= 0 ? known : this.#retimed(node, cell, move.later, messagesAge);
      if (known < 0) this.#nextRegions[node]!.set(cell, move.id, columns[node]!);
    }
  }

  /** Returns the times left on a node's countdowns and ageing messages, modulo the unit of time. */
  #remaindersAt(node: number, cell: number, messagesAge: boolean): readonly number[] {
    const { instance, cells, steps } = this.#sources;
    const table = cells[node]!;
    if (table.isStateless(table.coalition(cell))) return [];

    return (this.#remainders[node]![2 * cell + Number(messagesAge)] ??= [
      ...runningCountdownsIn(instance.nodes[node]!.shape, steps.state(node, table.local(cell))),
      ...(messagesAge && table.isLoyal(cell) ? messageDeadlinesOf(this.#inboxOf(table, cell)) : []),
    ].map((left) => left % instance.time!.resolution));
  }

  /** Returns a cell in which `later` has been applied to all countdowns and ageing messages. */
  #retimed(node: number, cell: number, later: (left: number) => number, messagesAge: boolean) {
    const { instance, cells, steps, obsolete } = this.#sources;
    const table = cells[node]!;
    if (table.isStateless(table.coalition(cell))) return cell;

    const before = table.local(cell);
    const state = mapCountdowns(instance.nodes[node]!.shape, steps.state(node, before), later);
    const after = steps.internState(node, state);
    obsolete.recordChange(node, { before, after, rule: "the passing of time" });
    const inbox =
      messagesAge && table.isLoyal(cell)
        ? table.inboxes.intern(agedTo(this.#inboxOf(table, cell), later))
        : table.inbox(cell);
    return table.next(cell, after, inbox, table.isUp(cell));
  }

  #passageIn(columns: readonly number[]): Passage | null {
    if (columns.every((id, column) => id === this.#lastColumns[column])) return this.#lastPassage;

    const { instance, cells } = this.#sources;
    const timings = cells.map((_, node) => this.#timing(node, columns[node]!));
    const id = columns[cells.length]!;
    const surroundings = (this.#surroundings[id] ??= this.#surroundingsOf(id));
    this.#lastPassage = passageOf(instance, timings, surroundings);
    this.#lastColumns = [...columns];
    return this.#lastPassage;
  }

  #surroundingsOf(id: number): Surroundings {
    const { left, cut, paused } = this.#sources.environment.value(id);
    return { left, cut: new Set(membersOf(cut)), paused: new Set(membersOf(paused)) };
  }

  #timing(node: number, cell: number): Timing | null {
    const { cells, steps } = this.#sources;
    const table = cells[node]!;
    if (!table.isLoyal(cell)) return null;
    const local = table.local(cell);
    return (this.#timings[node]![cell] ??= timingOf(
      this.clock(node, local),
      table.isUp(cell),
      this.#inboxOf(table, cell),
      (envelope) => steps.firstStep(node, local, messageEvent(envelope)) !== NONE,
    ));
  }

  /**
   * Runs down one node's countdowns and ages the messages in its inbox, in place.
   * A traitor's countdowns run too. The engine tracks what the traitor would send if it were loyal,
   * and counts any other message as a lie; a message sent on a timeout must not count as one.
   */
  #advance(columns: number[], node: number, clockDuration: number, messageDuration: number): void {
    const table = this.#sources.cells[node]!;
    const cell = columns[node]!;
    if (table.isStateless(table.coalition(cell))) return;

    const before = table.local(cell);
    // If time jumps by 3 units, also compute the node's states after 1 and 2 units. A reduction
    // that drops a message as irrelevant must verify that it is irrelevant in those states too.
    if (this.keepsInstants || this.#sources.obsolete.filters[node] !== null)
      this.#visitInstants(node, before, clockDuration);
    const local = clockDuration === 0 ? before : this.#localAfter(node, before, clockDuration);
    const inbox = this.#inboxAfter(node, cell, table.isLoyal(cell) ? messageDuration : 0);
    columns[node] = table.next(cell, local, inbox, table.isUp(cell));
  }

  #visitInstants(node: number, from: number, duration: number): void {
    const visited = this.#visitedDurations[node]!;
    const { resolution } = this.#sources.instance.time!;
    let local = from;
    for (let left = duration; left > (visited[local] ?? 0); left -= resolution) {
      const next = this.#localAfter(node, local, resolution);
      visited[local] = left;
      local = next;
    }
  }

  /** Scales a duration, which may be a fraction, to an integer that can serve as a memo key. */
  #durationKey(duration: number): number {
    return duration * this.#sources.instance.time!.scale;
  }

  #localAfter(node: number, before: number, duration: number): number {
    const known = this.#laterLocals[node]!.get(before, this.#durationKey(duration));
    if (known >= 0) return known;

    const { instance, steps, obsolete } = this.#sources;
    const state = advanceCountdowns(instance.nodes[node]!, steps.state(node, before), duration);
    const after = steps.internState(node, state);
    // Record this change of state, so that the checker can verify that a message which the model
    // declares `obsolete` never becomes relevant again as time passes. Steps of one time unit
    // suffice, since longer durations are also computed unit by unit.
    if (duration === instance.time!.resolution)
      obsolete.recordChange(node, { before, after, rule: "the passing of time" });
    this.#laterLocals[node]!.set(before, this.#durationKey(duration), after);
    return after;
  }

  #inboxAfter(node: number, cell: number, duration: number): number {
    const table = this.#sources.cells[node]!;
    const inbox = table.inbox(cell);
    if (duration === 0 || inbox === 0) return inbox;

    const key = inbox * this.#sources.coalitions.length + table.coalition(cell);
    const known = this.#agedInboxes[node]!.get(key, this.#durationKey(duration));
    if (known >= 0) return known;
    const after = table.inboxes.intern(agedBy(this.#inboxOf(table, cell), duration));
    this.#agedInboxes[node]!.set(key, this.#durationKey(duration), after);
    return after;
  }

  #inboxOf(table: CellTable, cell: number): TimedInbox {
    const { envelopes, coalitions } = this.#sources;
    const inbox = [...table.messagesOf(cell)];
    return { inbox, envelopes, traitors: coalitions[table.coalition(cell)]! };
  }
}
