/** Writes the folders of a cluster whose nodes are started singly. */
import { UsageError } from "../../base/errors.ts";
import { counted } from "../../base/text.ts";
import { aligned, jsonText, sanitize } from "../../reports/render/terminal.ts";
import { parseAddresses, urlOf } from "./addresses.ts";
import { createFolders, nameOf, nodeFolder } from "./folders.ts";
import { serveCommand } from "./load-service.ts";
import type { Service } from "./service.ts";
import { type SizeFlags, sizeOf } from "./size.ts";

export const initCluster = async (
  argument: string,
  service: Service,
  typed: string,
  { data, json, nodes, spares = 0 }: SizeFlags & { readonly data?: string; readonly json?: true },
): Promise<void> => {
  if (data === undefined) throw new UsageError("--init needs a folder to write, as in --data data");
  const addresses = parseAddresses(typed);
  const wanted = nodes ?? Math.max(1, addresses.length - spares);
  if (wanted + spares !== addresses.length)
    throw new UsageError(
      `--init: expected an address for each of ${counted(wanted + spares, "node")}, spares included, actual ${addresses.length}`,
    );
  const { founders } = sizeOf(service, { nodes: wanted, spares });
  const { cluster } = await createFolders(data, service.name, addresses, founders);
  const written = addresses.map((address, node) => {
    const folder = nodeFolder(data, node);
    const command = serveCommand(folder, argument);
    return { node, spare: node >= founders, ...address, url: urlOf(address), folder, command };
  });
  if (json) return void process.stdout.write(jsonText({ version: 1, cluster, nodes: written }));
  const rows = written.map(({ node, spare, host, httpPort, peerPort, command }) => [
    `  ${nameOf(node)}${spare ? " (spare)" : ""}`,
    host,
    `HTTP ${httpPort}`,
    `peers ${peerPort}`,
    sanitize(command),
  ]);
  const advice =
    "Move each folder, which holds its node's private key, to its machine, and run it:";
  process.stdout.write(`${[advice, "", ...aligned(rows)].join("\n")}\n`);
};
