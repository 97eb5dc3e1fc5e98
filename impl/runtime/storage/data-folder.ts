/** A node's data folder, apart from its log: whose it is, and its private key. */
import { createPrivateKey, createPublicKey } from "node:crypto";
import { join } from "node:path";
import { type ClusterConfig, nodeOf, parseConfig } from "../config.ts";
import { codeOf, DataLossError, inFolder, NodeError, quoted } from "../node-error.ts";
import { type Disk, nodeDisk } from "./disk.ts";
import { writeAll } from "./log-file.ts";
import { PROGRESS } from "./progress.ts";
import { createLog, EMPTY_SEGMENT } from "./recovery.ts";
import { replaceFile, TEMPORARY } from "./replace-file.ts";

/** The version of all files in the folder. */
const FORMAT = 1;

const IDENTITY = "node.json";
const KEY = "key.pem";

/** Says where `createDataFolder` creates a folder, and for which node. */
export interface DataFolderOptions {
  readonly folder: string;
  readonly config: ClusterConfig;
  readonly self: number;
  /** In PEM, as `createCluster` returns it. */
  readonly privateKey: string;
  readonly disk?: Disk | undefined;
}

/** The node and the cluster to which a data folder belongs. */
export interface Identity extends Pick<ClusterConfig, "cluster" | "protocol" | "founders"> {
  readonly node: number;
  readonly privateKey: string;
}

/**
 * Creates the folder of a node that has never run. A node that lost its folder has forgotten its
 * votes, and must not get a new one: replace it with a spare node.
 * @throws NodeError if the folder is not empty, or the key is not the node's
 */
export const createDataFolder = async (options: DataFolderOptions): Promise<void> => {
  const { folder, self, privateKey, disk = nodeDisk } = options;
  const config = parseConfig(options.config);
  assertOwnKey("the private key", privateKey, config, self);
  const { cluster, protocol, founders } = config;
  const identity = { format: FORMAT, cluster, protocol, node: self, founders };
  const write = (name: string, text: string) =>
    replaceFile(disk, join(folder, name), (file) => writeAll(file, Buffer.from(text), 0));
  try {
    await disk.makeFolder(folder);
    assertUnused(disk, folder);
    await createLog({ disk, folder, owner: identity });
    await write(KEY, privateKey);
    // Last, so that a folder with an identity is complete.
    await write(IDENTITY, `${JSON.stringify(identity)}\n`);
  } catch (error) {
    throw inFolder(folder, error);
  }
};

/** Accepts only what an interrupted `createDataFolder` leaves. */
const assertUnused = (disk: Disk, folder: string): void => {
  const isLeftOver = (name: string): boolean => {
    if (name === EMPTY_SEGMENT) return disk.read(join(folder, name)).length === 0;
    if (name === KEY || name === PROGRESS) return names.includes(EMPTY_SEGMENT);
    const temporary = [EMPTY_SEGMENT, PROGRESS, KEY, IDENTITY].map((file) => file + TEMPORARY);
    return name === "lost+found" || temporary.includes(name);
  };
  const names = disk.list(folder);
  if (names.includes(IDENTITY)) throw new NodeError(`${folder} is a data folder already`);
  const other = names.find((name) => !isLeftOver(name));
  if (other !== undefined) throw new NodeError(`${folder} is not empty: it has ${quoted(other)}`);
};

/** Whether `createDataFolder` has finished for this folder. */
export const isDataFolder = (folder: string, disk: Disk = nodeDisk): boolean => {
  try {
    return disk.list(folder).includes(IDENTITY);
  } catch (error) {
    if (codeOf(error) === "ENOENT") return false;
    throw inFolder(folder, error);
  }
};

/**
 * Reads to which node and cluster a data folder belongs.
 * @throws NodeError if it is no data folder, or has another format
 */
export const readDataFolder = (folder: string, disk: Disk = nodeDisk): Identity => {
  if (!isDataFolder(folder, disk))
    throw new DataLossError(
      `${folder} is not a data folder. Create it only for a node that has never run: ` +
        "one that lost its data must be replaced with a spare node",
    );
  // The decoder drops the byte order mark that an editor may have added.
  const read = (name: string) => new TextDecoder().decode(disk.read(join(folder, name)));
  const damaged = () => new DataLossError(`${join(folder, IDENTITY)} is damaged`);
  try {
    const { format, cluster, protocol, node, founders } = Object(JSON.parse(read(IDENTITY)));
    if (typeof format === "number" && format > FORMAT)
      throw new NodeError(`${folder} has format ${format}, which needs a newer Strategos`);
    const hasNames = typeof cluster === "string" && typeof protocol === "string";
    if (format !== FORMAT || !hasNames || !Number.isInteger(node) || !Array.isArray(founders))
      throw damaged();
    return { cluster, protocol, node, founders, privateKey: read(KEY) };
  } catch (error) {
    throw error instanceof SyntaxError ? damaged() : inFolder(folder, error);
  }
};

/** @throws NodeError unless the folder is that of this node of this cluster */
export const assertOwnFolder = (
  folder: string,
  identity: Identity,
  config: ClusterConfig,
  self: number,
): void => {
  const expected = { ...config, node: self };
  for (const field of ["cluster", "protocol", "node", "founders"] as const)
    if (JSON.stringify(identity[field]) !== JSON.stringify(expected[field]))
      throw new DataLossError(
        `${folder} was created for ${field} ${quoted(identity[field])}, not ${quoted(expected[field])}`,
      );
  assertOwnKey(join(folder, KEY), identity.privateKey, config, self);
};

const assertOwnKey = (source: string, key: string, config: ClusterConfig, self: number): void => {
  const expected = createPublicKey(nodeOf(config, self).publicKey);
  let isOwn: boolean;
  try {
    const actual = createPublicKey(createPrivateKey(key));
    isOwn = actual.asymmetricKeyType === "ed25519" && actual.equals(expected);
  } catch {
    throw new DataLossError(`${source} is not a private key in PEM`);
  }
  if (!isOwn) throw new DataLossError(`${source} does not match the publicKey of node ${self}`);
};
