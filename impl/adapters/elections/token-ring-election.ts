/** Conformance adapter for the ring election. The model keeps the list of either frame as `path`. */
import { adapt, field, list, type ModelNode, nodeId } from "../../adapter.ts";
import tokenRingElection, { type Frame } from "../../elections/token-ring-election.ts";

const lapOf = (frame: Frame, { idOf, idsOf }: ModelNode) =>
  frame.kind === "election"
    ? { leader: null, path: idsOf(frame.members) }
    : { leader: idOf(frame.leader), path: idsOf(frame.informed) };

export default adapt(() => tokenRingElection(), {
  messages: {
    election: { members: list(nodeId) },
    coordinator: { leader: nodeId, informed: field("told", list(nodeId)) },
  },
  roles: {
    node: ({ member }, node) => ({
      leader: node.idOf(member.leader),
      silent: node.setOf(member.down()),
      last: member.latest && lapOf(member.latest, node),
    }),
  },
});
