/** Conformance adapter for Raft. The model represents a log entry by its term alone. */
import { adapt, type Conversion, field } from "../../adapter.ts";
import raft, { type RaftCore, type RaftTypes } from "../../consensus/raft.ts";
import type { Entry } from "../../consensus/raft/values.ts";

/**
 * Raft as in its paper, without extensions. With `linger`, a leader sends entries only when a timer
 * fires, so that the model's timers decide when.
 */
const plain = raft({
  preVote: false,
  checkQuorum: false,
  noOp: false,
  syncsLater: false,
  recordsCommit: false,
  window: 0,
  linger: 1,
});

const entries: Conversion<readonly number[], readonly Entry[]> = {
  toCore: (terms, _, { prevIndex }) =>
    terms.map((term, at) => ({ kind: "command", index: prevIndex + at + 1, term, command: "" })),
  toModel: (logEntries) => logEntries.map(({ term }) => term),
};

export default adapt<RaftTypes, RaftCore, { readonly told: boolean }>(() => plain, {
  names: { ElectionTimeout: "election", RequestVote: "vote-request", AppendEntries: "append" },
  requests: { Command: { kind: "propose", command: "" } },
  everyMessage: { campaignType: "vote", round: 0 },
  messages: {
    "vote-request": { last: { index: field("lastIndex"), term: field("lastTerm") } },
    append: {
      after: { index: field("prevIndex"), term: field("prevTerm") },
      entries,
      commit: {
        toCore: Number,
        toModel: (commit, { parameters }) => (parameters.told ? commit : 0),
      },
    },
    // The model's rejection has no hint: this one makes the leader decrement its nextIndex by one.
    refused: { hint: ({ index, term }) => ({ index: index - 1, term }) },
  },
  sends: { "newer-term": () => null },
  roles: {
    server: ({ raft: { phase, term, votedFor, log, votes, leadership } }, node) => {
      const peers = leadership?.peers.map((peer) => [peer, leadership.progressOf(peer)] as const);
      return {
        phase,
        term,
        votedFor: node.idOf(votedFor),
        log: entries.toModel(log.entries.all, node),
        commit: log.commit,
        votes: node.setOf(votes),
        next: node.mapOf(peers ?? [], (progress) => progress?.next),
        match: node.mapOf(peers ?? [], (progress) => progress?.match),
      };
    },
  },
});
