/** Writes traces in the format of etcd's Raft, with its events in the order in which it has them. */
import type { Change, Event, Id, Message } from "../../../impl/logs/etcd/event.ts";

interface Node {
  role: string;
  term: number;
  vote: Id;
  commit: number;
  log: number;
  conf: Event["conf"];
}

const EVENTS: Readonly<Record<string, string>> = {
  MsgVote: "RequestVoteRequest",
  MsgVoteResp: "RequestVoteResponse",
  MsgAppResp: "AppendEntriesResponse",
  MsgHeartbeatResp: "AppendEntriesResponse",
};

const EMPTY: Node = { role: "Follower", term: 0, vote: "0", commit: 0, log: 0, conf: [[], []] };

export class Trace {
  readonly events: Event[] = [];
  readonly #nodes = new Map<Id, Node>();

  /** Changes a node's state, and then traces an event, if it has a name. */
  at(nid: Id, name: string | null, change: Partial<Node> = {}, more: Partial<Event> = {}): this {
    const node = { ...this.node(nid), ...change };
    this.#nodes.set(nid, node);
    const { role, log, conf, ...state } = node;
    if (name !== null)
      this.events.push({ name, nid, state, role: `State${role}`, log, conf, ...more });
    return this;
  }

  node(id: Id): Node {
    return this.#nodes.get(id) ?? EMPTY;
  }

  /** Starts or restarts a node on what its storage has. */
  start(id: Id, stored: Partial<Node> = {}, snapshot = 0): this {
    const node = { ...EMPTY, ...stored };
    this.at(id, "InitState", { ...EMPTY, log: node.log, commit: snapshot });
    return this.apply(id, ...node.conf).at(id, "BecomeFollower", node);
  }

  bootstrap(...ids: Id[]): this {
    for (const id of ids) {
      this.start(id).at(id, "BecomeFollower", { term: 1 });
      this.at(id, null, { log: ids.length, commit: ids.length }).replay(id, ids).at(id, "Ready");
      for (const _ of ids) this.apply(id, ids);
    }
    return this;
  }

  /** Applies the entries of the founders. */
  replay(id: Id, founders: readonly Id[]): this {
    for (const at of founders.keys()) this.apply(id, founders.slice(0, at + 1));
    return this;
  }

  apply(id: Id, newconf: readonly Id[], outgoing: readonly Id[] = []): this {
    this.at(id, "ApplyConfChange", {}, { prop: { cc: { newconf } } });
    return this.at(id, null, { conf: [newconf, outgoing] });
  }

  send(from: Id, to: Id, type: string, fields: Partial<Message> = {}): Message {
    const none = { entries: 0, logTerm: 0, index: 0, commit: 0, reject: false };
    const msg = { type, term: this.node(from).term, from, to, ...none, ...fields };
    this.at(from, `Send${EVENTS[type] ?? "AppendEntriesRequest"}`, {}, { msg });
    return msg;
  }

  receive(msg: Message): this {
    const { to, type, term } = msg;
    this.at(to, `Receive${EVENTS[type] ?? "AppendEntriesRequest"}`, {}, { msg });
    if (term <= this.node(to).term) return this;
    return this.at(to, "BecomeFollower", { role: "Follower", term, vote: "0" });
  }

  campaign(id: Id, logTerm: number, voters: readonly Id[]): this {
    const { term, log: index } = this.node(id);
    this.at(id, "BecomeCandidate", { role: "Candidate", term: term + 1, vote: id });
    this.receive(this.send(id, id, "MsgVoteResp"));
    for (const voter of voters) {
      this.receive(this.send(id, voter, "MsgVote", { index, logTerm }));
      this.receive(this.send(voter, id, "MsgVoteResp")).at(voter, "Ready", { vote: id });
    }
    return this;
  }

  lead(id: Id): this {
    return this.at(id, "BecomeLeader", { role: "Leader" }).propose(id);
  }

  /** Appends a command or a change, and fsyncs it. An empty change leaves joint consensus. */
  propose(id: Id, changes?: readonly Change[]): this {
    if (changes === undefined) this.at(id, "Replicate");
    else if (changes.length > 0) this.at(id, "ChangeConf", {}, { prop: { cc: { changes } } });
    const index = this.node(id).log + 1;
    return this.at(id, null, { log: index }).receive(this.send(id, id, "MsgAppResp", { index }));
  }

  /** Sends the entries after an index, and returns the response. */
  append(from: Id, to: Id, index: number, logTerm: number): Message {
    const { log, commit } = this.node(from);
    this.receive(this.send(from, to, "MsgApp", { index, logTerm, entries: log - index, commit }));
    return this.at(to, null, { log, commit }).send(to, from, "MsgAppResp", { index: log });
  }

  /** Replicates the last entry, which follows one of `logTerm`, and commits it. */
  commit(id: Id, logTerm: number, followers: readonly Id[]): this {
    const { log } = this.node(id);
    for (const to of followers) this.receive(this.append(id, to, log - 1, logTerm));
    return this.at(id, "Commit", { commit: log });
  }
}
