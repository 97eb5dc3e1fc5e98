/**
 * One correct node's step in a synchronous round: enumerates every set of messages that Byzantine
 * nodes can send to it, each with its number of lies (deviations from the protocol). Imports
 * nothing from `checks/` and merges no cases: the fuzz test relies on two independent
 * implementations of the same semantics.
 */
import { keyOf } from "../values.ts";
import { apply, between, type Arena, type Envelope } from "./arena.ts";
import type { Message } from "./domains.ts";

export interface Limits {
  /**
   * The Byzantine messages to try: all, only those that can change the result, or only those that
   * affect the receiver (a deliberate bug, to test the fuzzer).
   */
  readonly talk: "anything" | "useful" | "felt";
  /** The remaining number of rule calls before the reference explorer gives up. */
  left: number;
}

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

/** Classifies a Byzantine node's message relative to the one that a correct node would send. */
export type MessageKind = "silence" | "change" | "addition" | "pair" | "truth";

/** The effects so far of the messages that one node has handled in a synchronous round. */
interface PartialTurn {
  readonly state: object;
  readonly sends: readonly Envelope[];
  readonly fired: boolean;
  readonly read: readonly Read[];
}

export interface Cost {
  readonly lies: number;
  /** The number of messages received, plus expected messages that a Byzantine node omitted. */
  readonly length: number;
}

export interface Reading extends PartialTurn, Cost {
  readonly talk: readonly MessageKind[];
}

/** Lists all results of one node's step in a synchronous round; null if over the work limit. */
export const readingsOf = (arena: Arena, turn: Turn, limits: Limits): readonly Reading[] | null => {
  const prescribed = prescribedIn(arena, turn);
  let partials: readonly PartialTurn[] = [startOf(turn)];
  for (const [from, sent] of prescribed.entries()) {
    const isTraitor = turn.coalition.includes(from);
    for (const message of isTraitor ? arena.nodes[turn.at]!.menu : sent) {
      limits.left -= partials.length;
      if (limits.left < 0) return null;
      const isWorth = { anything: true, useful: sent.includes(message), felt: false }[limits.talk];
      const hear = deliveryOf(arena, turn, { from, message });
      partials = partials.flatMap((partial) =>
        isTraitor ? sentOrOmitted(partial, hear(partial), isWorth) : [hear(partial).heard],
      );
    }
  }
  return partials.map((partial) => endOf(arena, turn, partial, prescribed));
};

/** Runs one node's step in a round in which Byzantine nodes send it exactly the given messages. */
export const readingWith = (arena: Arena, turn: Turn, forged: readonly Read[]): Reading => {
  const prescribed = prescribedIn(arena, turn);
  let partial = startOf(turn);
  for (const [from, sent] of prescribed.entries()) {
    const isTraitor = turn.coalition.includes(from);
    for (const message of isTraitor ? arena.nodes[turn.at]!.menu : sent) {
      if (isTraitor && !forged.some((one) => one.from === from && one.message === message))
        continue;
      const { heard, hasEffect } = deliveryOf(arena, turn, { from, message })(partial);
      partial = hasEffect || !isTraitor ? heard : { ...partial, read: heard.read };
    }
  }
  return endOf(arena, turn, partial, prescribed);
};

/** Lists, per sender, the messages that the protocol prescribes for this receiver. */
const prescribedIn = (arena: Arena, { inbox, at }: Turn): readonly (readonly Message[])[] =>
  [...arena.nodes.keys()].map((from) => between(arena, inbox, from, at));

const startOf = ({ state }: Turn): PartialTurn => ({ state, sends: [], fired: false, read: [] });

interface Heard {
  readonly heard: PartialTurn;
  /** Whether the message changed the node's state or caused a send. */
  readonly hasEffect: boolean;
}

const deliveryOf = (arena: Arena, turn: Turn, said: Read): ((partial: PartialTurn) => Heard) => {
  const { from, message } = said;
  const event = { ...message.payload, from: arena.nodes[from]!.self, round: turn.round };
  return (partial) => {
    const effect = apply(arena, turn.at, partial.state, message.tag, event);
    const hasEffect =
      effect !== null && (effect.sends.length > 0 || keyOf(effect.state) !== keyOf(partial.state));
    return { heard: { ...then(partial, effect), read: [...partial.read, said] }, hasEffect };
  };
};

const then = (partial: PartialTurn, effect: ReturnType<typeof apply>): PartialTurn =>
  effect === null
    ? partial
    : { ...partial, state: effect.state, sends: [...partial.sends, ...effect.sends], fired: true };

/**
 * Branches on sending or omitting a Byzantine message. One without effect matters only if a correct
 * node would have sent it, since omitting it then counts as a deviation from the protocol;
 * otherwise it can only add a deviation, and is pruned.
 */
const sentOrOmitted = (
  partial: PartialTurn,
  { heard, hasEffect }: Heard,
  isWorth: boolean,
): readonly PartialTurn[] => {
  if (hasEffect) return [partial, heard];
  return isWorth ? [partial, { ...partial, read: heard.read }] : [partial];
};

const endOf = (
  arena: Arena,
  turn: Turn,
  partial: PartialTurn,
  prescribed: readonly (readonly Message[])[],
): Reading => ({
  ...then(partial, apply(arena, turn.at, partial.state, "Round", { round: turn.round })),
  ...costOf(turn, partial.read, prescribed),
});

const costOf = (
  { coalition }: Turn,
  read: PartialTurn["read"],
  prescribed: readonly (readonly Message[])[],
): Cost & Pick<Reading, "talk"> => {
  const talk: MessageKind[] = [];
  let length = read.filter(({ from }) => !coalition.includes(from)).length;
  for (const from of coalition) {
    const said = read.filter((one) => one.from === from).map(({ message }) => message);
    if (said.length === 0 && prescribed[from]!.length === 0) continue;
    const meant = [...new Set(prescribed[from])];
    for (const slot of new Set([...said, ...meant].map(({ slot }) => slot))) {
      const [actual, truth] = [said, meant].map((of) => of.filter((it) => it.slot === slot));
      const isTrue = actual!.length === truth!.length && actual!.every((it) => truth!.includes(it));
      if (actual!.length > 1) talk.push("pair");
      if (isTrue) talk.push("truth");
      else
        talk.push(actual!.length === 0 ? "silence" : truth!.length === 0 ? "addition" : "change");
      length += Math.max(actual!.length, 1);
    }
  }
  const lies = talk.filter((kind) => kind !== "truth" && kind !== "pair").length;
  return { lies, length, talk };
};
