/** Conformance adapter for Raft. The model represents a log entry by its term alone. */
import type { Context } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import type { Options } from "../../consensus/raft/options.ts";
import { Raft } from "../../consensus/raft/raft.ts";
import type { Content, DiskRecord, Effects, Message } from "../../consensus/raft/values.ts";
import { sitesOf } from "../../sites.ts";

/** Raft as in its paper, without extensions. */
const PLAIN: Options = {
  preVote: false,
  checkQuorum: false,
  noOp: false,
  syncsLater: false,
  window: 0,
  batchLengthMax: Infinity,
};

type Sites = ReturnType<typeof sitesOf>;

type Parameters = Readonly<{ told: boolean }>;

type Numbers = "term" | "index" | "lastIndex" | "lastTerm" | "prevIndex" | "prevTerm" | "commit";

/** The union of the fields of the model's messages. Each message has a subset. */
type Fields = Readonly<Record<Numbers, number>> & { readonly entries: readonly number[] };

interface ModelMessage {
  readonly tag: string;
  readonly payload: Partial<Fields>;
}

/** Translates a message for the model. Drops `newer-term` responses, which the model omits. */
const toModel = (message: Message, { told }: Parameters): readonly ModelMessage[] => {
  const { term } = message;
  switch (message.kind) {
    case "vote-request": {
      const { index: lastIndex, term: lastTerm } = message.last;
      return [{ tag: "RequestVote", payload: { term, lastIndex, lastTerm } }];
    }
    case "vote":
      return [{ tag: "Vote", payload: { term } }];
    case "append": {
      const { index: prevIndex, term: prevTerm } = message.after;
      const entries = message.entries.map((entry) => entry.term);
      const commit = told ? message.commit : 0;
      return [{ tag: "AppendEntries", payload: { term, prevIndex, prevTerm, entries, commit } }];
    }
    case "appended":
      return [{ tag: "Appended", payload: { term, index: message.index } }];
    case "refused":
      return [{ tag: "Refused", payload: { term, index: message.index } }];
    case "newer-term":
      return [];
    case "install":
    case "timeout-now":
    case "read-request":
    case "read-index":
      // The model lacks these message types, so sending one fails the conformance check.
      return [{ tag: message.kind, payload: {} }];
  }
};

const fromModel = (tag: string, fields: Fields): Content => {
  const { term, index, prevIndex, prevTerm, commit } = fields;
  const round = 0;
  switch (tag) {
    case "RequestVote": {
      const last = { index: fields.lastIndex, term: fields.lastTerm };
      return { kind: "vote-request", campaignType: "vote", last };
    }
    case "Vote":
      return { kind: "vote", campaignType: "vote" };
    case "Appended":
      return { kind: "appended", index, round };
    case "Refused":
      // A rejected AppendEntries in the model has no backtracking hint: make the leader decrement
      // its nextIndex by one.
      return { kind: "refused", index, hint: { index: index - 1, term }, round };
    default: {
      const after = { index: prevIndex, term: prevTerm };
      const entries = fields.entries.map((termOfEntry, at) => ({
        index: prevIndex + at + 1,
        term: termOfEntry,
        kind: "command" as const,
        command: "",
      }));
      return { kind: "append", after, entries, commit, round };
    }
  }
};

const handle = (core: Raft, { siteOf }: Sites, { kind, tag, from, fields }: NodeEvent): Effects => {
  if (kind === "message") {
    const message = fields as unknown as Fields;
    return core.receive(siteOf(from), { to: [], term: message.term, ...fromModel(tag, message) });
  }
  if (tag === "ElectionTimeout") return core.electionTimeout();
  if (tag === "Command") return core.propose("");
  const peer = siteOf(fields["peer"]);
  return tag === "Heartbeat" ? core.heartbeat([peer]) : core.replicate(peer);
};

const run = (
  context: Context<string, Parameters>,
  core: Raft,
  written: readonly DiskRecord[],
): RunningNode => {
  const sites = sitesOf(context, "server");
  const { ids, idsOf } = sites;
  const disk = [...written];
  const ofPeers = (what: "match" | "next") =>
    new Map(core.peers.map((peer) => [ids[peer], core.progressOf(peer)?.[what]]));
  return {
    take: (event) => {
      const { records, messages } = handle(core, sites, event);
      disk.push(...records);
      return messages.flatMap((message) =>
        toModel(message, context.parameters).map((translated) => ({
          to: idsOf(message.to),
          ...translated,
        })),
      );
    },
    state: () => ({
      phase: core.phase,
      term: core.term,
      votedFor: core.votedFor === null ? null : ids[core.votedFor],
      log: core.log.entries.map(({ term }) => term),
      commit: core.log.commit,
      votes: new Set(idsOf(core.votes)),
      next: ofPeers("next"),
      match: ofPeers("match"),
    }),
    restarted: () => run(context, start(context, disk), disk),
  };
};

const start = (context: Context, records: readonly DiskRecord[]): Raft => {
  const { ids, siteOf } = sitesOf(context, "server");
  return Raft.recover(siteOf(context.self), [...ids.keys()], records, PLAIN);
};

const server: StartNode<Parameters> = (context) => run(context, start(context, []), []);

const adapter: Adapter = { roles: { server } };
export default adapter;
