/**
 * The folders of a cluster: `n0`, `n1`, ... Each has all that its node needs, so that it can be moved
 * to another machine: a copy of the configuration, and the runtime's data folder.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type ClusterConfig,
  createCluster,
  createDataFolder,
  nodeDisk,
  parseConfig,
} from "../../../impl/runtime.ts";
import { UsageError } from "../../base/errors.ts";
import { readJson } from "../input/json-file.ts";
import { attempt } from "../output/attempt.ts";
import { destinationIn } from "../output/destination.ts";
import type { NodeAddress } from "./addresses.ts";

const CONFIG = "cluster.json";

export const nameOf = (node: number): string => `n${node}`;

export const nodeFolder = (root: string, node: number): string => join(root, nameOf(node));

export const dataFolder = (folder: string): string => join(folder, "data");

/** Creates the folder of a cluster's traces if need be, and returns the path of a node's. */
export const traceFile = (folder: string, node: number): string =>
  join(destinationIn(folder, [], false, "--trace").folder, `${nameOf(node)}.jsonl`);

export const isNodeFolder = (folder: string): boolean => existsSync(join(folder, CONFIG));

export const readConfig = (folder: string): ClusterConfig =>
  parseConfig(readJson(join(folder, CONFIG)).value, join(folder, CONFIG));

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
  await writeConfig(root, config);
  return config;
};

/** Writes node 0's copy last, since that one marks the cluster as complete. */
export const writeConfig = async (root: string, config: ClusterConfig): Promise<void> => {
  for (const node of [...config.nodes.keys()].toReversed()) {
    const file = join(nodeFolder(root, node), CONFIG);
    attempt("--data", () => {
      writeFileSync(`${file}.new`, `${JSON.stringify(config, null, 2)}\n`, { flush: true });
      renameSync(`${file}.new`, file);
    });
    await nodeDisk.syncFolder(nodeFolder(root, node));
  }
};
