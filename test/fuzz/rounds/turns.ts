/**
 * One correct node's step in a synchronous round: tries every sequence of messages that Byzantine
 * nodes can send to it, and keeps the cheapest for each result. Imports nothing from `checks/`: the
 * fuzz test relies on two independent implementations of the same semantics.
 */
import { keyOf } from "../values.ts";
import { apply, between, type Arena, type Envelope } from "./arena.ts";
import type { Message } from "./domains.ts";
import { costOf, isCheaper, kindsIn, mayBeTrue, type Cost, type MessageKind } from "./lies.ts";

export interface Limits {
  /**
   * The Byzantine messages to try: all, or only those that can change the result. The rest are
   * deliberate bugs, to test the fuzzer: only messages that affect the receiver, each message only
   * once, and only in the order of declaration.
   */
  readonly talk: "anything" | "useful" | "felt" | "once" | "sorted";
  /** The remaining number of rule calls before the reference explorer gives up. */
  left: number;
  /** Set once `MAX_COPIES` has excluded a sequence. */
  isCut?: true;
}

/** A node that forwards every message could send any number of copies, so these are bounded. */
const MAX_COPIES = 3;

export interface Turn {
  readonly at: number;
  readonly round: number;
  readonly state: object;
  /** All messages of the round; for a Byzantine node, those it would send if it were correct. */
  readonly inbox: readonly Envelope[];
  readonly coalition: readonly number[];
}

export interface Read {
  readonly from: number;
  readonly message: Message;
}

/** The effects and the cost of a node's step in a synchronous round, or of its first part. */
export interface Reading extends Cost {
  readonly state: object;
  readonly sends: readonly Envelope[];
  readonly fired: boolean;
  readonly read: readonly Read[];
  readonly talk: readonly MessageKind[];
}

/** A node that reads the messages of one sender. `meant` has those that the protocol prescribes. */
interface Link {
  readonly arena: Arena;
  readonly turn: Turn;
  readonly from: number;
  readonly meant: readonly Message[];
}

/** Lists all results of one node's step in a synchronous round; null if over the work limit. */
export const readingsOf = (arena: Arena, turn: Turn, limits: Limits): readonly Reading[] | null => {
  let readings: readonly Reading[] = [startOf(turn)];
  for (const link of linksOf(arena, turn)) {
    if (turn.coalition.includes(link.from))
      readings = cheapest(readings.flatMap((reading) => sequencesAfter(reading, link, limits)));
    else {
      limits.left -= readings.length * link.meant.length;
      readings = readings.map((reading) => readAll(reading, link, link.meant));
    }
    if (limits.left < 0) return null;
  }
  return cheapest(readings.map((reading) => endOf(arena, turn, reading)));
};

/** Runs one node's step in a round in which Byzantine nodes send it exactly the given messages. */
export const readingWith = (arena: Arena, turn: Turn, forged: readonly Read[]): Reading => {
  let reading = startOf(turn);
  for (const link of linksOf(arena, turn)) {
    const isTraitor = turn.coalition.includes(link.from);
    reading = readAll(reading, link, isTraitor ? sentBy(link, forged) : link.meant);
  }
  return endOf(arena, turn, reading);
};

const linksOf = (arena: Arena, turn: Turn): readonly Link[] =>
  arena.nodes.map((_, from) => ({
    arena,
    turn,
    from,
    meant: between(arena, turn.inbox, from, turn.at),
  }));

const startOf = ({ state }: Turn): Reading => ({
  state,
  sends: [],
  fired: false,
  read: [],
  talk: [],
  lies: 0,
  length: 0,
});

const endOf = (arena: Arena, { at, round }: Turn, reading: Reading): Reading =>
  then(reading, apply(arena, at, reading.state, "Round", { round }));

const then = (reading: Reading, effect: ReturnType<typeof apply>): Reading =>
  effect === null
    ? reading
    : { ...reading, state: effect.state, sends: [...reading.sends, ...effect.sends], fired: true };

const sentBy = ({ from }: Link, reads: readonly Read[]): readonly Message[] =>
  reads.filter((read) => read.from === from).map(({ message }) => message);

/** Reads one message. That of a traitor has an effect only if it changes the state or sends. */
const hear = (reading: Reading, { arena, turn, from }: Link, message: Message) => {
  const event = { ...message.payload, from: arena.nodes[from]!.self, round: turn.round };
  const effect = apply(arena, turn.at, reading.state, message.tag, event);
  const hasEffect =
    effect !== null && (effect.sends.length > 0 || keyOf(effect.state) !== keyOf(reading.state));
  const counted = hasEffect || !turn.coalition.includes(from) ? effect : null;
  const heard = { ...then(reading, counted), read: [...reading.read, { from, message }] };
  return { heard, hasEffect };
};

/** Adds the cost of a sender's messages, once all have been read. */
const charged = (reading: Reading, link: Link): Reading => {
  const { arena, turn, from, meant } = link;
  if (!turn.coalition.includes(from)) return { ...reading, length: reading.length + meant.length };
  const said = sentBy(link, reading.read);
  const { lies, length } = costOf(said, meant);
  return {
    ...reading,
    lies: reading.lies + lies,
    length: reading.length + length,
    talk: [...reading.talk, ...kindsIn(said, meant, arena.nodes[turn.at]!.menu)],
  };
};

const readAll = (start: Reading, link: Link, messages: readonly Message[]): Reading =>
  charged(
    messages.reduce((reading, message) => hear(reading, link, message).heard, start),
    link,
  );

const keyOfSend = ({ to, message }: Envelope): string => `${to} ${message.key}`;

/** Identifies all of a reading that the rest of a run can depend on. */
const resultOf = ({ state, sends, fired }: Reading): string =>
  [keyOf(state), fired, ...sends.map(keyOfSend).toSorted()].join("|");

const cheapest = (readings: readonly Reading[]): readonly Reading[] => {
  if (readings.length === 1) return readings;
  const best = new Map<string, Reading>();
  for (const reading of readings) {
    const result = resultOf(reading);
    if (isCheaper(reading, best.get(result))) best.set(result, reading);
  }
  return [...best.values()];
};

/**
 * Tries a traitor's sequences, the shortest first. It merges two that have the same result, the same
 * false positions, and the same messages at the other positions, since any continuation gives both
 * the same lies. The list is incomplete if the work runs out.
 */
const sequencesAfter = (start: Reading, link: Link, limits: Limits): readonly Reading[] => {
  const { menu } = link.arena.nodes[link.turn.at]!;
  const found = new Map([["", start]]);
  for (const reading of found.values()) {
    limits.left -= menu.length;
    if (limits.left < 0) break;

    for (const message of menu) {
      const { heard, hasEffect } = hear(reading, link, message);
      const said = sentBy(link, heard.read);
      if (!isTried(said, hasEffect, link, limits.talk)) continue;
      if (hasTooManyCopies(heard.sends, reading.sends.length)) {
        limits.isCut = true;
        continue;
      }

      const open = said.filter(({ slot }) => mayBeTrue(said, link.meant, slot));
      const wrong = new Set(said.filter((lie) => !open.includes(lie)).map(({ slot }) => slot));
      const key = [resultOf(heard), keyOf(wrong), ...open.map(({ key }) => key)].join("\n");
      if (!found.has(key)) found.set(key, heard);
    }
  }
  return [...found.values()].map((reading) => charged(reading, link));
};

/** Whether one of the sends from this index on exceeds the bound. */
const hasTooManyCopies = (sends: readonly Envelope[], first: number): boolean =>
  sends
    .slice(first)
    .some(
      ({ to, message }) =>
        sends.filter((other) => other.to === to && other.message === message).length > MAX_COPIES,
    );

/**
 * Whether to try the last message of a sequence. One without effect matters only if a correct node
 * would have sent it, since omitting it is then a lie; otherwise it can only add to the cost.
 */
const isTried = (
  said: readonly Message[],
  hasEffect: boolean,
  { arena, turn, meant }: Link,
  talk: Limits["talk"],
): boolean => {
  const [earlier, last] = [said.slice(0, -1), said.at(-1)!];
  const { menu } = arena.nodes[turn.at]!;
  if (talk === "anything") return true;
  if (talk === "felt") return hasEffect;
  const isDue = mayBeTrue(said, meant, last.slot);
  if (talk === "once" && earlier.includes(last)) return isDue;
  if (talk === "sorted" && earlier.some((previous) => menu.indexOf(previous) > menu.indexOf(last)))
    return false;
  return hasEffect || isDue;
};
