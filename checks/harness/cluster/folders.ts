/**
 * The folders of a cluster: `n0`, `n1`, ... Each has all that its node needs, so that it can be moved
 * to another machine: a copy of the configuration, and the runtime's data folder.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type ClusterConfig,
  createCluster,
  createDataFolder,
  nodeDisk,
  parseConfig,
} from "../../../impl/runtime.ts";
import { UsageError } from "../../base/errors.ts";
import { attempt } from "../../io/files/attempt.ts";
import { destinationIn } from "../../io/files/destination.ts";
import { readJson } from "../../io/files/json-file.ts";
import type { NodeAddress } from "./addresses.ts";

export const nameOf = (node: number): string => `n${node}`;

export const nodeFolder = (root: string, node: number): string => join(root, nameOf(node));

export const dataFolder = (folder: string): string => join(folder, "data");

/** Creates the folder of a cluster's traces if need be, and returns the path of a node's. */
export const traceFile = (folder: string, node: number): string =>
  join(destinationIn(folder, [], false, "--trace").folder, `${nameOf(node)}.jsonl`);

export const configFile = (folder: string): string => join(folder, "cluster.json");

export const isNodeFolder = (folder: string): boolean => existsSync(configFile(folder));

export const readConfig = (folder: string): ClusterConfig =>
  parseConfig(readJson(configFile(folder)).value, configFile(folder));

/** @param founders how many of the first nodes found the cluster. The others are spares. */
export const createFolders = async (
  root: string,
  protocol: string,
  nodes: readonly NodeAddress[],
  founders: number,
): Promise<ClusterConfig> => {
  const plan = { protocol, nodes, founders: [...nodes.keys()].slice(0, founders) };
  const { config, privateKeys } = createCluster(plan);
  destinationIn(root, [], false, "--data");
  if (readdirSync(root).some((name) => !name.startsWith(".") && name !== "lost+found"))
    throw new UsageError(`--data: ${root} is not empty; a new cluster needs an empty folder`);
  for (const [self, privateKey] of privateKeys.entries()) {
    const folder = nodeFolder(root, self);
    // Fails if a concurrent command has created it.
    attempt("--data", () => mkdirSync(folder));
    await createDataFolder({ folder: dataFolder(folder), config, self, privateKey });
  }
  await nodeDisk.syncFolder(root);
  // Last, since any copy marks the cluster as complete.
  for (const node of nodes.keys()) await writeJson(configFile(nodeFolder(root, node)), config);
  return config;
};

/**
 * Appends a node that has never run. Its folder appears whole, with the only copy of the new
 * configuration, so that an interruption leaves either no trace of the node or all of it.
 */
export const appendNode = async (
  root: string,
  before: ClusterConfig,
  address: NodeAddress,
): Promise<ClusterConfig> => {
  const self = before.nodes.length;
  const [folder, draft] = [nodeFolder(root, self), join(root, `.${nameOf(self)}.new`)];
  if (existsSync(folder))
    throw new UsageError(`--data: ${folder} is no node of the cluster: move it away`);
  const own = createCluster({ protocol: before.protocol, nodes: [address] });
  const config = parseConfig({ ...before, nodes: [...before.nodes, ...own.config.nodes] });
  attempt("--data", () => (rmSync(draft, { recursive: true, force: true }), mkdirSync(draft)));
  const privateKey = own.privateKeys[0]!;
  await createDataFolder({ folder: dataFolder(draft), config, self, privateKey });
  await writeJson(configFile(draft), config);
  attempt("--data", () => renameSync(draft, folder));
  await nodeDisk.syncFolder(root);
  return config;
};

/** Replaces a file atomically and durably. */
export const writeJson = async (file: string, json: object): Promise<void> => {
  attempt("--data", () => {
    writeFileSync(`${file}.new`, `${JSON.stringify(json, null, 2)}\n`, { flush: true });
    renameSync(`${file}.new`, file);
  });
  await nodeDisk.syncFolder(dirname(file));
};
