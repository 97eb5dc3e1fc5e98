/** Reference semantics of networks: inbox contents, and the messages that are deliverable next. */
import type { NetworkKind, NodeId } from "../../../models/language/protocol.ts";
import { keyOf } from "../values.ts";
import { cellOf, type Arena, type Cell, type Envelope, type Sent, type World } from "./arena.ts";
import { isBroken } from "./connections.ts";
import { isTraitor } from "./traitors.ts";

export const kindOf = ({ scenario: { network = "bag" } }: Arena, tag: string): NetworkKind =>
  typeof network === "string" ? network : (network[tag] ?? "bag");

/** Whether a message at the head of a queue is discarded if its handler is disabled. */
export const isDiscarding = (arena: Arena, tag: string): boolean =>
  kindOf(arena, tag) === "fifo" && !arena.scenario.lossy;

/** Whether the message type is delivered in order (`fifo` or `queue`). */
const isQueue = (arena: Arena, tag: string): boolean =>
  ["fifo", "queue"].includes(kindOf(arena, tag));

export const linkOf = (from: NodeId, to: NodeId): string => `${from}>${to}`;

export const envelopeOf = (
  { from, tag, payload }: Omit<Envelope, "key" | "age">,
  age = 0,
): Envelope => ({ key: keyOf([from, tag, payload, age]), from, tag, payload, age });

/** Sorts an inbox into canonical order, preserving the order within each sender's queue. */
export const arrange = (arena: Arena, inbox: readonly Envelope[]): readonly Envelope[] => {
  const rank = ({ from }: Envelope): number => arena.setting.everyone.indexOf(from);
  const isQueued = ({ tag }: Envelope): boolean => isQueue(arena, tag);
  const loose = inbox.filter((envelope) => !isQueued(envelope));
  const queued = inbox.filter(isQueued);
  return [
    ...loose.toSorted((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key))),
    ...queued.toSorted((a, b) => rank(a) - rank(b)),
  ];
};

const enter = (arena: Arena, inbox: Cell["inbox"], envelope: Envelope): Cell["inbox"] => {
  const { key, from, tag } = envelope;
  const kind = kindOf(arena, tag);
  if (kind === "set" && inbox.some((other) => other.key === key)) return inbox;
  const isOlder = (other: Envelope): boolean =>
    kind === "latest" && other.from === from && other.tag === tag;
  return arrange(arena, [...inbox.filter((other) => !isOlder(other)), envelope]);
};

/**
 * Adds messages to inboxes, except of Byzantine nodes, of peers that the sender has yet to reconnect
 * to and, if crashes reset links, of crashed nodes.
 */
export const post = (arena: Arena, world: World, from: NodeId, sends: readonly Sent[]): World => {
  if (sends.length === 0) return world;
  const cells = world.cells.map((cell, at) => {
    if (isTraitor(world, arena.nodes[at]!.self)) return cell;
    if (!cell.up && arena.scenario.resetsLinks) return cell;
    if (isBroken(world, from, arena.nodes[at]!.self)) return cell;
    const arriving = sends
      .filter(({ to }) => to === arena.nodes[at]!.self)
      .map(({ tag, payload }) => envelopeOf({ from, tag, payload }));
    if (arriving.length === 0) return cell;
    const inbox = arriving.reduce(
      (entered, envelope) => enter(arena, entered, envelope),
      cell.inbox,
    );
    return cellOf(cell.state, inbox, cell.up);
  });
  return { ...world, cells };
};

/** Lists the messages that are deliverable to a node, whether or not its rules accept them. */
export const deliverable = (arena: Arena, world: World, at: number): readonly Envelope[] =>
  nextIn(arena, world, at).filter(
    ({ from }) => !world.cut.includes(linkOf(from, arena.nodes[at]!.self)),
  );

/**
 * Lists the distinct queue heads and unordered messages in an inbox; none if the node is down, nor
 * from a peer that it has yet to reconnect to.
 */
export const nextIn = (arena: Arena, world: World, at: number): readonly Envelope[] => {
  const { inbox, up } = world.cells[at]!;
  if (!up) return [];
  const isHead = ({ key, from, tag }: Envelope, place: number): boolean => {
    const isAhead =
      isQueue(arena, tag) && !arena.scenario.lossy
        ? (other: Envelope) => other.from === from && isQueue(arena, other.tag)
        : (other: Envelope) => other.key === key;
    return inbox.findIndex(isAhead) === place;
  };
  return inbox.filter(isHead).filter(({ from }) => !isBroken(world, arena.nodes[at]!.self, from));
};

/** Returns the inbox after a delivery. In a lossy queue, overtaken messages are lost. */
export const afterDelivery = (arena: Arena, cell: Cell, envelope: Envelope): Cell["inbox"] => {
  const { from, tag } = envelope;
  if (kindOf(arena, tag) === "set") return cell.inbox;
  const place = cell.inbox.indexOf(envelope);
  const isOvertaken = (other: Envelope, at: number): boolean =>
    at < place && other.from === from && isQueue(arena, tag) && isQueue(arena, other.tag);
  return without(cell, envelope).filter((it, at) => !isOvertaken(it, at));
};

/** Removes one copy of a message from an inbox. */
export const without = ({ inbox }: Cell, envelope: Envelope): Cell["inbox"] =>
  inbox.toSpliced(inbox.indexOf(envelope), 1);

/** Duplicates a message in an inbox, placing the copy next to the original. */
export const duplicated = ({ inbox }: Cell, envelope: Envelope): Cell["inbox"] =>
  inbox.toSpliced(inbox.indexOf(envelope), 0, envelope);
