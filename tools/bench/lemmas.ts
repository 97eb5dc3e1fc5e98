/** Measures the method `lemmas` against the fastest search, as whole commands. */
import type { CheckReport } from "../../checks/results/report.ts";
import { catalogue } from "../../models/index.ts";
import { aimText, type Benchmark, showProgress } from "./benchmark.ts";
import { run } from "./command.ts";
import { type Build, programOf } from "./program.ts";

const SPEED_UP = 20;
/** The checks that `--fastest` should decide `SPEED_UP` times as fast as a search. */
const COMPARED = [
  "paxos --scenario duel --nodes 5",
  "raft --scenario replicates --param servers=5",
];
/** The checks that no search finishes, each with its aim in seconds. */
const TIMED = {
  "tools/bench/restarting-raft.ts": 10,
  "paxos --scenario duel --nodes 5 --param ballots=9": 20,
  "pbft --nodes 7 --traitors 2 --property agreement --property all-execute": 60,
};
/** A check that lemmas leave to the search, which the race should hardly slow down. */
const UNDECIDED = "zab --scenario broken-link-two-epochs";
const TINY = "paxos --scenario two-ballots";

const SEARCH = "--fastest --method search";
const TIMEOUT = { aims: 300, survey: 60 };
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

export const measureLemmas: Benchmark = async ({ build, smoke }) => {
  const lines = [];
  for (const command of smoke ? [TINY] : COMPARED) {
    const raced = await timeCheck(build, `${command} --fastest`, TIMEOUT.aims);
    const timeout = Math.min(TIMEOUT.aims, 1.5 * SPEED_UP * raced.seconds);
    const searched = await timeCheck(build, `${command} ${SEARCH}`, timeout);
    lines.push(
      `${command}: ${raced.text} by ${raced.report.method}; search alone ${searched.text}`,
      aimText("times as fast", searched.seconds / raced.toVerdict, "at least", SPEED_UP),
    );
  }
  if (smoke) return lines;

  for (const [command, aim] of Object.entries(TIMED)) {
    const { toVerdict } = await timeCheck(build, `${command} --fastest`, TIMEOUT.aims);
    lines.push(aimText(`seconds for ${command}`, toVerdict, "at most", aim));
  }

  const raced = await timeCheck(build, `${UNDECIDED} --fastest`, TIMEOUT.aims);
  const searched = await timeCheck(build, `${UNDECIDED} ${SEARCH}`, TIMEOUT.aims);
  const cost = raced.toVerdict / searched.toVerdict;
  return [...lines, aimText(`time with the race for ${UNDECIDED}`, cost, "at most", 1.1)];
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
      ...properties.flatMap(({ reason }) => (reason ? [`  ${reason}`] : [])),
    );
  }
  return lines;
};
