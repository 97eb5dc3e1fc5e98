/** The workload of an id generator: no id may be returned twice. */
import type { Workload } from "../run/workload.ts";

export const uniqueIds = (): Workload<{ readonly do: "generate" }> => ({
  name: "unique-ids",
  check: { object: "ids" },
  start: () => ({ next: () => ({ do: "generate" }), finalReads: () => [[{ do: "generate" }]] }),
});
