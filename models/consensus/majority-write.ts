/**
 * Majority write: a value counts as stored once a majority of nodes has acknowledged it. Several
 * clients try to reach consensus this way. The flaw of each variant motivates the next one, and
 * finally the model `paxos`.
 *
 * Source    Lamport, "Paxos Made Simple" (2001), section 2.2, which starts from such attempts.
 * Network   delivers every message at most once, in any order. No node crashes.
 * Left out  Retries: a client makes one attempt. With numbered rounds, and nodes that promise to
 *           ignore older ones, this becomes Paxos.
 */
import {
  add,
  always,
  atQuiescence,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { rank } from "./shared/proposals.ts";

/** A proposed value: the 1-based index of the client that proposes it. */
const Value = int(1, "clients");

const Client = S.Struct({
  phase: S.Literal("idle", "reading", "writing", "stored", "yielded"),
  /** Nodes that have replied in the client's current phase. */
  answers: S.ReadonlySet(NodeId),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    clients: int(1, 3),
    nodes: int(1, 5),
    /** Whether a node keeps the first value that it receives, instead of overwriting it. */
    keeps: S.Boolean,
    /** Whether a client first reads from a majority, and writes only if it finds no value. */
    asks: S.Boolean,
  }),
  roles: {
    client: {
      state: Client,
      receives: { Holds: { value: S.NullOr(Value) }, Written: {} },
      requests: { Propose: {} },
      ordered: "a client's index determines its value",
    },
    node: {
      state: S.Struct({ value: S.NullOr(Value) }),
      receives: { Read: {}, Write: { value: Value } },
    },
  },
});

const client = rules.client({
  Propose: cite("2.2", ({ phase }, _, { self, nodes, parameters }) => {
    if (phase !== "idle") return null;
    return parameters.asks
      ? become({ phase: "reading", answers: empty }, to(nodes.node, "Read"))
      : become(
          { phase: "writing", answers: empty },
          to(nodes.node, "Write", { value: rank(self, nodes.client) }),
        );
  }),
  Holds: cite("2.2", (client, { from, value }, { self, nodes, quorum }) => {
    if (client.phase !== "reading") return null;
    if (value !== null) return become({ phase: "yielded", answers: empty });
    const answers = add(client.answers, from);
    return quorum(answers, nodes.node)
      ? become(
          { phase: "writing", answers: empty },
          to(nodes.node, "Write", { value: rank(self, nodes.client) }),
        )
      : become({ ...client, answers });
  }),
  Written: cite("2.2", (client, { from }, { nodes, quorum }) => {
    if (client.phase !== "writing") return null;
    const answers = add(client.answers, from);
    return quorum(answers, nodes.node)
      ? become({ phase: "stored", answers: empty })
      : become({ ...client, answers });
  }),
});

const node = rules.node({
  Read: cite("2.2", ({ value }, { from }) => become({ value }, to(from, "Holds", { value }))),
  Write: cite("2.2", (node, { from, value }, { parameters }) =>
    parameters.keeps && node.value !== null ? null : become({ value }, to(from, "Written")),
  ),
});

const phases = observe({ client: ({ phase }) => phase });
const isStored = (phase: string): boolean => phase === "stored";

export default model({
  name: "majority-write",
  source: "Lamport 2001",
  population: ({ clients, nodes }) => ({ client: clients, node: nodes }),
  initial: {
    client: () => [become({ phase: "idle", answers: empty })],
    node: () => [become({ value: null })],
  },
  rules: { client, node },
  properties: {
    /** At most one client has its value acknowledged by a majority. */
    agreement: always(phases, ({ client }) => client.filter(isStored).length <= 1),
    /** At quiescence, some client's value is stored. */
    decides: atQuiescence(phases, ({ client }) => client.some(isStored)),
    stores: sometimes(phases, ({ client }) => client.some(isStored)),
  },
  scenarios: {
    /** Nodes overwrite their value, so both clients get a majority of acknowledgements. */
    "nodes-overwrite": {
      parameters: { clients: 2, nodes: 3, keeps: false, asks: false },
      expect: { verdict: "violated", property: "agreement", length: 10 },
    },
    /** Safe, since any two majorities intersect. Two clients cannot split three nodes evenly. */
    "nodes-keep": {
      parameters: { clients: 2, nodes: 3, keeps: true, asks: false },
      expect: { verdict: "holds-within-bounds", states: 176 },
    },
    /** A split vote: each of three clients gets one node, so none ever gets a majority. */
    "three-ways": {
      parameters: { clients: 3, nodes: 3, keeps: true, asks: false },
      expect: { verdict: "violated", property: "decides", length: 9 },
    },
    /**
     * Both clients read that no value is stored, then both write: a read does not block writers.
     */
    "read-before-write": {
      parameters: { clients: 2, nodes: 3, keeps: false, asks: true },
      expect: { verdict: "violated", property: "agreement", length: 18 },
    },
    "read-and-keep": {
      parameters: { clients: 2, nodes: 3, keeps: true, asks: true },
      expect: { verdict: "holds-within-bounds", states: 35_505 },
    },
    /**
     * Reading first does not prevent a split vote among three clients. Paxos numbers the attempts,
     * so that a later one can overwrite an earlier value unless a majority has accepted it.
     */
    "three-ways-again": {
      parameters: { clients: 3, nodes: 3, keeps: true, asks: true },
      symmetric: true,
      expect: { verdict: "violated", property: "decides", length: 24 },
    },
  },
  bugs: {
    "half-is-enough": {
      breaks: "agreement",
      in: "nodes-keep",
      length: 6,
      quorum: (members, of) => 2 * members.size >= of.length - 1,
    },
  },
});
