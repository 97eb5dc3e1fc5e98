/**
 * One correct node's turn in a round: enumerates every set of messages that traitors (Byzantine
 * nodes) can send to it, each with its number of lies.
 *
 * Imports nothing from `checks/` and merges no cases: the fuzz test relies on two independent
 * implementations of the same semantics.
 */
import { keyOf } from "../values.ts";
import { apply, between, type Arena, type Envelope } from "./arena.ts";
import type { Message } from "./domains.ts";

export interface Limits {
  /**
   * The Byzantine messages to try: all, only those that can matter, or only those with an effect (a
   * deliberate bug, to test the fuzzer).
   */
  readonly talk: "anything" | "useful" | "felt";
  /** The remaining number of rule calls before the reference gives up. */
  left: number;
}

export interface Turn {
  readonly at: number;
  readonly round: number;
  readonly state: object;
  /** All messages of the round; for a traitor, those that it would send if it were correct. */
  readonly inbox: readonly Envelope[];
  readonly coalition: readonly number[];
}

export interface Read {
  readonly from: number;
  readonly message: Message;
}

/** Classifies a Byzantine node's message relative to the one that a correct node would send. */
export type Talk = "silence" | "change" | "addition" | "pair" | "truth";

/** The accumulated result of a node's complete or partial turn in a round. */
interface Hearing {
  readonly state: object;
  readonly sends: readonly Envelope[];
  readonly fired: boolean;
  readonly read: readonly Read[];
}

export interface Cost {
  readonly lies: number;
  /** The number of messages read, plus expected messages that a traitor omitted. */
  readonly length: number;
}

export interface Reading extends Hearing, Cost {
  readonly talk: readonly Talk[];
}

/** Lists all outcomes of one node's turn in a round; null if the work limit is exceeded. */
export const readingsOf = (arena: Arena, turn: Turn, limits: Limits): readonly Reading[] | null => {
  const due = dueIn(arena, turn);
  let hearings: readonly Hearing[] = [startOf(turn)];
  for (const [from, sent] of due.entries()) {
    const isTraitor = turn.coalition.includes(from);
    for (const message of isTraitor ? arena.nodes[turn.at]!.menu : sent) {
      limits.left -= hearings.length;
      if (limits.left < 0) return null;
      const isWorth = { anything: true, useful: sent.includes(message), felt: false }[limits.talk];
      const hear = hearingOf(arena, turn, { from, message });
      hearings = hearings.flatMap((so) =>
        isTraitor ? freely(so, hear(so), isWorth) : [hear(so).heard],
      );
    }
  }
  return hearings.map((so) => endOf(arena, turn, so, due));
};

/** Returns the outcome of a turn in which the Byzantine nodes send exactly the given messages. */
export const readingWith = (arena: Arena, turn: Turn, forged: readonly Read[]): Reading => {
  const due = dueIn(arena, turn);
  let so = startOf(turn);
  for (const [from, sent] of due.entries()) {
    const isTraitor = turn.coalition.includes(from);
    for (const message of isTraitor ? arena.nodes[turn.at]!.menu : sent) {
      if (isTraitor && !forged.some((one) => one.from === from && one.message === message))
        continue;
      const { heard, isFelt } = hearingOf(arena, turn, { from, message })(so);
      so = isFelt || !isTraitor ? heard : { ...so, read: heard.read };
    }
  }
  return endOf(arena, turn, so, due);
};

/** Lists, per sender, the messages that the protocol prescribes for this receiver. */
const dueIn = (arena: Arena, { inbox, at }: Turn): readonly (readonly Message[])[] =>
  [...arena.nodes.keys()].map((from) => between(arena, inbox, from, at));

const startOf = ({ state }: Turn): Hearing => ({ state, sends: [], fired: false, read: [] });

interface Heard {
  readonly heard: Hearing;
  /** Whether the message changed the node's state or caused a send. */
  readonly isFelt: boolean;
}

const hearingOf = (arena: Arena, turn: Turn, said: Read): ((so: Hearing) => Heard) => {
  const { from, message } = said;
  const event = { ...message.payload, from: arena.nodes[from]!.self, round: turn.round };
  return (so) => {
    const effect = apply(arena, turn.at, so.state, message.tag, event);
    const isFelt =
      effect !== null && (effect.sends.length > 0 || keyOf(effect.state) !== keyOf(so.state));
    return { heard: { ...then(so, effect), read: [...so.read, said] }, isFelt };
  };
};

const then = (so: Hearing, effect: ReturnType<typeof apply>): Hearing =>
  effect === null
    ? so
    : { ...so, state: effect.state, sends: [...so.sends, ...effect.sends], fired: true };

/**
 * Branches on sending or omitting a Byzantine message. One without effect matters only if a correct
 * node would have sent it, since sending it then saves a lie; otherwise it can only add a lie, and
 * is pruned.
 */
const freely = (so: Hearing, { heard, isFelt }: Heard, isWorth: boolean): readonly Hearing[] => {
  if (isFelt) return [so, heard];
  return isWorth ? [so, { ...so, read: heard.read }] : [so];
};

const endOf = (
  arena: Arena,
  turn: Turn,
  so: Hearing,
  due: readonly (readonly Message[])[],
): Reading => ({
  ...then(so, apply(arena, turn.at, so.state, "Round", { round: turn.round })),
  ...costOf(turn, so.read, due),
});

const costOf = (
  { coalition }: Turn,
  read: Hearing["read"],
  due: readonly (readonly Message[])[],
): Cost & Pick<Reading, "talk"> => {
  const talk: Talk[] = [];
  let length = read.filter(({ from }) => !coalition.includes(from)).length;
  for (const from of coalition) {
    const said = read.filter((one) => one.from === from).map(({ message }) => message);
    if (said.length === 0 && due[from]!.length === 0) continue;
    const meant = [...new Set(due[from])];
    for (const slot of new Set([...said, ...meant].map(({ slot }) => slot))) {
      const [told, truth] = [said, meant].map((of) => of.filter((it) => it.slot === slot));
      const isTrue = told!.length === truth!.length && told!.every((it) => truth!.includes(it));
      if (told!.length > 1) talk.push("pair");
      if (isTrue) talk.push("truth");
      else talk.push(told!.length === 0 ? "silence" : truth!.length === 0 ? "addition" : "change");
      length += Math.max(told!.length, 1);
    }
  }
  const lies = talk.filter((kind) => kind !== "truth" && kind !== "pair").length;
  return { lies, length, talk };
};
