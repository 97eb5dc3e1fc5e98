/** Converts the recording of a run to the trace format of models. */
import type { Counterexample } from "../../results/trace.ts";
import type { Recording } from "./recording.ts";

export const counterexampleOf = (_recording: Recording, _property: string): Counterexample | null =>
  null;
