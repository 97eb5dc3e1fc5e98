/**
 * A quorum-replicated register: with N replicas, a write waits for W acknowledgements, and a read
 * queries R replicas and returns the newest value. If R + W > N, every read quorum includes a
 * replica with the last completed write.
 *
 * Source    Attiya, Bar-Noy & Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995).
 *           The paper's single writer knows the latest version; this model has several writers,
 *           which query it first.
 * Network   may duplicate, reorder or lose any message. Nodes crash, and replicas restart with
 *           their durable state.
 * Left out  The values written: each coordinator writes its own id.
 * Claims    Articles state that R + W > N makes reads consistent. That holds for a read that starts
 *           after the write has completed. Of two reads concurrent with a write, the first may
 *           return the new value and the second the old one (`answers-at-once`). A read must write
 *           back its result before it returns (`repairs-first`); asynchronous read repair does not
 *           help (`repairs-later`).
 */
import {
  add,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { callOf, clients, newer, nextOf, nothing, Version } from "./shared/versions.ts";

const Call = int(0, 9);

const Coordinator = S.Struct({
  /**
   * An operation has a query phase and a store phase; a read without write-back skips the second.
   */
  phase: S.Literal("idle", "asking", "storing"),
  does: S.Literal("read", "write"),
  /** The sequence number of the current operation, used to discard replies to earlier ones. */
  call: Call,
  /** The replicas that have replied in the current phase. */
  answers: S.ReadonlySet(NodeId),
  /** The newest version seen in the query phase, then the version written in the store phase. */
  version: Version,
});
type Coordinator = typeof Coordinator.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The number of coordinators, each of which serves one client. */
    coordinators: int(1, 3),
    /** The number of replicas, N. */
    nodes: int(1, 5),
    /** The read quorum R: the number of replies that the query phase waits for. */
    read: int(1, "nodes"),
    /** The write quorum W: the number of acknowledgements that the store phase waits for. */
    write: int(1, "nodes"),
    /** Read repair: a read writes back its result never, after it returns, or before it returns. */
    repair: S.Literal("none", "after", "before"),
  }),
  history: clients.history,
  roles: {
    coordinator: {
      state: Coordinator,
      ordered: "ids break ties between equal version numbers",
      receives: { Holds: { call: Call, version: Version }, Stored: { call: Call } },
      requests: { Read: {}, Write: {} },
    },
    replica: {
      state: S.Struct({ version: Version }),
      durable: ["version"],
      receives: { Ask: { call: Call }, Store: { call: Call, version: Version } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const begin = (node: Coordinator, does: "read" | "write", replicas: readonly NodeId[]) => {
  if (node.phase !== "idle") return null;
  const call = node.call + 1;
  return become<Coordinator>(
    { phase: "asking", does, call, answers: empty, version: nothing },
    to(replicas, "Ask", { call }),
  );
};

const coordinator = rules.coordinator({
  Read: cite("Figure 2", (node, _, { nodes }) => begin(node, "read", nodes.replica)),
  Write: cite("Figure 2", (node, _, { nodes }) => begin(node, "write", nodes.replica)),
  Holds: cite("Figure 2", (node, { from, call, version }, { self, nodes, parameters }) => {
    if (node.phase !== "asking" || call !== node.call) return null;
    const answers = add(node.answers, from);
    const found = newer(version, node.version);
    if (answers.size < parameters.read) return become({ ...node, answers, version: found });
    const isRead = node.does === "read";
    const next = isRead ? found : nextOf(found, self);
    const store = to(nodes.replica, "Store", { call, version: next });
    if (!isRead || parameters.repair === "before")
      return become({ ...node, phase: "storing", answers: empty, version: next }, store);
    const done: Coordinator = { ...node, phase: "idle", answers: empty, version: found };
    return parameters.repair === "after" ? become(done, store) : become(done);
  }),
  Stored: cite("Figure 2", (node, { from, call }, { parameters }) => {
    if (node.phase !== "storing" || call !== node.call) return null;
    const answers = add(node.answers, from);
    return answers.size < parameters.write
      ? become({ ...node, answers })
      : become({ ...node, phase: "idle", answers: empty });
  }),
});

const replica = rules.replica({
  Ask: cite("Figure 2", (node, { from, call }) =>
    become(node, to(from, "Holds", { call, version: node.version })),
  ),
  Store: cite("Figure 2", (node, { from, call, version }) =>
    become({ version: newer(version, node.version) }, to(from, "Stored", { call })),
  ),
});

const results = observe({
  coordinator: ({ phase, does, version }) =>
    phase === "idle" && does === "read" && version.by !== null,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { coordinators: 2, nodes: 3, read: 2, write: 2 } as const;
const two = { coordinators: 2, nodes: 2, read: 1, write: 2 } as const;

const upTo = (Write: number, Read: number) =>
  ({ network: "set", symmetric: true, limits: { Write, Read } }) as const;

type Coordinating = typeof coordinator;

const countsTwice: Coordinating["Stored"] = (node, event, context) => {
  const outcome = coordinator.Stored(node, event, context);
  return outcome?.state.answers === node.answers
    ? become({ ...node, phase: "idle", answers: empty })
    : outcome;
};
const acceptsStaleReplies: Coordinating["Holds"] = (node, event, context) =>
  coordinator.Holds(node, { ...event, call: node.call }, context);
const writesWithoutQuery: Coordinating["Write"] = (node, event, context) => {
  const outcome = coordinator.Write(node, event, context);
  const version = nextOf(node.version, context.self);
  return (
    outcome &&
    become(
      { ...outcome.state, phase: "storing", version },
      to(context.nodes.replica, "Store", { call: outcome.state.call, version }),
    )
  );
};

export default model({
  name: "quorum-register",
  source: "Attiya, Bar-Noy & Dolev 1995",
  population: ({ coordinators, nodes }) => ({ coordinator: coordinators, replica: nodes }),
  /** The register is linearizable if every read quorum intersects every write quorum. */
  predicts: ({ nodes, read, write }) => (read + write > nodes ? "holds" : "violated"),
  grid: { nodes: "1..3", read: "1..3", write: "1..3" },
  defaults: { repair: () => "before" },
  quorums: { any: [["read", "write"]], assume: "read + write > n" },
  initial: {
    coordinator: () => [
      become({ phase: "idle", does: "read", call: 0, answers: empty, version: nothing }),
    ],
    replica: () => [become({ version: nothing })],
  },
  rules: { coordinator, replica },
  obsolete: {
    coordinator: {
      Holds: (node, { call }) =>
        call < node.call || (call === node.call && node.phase !== "asking"),
      Stored: (node, { call }) => call < node.call || (call === node.call && node.phase === "idle"),
    },
  },
  history: {
    initial: clients.initial,
    record: {
      coordinator: (history, _, { self, before, after }) => {
        const { phase, does, version } = after;
        if (before.phase === "idle") return clients.called(history, self, callOf(does, self));
        if (phase !== "idle") return history;
        return clients.answered(history, self, does === "read" ? version.by : null);
      },
    },
  },
  properties: {
    /** The history of client reads and writes is linearizable. */
    linearizable: clients.property,
    reads: sometimes(results, ({ coordinator }) => coordinator.includes(true)),
  },
  scenarios: {
    /** N = 3 and R = W = 2, so any two quorums intersect. The `bounds` command tries all sizes. */
    "two-of-three": {
      parameters: three,
      ...upTo(1, 1),
      expect: { verdict: "holds-within-bounds", states: 2_239 },
    },
    /** R + W = N: a read may query only the replica that has not received the write. */
    "one-of-two": {
      parameters: { ...two, write: 1 },
      ...upTo(1, 1),
      expect: { verdict: "violated", property: "linearizable", length: 10 },
    },
    /** Without read repair, a client reads the new value and then the old one during a write. */
    "answers-at-once": {
      parameters: { ...two, repair: "none" },
      ...upTo(1, 2),
      expect: { verdict: "violated", property: "linearizable", length: 10 },
    },
    /**
     * With asynchronous read repair, a second read may overtake the repair and see the old value.
     */
    "repairs-later": {
      parameters: { ...two, repair: "after" },
      ...upTo(1, 2),
      expect: { verdict: "violated", property: "linearizable", length: 10 },
    },
    /** A read writes its result back to W replicas before it returns, as in ABD. */
    "repairs-first": {
      parameters: two,
      ...upTo(1, 2),
      expect: { verdict: "holds-within-bounds", states: 2_092 },
    },
    "two-writers": {
      parameters: two,
      ...upTo(2, 1),
      expect: { verdict: "holds-within-bounds", states: 3_782 },
    },
    /** A write whose coordinator crashes may take effect much later, or never. */
    restarts: {
      parameters: two,
      ...upTo(1, 1),
      faults: { crash: 1, restart: { replica: 1 } },
      expect: { verdict: "holds-within-bounds", states: 2_455 },
    },
  },
  bugs: {
    /** A duplicate acknowledgement from one replica counts twice towards the write quorum. */
    "counts-answers-twice": {
      breaks: "linearizable",
      in: "repairs-first",
      length: 12,
      rules: { coordinator: { Stored: countsTwice } },
    },
    /** A coordinator accepts a delayed reply to an earlier operation, which has a stale version. */
    "takes-late-answers": {
      breaks: "linearizable",
      in: "repairs-first",
      length: 13,
      rules: { coordinator: { Holds: acceptsStaleReplies } },
      obsolete: { coordinator: undefined },
    },
    /** A writer skips the query phase, so its version may be older than the latest one. */
    "writes-without-asking": {
      breaks: "linearizable",
      in: "two-writers",
      length: 17,
      rules: { coordinator: { Write: writesWithoutQuery } },
    },
    /** A replica does not compare versions, so a delayed Store overwrites a newer value. */
    "takes-any-version": {
      breaks: "linearizable",
      in: "repairs-first",
      length: 18,
      rules: {
        replica: {
          Store: (_, { from, call, version }) => become({ version }, to(from, "Stored", { call })),
        },
      },
    },
    /** A replica acknowledges a write without persisting it, and loses it in a restart. */
    "forgets-in-a-restart": {
      breaks: "linearizable",
      in: "restarts",
      length: 16,
      durable: { replica: [] },
    },
  },
});
