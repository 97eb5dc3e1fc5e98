/** A trace step with empty fields, as a base for hand-written steps. */
import type { Step } from "../../checks/results/trace.ts";

export const blankStep: Step = {
  action: "request",
  node: null,
  from: null,
  message: null,
  rule: null,
  section: null,
  source: null,
  lie: false,
  round: null,
  reads: [],
  state: null,
  sends: [],
  unsent: null,
  side: [],
  partners: [],
};
