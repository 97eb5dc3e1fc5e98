/** Conformance adapter for the ring election. The model keeps the list of either frame as `path`. */
import tokenRingElection, { type Frame } from "../../elections/token-ring-election.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const lapOf = (frame: Frame, { idOf, idsOf }: ModelNode) =>
  frame.kind === "election"
    ? { leader: null, path: idsOf(frame.members) }
    : { leader: idOf(frame.leader), path: idsOf(frame.informed) };

export default adapt(() => tokenRingElection(), {
  receives: {
    Election: ({ members }, { numbersOf }) => ({ kind: "election", members: numbersOf(members) }),
    Coordinator: ({ leader, told }, { numberOf, numbersOf }) => ({
      kind: "coordinator",
      leader: numberOf(leader),
      informed: numbersOf(told),
    }),
  },
  sends: {
    election: ({ members }, { idsOf }) => ({ members: idsOf(members) }),
    coordinator: ({ leader, informed }, { idOf, idsOf }) => ({
      leader: idOf(leader),
      told: idsOf(informed),
    }),
  },
  roles: {
    node: {
      state: ({ member }, node) => ({
        leader: node.idOf(member.leader),
        silent: node.setOf(member.down()),
        last: member.latest && lapOf(member.latest, node),
      }),
    },
  },
});
