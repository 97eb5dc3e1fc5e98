/**
 * A soak test of `consensus`: many runs of our own implementations, which must raise no alarm. It
 * prints the speed and the live heap as it goes, so Node needs `--expose-gc`.
 *
 *     consensus-soak.js [--runs N] [--seed N] [raft] [multi-paxos] [zab] [pbft]
 */
import { parseArgs } from "node:util";
import { simulate, type World } from "strategos/sim";
import { grouped } from "../../checks/base/text.ts";
import multiPaxos from "../../examples/consensus/multi-paxos.ts";
import pbft from "../../examples/consensus/pbft.ts";
import raft from "../../examples/consensus/raft.ts";
import zab from "../../examples/consensus/zab.ts";
import { cpuSeconds, liveHeap } from "./usage.ts";

const WORLDS: Readonly<Record<string, World>> = { raft, "multi-paxos": multiPaxos, zab, pbft };
const SAMPLES = 10;

/** Returns whether all runs were taken without an alarm. */
const soak = async (name: string, runs: number, seed: number): Promise<boolean> => {
  const began = cpuSeconds();
  const progress = (done: number): string =>
    `${name}: ${grouped(done)} runs, ${(done / (cpuSeconds() - began)).toFixed(1)} in a CPU second`;
  const onRuns = (done: number): void => {
    if (done % Math.ceil(runs / SAMPLES) === 0)
      console.log(`  ${progress(done)}, live heap ${(liveHeap() / 2 ** 20).toFixed(1)} MiB`);
  };

  const report = await simulate(WORLDS[name]!, { runs, seed, onRuns });
  const { verdict, search, coverage, property, reason, problem, schedule } = report;
  // A few runs may leave a kind of fault unused, which is vacuous but no alarm.
  const isSilent = search.runs === runs && ["nothing-found", "vacuous"].includes(verdict);
  const counts = [
    ...(coverage.marks ?? []).map(({ kind, times }) => `${kind} ${grouped(times)}`),
    ...coverage.faults.map(({ fault, times }) => `${fault} ${grouped(times)}`),
  ];

  console.log(
    `${progress(search.runs)}, seed ${seed}: ${isSilent ? "no alarm" : "ALARM"}, ${verdict}`,
  );
  for (const line of [
    counts.join(", "),
    property,
    reason,
    problem?.message,
    schedule?.token,
    ...report.vacuity,
  ])
    if (line) console.log(`  ${line}`);
  return isSilent;
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: "string", default: "10000" }, seed: { type: "string", default: "1" } },
});
const all = Object.keys(WORLDS);
if (!positionals.every((name) => all.includes(name)))
  throw new Error(`expected some of ${all.join(", ")}, actual "${positionals.join(" ")}"`);

for (const name of positionals.length > 0 ? positionals : all)
  if (!(await soak(name, Number(values.runs), Number(values.seed)))) process.exitCode = 1;
