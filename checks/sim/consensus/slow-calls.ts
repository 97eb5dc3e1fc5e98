/**
 * Lets the search choose how long a node's slow calls take: those of `node.asyncStorage`, and the
 * callbacks that `node.slow` has marked. A call takes 1 ms by default. In a replay token,
 * - `call n1 #4=50` makes the fourth slow call of n1 take 50 ms;
 * - `slow calls #1=50` gives every slow call of the run a random latency of up to 50 ms.
 */
import { Random } from "../../base/random.ts";
import { threadPoolPointName } from "../builtins/thread-pool.ts";
import { hashPrefix } from "../kernel/hash.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { isDelay, LATENCY } from "../kernel/time.ts";
import type { ConsensusNode } from "./options.ts";

export interface SlowCall {
  readonly kind: "disk" | "immediate";
  readonly label: string;
  /** Calls with the same key complete in the order in which they began. */
  readonly key?: string;
  /** A further latency, in ms, that a fault has caused. */
  readonly stall?: number;
}

/** Chooses the longest latency of the run's slow calls, at the first of them. */
const chooseLongest = ({ choices, delays }: Run): { readonly ms: number } => {
  const values = delays.map(String);
  const point = choices.point("slow calls", {
    kind: "outcome",
    menu: () => values.map((value) => [value]),
    allows: isDelay,
    draw: (random) => random.pick(values) ?? null,
  });
  return { ms: Number(choices.choose(point) ?? LATENCY) };
};

export class SlowCalls {
  readonly #process: Incarnation;
  /** For each key, the functions that schedule its pending calls. The first has been called. */
  readonly #queues = new Map<string, (() => void)[]>();

  constructor(process: Incarnation) {
    this.#process = process;
  }

  readonly slow: ConsensusNode["slow"] = (callback) => {
    if (typeof callback !== "function") this.#process.refuse("node.slow: expected a function");
    const call = {
      kind: "immediate",
      label: `finishes ${callback.name || "a slow call"}`,
    } as const;
    return (...args) => this.perform(call, () => callback(...args));
  };

  /** Runs `work` in a later step, and resolves to its result. A crash before then cancels it. */
  perform<Result>(call: SlowCall, work: () => Result): Promise<Awaited<Result>> {
    return new Promise((resolve, reject) =>
      this.#after(call, () => {
        try {
          resolve(work() as Awaited<Result>);
        } catch (error) {
          if (this.#process.isAlive) reject(error);
        }
      }),
    );
  }

  #after({ kind, label, key, stall = 0 }: SlowCall, complete: () => void): void {
    const process = this.#process;
    if (!process.isAlive) return;

    const due = process.run.now + stall + this.#chooseLatency();
    const queue = (key === undefined ? undefined : this.#queues.get(key)) ?? [];
    if (key !== undefined) this.#queues.set(key, queue);

    const run = (): void => {
      queue.shift();
      queue[0]?.();
      complete();
    };
    // As work of the thread pool, the call lets the host's timers and messages run meanwhile.
    const source = threadPoolPointName(process);
    const task = { kind, phase: "poll", source, label: () => label, run } as const;
    const schedule = (): void => void process.schedule(Math.max(0, due - process.run.now), task);
    if (queue.push(schedule) === 1) schedule();
  }

  #chooseLatency(): number {
    const { run, machine } = this.#process;
    const longest = run.extension(chooseLongest).ms;
    const point = run.jitterPoint(`call ${machine.name}`, run.delays);
    const chosen = run.chooseLatency(point, 0);
    if (chosen > 0) return chosen;
    if (longest <= LATENCY || !run.choices.isOpen) return LATENCY;

    // The latency is log-uniform, so that a few calls outlast an election without stopping all work.
    const random = new Random(run.seed ^ hashPrefix(point.name), point.count);
    const latency = Math.round(longest ** random.next());
    run.noteDisturbance(latency);
    return latency;
  }
}
