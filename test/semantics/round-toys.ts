/**
 * Toy synchronous model: `speaker` nodes send numbers ("notes") in round 0, and `listener` nodes
 * log each with its sender.
 */
import {
  become,
  equal,
  int,
  list,
  NodeId,
  position,
  Schema as S,
  vocabulary,
  type Model,
  type Property,
  type Scenario,
} from "../../models/language/protocol.ts";

const Heard = S.Struct({ from: NodeId, note: int(0, 3), round: int(0, 9) });
type Heard = typeof Heard.Type;

const language = (isMarked: boolean) =>
  vocabulary({
    parameters: S.Struct({ traitors: int(0, 9), notes: int(1, 3) }),
    synchronous: true,
    roles: {
      speaker: { state: S.Struct({ spoken: S.Boolean }) },
      listener: {
        state: S.Struct({ heard: list(Heard, 6) }),
        receives: { Note: { note: isMarked ? position(int(0, "notes")) : int(0, "notes") } },
      },
    },
  });

export const { observe } = language(false);
/** Each toy receiver's log of senders and values, with entries such as `speaker1:0`. */
export const heard = observe({
  listener: ({ heard }) => heard.map(({ from, note }) => `${from}:${note}`),
});
export const hears = observe({ listener: ({ heard }) => heard.map(({ round }) => round) });

interface Calls extends Omit<Scenario, "parameters" | "perfect" | "silence" | "unused"> {
  /** The numbers that each sender of the toy model sends. */
  readonly notes: readonly (readonly number[])[];
  readonly listeners?: number;
  readonly traitors?: number;
  /** The largest number that a message of the toy model can carry. */
  readonly most?: number;
  /**
   * Whether the number in a message is part of its identity (`position`). If so, messages with
   * different numbers count as separate lies, rather than as alternative contents of one message.
   */
  readonly isMarked?: boolean;
  readonly takes?: (before: readonly Heard[], note: number, round: number) => boolean;
  /** The last round that the toy model's receivers wait for. */
  readonly until?: number;
  /** How many copies of one message a receiver logs. Default: one if there are traitors. */
  readonly copies?: number;
  readonly properties?: Readonly<Record<string, Property>>;
}

export const calls = ({
  notes,
  listeners = 1,
  traitors = 0,
  most = 1,
  isMarked = false,
  until = 1,
  copies = traitors === 0 ? Infinity : 1,
  takes = (_, __, round) => round >= 1 && round <= until,
  properties = {},
  ...scenario
}: Calls): Model => {
  const { model, rules, to } = language(isMarked);
  return model({
    name: "calls",
    source: "a meeting",
    population: () => ({ speaker: notes.length, listener: listeners }),
    traitors: "traitors",
    initial: {
      speaker: () => [become({ spoken: false })],
      listener: () => [become({ heard: [] })],
    },
    rules: {
      speaker: rules.speaker({
        Round: ({ spoken }, _, { nodes, self }) => {
          if (spoken) return null;
          const mine = notes[nodes.speaker.indexOf(self)]!;
          return become(
            { spoken: true },
            ...mine.map((note) => to(nodes.listener, "Note", { note })),
          );
        },
      }),
      listener: rules.listener({
        Note: (node, { from, note, round }) =>
          takes(node.heard, note, round) &&
          node.heard.filter((old) => equal(old, { from, note, round })).length < copies
            ? become({ heard: [...node.heard, { from, note, round }] })
            : null,
        Round: (node, { round }) => (round <= until ? become(node) : null),
      }),
    },
    properties,
    scenarios: { only: { parameters: { traitors, notes: most }, ...scenario } },
  });
};
