/**
 * Translates the events of one node of etcd's Raft. They are traced in the middle of its steps: a
 * receive, a proposal and an applied change show the state before, most others the state after.
 */
import type { LogStep } from "../../../models/language/protocol.ts";
import { type Event, type Id, type Message, messageOf, stateOf } from "./event.ts";
import { Starts } from "./starts.ts";

type State = ReturnType<typeof stateOf>;

const APPEND: LogStep = { on: "Append" };

export class Steps {
  readonly #starts = new Starts();
  #before: Event | null = null;
  /** The receive of the request that the node is handling. */
  #request: Event | null = null;
  /** The entries that are proposed, until the leader's message to itself shows them appended. */
  #proposed: LogStep[] = [];
  /** The messages that a node has sent to itself, which arrive once its writes are durable. */
  #own: Message[] = [];

  of(event: Event): readonly LogStep[] {
    const steps = this.#starts.steps(event) ?? [...this.#untraced(event), ...this.#traced(event)];
    if (event.name === "InitState") {
      this.#request = null;
      this.#proposed = [];
      this.#own = [];
    }
    this.#before = event;
    return steps;
  }

  /** Pre-votes are not traced, though a candidate that asks for them stops counting its votes. */
  #untraced({ role, state: { term } }: Event): readonly LogStep[] {
    const stepsDown = role === "StatePreCandidate" && this.#before?.role === "StateCandidate";
    return stepsDown ? [{ on: "StepDown", fields: { term } }] : [];
  }

  #traced(event: Event): readonly LogStep[] {
    const { name, msg, nid } = event;
    const state = stateOf(event);
    const request = this.#request;
    if (name !== "BecomeFollower" && name !== "ApplyConfChange") this.#request = null;
    if (msg !== undefined && messageOf(msg) !== null) {
      const isReceive = name.startsWith("Receive");
      if ((isReceive ? msg.to : msg.from) !== nid)
        throw new Error(`${name} of node ${nid} has a message from ${msg.from} to ${msg.to}`);
      if (msg.from === msg.to)
        return isReceive ? this.#receiveOwn(msg, state) : this.#sendOwn(msg, state);
      return isReceive ? this.#receive(event, msg, state) : send(msg, state, request);
    }
    switch (name) {
      case "BecomeCandidate":
        return [{ on: "Campaign", state }];
      case "BecomeLeader":
        return [{ on: "Lead", state }];
      case "BecomeFollower": {
        // The model has taken the whole of an append or a heartbeat at its receive.
        const isBehind = request?.msg?.type === "MsgApp" || request?.msg?.type === "MsgHeartbeat";
        const shown = isBehind ? { ...state, last: undefined, commit: undefined } : state;
        return [{ on: "StepDown", fields: { term: state.term }, state: shown }];
      }
      case "Commit":
        return state.commit > this.#before!.state.commit
          ? [{ on: "Commit", fields: { index: state.commit }, state }]
          : [{ state }];
      case "Replicate":
      case "ChangeConf":
        this.#proposed.push(name === "Replicate" ? APPEND : reconfigure(event));
        return [{ state }];
      case "ApplyConfChange":
        return request?.msg?.type === "MsgSnap" ? [] : this.#apply(event, state);
      default:
        // A proposal is dropped if the uncommitted entries exceed their limit.
        this.#proposed = [];
        return [{ state }];
    }
  }

  #apply({ prop }: Event, state: State): readonly LogStep[] {
    const after = { voters: prop?.cc?.newconf ?? [] };
    const isRepeat = this.#starts.repeats-- > 0 && after.voters.join() === state.voters.join();
    if (isRepeat) return [{ state }];
    this.#starts.repeats = 0;
    return [{ state }, { on: "Apply", state: after }];
  }

  #sendOwn(message: Message, state: State): readonly LogStep[] {
    this.#own.push(message);
    const said = { term: message.term };
    if (message.type !== "MsgAppResp")
      return [{ state }, { state: { ...said, phase: "candidate" } }];
    // Only a change that names no node is appended without an event: it leaves joint consensus.
    const leave = { on: "Reconfigure", fields: { voters: state.voters, joint: false } };
    const entries = this.#proposed.length > 0 ? this.#proposed.splice(0) : [leave];
    return [...entries, { state }, { state: { ...said, last: message.index } }];
  }

  #receiveOwn(message: Message, state: State): readonly LogStep[] {
    const { from, type, term, index } = message;
    const at = this.#own.findIndex(
      (own) => own.type === type && own.term === term && own.index === index,
    );
    // No node of the model sends to itself, so this step is rejected as a message that is not sent.
    if (at === -1) return [{ on: messageOf(message)?.tag ?? "Notice", from, fields: { term } }];
    this.#own.splice(0, at + 1);
    if (term !== state.term || state.phase === "follower") return [{ state }];
    if (type !== "MsgAppResp") return [{ state, synced: true }];
    return [{ on: "Sync", fields: { index }, state, synced: true }];
  }

  #receive(event: Event, message: Message, state: State): readonly LogStep[] {
    const { type, index } = message;
    if (!type.endsWith("Resp")) this.#request = event;
    // Only the response shows whether a vote is granted, or a snapshot taken. An append that begins
    // below the commit index is answered, but not taken.
    const discarded =
      type === "MsgVote" || type === "MsgSnap" || (type === "MsgApp" && index < state.commit);
    return [{ state }, { ...receive(message), discarded }];
  }
}

const receive = (message: Message): LogStep => {
  const { tag, fields } = messageOf(message) ?? {};
  return tag === undefined ? {} : { on: tag, from: message.from, fields };
};

/** @param request the receive that the message answers, if any */
const send = (message: Message, state: State, request: Event | null): readonly LogStep[] => {
  const { to: peer, term, index, logTerm, entries, commit } = message;
  const said = messageOf(message);
  if (said === null) return [{ state }];
  const sends = [{ to: peer, ...said }];
  switch (said.tag) {
    case "RequestVote":
      // `Campaign` has sent it already.
      return [{ state }, { state: { phase: "candidate", term, last: index, lastTerm: logTerm } }];
    case "Vote":
      return [{ state }, { ...(request && receive(request.msg!)), sends }];
    case "AppendEntries": {
      const fields = { peer, prevIndex: index, count: entries, commit };
      return [{ on: "Replicate", fields, sends, state }];
    }
    case "Heartbeat":
      return [{ on: "Beat", fields: { peer, commit }, sends, state }];
    case "InstallSnapshot":
      return [{ on: "SendSnapshot", fields: { peer, index: index || entries }, sends, state }];
    case "Appended": {
      const installs = request?.msg?.type === "MsgSnap" && state.commit > request.state.commit;
      // The response is traced when it is queued. If the node crashes before the fsync that it
      // waits for, the restart undoes both steps.
      return [
        installs ? { ...receive(request.msg), state } : { state },
        { on: "Sync", fields: { index } },
        { on: "Acknowledge", fields: { peer, index }, sends },
      ];
    }
    default:
      return [{ on: "Notify", fields: { peer }, sends, state }];
  }
};

/** Several changes enter joint consensus. Whether a single one does shows when it is applied. */
const reconfigure = ({ conf, prop }: Event): LogStep => {
  const changes = prop?.cc?.changes ?? [];
  const voters = new Set<Id>(conf[0]);
  for (const { nid, action } of changes)
    if (action === "AddNewServer") voters.add(nid);
    else voters.delete(nid);
  voters.delete("0");
  return { on: "Reconfigure", fields: { voters, ...(changes.length > 1 && { joint: true }) } };
};
