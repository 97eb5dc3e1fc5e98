/** The record of one run, from which its trace is built. Only replayed runs keep one. */
import type { WorldEvent } from "../../results/constants.ts";
import type { Deviation } from "./choices.ts";

/** What runs in a host. `immediate` is any callback that Node would call from its event loop. */
export type TaskKind = "start" | "timer" | "immediate" | "message" | "disk";

/** Where an event was scheduled. */
export interface Origin {
  /** The index of the entry that scheduled it; -1 for the world's setup. */
  readonly cause: number;
  /** Holds the stack trace. Read it only after the run: that may load source maps. */
  stack: Error;
  /** For a request to a real server, and for the steps and the reply that serve it: its arrival. */
  request?: Entry | undefined;
  /** For such a reply, a hash of what must be the same in every run. */
  digest?: number;
}

/** A message, whether or not it has arrived. */
export interface Sending {
  readonly from: string;
  readonly to: string;
  readonly label: () => string;
  readonly origin: Origin;
}

export interface Entry {
  /** Virtual time, in milliseconds. */
  readonly time: number;
  readonly kind: WorldEvent;
  /** The host that runs or is affected; null for partitions and heals. */
  readonly host: string | null;
  /** The sender of a message. */
  readonly from: string | null;
  /** The message, the call or the fault in a few words: `GET /orders`, `mkdir /f.lock`. */
  readonly label: string;
  /** The hosts on one side of a partition. */
  readonly side: readonly string[];
  readonly origin: Origin | null;
  /** What the host printed or noted, and the results of its synchronous disk calls. */
  readonly notes: string[];
  /** The deviations that were chosen from the start of this entry to that of the next. */
  readonly deviations: Deviation[];
}

/** Enough frames to get from a simulated built-in through a library to the user's code. */
const FRAMES = 40;

/** An error whose stack trace reaches the user's code. */
export const deepStack = (message?: string): Error => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES;
  const error = new Error(message);
  Error.stackTraceLimit = stackTraceLimit;
  return error;
};

export class RunLog {
  readonly entries: Entry[] = [];
  /** The deviations that were chosen before the first entry. */
  readonly deviations: Deviation[] = [];
  /** Called when the world has reached the state after the latest entry, or its initial state. */
  onState: () => void = () => {};

  readonly sendings: Sending[] = [];
  /** For a deviation, the event that it has postponed, or else the one that was scheduled next. */
  readonly affected = new Map<Deviation, Origin>();
  /**
   * By entry, where the promises that it has created or resumed were created. Null unless the world
   * has a real server, whose clients send a statement far from the line that asks for it.
   */
  promises: Record<"created" | "resumed", Error[][]> | null = null;
  #latest: Deviation | null = null;

  origin(): Origin {
    const origin = { cause: this.entries.length - 1, stack: deepStack() };
    this.affect(origin);
    return origin;
  }

  /** Attributes the latest deviation to an event, unless it has one already. */
  affect(origin: Origin | null): void {
    if (origin !== null && this.#latest !== null) this.affected.set(this.#latest, origin);
    this.#latest = null;
  }

  send(from: string, to: string, label: () => string): Origin {
    const origin = this.origin();
    this.sendings.push({ from, to, label, origin });
    return origin;
  }

  add(entry: Pick<Entry, "time" | "kind" | "host" | "label"> & Partial<Entry>): void {
    this.entries.push({ from: null, side: [], origin: null, notes: [], deviations: [], ...entry });
  }

  note(text: string): void {
    this.entries.at(-1)?.notes.push(text);
  }

  notePromise(how: "created" | "resumed", stack: Error | undefined): void {
    if (this.promises !== null && stack !== undefined)
      (this.promises[how][this.entries.length - 1] ??= []).push(stack);
  }

  deviate(deviation: Deviation): void {
    (this.entries.at(-1) ?? this).deviations.push(deviation);
    this.#latest = deviation;
  }
}
