// Runs the stages that are too slow for every commit, sequentially, since each may need all memory.
// A failed stage does not stop the others, but makes the exit status 1.
//
//     npm run nightly                      all stages (nightly-stages.mjs)
//     npm run nightly -- fuzz mutants      these stages
//     npm run nightly -- fuzz --shard 2/8  the second of eight parts: tests, fuzz and laws have parts
//     npm run nightly -- --smoke           each at a tiny size, as a smoke test
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { STAGES } from "./nightly-stages.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

/** Returns the chosen stages, each with its arguments for Node. @throws Error for bad arguments. */
const plan = () => {
  const { values, positionals } = parseArgs({
    options: { smoke: { type: "boolean" }, shard: { type: "string", default: "1/1" } },
    allowPositionals: true,
  });
  const unknown = positionals.find((name) => !Object.hasOwn(STAGES, name));
  if (unknown !== undefined)
    throw new Error(`expected a stage (${Object.keys(STAGES).join(", ")}), actual "${unknown}"`);
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(values.shard)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count)
    throw new Error(`--shard: expected K/N with K from 1 to N, actual "${values.shard}"`);
  return Object.entries(STAGES)
    .filter(([name]) => positionals.length === 0 || positionals.includes(name))
    .map(([name, { args, smoke, shard }]) => {
      if (shard === undefined && count > 1) throw new Error(`--shard: ${name} has no parts`);
      const part = shard?.(index, count) ?? [];
      return { name, args: [...args, ...part, ...(values.smoke ? smoke : [])] };
    });
};

const planOrExit = () => {
  try {
    return plan();
  } catch (error) {
    console.error(`nightly: ${/** @type {Error} */ (error).message}`);
    return process.exit(2);
  }
};

const stages = planOrExit();

/** @param {number} since */
const minutesSince = (since) => `${((performance.now() - since) / 60_000).toFixed(1)} min`;

const began = performance.now();
const failed = stages.filter(({ name, args }) => {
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
