/** Records what a trace needs of a run, besides its log. It calls no predicate, so the run is unchanged. */
import type { ArrayKinds, Json } from "../../results/trace.ts";
import type { Log } from "../kernel/log.ts";
import type { Stage } from "../world/stage.ts";
import { variablesOf } from "./variables.ts";

/** Reading variables is slow, so in longer runs they are read only once more, at the end. */
const MAX_OBSERVED = 5_000;

/** The maps are by the index of an entry of the log; -1 is the initial state. */
export class Recording {
  readonly stage: Stage;
  readonly log: Log;
  /** The variables of the explained property, wherever they have changed. */
  readonly observed = new Map<number, Readonly<Record<string, Json>>>();
  readonly arrays: Record<string, ArrayKinds[string]> = Object.create(null);
  /** The entry after which each witness was first met. */
  readonly met = new Map<string, number>();
  /** The entry of each position in the history: an invocation or a response. */
  readonly positions: number[] = [];
  #latest = "";

  constructor(stage: Stage, log: Log) {
    this.stage = stage;
    this.log = log;
  }

  /** Whether the variables were read after every step. */
  get isObservedThroughout(): boolean {
    return this.log.entries.length <= MAX_OBSERVED;
  }

  record(property: string): void {
    const { properties, history } = this.stage;
    const index = this.log.entries.length - 1;
    for (const name of properties.met) if (!this.met.has(name)) this.met.set(name, index);
    while (this.positions.length < history.length) this.positions.push(index);
    if (this.isObservedThroughout) this.observe(property);
  }

  observe(property: string): void {
    const predicate = this.stage.properties.selected.find(({ name }) => name === property)?.holds;
    if (!predicate) return;
    const variables = variablesOf(predicate, this.arrays);
    const text = JSON.stringify(variables);
    if (text !== this.#latest) this.observed.set(this.log.entries.length - 1, variables);
    this.#latest = text;
  }
}

/**
 * Called before the world is set up.
 * @param explained the property that the run violates; undefined if only the log is needed.
 */
export const startRecording = (stage: Stage, log: Log, explained?: string): Recording => {
  const recording = new Recording(stage, log);
  if (explained !== undefined) log.onState = () => recording.record(explained);
  return recording;
};
