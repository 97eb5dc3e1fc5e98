/** Creates the folders of a cluster on this machine, or continues with those of an earlier start. */
import { LOOPBACK } from "../../../impl/runtime/config.ts";
import type { ClusterConfig } from "../../../impl/runtime.ts";
import { counted } from "../../base/counted.ts";
import { UsageError } from "../../base/errors.ts";
import { printError } from "../print-error.ts";
import {
  busyPort,
  DEFAULT_PORT,
  freeAddresses,
  localAddresses,
  type NodeAddress,
} from "./addresses.ts";
import {
  createFolders,
  isNodeFolder,
  nameOf,
  nodeFolder,
  readConfig,
  writeConfig,
} from "./folders.ts";
import { argumentOf } from "./load-service.ts";
import type { Service } from "./service.ts";
import { type SizeFlags, sizeOf } from "./size.ts";
import { statusesOf } from "./statuses.ts";

export interface FolderFlags extends SizeFlags {
  readonly port?: number;
}

export const openLocalFolder = async (
  root: string,
  service: Service,
  flags: FolderFlags,
): Promise<ClusterConfig> => {
  if (!isNodeFolder(nodeFolder(root, 0))) {
    const { founders, all } = sizeOf(service, flags);
    const usual = flags.port === 0 ? await freeAddresses(all) : localAddresses(all, DEFAULT_PORT);
    return createFolders(root, service.name, await chooseAddresses(usual, flags), founders);
  }
  const config = readConfig(nodeFolder(root, 0));
  refuseOther(root, config, service, flags);
  const running = (await statusesOf(config)).find((status) => status !== null);
  if (running !== undefined)
    throw new UsageError(
      `--data: ${root} is in use: ${nameOf(running.node)} runs with pid ${running.pid}`,
    );
  const addresses = await chooseAddresses(config.nodes, flags);
  if (addresses === config.nodes) return config;
  const moved = {
    ...config,
    nodes: config.nodes.map((node, at) => ({ ...node, ...addresses[at] })),
  };
  await writeConfig(root, moved);
  return moved;
};

const refuseOther = (
  root: string,
  { protocol, founders, nodes }: ClusterConfig,
  { name }: Service,
  flags: SizeFlags,
): void => {
  const [count, spares] = [founders.length, nodes.length - founders.length];
  const remote = nodes.find(({ host }) => host !== LOOPBACK);
  const difference = [
    protocol !== name && `of ${argumentOf(protocol)}, not of ${argumentOf(name)}`,
    count !== (flags.nodes ?? count) && `founded by ${counted(count, "node")}, not ${flags.nodes}`,
    spares !== (flags.spares ?? spares) && `with ${counted(spares, "spare")}, not ${flags.spares}`,
    remote !== undefined && `with a node on ${remote.host}: start each with strategos serve`,
  ].find(Boolean);
  if (difference) throw new UsageError(`--data: ${root} holds a cluster ${difference}`);
};

/** Those of `--port`; without it the `usual` ones, or others if one of those is in use. */
const chooseAddresses = async (
  usual: readonly NodeAddress[],
  { port }: FolderFlags,
): Promise<readonly NodeAddress[]> => {
  const wanted = port ? localAddresses(usual.length, port) : usual;
  const busy = await busyPort(wanted);
  if (busy === null) return wanted;
  if (port)
    throw new UsageError(`--port: port ${busy} is in use or reserved; --port 0 takes free ones`);
  if (port === undefined) printError(`port ${busy} is in use, so the cluster takes other ports`);
  return freeAddresses(usual.length);
};
