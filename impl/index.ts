/** The conformance adapters of the bundled implementations, by model name. */
import type { Adapter } from "./adapter.ts";
import bully from "./adapters/elections/bully.ts";
import changRoberts from "./adapters/elections/chang-roberts.ts";
import fastLeaderElection from "./adapters/elections/fast-leader-election.ts";
import gossipDigests from "./adapters/replication/gossip-digests.ts";
import leLann from "./adapters/elections/le-lann.ts";
import oralMessages from "./adapters/traitors/oral-messages.ts";
import signedMessages from "./adapters/traitors/signed-messages.ts";
import multiPaxos from "./adapters/consensus/multi-paxos.ts";
import paxos from "./adapters/consensus/paxos.ts";
import quorumRegister from "./adapters/replication/quorum-register.ts";
import raft from "./adapters/consensus/raft.ts";
import zab from "./adapters/consensus/zab.ts";
import pbft from "./adapters/traitors/pbft.ts";
import kafkaIsr from "./adapters/replication/kafka-isr.ts";
import messageTable from "./adapters/commit/message-table.ts";
import presumedAbort from "./adapters/commit/presumed-abort.ts";
import threePhaseCommit from "./adapters/commit/three-phase-commit.ts";
import tokenRingElection from "./adapters/elections/token-ring-election.ts";
import proofOfWork from "./adapters/traitors/proof-of-work.ts";
import reliableBroadcast from "./adapters/traitors/reliable-broadcast.ts";
import tryConfirmCancel from "./adapters/commit/try-confirm-cancel.ts";
import twoPhaseCommit from "./adapters/commit/two-phase-commit.ts";
import zenTerms from "./adapters/elections/zen-terms.ts";

export const implementations: Readonly<Record<string, Adapter>> = {
  "le-lann": leLann,
  "chang-roberts": changRoberts,
  "token-ring-election": tokenRingElection,
  bully,
  "fast-leader-election": fastLeaderElection,
  "zen-terms": zenTerms,
  "two-phase-commit": twoPhaseCommit,
  "presumed-abort": presumedAbort,
  "three-phase-commit": threePhaseCommit,
  "try-confirm-cancel": tryConfirmCancel,
  "message-table": messageTable,
  "oral-messages": oralMessages,
  "reliable-broadcast": reliableBroadcast,
  "signed-messages": signedMessages,
  "proof-of-work": proofOfWork,
  paxos,
  pbft,
  "multi-paxos": multiPaxos,
  raft,
  zab,
  "gossip-digests": gossipDigests,
  "kafka-isr": kafkaIsr,
  "quorum-register": quorumRegister,
};
