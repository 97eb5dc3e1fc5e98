/**
 * The PBFT of `impl`, unchanged, against twins: two copies of a node with one identity and one key,
 * which equivocate when a partition separates them. Four replicas survive one twin, and fork with
 * two, as the bound n > 3f says. They also survive a twin that lies.
 */
import { consensus, type ConsensusNode, type Replica } from "strategos/sim";
import { codecOf } from "../../impl/codec.ts";
import type { Boot } from "../../impl/core.ts";
import { foundingOf } from "../../impl/parts/founding.ts";
import type { StateMachine } from "../../impl/services/state-machine.ts";
import { type Group, type Keys, PbftNode, type PbftTypes } from "../../impl/traitors/pbft.ts";
import { PbftMessage } from "../../impl/traitors/pbft/messages.ts";
import { chunksOf, commandsIn, idOf, runCore } from "./glue/core.ts";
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
      keys: idealKeys(node),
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

function idealKeys({ sign, verify, members }: ConsensusNode): Keys {
  return {
    sign: (statement) => Buffer.from(sign(JSON.stringify(statement))),
    // A node signs with one key as a replica and as a client.
    isGenuine: (site, statement, signature) =>
      site < 2 * members.length &&
      verify(idOf(site % members.length), JSON.stringify(statement), signature),
  };
}

const CODEC = codecOf(PbftMessage);

/** A liar is a client too, and may request anything. The application ignores what is no command. */
const isCommand = (command: unknown): boolean => /^c\d+$/.test(String(command));

/** Passes each message through the codec of the real transport, which drops a malformed one. */
function startWithCodec(node: ConsensusNode): Replica {
  const { receive, ...replica } = startPbft(
    {
      ...node,
      send: (to, message) => node.send(to, CODEC.encode(message as PbftMessage)),
      apply: (command) => isCommand(command) && node.apply(command),
    },
    {},
  );
  const decode = (json: unknown) => {
    try {
      return CODEC.decode(json);
    } catch {
      return null;
    }
  };
  return {
    ...replica,
    receive(from, json) {
      const message = decode(json);
      if (message !== null) receive!(from, message);
    },
  };
}

/** The replica's own state machine. `runCore` reports its commands once the votes are durable. */
function commandList({ host }: ConsensusNode): StateMachine {
  let commands: string[] = [];
  return {
    apply: (command) => (isCommand(command) ? String(commands.push(command)) : ""),
    query: () => JSON.stringify(commands),
    restore: (chunks) => void (commands = commandsIn(chunks)),
    snapshot() {
      host.mark("snapshot");
      return chunksOf(commands);
    },
  };
}

const COMMON = {
  electionTimeout: TIMING.electionTimeout,
  // A command takes about 60 messages, so runs are shorter than by default.
  duration: 10 * TIMING.electionTimeout,
  clients: "any",
  // The replicas share schemas and constants, which never change, but are slow to load.
  accepts: ["shared-module"],
} as const;

const pbft = (name: string, size: { nodes: number; twins: number }, group: Partial<Group> = {}) =>
  consensus({ ...COMMON, name, ...size, start: (node) => startPbft(node, group) });

/** Any two quorums of three share a correct replica, which votes for one batch only. */
export default pbft("pbft with one twin", { nodes: 4, twins: 1 });

/** A correct replica checks every signature and certificate, and drops what is malformed. */
export const oneLiar = consensus({
  ...COMMON,
  name: "pbft with one liar",
  liars: 1,
  start: startWithCodec,
});

/** Each correct replica can form a quorum with one copy of each twin. */
export const twoTwins = pbft("pbft with two twins", { nodes: 4, twins: 2 }, NO_CHECKPOINTS);

/** Three of five replicas are a majority, but two majorities may share only the twin. */
export const smallQuorum = pbft(
  "pbft with majority quorums",
  { nodes: 5, twins: 1 },
  { ...NO_CHECKPOINTS, faulty: 0 },
);
