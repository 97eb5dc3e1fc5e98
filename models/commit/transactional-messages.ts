/**
 * RocketMQ's transactional messages: a message is delivered if and only if the producer's local
 * transaction commits. The broker first stores it as a half message, invisible to consumers. When
 * the transaction ends, the producer commits or rolls back the message; if no outcome arrives, the
 * broker checks back with the producer. Use it if other services cannot reject the update and the
 * broker supports such checks: the producer then needs neither the outbox nor the relay of
 * `message-table`.
 *
 * Source    Apache RocketMQ, docs/en/Design_Transaction.md, cited by section. The class
 *           `DefaultTransactionalMessageCheckListener` handles a message that exceeds the check
 *           limit, and `EndTransactionProcessor` handles a late commit.
 * Network   may delay, duplicate and lose messages. A check is delivered at most once. A node may
 *           crash between two steps or partway through the sends of a step, and restarts from its
 *           disk.
 * Left out  The check response "unknown", which has no effect. Other producers of the group: the
 *           broker may check with them too, and they know only what is in the database. Per-message
 *           check immunity times, after which the broker accepts an outcome only in response to a
 *           check.
 * Claims    Articles advise responding to a check with a rollback if the update is not in the
 *           database. But the transaction may still be running. The broker then stops checking, and
 *           if the `End` of the commit is lost, so is the message
 *           (`rolls-back-what-is-not-there-yet`). The example in docs/en/Example_Transaction.md
 *           keeps outcomes in memory, and responds with a commit if it has none. Consumers then
 *           receive messages of uncommitted transactions (`commits-what-it-does-not-know`).
 * Figures   By default a half message is checked when it is 6 seconds old, then every 30 seconds.
 *           After 15 checks it is discarded, that is, moved to the topic
 *           `TRANS_CHECK_MAXTIME_TOPIC`. These settings are `transactionTimeOut`,
 *           `transactionCheckInterval` and `transactionCheckMax` in BrokerConfig.java. The broker
 *           thus stops checking after 8 minutes. The message of a transaction that commits later is
 *           still delivered, unless its `End` is lost: `slow-transaction` shows this with two
 *           checks. Without faults, a separate search written for this protocol found 66 states
 *           with two checks. `nothing-fails` has 67, since it starts before the half message is
 *           sent.
 */
import {
  always,
  become,
  cite,
  int,
  leadsTo,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Producer = S.Struct({
  phase: S.Literal("idle", "preparing", "running", "ended"),
  /** Whether the producer's local transaction has committed. */
  committed: S.Boolean,
});

const Broker = S.Struct({
  message: S.Literal("none", "half", "visible", "rolled-back", "discarded"),
  checks: int(0, "checks"),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The number of checks after which the broker may discard a half message. */
    checks: int(1, 15),
  }),
  roles: {
    producer: {
      state: Producer,
      durable: ["committed"],
      receives: { Stored: {}, Check: {} },
      requests: { Send: {}, Commit: {}, RollBack: {} },
    },
    broker: {
      state: Broker,
      durable: ["message", "checks"],
      receives: { Half: {}, End: { outcome: S.Literal("commit", "rollback") } },
      timers: { CheckInterval: {}, GiveUp: {}, Deliver: {} },
    },
    consumer: {
      /** The number of times the consumer has processed the message; 2 stands for two or more. */
      state: S.Struct({ effects: int(0, 2) }),
      durable: ["effects"],
      receives: { Message: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const producer = rules.producer({
  Send: cite("1.1, step 1.1", (node, _, { nodes }) =>
    node.phase === "idle"
      ? become({ ...node, phase: "preparing" }, to(nodes.broker, "Half"))
      : null,
  ),
  // The local transaction starts only once the broker has stored the half message and can check it.
  Stored: cite("1.1, step 1.3", (node) =>
    node.phase === "preparing" ? become({ ...node, phase: "running" }) : null,
  ),
  Commit: cite("1.1, step 1.4", ({ phase }, _, { nodes }) =>
    phase === "running"
      ? become({ phase: "ended", committed: true }, to(nodes.broker, "End", { outcome: "commit" }))
      : null,
  ),
  RollBack: cite("1.1, step 1.4", (node, _, { nodes }) =>
    node.phase === "running"
      ? become({ ...node, phase: "ended" }, to(nodes.broker, "End", { outcome: "rollback" }))
      : null,
  ),
  Check: cite("1.1, step 2.2", (node, { from }) =>
    node.phase === "ended"
      ? become(node, to(from, "End", { outcome: node.committed ? "commit" : "rollback" }))
      : become(node),
  ),
  // After a crash, the database has rolled back any transaction that was running.
  Restart: cite("1.1, step 2.2", (node) => become({ ...node, phase: "ended" })),
});

const broker = rules.broker({
  Half: cite("1.1, step 1.2", (node, { from }) =>
    node.message === "none" ? become({ ...node, message: "half" }, to(from, "Stored")) : null,
  ),
  // A commit finds the half message in the log, even if it was rolled back or discarded before.
  End: cite("1.2, part 2", (node, { outcome }) => {
    if (outcome === "commit") return become({ ...node, message: "visible" });
    return become(node.message === "half" ? { ...node, message: "rolled-back" } : node);
  }),
  CheckInterval: cite("1.2, part 5", (node, _, { nodes, parameters }) =>
    node.message === "half"
      ? become(
          { ...node, checks: Math.min(node.checks + 1, parameters.checks) },
          to(nodes.producer, "Check"),
        )
      : null,
  ),
  GiveUp: cite("1.2, part 5", (node, _, { parameters }) =>
    node.message === "half" && node.checks === parameters.checks
      ? become({ ...node, message: "discarded" })
      : null,
  ),
  Deliver: cite("Example_Transaction.md, 3.4", (node, _, { nodes }) =>
    node.message === "visible" ? become(node, to(nodes.consumer, "Message")) : null,
  ),
});

const consumer = rules.consumer({
  // The consumer is idempotent, since the message may be redelivered.
  Message: cite("Example_Transaction.md, 3.4", () => become({ effects: 1 })),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const outcome = observe({
  producer: ({ committed }) => committed,
  broker: ({ message }) => message,
  consumer: ({ effects }) => effects,
});

export default model({
  name: "transactional-messages",
  source: "Apache RocketMQ",
  population: () => ({ producer: 1, broker: 1, consumer: 1 }),
  initial: {
    producer: () => [become({ phase: "idle", committed: false })],
    broker: () => [become({ message: "none", checks: 0 })],
    consumer: () => [become({ effects: 0 })],
  },
  rules: { producer, broker, consumer },
  properties: {
    /** Consumers see a message only if its transaction is committed. */
    "no-ghosts": always(
      outcome,
      ({ producer: [committed], broker: [message] }) => committed! || message !== "visible",
    ),
    /** The consumer processes the message at most once, even if it is redelivered. */
    "at-most-once": always(outcome, ({ consumer: [effects] }) => effects! <= 1),
    /** The message of a committed transaction is eventually processed. */
    "nothing-lost": leadsTo(
      outcome,
      ({ producer: [committed] }) => committed!,
      ({ consumer: [effects] }) => effects! > 0,
    ),
    delivers: sometimes(outcome, ({ consumer: [effects] }) => effects === 1),
    "rolls-back": sometimes(outcome, ({ broker: [message] }) => message === "rolled-back"),
  },
  scenarios: {
    /** The local transaction ends before the broker reaches its check limit. */
    "in-time": {
      parameters: { checks: 1 },
      network: { "*": "set", Check: "latest" },
      faults: { crashMidStep: 1, restart: 1, drop: 1 },
      limits: { GiveUp: 0 },
      expect: { verdict: "holds-within-bounds", states: 504, generated: 1_875, depth: 12 },
    },
    /** No crashes and no message loss: the broker checks only because the producer is slow. */
    "nothing-fails": {
      parameters: { checks: 2 },
      network: "latest",
      limits: { CheckInterval: 2 },
      expect: { verdict: "holds-within-bounds", states: 67, generated: 133, depth: 12 },
    },
    /** The transaction commits after the last check, and the network loses its `End`. */
    "slow-transaction": {
      parameters: { checks: 2 },
      network: { "*": "set", Check: "bag", End: "bag" },
      faults: { drop: 1 },
      limits: { CheckInterval: 2 },
      expect: { verdict: "violated", property: "nothing-lost", length: 10 },
    },
  },
  bugs: {
    /**
     * The producer responds to a check with a rollback while its transaction is still running. The
     * broker stops checking, and the network loses the later `End` that reports the commit.
     */
    "rolls-back-what-is-not-there-yet": {
      breaks: "nothing-lost",
      in: "in-time",
      length: 8,
      rules: {
        producer: {
          Check: (node, { from }) =>
            become(node, to(from, "End", { outcome: node.committed ? "commit" : "rollback" })),
        },
      },
    },
    /** The producer responds to a check with a commit if it has no record of the outcome. */
    "commits-what-it-does-not-know": {
      breaks: "no-ghosts",
      in: "in-time",
      length: 5,
      rules: {
        producer: {
          Check: (node, { from }) => become(node, to(from, "End", { outcome: "commit" })),
        },
      },
    },
    /** The producer commits first. If the half message is lost, the broker has nothing to check. */
    "commits-before-the-half-message": {
      breaks: "nothing-lost",
      in: "in-time",
      length: 2,
      rules: {
        producer: {
          Send: (node, _, { nodes }) =>
            node.phase === "idle"
              ? become({ phase: "ended", committed: true }, to(nodes.broker, "Half"))
              : null,
        },
      },
    },
    /** The consumer does not deduplicate: it processes a redelivered message again. */
    "consumer-without-memory": {
      breaks: "at-most-once",
      in: "in-time",
      length: 8,
      rules: {
        consumer: { Message: ({ effects }) => become({ effects: Math.min(effects + 1, 2) }) },
      },
    },
  },
});
