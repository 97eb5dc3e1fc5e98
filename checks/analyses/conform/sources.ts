/** The instantiated model and its caches of messages and transitions, for conformance testing. */
import { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { StepMemo } from "../../engine/memos/steps.ts";
import type { Instance } from "../../model/instance.ts";

export interface ModelMemos {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly steps: StepMemo;
}

/** Creates empty memo tables, for conformance testing without a state space search. */
export const emptyMemos = (instance: Instance): ModelMemos => {
  const envelopes = new EnvelopeTable(instance);
  return { instance, envelopes, steps: new StepMemo(instance, envelopes) };
};
