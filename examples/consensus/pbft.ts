/**
 * The PBFT of `impl`, unchanged, against twins: two copies of a node with one identity and one key,
 * which equivocate when a partition separates them. Four replicas survive one twin, and fork with
 * two, as the bound n > 3f says.
 */
import { consensus, type ConsensusNode, type Replica } from "strategos/sim";
import type { Boot } from "../../impl/core.ts";
import { foundingOf } from "../../impl/parts/founding.ts";
import type { StateMachine } from "../../impl/services/state-machine.ts";
import { type Group, type Keys, PbftNode, type PbftTypes } from "../../impl/traitors/pbft.ts";
import { chunksOf, commandsIn, runCore } from "./glue/core.ts";
import { statusOf } from "./glue/log.ts";

/** Every replica sends heartbeats to all others, so few of them make a run cheaper. */
const TIMING = { heartbeat: 75, electionTimeout: 150 };

/** Quorums for one faulty replica, a checkpoint after every second batch, and many snapshots. */
const TINY_GROUP = { faulty: 1, interval: 2, window: 4, snapshotAfter: 1, batchLengthMax: 1_000 };

/** At a checkpoint, a replica notices a fork and throws, often before the test sees both logs. */
const NO_CHECKPOINTS = { interval: 1_000, window: 1_000, snapshotAfter: Infinity };

function startPbft(node: ConsensusNode, group: Partial<Group>): Replica {
  const replicas = node.members.length;
  const start = (boot: Boot<PbftTypes>) => {
    const core = new PbftNode(boot, {
      ...TIMING,
      group: { ...TINY_GROUP, replicas, ...group },
      keys: idealKeys(boot.self, replicas),
      machine: () => commandList(node),
      timeout: 6 * TIMING.electionTimeout,
      pendingMax: Infinity,
      founded: foundingOf(boot),
    });
    return { core, output: core.begin(boot.records) };
  };
  const { view, receive, request } = runCore(node, { links: "lossy", start });

  return {
    receive,
    propose: async (command) => (await request({ kind: "write", command })).outcome === "done",
    async read() {
      const answer = await request({ kind: "read", query: "" });
      return answer.outcome === "done" ? JSON.parse(answer.result) : undefined;
    },
    status: () => statusOf(view()),
  };
}

/** Twins forge nothing, so a signature only has to name its signer and its statement. */
function idealKeys(self: number, replicas: number): Keys {
  // A node signs with one key as a replica and as a client.
  const signed = (site: number, statement: unknown) =>
    Buffer.from(JSON.stringify([site % replicas, statement]));
  return {
    sign: (statement) => signed(self, statement),
    isGenuine: (site, statement, signature) =>
      Buffer.compare(signed(site, statement), signature) === 0,
  };
}

/** The replica's own state machine. `runCore` reports its commands once the votes are durable. */
function commandList({ host }: ConsensusNode): StateMachine {
  let commands: string[] = [];
  return {
    apply: (command) => String(commands.push(command)),
    query: () => JSON.stringify(commands),
    restore: (chunks) => void (commands = commandsIn(chunks)),
    snapshot() {
      host.mark("snapshot");
      return chunksOf(commands);
    },
  };
}

const pbft = (name: string, size: { nodes: number; twins: number }, group: Partial<Group> = {}) =>
  consensus({
    name,
    ...size,
    electionTimeout: TIMING.electionTimeout,
    // A command takes about 60 messages, so runs are shorter than by default.
    duration: 10 * TIMING.electionTimeout,
    clients: "any",
    // The replicas share schemas and constants, which never change, but are slow to load.
    accepts: ["shared-module"],
    start: (node) => startPbft(node, group),
  });

/** Any two quorums of three share a correct replica, which votes for one batch only. */
export default pbft("pbft with one twin", { nodes: 4, twins: 1 });

/** Each correct replica can form a quorum with one copy of each twin. */
export const twoTwins = pbft("pbft with two twins", { nodes: 4, twins: 2 }, NO_CHECKPOINTS);

/** Three of five replicas are a majority, but two majorities may share only the twin. */
export const smallQuorum = pbft(
  "pbft with majority quorums",
  { nodes: 5, twins: 1 },
  { ...NO_CHECKPOINTS, faulty: 0 },
);
