/**
 * A job queue leases jobs to workers, and keeps everything that it does in an append-only log.
 * A lease may expire, and the queue then refuses the late result, so that no job is completed twice.
 */
import {
  always,
  become,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Job = int(1, "jobs");
const Entry = S.Struct({
  kind: S.Literal("submitted", "leased", "expired", "completed"),
  job: Job,
  worker: S.NullOr(NodeId),
});
type Log = readonly (typeof Entry.Type)[];

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ jobs: int(1, 5), workers: int(1, 4) }),
  roles: {
    queue: {
      state: S.Struct({ log: S.Array(Entry) }),
      receives: { Ask: {}, Result: { job: Job } },
      requests: { Submit: {} },
      timers: { Expire: { job: Job } },
    },
    worker: {
      state: S.Struct({
        phase: S.Literal("idle", "asking", "working", "reporting"),
        job: S.NullOr(Job),
      }),
      receives: { Lease: { job: Job }, Ack: {} },
      timers: { Poll: {}, Finish: {} },
    },
  },
});

const jobsWith = (log: Log, kind: string) =>
  log.filter((entry) => entry.kind === kind).map(({ job }) => job);
const latest = (log: Log, job: number) => log.findLast((entry) => entry.job === job);

const queue = rules.queue({
  Submit: ({ log }, _, { parameters }) => {
    const job = jobsWith(log, "submitted").length + 1;
    return job > parameters.jobs
      ? null
      : become({ log: [...log, { kind: "submitted", job, worker: null }] });
  },
  Ask: ({ log }, { from }) => {
    const job = jobsWith(log, "submitted").find((id) =>
      ["submitted", "expired"].includes(latest(log, id)!.kind),
    );
    if (job === undefined) return null;
    return become(
      { log: [...log, { kind: "leased", job, worker: from }] },
      to(from, "Lease", { job }),
    );
  },
  Expire: ({ log }, { job }) =>
    latest(log, job)?.kind === "leased"
      ? become({ log: [...log, { kind: "expired", job, worker: null }] })
      : null,
  Result: ({ log }, { from, job }) => {
    const entry = latest(log, job);
    if (entry?.kind !== "leased" || entry.worker !== from) return become({ log }, to(from, "Ack"));
    return become({ log: [...log, { kind: "completed", job, worker: from }] }, to(from, "Ack"));
  },
});

const worker = rules.worker({
  Poll: ({ phase }, _, { nodes }) =>
    phase === "idle" ? become({ phase: "asking", job: null }, to(nodes.queue, "Ask")) : null,
  Lease: (_, { job }) => become({ phase: "working", job }),
  Finish: ({ job }, _, { nodes }) =>
    job === null
      ? null
      : become({ phase: "reporting", job: null }, to(nodes.queue, "Result", { job })),
  Ack: () => become({ phase: "idle", job: null }),
});

const completed = observe({ queue: ({ log }) => jobsWith(log, "completed") });
const leases = observe({
  queue: ({ log }) => new Set(jobsWith(log, "leased")),
  worker: ({ job }) => job,
});
const finished = observe({
  queue: ({ log }, { parameters }) => jobsWith(log, "completed").length === parameters.jobs,
});

export default model({
  name: "job-log",
  population: ({ workers }) => ({ queue: 1, worker: workers }),
  initial: {
    queue: () => [become({ log: [] })],
    worker: () => [become({ phase: "idle", job: null })],
  },
  rules: { queue, worker },
  properties: {
    "completed-once": always(completed, ({ queue }) => new Set(queue[0]).size === queue[0]!.length),
    "work-is-logged": always(leases, ({ queue, worker }) =>
      worker.every((job) => job === null || queue[0]!.has(job)),
    ),
    "all-complete": sometimes(finished, ({ queue }) => queue[0]!),
  },
  scenarios: {
    tiny: { parameters: { jobs: 2, workers: 2 }, limits: { Expire: 1 } },
    small: { parameters: { jobs: 3, workers: 2 }, limits: { Expire: 1 } },
    full: { parameters: { jobs: 3, workers: 2 }, limits: { Expire: 2 } },
  },
});
