/** `strategos serve`: runs one node of a cluster from its folder. */
import { isIP } from "node:net";
import { DataLossError } from "../../../impl/runtime/node-error.ts";
import { UsageError } from "../../base/errors.ts";
import { NEVER_RESTORE } from "../../cluster/replacements.ts";
import { serveNode } from "../../cluster/serve-node.ts";
import { nodeName } from "../../harness/maelstrom/names.ts";
import { printError } from "../../io/process/print-error.ts";
import type { Flags } from "../commands/all.ts";
import { badValue } from "../options/values.ts";

export const runServe = async (folder: string, flags: Flags<"serve">): Promise<void> => {
  const { listen } = flags;
  if (listen !== undefined && isIP(listen) === 0)
    throw badValue("--listen", "an IP address without a port, such as 0.0.0.0", listen);
  if (listen !== undefined && !/^(?:127\.|::1$)/.test(listen))
    printError(
      `HTTP has no authentication: whoever can reach this node on ${listen} can read and change everything`,
    );

  await serveNode({ folder, ...flags }, (node, url) =>
    process.stdout.write(`${nodeName(node)} serves ${url}\n`),
  ).catch((error: unknown) => {
    if (!(error instanceof DataLossError)) throw error;
    const remedy =
      "If a node has lost its data, the others go on without it; with Raft, cluster --replace or a spare takes its place";
    throw new UsageError(`${error.message}. ${remedy}. ${NEVER_RESTORE}`, { cause: error });
  });
};
