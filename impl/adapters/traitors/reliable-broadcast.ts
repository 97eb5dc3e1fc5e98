/** Conformance adapter for Bracha's reliable broadcast. The source always broadcasts "a". */
import reliableBroadcast, {
  type BroadcastNode,
  type Value,
} from "../../traitors/reliable-broadcast.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const protocolOf = ({ parameters }: ModelNode<{ traitors: number }>) =>
  reliableBroadcast({ faulty: parameters.traitors });

const state = ({ broadcast }: BroadcastNode, { idOf }: ModelNode) => {
  const { echoed, ready, delivered, votes } = broadcast;
  const setOf = (poll: ReadonlyMap<number, Value>) =>
    new Set(Array.from(poll, ([by, value]) => ({ by: idOf(by), value })));
  return { echoed, ready, delivered, echoes: setOf(votes.echoes), readies: setOf(votes.readies) };
};

export default adapt(protocolOf, {
  inputs: { Broadcast: () => [{ kind: "request", request: { kind: "broadcast", value: "a" } }] },
  roles: { source: { state }, relay: { state } },
});
