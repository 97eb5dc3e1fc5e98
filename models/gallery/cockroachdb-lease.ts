/**
 * Reads in CockroachDB: because of clock skew, a transaction also accepts values written shortly
 * after its start. Once it has observed a node's clock, it ignores later values on that node. This
 * causes a stale read if the node has since taken over the lease from a node whose clock was ahead.
 *
 * Source    cockroach #23749, "avoid stale read due to observed timestamp after lease change"
 *           (2018).
 * Network   none. A lease moves in one atomic step, together with the value.
 * Left out  Advancing clocks. There are two timestamps: the transaction's, and a later one, to
 *           which a new lease moves its holder's clock.
 */
import {
  always,
  become,
  cite,
  int,
  NodeId,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
  within,
} from "../language/protocol.ts";

const LATER = 2;
const Time = int(1, LATER);

/** `lease` is the start time of the node's lease, if any; `value` is the timestamp of the value. */
const Node = S.Struct({ clock: Time, lease: S.NullOr(Time), value: S.NullOr(Time) });
type Node = typeof Node.Type;
const Transaction = S.Struct({
  phase: S.Literal("idle", "open", "found", "missed"),
  /** The observed timestamp: the clock of the node on which the transaction began. */
  seen: S.NullOr(S.Struct({ node: NodeId, clock: Time })),
});
type Transaction = typeof Transaction.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 4) }),
  /** History variables: whether a value was written, and whether before the transaction began. */
  history: S.Struct({ isWritten: S.Boolean, isDue: S.Boolean }),
  roles: {
    node: { state: Node, requests: { Write: {} } },
    transaction: { state: Transaction },
  },
});

const node = rules.node({
  Write: cite("step 1", (node) =>
    node.lease === null ? null : become({ ...node, value: node.clock }),
  ),
});

/** Reads at the leaseholder, ignoring a value with a timestamp later than `latest`. */
const readUpTo = (latest: number, { phase, seen }: Transaction, node: Node) =>
  phase === "open" && node.lease !== null
    ? {
        node: become<Transaction>({
          phase: (node.value ?? Infinity) <= latest ? "found" : "missed",
          seen,
        }),
        partners: [become<Node>(node)],
      }
    : null;

/** The transaction's observed timestamp for this node, or the maximum timestamp if it has none. */
const clockAt = ({ seen }: Transaction, { partners }: Together): number =>
  seen !== null && partners.includes(seen.node) ? seen.clock : LATER;

const leases = observe({ node: ({ lease }) => lease });
const reads = observe({ transaction: ({ phase }) => phase, history: ({ isDue }) => isDue });

export default model({
  name: "cockroachdb-lease",
  source: "cockroach #23749",
  population: ({ nodes }) => ({ node: nodes, transaction: 1 }),
  initial: {
    node: () =>
      [1, LATER].flatMap((clock) =>
        [null, 1].map((lease) => become<Node>({ clock, lease, value: null })),
      ),
    transaction: () => [become({ phase: "idle", seen: null })],
  },
  initially: within(leases, ({ node }) => node.filter((lease) => lease !== null).length === 1),
  rules: { node, transaction: {} },
  joint: {
    Begin: {
      role: "transaction",
      with: "node",
      partners: 1,
      rule: cite("steps 2 and 3", ({ phase }, [node], { partners: [id] }) =>
        phase === "idle"
          ? {
              node: become({ phase: "open", seen: { node: id!, clock: node!.clock } }),
              partners: [become(node!)],
            }
          : null,
      ),
    },
    MoveLease: {
      role: "node",
      with: "node",
      partners: 1,
      rule: cite("step 4", (node) =>
        node.lease === null
          ? null
          : {
              node: become({ ...node, lease: null }),
              partners: [become({ clock: LATER, lease: LATER, value: node.value })],
            },
      ),
    },
    Read: {
      role: "transaction",
      with: "node",
      partners: 1,
      rule: cite("step 5", (reader, [node], together) => {
        const latest = Math.max(clockAt(reader, together), node!.lease ?? LATER);
        return readUpTo(latest, reader, node!);
      }),
    },
  },
  history: {
    initial: { isWritten: false, isDue: false },
    record: {
      node: { Write: (history) => ({ ...history, isWritten: true }) },
      transaction: ({ isWritten, isDue }, _, { tag }) => ({
        isWritten,
        isDue: tag === "Begin" ? isWritten : isDue,
      }),
    },
  },
  properties: {
    /** No stale reads: a transaction sees every value written before it began. */
    "misses-nothing": always(reads, ({ transaction, history }) =>
      transaction.every((phase) => phase !== "missed" || !history),
    ),
    finds: sometimes(reads, ({ transaction }) => transaction.includes("found")),
  },
  scenarios: {
    "lease-moves": {
      parameters: { nodes: 2 },
      limits: { Write: 1, MoveLease: 1 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 138 },
    },
  },
  bugs: {
    "trusts-the-clock-of-a-new-holder": {
      breaks: "misses-nothing",
      in: "lease-moves",
      length: 4,
      joint: {
        Read: {
          role: "transaction",
          with: "node",
          rule: (reader, [node], together) => {
            const latest = clockAt(reader, together);
            return readUpTo(latest, reader, node!);
          },
        },
      },
    },
  },
});
