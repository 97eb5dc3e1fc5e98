/** Runs the built command line as a user would, and folders for what it reads and writes. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inject, vi } from "vitest";
import { run } from "../../checks/cli/run.ts";
import { ended, start, type Ended } from "../support/processes.ts";

export const root: string = fileURLToPath(new URL("../..", import.meta.url));
export const main: string = join(root, "dist/checks/cli/main.js");

export interface Conditions {
  readonly cwd?: string;
  /** Sends the signal of Ctrl-C as soon as the program listens for it. */
  readonly isInterrupted?: boolean;
  /** Closes standard output before anything is read. */
  readonly closeOutput?: boolean;
  /** In MiB, what the machine has free. */
  readonly freeMemory?: number;
  /** What differs from the environment of the tests. */
  readonly env?: NodeJS.ProcessEnv;
}

export const strategos = (
  args: readonly string[],
  { cwd = root, isInterrupted = false, closeOutput, freeMemory, env }: Conditions = {},
): Promise<Ended> => {
  const told = isInterrupted ? LISTENING : [];
  const command = [...machineOf(freeMemory), ...told, main, ...args];
  const child = start(process.execPath, command, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["pipe", "pipe", "pipe", "ipc"],
  });
  if (closeOutput) child.stdout?.destroy();
  child.once("message", () => child.kill("SIGINT"));
  return ended(child);
};

/** Arguments of Node for a program that tells when a signal would be heard. */
const LISTENING = [
  "--import",
  'data:text/javascript,process.on("newListener",(name)=>name==="SIGINT"&&process.send("listens"))',
];

/** Arguments of Node for a machine that says that it has so much memory free. */
const machineOf = (freeMemory: number | undefined): readonly string[] => {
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
 * The same without a process of its own, which takes a third of a second to start: for what depends
 * on neither signals nor the build.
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
    return { status, out, err };
  } finally {
    process.chdir(before);
    for (const spy of spies) spy.mockRestore();
    // The next one may find another text under the same name, as a new process would.
    for (const file of Object.keys(modules)) if (file.startsWith(tmpdir())) delete modules[file];
  }
};

/** Those that were loaded. */
const modules = createRequire(import.meta.url).cache;

/** What was printed as one JSON document; throws if there is anything beside it. */
export const document = async (args: readonly string[]): Promise<Record<string, unknown>> =>
  JSON.parse((await strategosHere([...args, "--json"])).out);

export const temporaryFolder = (): string => mkdtempSync(join(inject("folders"), "test-"));

export const write = (folder: string, name: string, ...lines: readonly string[]): string => {
  const file = join(folder, name);
  writeFileSync(file, `${lines.join("\n")}\n`);
  return file;
};
