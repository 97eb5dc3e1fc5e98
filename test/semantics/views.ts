/** Leaders take turns. A leader decides on a quorum of votes, unless its view times out first. */
import { range } from "../../checks/base/collections.ts";
import {
  add,
  become,
  countdown,
  empty,
  int,
  leaderOf,
  leadsTo,
  type Model,
  NodeId,
  Schema as S,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const View = int(0, "views - 1");
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 4),
    traitors: int(0, 1),
    quorum: int(1, 4),
    views: int(1, 9),
    patience: int(1, 9),
  }),
  roles: {
    replica: {
      ordered: "replicas lead in turn",
      state: S.Struct({
        view: View,
        left: countdown("patience"),
        votes: S.ReadonlySet(NodeId),
        voted: S.Boolean,
        decided: S.Boolean,
      }),
      timers: { Timeout: {} },
      receives: { Propose: { view: View }, Vote: { view: View } },
    },
  },
});

const enter = (view: number, self: NodeId, replicas: readonly NodeId[], left: number) =>
  become(
    { view, left, votes: empty, voted: false, decided: false },
    ...(self === leaderOf(view, replicas) ? [to(replicas, "Propose", { view })] : []),
  );

const replica = rules.replica({
  Timeout: timeout(
    ({ left }) => left,
    ({ view, decided }, _, { self, nodes, parameters }) =>
      decided || view + 1 >= parameters.views
        ? null
        : enter(view + 1, self, nodes.replica, parameters.patience),
  ),
  Propose: (node, { from, view }, { nodes }) =>
    view !== node.view || node.voted || from !== leaderOf(view, nodes.replica)
      ? null
      : become({ ...node, voted: true }, to(from, "Vote", { view })),
  Vote: (node, { from, view }, { self, nodes, parameters }) => {
    if (view !== node.view || node.decided || node.left === 0) return null;
    if (self !== leaderOf(view, nodes.replica)) return null;
    const votes = add(node.votes, from);
    return become({ ...node, votes, decided: votes.size >= parameters.quorum });
  },
});

const progress = observe({
  replica: ({ view, decided }, { self, nodes, parameters, timely }) => ({
    decided,
    willLead:
      timely &&
      range(parameters.views).some(
        (later) => later > view && leaderOf(later, nodes.replica) === self,
      ),
  }),
});

const parameters = { nodes: 3, traitors: 1, quorum: 2, views: 2, patience: 3 };
export const views: Model = model({
  name: "views",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  initial: {
    replica: ({ self, nodes, parameters: { patience } }) => [
      enter(0, self, nodes.replica, patience),
    ],
  },
  rules: { replica },
  properties: {
    /** A view with a loyal leader decides, if it begins after GST. */
    decides: leadsTo(
      progress,
      (seen) => seen.replica.some(({ willLead }) => willLead),
      (seen) => seen.replica.some(({ decided }) => decided),
    ),
  },
  scenarios: { "after-gst": { parameters, delay: 1, timely: "eventually" } },
});
