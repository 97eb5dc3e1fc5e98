/** Measures which bugs of the catalogue and of large designs guided simulation finds on one core, and how quickly. */
import { grouped } from "../../checks/base/text.ts";
import { KINDS } from "../../checks/model/kinds.ts";
import { isWitnessIn } from "../../checks/model/properties/witnesses.ts";
import { catalogue } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import type { Benchmark } from "./benchmark.ts";
import { runJsonScript } from "./command.ts";
import { LARGE_DESIGNS } from "./large-designs.ts";
import { printTable } from "./output.ts";
import { scriptOf } from "./program.ts";
import type { BugDetection, StepRates } from "./simulate-model.ts";

/** Some bugs, and the CPU seconds within which each should be found. */
interface BugTable {
  readonly title: string;
  readonly seconds: number;
  readonly bugs: readonly BugDetection[];
}

/** Bugs that need long and specific schedules, by model. */
const DEEP: Readonly<Record<string, readonly string[]>> = {
  raft: ["figure-8", "skips-the-check-before", "compares-length-only", "commits-what-it-is-told"],
  paxos: ["takes-the-earliest-value"],
  "multi-paxos": ["uses-a-ballot-again"],
  zab: [
    "never-truncates",
    "skips-synchronization",
    "hides-its-log",
    "leads-behind-others",
    "enters-before-it-writes",
  ],
  "kafka-isr": ["answers-any-epoch"],
  pbft: ["takes-the-first-certificate"],
  "fast-leader-election": ["does-not-ask-the-leader"],
};
const RATE_SECONDS = 10;

/** The bugs of a model that violate a safety property, or those that violate a liveness one. */
export const bugsOf = (model: Model, kind: "safety" | "liveness"): readonly string[] =>
  Object.entries(model.bugs).flatMap(([bug, { breaks, in: scenario }]) => {
    const isLiveness = KINDS[model.properties[breaks]!.kind].scope === "run";
    return isWitnessIn(model, breaks, scenario) || isLiveness !== (kind === "liveness")
      ? []
      : [bug];
  });

export const measureSimulation: Benchmark = async ({ build, smoke }) => {
  const measured = async <Result>(runs: readonly (readonly (string | number)[])[]) => {
    const results: Result[] = [];
    for (const words of smoke ? runs.slice(0, 1) : runs) {
      const args = (smoke ? words.with(2, 0.1) : words).map(String);
      results.push(...((await runJsonScript(scriptOf(build, "simulate-model"), args)) as Result[]));
    }
    return results;
  };
  /** @param groups for each process: the model, its parameters as JSON or "", and the bugs. */
  const table = async (title: string, seconds: number, groups: readonly (readonly string[])[]) => {
    const runs = groups.map(([model = "", ...rest]) => ["bugs", model, seconds, ...rest]);
    printTable(bugTexts({ title, seconds, bugs: await measured<BugDetection>(runs) }));
  };
  const ofCatalogue = (kind: "safety" | "liveness") =>
    catalogue
      .map((model) => [model.name, "", ...bugsOf(model, kind)])
      .filter(({ length }) => length > 2);
  const deep = Object.entries(DEEP);
  const alone = deep.flatMap(([model, bugs]) => bugs.map((bug) => [model, "", bug]));
  const scenarioOf = (name: string, bug: string): string =>
    catalogue.find((model) => model.name === name)!.bugs[bug]!.in;
  await table("safety bugs", 10, ofCatalogue("safety"));
  await table("liveness bugs", 10, ofCatalogue("liveness"));
  await table("deep bugs", 5, alone);
  await table("bugs with five servers", 60, [["raft", '{"servers":5}', "figure-8"]]);
  const large = LARGE_DESIGNS.flatMap(({ name, bugs }) =>
    Object.keys(bugs).map((bug) => [name, "", bug]),
  );
  await table("bugs of large designs", 30, large);
  return rateTexts(
    await measured<StepRates>([
      ...deep.map(([model, [bug]]) => ["rates", model, RATE_SECONDS, scenarioOf(model, bug!)]),
      ["rates", "chonky", RATE_SECONDS, "traitor"],
    ]),
  );
};

const row = (name: string, ...cells: readonly string[]): string =>
  `  ${name.padEnd(64)}${cells.map((cell) => cell.padStart(11)).join("")}`;

export const bugTexts = ({ title, seconds: limit, bugs }: BugTable): readonly string[] => {
  const inTime = bugs.filter(({ shrunk, seconds }) => shrunk !== null && seconds <= limit).length;
  return [
    `${inTime} of ${bugs.length} ${title} are found and shrunk within ${limit} CPU seconds each:`,
    row("", "shortest", "found", "steps", "CPU s"),
    ...bugs.map(({ name, length, shrunk, steps, seconds }) =>
      row(name, String(length), String(shrunk ?? "-"), grouped(steps), seconds.toFixed(1)),
    ),
  ];
};

export const rateTexts = (rates: readonly StepRates[]): readonly string[] => [
  "steps of simulation in a CPU second:",
  row("", "guided", "unguided", "ratio"),
  ...rates.map(({ name, guided, unguided }) =>
    row(name, ...[guided, unguided, guided / unguided].map((rate) => grouped(Math.round(rate)))),
  ),
];
