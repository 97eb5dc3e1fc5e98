/** Keys and clusters for the tests of PBFT. */
import { generateKeyPairSync } from "node:crypto";
import { keyValueStore, put } from "../../../impl/services/key-value.ts";
import type { ServiceRequest } from "../../../impl/services/state-machine.ts";
import pbft, {
  type PbftNode,
  type PbftOptions,
  type PbftTypes,
} from "../../../impl/traitors/pbft.ts";
import type {
  Batch,
  Certificate,
  Request,
  ViewChange,
} from "../../../impl/traitors/pbft/messages.ts";
import {
  digestOfBatch,
  keysOf,
  prepareStatement,
  requestStatement,
  viewChangeStatement,
} from "../../../impl/traitors/pbft/signing.ts";
import { Cluster } from "../cluster.ts";

export type PbftCluster = Cluster<PbftTypes, PbftNode>;

const PAIRS = Array.from({ length: 8 }, () =>
  generateKeyPairSync("ed25519", {
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
    publicKeyEncoding: { type: "spki", format: "pem" },
  }),
);

export const optionsAt = (self: number, size = 4): PbftOptions => ({
  machine: keyValueStore,
  cluster: "test",
  privateKey: PAIRS[self]!.privateKey,
  publicKeys: PAIRS.slice(0, size).map(({ publicKey }) => publicKey),
});

export const clusterOf = (options: Partial<PbftOptions> = {}): PbftCluster => {
  const protocols = [0, 1, 2, 3].map((self) => pbft({ ...optionsAt(self), ...options }));
  return new Cluster((self) => protocols[self]!, { size: 4 });
};

/** Makes a request, and returns its answer once no message is in flight. No time passes. */
export const call = (cluster: PbftCluster, self: number, request: ServiceRequest) => {
  const answer = cluster.node(self).request(request);
  cluster.settle();
  return answer();
};

/** Sets the keys from 0 on, each with a request of its own. */
export const write = (cluster: PbftCluster, self: number, count: number): void => {
  for (let key = 0; key < count; key++) call(cluster, self, put(`${key}`, "v"));
};

/** Returns a list to which all further packets are added. */
export const record = (cluster: PbftCluster): PbftCluster["inFlight"] => {
  const packets: PbftCluster["inFlight"] = [];
  cluster.passes = (packet) => packets.push(packet) > 0;
  return packets;
};

export const termsOf = ({ nodes }: PbftCluster) => nodes.map(({ core }) => core.view().term);

/** The keys of a site of `clusterOf`: the replicas are 0 to 3, and their clients 4 to 7. */
export const keysFor = (site: number, cluster = "test") => {
  const { privateKey, publicKeys } = optionsAt(site % 4);
  return keysOf(`pbft 1 ${cluster}`, privateKey, [...publicKeys, ...publicKeys]);
};

export const KEYS = [0, 1, 2, 3].map((site) => keysFor(site));

export const requestOf = (operation: string, number = 1, client = 4): Request => {
  const unsigned = { client, incarnation: 1, number, operation };
  return { ...unsigned, signature: KEYS[client % 4]!.sign(requestStatement(unsigned)) };
};

export const prepareBy = (by: number, view: number, batch: Batch, keys = KEYS[by % 4]!) => {
  const digest = digestOfBatch(batch);
  const signature = keys.sign(prepareStatement(view, 1, digest));
  return { kind: "prepare", view, slot: 1, digest, by, signature } as const;
};

export const changeBy = (by: number, view: number, ...prepared: Certificate[]): ViewChange => {
  const unsigned = { view, stable: null, prepared };
  return { ...unsigned, by, signature: KEYS[by % 4]!.sign(viewChangeStatement(unsigned)) };
};
