/**
 * The folders of a cluster: `n0`, `n1`, ... Each has all that its node needs, so that it can be
 * moved to another machine: a copy of the configuration, and the runtime's data folder.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import {
  type ClusterConfig,
  createCluster,
  createDataFolder,
  nodeDisk,
  parseConfig,
  readDataFolder,
} from "../../impl/runtime.ts";
import { NodeError } from "../../impl/runtime/node-error.ts";
import { UsageError, catchError } from "../base/errors.ts";
import { isFolder } from "../base/host/paths.ts";
import { orNull } from "../base/values.ts";
import { prepareDestination } from "../io/files/destination.ts";
import { forOption } from "../io/files/errors.ts";
import { readJson } from "../io/files/json-file.ts";
import { nodeName } from "../harness/maelstrom/names.ts";
import type { NodeAddress } from "./addresses.ts";

export const nodeFolder = (root: string, node: number): string => join(root, nodeName(node));

export const dataFolder = (folder: string): string => join(folder, "data");

/**
 * Returns the path of the file in which a node logs its steps for `strategos validate`. Creates
 * `folder` if it is missing.
 */
export const traceFile = (folder: string, node: number): string =>
  join(prepareDestination(folder, [], false, "--trace").folder, `${nodeName(node)}.jsonl`);

const configFile = (folder: string): string => join(folder, "cluster.json");

export const isNodeFolder = (folder: string): boolean => existsSync(configFile(folder));

export const readConfig = (folder: string): ClusterConfig =>
  parseConfig(readJson(configFile(folder)).value, configFile(folder));

/**
 * Creates a new cluster in `root`: its configuration, and a folder with a private key for each
 * node.
 * @param founders how many of the first nodes are initial members. The others are spares.
 */
export const createFolders = async (
  root: string,
  protocol: string,
  nodes: readonly NodeAddress[],
  founders: number,
): Promise<ClusterConfig> => {
  const plan = { protocol, nodes, founders: [...nodes.keys()].slice(0, founders) };
  const { config, privateKeys } = createCluster(plan);
  prepareDestination(root, [], false, "--data");
  if (readdirSync(root).some((name) => !name.startsWith(".") && name !== "lost+found"))
    throw new UsageError(`--data: ${root} is not empty; a new cluster needs an empty folder`);

  for (const [self, privateKey] of privateKeys.entries()) {
    const folder = nodeFolder(root, self);
    // This fails if a concurrent command has already created the node's folder.
    forOption("--data", () => mkdirSync(folder));
    await createDataFolder({ folder: dataFolder(folder), config, self, privateKey });
  }
  await nodeDisk.syncFolder(root);

  // Write the configurations last, because any `cluster.json` marks the cluster as fully created.
  for (const node of nodes.keys()) await writeJson(configFile(nodeFolder(root, node)), config);
  return config;
};

/**
 * Adds a new node to a stored cluster, and returns the new configuration. The node's folder, which
 * holds the only copy of that configuration, is built under a temporary name and then renamed. So
 * an interruption adds the node either completely or not at all.
 */
export const appendNode = async (
  root: string,
  before: ClusterConfig,
  address: NodeAddress,
): Promise<ClusterConfig> => {
  const self = before.nodes.length;
  const folder = nodeFolder(root, self);
  const draft = join(root, `.${nodeName(self)}.new`);
  if (existsSync(folder))
    throw new UsageError(`--data: ${folder} is no node of the cluster: move it away`);

  const singleNode = createCluster({ protocol: before.protocol, nodes: [address] });
  const config = parseConfig({ ...before, nodes: [...before.nodes, ...singleNode.config.nodes] });

  forOption("--data", () => {
    rmSync(draft, { recursive: true, force: true });
    mkdirSync(draft);
  });
  const privateKey = singleNode.privateKeys[0]!;
  await createDataFolder({ folder: dataFolder(draft), config, self, privateKey });
  await writeJson(configFile(draft), config);

  forOption("--data", () => renameSync(draft, folder));
  await nodeDisk.syncFolder(root);
  return config;
};

/** Replaces a file atomically and durably. */
export const writeJson = async (file: string, json: object): Promise<void> => {
  forOption("--data", () => {
    writeFileSync(`${file}.new`, `${JSON.stringify(json, null, 2)}\n`, { flush: true });
    renameSync(`${file}.new`, file);
  });
  await nodeDisk.syncFolder(dirname(file));
};

/** Reads the `cluster.json` in a node's folder; returns the error if it is missing or invalid. */
const tryReadConfig = (folder: string): ClusterConfig | Error =>
  catchError(UsageError, () => catchError(NodeError, () => readConfig(folder)));

/** The node folders in `root` that contain a `cluster.json`, sorted by node number. */
export const nodeFoldersIn = (root: string): readonly string[] =>
  (isFolder(root) ? forOption("--data", () => readdirSync(root)) : [])
    .filter((name) => /^n\d+$/.test(name))
    .map((name) => Number(name.slice(1)))
    .toSorted((left, right) => left - right)
    .map((node) => nodeFolder(root, node))
    .filter(isNodeFolder);

const identityOf = ({ cluster, protocol, founders }: ClusterConfig): string =>
  JSON.stringify([cluster, protocol, founders]);

/**
 * Recovers the configuration from the nodes' copies, some of which may be lost; null if `root`
 * holds no cluster. It picks the cluster that most folders belong to, and then the copy with the
 * most nodes. That copy is the newest, because nodes are only ever appended.
 * @throws UsageError or NodeError if no copy can be read
 */
export const storedConfig = (root: string): ClusterConfig | null => {
  const copies = nodeFoldersIn(root).map(tryReadConfig);
  const valid = copies.filter((copy): copy is ClusterConfig => !(copy instanceof Error));
  if (valid.length === 0 && copies[0] instanceof Error) throw copies[0];

  const count = (config: ClusterConfig, key: (copy: ClusterConfig) => string): number =>
    valid.filter((other) => key(other) === key(config)).length;
  const [best] = valid.toSorted(
    (a, b) =>
      count(b, identityOf) - count(a, identityOf) ||
      b.nodes.length - a.nodes.length ||
      count(b, JSON.stringify) - count(a, JSON.stringify),
  );
  return best ?? null;
};

/** Why a node cannot start. */
export interface StartProblem {
  readonly reason: string;
  /** Whether the node's files are lost or damaged. False for a problem such as a busy port. */
  readonly isDataLoss: boolean;
}

const dataLoss = (reason: string): StartProblem => ({ reason, isDataLoss: true });

/**
 * Writes `config` to each node folder whose `cluster.json` is outdated or lost. Unlike a node's
 * data, this file holds no votes, so recreating it is safe. Returns the reason for each node whose
 * folder cannot be used.
 */
export const syncConfigCopies = async (
  root: string,
  config: ClusterConfig,
): Promise<ReadonlyMap<number, StartProblem>> => {
  const problems = new Map<number, StartProblem>();
  for (const node of config.nodes.keys()) {
    const folder = nodeFolder(root, node);
    const copy = tryReadConfig(folder);
    const owner = ownerOf(folder) ?? node;
    if (!isFolder(folder)) problems.set(node, dataLoss(`its folder ${folder} is missing`));
    // A copy of another node's folder would run as that node, and may have forgotten its votes.
    else if (owner !== node)
      problems.set(node, dataLoss(`${folder} was created for ${nodeName(owner)}`));
    else if (copy instanceof Error && isOfNewerRelease(folder)) throw copy;
    else if (!(copy instanceof Error) && copy.cluster !== config.cluster)
      problems.set(node, dataLoss(`${configFile(folder)} was created for another cluster`));
    else if (JSON.stringify(copy) !== JSON.stringify(config))
      await writeJson(configFile(folder), config).catch((error: Error) =>
        problems.set(node, { reason: error.message, isDataLoss: false }),
      );
  }
  return problems;
};

/**
 * The number of the node that a folder was created for. Null if its data is unreadable, which the
 * node itself reports when it starts.
 */
const ownerOf = (folder: string): number | null =>
  orNull(() => readDataFolder(dataFolder(folder)).node);

const isOfNewerRelease = (folder: string): boolean =>
  orNull(() => JSON.parse(readFileSync(configFile(folder), "utf8")).version > 1) === true;
