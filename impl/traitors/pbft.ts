/**
 * PBFT as a replicated service: Castro & Liskov, "Practical Byzantine Fault Tolerance" (1999). 3f +
 * 1 nodes tolerate f that lie, and any number that crash and restart. Every node takes reads and
 * writes, which are linearizable for the callers of correct nodes.
 *
 * The primary of a view assigns a sequence number to a batch of requests (pre-prepare). A quorum of
 * prepares excludes any other batch for that number in the view. A quorum of commits ensures that
 * every later view learns of the batch, so it can be executed. A view change replaces the primary.
 *
 * Invariant: no two correct replicas execute different batches at one sequence number. It rests on
 * any two quorums sharing a correct replica.
 *
 * Example: among four replicas, a faulty primary sends batch x to replicas 1 and 2, and y to
 * replica 3. Even with the primary's vote, y gets two prepares of the three it needs, so only x can
 * be prepared in this view.
 */
import { codecOf, optionsOf, Positive, Schema as S } from "../codec.ts";
import { DEFAULT_TIMING } from "../consensus/replicated-log.ts";
import type { Protocol } from "../core.ts";
import { foundersOf, foundingOf } from "../parts/founding.ts";
import { serviceRequests, type StateMachine } from "../services/state-machine.ts";
import { OPERATION_LENGTH_MAX } from "./pbft/callers.ts";
import { type Group, sitesOf } from "./pbft/group.ts";
import { PbftMessage, PbftRecord } from "./pbft/messages.ts";
import { PbftNode, type PbftTypes } from "./pbft/node.ts";
import { checkedKey, digestOf, keysOf } from "./pbft/signing.ts";

export { Client } from "./pbft/client.ts";
export type { Group } from "./pbft/group.ts";
export type { PbftMessage, PbftRecord } from "./pbft/messages.ts";
export { PbftNode, type PbftTypes, type PbftView } from "./pbft/node.ts";
export { Replica } from "./pbft/replica.ts";
export { Server } from "./pbft/server.ts";
export { type Keys, keysOf } from "./pbft/signing.ts";
export type { Service } from "./pbft/state.ts";

/** `interval`, `window` and `snapshotAfter` must be equal on all nodes, and cannot be changed. */
const Tuning = S.Struct({
  /** The milliseconds between two status messages. Default: 50. */
  heartbeat: Positive,
  /** The milliseconds after which a silent or idle primary is suspected, at first. Default: 500. */
  electionTimeout: Positive,
  /**
   * The milliseconds after which a request is refused, or its outcome is unknown. Default: 3,000.
   */
  timeout: Positive,
  /**
   * The characters of pending commands above which requests are refused as `busy`. Default: 16 Mi.
   */
  pendingMax: Positive,
  /** The sequence numbers between two checkpoints. Default: 32. */
  interval: Positive,
  /** The sequence numbers that may follow the stable checkpoint. Default: 64. */
  window: Positive,
  /** The characters of log between two snapshots of a small state. Default: 4 Mi. */
  snapshotAfter: Positive,
});
type Tuning = typeof Tuning.Type;

const DEFAULTS: Tuning = {
  ...DEFAULT_TIMING,
  timeout: 3_000,
  pendingMax: 2 ** 24,
  interval: 32,
  window: 64,
  snapshotAfter: 2 ** 22,
};

export interface PbftOptions extends Partial<Tuning> {
  readonly machine: () => StateMachine;
  /** The cluster's unique id. Every signature covers it. */
  readonly cluster: string;
  /** This node's Ed25519 key, and the public keys of all nodes by their numbers, in PEM. */
  readonly privateKey: string;
  readonly publicKeys: readonly string[];
}

/**
 * Bounds the signatures in a new-view, which must fit in a frame although it has a quorum of
 * certificates for each sequence number.
 */
const SIGNATURES_MAX = 2 ** 16;

const CODECS = {
  message: codecOf(PbftMessage),
  record: codecOf(PbftRecord),
  request: serviceRequests,
};

/** @throws TypeError or RangeError if an option is unknown or wrong */
export default function pbft(options: PbftOptions): Protocol<PbftTypes, PbftNode> {
  const { machine, cluster, privateKey, publicKeys: pems, ...given } = options;
  const tuning = optionsOf("pbft", Tuning, DEFAULTS, given);
  if (tuning.electionTimeout < 2 * tuning.heartbeat)
    throw new RangeError("electionTimeout must be at least two heartbeats");

  const own = checkedKey("privateKey", "private", privateKey);
  const publicKeys = pems.map((key, at) => checkedKey(`publicKeys[${at}]`, "public", key));
  const group = groupOf(publicKeys, tuning);
  // A node signs with one key as a replica and as a client.
  const keys = keysOf(`pbft 1 ${cluster}`, privateKey, [...publicKeys, ...publicKeys]);

  return {
    name: "pbft",
    links: "lossy",
    codecs: CODECS,
    start: (boot) => {
      if (foundersOf(boot.peers).join() !== sitesOf(group).join())
        throw new RangeError(`the nodes must be 0 to ${group.replicas - 1}, one for each key`);
      if (publicKeys[boot.self] !== own)
        throw new RangeError(`privateKey does not belong to publicKeys[${boot.self}]`);

      const { interval, window, snapshotAfter } = group;
      const fixed = { cluster, publicKeys: digestOf(publicKeys), interval, window, snapshotAfter };
      const founded = foundingOf(boot, ...Object.entries(fixed).map((pair) => pair.join(" ")));
      const core = new PbftNode(boot, { ...tuning, group, keys, machine, founded });
      return { core, output: core.begin(boot.records) };
    },
  };
}

const groupOf = (keys: readonly string[], { interval, window, snapshotAfter }: Tuning): Group => {
  const replicas = keys.length;
  if (replicas < 4) throw new RangeError(`PBFT needs at least 4 nodes: ${replicas}`);
  if (new Set(keys).size < replicas) throw new RangeError("two nodes have the same public key");

  const windowMax = Math.floor(SIGNATURES_MAX / replicas ** 2);
  if (window < interval || window > windowMax)
    throw new RangeError(
      `window must be from the interval, ${interval}, to ${windowMax}: ${window}`,
    );

  const faulty = Math.floor((replicas - 1) / 3);
  const limits = { window, interval, snapshotAfter, batchLengthMax: OPERATION_LENGTH_MAX };
  return { replicas, faulty, ...limits };
};
