/** The events that etcd's Raft library traces when it is built with the tag `with_tla`. */

/** An unsigned 64-bit number in decimal; `"0"` is no node. */
export type Id = string;

export interface Message {
  readonly type: string;
  readonly term: number;
  readonly from: Id;
  readonly to: Id;
  /** The number of entries. A snapshot has its last index here, or else in `index`. */
  readonly entries: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly reject: boolean;
}

export interface Change {
  readonly nid: Id;
  readonly action: "AddNewServer" | "RemoveServer" | "AddLearner";
}

export interface Event {
  readonly name: string;
  readonly nid: Id;
  readonly state: {
    readonly term: number;
    readonly vote: Id;
    readonly commit: number;
    /** Only some forks of the library trace it. */
    readonly snapshotTerm?: number;
  };
  readonly role: string;
  /** The last index. */
  readonly log: number;
  /** The voters, and in joint consensus the outgoing ones. */
  readonly conf: readonly [readonly Id[], readonly Id[]];
  readonly msg?: Message;
  readonly prop?: {
    readonly cc?: { readonly changes?: readonly Change[]; readonly newconf?: readonly Id[] };
  };
}

/** An event, alone or in the field `event` of a logger's record. */
export type Line = Event | { readonly event: Event };

/** Returns undefined for any other value. */
export const eventOf = (line: unknown): Event | undefined => {
  const event = ((line as { event?: unknown } | null)?.event ?? line) as Partial<Event> | null;
  return event?.nid === undefined || event.role === undefined ? undefined : (event as Event);
};

/** The ids in an event. */
export const idsOf = ({ nid, conf, msg, prop }: Event): readonly Id[] => [
  nid,
  ...conf[0],
  ...conf[1],
  ...(msg === undefined ? [] : [msg.from, msg.to]),
  ...(prop?.cc?.newconf ?? prop?.cc?.changes?.map((change) => change.nid) ?? []),
];

const PHASES: Readonly<Record<string, string>> = {
  StateFollower: "follower",
  StatePreCandidate: "follower",
  StateCandidate: "candidate",
  StateLeader: "leader",
};

/** The state that an event shows, in the model's terms. */
export const stateOf = ({ role, state: { term, vote, commit }, log, conf }: Event) => ({
  phase: PHASES[role] ?? role,
  term,
  votedFor: vote === "0" ? null : vote,
  last: log,
  commit,
  voters: conf[0],
  outgoing: conf[1],
});

/** A message in the model's terms. Of refusals and heartbeat responses, only the term matters. */
export const messageOf = ({ type, term, index, logTerm, entries, commit, reject }: Message) => {
  switch (reject ? "MsgHeartbeatResp" : type) {
    case "MsgVote":
      return { tag: "RequestVote", fields: { term, lastIndex: index, lastTerm: logTerm } };
    case "MsgVoteResp":
      return { tag: "Vote", fields: { term } };
    case "MsgApp": {
      const fields = { term, prevIndex: index, prevTerm: logTerm, count: entries, commit };
      return { tag: "AppendEntries", fields };
    }
    case "MsgAppResp":
      return { tag: "Appended", fields: { term, index } };
    case "MsgHeartbeat":
      return { tag: "Heartbeat", fields: { term, commit } };
    case "MsgSnap":
      return { tag: "InstallSnapshot", fields: { term, lastIndex: index || entries } };
    case "MsgHeartbeatResp":
      return { tag: "Notice", fields: { term } };
    default:
      return null;
  }
};
