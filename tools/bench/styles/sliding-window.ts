/**
 * A sender transfers a file with the selective-repeat protocol, through a router whose buffer can overflow.
 * Sequence numbers wrap around at twice the window size, which is enough because the path keeps packets in order.
 * The receiver must hand the application the file's chunks in order, each exactly once.
 */
import {
  always,
  become,
  int,
  list,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const FILE = [
  "the ",
  "quick ",
  "brown ",
  "fox ",
  "jumps ",
  "over ",
  "a ",
  "lazy ",
  "dog ",
  "again",
];

const Seq = int(0, 7);
const Packet = S.Struct({ seq: Seq, payload: S.String });
const Segment = S.Struct({ packet: Packet, acked: S.Boolean });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    chunks: int(1, 10),
    window: int(1, 4),
    buffer: int(1, 4),
    retries: int(0, 5),
  }),
  roles: {
    sender: {
      state: S.Struct({
        sent: int(0, "chunks"),
        outstanding: list(Segment, 4),
        retransmissions: int(0, "retries"),
      }),
      requests: { Write: {} },
      timers: { Retransmit: { slot: int(0, "window - 1") } },
      receives: { Ack: { seq: Seq } },
    },
    router: {
      state: S.Struct({ backlog: list(Packet, 4) }),
      timers: { Forward: {} },
      receives: { Route: { packet: Packet } },
    },
    receiver: {
      state: S.Struct({
        expected: Seq,
        slots: S.Array(S.NullOr(S.String)),
        delivered: S.Array(S.String),
      }),
      receives: { Data: { packet: Packet } },
    },
  },
});

function wrap(value: number, window: number): number {
  const modulus = 2 * window;
  return ((value % modulus) + modulus) % modulus;
}

const sender = rules.sender({
  Write(node, _, { nodes, parameters }) {
    if (node.sent === parameters.chunks) return null;
    if (node.outstanding.length === parameters.window) return null;

    const packet = { seq: wrap(node.sent, parameters.window), payload: FILE[node.sent]! };
    const outstanding = [...node.outstanding, { packet, acked: false }];
    return become(
      { ...node, sent: node.sent + 1, outstanding },
      to(nodes.router, "Route", { packet }),
    );
  },

  Retransmit(node, { slot }, { nodes, parameters }) {
    const segment = node.outstanding[slot];
    if (segment === undefined || segment.acked) return null;
    // One retry budget for the connection keeps the sender from flooding a congested path.
    if (node.retransmissions === parameters.retries) return null;

    return become(
      { ...node, retransmissions: node.retransmissions + 1 },
      to(nodes.router, "Route", { packet: segment.packet }),
    );
  },

  Ack(node, { seq }) {
    const outstanding = node.outstanding.map((segment) =>
      segment.packet.seq === seq ? { ...segment, acked: true } : segment,
    );
    while (outstanding[0]?.acked) outstanding.shift();
    return become({ ...node, outstanding });
  },
});

const router = rules.router({
  Route(node, { packet }, { parameters }) {
    // Tail drop is what opens gaps in the receiver's window.
    if (node.backlog.length >= parameters.buffer) return become(node);
    return become({ backlog: [...node.backlog, packet] });
  },

  Forward({ backlog: [packet, ...backlog] }, _, { nodes }) {
    if (packet === undefined) return null;
    return become({ backlog }, to(nodes.receiver, "Data", { packet }));
  },
});

const receiver = rules.receiver({
  Data(node, { packet }, { nodes, parameters }) {
    // A duplicate is acknowledged too, since the sender may still be waiting for it.
    const ack = to(nodes.sender, "Ack", { seq: packet.seq });
    const offset = wrap(packet.seq - node.expected, parameters.window);
    if (offset >= parameters.window) return become(node, ack);

    const slots = node.slots.with(offset, packet.payload);
    const delivered = [...node.delivered];
    let expected = node.expected;
    while (slots[0] !== null) {
      delivered.push(slots.shift()!);
      slots.push(null);
      expected = wrap(expected + 1, parameters.window);
    }
    return become({ expected, slots, delivered }, ack);
  },
});

const progress = observe({
  sender: (node) => ({ sent: node.sent, confirmed: node.sent - node.outstanding.length }),
  receiver: (node, { parameters }) => ({
    text: node.delivered.join(""),
    count: node.delivered.length,
    complete: node.delivered.length === parameters.chunks,
    hasGap: node.slots.some((slot) => slot !== null),
  }),
});

export default model({
  name: "sliding-window",
  source: "Tanenbaum, Computer Networks, protocol 6",
  population: () => ({ sender: 1, router: 1, receiver: 1 }),
  initial: {
    sender: () => [become({ sent: 0, outstanding: [], retransmissions: 0 })],
    router: () => [become({ backlog: [] })],
    receiver: ({ parameters }) => [
      become({
        expected: 0,
        slots: Array.from({ length: parameters.window }, () => null),
        delivered: [],
      }),
    ],
  },
  rules: { sender, router, receiver },
  properties: {
    "delivers-a-prefix": always(progress, ({ sender, receiver }) =>
      FILE.slice(0, sender[0]!.sent).join("").startsWith(receiver[0]!.text),
    ),
    "confirmed-is-delivered": always(
      progress,
      ({ sender, receiver }) => sender[0]!.confirmed <= receiver[0]!.count,
    ),
    "transfers-the-file": sometimes(progress, ({ receiver }) => receiver[0]!.complete),
    "buffers-out-of-order": sometimes(progress, ({ receiver }) => receiver[0]!.hasGap),
  },
  scenarios: {
    tiny: { network: "queue", parameters: { chunks: 4, window: 2, buffer: 1, retries: 2 } },
    small: { network: "queue", parameters: { chunks: 7, window: 3, buffer: 2, retries: 2 } },
    full: { network: "queue", parameters: { chunks: 8, window: 3, buffer: 2, retries: 3 } },
  },
});
