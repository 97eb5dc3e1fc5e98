/**
 * The entry point of each node process that `strategos cluster` starts. It prints one line when the
 * node is ready for requests, or has lost its data.
 */
import { DataLossError } from "../../impl/runtime/node-error.ts";
import { exitWith, reportError, reportUnexpectedExits } from "../io/process/process-exit.ts";
import { NODE_NOTICES } from "./node-notices.ts";
import type { NodeLaunchOptions } from "./node-process.ts";
import { serveNode } from "./serve-node.ts";

reportUnexpectedExits();
const { proxyPorts, ...options } = JSON.parse(process.argv[2]!) as NodeLaunchOptions;
try {
  const chaos = proxyPorts && (await import("./chaos/node-hooks.ts")).nodeHooks(proxyPorts);
  await serveNode({ ...options, chaos }, () => process.stdout.write(`${NODE_NOTICES.serving}\n`));
  exitWith(0);
} catch (error) {
  if (error instanceof DataLossError) process.stdout.write(`${NODE_NOTICES.dataLoss}\n`);
  exitWith(reportError(error));
}
