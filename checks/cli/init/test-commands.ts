/**
 * Chooses the commands by which a workflow runs the tests that import Strategos. The project's
 * script `test` is not enough: `mocha spec`, for example, never sees `test/races.test.mjs`.
 */
import { readdirSync } from "node:fs";
import { posix } from "node:path";
import { quoted } from "../../base/text.ts";
import type { Project } from "./project.ts";
import type { TestSource } from "./test-sources.ts";

export interface TestCommands {
  readonly commands: readonly string[];
  /** The test files that run only if the configuration of the project's runner includes them. */
  readonly unconfirmed: readonly string[];
}

const RUNS_TESTS = {
  vitest: /\bvitest\b/,
  node: /\s--test\b/,
  other: /\b(?:jest|mocha|ava|tap)\b/,
};
/** Matches a script that may never end, leave tests out, or hide their failure. */
const IS_UNRELIABLE =
  /[|;]|\s(?:-[tgwu]\b|--(?:watch|inspect|ui|update|grep|exclude|ignore|passWith|test-(?:name|skip|only)|testName|testPathIgnore))/;
/** Matches a `node --test` with a loader or variables, without which its tests may not start. */
const PREPARES_NODE =
  /^(?=.*\s--test\b).*(?:[A-Z]=|\s-r |--(?:import|require|loader|env-file|experimental))/;
const VITEST_CONFIG = /^vite(?:st)?\.(?:config|workspace)\./;

export const testCommandsOf = (tests: readonly TestSource[], project: Project): TestCommands => {
  const plans = tests.map((test) => ({ ...test, ...planTest(test, project) }));
  const always = project.declares("vitest") ? [`${project.manager.exec} vitest run`] : [];
  return {
    commands: [...new Set([...always, ...plans.flatMap(({ commands }) => commands)])],
    unconfirmed: plans.filter(({ isCertain }) => !isCertain).map(({ file }) => file),
  };
};

/** Returns the commands for one test, and whether they run it whatever the project's settings are. */
const planTest = ({ file, runner: imported }: TestSource, project: Project) => {
  const { root, declares, manager, scripts } = project;
  const hasOnlyVitest = declares("vitest") && !declares("jest") && !declares("mocha");
  const runner = imported === "other" && hasOnlyVitest ? "vitest" : imported;
  const script = scriptThatRuns({ file, runner }, project);
  const runScript = script && `${manager.name} run ${quoted(script)}`;

  if (runner === "vitest") {
    const hasConfig = readdirSync(root).some((name) => VITEST_CONFIG.test(name));
    const isCertain = !hasConfig && /\.(?:test|spec)\./.test(file);
    if (isCertain || !runScript) return { commands: [`${manager.exec} vitest run`], isCertain };
    // If the configuration excludes the file, the script must fail instead of running nothing.
    const flag = `${manager.name === "npm" ? "-- " : ""}--passWithNoTests=false`;
    return { commands: [`${runScript} ${flag}`], isCertain };
  }
  if (runScript) return { commands: [runScript], isCertain: runner === "node" };

  const allTests = manager.name === "npm" ? "npm test" : `${manager.name} run test`;
  const testScript = typeof scripts["test"] === "string" ? scripts["test"] : "";
  if (
    runner === "other" ||
    file.endsWith("ts") ||
    Object.values(scripts).some((line) => PREPARES_NODE.test(String(line)))
  )
    return { commands: [allTests], isCertain: false };

  // Yarn's own `node` also finds packages that are installed without `node_modules`.
  const byPath = `${manager.name === "yarn" ? "yarn node" : "node"} --test ${quoted(file)}`;
  // The script `test` goes first, since it may build what the test imports.
  const hasTestScript = testScript !== "" && !/no test specified|--watch/.test(testScript);
  return { commands: hasTestScript ? [allTests, byPath] : [byPath], isCertain: true };
};

/** Finds a script that passes the test's path to its runner, as the script of `init --app` does. */
const scriptThatRuns = ({ file, runner }: TestSource, { scripts }: Project): string | undefined => {
  const runsTest = (command: string): boolean =>
    RUNS_TESTS[runner].test(command) &&
    command.split(/[\s"']+/).some((word) => posix.normalize(word) === file);

  return Object.keys(scripts).find((name) => {
    const line = String(scripts[name]);
    // Only the last command counts, since options that are passed to the script go to that command.
    return !IS_UNRELIABLE.test(line) && runsTest(line.split("&&").at(-1)!);
  });
};
