/** The tables that a comparison reads the model from. */
import { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { StepMemo } from "../../engine/memos/steps.ts";
import type { Instance } from "../../model/instance.ts";

export interface Sources {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly steps: StepMemo;
}

/** Creates tables for a comparison without a search. */
export const sourcesOf = (instance: Instance): Sources => {
  const envelopes = new EnvelopeTable(instance);
  return { instance, envelopes, steps: new StepMemo(instance, envelopes) };
};
