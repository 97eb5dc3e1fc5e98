/** Conformance adapter for the transactional outbox: one message per order, in-memory tables. */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import {
  type Change,
  Inbox,
  type Letter,
  type Message,
  Outbox,
} from "../../commit/message-table.ts";
import { carryOut, sitesOf } from "../../sites.ts";

type Parameters = { readonly orders: number };

const letterOf = (order: unknown): Letter => ({ id: String(order), content: "" });
const ordersOf = (ids: readonly string[]): ReadonlySet<number> => new Set(ids.map(Number));

/** Replays the change log: returns the outbox rows that were inserted and not deleted. */
const rowsOf = (changes: readonly Change[]): readonly Letter[] => {
  const rows = new Map<string, Letter>();
  for (const change of changes)
    if (change.kind === "insert") rows.set(change.letter.id, change.letter);
    else rows.delete(change.id);
  return [...rows.values()];
};

const runProducer = (
  context: Context<string, Parameters>,
  changes: readonly Change[],
): RunningNode => {
  const { idsOf } = sitesOf(context, "broker");
  const limit = context.parameters.orders;
  const disk = [...changes];
  const core = new Outbox(rowsOf(disk));
  // Each customer order commits with one outbox table row, so counting inserts counts the orders.
  const orders = (): number => disk.filter(({ kind }) => kind === "insert").length;

  const sendOf = ({ to, letter }: Message): Send => ({
    to: idsOf(to),
    tag: "Publish",
    payload: { order: Number(letter.id) },
  });
  const take = ({ tag, fields }: NodeEvent): readonly Send[] => {
    if (tag === "Relay") return carryOut(core.relay(limit), disk, sendOf);
    if (tag === "Commit") return carryOut(core.commit(), disk, sendOf);
    if (tag === "Stored") return carryOut(core.stored(String(fields["order"])), disk, sendOf);
    if (tag === "RollBack") core.rollBack();
    else if (!core.hasDrafts && orders() < limit) core.write(letterOf(orders() + 1));
    return [];
  };
  return {
    take,
    state: () => ({ open: core.hasDrafts, orders: orders(), outbox: ordersOf(core.waiting) }),
    restarted: () => runProducer(context, disk),
  };
};

const runConsumer = (letters: readonly Letter[]): RunningNode => {
  const disk = [...letters];
  const core = new Inbox(disk.map(({ id }) => id));
  const parcelsOf = (order: number): number => disk.filter(({ id }) => Number(id) === order).length;
  return {
    take: ({ fields }) => {
      disk.push(...core.receive(letterOf(fields["order"])).records);
      return [];
    },
    state: () => ({
      seen: ordersOf(core.seen),
      parcels: new Map(disk.map(({ id }) => [Number(id), parcelsOf(Number(id))])),
    }),
    restarted: () => runConsumer(disk),
  };
};

const producer: StartNode<Parameters> = (context) => runProducer(context, []);
const consumer: StartNode = () => runConsumer([]);

const adapter: Adapter = { roles: { producer, broker: "model", consumer } };
export default adapter;
