/**
 * A queue with redelivery: consumers apply each job exactly once, although it may be delivered many
 * times. The queue hides a delivered job, and offers it again after a visibility timeout. A
 * consumer stores the job's effect together with its id, and only then acknowledges the job.
 *
 * Source    Amazon SQS Developer Guide, "Amazon SQS visibility timeout": a consumer's "receive",
 *           "process" and "delete", and the "timeout". The stored ids are this recipe's way to make
 *           processing idempotent.
 * Network   delays and reorders messages. A consumer may crash and restart, and an update of the
 *           database may time out, and still take effect.
 * Left out  Producers, receipt handles and dead-letter queues. Durations: the visibility timeout
 *           may expire at any moment, so the design is right however slow a consumer is.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  eventually,
  int,
  oneOf,
  remove,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** Each job credits 1 to an account, which also holds the ids of the jobs that it has applied. */
const Job = int(1, "jobs");
const Jobs = S.ReadonlySet(Job);
const Account = S.Struct({ balance: int(0, "jobs + 1"), applied: Jobs });

const { model, observe, rules, stores, to } = vocabulary({
  parameters: S.Struct({ consumers: int(1, 3), jobs: int(1, 3) }),
  stores: {
    db: {
      key: S.Literal("account"),
      value: Account,
      compare: "value",
      updates: { Credit: { job: Job } },
      id: Job,
    },
  },
  roles: {
    queue: {
      state: S.Struct({ stored: Jobs, hidden: Jobs }),
      receives: { Receive: {}, Ack: { job: Job } },
      timers: { VisibilityTimeout: { job: Job } },
    },
    consumer: { state: S.Struct({}), durable: [], receives: { Work: { job: Job }, Acked: {} } },
  },
});

const queue = rules.queue({
  // The queue delivers any visible job. If there is none, the request waits, as in long polling.
  Receive: cite("receive", ({ stored, hidden }, { from }) => {
    // accepted mutant `hidden: add(hidden, job)`: hiding only saves work, and may end at once
    const deliver = (job: number) =>
      become({ stored, hidden: add(hidden, job) }, to(from, "Work", { job }));
    const visible = [...stored].filter((job) => !hidden.has(job));
    return oneOf(Object.fromEntries(visible.map((job) => [`job${job}`, deliver(job)])));
  }),
  VisibilityTimeout: cite("timeout", ({ stored, hidden }, { job }) =>
    hidden.has(job) ? become({ stored, hidden: remove(hidden, job) }) : null,
  ),
  // accepted mutant `hidden: remove(hidden, job)`: a deleted job is never delivered anyway
  Ack: cite("delete", ({ stored, hidden }, { from, job }) =>
    become({ stored: remove(stored, job), hidden: remove(hidden, job) }, to(from, "Acked")),
  ),
});

const db = rules.db({
  // The check and the effect are one atomic update. A job that was applied before is a conflict.
  Credit: cite("process", ({ balance, applied }, { job }) =>
    applied.has(job) ? null : { balance: balance + 1, applied: add(applied, job) },
  ),
});

const consumer = rules.consumer({
  Work: cite("process", (node, { job }) =>
    become(node, stores.db.withId(job).update("account", "Credit", { job })),
  ),
  DbWritten: cite("delete", (node, { id }, { nodes }) =>
    become(node, to(nodes.queue, "Ack", { job: id! })),
  ),
  // A duplicate is acknowledged too, or it would come back forever.
  DbConflict: cite("delete", (node, { id }, { nodes }) =>
    become(node, to(nodes.queue, "Ack", { job: id! })),
  ),
  // After a failure, the job stays in the queue: its redelivery is the retry.
  DbFailed: cite("timeout", (node, _, { nodes }) => become(node, to(nodes.queue, "Receive"))),
  Acked: cite("receive", (node, { from }) => become(node, to(from, "Receive"))),
  Restart: cite("receive", (node, _, { nodes }) => become(node, to(nodes.queue, "Receive"))),
});

const progress = observe({
  queue: ({ stored }, { parameters }) => ({
    left: stored.size,
    gone: parameters.jobs - stored.size,
  }),
  db: ({ values }) => values.get("account")!,
});

export default model({
  name: "queue-redelivery",
  source: "Amazon SQS, visibility timeout",
  population: ({ consumers }) => ({ queue: 1, consumer: consumers }),
  initial: {
    db: () => [["account", { balance: 0, applied: empty }]],
    queue: ({ parameters: { jobs } }) => [
      become({ stored: new Set(Array.from({ length: jobs }, (_, at) => at + 1)), hidden: empty }),
    ],
    consumer: ({ nodes }) => [become({}, to(nodes.queue, "Receive"))],
  },
  rules: { queue, db, consumer },
  properties: {
    /** The consumers can empty the queue. */
    works: sometimes(progress, ({ queue }) => queue[0]!.left === 0),
    /** No job is applied twice. */
    "at-most-once": always(progress, ({ db }) => db[0]!.balance === db[0]!.applied.size),
    /** As many jobs have been applied as have left the queue, or more. */
    "nothing-lost": always(progress, ({ queue, db }) => db[0]!.applied.size >= queue[0]!.gone),
    /** In the end, the queue is empty. */
    drains: eventually(progress, ({ queue }) => queue[0]!.left === 0),
  },
  scenarios: {
    /** Two consumers compete for one job, and one reply of the database is lost. */
    competing: {
      parameters: { consumers: 2, jobs: 1 },
      faults: { lostReply: 1 },
      expect: { verdict: "holds-within-bounds", states: 415, generated: 1_130, depth: 17 },
    },
    /** One consumer works through two jobs, and may crash at any point. */
    restarts: {
      parameters: { consumers: 1, jobs: 2 },
      faults: { crash: { consumer: 1 }, restart: 1 },
      expect: { verdict: "holds-within-bounds", states: 838, generated: 1_961, depth: 20 },
    },
  },
  bugs: {
    /**
     * The consumer acknowledges a job on receipt, as automatic acknowledgement does. The job is
     * gone before its effect is stored, so any failure now loses it.
     */
    "acknowledges-first": {
      breaks: "nothing-lost",
      in: "competing",
      length: 3,
      rules: {
        consumer: {
          Work: (node, { from, job }) =>
            become(
              node,
              to(from, "Ack", { job }),
              stores.db.withId(job).update("account", "Credit", { job }),
            ),
          DbWritten: (node) => become(node),
          DbConflict: (node) => become(node),
        },
      },
    },
    /** The consumer acknowledges in a `finally` block, and so also after a failure. */
    "acknowledges-a-failure": {
      breaks: "nothing-lost",
      in: "competing",
      length: 5,
      rules: {
        consumer: {
          DbFailed: (node, { id }, { nodes }) => become(node, to(nodes.queue, "Ack", { job: id! })),
        },
      },
    },
    /** The design takes the visibility timeout for a lock, and does not check for duplicates. */
    "trusts-the-timeout": {
      breaks: "at-most-once",
      in: "competing",
      length: 7,
      rules: {
        db: {
          Credit: ({ balance, applied }, { job }) => ({
            balance: balance + 1,
            applied: add(applied, job),
          }),
        },
      },
    },
    /** The consumer skips a duplicate without acknowledging it, so it is redelivered forever. */
    "skips-duplicates": {
      breaks: "drains",
      in: "competing",
      length: 9,
      rules: {
        consumer: { DbConflict: (node, _, { nodes }) => become(node, to(nodes.queue, "Receive")) },
      },
    },
  },
});
