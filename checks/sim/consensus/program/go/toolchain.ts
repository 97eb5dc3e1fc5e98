/** Runs the user's `go` command, or a program that it has built. */
import { text } from "node:stream/consumers";
import { startGroup } from "../../../../base/host/process-group.ts";
import { truncated } from "../../../../base/text.ts";

/** A message quotes this many characters of the compiler's errors. */
const MAX_ERRORS = 1_500;

export interface GoWorkplace {
  /** The folder in which commands run. */
  readonly cwd: string;
  /** A temporary folder for all that they write, apart from Go's cache. */
  readonly out: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/**
 * Returns the standard output of a command.
 * @throws Error with a message for the user.
 */
export const runTool = async (
  { cwd, out, env, signal }: GoWorkplace,
  ...command: readonly string[]
): Promise<string> => {
  const variables = Object.entries({ ...env, GOTMPDIR: out }).map((pair) => pair.join("="));
  const group = await startGroup(["env", ...variables, ...command], cwd);
  const kill = (): void => group.signal("SIGKILL");
  signal.addEventListener("abort", kill);
  if (signal.aborted) kill();

  const [stdout, stderr, end] = await Promise.all([
    text(group.stdout),
    text(group.stderr),
    group.ended,
  ]);
  signal.removeEventListener("abort", kill);

  if (signal.aborted) throw new Error("its build was stopped, and Go's cache keeps what is done");
  if (end === "exited with status 0") return stdout;
  if (end === "exited with status 127")
    throw new Error("`go` is not on the PATH; get it from https://go.dev/dl");
  const errors = (stderr.trim() || end).replaceAll(/\s*\n\s*/g, " | ");
  throw new Error(`\`${command.slice(0, 2).join(" ")}\` failed: ${truncated(errors, MAX_ERRORS)}`);
};
