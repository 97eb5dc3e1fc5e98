/** A cluster's configuration, which all its nodes share. It holds no secret. */
import { createPublicKey, generateKeyPairSync, randomUUID } from "node:crypto";
import { NodeError, quoted } from "./node-error.ts";

export interface ClusterConfig {
  readonly version: 1;
  /** The cluster's id, which keeps its folders and connections apart from those of others. */
  readonly cluster: string;
  /** The `name` of the protocol. */
  readonly protocol: string;
  /** The founding voters, which never change. The other nodes are spares that may join later. */
  readonly founders: readonly number[];
  /** By node number. Addresses may change between starts, and nodes may be appended. */
  readonly nodes: readonly NodeConfig[];
}

export interface NodeConfig {
  readonly host: string;
  readonly peerPort: number;
  readonly httpPort: number;
  /** An Ed25519 key in PEM. */
  readonly publicKey: string;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface ClusterPlan {
  readonly protocol: string;
  /** The default `host` is 127.0.0.1. */
  readonly nodes: readonly (Pick<NodeConfig, "peerPort" | "httpPort"> & { host?: string })[];
  /** Default: all nodes. */
  readonly founders?: readonly number[];
  /** Default: a random id. */
  readonly cluster?: string;
}

export const LOOPBACK = "127.0.0.1";

export const addressText = ({ host, port }: Address): string =>
  `${host.includes(":") ? `[${host}]` : host}:${port}`;

/** Creates a configuration, and each node's private key in PEM. It writes no file. */
export const createCluster = (
  plan: ClusterPlan,
): { readonly config: ClusterConfig; readonly privateKeys: readonly string[] } => {
  const pairs = plan.nodes.map(() =>
    generateKeyPairSync("ed25519", {
      publicKeyEncoding: { type: "spki", format: "pem" },
      privateKeyEncoding: { type: "pkcs8", format: "pem" },
    }),
  );
  const config = parseConfig({
    version: 1,
    cluster: plan.cluster ?? randomUUID(),
    protocol: plan.protocol,
    founders: plan.founders ?? [...pairs.keys()],
    nodes: plan.nodes.map(({ host = LOOPBACK, peerPort, httpPort }, node) => ({
      host,
      peerPort,
      httpPort,
      publicKey: pairs[node]!.publicKey,
    })),
  });
  return { config, privateKeys: pairs.map(({ privateKey }) => privateKey) };
};

/**
 * Validates parsed JSON.
 * @param source begins the message of an error, as a file's name would
 * @throws NodeError with the path of the first field that is wrong
 */
export const parseConfig = (json: unknown, source = "the configuration"): ClusterConfig => {
  try {
    return configOf(json);
  } catch (error) {
    throw error instanceof NodeError ? new NodeError(`${source}: ${error.message}`) : error;
  }
};

export const nodeOf = ({ nodes }: ClusterConfig, self: number): NodeConfig =>
  nodes.find((_, node) => node === self) ??
  wrong("the node number", `from 0 to ${nodes.length - 1}`, self);

const wrong = (path: string, expected: string, actual: unknown): never => {
  throw new NodeError(`${path} must be ${expected}, not ${quoted(actual)}`);
};

const configOf = (json: unknown): ClusterConfig => {
  const { version } = objectOf("it", json);
  if (version !== 1) wrong("version", "1 for this release of Strategos", version);
  const fields = fieldsOf("it", json, ["version", "cluster", "protocol", "founders", "nodes"]);
  const nodes = listOf("nodes", fields.nodes).map((node, at) => nodeConfigOf(`nodes.${at}`, node));
  const founders = listOf("founders", fields.founders).map((founder, at) =>
    integerOf(`founders.${at}`, founder, 0, nodes.length - 1),
  );
  const addresses = nodes.flatMap(({ host, peerPort, httpPort }) =>
    [peerPort, httpPort].map((port) => addressText({ host, port })),
  );
  assertDistinct(founders, (founder) => `founders has node ${founder} twice`);
  assertDistinct(addresses, (address) => `nodes has the address ${address} twice`);
  assertDistinct(
    nodes.map(({ publicKey }) => publicKey),
    () => "two nodes have the same publicKey",
  );
  return {
    version: 1,
    cluster: nameOf("cluster", fields.cluster),
    protocol: nameOf("protocol", fields.protocol),
    founders: founders.toSorted((one, other) => one - other),
    nodes,
  };
};

const nodeConfigOf = (path: string, json: unknown): NodeConfig => {
  const fields = fieldsOf(path, json, ["host", "peerPort", "httpPort", "publicKey"]);
  const { host, publicKey } = fields;
  // The value is not quoted, since it may be a private key.
  if (!isPublicKey(publicKey))
    throw new NodeError(`${path}.publicKey must be a public Ed25519 key in PEM`);
  return {
    host:
      typeof host === "string" && /^(?:[\w.-]+|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i.test(host)
        ? host
        : wrong(`${path}.host`, "a host name or an IP address", host),
    peerPort: integerOf(`${path}.peerPort`, fields.peerPort, 1, 65_535),
    httpPort: integerOf(`${path}.httpPort`, fields.httpPort, 1, 65_535),
    publicKey,
  };
};

const isPublicKey = (key: unknown): key is string => {
  if (typeof key !== "string" || !key.startsWith("-----BEGIN PUBLIC KEY-----")) return false;
  try {
    return createPublicKey(key).asymmetricKeyType === "ed25519";
  } catch {
    return false;
  }
};

const objectOf = (path: string, json: unknown): Record<string, unknown> =>
  typeof json === "object" && json !== null && !Array.isArray(json)
    ? (json as Record<string, unknown>)
    : wrong(path, "an object", json);

const fieldsOf = <Name extends string>(path: string, json: unknown, names: readonly Name[]) => {
  const fields = objectOf(path, json);
  const extra = Object.keys(fields).find((key) => !names.includes(key as Name));
  if (extra !== undefined)
    throw new NodeError(`${path} has the field ${quoted(extra)}; known are ${names.join(", ")}`);
  return fields as Record<Name, unknown>;
};

const listOf = (path: string, json: unknown): unknown[] =>
  Array.isArray(json) && json.length > 0 ? json : wrong(path, "a list that is not empty", json);

const integerOf = (path: string, json: unknown, min: number, max: number): number =>
  typeof json === "number" && Number.isInteger(json) && json >= min && json <= max
    ? json
    : wrong(path, `a whole number from ${min} to ${max}`, json);

const nameOf = (path: string, json: unknown): string =>
  typeof json === "string" && /^.{1,100}$/.test(json)
    ? json
    : wrong(path, "a text of 1 to 100 characters", json);

const assertDistinct = <Item>(items: readonly Item[], problem: (item: Item) => string): void => {
  const repeated = items.find((item, at) => items.indexOf(item) !== at);
  if (repeated !== undefined) throw new NodeError(problem(repeated));
};
