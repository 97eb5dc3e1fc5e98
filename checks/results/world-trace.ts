/** The JSON format of a world's trace: that of a model, with more fields. Scripts rely on them. */
import type { ArrayKinds, Counterexample, Json, Step } from "./trace.ts";

/** What runs in a host, then what happens to a host or to the network. */
export const WORLD_EVENTS = [
  "start",
  "timer",
  "immediate",
  "message",
  "disk",
  "crash",
  "exit",
  "power-loss",
  "pause",
  "resume",
  "partition",
  "one-way",
  "heal",
  "clock",
] as const;
export type WorldEvent = (typeof WORLD_EVENTS)[number];

/**
 * An event of a run, with the callbacks that follow from it at once. Its `action` is the nearest one
 * that models have, and its `state` is null: the memory of hosts is not recorded.
 */
export interface WorldStep extends Step {
  readonly event: WorldEvent;
  /** Virtual time, in milliseconds. */
  readonly time: number;
  /** The step in words: `a: mkdir /f.lock`. */
  readonly text: string;
  /** What the host printed or noted, and its synchronous disk calls. */
  readonly notes: readonly string[];
  /** The deviations that take effect in this step, in words. A fault is a step of its own. */
  readonly deviations: readonly string[];
  /** The number of the step that has scheduled or sent this event; null if none in the trace has. */
  readonly cause: number | null;
  /** The variables of the violated property after this step; absent if they did not change. */
  readonly observed?: Json;
  /** In a very long run, the number of steps that are left out before this one; absent if none. */
  readonly skipped?: number;
}

/** In `why.seen`, each `node` is the name of a variable. */
export interface WorldTrace extends Counterexample {
  readonly steps: readonly WorldStep[];
  /** For each message of `pending`, the number of the step that has sent it. */
  readonly pendingSince: readonly number[];
  /** The variables that the violated property reads, by name; null if none could be read. */
  readonly observed: { readonly initial: Json; readonly arrays: ArrayKinds } | null;
  /** For a history that violates its guarantee, the calls that cannot be ordered. */
  readonly conflict: WorldConflict | null;
}

export interface WorldConflict {
  readonly guarantee: string;
  readonly isFewest: boolean;
  readonly calls: readonly {
    readonly client: string;
    readonly key: string | null;
    readonly call: { readonly do: string; readonly [field: string]: Json };
    readonly answer: Json;
    /** The positions of invocation and response in the history; `end` is null without a response. */
    readonly start: number;
    readonly end: number | null;
  }[];
}

export const isWorldStep = (step: Step): step is WorldStep => "event" in step;

export const isWorldTrace = (trace: Counterexample): trace is WorldTrace => "observed" in trace;

/** The events that the simulator injects. */
export const isFault = (event: WorldEvent): boolean =>
  ["crash", "power-loss", "pause", "partition", "one-way", "clock"].includes(event);
