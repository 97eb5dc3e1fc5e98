/** Test helpers that run the CLI as a user would, and create temporary folders for it. */
import { mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inject, onTestFailed, vi } from "vitest";
import { orNull } from "../../checks/base/values.ts";
import { run } from "../../checks/cli/run.ts";
import { ended, start, type Ended } from "../support/processes.ts";

export const root: string = fileURLToPath(new URL("../..", import.meta.url));
export const main: string = join(root, "dist/checks/cli/main.js");

export interface Conditions {
  readonly cwd?: string;
  /** Sends SIGINT as soon as the program installs a listener for it. */
  readonly isInterrupted?: boolean;
  /** Closes standard output before anything is read. */
  readonly closeOutput?: boolean;
  /** The free memory, in MiB, that the program is made to see. */
  readonly freeMemory?: number;
  /** Environment variables to set in addition to those of the test process. */
  readonly env?: NodeJS.ProcessEnv;
}

export const strategos = async (
  args: readonly string[],
  { cwd = root, isInterrupted = false, closeOutput, freeMemory, env }: Conditions = {},
): Promise<Ended> => {
  const listening = isInterrupted ? LISTENING : [];
  const command = [...machineOf(freeMemory), ...listening, main, ...args];
  const child = start(process.execPath, command, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["pipe", "pipe", "pipe", "ipc"],
  });
  if (closeOutput) child.stdout?.destroy();
  child.once("message", () => child.kill("SIGINT"));
  const result = await ended(child);
  showOutputOnFailure(args, result);
  return result;
};

/** Node arguments that make the program send an IPC message once a command listens for SIGINT. */
const LISTENING = [
  "--import",
  'data:text/javascript,process.on("newListener",(name,f)=>name==="SIGINT"&&f.name!=="exitUnlessHandled"&&process.send("listens"))',
];

/** Node arguments that fake the free memory in /proc/meminfo. */
export const machineOf = (freeMemory: number | undefined): readonly string[] => {
  if (freeMemory === undefined) return [];
  const script = `
    import fs from "node:fs";
    import { syncBuiltinESMExports } from "node:module";
    const read = fs.readFileSync;
    fs.readFileSync = (path, ...how) =>
      path === "/proc/meminfo" ? "MemAvailable: ${freeMemory * 2 ** 10} kB" : read(path, ...how);
    syncBuiltinESMExports();`;
  return ["--import", `data:text/javascript,${encodeURIComponent(script)}`];
};

/**
 * Runs the CLI in the test process, which saves a third of a second of start-up. Use it for tests
 * that depend on neither signals nor the build.
 */
export const strategosHere = async (
  args: readonly string[],
  { cwd = root }: Pick<Conditions, "cwd"> = {},
): Promise<Ended> => {
  let [out, err] = ["", ""];
  const before = process.cwd();
  const listen = (stream: NodeJS.WriteStream, take: (text: string) => void) =>
    vi.spyOn(stream, "write").mockImplementation((text) => {
      take(String(text));
      return true;
    });
  const spies = [
    listen(process.stdout, (text) => (out += text)),
    listen(process.stderr, (text) => (err += text)),
  ];
  process.chdir(cwd);
  try {
    const status = await run(args);
    showOutputOnFailure(args, { status, out, err });
    return { status, out, err };
  } finally {
    process.chdir(before);
    for (const spy of spies) spy.mockRestore();
    // Evict temporary modules, so that the next run reloads changed files as a new process would.
    // The repository itself may be in the temporary folder.
    for (const file of Object.keys(modules).filter((name) => !name.includes(FIXTURES)))
      if (TEMPORARY.some((folder) => file.startsWith(folder)) && !file.startsWith(root))
        delete modules[file];
  }
};

/**
 * A test that expects another exit status would otherwise fail without the command's reason, which
 * is on standard error, or at the end of the report.
 */
const showOutputOnFailure = (args: readonly string[], { status, out, err }: Ended): void => {
  if (status === 0) return;
  const text = `strategos ${args.join(" ")}: ${status}\n${out.slice(-2_000)}\n${err}`;
  // Vitest refuses the hook outside a test, as in the laws.
  orNull(() => onTestFailed(() => console.error(text)));
};

/** On macOS the temporary folder is behind a symbolic link. */
const TEMPORARY = [tmpdir(), realpathSync(tmpdir())];

/** Node's cache of loaded modules. */
const modules = createRequire(import.meta.url).cache;

/** Runs a command with `--json` and parses its output; throws if it prints anything else. */
export const document = async (args: readonly string[]): Promise<Record<string, unknown>> =>
  JSON.parse((await strategosHere([...args, "--json"])).out);

/**
 * Runs a command with `--json`. A test that needs a verdict asserts on this `report`, and leaves
 * the sentence that states the verdict to the tests of the wording.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters
export const reported = async <Report = unknown>(
  args: readonly string[],
  conditions?: Pick<Conditions, "cwd">,
): Promise<Omit<Ended, "out"> & { readonly report: Report }> => {
  const { out, ...rest } = await strategosHere([...args, "--json"], conditions);
  return { ...rest, report: JSON.parse(out) };
};

export const temporaryFolder = (): string => mkdtempSync(join(inject("folders"), "test-"));

const FIXTURES = "fixtures-";

/**
 * A temporary folder whose modules stay loaded in `strategosHere` until `write` replaces them, since
 * locating the rules of a new module takes longer than most checks. They must not import each other.
 */
export const fixtureFolder = (): string => mkdtempSync(join(inject("folders"), FIXTURES));

export const write = (folder: string, name: string, ...lines: readonly string[]): string => {
  const file = join(folder, name);
  writeFileSync(file, `${lines.join("\n")}\n`);
  for (const name of [file, realpathSync(file)]) delete modules[name];
  return file;
};
