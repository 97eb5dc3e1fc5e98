/**
 * Measures the serial part of a search: `delegated.js PROTOCOL SIZE THREADS` prints JSON. The main
 * thread does only what no worker can, which takes a hook that the bundled program does not export.
 */
import { check } from "../../checks/analyses/check/check.ts";
import * as coordinator from "../../checks/engine/parallel/coordinator.ts";
import { catalogue } from "../../models/index.ts";
import { PROTOCOLS, unreduced } from "./protocols.ts";
import { threadSeconds } from "./usage.ts";

export interface DelegatedRun {
  readonly states: number;
  readonly generated: number;
  /** The CPU time of the main thread in the check; null where there is no `/proc`. */
  readonly mainSeconds: number | null;
}

const [name, size, threads] = process.argv.slice(2) as [string, "full" | "tiny", string];
const protocol = PROTOCOLS.find((entry) => entry.name === name)!;
const model = unreduced(
  catalogue.find((entry) => entry.name === name)!,
  protocol,
  protocol[size],
);

// This script also runs against the modules of a baseline, and older revisions use the second name.
const tuning: { lead: number } =
  Reflect.get(coordinator, "THREAD_TUNING") ?? Reflect.get(coordinator, "threadTuning");
tuning.lead = 0;

const before = threadSeconds();
const { states, generated } = await check(model, {
  method: "search",
  workers: Number(threads),
  workersAfter: 0,
});
const mainSeconds = before === null ? null : threadSeconds()! - before;
console.log(JSON.stringify({ states, generated, mainSeconds } satisfies DelegatedRun));
