/** Formats Raft's messages, records and events as text, for the test scripts. */
import type { RaftCore, RaftTypes } from "../../../impl/consensus/raft.ts";
import type {
  Content,
  DiskRecord,
  Entry,
  Membership,
  Message,
  Position,
  SnapshotPiece,
} from "../../../impl/consensus/raft/values.ts";
import type { Event, Output } from "../../../impl/core.ts";

const position = ({ index, term }: Position): string => `${index}/${term}`;

const membership = ({ voters, outgoing, learners }: Membership): string =>
  [
    `voters ${voters.join(" ")}`,
    ...(outgoing.length > 0 ? [`outgoing ${outgoing.join(" ")}`] : []),
    ...(learners.length > 0 ? [`learners ${learners.join(" ")}`] : []),
  ].join(", ");

/** Formats a log entry as `index/term`, followed by its content. */
const formatEntry = (entry: Entry): string => {
  if (entry.kind === "command") return `${position(entry)} ${String(entry.command)}`;
  return `${position(entry)} ${entry.kind === "no-op" ? "no-op" : membership(entry.membership)}`;
};

const entries = (list: readonly Entry[]): string => list.map(formatEntry).join(", ");

const piece = ({ lastTerm, piece: { index, at, count } }: SnapshotPiece): string =>
  `${index}/${lastTerm}, piece ${at + 1} of ${count}`;

const record = (one: DiskRecord): string => {
  switch (one.kind) {
    case "founded":
      return one.settings[1]!;
    case "ballot":
      return `term ${one.term}, vote ${one.votedFor ?? "none"}`;
    case "entries":
      return `after ${one.after}: ${entries(one.entries) || "nothing"}`;
    case "snapshot":
      return `snapshot ${piece(one)}, with ${membership(one.membership)}`;
  }
};

const content = (one: Content): string => {
  switch (one.kind) {
    case "vote-request":
      return `${one.kind} (${one.campaignType}), last ${position(one.last)}`;
    case "vote":
      return `${one.kind} (${one.campaignType})`;
    case "append":
      return [
        `${one.kind} after ${position(one.after)}: ${entries(one.entries) || "nothing"}`,
        `commit ${one.commit}`,
        `round ${one.round}`,
      ].join("; ");
    case "appended":
      return `${one.kind} up to ${one.index}`;
    case "refused":
      return `${one.kind} after ${one.index}, hint ${position(one.hint)}`;
    case "install":
      return `${one.kind} ${piece(one)}`;
    case "installing":
      return `${one.kind} ${one.index}, has ${one.received}`;
    case "commit":
      return `${one.kind} up to ${position(one.upTo)}`;
    case "read-request":
      return one.kind;
    case "read-index":
      return `${one.kind} ${one.index}`;
    case "newer-term":
    case "timeout-now":
      return one.kind;
  }
};

const message = (one: Message): string =>
  `to ${one.to.join(" ")} in term ${one.term}: ${content(one)}`;

/**
 * Formats a Raft server's output, one action per line, in execution order.
 *
 * @param requests the words of each request, by id. Answers to proposals are implied by `applies`.
 */
export const formatOutput = (
  { records, later, messages, checkpoint, events }: Output<RaftTypes>,
  { raft: { log } }: RaftCore,
  requests: readonly string[],
): readonly string[] => {
  const event = (one: Event): readonly string[] => {
    if (one.kind === "install") return [`installs ${position(log.snapshot)}`];
    if (one.kind === "apply")
      return [`applies ${entries(log.entries.all.filter(({ index }) => index === one.index))}`];
    const request = requests[one.id]!;
    if (one.outcome !== "done") return [`answers ${request}: ${one.outcome}, ${one.reason}`];
    if (request.startsWith("read")) return [`serves ${request}`];
    return /^(?:propose|compact)/.test(request) ? [] : [`answers ${request}: done`];
  };
  return [
    ...records.map((entry) => `writes ${record(entry)}`),
    ...later.map((entry) => `writes later ${record(entry)}`),
    ...(checkpoint === undefined ? [] : checkpoint.map((entry) => `checkpoints ${record(entry)}`)),
    ...messages.map(message),
    ...events.flatMap(event),
  ];
};
