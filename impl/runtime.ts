/**
 * `strategos/impl/runtime`: runs any `Protocol` as a node on TCP and a durable log. It uses only
 * Node's built-ins, and runs unchanged in `strategos/sim`.
 */
export {
  type Address,
  type ClusterConfig,
  type ClusterPlan,
  createCluster,
  type NodeConfig,
  parseConfig,
} from "./runtime/config.ts";
export { type HttpOptions, type HttpServer, type Route, serveHttp } from "./runtime/http/server.ts";
export { jsonLogger, type LogFields, type Logger } from "./runtime/logger.ts";
export { NodeError } from "./runtime/node-error.ts";
export { startNode } from "./runtime/node.ts";
export type {
  LinkStatus,
  LogStatus,
  NodeOptions,
  NodeStatus,
  RunningNode,
} from "./runtime/running-node.ts";
export {
  createDataFolder,
  type DataFolderOptions,
  type Identity,
  isDataFolder,
  readDataFolder,
} from "./runtime/storage/data-folder.ts";
export { type Disk, type DiskFile, nodeDisk } from "./runtime/storage/disk.ts";
