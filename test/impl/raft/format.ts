/** Formats Raft's messages, records and effects as text, for the test scripts. */
import type {
  Content,
  DiskRecord,
  Effects,
  Entry,
  Membership,
  Message,
  Position,
} from "../../../impl/consensus/raft/values.ts";

const position = ({ index, term }: Position): string => `${index}/${term}`;

const membership = ({ voters, outgoing, learners }: Membership): string =>
  [
    `voters ${voters.join(" ")}`,
    ...(outgoing.length > 0 ? [`outgoing ${outgoing.join(" ")}`] : []),
    ...(learners.length > 0 ? [`learners ${learners.join(" ")}`] : []),
  ].join(", ");

/** Formats a log entry as `index/term`, followed by its content. */
export const formatEntry = (entry: Entry): string => {
  if (entry.kind === "command") return `${position(entry)} ${String(entry.command)}`;
  return `${position(entry)} ${entry.kind === "no-op" ? "no-op" : membership(entry.membership)}`;
};

const entries = (list: readonly Entry[]): string => list.map(formatEntry).join(", ");

const record = (one: DiskRecord): string => {
  switch (one.kind) {
    case "ballot":
      return `term ${one.term}, vote ${one.votedFor ?? "none"}`;
    case "entries":
      return `after ${one.after}: ${entries(one.entries)}`;
    case "snapshot":
      return `snapshot ${position(one.snapshot)} with ${membership(one.snapshot.membership)}`;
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
      return `${one.kind} ${position(one.snapshot)}`;
    case "read-request":
      return `${one.kind} ${one.id}`;
    case "read-index":
      return `${one.kind} ${one.id}: ${one.index}`;
    case "newer-term":
    case "timeout-now":
      return one.kind;
  }
};

const message = (one: Message): string =>
  `to ${one.to.join(" ")} in term ${one.term}: ${content(one)}`;

/** Formats the I/O that a Raft server requests, one action per line, in execution order. */
export const formatEffects = (effects: Effects): readonly string[] => [
  ...effects.records.map((one) => `writes ${record(one)}`),
  ...effects.later.map((one) => `writes later ${record(one)}`),
  ...effects.messages.map(message),
  ...(effects.installed === null ? [] : [`installs ${position(effects.installed)}`]),
  ...effects.committed.map((one) => `applies ${formatEntry(one)}`),
  ...effects.reads.map((id) => `serves read ${id}`),
];
