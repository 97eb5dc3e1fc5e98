/** Viewstamped Replication, one slot. */
import {
  add,
  atLeast,
  become,
  consistent,
  empty,
  facts,
  highest,
  int,
  leaderOf,
  NodeId,
  Schema as S,
  sometimesHeld,
  vocabulary,
} from "../../../models/language/protocol.ts";
const View = int(0, "views - 1");
const Value = S.Literal("a", "b");
const Entry = S.NullOr(S.Struct({ view: View, value: Value }));
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    crashes: int(0, "nodes"),
    views: int(1, 10),
    quorum: int(1, 100),
  }),
  roles: {
    replica: {
      ordered: "replicas lead in turn",
      state: S.Struct({
        view: View,
        proposal: S.NullOr(Value),
        entry: Entry,
        decided: S.NullOr(Value),
        oks: S.ReadonlySet(NodeId),
        reports: S.ReadonlySet(S.Struct({ by: NodeId, entry: Entry })),
      }),
      requests: { Lead: { value: Value } },
      timers: { Timeout: {} },
      receives: {
        Prepare: { view: View, value: Value },
        PrepareOk: { view: View },
        Commit: { value: Value },
        DoViewChange: { view: View, entry: Entry },
      },
    },
  },
});
const fresh = { proposal: null, oks: empty, reports: empty } as const;
const replica = rules.replica({
  Lead: (node, request, { self, nodes, parameters }) => {
    const { view } = node;
    if (node.proposal !== null || self !== leaderOf(view, nodes.replica)) return null;
    if (view > 0 && !atLeast(parameters.quorum, node.reports)) return null;
    const value =
      highest(
        node.reports,
        ({ entry }) => entry,
        ({ view }) => view,
      )?.value ?? request.value;
    return become(
      { ...node, proposal: value, reports: empty },
      to(nodes.replica, "Prepare", { view, value }),
    );
  },
  Prepare: (node, { from, view, value }) => {
    if (view < node.view) return null;
    return become(
      { ...node, ...(view > node.view ? fresh : {}), view, entry: { view, value } },
      to(from, "PrepareOk", { view }),
    );
  },
  PrepareOk: (node, { from, view }, { peers, parameters }) => {
    if (view !== node.view || node.proposal === null || node.decided !== null) return null;
    const oks = add(node.oks, from);
    if (!atLeast(parameters.quorum, oks)) return become({ ...node, oks });
    return become(
      { ...node, oks: empty, decided: node.proposal },
      to(peers, "Commit", { value: node.proposal }),
    );
  },
  Commit: (node, { value }) => become({ ...node, decided: value }),
  DoViewChange: (node, { from, view, entry }) =>
    view !== node.view || node.proposal !== null
      ? null
      : become({ ...node, reports: add(node.reports, { by: from, entry }) }),
  Timeout: (node, _, { nodes, parameters }) => {
    const view = node.view + 1;
    if (view >= parameters.views) return null;
    return become(
      { ...node, ...fresh, view },
      to(leaderOf(view, nodes.replica), "DoViewChange", { view, entry: node.entry }),
    );
  },
});
const decisions = facts(
  Value,
  observe({ replica: ({ decided }) => (decided === null ? [] : [decided]) }),
);
export default model({
  name: "vr",
  source: "Liskov and Cowling 2012",
  population: ({ nodes }) => ({ replica: nodes }),
  thresholds: { quorum: "> n / 2" },
  resilience: "n > 2t",
  proof: { rounds: { views: 2 } },
  initial: { replica: () => [become({ ...fresh, view: 0, entry: null, decided: null })] },
  rules: { replica },
  properties: {
    agreement: consistent(decisions, { conflict: (a, b) => a !== b }),
    decides: sometimesHeld(decisions),
  },
  scenarios: {
    three: { parameters: { nodes: 3, crashes: 1, views: 2 }, faults: { crash: "crashes" } },
  },
});
