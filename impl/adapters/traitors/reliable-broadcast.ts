/** Conformance adapter for Bracha's reliable broadcast. The source always broadcasts "a". */
import { adapt, type ModelNode } from "../../adapter.ts";
import reliableBroadcast, { type BroadcastNode } from "../../traitors/reliable-broadcast.ts";

const protocolOf = ({ parameters }: ModelNode<{ traitors: number }>) =>
  reliableBroadcast({ faulty: parameters.traitors });

const state = ({ broadcast }: BroadcastNode, { votesIn }: ModelNode) => {
  const { echoed, ready, delivered, votes } = broadcast;
  const setOf = (poll: typeof votes.echoes) => new Set(votesIn(poll, (value) => ({ value })));
  return { echoed, ready, delivered, echoes: setOf(votes.echoes), readies: setOf(votes.readies) };
};

export default adapt(protocolOf, {
  requests: { Broadcast: { value: "a" } },
  roles: { source: state, relay: state },
});
