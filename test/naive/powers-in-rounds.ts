/** Known answers for the section "Rounds in detail" of the manual. */
import {
  always,
  alwaysPossible,
  alwaysStep,
  atQuiescence,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  leadsTo,
  noDeadlock,
  Schema as S,
  sometimes,
} from "../../models/language/protocol.ts";
import {
  countsUpTo,
  hears,
  keepsFirst,
  never,
  onlyFrom,
  type Power,
  receivers,
  says,
  spells,
  takesTurns,
  tested,
  VALUE,
  type World,
} from "./power.ts";
import { change, send, type Toy, type ToyRole, type ToyRule } from "./toy.ts";

const ANY = { inboxOrder: "any" } as const;
const FIXED = { inboxOrder: "fixed" } as const;

const against = (receiver: ToyRole, lastRound = 0) => ({
  roles: { sender: says("a"), receiver },
  traitors: { sender: 1 },
  lastRound,
});

const ticks: ToyRole = { rules: { Round: takesTurns(1) } };
const turnTakers = { roles: { sender: {}, early: ticks, late: ticks }, traitors: { sender: 1 } };
const isLateAhead = ({ early, late }: World) => late![0]!.turns > early![0]!.turns;

const TURNS: readonly Power[] = [
  {
    claim: "properties are evaluated after every turn",
    ...turnTakers,
    properties: tested(always, ({ early, late }) => early![0]!.turns === late![0]!.turns),
    status: "violated",
    failsAnyway: true,
  },
  {
    claim: "properties are not evaluated within a turn",
    ...against(
      hears(countsUpTo(2), {
        Round: (local) => (local.count > 0 ? change(local, { count: 0 }) : null),
      }),
    ),
    properties: never(({ count }) => count > 0),
    status: "holds",
    assumes: { "turn-order": false },
  },
  {
    claim: "roles take their turns in the order of their declaration",
    ...turnTakers,
    properties: tested(always, (world) => !isLateAhead(world)),
    status: "holds",
    assumes: { "turn-order": true },
  },
  {
    claim: "a witness that only the declared order of turns meets hides no failure",
    ...turnTakers,
    properties: tested(sometimes, ({ early, late }) => early![0]!.turns > late![0]!.turns),
    status: "met",
    assumes: { "turn-order": false },
  },
  {
    claim: "the end of a run does not depend on the order of turns",
    ...turnTakers,
    properties: tested(atQuiescence, (world) => !isLateAhead(world)),
    status: "holds",
    assumes: { "turn-order": false },
  },
];

/**
 * Without traitors, the last rule fires in round 1, and round 2 ends the run. The receiver notices a
 * message of the given round, and gives those of round 2 to `rule`.
 */
const lingering = (noticed: number, rule: ToyRule = () => null): Toy => ({
  roles: {
    sender: { rules: { Round: takesTurns(2) } },
    other: { receives: { Say: VALUE }, rules: { Say: () => null } },
    receiver: {
      receives: { Say: VALUE },
      rules: {
        Say: (local, event, context) => {
          if (event.round === noticed) return change(local, { count: 1 });
          return event.round === 2 ? rule(local, event, context) : null;
        },
      },
    },
  },
  traitors: { sender: 1 },
  lastRound: 3,
  properties: never(({ count }) => count === 1),
});

const ENDS: readonly Power[] = [
  {
    claim: "a traitor waits through rounds in which no rule fires",
    ...lingering(1),
    status: "violated",
  },
  {
    claim: "a traitor waits until the last round of the run without traitors",
    ...lingering(2),
    status: "violated",
  },
  {
    claim: "a traitor waits beyond the run without traitors, for a round in which a rule listens",
    ...lingering(3),
    status: "violated",
  },
  {
    claim: "a traitor gains nothing by waiting if no rule listens",
    ...lingering(4),
    status: "holds",
  },
  {
    claim: "a traitor prolongs a run by changing a state",
    ...lingering(3, keepsFirst),
    status: "violated",
  },
  {
    claim: "a traitor prolongs a run by causing a send",
    ...lingering(3, (local, _, { nodes }) =>
      change(local, {}, send(nodes["other"], "Say", { value: "a" })),
    ),
    status: "violated",
  },
  {
    claim: "a traitor prolongs a run by changing a state and changing it back",
    ...lingering(3, (local) => change(local, { last: local.last === null ? "a" : null })),
    properties: never(({ count, last }) => count === 1 && last === null),
    status: "violated",
  },
];

const hasHeard = receivers(({ count }) => count > 0);
const isDone = receivers(({ turns }) => turns === 2);
const counting = against(hears(countsUpTo(2), { Round: takesTurns(2) }));
/** A receiver gives up for good once it has counted two messages. */
const stalling = against(
  hears(countsUpTo(2), {
    Round: (local, event, context) =>
      local.count === 2 ? null : takesTurns(2)(local, event, context),
  }),
);

const ofEnds: Readonly<Record<string, typeof always>> = {
  atQuiescence,
  noDeadlock,
  eventually,
  infinitelyOften,
  eventuallyAlways,
  alwaysPossible,
};
const responds: Toy["properties"] = (observation) => ({
  tested: leadsTo(observation, ({ receiver }) => receiver![0]!.turns === 1, isDone),
});
const isFresh = receivers(({ turns }) => turns === 0);

const KINDS: readonly Power[] = [
  ...Object.entries(ofEnds).flatMap(([name, kind]): Power[] => [
    {
      claim: `${name} holds if every run ends well`,
      ...counting,
      properties: tested(kind, isDone),
      status: "holds",
    },
    {
      claim: `a repetition violates ${name}`,
      ...stalling,
      properties: tested(kind, isDone),
      status: "violated",
    },
    {
      claim: `silence violates ${name}`,
      ...counting,
      properties: tested(kind, hasHeard),
      status: "violated",
    },
    {
      claim: `a goal that is true only at the start ${name === "eventually" ? "satisfies" : "violates"} ${name}`,
      ...counting,
      properties: tested(kind, isFresh),
      status: name === "eventually" ? "holds" : "violated",
      failsAnyway: true,
    },
  ]),
  {
    claim: "leadsTo holds if every run ends well",
    ...counting,
    properties: responds,
    status: "holds",
  },
  { claim: "a repetition violates leadsTo", ...stalling, properties: responds, status: "violated" },
  {
    claim: "a repetition violates alwaysStep",
    ...counting,
    properties: (observation) => ({
      tested: alwaysStep(
        observation,
        (before, after) => after["receiver"]![1]!.count <= before["receiver"]![1]!.count + 1,
      ),
    }),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a repetition meets a witness",
    ...counting,
    properties: tested(
      sometimes,
      receivers(({ count }) => count === 2),
    ),
    status: "met",
  },
  {
    claim: "alwaysPossible may not count on a traitor's help",
    ...counting,
    properties: (observation) => ({
      tested: alwaysPossible(observation, isFresh, hasHeard),
    }),
    status: "violated",
  },
  {
    claim: "alwaysPossible holds if a traitor can only prevent the goal later",
    ...stalling,
    properties: (observation) => ({
      tested: alwaysPossible(
        observation,
        receivers(({ count }) => count < 2),
        isDone,
      ),
    }),
    status: "holds",
  },
];

/** The invariant that the only receiver never reads these messages in this order. */
const reading = (senders: Toy["roles"], ...words: string[]) => ({
  roles: { ...senders, receiver: { ...hears(spells(...words)), size: 1 } },
  traitors: { sender: senders["sender"]!.size ?? 1 },
  properties: never(({ count }) => count === words.length),
});

const traitorFirst = { sender: {}, other: says("a") };
const traitorLast = { other: says("a"), sender: {} };
const twoValues = { sender: {}, other: says("b", "a") };
const twoOthers = { sender: {}, other: { ...says("a"), size: 2 } };
const twoTraitors = { sender: { size: 2 }, other: {} };

const tags: Toy = {
  roles: {
    sender: {},
    other: {
      sends: ({ nodes }) => [
        send(nodes["receiver"], "Close"),
        send(nodes["receiver"], "Open", { isWide: true }),
      ],
    },
    receiver: {
      receives: { Open: { isWide: S.Boolean }, Close: {} },
      rules: {
        Open: onlyFrom("other", (local) => change(local, { first: local.first ?? "a" })),
        Close: onlyFrom("other", (local) => change(local, { first: local.first ?? "b" })),
      },
    },
  },
  traitors: { sender: 1 },
  properties: never(({ first }) => first === "b"),
};

/** Models that only the fixed order saves; the flag says that another order needs no traitor. */
const SAVED_BY_ORDER: readonly (readonly [string, Toy, true?])[] = [
  [
    "a traitor comes after the roles that are declared before it",
    reading(traitorLast, "sender b", "other a"),
  ],
  [
    "a traitor comes before the roles that are declared after it",
    reading(traitorFirst, "other a", "sender b"),
  ],
  [
    "a traitor does not come between a sender's messages",
    reading(twoValues, "other a", "sender a", "other b"),
  ],
  ["two traitors do not alternate", reading(twoTraitors, "sender1 a", "sender2 a", "sender1 b")],
  ["the nodes of a role are read by number", reading(twoOthers, "other2 a", "other1 a"), true],
  [
    "a loyal sender's messages are sorted by their fields",
    reading(twoValues, "other b", "other a"),
    true,
  ],
  ["a loyal sender's messages are sorted by their tags", tags, true],
];

const ORDERS: readonly Power[] = [
  ...SAVED_BY_ORDER.flatMap(([claim, toy, failsAnyway]): Power[] => [
    { claim: `by default, ${claim}`, ...toy, status: "holds", assumes: { "inbox-order": true } },
    { claim: `in the fixed order, ${claim}`, ...toy, scenario: FIXED, status: "holds" },
    {
      claim: `in any order, it is false that ${claim}`,
      ...toy,
      scenario: ANY,
      status: "violated",
      ...(failsAnyway && { failsAnyway }),
    },
  ]),
  {
    claim: "a traitor that is declared first is read first",
    ...reading(traitorFirst, "sender b", "other a"),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor that is declared last is read last",
    ...reading(traitorLast, "other a", "sender b"),
    status: "violated",
    lies: 1,
  },
  {
    claim: "in any order, a loyal node's message is read only once",
    ...reading(traitorFirst, "other a", "other a"),
    scenario: ANY,
    status: "holds",
    assumes: { "inbox-order": false },
  },
  {
    claim: "in any order, alwaysPossible may choose the order of loyal messages",
    ...reading(twoValues, "other b", "other a"),
    scenario: ANY,
    properties: (observation) => ({
      tested: alwaysPossible(
        observation,
        receivers(({ count }) => count === 0),
        receivers(({ count }) => count === 2),
      ),
    }),
    status: "holds",
  },
  {
    claim: "in any order, alwaysPossible may not count on a traitor's help",
    ...reading(twoValues, "sender a"),
    scenario: ANY,
    properties: tested((of, holds) => alwaysPossible(of, holds), hasHeard),
    status: "violated",
    failsAnyway: true,
  },
  {
    claim: "a declined message gets no second chance",
    roles: {
      ...twoValues,
      receiver: {
        receives: { Say: VALUE },
        rules: {
          Say: onlyFrom("other", (local, { value }) =>
            value === "ba"[local.count] ? change(local, { count: local.count + 1 }) : null,
          ),
        },
      },
    },
    traitors: { sender: 1 },
    lastRound: 2,
    scenario: FIXED,
    properties: never(({ count }) => count === 2),
    status: "holds",
  },
];

/** A role that forwards every `Ping`, this many times. */
const forwards = (to: string, from: string, times = 1): ToyRole => ({
  receives: { Ping: {} },
  rules: {
    Ping: onlyFrom(from, (local, _, { nodes }) =>
      change(local, {}, ...Array.from({ length: times }, () => send(nodes[to], "Ping"))),
    ),
  },
});

const collects = (Ping: ToyRule): ToyRole => ({
  receives: { Ping: {} },
  rules: { Ping: onlyFrom("relay", Ping) },
});

/** A traitor can reach the receiver only through a loyal relay. */
const relayed = (most: number, isBad: (count: number) => boolean, times = 1) => ({
  roles: {
    sender: {},
    relay: forwards("receiver", "sender", times),
    receiver: collects(countsUpTo(most)),
  },
  traitors: { sender: 1 },
  lastRound: 1,
  properties: never(({ count }) => isBad(count)),
});

const COPIES: readonly Power[] = [
  ...[2, 3, 5, 16].map((copies): Power => ({
    claim: `a traitor makes a relay send ${copies} copies, which a collector counts`,
    ...relayed(copies, (count) => count === copies),
    copies,
    status: "violated",
    lies: 1,
    ...(copies > 3 && { isRare: true }),
  })),
  {
    claim: "a traitor makes a relay send exactly three copies",
    ...relayed(6, (count) => count === 3),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor's copies pass through two relays",
    roles: {
      sender: {},
      hop: forwards("relay", "sender"),
      relay: forwards("receiver", "hop"),
      receiver: collects(countsUpTo(3)),
    },
    traitors: { sender: 1 },
    lastRound: 2,
    properties: never(({ count }) => count === 3),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a relay that doubles each message never sends an odd number",
    ...relayed(6, (count) => count % 2 === 1, 2),
    copies: 8,
    status: "holds",
    assumes: { "few-copies": false },
  },
  {
    claim: "a pass is exact if the second copy does not affect its receiver",
    ...relayed(1, (count) => count === 2),
    status: "holds",
  },
  {
    claim: "a third copy matters if other messages come between the copies",
    roles: {
      sender: {},
      relay: forwards("receiver", "sender"),
      other: {
        rules: {
          Round: (local, { round }, context) =>
            round === 0 ? change(local, {}, ...says("a", "a", "a").sends!(context)) : null,
        },
      },
      receiver: {
        receives: { Ping: {}, Say: VALUE },
        rules: {
          Ping: onlyFrom("relay", (local) => change(local, { last: "a" })),
          Say: onlyFrom("other", (local) =>
            local.last === null ? null : change(local, { last: null, count: local.count + 1 }),
          ),
        },
      },
    },
    traitors: { sender: 1 },
    lastRound: 1,
    scenario: ANY,
    properties: never(({ count }) => count === 3),
    status: "violated",
    lies: 1,
  },
];

export const POWERS_IN_ROUNDS: readonly Power[] = [
  ...TURNS,
  ...ENDS,
  ...KINDS,
  ...ORDERS,
  ...COPIES,
].map((power) => ({ ...power, only: "in rounds" }));

/** Its violation needs 20 copies, which is more than the checker distinguishes. */
export const MANY_COPIES: Toy = relayed(20, (count) => count === 20);

/** Without rounds it has infinitely many states, but three copies violate it. */
export const THREE_COPIES: Toy = relayed(3, (count) => count === 3);
