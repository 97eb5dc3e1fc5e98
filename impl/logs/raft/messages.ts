/** The messages of our Raft as those of the model `raft-open`. */
import type { LogSend, LogStep } from "../../../models/language/protocol.ts";
import type { Content, Entry, Membership, Of, Position } from "../../consensus/raft/values.ts";

/** `replicated` adds `forward`, which Raft sees only as a proposal. */
export type Message = Content | { readonly kind: "forward" };

type Translation = Required<Pick<LogSend, "tag">> & { readonly fields: Record<string, unknown> };

/**
 * Returns the model's message for one of ours. The last piece of a snapshot stands for all of it.
 * Earlier pieces, refusals and other messages that the model lacks become a `Notice` of their term.
 */
export const translated = (message: Content): Translation => {
  const { term } = message;
  switch (message.kind) {
    case "vote-request": {
      if (message.campaignType === "pre-vote")
        return { tag: "RequestPreVote", fields: { next: term } };
      const { index: lastIndex, term: lastTerm } = message.last;
      return { tag: "RequestVote", fields: { term, lastIndex, lastTerm } };
    }
    case "vote":
      return message.campaignType === "pre-vote"
        ? { tag: "PreVote", fields: { next: term } }
        : { tag: "Vote", fields: { term } };
    case "append":
      return appendEntries(term, message.after, message.entries, message.commit);
    case "commit":
      return appendEntries(term, message.upTo, [], message.upTo.index);
    case "appended":
      return { tag: "Appended", fields: { term, index: message.index } };
    case "install":
      if (message.piece.at === message.piece.count - 1) return installSnapshot(message);
      break;
    case "newer-term":
    case "refused":
    case "installing":
    case "timeout-now":
    case "read-request":
    case "read-index":
      break;
    default:
      throw new Error(`Raft has no message ${JSON.stringify((message as Message).kind)}`);
  }
  return { tag: "Notice", fields: { term } };
};

const appendEntries = (
  term: number,
  after: Position,
  entries: readonly Entry[],
  commit: number,
): Translation => {
  const runs: Position[] = [];
  const configs: object[] = [];
  for (const entry of entries) {
    const { index } = entry;
    if (entry.term !== (runs.at(-1) ?? after).term) runs.push({ index, term: entry.term });
    if (entry.kind === "membership") configs.push({ index, ...votersIn(entry.membership) });
  }

  const { index: prevIndex, term: prevTerm } = after;
  const fields = { term, prevIndex, prevTerm, count: entries.length, commit, runs, configs };
  return { tag: "AppendEntries", fields };
};

const installSnapshot = ({ term, piece, lastTerm, membership }: Of<"install">): Translation => ({
  tag: "InstallSnapshot",
  fields: { term, lastIndex: piece.index, lastTerm, config: votersIn(membership) },
});

const votersIn = ({ voters, outgoing }: Membership) => ({ voters, outgoing });

/** The step that sends a message to one peer. Null for those of an election, which other steps send. */
export const sendingStep = (peer: number, { tag, fields }: Translation): LogStep | null => {
  const sends = [{ to: peer, tag, fields }];
  switch (tag) {
    case "AppendEntries": {
      const { prevIndex, count, commit } = fields;
      return { on: "Replicate", fields: { peer, prevIndex, count, commit }, sends };
    }
    case "InstallSnapshot":
      return { on: "SendSnapshot", fields: { peer, index: fields["lastIndex"] }, sends };
    case "Appended":
      return { on: "Acknowledge", fields: { peer, index: fields["index"] }, sends };
    case "Notice":
      return { on: "Notify", fields: { peer }, sends };
    default:
      return null;
  }
};
