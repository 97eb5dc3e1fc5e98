// Runs the stages that are too slow for every commit, sequentially, since each may need all memory.
// A failed stage does not stop the others, but makes the exit status 1. Each part records its commit
// and result in `out/nightly`, and is skipped once it has passed on the current commit and Node.
//
//     npm run nightly                      all stages (nightly-stages.mjs)
//     npm run nightly -- --list            the names of their parts
//     npm run nightly -- fuzz laws-3       all of one stage, and one part of another
//     npm run nightly -- fuzz --shard 2/8  the second of eight parts
//     npm run nightly -- --smoke           each stage at a tiny size, as a smoke test
//     npm run nightly -- --again           also the parts that have passed
//     npm run nightly -- --summary         only prints the recorded results
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { cleanCommitOf, readRecord, recordText, writeRecord } from "./nightly-records.mjs";
import { STAGES } from "./nightly-stages.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** The package is built once, before the first part, so no part tests a later commit. */
const builtCommit = cleanCommitOf(root);

const MAX_MINUTES = 60;

const PARTS = Object.entries(STAGES).flatMap(([stage, { parts = 1 }]) =>
  Array.from({ length: parts }, (_, at) => ({
    stage,
    name: parts === 1 ? stage : `${stage}-${at + 1}`,
    index: at + 1,
    count: parts,
  })),
);

/** @param {readonly string[]} names of stages or parts; none means all. */
const partsNamed = (names) => {
  const unknown = names.find((typed) =>
    PARTS.every(({ stage, name }) => typed !== stage && typed !== name),
  );
  if (unknown !== undefined)
    throw new Error(`expected a stage (${Object.keys(STAGES).join(", ")}), actual "${unknown}"`);
  return PARTS.filter(
    ({ stage, name }) => names.length === 0 || names.includes(stage) || names.includes(name),
  );
};

/** Returns one shard of each stage of `parts`. @param {typeof PARTS} parts @param {string} shard */
const shardsOf = (parts, shard) => {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count)
    throw new Error(`--shard: expected I/N with I from 1 to N, actual "${shard}"`);
  const stages = [...new Set(parts.map(({ stage }) => stage))];
  return stages.map((stage) => ({
    stage,
    name: count === 1 ? stage : `${stage}-${index}-of-${count}`,
    index,
    count,
  }));
};

/** Returns the chosen parts, each with its arguments for Node. @throws Error for bad arguments. */
const readArguments = () => {
  const { values, positionals } = parseArgs({
    options: {
      smoke: { type: "boolean" },
      list: { type: "boolean" },
      shard: { type: "string" },
      again: { type: "boolean" },
      summary: { type: "boolean" },
    },
    allowPositionals: true,
  });
  const named = partsNamed(positionals);
  const chosenShard = values.shard ?? (values.smoke ? "1/1" : undefined);
  const chosen = chosenShard === undefined ? named : shardsOf(named, chosenShard);
  const parts = chosen.map(({ stage, name, index, count }) => {
    const { args, smoke, shard } = /** @type {(typeof STAGES)[string]} */ (STAGES[stage]);
    if (shard === undefined && count > 1) throw new Error(`--shard: ${stage} has no parts`);
    const part = shard?.(index, count) ?? [];
    const env = { ...process.env, STRATEGOS_PART: `${index}/${count}` };
    return { name, env, args: [...args, ...part, ...(values.smoke ? smoke : [])] };
  });
  return { parts, flags: values };
};

/** @param {number} since */
const minutesSince = (since) => (performance.now() - since) / 60_000;

/** @param {ReturnType<typeof readArguments>["parts"][number]} part */
const runPart = ({ name, args, env }) => {
  console.log(`\n$ node ${args.join(" ")}`);
  const since = performance.now();
  const { status, signal, error } = spawnSync(process.execPath, args, {
    cwd: root,
    env,
    stdio: "inherit",
  });
  const outcome = error?.message ?? signal ?? `exit status ${status}`;
  const minutes = minutesSince(since);
  console.log(`nightly: ${name}: ${outcome} after ${minutes.toFixed(1)} min`);
  if (minutes > MAX_MINUTES)
    console.log(`nightly: ${name} took more than an hour: give its stage more parts`);

  // If the sources have changed since the build, the part has tested no single commit.
  const commit = cleanCommitOf(root) === builtCommit ? builtCommit : null;
  return { commit, node: process.versions.node, args, passed: status === 0, outcome, minutes };
};

/**
 * Whether a record is of this commit, and of this major version of Node.
 *
 * @param {ReturnType<typeof readRecord>} record
 */
const isCurrent = (record) =>
  record !== null &&
  record.commit !== null &&
  record.commit === builtCommit &&
  Number.parseInt(record.node) === Number.parseInt(process.versions.node);

const main = () => {
  const { parts, flags } = readArguments();
  if (flags.list) {
    for (const { name } of parts) console.log(name);
    return 0;
  }

  const folder = join(root, "out/nightly", flags.smoke ? "smoke" : "");
  const summary = [];
  let passed = 0;
  for (const part of parts) {
    let record = readRecord(folder, part.name);
    let counts = isCurrent(record);
    if (!flags.summary && (flags.again || !(counts && record?.passed))) {
      record = runPart(part);
      counts = true;
      writeRecord(folder, part.name, record);
    } else if (!flags.summary)
      console.log(`nightly: ${part.name}: skipped, since it has passed; --again repeats it`);
    if (counts && record?.passed) passed++;
    summary.push(
      `${part.name.padEnd(12)} ${recordText(record)}${record && !counts ? " (outdated)" : ""}`,
    );
  }

  console.log(`\n${summary.join("\n")}\nnightly: ${passed} of ${parts.length} passed`);
  return passed === parts.length ? 0 : 1;
};

try {
  process.exitCode = main();
} catch (error) {
  console.error(`nightly: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 2;
}
