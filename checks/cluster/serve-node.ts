/** Runs one node from its folder, with its HTTP interface, until a signal or a failure stops it. */
import { existsSync } from "node:fs";
import type { Types } from "../../impl/core.ts";
import {
  jsonLogger,
  type NodeOptions,
  readDataFolder,
  type Route,
  type RunningNode,
  serveHttp,
  startNode,
} from "../../impl/runtime.ts";
import { DataLossError } from "../../impl/runtime/node-error.ts";
import { type Api, failure } from "../../impl/services/api.ts";
import type { ServiceRequest } from "../../impl/services/state-machine.ts";
import { UsageError } from "../base/errors.ts";
import { stopSignal } from "../io/process/interrupt.ts";
import { quote } from "../model/schema/print.ts";
import { htmlOf } from "../reports/html.ts";
import type { ClusterState } from "../reports/harness/page-data.ts";
import { urlOf } from "./addresses.ts";
import { dataFolder, isNodeFolder, nodeFoldersIn, readConfig, traceFile } from "./folders.ts";
import { leaderOf, fetchStatus } from "./http-client.ts";
import { argumentOf, isBundled, loadService } from "./load-service.ts";

export interface ServeOptions {
  readonly folder: string;
  /** The module of a user's own protocol. */
  readonly module?: string | undefined;
  /** The address on which to listen, for HTTP and for peers. */
  readonly listen?: string | undefined;
  readonly allowHost?: readonly string[] | undefined;
  /** The folder in which the node logs its steps, for `strategos validate`. */
  readonly trace?: string | undefined;
  /** Overrides that `cluster --chaos` uses to inject network and disk faults. */
  readonly chaos?: Pick<NodeOptions, "dial" | "disk" | "segmentBytes"> | undefined;
}

/**
 * Runs a node until the process gets a stop signal. Rejects if the node cannot start, or fails
 * later.
 */
export const serveNode = async (
  { folder, module, listen, allowHost, trace, chaos }: ServeOptions,
  onServing: (node: number, url: string) => void,
): Promise<void> => {
  const stop = stopSignal();
  if (!isNodeFolder(folder)) throw notNodeFolderError(folder);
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

const notNodeFolderError = (folder: string): Error => {
  const [inner] = nodeFoldersIn(folder);
  if (inner !== undefined)
    return new UsageError(
      `${folder} holds a whole cluster: name one node's folder, such as ${inner}`,
    );
  return existsSync(dataFolder(folder))
    ? new UsageError(
        `${folder} has lost its cluster.json: copy that file, and no other, from another node`,
      )
    : new DataLossError(
        `${folder} is not a node's folder: ${existsSync(folder) ? "its cluster.json" : "it"} is missing`,
      );
};

/**
 * Wraps an HTTP API to reject membership changes that name a node outside the configuration. The
 * protocol cannot check this itself, and would treat a mistyped voter as permanently down.
 */
const withKnownMembers =
  (api: Api<Types>, nodeCount: number): Api<Types> =>
  (http) => {
    const reply = api(http);
    if (reply === null || !("request" in reply)) return reply;
    const request = reply.request as ServiceRequest;
    if (request.kind !== "change-members") return reply;

    const unknown = [...request.voters, ...request.learners].find((node) => node >= nodeCount);
    if (unknown === undefined) return reply;
    const message = `there is no node ${unknown}: the cluster has 0 to ${nodeCount - 1}, spares included`;
    return failure(400, "invalid-members", message);
  };

/** The page at `/`, which refreshes itself from `/cluster`. */
const statusPage = ({ config, self }: RunningNode): string =>
  htmlOf({ kind: "cluster", title: `${config.protocol} cluster`, bounds: [], self });

/**
 * Serves `GET /cluster`, the status of all nodes. Concurrent requests share one result, since
 * collecting it takes a connection to every other node.
 */
const clusterRoute = (node: RunningNode): Route => {
  let state: Promise<ClusterState> | null = null;
  return ({ method, path }) => {
    if (method !== "GET" || path.join("/") !== "cluster") return null;
    state ??= fetchClusterState(node).finally(() => (state = null));
    return state.then((body) => ({ status: 200, body }));
  };
};

const fetchClusterState = async (running: RunningNode): Promise<ClusterState> => {
  const { config, self } = running;
  const statuses = await Promise.all(
    config.nodes.map(async (_, node) =>
      node === self ? running.status() : fetchStatus(config, node),
    ),
  );
  const linked = statuses.map((status) =>
    (status?.links ?? []).filter(({ up }) => up).map(({ peer }) => peer),
  );
  return {
    leader: leaderOf(statuses),
    nodes: statuses.map((status, node) => ({
      node,
      url: urlOf(config.nodes[node]!),
      state: status !== null ? "up" : linked[self]!.includes(node) ? "no-status" : "down",
      view: { ...status?.view },
      links: linked[node]!,
    })),
  };
};
