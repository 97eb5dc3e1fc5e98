// The runner behind the npm scripts: `node tools/scripts/task.mjs NAME [ARGUMENT...]`. It prepares
// the clone with ready.mjs, so that any task can be the first, and then runs the task's commands
// until one fails. It prints nothing itself, and ends with the status or signal of the last
// command.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { isatty } from "node:tty";
import { join } from "node:path";
import { NODE_FLAGS } from "../../test/support/node-flags.mjs";

const VITEST = "node_modules/vitest/vitest.mjs run";
const NATIVE = NODE_FLAGS.join(" ");
const TSC = "node_modules/typescript/bin/tsc";
const OXFMT = "node_modules/oxfmt/bin/oxfmt";
const ATTW =
  "--import ./tools/scripts/index-package-folders.mjs node_modules/@arethetypeswrong/cli/dist/index.js";
const SOURCES = "models checks impl test tools examples vitest.config.ts";
const PROJECTS = [".", "checks/pages", "test/browser", "examples", "tools/site"];

const READY = "tools/scripts/ready.mjs";
const READY_FOR_ALL = `${READY} --examples --site`;
const API_REFERENCE = [`${READY} --site`, "tools/site/api/main.ts"];

/**
 * The commands of each task, as arguments of Node. The user's arguments go to the last command.
 *
 * @type {Readonly<Record<string, readonly string[]>>}
 */
const TASKS = {
  start: [READY, "tools/scripts/start.mjs"],

  test: [READY, "tools/queue/test.ts"],
  verify: [READY_FOR_ALL, "tools/queue/verify.ts"],
  "test:full": [`${READY} --examples`, `${VITEST} --exclude=**/*.browser.ts`],
  "test:browser": [
    `${READY} --site`,
    "tools/scripts/chromium.mjs",
    `${VITEST} --exclude=**/*.test.ts`,
  ],
  fuzz: [READY, `${NATIVE} test/fuzz/main.ts`],
  laws: [READY, `${NATIVE} test/laws/main.ts`],
  mutants: [READY, "test/mutants/main.ts"],
  recheck: [READY, `${NATIVE} test/proofs/recheck/main.ts`],
  histories: [READY, "tools/scripts/public-histories.ts"],
  logs: [READY, "tools/scripts/public-logs.ts"],
  bench: [READY, "tools/bench/main.ts"],

  typecheck: [READY_FOR_ALL, ...PROJECTS.map((project) => `${TSC} -p ${project} --checkers 1`)],
  lint: [READY_FOR_ALL, `node_modules/oxlint/bin/oxlint --type-aware --deny-warnings ${SOURCES}`],
  format: [READY, `${OXFMT} ${SOURCES}`],
  "format:check": [READY, `${OXFMT} --check ${SOURCES}`],
  deadcode: [READY_FOR_ALL, "node_modules/knip/bin/knip.js"],
  "package:check": [
    READY,
    "node_modules/publint/src/cli.js --strict",
    `${ATTW} --pack . --profile esm-only`,
  ],
  "try:package": [READY, "tools/scripts/try-package.mjs"],

  docs: [...API_REFERENCE, "tools/scripts/docs.ts"],
  "docs:api": API_REFERENCE,
  site: [`${READY} --site`, "tools/site/build.ts"],
  pictures: [READY, "tools/scripts/pictures.mjs"],
};

const SIGNALS = /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]);

/**
 * Runs Node, and passes signals on to it. If the child fails or is interrupted, this process ends
 * in the same way.
 *
 * @param {readonly string[]} args
 */
async function runOrExit(args) {
  const child = spawn(process.execPath, args, { stdio: "inherit" });
  let isInterrupted = false;
  /** @param {NodeJS.Signals} signal */
  const forward = (signal) => {
    isInterrupted = true;
    // A terminal sends Ctrl-C to the child as well, and a second one would cut its clean-up short.
    const isCtrlC = signal === "SIGINT" && [0, 1, 2].some(isatty);
    if (!isCtrlC) child.kill(signal);
  };

  for (const signal of SIGNALS) process.on(signal, forward);
  await once(child, "exit");
  for (const signal of SIGNALS) process.off(signal, forward);

  if (child.signalCode !== null) process.kill(process.pid, child.signalCode);
  if (child.exitCode !== 0 || isInterrupted) process.exit(child.exitCode ?? 1);
}

const [name = "", ...userArgs] = process.argv.slice(2);
const commands = Object.hasOwn(TASKS, name) ? TASKS[name] : undefined;
if (commands === undefined) {
  console.error(`task: expected one of ${Object.keys(TASKS).join(", ")}, actual "${name}"`);
  process.exit(2);
}

process.chdir(join(import.meta.dirname, "../.."));
for (const [index, command] of commands.entries()) {
  const isLast = index === commands.length - 1;
  await runOrExit([...command.split(" "), ...(isLast ? userArgs : [])]);
}
