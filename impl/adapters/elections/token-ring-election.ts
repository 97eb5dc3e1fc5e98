/**
 * Conformance adapter for the ring election: maps ring positions to node ids, and the member list
 * of either message type to the model's `path`.
 */
import type { NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, StartNode } from "../../adapter.ts";
import { type Frame, Member, type Posting } from "../../elections/token-ring-election.ts";

const node: StartNode = ({ self, everyone: ids }) => {
  const positionOf = (id: unknown): number => ids.indexOf(id as NodeId);
  const idsOf = (positions: readonly number[]) => positions.map((position) => ids[position]!);
  const member = new Member(positionOf(self), ids.length);

  const positionsIn = (field: unknown) => (field as readonly NodeId[]).map(positionOf);
  const frameOf = ({ tag, fields }: NodeEvent): Frame =>
    tag === "Election"
      ? { kind: "election", members: positionsIn(fields["members"]) }
      : {
          kind: "coordinator",
          leader: positionOf(fields["leader"]),
          informed: positionsIn(fields["told"]),
        };
  const sendOf = ({ to, frame }: Posting): Send => ({
    to: idsOf([to]),
    ...(frame.kind === "election"
      ? { tag: "Election", payload: { members: idsOf(frame.members) } }
      : {
          tag: "Coordinator",
          payload: { leader: ids[frame.leader]!, told: idsOf(frame.informed) },
        }),
  });
  const lapOf = (frame: Frame) =>
    frame.kind === "election"
      ? { leader: null, path: idsOf(frame.members) }
      : { leader: ids[frame.leader]!, path: idsOf(frame.informed) };

  return {
    take: (event) => {
      const { tag, fields } = event;
      const posting =
        tag === "Silence"
          ? member.reportDown(positionOf(fields["peer"]))
          : member.receive(frameOf(event));
      return posting === null ? [] : [sendOf(posting)];
    },
    state: () => ({
      leader: member.leader === null ? null : ids[member.leader]!,
      silent: new Set(idsOf(member.down())),
      last: member.latest === null ? null : lapOf(member.latest),
    }),
  };
};

const adapter: Adapter = { roles: { node } };
export default adapter;
