/** Conformance adapter for Raft. The model represents a log entry by its term alone. */
import raft, { type RaftCore, type RaftTypes } from "../../consensus/raft.ts";
import { adapt } from "../adapt.ts";

/**
 * Raft as in its paper, without extensions. It lingers, so that the model's timers decide when
 * entries are sent.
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

export default adapt<RaftTypes, RaftCore, { readonly told: boolean }>(() => plain, {
  names: { ElectionTimeout: "election", RequestVote: "vote-request", AppendEntries: "append" },
  inputs: { Command: () => [{ kind: "request", request: { kind: "propose", command: "" } }] },
  sends: {
    "vote-request": ({ term, last }) => ({ term, lastIndex: last.index, lastTerm: last.term }),
    vote: ({ term }) => ({ term }),
    append: ({ term, after, entries, commit }, { parameters }) => ({
      term,
      prevIndex: after.index,
      prevTerm: after.term,
      entries: entries.map((entry) => entry.term),
      commit: parameters.told ? commit : 0,
    }),
    appended: ({ term, index }) => ({ term, index }),
    refused: ({ term, index }) => ({ term, index }),
    "newer-term": () => null,
  },
  receives: {
    RequestVote: ({ term, lastIndex, lastTerm }) => ({
      kind: "vote-request",
      term,
      campaignType: "vote",
      last: { index: lastIndex, term: lastTerm },
    }),
    Vote: ({ term }) => ({ kind: "vote", term, campaignType: "vote" }),
    AppendEntries: ({ term, prevIndex, prevTerm, entries, commit }) => ({
      kind: "append",
      term,
      after: { index: prevIndex, term: prevTerm },
      entries: entries.map((termOfEntry: number, at: number) => ({
        kind: "command",
        index: prevIndex + at + 1,
        term: termOfEntry,
        command: "",
      })),
      commit,
      round: 0,
    }),
    Appended: ({ term, index }) => ({ kind: "appended", term, index, round: 0 }),
    // The model's rejection has no hint: this one makes the leader decrement its nextIndex by one.
    Refused: ({ term, index }) => ({
      kind: "refused",
      term,
      index,
      hint: { index: index - 1, term },
      round: 0,
    }),
  },
  roles: {
    server: {
      state: ({ raft: { phase, term, votedFor, log, votes, leadership } }, node) => {
        const ofPeers = (field: "match" | "next") =>
          new Map(
            leadership?.peers.map((peer) => [node.ids[peer], leadership.progressOf(peer)?.[field]]),
          );
        return {
          phase,
          term,
          votedFor: node.idOf(votedFor),
          log: log.entries.all.map((entry) => entry.term),
          commit: log.commit,
          votes: node.setOf(votes),
          next: ofPeers("next"),
          match: ofPeers("match"),
        };
      },
    },
  },
});
