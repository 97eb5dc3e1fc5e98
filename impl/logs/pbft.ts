/**
 * Maps the trace of our PBFT to the model `pbft`, with a batch's digest as its request. A replica
 * buffers and repeats messages, so the model receives each when the replica acts on it: the votes of
 * a certificate when it is recorded, and the commits of a batch when that is executed. It does not
 * look at signatures, clients, the digests of checkpoints, or what a state transfer contains.
 */
import type { LogMapping, LogStep } from "../../models/language/protocol.ts";
import type { Replica } from "../../models/traitors/shared/replica.ts";
import type { TraceLine } from "../trace.ts";
import type { Certificate, PbftRecord, Signature } from "../traitors/pbft/messages.ts";
import type { PbftTypes, PbftView } from "../traitors/pbft/node.ts";
import { NULL_DIGEST } from "../traitors/pbft/signing.ts";
import { restarts, serversOf } from "./members.ts";

type Line = TraceLine<PbftTypes, PbftView>;

interface Memory {
  view: number;
  /** The slots of the stable checkpoint, and of the last executed batch. */
  low: number;
  executed: number;
  /** The commits that the replica has received since its start, by slot. */
  commits: Map<number, { readonly from: number; readonly fields: ReturnType<typeof orderOf> }[]>;
}

const requestOf = (digest: string): string => (digest === NULL_DIGEST ? "null" : digest);

const orderOf = ({ view, slot, digest }: Omit<Certificate, "signatures">) => ({
  view,
  slot,
  request: requestOf(digest),
});

const preparedOf = (certificates: readonly Certificate[]) =>
  new Map(certificates.map((certificate) => [certificate.slot, orderOf(certificate)]));

/** Attaches the expected state to the last of the steps. */
const leadingTo = (steps: readonly LogStep[], state: LogStep["state"]): readonly LogStep[] => [
  ...steps.slice(0, -1),
  { ...steps.at(-1), state },
];

function* restart({ input, view }: Line, memory: Memory): Generator<LogStep> {
  const stored = (input.kind === "start" && input.stored) || [];
  const certificates = stored.flatMap((record) =>
    record.kind === "prepared" ? record.certificate : [],
  );
  const prepared = preparedOf(certificates.filter(({ slot }) => slot > view.snapshot));

  const low = view.snapshot;
  const executed = view.applied;
  Object.assign(memory, { view: view.term, low, executed, commits: new Map() });
  yield { on: "Restart", state: { prepared } };
}

/** The batches up to a stable checkpoint come by state transfer, which the model does at once. */
function* execute(last: number, memory: Memory): Generator<LogStep> {
  for (let slot = Math.max(memory.executed, memory.low) + 1; slot <= last; slot++) {
    const commits = (memory.commits.get(slot) ?? []).filter(
      ({ fields }) => fields.view === memory.view,
    );
    const steps = commits.map((commit) => ({ on: "Commit", ...commit }));
    yield* leadingTo(steps, { executed: { [slot]: commits[0]?.fields.request ?? "a batch" } });
    memory.executed = slot;
  }
}

/** @param isReproposal whether the record belongs to the new-view before it */
function* translateRecord(record: PbftRecord, line: Line, memory: Memory, isReproposal: boolean) {
  const { node, input } = line;
  const primary = (view: number) => view % line.view.voters.length;
  const votes = (on: string, signers: readonly Signature[], fields: Record<string, unknown>) =>
    signers.flatMap(({ by }): LogStep[] => (by === node ? [] : [{ on, from: by, fields }]));

  if (record.kind === "accepted") {
    const order = orderOf({ ...record, view: memory.view });
    const from = primary(memory.view);
    const state = { accepted: { [order.slot]: order.request } };
    if (isReproposal) yield { state };
    else if (from === node) yield { on: "Request", fields: { request: order.request }, state };
    else yield { on: "PrePrepare", from, fields: order, state };
  } else if (record.kind === "prepared") {
    const order = orderOf(record.certificate);
    const steps = votes("Prepare", record.certificate.signatures, order);
    yield* leadingTo(steps, { committed: { [order.slot]: order.request } });
  } else if (record.kind === "stable") {
    const { slot, signatures } = record.stable;
    const isProved = input.kind === "message" && input.message.kind === "stable";
    if (isProved && slot === input.message.stable.slot)
      yield { on: "Stable", from: input.from, fields: { slot } };
    else if (!isReproposal) {
      if (signatures.some(({ by }) => by === node)) yield* execute(slot, memory);
      yield* votes("Checkpoint", signatures, { slot });
    }

    memory.low = slot;
    for (const old of memory.commits.keys()) if (old <= slot) memory.commits.delete(old);
  } else if (record.kind === "view-change") {
    const { view, stable, prepared } = record.change;
    // The model skips views one at a time.
    for (; memory.view < view; memory.view++) yield { on: "Timeout" };
    yield { state: { view, low: stable?.slot ?? 0, prepared: preparedOf(prepared) } };
  } else if (record.kind === "new-view") {
    const { view, changes } = record;
    if (primary(view) === node) yield* votes("ViewChange", changes, { view });
    else yield { on: "NewView", from: primary(view), fields: { view } };
    memory.view = view;
  }
}

function* react(line: Line, memory: Memory): Generator<LogStep> {
  const { input, view, records = [] } = line;
  if (input.kind === "message" && input.message.kind === "commit") {
    const commit = { from: input.from, fields: orderOf(input.message) };
    const { slot } = commit.fields;
    if (slot > memory.low) memory.commits.set(slot, [...(memory.commits.get(slot) ?? []), commit]);
  }

  let isReproposal = false;
  for (const record of records) {
    if (record.kind !== "accepted" && record.kind !== "stable")
      isReproposal = record.kind === "new-view";
    yield* translateRecord(record, line, memory, isReproposal);
  }
  yield* execute(view.applied, memory);

  if (records.length === 0 && input.kind !== "start") return;
  const phase = view.role === "view-change" ? "changing" : "normal";
  const last = view.last > view.commit ? view.last : undefined;
  yield { state: { view: view.term, phase, low: view.snapshot, last } };
}

/** A bound on the model's views and sequence numbers that no run reaches. */
const UNBOUNDED = 1_000_000_000;

export default (nodes = 4): LogMapping<Line, Replica, Memory> => ({
  nodes: serversOf(nodes).nodes,
  scenario: "duplicates",
  // A replica records all of its state before it sends.
  durable: {
    replica:
      "view phase executed stable accepted committed prepared prepares commits checkpoints changes".split(
        " ",
      ),
  },
  parameters: {
    nodes,
    traitors: 0,
    quorum: Math.floor((nodes + Math.floor((nodes - 1) / 3)) / 2) + 1,
    views: UNBOUNDED,
    slots: UNBOUNDED,
    window: 64,
    interval: 32,
  },
  unchecked: [
    "reads",
    "answers to clients",
    "signatures",
    "the contents of checkpoints and state transfers",
    "a window or interval other than the default",
  ],
  steps: (line, { before, memory: given }) => {
    if (before === undefined)
      Object.assign(given, { view: 0, low: 0, executed: 0, commits: new Map() });

    const memory = given as Memory;
    return [
      ...(restarts(line, before, nodes) ? restart(line, memory) : []),
      ...react(line, memory),
    ];
  },
  view: ({ view, phase, stable, accepted, committed, prepared, executed }) => {
    const low = stable?.slot ?? 0;
    return {
      view,
      phase,
      low,
      prepared,
      last: Math.max(low, ...accepted.keys()),
      accepted: Object.fromEntries(accepted),
      committed: Object.fromEntries([...committed].map((slot) => [slot, accepted.get(slot)])),
      executed: Object.fromEntries(
        executed.slice(low).map((request, at) => [low + at + 1, request]),
      ),
    };
  },
  shown: (fields: Record<string, Record<string, unknown>>, tag) => {
    const { view, slot, request } = fields["vote"] ?? fields["stable"] ?? fields;
    return tag === "Checkpoint" || tag === "Stable" ? { slot } : { view, slot, request };
  },
});
