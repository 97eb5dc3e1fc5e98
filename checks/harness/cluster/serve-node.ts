/** Runs one node from its folder, with its HTTP interface, until a signal or a failure stops it. */
import { existsSync } from "node:fs";
import {
  jsonLogger,
  type NodeOptions,
  readDataFolder,
  serveHttp,
  startNode,
} from "../../../impl/runtime.ts";
import { UsageError } from "../../base/errors.ts";
import { quote } from "../../model/schema/print.ts";
import { dataFolder, isNodeFolder, readConfig, traceFile } from "./folders.ts";
import { withKnownMembers } from "./known-members.ts";
import { argumentOf, isBundled, loadService } from "./load-service.ts";
import { clusterRoute, statusPage } from "./status-page.ts";
import { stopSignal } from "./stop-signal.ts";
import { nodeFoldersIn } from "./stored-config.ts";

export interface ServeOptions {
  readonly folder: string;
  /** The module of a user's own protocol. */
  readonly module?: string | undefined;
  /** The address on which to listen, for HTTP and for peers. */
  readonly listen?: string | undefined;
  readonly allowHost?: readonly string[] | undefined;
  /** The folder in which to write the trace. */
  readonly trace?: string | undefined;
  /** How a test under faults changes the node. */
  readonly chaos?: Pick<NodeOptions, "dial" | "disk" | "segmentBytes"> | undefined;
}

/** Rejects with the reason if the node cannot start, or fails. */
export const serveNode = async (
  { folder, module, listen, allowHost, trace, chaos }: ServeOptions,
  onServing: (node: number, url: string) => void,
): Promise<void> => {
  const stop = stopSignal();
  if (!isNodeFolder(folder)) throw new UsageError(notANode(folder));
  const config = readConfig(folder);
  const { node: self, privateKey } = readDataFolder(dataFolder(folder));
  if (module === undefined && !isBundled(argumentOf(config.protocol)))
    throw new UsageError(
      `${folder} runs the protocol ${quote(config.protocol)}: name its module with --module`,
    );
  const service = await loadService(module ?? argumentOf(config.protocol));
  const logger = jsonLogger();
  const node = await startNode({
    protocol: service.protocol({
      cluster: config.cluster,
      privateKey,
      publicKeys: config.nodes.map(({ publicKey }) => publicKey),
      compactsOften: chaos !== undefined,
    }),
    config,
    self,
    folder: dataFolder(folder),
    trace: trace === undefined ? undefined : traceFile(trace, self),
    listenHost: listen,
    logger,
    onEvent: ({ kind, index }) => {
      if (kind === "install")
        logger.info({ node: self, event: kind, index }, `installed the snapshot at index ${index}`);
    },
    ...chaos,
  });
  try {
    const http = await serveHttp(node, {
      api:
        service.kind === "store" ? withKnownMembers(service.api, config.nodes.length) : service.api,
      page: statusPage(node),
      routes: clusterRoute(node),
      host: listen,
      allowedHosts: allowHost,
    });
    onServing(self, http.url);
    await Promise.race([node.stopped, stop.received]);
    await node.stop();
    await http.close();
  } finally {
    await node.stop();
  }
  const failure = await node.stopped;
  if (failure !== null) throw failure;
};

const notANode = (folder: string): string => {
  const [inner] = nodeFoldersIn(folder);
  if (inner !== undefined)
    return `${folder} holds a whole cluster: name one node's folder, such as ${inner}`;
  return existsSync(dataFolder(folder))
    ? `${folder} has lost its cluster.json: copy that file, and no other, from another node`
    : `${folder} is not a node's folder: ${existsSync(folder) ? "its cluster.json" : "it"} is missing`;
};
