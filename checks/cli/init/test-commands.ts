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

export const testCommandsOf = (tests: readonly TestSource[], project: Project): TestCommands => {
  const { root, declares, manager, scripts } = project;
  const vitest = `${manager.exec} vitest run`;
  const allTests = manager.name === "npm" ? "npm test" : `${manager.name} run test`;
  // Yarn's own `node` also finds packages that are installed without `node_modules`.
  const node = manager.name === "yarn" ? "yarn node" : "node";
  const hasVitestConfig = readdirSync(root).some((name) =>
    /^vite(?:st)?\.(?:config|workspace)\./.test(name),
  );

  // Vitest runs in any case, since a test may use Strategos through a helper.
  const commands = new Set(declares("vitest") ? [vitest] : []);
  const unconfirmed: string[] = [];
  for (const test of tests) {
    const { file } = test;
    const runner =
      test.runner === "other" && declares("vitest") && !declares("jest") && !declares("mocha")
        ? "vitest"
        : test.runner;
    const script = scriptThatRuns({ file, runner }, project);
    // A script with `--test` may give Node options that the test needs, such as a loader.
    const needsOptions = file.endsWith("ts") || RUNS_TESTS.node.test(String(scripts["test"]));

    if (runner === "vitest" && !hasVitestConfig && /\.(?:test|spec)\./.test(file))
      commands.add(vitest);
    else if (script !== undefined) commands.add(`${manager.name} run ${quoted(script)}`);
    else if (runner === "node" && !needsOptions) commands.add(`${node} --test ${quoted(file)}`);
    else {
      commands.add(runner === "vitest" ? vitest : allTests);
      unconfirmed.push(file);
    }
  }
  return { commands: [...commands], unconfirmed };
};

/** Finds a script that passes the test's path to its runner, as the script of `init --app` does. */
const scriptThatRuns = ({ file, runner }: TestSource, { scripts }: Project): string | undefined => {
  const runsTest = (command: string): boolean =>
    RUNS_TESTS[runner].test(command) &&
    command.split(/[\s"']+/).some((word) => posix.normalize(word) === file);

  return Object.keys(scripts).find((name) => {
    const line = String(scripts[name]);
    return !IS_UNRELIABLE.test(line) && line.split("&&").some(runsTest);
  });
};
