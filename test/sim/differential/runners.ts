/**
 * Runs small programs on real Node and in a host. A program is an expression that may use `await`,
 * the names of `PRELUDE`, and an empty folder `dir`. Its output is its value or its error, as text.
 */
import { join } from "node:path";
import { simulate, world } from "../../../checks/sim.ts";
import { LATEST_TOKEN_VERSION } from "../../../checks/sim/kernel/compatibility.ts";
import { runNode } from "../../support/processes.ts";
import { project } from "../modules/project.ts";

const MODULES = "crypto fs os path perf_hooks timers tty util v8 vm worker_threads zlib";

const PRELUDE = `
  const [${MODULES.split(" ").join()}] = "${MODULES}".split(" ").map((name) => require(name));
  const fsp = fs.promises;
  const { once } = require("events");
  const { text } = require("stream/consumers");
  const sleep = require("timers/promises").setTimeout;
  /** Node throws if it collects an open handle. */
  const handles = [];
  const opened = async (...args) => (handles.push(await fsp.open(...args)), handles.at(-1));
  const aborted = () => AbortSignal.abort();
  const failure = (error) => ["fails", error.name, error.code, error.syscall].filter(Boolean).join(" ");

  /** The result or the failure of each function, in turn. */
  const each = async (...calls) => {
    const results = [];
    for (const call of calls) results.push(await Promise.try(call).catch(failure));
    return results;
  };
  /** Calls a function with a callback, and tells an error that it throws from one that it passes. */
  const called = (target, name, ...args) => new Promise((resolve) => {
    try {
      target[name](...args, (error, ...results) => resolve(error instanceof Error ? failure(error) : [error, results[0], results[1]]));
    } catch (error) {
      resolve("at once " + failure(error));
    }
  });
  /** The outcomes of the synchronous form, the callback form and the promise form of a function. */
  const forms = (name, ...args) =>
    each(() => fs[name + "Sync"](...args), () => called(fs, name, ...args), () => fsp[name](...args));

  const outputOf = async (program, dir) => {
    const file = (name = "f", data = "hello", mode) => (fs.writeFileSync(dir + "/" + name, data, { mode }), dir + "/" + name);
    const folder = (name = "d", mode = 0o755) => {
      fs.mkdirSync(dir + "/" + name);
      file(name + "/f");
      fs.chmodSync(dir + "/" + name, mode);
      return dir + "/" + name;
    };
    const value = await program({ dir, file, folder }).catch(failure);
    return util.inspect(value, { depth: 6, breakLength: Infinity }).replaceAll(dir, "DIR");
  };`;

/** Root may access any file, so the real process becomes the user of hosts. */
const MAIN = `
  if (require.main === module) (async () => {
    if (process.getuid?.() === 0) process.setgroups([]), process.setgid(1000), process.setuid(1000);
    const unlock = (path) => {
      if (!fs.lstatSync(path).isDirectory()) return;
      fs.chmodSync(path, 0o700);
      for (const name of fs.readdirSync(path)) unlock(path + "/" + name);
    };
    const outputs = [];
    const alive = setInterval(() => {}, 1000);
    for (const program of programs) {
      process.umask(0o22);
      const dir = fs.realpathSync(fs.mkdtempSync("/tmp/strategos-differential-"));
      outputs.push(await outputOf(program, dir));
      unlock(dir);
      fs.rmSync(dir, { recursive: true });
    }
    process.stdout.write("\\n" + JSON.stringify(outputs), () => process.exit());
  })();`;

/** Writes the programs into one module, and returns its path. */
export const moduleOf = (programs: readonly string[]): string => {
  const functions = programs.map((program) => `async ({ dir, file, folder }) => (${program})`);
  const text = `${PRELUDE}
    const programs = [${functions.join(",\n")}];
    exports.run = (index) => (fs.mkdirSync("/tmp/dir"), outputOf(programs[index], "/tmp/dir"));
    ${MAIN}`;
  return join(project({ "programs.cjs": text }), "programs.cjs");
};

export const outputsOnNode = async (module: string): Promise<readonly string[]> => {
  const { status, out, err } = await runNode(["--no-warnings", module]);
  if (status !== 0) throw new Error(err);
  return JSON.parse(out.slice(out.lastIndexOf("\n")));
};

export const REFUSED = "the host refuses";

export const outputInHost = async (module: string, index: number): Promise<string> => {
  let output = "the program never ends";
  const program = world((w) =>
    w.host("a", async (host) => {
      output = await (await host.import(module)).run(index);
    }),
  );
  const { problem, reason } = await simulate(program, { replay: `v${LATEST_TOKEN_VERSION}; 1` });
  if (problem === null) return reason ?? output;
  return /not simulated|draws real random/.test(problem.message) ? REFUSED : problem.message;
};
