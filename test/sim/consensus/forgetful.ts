/** A consensus test whose primary stores nothing, and so begins a new log after a crash. */
import { consensus } from "../../../checks/sim.ts";
import { primary } from "./primary.ts";

export const forgetful = consensus({
  electionTimeout: 100,
  duration: 1000,
  settle: 3000,
  tolerance: 0,
  faults: { crash: 1 },
  start: (node) => primary({ ...node, storage: { ...node.storage, set() {} } }),
});
