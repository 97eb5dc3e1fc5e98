/**
 * The alternating bit protocol, ported from TLA+ to compare state counts and liveness with TLC's.
 *
 * Source    Lamport, "Specifying Systems" (2002), section 14.1, as in TLA+ Examples,
 *           specifications/SpecifyingSystems/TLC/MCAlternatingBit.tla. Steps have its actions' names.
 * Network   two lossy FIFO channels. They are nodes, since the specification bounds the length of
 *           each, and loses messages from anywhere in them.
 * Left out  Nothing.
 */
import {
  always,
  become,
  int,
  leadsTo,
  list,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../../models/language/protocol.ts";

const Bit = S.Literal(0, 1);
const Data = S.Literal("d1", "d2");
const Packet = S.Struct({ bit: Bit, data: Data });
const channel = <T, I>(item: S.Schema<T, I>) => ({
  state: S.Struct({ queue: list(item, "capacity") }),
  requests: { Lose: { at: int(0, "capacity - 1") } },
});

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ capacity: int(1, 4) }),
  roles: {
    sender: { state: S.Struct({ ...Packet.fields, ack: Bit }) },
    receiver: { state: Packet },
    packets: channel(Packet),
    acks: channel(Bit),
  },
});

interface Channel<T> {
  readonly queue: readonly T[];
}
type Bounded = { readonly parameters: { readonly capacity: number } };

const Lose = <T>({ queue }: Channel<T>, { at }: { readonly at: number }) =>
  at < queue.length ? { state: { queue: queue.toSpliced(at, 1) }, sends: [] } : null;

/** A send waits while its channel is full. */
const send = <N, T>(state: N, { queue }: Channel<T>, item: T, { parameters }: Bounded) =>
  queue.length < parameters.capacity
    ? { node: { state, sends: [] }, partners: [{ state: { queue: [...queue, item] }, sends: [] }] }
    : null;

const receive = <N, T>({ queue: [head, ...queue] }: Channel<T>, after: (head: T) => N) =>
  head === undefined
    ? null
    : { node: { state: after(head), sends: [] }, partners: [{ state: { queue }, sends: [] }] };

const packets = Bit.literals.flatMap((bit) => Data.literals.map((data) => ({ bit, data })));
const ends = observe({ sender: (sender) => sender, receiver: (receiver) => receiver });
const lengths = observe({
  packets: ({ queue }) => queue.length,
  acks: ({ queue }) => queue.length,
});

const delivers = (data: typeof Data.Type) =>
  leadsTo(
    ends,
    ({ sender: [sender] }) => sender!.data === data && sender!.bit !== sender!.ack,
    ({ receiver: [receiver] }) => receiver!.data === data,
  );

const unfair = ["Lose", "SndNewValue"] as const;
const stronglyFair = ["RcvMsg", "RcvAck"] as const;

export default model({
  name: "alternating-bit",
  source: "Lamport, Specifying Systems, 14.1",
  population: () => ({ sender: 1, receiver: 1, packets: 1, acks: 1 }),
  initial: {
    sender: () => packets.map((packet) => become({ ...packet, ack: packet.bit })),
    receiver: () => packets.map((packet) => become(packet)),
    packets: () => [become({ queue: [] })],
    acks: () => [become({ queue: [] })],
  },
  initially: within(ends, ({ sender, receiver }) => sender[0]!.bit === receiver[0]!.bit),
  rules: { sender: {}, receiver: {}, packets: rules.packets({ Lose }), acks: rules.acks({ Lose }) },
  joint: {
    SndNewValue: {
      role: "sender",
      with: "packets",
      fields: { data: Data },
      rule: ({ bit, ack }, [channel], { data }, context) => {
        const packet = { bit: bit === 0 ? 1 : 0, data } as const;
        return bit === ack ? send({ ...packet, ack }, channel!, packet, context) : null;
      },
    },
    ReSndMsg: {
      role: "sender",
      with: "packets",
      rule: ({ ack, ...packet }, [channel], _, context) =>
        packet.bit === ack ? null : send({ ...packet, ack }, channel!, packet, context),
    },
    RcvMsg: {
      role: "receiver",
      with: "packets",
      rule: (_, [channel]) => receive(channel!, (packet) => packet),
    },
    SndAck: {
      role: "receiver",
      with: "acks",
      rule: (node, [channel], _, context) => send(node, channel!, node.bit, context),
    },
    RcvAck: {
      role: "sender",
      with: "acks",
      rule: (node, [channel]) => receive(channel!, (ack) => ({ ...node, ack })),
    },
  },
  properties: {
    "acks-only-received": always(
      ends,
      ({ sender: [sender], receiver: [receiver] }) =>
        sender!.bit !== sender!.ack || receiver!.bit === sender!.bit,
    ),
    fills: sometimes(lengths, ({ packets, acks }) => packets[0] === 2 && acks[0] === 2),
    "delivers-d1": delivers("d1"),
    "delivers-d2": delivers("d2"),
    acknowledged: leadsTo(
      ends,
      ({ sender: [sender] }) => sender!.bit !== sender!.ack,
      ({ sender: [sender] }) => sender!.bit === sender!.ack,
    ),
  },
  scenarios: {
    strong: {
      parameters: { capacity: 2 },
      unfair,
      stronglyFair,
      expect: { verdict: "holds-within-bounds", states: 240 },
    },
    /** Each packet is lost before the receiver takes it, so `RcvMsg` does not stay enabled. */
    weak: {
      parameters: { capacity: 2 },
      unfair,
      expect: { verdict: "violated", property: "delivers-d1", length: 7 },
    },
    /**
     * TLC's configuration: longer queues are cut off by a state constraint. TLC ignores the runs
     * that leave it, and reports success; here they leave liveness undecided.
     */
    constrained: {
      parameters: { capacity: 3 },
      within: within(lengths, ({ packets, acks }) => packets[0]! <= 2 && acks[0]! <= 2),
      unfair,
      stronglyFair,
      outOfReach: ["delivers-d1", "delivers-d2", "acknowledged"],
      expect: { verdict: "holds-within-bounds", states: 240, generated: 1392 },
    },
  },
});
