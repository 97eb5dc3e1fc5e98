/**
 * Maps the trace of our ZAB to the model `zab-open`: every epoch, transfer, acknowledgement and
 * commit. After each input it compares the current epoch and the end of the history. It does not
 * look at elections, pings, reads, or the contents of transactions and snapshots.
 */
import type { Server } from "../../models/consensus/zab-open.ts";
import type { LogMapping, LogStep } from "../../models/language/protocol.ts";
import type { LogView } from "../consensus/replicated-log.ts";
import { counterOf, epochOf, type ZabTypes } from "../consensus/zab/values.ts";
import type { TraceLine } from "../trace.ts";
import { restarts, serversOf } from "./members.ts";

type Line = TraceLine<ZabTypes, LogView & { readonly zxid: string }>;

interface Memory {
  /** The last accepted epoch. */
  epoch: number;
  /** By mark, the length of the history with each proposal that may not be on the disk yet. */
  lengths: Map<number, number>;
  /** By follower, where the last difference that it was sent begins. */
  bases: Map<number, ReturnType<typeof zxidOf>>;
}

/** @param zxid in a trace, its text */
const zxidOf = (zxid: bigint | string) => ({
  epoch: epochOf(BigInt(zxid)),
  counter: counterOf(BigInt(zxid)),
});

function* restart({ input, view }: Line, memory: Memory): Generator<LogStep> {
  const stored = (input.kind === "start" && input.stored) || [];
  const epoch = stored.findLast((record) => record.kind === "accepted-epoch")?.epoch ?? 0;
  Object.assign(memory, { epoch, lengths: new Map() });
  yield { on: "Restart" };
  const fields = { length: view.last, committed: view.commit };
  yield { on: "Recover", fields, state: { acceptedEpoch: epoch } };
}

/** The step for a message that a leader counts. Other messages show in what the node writes. */
function* receive({ input }: Line, { bases }: Memory): Generator<LogStep> {
  if (input.kind !== "message") return;
  const { from, message } = input;
  if (message.kind === "epoch-accepted" && message.currentEpoch !== null) {
    const { epoch, currentEpoch, last } = message;
    yield { on: "AckEpoch", from, fields: { epoch, currentEpoch, zxid: zxidOf(last) } };
  }
  if (message.kind !== "ack") return;
  const zxid = zxidOf(message.zxid);
  const base = bases.get(from);
  yield { on: "Ack", from, fields: { zxid } };
  // A follower that enters the epoch again also acknowledges what it has of that epoch.
  if (zxid.counter === 0 && base?.epoch === zxid.epoch)
    yield { on: "Ack", from, fields: { zxid: base } };
}

function* write(line: Line, memory: Memory): Generator<LogStep> {
  const { input, view, records = [], sends = [] } = line;
  const from = input.kind === "message" ? input.from : undefined;
  const kind = input.kind === "message" ? input.message.kind : null;
  const take = (on: string, zxid: bigint) => ({
    on,
    from,
    fields: { epoch: memory.epoch, zxid: zxidOf(zxid) },
  });
  for (const record of records)
    if (record.kind === "accepted-epoch") {
      const fields = { epoch: (memory.epoch = record.epoch) };
      memory.lengths.clear();
      const leads =
        view.voters.length === 1 || sends.some((sent) => sent.message.kind === "leader-info");
      if (kind === "leader-info") yield { on: "NewEpoch", from, fields };
      else yield { on: leads ? "Lead" : "StepDown", fields };
    } else if (record.kind === "current-epoch" && kind !== "new-leader") {
      yield { on: "Enter" };
    } else if (record.kind === "transactions") {
      const last = record.written.at(-1)?.zxid;
      yield last === undefined ? take("Truncate", record.after) : take("Transactions", last);
    } else if (record.kind === "snapshot" && record.piece.at === record.piece.count - 1) {
      yield take("Transactions", record.zxid);
      yield take("Committed", record.zxid);
    }
}

function* propose(
  { input, later = [], mark, view }: Line,
  { lengths }: Memory,
): Generator<LogStep> {
  const proposals = later.filter(({ kind }) => kind === "transactions");
  yield* proposals.map(() => ({ on: "Write" }));
  // Each proposal has the next mark.
  if (mark !== undefined)
    proposals.forEach((_, back) => lengths.set(mark - back, view.last - back));
  if (input.kind !== "synced" || !lengths.has(input.mark)) return;
  yield { on: "Sync", fields: { length: lengths.get(input.mark) } };
  for (const one of lengths.keys()) if (one <= input.mark) lengths.delete(one);
}

function* commit({ input, view }: Line, before: Line): Generator<LogStep> {
  const fields = { length: view.commit };
  if (view.commit === before.view.commit && input.kind !== "start") return;
  const { from, message } = input.kind === "message" ? input : { from: 0, message: null };
  if (message?.kind === "commit" || message?.kind === "up-to-date") {
    const zxid = zxidOf(message.kind === "commit" ? message.zxid : message.committed);
    yield { on: "Committed", from, fields: { epoch: view.term, zxid } };
  } else if (message?.kind !== "snapshot" && input.kind !== "start") yield { on: "Commit", fields };
  yield { on: "Deliver", fields };
}

function* send({ sends = [] }: Line, { bases }: Memory): Generator<LogStep> {
  const offer = (on: string, zxid: bigint) => ({ on, fields: { zxid: zxidOf(zxid) } });
  for (const { to, message } of sends)
    if (message.kind === "proposal") yield offer("SendTransactions", message.transaction.zxid);
    else if (message.kind === "commit") yield offer("SendCommitted", message.zxid);
    else if (message.kind === "up-to-date" && Number(message.committed) > 0)
      yield offer("SendCommitted", message.committed);
    else if (message.kind === "snapshot")
      yield* [offer("SendTransactions", message.zxid), offer("SendCommitted", message.zxid)];
    else if (message.kind === "new-leader") yield { on: "SendNewLeader" };
    else if (message.kind === "difference") {
      const last = message.missing.at(-1);
      bases.set(to[0]!, zxidOf(message.previous));
      if (message.by !== "diff") yield offer("SendTruncate", message.after);
      if (last !== undefined) yield offer("SendTransactions", last.zxid);
    } else if (message.kind === "ack" && zxidOf(message.zxid).counter === 0) {
      const zxid = zxidOf(message.zxid);
      const acks = [{ to: to[0]!, tag: "Ack", fields: { zxid } }];
      yield { on: "NewLeader", from: to[0], fields: { epoch: zxid.epoch }, sends: acks };
    }
}

export default (servers = 3): LogMapping<Line, Server, Memory> => ({
  ...serversOf(servers),
  unchecked: [
    "reads",
    "answers to clients",
    "elections before an epoch is taken",
    "the contents of transactions and snapshots",
  ],
  steps: (line, { before, memory: given }) => {
    if (before === undefined)
      Object.assign(given, { epoch: 0, lengths: new Map(), bases: new Map() });
    const memory = given as Memory;
    const { term, zxid } = line.view;
    return [
      ...(restarts(line, before, servers) ? restart(line, memory) : []),
      ...receive(line, memory),
      ...write(line, memory),
      ...propose(line, memory),
      ...commit(line, before ?? line),
      ...send(line, memory),
      { state: { currentEpoch: term, zxid: zxidOf(zxid), length: line.view.last } },
    ];
  },
  view: ({ acceptedEpoch, currentEpoch, history }) => ({
    acceptedEpoch,
    currentEpoch,
    zxid: history.at(-1) ?? { epoch: 0, counter: 0 },
    length: history.reduce((sum, { counter }) => sum + counter, 0),
  }),
  // Only the model's messages carry a whole history, and only its NewLeader a zxid.
  shown: (fields: { epoch?: number }, tag) =>
    tag === "NewLeader" ? { epoch: fields.epoch } : { ...fields, history: undefined },
});
