// Runs the stages that are too slow for every commit, sequentially, since each may need all memory.
// A failed stage does not stop the others, but makes the exit status 1.
//
//     npm run nightly                      all stages (nightly-stages.mjs)
//     npm run nightly -- --list            the names of their parts, each of at most an hour
//     npm run nightly -- fuzz laws-3       all of one stage, and one part of another
//     npm run nightly -- fuzz --shard 2/8  the second of eight parts
//     npm run nightly -- --smoke           each stage at a tiny size, as a smoke test
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { STAGES } from "./nightly-stages.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

const MAX_MINUTES = 60;

const PARTS = Object.entries(STAGES).flatMap(([stage, { parts = 1 }]) =>
  Array.from({ length: parts }, (_, at) => ({
    stage,
    name: parts === 1 ? stage : `${stage}-${at + 1}`,
    index: at + 1,
    count: parts,
  })),
);

/** Returns the chosen parts, each with its arguments for Node. @throws Error for bad arguments. */
const plan = () => {
  const { values, positionals } = parseArgs({
    options: { smoke: { type: "boolean" }, list: { type: "boolean" }, shard: { type: "string" } },
    allowPositionals: true,
  });
  const isChosen = (/** @type {string} */ name) =>
    positionals.length === 0 || positionals.includes(name);
  const unknown = positionals.find((typed) =>
    PARTS.every(({ stage, name }) => typed !== stage && typed !== name),
  );
  if (unknown !== undefined)
    throw new Error(`expected a stage (${Object.keys(STAGES).join(", ")}), actual "${unknown}"`);
  let parts = PARTS.filter(({ stage, name }) => isChosen(stage) || isChosen(name));
  if (values.shard !== undefined || values.smoke) {
    const typed = values.shard ?? "1/1";
    const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(typed)?.slice(1).map(Number) ?? [];
    if (index < 1 || index > count)
      throw new Error(`--shard: expected K/N with K from 1 to N, actual "${typed}"`);
    const stages = [...new Set(parts.map(({ stage }) => stage))];
    parts = stages.map((stage) => ({ stage, name: stage, index, count }));
  }
  if (values.list) {
    console.log(parts.map(({ name }) => name).join("\n"));
    process.exit(0);
  }
  return parts.map(({ stage, name, index, count }) => {
    const { args, smoke, shard } = /** @type {(typeof STAGES)[string]} */ (STAGES[stage]);
    if (shard === undefined && count > 1) throw new Error(`--shard: ${name} has no parts`);
    const part = shard?.(index, count) ?? [];
    const env = { ...process.env, STRATEGOS_PART: `${index}/${count}` };
    return { name, env, args: [...args, ...part, ...(values.smoke ? smoke : [])] };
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
const failed = stages.filter(({ name, args, env }) => {
  console.log(`\n$ node ${args.join(" ")}`);
  const since = performance.now();
  const { status, signal, error } = spawnSync(process.execPath, args, {
    cwd: root,
    env,
    stdio: "inherit",
  });
  const outcome = error?.message ?? signal ?? `exit status ${status}`;
  console.log(`nightly: ${name}: ${outcome} after ${minutesSince(since)}`);
  if (performance.now() - since > MAX_MINUTES * 60_000)
    console.log(`nightly: ${name} took more than an hour: give its stage more parts`);
  return status !== 0;
});

const passed = stages.length - failed.length;
console.log(`\nnightly: ${passed} of ${stages.length} passed in ${minutesSince(began)}`);
process.exitCode = failed.length === 0 ? 0 : 1;
