/**
 * Times one check: `threaded-run.js CASE THREADS [--delegate]` prints JSON. CASE is a scenario of
 * Raft, or a number of managers in TwoPhase. With `--delegate` the main thread does only what no
 * worker can.
 */
import { check } from "../checks/analyses/check/check.ts";
import { threadTuning } from "../checks/engine/parallel/coordinator.ts";
import raft from "../models/consensus/raft.ts";
import twoPhase from "../test/reference/two-phase.ts";
import { peakMemory, threadSeconds } from "./usage.ts";

export interface ThreadedRun {
  readonly states: number;
  readonly generated: number;
  /** Elapsed seconds, and those of them in which the main thread ran. */
  readonly seconds: number;
  readonly busy: number;
  /** Peak memory of the process, in bytes. */
  readonly memory: number;
}

const [name = "", threads, mode] = process.argv.slice(2);
if (mode === "--delegate") threadTuning.lead = 0;
const isRaft = name in raft.scenarios;
let waited = 0;
const before = threadSeconds();
const { states, generated, seconds, verdict } = await check(isRaft ? raft : twoPhase, {
  ...(isRaft ? { scenario: name } : { parameters: { rms: Number(name) } }),
  workers: Number(threads),
  workersAfter: mode === undefined ? 1 : 0,
  onProgress: ({ workers }) => (waited = workers?.waited ?? 0),
});
if (verdict !== "holds-within-bounds") throw new Error(`${name}: ${verdict}`);
// Elapsed time would include waiting for a core, if there are more threads than cores.
const busy = before === null ? seconds - waited : threadSeconds()! - before;
const run: ThreadedRun = { states, generated, seconds, busy, memory: peakMemory() };
console.log(JSON.stringify(run));
