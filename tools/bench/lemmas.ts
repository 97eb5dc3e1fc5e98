/** Measures the method `lemmas` against the fastest search, as whole commands. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CheckReport } from "../../checks/results/report.ts";
import { catalogue } from "../../models/index.ts";
import { aimText, type Benchmark, medianOf } from "./benchmark.ts";
import { run } from "./command.ts";
import { printTable, showProgress } from "./output.ts";
import { type Build, COMPILED, programOf, withFolder } from "./program.ts";
import { FIVE_NODES } from "./protocols.ts";
import * as spin from "./spin.ts";

/** How many times as fast as the best search `--fastest` should decide the checks `FIVE_NODES`. */
const SPEED_UP = 20;
/** A search is stopped once it has shown the speed-up with this margin. */
const MARGIN = 1.1;
/** SPIN runs on one core, and its time is divided by this, as if a second core doubled its speed. */
const SPIN_CORES = 2;
/** The number of states for which SPIN's hash table is sized. */
const SPIN_STATES = 2 ** 26;

/** A module that varies the built Raft, as a user's file would. */
const RAFT_FILE = `${COMPILED}/raft.mjs`;
const RAFT_MODULE = `import raft from "../../dist/models/consensus/raft.js";
import { largeRaft } from "./tools/bench/large-raft.js";
export default largeRaft(raft);
`;
const RAFT = `${RAFT_FILE} --scenario`;
/** Larger checks, each with its aim in seconds. */
const TIMED = {
  [`${RAFT} restarts`]: 10,
  [`${RAFT} three-terms`]: 5,
  "paxos --scenario duel --nodes 5 --param ballots=9": 20,
  "pbft --nodes 7 --traitors 2 --property agreement --property all-execute": 60,
};
const LARGEST = `${RAFT} three-terms-two-commands`;
/** Checks that lemmas leave to the search, which the race should hardly slow down. */
const UNDECIDED = ["zab --scenario broken-link-two-epochs", "raft --scenario four-terms"];
const TINY = "paxos --scenario two-ballots";

const SEARCH = "--fastest --method search";
const TIMEOUT = { aims: 300, survey: 30 };
const MIN_SURVEYED_STATES = 100_000;

/** @throws unless the check passes or is undecided, since all measured models are correct. */
const timeCheck = async (build: Build, command: string, timeout: number) => {
  showProgress(command);
  const args = ["check", ...command.split(" "), "--json", "--timeout", String(Math.ceil(timeout))];
  const since = performance.now();
  const { status, stdout, stderr } = await run(process.execPath, [programOf(build), ...args], {
    cwd: build.root,
  });
  const elapsed = (performance.now() - since) / 1_000;
  const report = stdout === "" ? null : (JSON.parse(stdout) as CheckReport);
  const holds = report?.verdict === "holds-within-bounds";
  if (report === null || (!holds && report.verdict !== "budget-exceeded"))
    throw new Error(`check ${command} failed (exit status ${status}):\n${stderr}`);

  // A stopped search is followed by a diagnosis, which must not count towards its lower bound.
  const seconds = report.stopped === null ? elapsed : report.seconds;
  const text = `${report.stopped === null ? "" : "over "}${seconds.toFixed(1)} s`;
  return { report, holds, seconds, text, toVerdict: holds ? seconds : Infinity };
};

type FiveNodes = (typeof FIVE_NODES)[number];

const timeSpin = ({ name, full }: FiveNodes, timeout: number) =>
  withFolder(async (folder) => {
    showProgress(`SPIN: ${name}`);
    const file = join(spin.PROMELA_FOLDER, `${name}.pml`);
    const size = { ...full, states: SPIN_STATES };
    const { search } = await spin.verifierOf(folder, file, size, spin.HASH_COMPACT);
    const found = await search(SPIN_CORES * timeout);
    if (found === null || found.verdict === "violated") throw new Error(`SPIN fails on ${name}`);

    const { verdict, seconds, states } = found;
    const text = `${verdict} after ${seconds.toFixed(1)} s on one core, with ${states} states`;
    return { seconds: seconds / SPIN_CORES, text };
  });

const compareWithSearches = async (build: Build, protocol: FiveNodes) => {
  const { name, scenario, full } = protocol;
  const options = Object.entries(full.parameters!).map((entry) => `--param ${entry.join("=")}`);
  const command = [name, "--scenario", scenario, ...options].join(" ");

  const raced = await timeCheck(build, `${command} --fastest`, TIMEOUT.aims);
  const timeout = raced.holds ? MARGIN * SPEED_UP * raced.seconds : TIMEOUT.aims;
  const searched = await timeCheck(build, `${command} ${SEARCH}`, timeout);
  const rival = (await spin.hasSpin()) ? await timeSpin(protocol, timeout) : null;
  const best = Math.min(searched.seconds, rival?.seconds ?? Infinity);
  return [
    `${command}: ${raced.text} by ${raced.report.method}`,
    `  search: ${searched.text}, with ${searched.report.states} states`,
    `  SPIN: ${rival?.text ?? "not measured; it needs the Debian packages spin and gcc"}`,
    aimText("times as fast", best / raced.toVerdict, "at least", SPEED_UP),
  ];
};

const measureCostOfRace = async (build: Build, command: string, rounds: number) => {
  const ratios = [];
  for (let round = 0; round < rounds; round++) {
    const raced = await timeCheck(build, `${command} --fastest`, TIMEOUT.aims);
    const searched = await timeCheck(build, `${command} ${SEARCH}`, TIMEOUT.aims);
    ratios.push(raced.toVerdict / searched.toVerdict);
  }
  return aimText(`time with the race for ${command}`, medianOf(ratios), "at most", 1.1);
};

export const measureLemmas: Benchmark = async ({ build, smoke, rounds }) => {
  if (smoke) return [await measureCostOfRace(build, TINY, 1)];

  writeFileSync(join(build.root, RAFT_FILE), RAFT_MODULE);
  for (const protocol of FIVE_NODES) printTable(await compareWithSearches(build, protocol));

  const lines = [];
  for (const [command, aim] of Object.entries(TIMED)) {
    for (const method of ["--fastest", "--method lemmas"]) {
      const { toVerdict } = await timeCheck(build, `${command} ${method}`, TIMEOUT.aims);
      lines.push(aimText(`seconds for ${command} ${method}`, toVerdict, "at most", aim));
    }
  }
  const largest = await timeCheck(build, `${LARGEST} --fastest`, TIMEOUT.aims);
  lines.push(`${LARGEST}: ${largest.report.verdict} after ${largest.text}`);
  printTable(lines);

  const costs = [];
  for (const command of UNDECIDED) costs.push(await measureCostOfRace(build, command, rounds));
  return costs;
};

/** Says for each large scenario of the catalogue whether lemmas apply, and what they gain. */
export const surveyLemmas: Benchmark = async ({ build, smoke }) => {
  const large = catalogue.flatMap(({ name, scenarios }) =>
    Object.entries(scenarios).flatMap(([scenario, { expect }]) =>
      expect?.verdict === "holds-within-bounds" && (expect.states ?? 0) > MIN_SURVEYED_STATES
        ? [`${name} --scenario ${scenario}`]
        : [],
    ),
  );

  const lines = [];
  for (const command of smoke ? [TINY] : large) {
    const proved = await timeCheck(build, `${command} --method lemmas`, TIMEOUT.survey);
    const { skipped, properties } = proved.report;
    if (proved.holds) {
      const searched = await timeCheck(build, `${command} ${SEARCH}`, TIMEOUT.survey);
      const gain = (searched.seconds / proved.seconds).toFixed(1);
      lines.push(`${command}: proved in ${proved.text}; search ${searched.text}; gain ${gain}`);
      continue;
    }

    const decided = properties.filter(({ status }) => status === "holds").map(({ name }) => name);
    lines.push(
      `${command}: no verdict in ${proved.text}; ${skipped ?? `proved: ${decided.join(", ") || "nothing"}`}`,
      ...new Set(properties.flatMap(({ reason }) => (reason ? [`  ${reason}`] : []))),
    );
  }
  return lines;
};
