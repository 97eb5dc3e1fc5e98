/** Compares `--fastest` and plain `check` with the best single method. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { CheckReport } from "../../checks/results/report.ts";
import { aimText, type Benchmark, figureText, medianOf } from "./benchmark.ts";
import { run } from "./command.ts";
import { showProgress } from "./output.ts";
import { type Build, COMPILED, programOf } from "./program.ts";

/** Marks a bug that is written into the model, so that the checker cannot know that there is one. */
const WRITTEN = "written:";

/**
 * `fischer`, `voting`, `non-blocking-commit` and `ibft-locks` have joint steps. `ibft-locks` and
 * `scylla-lwt-read` declare symmetry, and no other model gives the engines a hint.
 */
const CHECKS = [
  "tools/bench/plain-raft.ts",
  "tools/bench/plain-raft.ts --bug any-log",
  "test/reference/read-index.ts --nodes 5 --bug reads-before-it-commits",
  `tools/bench/plain-raft.ts ${WRITTEN}any-log`,
  `tools/bench/plain-raft.ts ${WRITTEN}forgets-vote --scenario restarts`,
  "test/reference/two-phase.ts --param rms=12",
  "test/reference/paxos.ts --param clients=3 --bug proposes-its-own-value",
  "test/reference/fenced-manifest.ts --param writers=3 --bug no-fence",
  "test/reference/fischer.ts --param processes=4",
  "test/reference/voting.ts --param ballots=3",
  "test/reference/non-blocking-commit.ts --param processes=4",
  "test/reference/non-blocking-commit.ts --param processes=4 --bug commits-on-a-majority",
  "two-phase-commit --param participants=7",
  "three-phase-commit --param participants=5",
  "presumed-abort --param participants=4",
  "try-confirm-cancel --param branches=4",
  "chang-roberts --nodes 7",
  "rumour-mongering --nodes 5",
  "queue-redelivery --param consumers=3 --param jobs=3",
  "test/reference/ibft-locks.ts --param rounds=4",
  "test/reference/scylla-lwt-read.ts --param replicas=5 --bug empty-read",
];
const TINY = "two-phase-commit --scenario coordinator-crashes";

const SINGLE_METHODS = {
  simulation: "simulate --guided",
  lemmas: "check --method lemmas",
  search: "check --method search --fastest",
  "plain search": "check --method search",
};
/** The best method may have no verdict within these seconds. Its check then has no ratios. */
const MAX_SECONDS = 40;
/** A race is stopped at this multiple of the best time. */
const MAX_RATIO = 6;
/** A bug is easy if simulation finds it within these seconds, not counting the program's start-up. */
const EASY_SECONDS = 1;
/** What a plain check prints on standard error when another method has a violation. */
const EARLY_VIOLATION = /found that .* is violated/;

/** Copies a model's file so that it imports the built package, as a user's file does. */
const asUserModel = ({ root }: Build, model: string): string => {
  if (!model.endsWith(".ts")) return model;
  const copy = join(root, COMPILED, basename(model));
  const source = readFileSync(join(root, model), "utf8");
  writeFileSync(copy, source.replaceAll(/ from "[^"]+";/g, ' from "strategos/model";'));
  return copy;
};

/** Writes a module whose model has a bug's rules and durable fields as its own, and returns its path. */
const withBugWritten = (file: string, bug: string): string => {
  const wrapper = file.replace(/\.ts$/, `-${bug}.ts`);
  const source = `import model from "./${basename(file)}";
    const { rules = {}, durable = {} } = model.bugs["${bug}"];
    const extended = (byRole, more) =>
      Object.fromEntries(Object.entries(byRole).map(([role, own]) => [role, { ...own, ...more(role) }]));
    const roles = extended(model.vocabulary.roles, (role) => durable[role] && { durable: durable[role] });
    const vocabulary = { ...model.vocabulary, roles };
    export default { ...model, vocabulary, rules: extended(model.rules, (role) => rules[role]), bugs: {} };`;
  writeFileSync(wrapper, source);
  return wrapper;
};

interface Timing extends Pick<CheckReport, "verdict" | "method"> {
  readonly seconds: number;
}

/** Returns null if the command has no verdict within the limit. */
const timeVerdict = async (
  build: Build,
  command: string,
  check: string,
  limit: number,
): Promise<Timing | null> => {
  showProgress(`${command} ${check}`);
  const [model, ...words] = check.split(" ");
  const written = words.find((word) => word.startsWith(WRITTEN));
  const choices = words.filter((word) => word !== written);
  const file = asUserModel(build, model!);
  const args = [
    programOf(build),
    ...command.split(" "),
    written === undefined ? file : withBugWritten(file, written.slice(WRITTEN.length)),
    ...choices,
    "--json",
  ];
  const since = performance.now();
  const { status, stdout, stderr } = await run(process.execPath, args, {
    timeout: Math.ceil(1_000 * limit),
    killSignal: "SIGKILL",
    ...(command === "check" && { until: EARLY_VIOLATION }),
  });
  const seconds = (performance.now() - since) / 1_000;
  if (status === 2) throw new Error(`${command} ${check} failed:\n${stderr}`);
  if (EARLY_VIOLATION.test(stderr)) return { verdict: "violated", method: "simulation", seconds };
  if (status === null) return null;

  const { verdict, method } = JSON.parse(stdout) as CheckReport;
  return ["violated", "holds-within-bounds", "vacuous"].includes(verdict)
    ? { verdict, method, seconds }
    : null;
};

/** Returns the fastest single method, and the time of each. @throws if two verdicts differ. */
const timeSingleMethods = async (build: Build, check: string, race: Timing | null) => {
  // The race's winner runs first, since each later method is stopped at the best time so far.
  const methods = Object.entries(SINGLE_METHODS)
    .filter(([name]) => name !== "simulation" || race?.verdict !== "holds-within-bounds")
    .toSorted(([one], [other]) => Number(other === race?.method) - Number(one === race?.method));
  const times = new Map<string, number>();
  for (const [name, command] of methods) {
    const single = await timeVerdict(
      build,
      command,
      check,
      Math.min(MAX_SECONDS, ...times.values()),
    );
    if (single === null) continue;
    expectSameVerdict(check, race, single);
    times.set(name, single.seconds);
  }
  const [best = ["no verdict", NaN] as const] = [...times].toSorted(
    ([, one], [, other]) => one - other,
  );
  return { best: { name: best[0], seconds: best[1] }, times };
};

const expectSameVerdict = (check: string, one: Timing | null, other: Timing | null): void => {
  if (one !== null && other !== null && one.verdict !== other.verdict)
    throw new Error(`${check}: the verdicts are ${one.verdict} and ${other.verdict}`);
};

/** Times one check, and returns its ratios under the aims that apply to it. */
const compareMethods = async (build: Build, check: string, startSeconds: number) => {
  const two = await timeVerdict(build, "check --fastest --threads 2", check, MAX_SECONDS);
  const { best, times } = await timeSingleMethods(build, check, two);
  const timeAgainstBest = async (command: string) => {
    if (Number.isNaN(best.seconds)) return null;
    const timing = await timeVerdict(build, command, check, MAX_RATIO * best.seconds);
    expectSameVerdict(check, two, timing);
    return timing;
  };
  const one = await timeAgainstBest("check --fastest --threads 1");
  const isEasy = (times.get("simulation") ?? Infinity) <= startSeconds + EASY_SECONDS;
  const plain = isEasy ? await timeAgainstBest("check") : null;

  const ratioOf = (timing: Timing | null, seconds = best.seconds) =>
    (timing?.seconds ?? Infinity) / seconds;
  const textOf = (timing: Timing | null): string =>
    timing === null
      ? "no verdict"
      : `${timing.seconds.toFixed(1)} s by ${timing.method} (${figureText(ratioOf(timing))})`;
  const isSearched = two?.method === "search" && two.verdict === "holds-within-bounds";
  const others = isEasy || Number.isNaN(best.seconds) ? [] : [one, ...(isSearched ? [] : [two])];
  const columns = [one, two, ...(isEasy ? [plain] : [])];
  return {
    easy: isEasy ? columns.map((timing) => ratioOf(timing, times.get("simulation"))) : [],
    searched: isSearched ? [ratioOf(two, times.get("search") ?? best.seconds)] : [],
    others: others.map((timing) => ratioOf(timing)),
    text: `${check}\n  ${best.name} ${figureText(best.seconds, 1)} s; ${columns.map(textOf).join("; ")}`,
  };
};

export const measurePortfolio: Benchmark = async ({ build, smoke }) => {
  const start = await timeVerdict(build, SINGLE_METHODS.simulation, TINY, MAX_SECONDS);
  const rows: Awaited<ReturnType<typeof compareMethods>>[] = [];
  for (const check of smoke ? [TINY] : CHECKS)
    rows.push(await compareMethods(build, check, start?.seconds ?? 0));

  const ratios = (kind: "easy" | "searched" | "others") => rows.flatMap((row) => row[kind]);
  const worst = (kind: Parameters<typeof ratios>[0]) =>
    ratios(kind).toSorted((a, b) => b - a)[0] ?? NaN;
  return [
    "the best single method; --fastest on one thread; on two; for an easy bug, plain check",
    "(in brackets: the ratio to the best single method)",
    ...rows.map(({ text }) => text),
    aimText("an easy bug, worst ratio to simulation", worst("easy"), "at most", 1.5),
    aimText(
      "a pass by the search on two threads, worst ratio to the search alone",
      worst("searched"),
      "at most",
      1.2,
    ),
    aimText("any other check, worst ratio to the best method", worst("others"), "at most", 2.5),
    aimText("any other check, median ratio", medianOf(ratios("others")), "at most", 1.5),
  ];
};
