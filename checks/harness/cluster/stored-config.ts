/** Recovers a local cluster's configuration from its nodes' copies, of which some may be lost. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { type ClusterConfig, readDataFolder } from "../../../impl/runtime.ts";
import { NodeError } from "../../../impl/runtime/node-error.ts";
import { UsageError } from "../../base/errors.ts";
import { orNull } from "../../base/values.ts";
import { attempt } from "../../io/files/attempt.ts";
import {
  configFile,
  dataFolder,
  isNodeFolder,
  nameOf,
  nodeFolder,
  readConfig,
  writeJson,
} from "./folders.ts";

/** A node's copy, or why it cannot be read. */
const copyOf = (folder: string): ClusterConfig | Error => {
  try {
    return readConfig(folder);
  } catch (error) {
    if (error instanceof UsageError || error instanceof NodeError) return error;
    throw error;
  }
};

const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** The folders in `root` that have a configuration, by the number of their node. */
export const nodeFoldersIn = (root: string): readonly string[] => {
  let names: readonly string[] = [];
  if (isFolder(root)) attempt("--data", () => (names = readdirSync(root)));
  return names
    .filter((name) => /^n\d+$/.test(name))
    .map((name) => Number(name.slice(1)))
    .toSorted((one, other) => one - other)
    .map((node) => nodeFolder(root, node))
    .filter(isNodeFolder);
};

const identityOf = ({ cluster, protocol, founders }: ClusterConfig): string =>
  JSON.stringify([cluster, protocol, founders]);

/**
 * Null if `root` holds no cluster. Nodes are only ever appended, so of the copies of the cluster that
 * most folders belong to, the longest is the newest.
 * @throws UsageError or NodeError if no copy can be read
 */
export const storedConfig = (root: string): ClusterConfig | null => {
  const copies = nodeFoldersIn(root).map(copyOf);
  const valid = copies.filter((copy): copy is ClusterConfig => !(copy instanceof Error));
  if (valid.length === 0 && copies[0] instanceof Error) throw copies[0];
  const count = (config: ClusterConfig, key: (one: ClusterConfig) => string): number =>
    valid.filter((other) => key(other) === key(config)).length;
  const [best] = valid.toSorted(
    (a, b) =>
      count(b, identityOf) - count(a, identityOf) ||
      b.nodes.length - a.nodes.length ||
      count(b, JSON.stringify) - count(a, JSON.stringify),
  );
  return best ?? null;
};

/**
 * Brings every copy up to date. That is safe for a lost one too, since it holds no votes.
 * Returns, by node, why a folder cannot be used.
 */
export const spreadConfig = async (
  root: string,
  config: ClusterConfig,
): Promise<ReadonlyMap<number, string>> => {
  const problems = new Map<number, string>();
  for (const node of config.nodes.keys()) {
    const folder = nodeFolder(root, node);
    const copy = copyOf(folder);
    const owner = ownerOf(folder) ?? node;
    if (!isFolder(folder)) problems.set(node, `its folder ${folder} is missing`);
    // It would run as that node, from a copy that may have forgotten votes.
    else if (owner !== node) problems.set(node, `${folder} was created for ${nameOf(owner)}`);
    else if (copy instanceof Error && isOfNewerRelease(folder)) throw copy;
    else if (!(copy instanceof Error) && copy.cluster !== config.cluster)
      problems.set(node, `${configFile(folder)} was created for another cluster`);
    else if (JSON.stringify(copy) !== JSON.stringify(config))
      await writeJson(configFile(folder), config).catch((error: Error) =>
        problems.set(node, error.message),
      );
  }
  return problems;
};

/** Null if its data cannot be read, which the node reports itself. */
const ownerOf = (folder: string): number | null =>
  orNull(() => readDataFolder(dataFolder(folder)).node);

const isOfNewerRelease = (folder: string): boolean =>
  orNull(() => JSON.parse(readFileSync(configFile(folder), "utf8")).version > 1) === true;
