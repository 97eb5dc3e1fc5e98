/**
 * Creates the folders of a cluster on this machine, or continues with those of an earlier start.
 */
import type { ClusterConfig } from "../../impl/runtime.ts";
import { LOOPBACK } from "../../impl/runtime/config.ts";
import { UsageError } from "../base/errors.ts";
import { counted } from "../base/text.ts";
import { printError } from "../io/process/print-error.ts";
import { quote } from "../model/schema/print.ts";
import { nodeName } from "../harness/maelstrom/names.ts";
import {
  busyPort,
  DEFAULT_PORT,
  freeAddresses,
  localAddresses,
  type NodeAddress,
} from "./addresses.ts";
import {
  appendNode,
  createFolders,
  type StartProblem,
  storedConfig,
  syncConfigCopies,
} from "./folders.ts";
import { fetchStatuses } from "./http-client.ts";
import { argumentOf } from "./load-service.ts";
import {
  canReplace,
  NEVER_RESTORE,
  readReplacements,
  type Replacement,
  saveReplacement,
} from "./replacements.ts";
import { clusterSize, type Service, type SizeOptions } from "./service.ts";

export interface FolderOptions extends SizeOptions {
  readonly port?: number;
  /** The lost node to replace by a new node, as a name such as `n1` or as a number. */
  readonly replace?: string;
}

export interface LocalFolder {
  readonly config: ClusterConfig;
  readonly isNew: boolean;
  /** For each node whose folder cannot be used, the reason, keyed by node number. */
  readonly problems: ReadonlyMap<number, StartProblem>;
  /**
   * The node replacements that are complete, or that this start must complete. The replaced nodes
   * must not be started.
   */
  readonly replacements: readonly Replacement[];
}

export const openLocalFolder = async (
  root: string,
  service: Service,
  options: FolderOptions,
): Promise<LocalFolder> => {
  const stored = storedConfig(root);
  if (stored !== null) return reopen(root, stored, service, options);
  if (options.replace !== undefined) throw new UsageError(`--replace: ${root} holds no cluster`);

  const { founders, all: nodeCount } = clusterSize(service, options);
  const preferred =
    options.port === 0 ? await freeAddresses(nodeCount) : localAddresses(nodeCount, DEFAULT_PORT);
  const addresses = await chooseAddresses(preferred, options);
  const config = await createFolders(root, service.name, addresses, founders);
  return { config, isNew: true, problems: new Map(), replacements: [] };
};

const reopen = async (
  root: string,
  stored: ClusterConfig,
  service: Service,
  options: FolderOptions,
): Promise<LocalFolder> => {
  const earlier = readReplacements(root);
  // Work out how many spares the stored cluster has: the nodes that are neither initial members nor
  // replacements. The total includes a replacement node that an interrupted `--replace` has planned
  // but not yet created.
  const size = Math.max(stored.nodes.length, ...earlier.map(({ by }) => by + 1));
  const spares = size - stored.founders.length - earlier.length;
  assertSameCluster(root, stored, service, options, spares);

  const node =
    options.replace === undefined ? null : nodeToReplace(options.replace, stored, service);
  const isFirstTry = node !== null && !earlier.some((replacement) => replacement.node === node);
  const nodeCount = size + Number(isFirstTry) + (options.spares ?? spares) - spares;
  const founders = stored.founders.length;
  if (nodeCount > stored.nodes.length)
    clusterSize(service, { nodes: founders, spares: nodeCount - founders });

  const running = (await fetchStatuses(stored)).find((status) => status !== null);
  if (running !== undefined)
    throw new UsageError(
      `--data: ${root} is in use: ${nodeName(running.node)} runs with pid ${running.pid}`,
    );

  const addresses = await chooseAddresses(await extendAddresses(stored.nodes, nodeCount), options);
  if (isFirstTry) await saveReplacement(root, { node, by: size, stage: "planned" });
  let config: ClusterConfig = {
    ...stored,
    nodes: stored.nodes.map((storedNode, at) => ({ ...storedNode, ...addresses[at] })),
  };
  for (const address of addresses.slice(stored.nodes.length))
    config = await appendNode(root, config, address);

  const replacements = readReplacements(root).filter(
    (replacement) => replacement.stage !== "planned" || replacement.node === node,
  );
  return { config, isNew: false, problems: await syncConfigCopies(root, config), replacements };
};

const nodeToReplace = (name: string, { nodes }: ClusterConfig, service: Service): number => {
  if (!canReplace(service))
    throw new UsageError(
      `--replace: ${argumentOf(service.name)} has a fixed membership, so no node can take the place of another. ${NEVER_RESTORE}`,
    );
  const node = nodes.findIndex((_, at) => name === nodeName(at) || name === String(at));
  if (node !== -1) return node;
  throw new UsageError(
    `--replace: expected a node from n0 to ${nodeName(nodes.length - 1)}, actual ${quote(name)}`,
  );
};

const assertSameCluster = (
  root: string,
  { protocol, founders, nodes }: ClusterConfig,
  { name }: Service,
  options: SizeOptions,
  spares: number,
): void => {
  const count = founders.length;
  const remote = nodes.find(({ host }) => host !== LOOPBACK);
  const difference = [
    protocol !== name && `of ${argumentOf(protocol)}, not of ${argumentOf(name)}`,
    count !== (options.nodes ?? count) &&
      `founded by ${counted(count, "node")}, not ${options.nodes}`,
    spares > (options.spares ?? spares) &&
      `with ${counted(spares, "spare")}, not ${options.spares}`,
    remote !== undefined && `with a node on ${remote.host}: start each with strategos serve`,
  ].find(Boolean);
  if (difference) throw new UsageError(`--data: ${root} holds a cluster ${difference}`);
};

/** Adds addresses for new nodes: the next ports, or any that are free. */
const extendAddresses = async (
  known: readonly NodeAddress[],
  count: number,
): Promise<readonly NodeAddress[]> => {
  const taken = new Set(known.flatMap(({ httpPort, peerPort }) => [httpPort, peerPort]));
  const isTaken = ({ httpPort, peerPort }: NodeAddress): boolean =>
    taken.has(httpPort) || taken.has(peerPort);

  const next = Math.max(...known.map(({ httpPort }) => httpPort)) + 1;
  let added = localAddresses(count - known.length, next);
  while (added.some(isTaken) || (await busyPort(added)) !== null)
    added = await freeAddresses(added.length);
  return [...known, ...added];
};

/**
 * Picks the nodes' addresses: consecutive ports from `--port` if it is given. Otherwise it takes
 * `preferred`, or random free ports if any preferred port is in use.
 */
const chooseAddresses = async (
  preferred: readonly NodeAddress[],
  { port }: FolderOptions,
): Promise<readonly NodeAddress[]> => {
  const wanted = port ? localAddresses(preferred.length, port) : preferred;
  const busy = await busyPort(wanted);
  if (busy === null) return wanted;

  if (port)
    throw new UsageError(`--port: port ${busy} is in use or reserved; --port 0 takes free ones`);
  if (port === undefined) printError(`port ${busy} is in use, so the cluster takes other ports`);
  return freeAddresses(preferred.length);
};
