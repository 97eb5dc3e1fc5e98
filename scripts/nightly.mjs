// Runs the stages that are too slow for every commit, sequentially, since each may need all memory.
// A failed stage does not stop the others, but makes the exit status 1.
//
//     npm run nightly                  all stages (nightly-stages.mjs)
//     npm run nightly -- fuzz mutants  these stages
//     npm run nightly -- --smoke       each at a tiny size, as a smoke test
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { STAGES } from "./nightly-stages.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

const words = process.argv.slice(2);
const names = words.filter((word) => word !== "--smoke");
const unknown = names.find((name) => !Object.hasOwn(STAGES, name));
if (unknown !== undefined) {
  const known = Object.keys(STAGES).join(", ");
  console.error(`nightly: expected --smoke or a stage (${known}), actual "${unknown}"`);
  process.exit(2);
}
const stages = Object.entries(STAGES).filter(
  ([name]) => names.length === 0 || names.includes(name),
);

/** @param {number} since */
const minutesSince = (since) => `${((performance.now() - since) / 60_000).toFixed(1)} min`;

const began = performance.now();
const failed = stages.filter(([name, stage]) => {
  const args = [...stage.args, ...(words.includes("--smoke") ? stage.smoke : [])];
  console.log(`\n$ node ${args.join(" ")}`);
  const since = performance.now();
  const { status, signal, error } = spawnSync(process.execPath, args, {
    cwd: root,
    stdio: "inherit",
  });
  const outcome = error?.message ?? signal ?? `exit status ${status}`;
  console.log(`nightly: ${name}: ${outcome} after ${minutesSince(since)}`);
  return status !== 0;
});

const passed = stages.length - failed.length;
console.log(`\nnightly: ${passed} of ${stages.length} passed in ${minutesSince(began)}`);
process.exitCode = failed.length === 0 ? 0 : 1;
