/**
 * Lets the search stall a goroutine of a node, before it takes a lock or after a select. A round trip
 * at each such *place* would be too slow, so the program is told of a stall before a step.
 *
 * In a replay token, `stall n1 #40=900 raft.go:97 2` means: from the 40th input of n1 on, stall for
 * 900 ms at the second visit to that line. The search does not know the program's places, so it draws
 * a rank instead, as in `900 5 2` for the fifth distinct place that is passed. Ranks would not replay,
 * since a new process also passes the locks that fill its caches. So the run records the place at
 * which each stall has happened, and forgets a stall that never has.
 */
import { range } from "../../../base/collections.ts";
import type { Random } from "../../../base/random.ts";
import type { ChoicePoint, Deviation } from "../../kernel/choices.ts";
import { faultsOf } from "../../kernel/faults.ts";
import type { Incarnation, Run } from "../../kernel/interfaces.ts";
import { GOROUTINE_STALL, marksOf, tally } from "../../kernel/marks.ts";

/** Random stalls count up to this many places and visits. Small numbers are likelier. */
const MAX = { rank: 24, visit: 4 };
/** A systematic search tries the first visit to this many places. */
const LISTED_PLACES = 4;

const durationsOf = (run: Run): readonly number[] => [
  ...new Set([...run.delays, ...faultsOf(run).menus.outages]),
];

const drawStall = (run: Run, random: Random): string => {
  const upTo = (limit: number): number => Math.floor((limit + 1) ** random.next());
  const durations = durationsOf(run);
  // Most races need a stall that outlasts an election.
  const duration = random.next() < 0.6 ? Math.max(1, ...durations) : (random.pick(durations) ?? 1);
  return `${duration} ${upTo(MAX.rank)} ${upTo(MAX.visit)}`;
};

/** The body of the line `stall`. With neither a place nor a rank, the stall never happens. */
interface StallOrder {
  readonly type: "stall";
  readonly msg_id: number;
  readonly duration: number;
  readonly visit: number;
  place: string;
  rank: number;
}

/** The stalls of one process of a node. */
export class GoroutineStalls {
  readonly #process: Incarnation;
  readonly #point: ChoicePoint;
  /** The stalls that have not happened yet, by their `msg_id`. */
  readonly #planned = new Map<number, { deviation: Deviation; order: StallOrder }>();
  #isCancelled = false;

  /** Returns null if the node may not pause, since a stall is a pause of one goroutine. */
  static of(process: Incarnation): GoroutineStalls | null {
    const { run, machine } = process;
    return faultsOf(run).budgets.covers("pause", machine.name) ? new this(process) : null;
  }

  private constructor(process: Incarnation) {
    const { run, machine } = process;
    this.#process = process;
    this.#point = run.choices.point(`stall ${machine.name}`, {
      kind: "before",
      menu: () =>
        range(LISTED_PLACES).map((at) => durationsOf(run).map((ms) => `${ms} ${at + 1} 1`)),
      allows: (value) => /^\d+(?:\.\d+)? \S+ [1-9]\d*$/.test(value),
      draw: (random) => drawStall(run, random),
    });
    run.onEnd.push(() => {
      for (const { deviation } of this.#planned.values()) run.choices.withdraw(deviation);
    });
  }

  /**
   * Makes the choice that precedes an input.
   * @param tell gives the program a line. It keeps the body, to give it to a new process later.
   */
  choose(tell: (body: object) => void): void {
    const { choices } = this.#process.run;
    if (!choices.isOpen && this.#planned.size > 0 && !this.#isCancelled) {
      this.#isCancelled = true;
      tell({ type: "cancel_stalls" });
    }

    const value = choices.choose(this.#point);
    if (value === null) return;
    const [duration, where = "", visit] = value.split(" ");
    const order: StallOrder = {
      type: "stall",
      msg_id: this.#point.count,
      duration: Number(duration),
      visit: Number(visit),
      ...(/^\d+$/.test(where) ? { place: "", rank: Number(where) } : { place: where, rank: 0 }),
    };
    this.#planned.set(order.msg_id, { deviation: choices.taken.at(-1)!, order });
    tell(order);
    // A new process gets this same object, and must stall only at the place that `record` fills in.
    order.rank = 0;
  }

  /** Records that a stall happens in the current step. Returns its duration; null if none has this id. */
  record(id: number, place: string): number | null {
    const { run, machine } = this.#process;
    const planned = this.#planned.get(id);
    if (planned === undefined) return null;
    this.#planned.delete(id);

    const { deviation, order } = planned;
    const { duration, visit } = order;
    order.place = place;
    run.choices.revise(deviation, `${duration} ${place} ${visit}`);
    run.noteDisturbance(duration);
    tally(run, GOROUTINE_STALL);
    marksOf(run).onMark?.(GOROUTINE_STALL, machine);

    const origin = run.log?.entries.at(-1)?.origin;
    if (origin) run.log?.affected.set(deviation, origin);
    return duration;
  }
}
