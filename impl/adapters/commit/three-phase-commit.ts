/**
 * Conformance adapter for three-phase commit. In the model, a broadcast takes one step per
 * receiver.
 */
import type { NodeId, Send } from "../../../models/language/protocol.ts";
import { adapt, type Adapter, type StartNode } from "../../adapter.ts";
import threePhaseCommit from "../../commit/three-phase-commit.ts";

const { roles } = adapt(() => threePhaseCommit(), {
  names: { ParticipantTimeout: "peer-timeout", CanCommit: "canCommit", PreCommit: "preCommit" },
  receives: {
    Move: ({ phase }) => ({ kind: phase === "prepared" ? "moveToPrepared" : "moveToWaiting" }),
  },
  sends: {
    moveToWaiting: () => ({ tag: "Move", phase: "waiting" }),
    moveToPrepared: () => ({ tag: "Move", phase: "prepared" }),
  },
  roles: {
    coordinator: (core, { setOf }) => ({
      phase: core.view().phase,
      heard: setOf(core.view().heard),
    }),
    participant: (core, { idOf, setOf }) => {
      const { phase, leader, heard } = core.view();
      return { phase, leader: idOf(leader), heard: setOf(heard) };
    },
  },
});

/** Holds back each broadcast, which goes to later nodes, and sends one message of it per `Tell`. */
const oneByOne =
  (start: StartNode): StartNode =>
  (context, initial) => {
    const node = start(context, initial);
    const participants = context.nodes["participant"]!;
    const later = new Set(participants.slice(participants.indexOf(context.self) + 1));
    let untold = new Map<NodeId, Send>();
    const tell = (receiver: NodeId): readonly Send[] => {
      const send = untold.get(receiver);
      return untold.delete(receiver) ? [send!] : [];
    };
    const hold = (send: Send): readonly Send[] => {
      if (!send.to.some((id) => later.has(id))) return [send];
      untold = new Map(send.to.map((id) => [id, { ...send, to: [id] }]));
      return [];
    };
    return {
      take: (event) =>
        event.tag === "Tell"
          ? tell(event.fields["receiver"] as NodeId)
          : node.take(event).flatMap(hold),
      state: () => ({ ...node.state(), untold: new Set(untold.keys()) }),
    };
  };

const adapter: Adapter = {
  roles: {
    coordinator: oneByOne(roles["coordinator"] as StartNode),
    participant: oneByOne(roles["participant"] as StartNode),
  },
};
export default adapter;
