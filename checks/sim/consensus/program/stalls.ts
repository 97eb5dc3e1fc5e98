/**
 * Lets the search stall a goroutine of a node, before it takes a lock or after a select. A round trip
 * at each such *place* would be too slow, so the program is told of a stall before a step, and counts
 * places until it is due. In a replay token, `stall n1 #40=900 5 2` means: from the 40th input of n1 on,
 * take the fifth distinct place that its goroutines pass, and at the second visit there, stall for 900 ms.
 */
import { grouped } from "../../../base/text.ts";
import type { Random } from "../../../base/random.ts";
import { range } from "../../../base/collections.ts";
import type { ChoicePoint, Deviation } from "../../kernel/choices.ts";
import { faultsOf } from "../../kernel/faults.ts";
import type { Incarnation, Run } from "../../kernel/interfaces.ts";
import { tally } from "../../kernel/marks.ts";

/** The tally of the stalls that have happened. */
export const GOROUTINE_STALL = "goroutine stall";

/** Random stalls count up to this many places and visits. Small numbers are likelier. */
const MAX = { place: 24, visit: 6 };
/** A systematic search tries the first visit to this many places. */
const LISTED_PLACES = 4;

const durationsOf = (run: Run): readonly number[] => [
  ...run.delays,
  ...faultsOf(run).menus.outages,
];

const drawStall = (run: Run, random: Random): string => {
  const upTo = (limit: number): number => Math.floor((limit + 1) ** random.next());
  return `${random.pick(durationsOf(run)) ?? 1} ${upTo(MAX.place)} ${upTo(MAX.visit)}`;
};

/** The stalls of one process of a node. */
export class GoroutineStalls {
  readonly #process: Incarnation;
  readonly #point: ChoicePoint;
  /** The stalls that the program has been told of. A stall's `msg_id` is its index. */
  readonly #planned: Deviation[] = [];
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
        range(LISTED_PLACES).map((at) =>
          [...new Set(durationsOf(run))].map((ms) => `${ms} ${at + 1} 1`),
        ),
      allows: (value) => /^\d+(?:\.\d+)? [1-9]\d* [1-9]\d*$/.test(value),
      draw: (random) => drawStall(run, random),
    });
  }

  /** Makes the choice that precedes an input. Returns the body of a line for the program, if one is due. */
  choose(): object | null {
    const { choices } = this.#process.run;
    if (!choices.isOpen && this.#planned.length > 0 && !this.#isCancelled) {
      this.#isCancelled = true;
      return { type: "cancel_stalls" };
    }

    const value = choices.choose(this.#point);
    if (value === null) return null;
    const [duration, place, visit] = value.split(" ").map(Number);
    const id = this.#planned.push(choices.taken.at(-1)!) - 1;
    return { type: "stall", msg_id: id, duration, place, visit };
  }

  /**
   * Records that a stall happens in the current step. Returns its duration; null if none has this id.
   * @param place such as `before the lock at raft.go:97`.
   */
  record(id: number, place: string): number | null {
    const { run, machine } = this.#process;
    const deviation = this.#planned[id];
    if (deviation === undefined) return null;

    const duration = parseFloat(deviation.value);
    run.noteDisturbance(duration);
    tally(run, GOROUTINE_STALL);
    const origin = run.log?.entries.at(-1)?.origin;
    if (origin) run.log?.affected.set(deviation, origin);
    if (run.log !== null)
      deviation.text = `a goroutine of ${machine.name} stalls for ${grouped(duration)} ms ${place}`;
    return duration;
  }
}
