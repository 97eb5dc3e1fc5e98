/** Runs child processes, and terminates them when this process is interrupted. */
import { spawn } from "node:child_process";

export interface ProcessResult {
  /** The exit status; null if the process was killed by a signal or could not be started. */
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

const interruption = new AbortController();

/**
 * Turns signals into errors: the running child is killed and `run` rejects, so that `finally`
 * blocks clean up.
 */
export const abortOnSignals = (): void => {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.once(signal, () => interruption.abort());
};

/**
 * Runs a command and collects its output. A failing command resolves with its exit status.
 * @throws only if this process is interrupted.
 */
export const run = (
  command: string,
  args: readonly string[],
  options: { readonly cwd?: string } = {},
): Promise<ProcessResult> =>
  new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      ...options,
      signal: interruption.signal,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.on("error", (error) => {
      if (interruption.signal.aborted) reject(new Error("interrupted"));
      else resolve({ status: null, signal: null, stdout, stderr: error.message });
    });
    child.on("close", (status, signal) => resolve({ status, signal, stdout, stderr }));
  });

/** Runs a compiled benchmark script and parses its JSON output. @throws if the script fails */
export const runJsonScript = async (script: string, args: readonly string[]): Promise<unknown> => {
  const { status, signal, stdout, stderr } = await run(process.execPath, [
    // The memory held at the end can be measured only after a garbage collection.
    "--expose-gc",
    script,
    ...args,
  ]);
  if (status === 0) return JSON.parse(stdout);
  const what = [script.replace(/.*\//, ""), ...args].join(" ");
  throw new Error(`${what} failed (${signal ?? `exit status ${status}`}):\n${stderr}`);
};
