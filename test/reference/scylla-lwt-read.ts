/**
 * A register on Paxos, whose reads must propose what they find, even if that is nothing.
 *
 * Source    scylladb, issue 6299: a read that finds nothing proposes nothing, and a later read
 *           completes a write that had timed out. That is linearizable, but not strictly.
 * Network   delivers each message at most once, in any order.
 * Left out  Concurrent clients: the one client coordinates each call itself, under the next ballot.
 */
import {
  add,
  become,
  empty,
  int,
  linearizable,
  NodeId,
  register,
  registerOf,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const [Value, ballot] = [int(0, 1), int(0, 3)];
const clients = linearizable(register(0), registerOf(Value));

const Client = S.Struct({
  ballot,
  phase: S.Literal("idle", "prepare", "accept"),
  writes: S.Boolean,
  by: S.ReadonlySet(NodeId),
  best: ballot,
  value: Value,
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ replicas: int(1, 5), strict: S.Boolean }),
  history: clients.history,
  roles: {
    client: {
      state: Client,
      receives: { Promise: { ballot, accepted: ballot, value: Value }, Accepted: { ballot } },
      requests: { Call: { writes: S.Boolean } },
      timers: { GiveUp: {} },
    },
    replica: {
      state: S.Struct({ promised: ballot, accepted: ballot, value: Value }),
      receives: { Prepare: { ballot }, Accept: { ballot, value: Value } },
    },
  },
});

const idle = { phase: "idle", writes: false, by: empty, best: 0, value: 0 } as const;

const client = (proposesAlways: boolean) =>
  rules.client({
    Call: (node, { writes }, { nodes }) => {
      const ballot = node.ballot + 1;
      if (node.phase !== "idle" || ballot > 3) return null;
      const prepare = to(nodes.replica, "Prepare", { ballot });
      return become({ ...idle, ballot, phase: "prepare", writes }, prepare);
    },
    GiveUp: ({ phase, ballot }) => (phase === "idle" ? null : become({ ...idle, ballot })),
    Promise: (node, { from, ballot, accepted, value }, { nodes, quorum }) => {
      if (node.phase !== "prepare" || ballot !== node.ballot) return null;
      const newer = accepted > node.best ? { best: accepted, value } : {};
      const next = { ...node, by: add(node.by, from), ...newer };
      if (!quorum(next.by, nodes.replica)) return become(next);
      if (!proposesAlways && !node.writes && next.best === 0) return become({ ...idle, ballot });
      const proposal = { ballot, value: node.writes ? 1 : next.value };
      const accept = to(nodes.replica, "Accept", proposal);
      return become({ ...next, ...proposal, by: empty, best: 0, phase: "accept" }, accept);
    },
    Accepted: (node, { from, ballot }, { nodes, quorum }) => {
      if (node.phase !== "accept" || ballot !== node.ballot) return null;
      const by = add(node.by, from);
      return become(quorum(by, nodes.replica) ? { ...idle, ballot } : { ...node, by });
    },
  });

const replica = rules.replica({
  Prepare: ({ promised, ...last }, { from, ballot }) =>
    ballot > promised
      ? become({ ...last, promised: ballot }, to(from, "Promise", { ballot, ...last }))
      : null,
  Accept: ({ promised }, { from, ballot, value }) =>
    ballot >= promised
      ? become({ promised: ballot, accepted: ballot, value }, to(from, "Accepted", { ballot }))
      : null,
});

const found = observe({ client: ({ writes, value }) => !writes && value === 1 });

export default model({
  name: "scylla-lwt-read",
  source: "scylladb, issue 6299",
  population: ({ replicas }) => ({ client: 1, replica: replicas }),
  initial: {
    client: () => [become({ ...idle, ballot: 0 })],
    replica: () => [become({ promised: 0, accepted: 0, value: 0 })],
  },
  rules: { client: client(true), replica },
  obsolete: {
    client: (node, { ballot }) => ballot < node.ballot,
    replica: {
      Prepare: ({ promised }, { ballot }) => ballot <= promised,
      Accept: ({ promised }, { ballot }) => ballot < promised,
    },
  },
  history: {
    initial: clients.initial,
    record: {
      client: (history, _, { tag, self, before, after, parameters }) => {
        if (tag === "Call")
          return clients.called(
            history,
            self,
            after.writes ? { do: "write", value: 1 } : { do: "read" },
          );
        if (tag === "GiveUp") {
          // Before its proposal is sent, a call cannot have had any effect.
          if (before.phase === "prepare") return clients.failed(history, self);
          return parameters.strict ? clients.gaveUp(history, self) : history;
        }
        if (after.phase !== "idle") return history;
        return clients.answered(history, self, before.writes ? null : before.value);
      },
    },
  },
  properties: {
    linearizable: clients.property,
    "finds-the-write": sometimes(found, ({ client }) => client[0]!),
  },
  scenarios: { three: { parameters: { replicas: 3, strict: true }, symmetric: true } },
  bugs: {
    "empty-read": {
      breaks: "linearizable",
      in: "three",
      length: 21,
      rules: { client: client(false) },
    },
  },
});
