/** A node in a process of its own, which cannot outlive this one. */
import { once } from "node:events";
import { UsageError } from "../../base/errors.ts";
import { moduleFile } from "../../base/host/paths.ts";
import { Lines } from "../maelstrom/lines.ts";
import { startGroup } from "../maelstrom/process-group.ts";

/** The argument of `node-program.ts`. */
export interface NodeOrder {
  readonly folder: string;
  readonly module: string | undefined;
  /** The folder in which to write the trace. */
  readonly trace: string | undefined;
  /** Only under chaos: the port at which to reach each peer. */
  readonly proxyPorts?: readonly number[];
}

export interface NodeProcess {
  readonly pid: number;
  /** Resolves once it takes requests, or to false if it ends before. */
  readonly serving: Promise<boolean>;
  /** Says how it ended, with its own message if it gave one. */
  readonly ended: Promise<Ending>;
  readonly signal: (signal: NodeJS.Signals) => void;
  /** Writes a line of JSON to its standard input. */
  readonly send: (message: object) => void;
  /** Stops it gracefully, or kills it if that takes too long. */
  readonly stop: () => Promise<Ending>;
}

export interface Ending {
  /** Such as `was killed by SIGKILL`. */
  readonly how: string;
  readonly error: string | null;
}

export const endingText = ({ how, error }: Ending): string =>
  error === null ? how : `${how}: ${error}`;

/** A node logs a failure at once, but prints its last line only if it is not killed before. */
const errorIn = (line: string): string | undefined =>
  (/^strategos: (.*)/.exec(line) ?? /"event":"failure".*"message":"(.*)"\}$/.exec(line))?.[1];

const STOP_MS = 10_000;

export const startProcess = async (
  order: NodeOrder,
  onStderr: (chunk: Buffer) => void,
): Promise<NodeProcess> => {
  if (process.platform === "win32")
    throw new UsageError("a local cluster needs process groups, which Windows lacks: use WSL");
  const options = process.execArgv.filter((word) => !word.startsWith("--inspect"));
  const program = [moduleFile("checks/harness/cluster/node-program"), JSON.stringify(order)];
  const group = await startGroup([process.execPath, ...options, ...program], ".");
  let error: string | null = null;
  const lines = new Lines(2 ** 16, (line) => (error = errorIn(line) ?? error));
  group.stderr.on("data", (chunk: Buffer) => (lines.push(chunk), onStderr(chunk)));
  const ended = group.ended.then((how) => ({ how, error }));
  return {
    pid: group.pid,
    serving: Promise.race([once(group.stdout, "data").then(() => true), ended.then(() => false)]),
    ended,
    signal: group.signal,
    send: (message) => void group.stdin.write(`${JSON.stringify(message)}\n`),
    stop: () => {
      group.signal("SIGTERM");
      group.signal("SIGCONT");
      const timer = setTimeout(() => group.signal("SIGKILL"), STOP_MS);
      return ended.finally(() => clearTimeout(timer));
    },
  };
};
