/** Runs tests in a copy of the repository, stopping at the first failure. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { runNode } from "../support/processes.ts";

export type Outcome =
  | { readonly kind: "passed" }
  | {
      readonly kind: "failed";
      readonly test: string;
      readonly file: string;
      readonly late: boolean;
    }
  /** Inconclusive: the run did not pass, but no test failed. */
  | { readonly kind: "broken"; readonly why: string };

/** The fields of Vitest's JSON report that are used here. */
export interface VitestReport {
  readonly success: boolean;
  readonly numPassedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly {
      readonly fullName: string;
      readonly status: string;
      readonly failureMessages: readonly string[] | null;
    }[];
  }[];
}

/**
 * @param seconds the time limit of each test, by default that of `npm test`. The whole run is
 * killed after twice as long, since Vitest cannot stop a test that never yields.
 */
export const runTests = async (
  folder: string,
  file: string,
  seconds = Infinity,
): Promise<Outcome> => {
  const report = join(folder, "report.json");
  rmSync(report, { force: true });
  const vitest = join(folder, "node_modules/vitest/vitest.mjs");
  const options = ["--no-cache", "--bail=1", "--reporter=json", `--outputFile=${report}`];
  const limit = seconds === Infinity ? [] : [`--testTimeout=${seconds * 1_000}`];
  const { status, err } = await runNode([vitest, "run", file, ...options, ...limit], {
    cwd: folder,
    stdio: ["ignore", "ignore", "pipe"],
    timeout: 2 * seconds * 1_000,
  });
  if (status === null)
    return { kind: "broken", why: `killed, or timed out after ${2 * seconds} s` };
  if (!existsSync(report)) return { kind: "broken", why: `no report: ${firstLine(err)}` };
  return outcomeOf(
    JSON.parse(readFileSync(report, "utf8")) as VitestReport,
    folder,
    firstLine(err),
  );
};

/** @param stderrLine the first line of Vitest's stderr, used if the report explains nothing. */
export const outcomeOf = (json: VitestReport, folder: string, stderrLine: string): Outcome => {
  for (const { name, assertionResults } of json.testResults)
    for (const { fullName: test, status, failureMessages } of assertionResults)
      if (status === "failed") {
        const late = failureMessages?.some((it) => it.includes("Test timed out in")) ?? false;
        return { kind: "failed", test, file: name.replace(`${folder}/`, ""), late };
      }
  const broken = json.testResults.find(({ status }) => status === "failed");
  if (broken !== undefined) return { kind: "broken", why: firstLine(broken.message) };
  if (json.success && json.numPassedTests > 0) return { kind: "passed" };
  return { kind: "broken", why: stderrLine === "" ? "no test ran" : stderrLine };
};

const firstLine = (text: string): string =>
  text
    .split("\n")
    .find((line) => line.trim() !== "")
    ?.trim() ?? "";
