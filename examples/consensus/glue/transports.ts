/** The kinds of links that the cores of `impl` need, on top of `node.send`. */
import type { ConsensusNode } from "strategos/sim";

interface Endpoint {
  readonly peers: readonly string[];
  readonly link: (peer: string, up: boolean) => void;
  readonly receive: (from: string, message: object) => void;
}

interface Transport {
  readonly send: (to: string, message: object) => void;
  readonly receive: (from: string, message: object) => void;
}

/** Links that are always up, and hide no fault of the network. */
export function datagrams(node: ConsensusNode, { peers, link, receive }: Endpoint): Transport {
  for (const peer of peers) link(peer, true);
  return { send: node.send, receive };
}

interface Segment {
  readonly kind: string;
  readonly connection: number;
  readonly sequence: number;
}

/**
 * Connections as in TCP: each delivers a prefix of its messages. After a gap or a restart, a node
 * opens a connection with a higher number, and its peer follows.
 */
export function connections(node: ConsensusNode, { peers, link, receive }: Endpoint): Transport {
  const states = new Map<string, { connection: number; sent: number; received: number }>();

  const send = (to: string, message: object): void => {
    const state = states.get(to)!;
    node.send(to, { ...message, connection: state.connection, sequence: state.sent++ });
  };

  const open = (peer: string, connection: number): void => {
    node.storage.set(`connection ${peer}`, connection);
    if (states.has(peer)) link(peer, false);
    states.set(peer, { connection, sent: 0, received: 0 });
    send(peer, { kind: "connect" });
    link(peer, true);
  };

  for (const peer of peers) open(peer, (node.storage.get<number>(`connection ${peer}`) ?? 0) + 1);
  return {
    send,
    receive: (from, segment) => {
      const { connection, sequence, ...message } = segment as Segment;
      if (connection > states.get(from)!.connection) open(from, connection);

      const state = states.get(from)!;
      if (connection < state.connection) send(from, { kind: "connect" });
      else if (sequence !== state.received++) open(from, connection + 1);
      else if (message.kind !== "connect") receive(from, message);
    },
  };
}
