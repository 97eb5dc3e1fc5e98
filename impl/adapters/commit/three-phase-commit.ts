/**
 * Conformance adapter for three-phase commit. In the model, a broadcast takes one step per
 * receiver.
 */
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import type { Step } from "../../step.ts";
import { sitesOf } from "../../sites.ts";
import {
  Coordinator,
  type Kind,
  type Message,
  Participant,
} from "../../commit/three-phase-commit.ts";

const TAGS: Readonly<Record<Kind, string>> = {
  canCommit: "CanCommit",
  yes: "Yes",
  no: "No",
  preCommit: "PreCommit",
  ack: "Ack",
  commit: "Commit",
  abort: "Abort",
  moveToWaiting: "Move",
  moveToPrepared: "Move",
  moved: "Moved",
};
const PAYLOADS: Readonly<Partial<Record<Kind, object>>> = {
  moveToWaiting: { phase: "waiting" },
  moveToPrepared: { phase: "prepared" },
};
const KINDS = new Map(Object.entries(TAGS).map(([kind, tag]) => [tag, kind as Kind]));

const kindOf = ({ tag, fields }: NodeEvent): Kind => {
  if (tag !== "Move") return KINDS.get(tag)!;
  return fields["phase"] === "prepared" ? "moveToPrepared" : "moveToWaiting";
};

/** A host that buffers each broadcast and sends one message of it per `Tell` event of the model. */
const hostOf = (context: Context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "coordinator", "participant");
  const self = siteOf(context.self);
  const unsent = new Map<NodeId, Send>();
  const sendTo = (to: readonly NodeId[], kind: Kind): Send => ({
    to,
    tag: TAGS[kind],
    payload: PAYLOADS[kind] ?? {},
  });
  return {
    ids,
    siteOf,
    untold: () => new Set(unsent.keys()),
    namesOf: (sites: readonly number[]) => new Set(idsOf(sites)),
    sendOne: (receiver: unknown): readonly Send[] => {
      const message = unsent.get(receiver as NodeId);
      unsent.delete(receiver as NodeId);
      return message === undefined ? [] : [message];
    },
    perform: ({ messages }: Step<Message>): readonly Send[] =>
      messages.flatMap(({ to, kind }) => {
        if (to.every((site) => site < self)) return [sendTo(idsOf(to), kind)];
        unsent.clear();
        for (const id of idsOf(to)) unsent.set(id, sendTo([id], kind));
        return [];
      }),
  };
};

const coordinator: StartNode = (context): RunningNode => {
  const { ids, untold, siteOf, namesOf, sendOne, perform } = hostOf(context);
  const core = new Coordinator(ids.length - 1);
  const handle = (event: NodeEvent): Step<Message> => {
    if (event.tag === "Begin") return core.begin();
    if (event.tag === "ParticipantTimeout") return core.stopped(siteOf(event.fields["peer"]));
    return core.receive(siteOf(event.from), kindOf(event));
  };
  return {
    take: (event) =>
      event.tag === "Tell" ? sendOne(event.fields["receiver"]) : perform(handle(event)),
    state: () => ({ phase: core.phase, untold: untold(), heard: namesOf(core.heard) }),
  };
};

const participant: StartNode = (context): RunningNode => {
  const { ids, untold, siteOf, namesOf, sendOne, perform } = hostOf(context);
  const core = new Participant(siteOf(context.self), ids.length - 1);
  const handle = (event: NodeEvent): Step<Message> => {
    if (event.tag === "Refuse") return core.refuse();
    if (event.tag === "PeerTimeout") return core.stopped(siteOf(event.fields["peer"]));
    return core.receive(siteOf(event.from), kindOf(event));
  };
  return {
    take: (event) =>
      event.tag === "Tell" ? sendOne(event.fields["receiver"]) : perform(handle(event)),
    state: () => ({
      phase: core.phase,
      leader: ids[core.leader]!,
      untold: untold(),
      heard: namesOf(core.moved),
    }),
  };
};

const adapter: Adapter = { roles: { coordinator, participant } };
export default adapter;
