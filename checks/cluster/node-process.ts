/** Starts a cluster node as a supervised child process, and extracts the reason if it exits. */
import { assertPlatformRuns } from "../base/host/platform-support.ts";
import type { Supervisor } from "../harness/processes/supervisor.ts";
import { moduleFile } from "../base/host/paths.ts";
import { Lines } from "../harness/processes/lines.ts";
import { NODE_NOTICES } from "./node-notices.ts";
import type { ServeOptions } from "./serve-node.ts";

/** The options of a node's process, passed to `node-program.ts` as one JSON argument. */
export interface NodeLaunchOptions extends Pick<ServeOptions, "folder" | "module" | "trace"> {
  /**
   * Set only by `cluster --chaos`: for each peer, the port of the proxy through which to reach it.
   */
  readonly proxyPorts?: readonly number[];
}

export type NodeProcess = Awaited<ReturnType<typeof startNodeProcess>>;

interface NodeExit {
  /** How the process ended, such as `was killed by SIGKILL` or `exited with status 1`. */
  readonly how: string;
  readonly error: string | null;
  readonly isDataLoss: boolean;
}

export const exitText = ({ how, error }: NodeExit): string =>
  error === null ? how : `${how}: ${error}`;

/**
 * Extracts an error message from a line of a node's standard error. It accepts the JSON `failure`
 * log entry as well as the final `strategos:` line, since the node may be killed between the two.
 */
const errorIn = (line: string): string | undefined =>
  (/^strategos: (.*)/.exec(line) ?? /"event":"failure".*"message":"(.*)"\}$/.exec(line))?.[1];

export const startNodeProcess = async (
  supervisor: Supervisor,
  node: string,
  launch: NodeLaunchOptions,
) => {
  assertPlatformRuns("a local cluster");

  const options = process.execArgv.filter((word) => !word.startsWith("--inspect"));
  const program = [moduleFile("checks/cluster/node-program"), JSON.stringify(launch)];
  const child = await supervisor.start(node, [process.execPath, ...options, ...program], ".");

  let error: string | null = null;
  const lines = new Lines(2 ** 16, (line) => (error = errorIn(line) ?? error));
  child.stderr.on("data", (chunk: Buffer) => lines.push(chunk));

  let isDataLoss = false;
  const ready = new Promise<void>((resolve) => {
    // Match only the end of a line, since the user's protocol may print text without a newline.
    const notices = new Lines(2 ** 16, (line) => {
      if (line.endsWith(NODE_NOTICES.serving)) resolve();
      isDataLoss ||= line.endsWith(NODE_NOTICES.dataLoss);
    });
    child.stdout.on("data", (chunk: Buffer) => notices.push(chunk));
  });

  /** Resolves when the process has ended, with the last error message that it printed, if any. */
  const ended = child.ended.then((how): NodeExit => ({ how, error, isDataLoss }));
  /** Resolves when the node prints that it is serving, or when its process ends. */
  const serving = Promise.race([ready, ended]);
  return { process: child, serving, ended };
};
