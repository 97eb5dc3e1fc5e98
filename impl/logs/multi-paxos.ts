/**
 * Maps the trace of our Multi-Paxos to the model `multi-paxos-open`: every promise, proposal, vote,
 * snapshot and applied batch. After a restart it compares all that the acceptor has on its disk. It
 * does not look at pre-votes, heartbeat rounds, reads, or the contents of snapshots.
 */
import type { LogMapping, LogStep } from "../../models/language/protocol.ts";
import type { Batch, Entry, MultiPaxosTypes, Proposal } from "../consensus/multi-paxos/values.ts";
import type { LogView } from "../consensus/replicated-log.ts";
import type { TraceLine } from "../trace.ts";
import { restarts, serversOf } from "./members.ts";

type Line = TraceLine<MultiPaxosTypes, LogView>;

interface Memory {
  /** The leader's own proposals that may not be on its disk yet, in order. */
  writing: (Proposal & { readonly mark: number })[];
  /** For each slot that is not applied, the last node to say that it is chosen, or this one. */
  chosen: Map<number, number>;
  /** The slots of the latest snapshots. */
  snapshots: number[];
}

/** A trace does not say when a snapshot has reached the disk. A crash may lose this many. */
const UNSAVED_MAX = 32;

/** Combines the digests of a batch's commands. */
const valueOf = (batch: Batch): number =>
  batch.reduce((sum, digest) => (31 * sum + parseInt(String(digest).slice(1), 36)) % 2 ** 32, 0);

const entryOf = ({ slot, batch }: Entry) => ({ slot, value: valueOf(batch) });

const proposalsOf = (proposals: readonly Proposal[]) =>
  new Map(proposals.map(({ slot, ballot, batch }) => [slot, { ballot, value: valueOf(batch) }]));

const write = ({ slot }: Entry): LogStep => ({ on: "Write", fields: { slot } });

function* restart({ input, view }: Line, memory: Memory): Generator<LogStep> {
  const stored = (input.kind === "start" && input.stored) || [];
  const proposals = stored.filter((record) => record.kind === "accepted");
  const accepted = proposalsOf(proposals.filter(({ slot }) => slot > view.snapshot));
  // Chosen slots follow a gap if the snapshot before them was lost.
  const last = stored.reduce(
    (max, one) =>
      Math.max(max, one.kind === "chosen" ? one.last : one.kind === "learned" ? one.slot : 0),
    view.commit,
  );
  yield { on: "Restart" };
  yield* memory.writing
    .filter((proposal) => accepted.get(proposal.slot)?.ballot === proposal.ballot)
    .map(write);
  yield { on: "Reload", fields: { slot: view.snapshot, last }, state: { accepted } };
  memory.writing = [];
  memory.chosen = new Map();
  memory.snapshots = [];
}

/** Records reach the disk in order, so one that messages wait for takes the leader's along. */
function* writes({ input, records }: Line, { writing }: Memory): Generator<LogStep> {
  const synced = records !== undefined ? Infinity : input.kind === "synced" ? input.mark : 0;
  while (writing.length > 0 && writing[0]!.mark <= synced) yield write(writing.shift()!);
}

/** The step for a message that the node counts. Other messages show in what it sends and applies. */
function* receive(
  { node, input }: Line,
  before: Line | undefined,
  { chosen }: Memory,
): Generator<LogStep> {
  if (input.kind !== "message") return;
  const { from, message } = input;
  if (message.kind === "chosen" || message.kind === "entries")
    for (const { slot } of message.kind === "chosen" ? [message] : message.entries)
      if (slot > before!.view.commit && chosen.get(slot) !== node) chosen.set(slot, from);
  if (message.kind === "accepted")
    yield { on: "Accepted", from, fields: { ballot: message.ballot, slot: message.slot } };
  if (message.kind === "promise" && !message.hasMore && before?.view.role === "preparing")
    yield { on: "Promise", from, fields: { ballot: message.ballot } };
}

function* raiseBallot({ input, view, sends = [] }: Line): Generator<LogStep> {
  const ballot = view.term;
  const received = input.kind === "message" ? input.message : null;
  for (const { to, message } of sends) {
    if (message.kind === "prepare")
      return yield { on: "Campaign", fields: { ballot: message.ballot, first: message.first } };
    if (message.kind !== "promise" || received?.kind !== "prepare") continue;
    const whole = message.hasMore ? {} : { accepted: proposalsOf(message.accepted) };
    return yield {
      on: "Prepare",
      from: to[0],
      fields: { ballot: received.ballot, first: received.first },
      sends: [{ to: to[0]!, tag: "Promise", fields: { ballot: message.ballot, ...whole } }],
    };
  }
  yield { on: "StepDown", fields: { ballot } };
}

/** A heartbeat repeats proposals, which the model checks where they are accepted. */
function* send({ node, input, sends = [] }: Line, memory: Memory): Generator<LogStep> {
  const received = input.kind === "message" ? input.message : null;
  const offered = received?.kind === "heartbeat" ? received.open : [received];
  for (const { to, message } of sends)
    if (message.kind === "accept") yield { on: "Propose", fields: entryOf(message) };
    else if (message.kind === "accepted") {
      const { ballot, slot } = message;
      const entry = offered.find(
        (offer) => offer !== null && "batch" in offer && offer.slot === slot,
      );
      const fields = { ballot, slot, ...(entry && entryOf(entry as Entry)) };
      yield { on: "Accept", from: to[0], fields, sends: [{ to: to[0]!, tag: "Accepted" }] };
    } else if (message.kind === "chosen") {
      memory.chosen.set(message.slot, node);
      yield { on: "Choose", fields: { slot: message.slot } };
    } else if (message.kind === "entries")
      for (const entry of message.entries) yield { on: "SendChosen", fields: entryOf(entry) };
    else if (message.kind === "piece")
      yield { on: "SendSnapshot", fields: { slot: message.piece.index } };
}

/** The model learns a value only when the node applies it. */
function* apply({ node, input, events = [] }: Line, { chosen }: Memory): Generator<LogStep> {
  for (const event of events)
    if (event.kind === "install" && input.kind === "message") {
      for (const slot of chosen.keys()) if (slot <= event.index) chosen.delete(slot);
      yield { on: "Snapshot", from: input.from, fields: { slot: event.index } };
    } else if (event.kind === "apply") {
      const fields = entryOf({ slot: event.index, batch: event.commands });
      const from = chosen.get(event.index);
      chosen.delete(event.index);
      if (from !== undefined && from !== node) yield { on: "Chosen", from, fields };
      yield { on: "Apply", fields };
    }
}

function* compact({ events, view }: Line, { snapshots }: Memory): Generator<LogStep> {
  const slot = view.snapshot;
  if (!events?.some((event) => event.kind === "install" && event.index === slot))
    yield { on: "Compact", fields: { slot } };
  if (snapshots.push(slot) > UNSAVED_MAX) yield { on: "Save", fields: { slot: snapshots.shift() } };
}

function* stepsOf(line: Line, before: Line | undefined, memory: Memory): Generator<LogStep> {
  const { input, view, later = [], mark = Infinity, sends = [] } = line;
  const { term, snapshot } = input.kind === "start" ? view : before!.view;
  const isPhaseOne = sends.some(
    ({ message: { kind } }) =>
      kind === "prepare" ||
      (kind === "promise" && input.kind === "message" && input.message.kind === "prepare"),
  );
  yield* writes(line, memory);
  yield* receive(line, before, memory);
  if (view.term !== term || isPhaseOne) yield* raiseBallot(line);
  yield* send(line, memory);
  for (const one of later) if (one.kind === "accepted") memory.writing.push({ ...one, mark });
  yield* apply(line, memory);
  if (view.snapshot !== snapshot) yield* compact(line, memory);
  yield { state: { promised: view.term, applied: view.commit, snapshot: view.snapshot } };
}

export default (servers = 3): LogMapping<Line, never, Memory> => ({
  ...serversOf(servers),
  unchecked: ["reads", "answers to clients", "pre-votes", "the contents of snapshots"],
  steps: (line, { before, memory: given }) => {
    if (before === undefined)
      Object.assign(given, { writing: [], chosen: new Map(), snapshots: [] });
    const memory = given as Memory;
    const first = restarts(line, before, servers) ? [...restart(line, memory)] : [];
    return [...first, ...stepsOf(line, before, memory)];
  },
});
