/** Known answers for the sections "Traitors" and "Lies" of the manual, and for signatures. */
import {
  always,
  atQuiescence,
  certificate,
  equal,
  int,
  list,
  NodeId,
  position,
  Schema as S,
  signed,
} from "../../models/language/protocol.ts";
import {
  countsUpTo,
  hears,
  keepsBoth,
  keepsFirst,
  never,
  notesSender,
  onlyFrom,
  type Power,
  receivers,
  says,
  spells,
  takesTurns,
  tested,
  VALUE,
} from "./power.ts";
import { change, send, type Toy, type ToyRole, type ToyRule, type Value } from "./toy.ts";

const twoSenders = {
  roles: { sender: { size: 3 }, receiver: hears(notesSender) },
  properties: never(({ senders }) => senders.size >= 2),
};

const COALITIONS: readonly Power[] = [
  {
    claim: "any node may be the traitor",
    roles: { sender: { size: 3 }, receiver: hears(spells("sender3 b")) },
    traitors: 1,
    properties: never(({ count }) => count === 1),
    status: "violated",
    lies: 1,
  },
  {
    claim: "there are exactly as many traitors as the parameter says",
    roles: { receiver: { size: 4 } },
    traitors: 2,
    properties: tested(always, ({ receiver }) => receiver!.length === 2),
    status: "holds",
    failsAnyway: true,
  },
  { claim: "one traitor is only one sender", ...twoSenders, traitors: 1, status: "holds" },
  {
    claim: "two traitors work together",
    ...twoSenders,
    traitors: { sender: 2 },
    status: "violated",
    lies: 2,
  },
  {
    claim: "a role without a number of traitors is loyal",
    roles: { sender: {}, other: {}, receiver: hears(onlyFrom("other", countsUpTo(1))) },
    traitors: { sender: 1 },
    properties: never(({ count }) => count === 1),
    status: "holds",
  },
  {
    claim: "each role has its own traitors",
    roles: {
      sender: { size: 2 },
      other: { size: 2 },
      receiver: hears(spells("sender2 a", "other1 b")),
    },
    traitors: { sender: 1, other: 1 },
    properties: never(({ count }) => count === 2),
    status: "violated",
    lies: 2,
  },
  {
    claim: "a property gets an empty list for a role of traitors",
    roles: { sender: {}, receiver: { size: 2 } },
    traitors: 1,
    properties: tested(always, ({ sender }) => sender!.length === 1),
    status: "violated",
    lies: 0,
  },
  {
    claim: "a property does not see a traitor's state",
    roles: {
      receiver: {
        ...hears(notesSender),
        size: 3,
        sends: ({ self }) => [send([self], "Say", { value: "a" })],
      },
    },
    traitors: 1,
    properties: tested(
      atQuiescence,
      receivers(({ senders }) => senders.size > 0),
    ),
    status: "holds",
  },
];

const Detail = S.Struct({ level: int(1, 3), path: list(S.Boolean, 2), about: S.NullOr(NodeId) });

/** One node that counts the messages for which the predicate is true, and a bystander. */
const noticing = (
  receives: ToyRole["receives"] & {},
  isOdd: (event: Parameters<ToyRule>[1]) => boolean,
) => {
  const rule: ToyRule = (local, event) => (isOdd(event) ? change(local, { count: 1 }) : null);
  const rules = Object.fromEntries(Object.keys(receives).map((tag) => [tag, rule]));
  return {
    roles: { sender: {}, other: {}, receiver: { receives, rules } },
    traitors: { sender: 1 },
    properties: never(({ count }) => count === 1),
  };
};

/** The sender is the traitor, and these are the values that it would send if it were loyal. */
const instead = (values: readonly Value[], receiver: ToyRole) => ({
  roles: { sender: says(...values), receiver },
  traitors: { sender: 1 },
});

const MESSAGES: readonly Power[] = [
  {
    claim: "a traitor sends any value of a schema",
    ...noticing({ Report: { detail: Detail } }, ({ detail }) =>
      equal(detail, { level: 3, path: [true, false], about: "other" }),
    ),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor sends no value outside the schema",
    ...noticing({ Report: { level: int(1, 3) } }, ({ level }) => level === 0 || level === 4),
    status: "holds",
  },
  {
    claim: "a traitor cannot impersonate another node",
    ...noticing({ Say: VALUE }, ({ from }) => from !== "sender"),
    status: "holds",
  },
  {
    claim: "a traitor repeats a true message",
    ...instead(
      ["a"],
      hears((local, event, context) =>
        event.value === "a" ? countsUpTo(2)(local, event, context) : null,
      ),
    ),
    properties: never(({ count }) => count === 2),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor repeats itself more often than there are nodes or messages",
    ...instead([], hears(countsUpTo(9))),
    properties: never(({ count }) => count === 9),
    status: "violated",
    isRare: true,
  },
  {
    claim: "many copies at one position are one lie",
    only: "in rounds",
    ...instead(["a"], hears(countsUpTo(4))),
    properties: never(({ count }) => count === 4),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a copy too few is a lie",
    only: "in rounds",
    ...instead(["a", "a"], hears(countsUpTo(2))),
    properties: tested(
      atQuiescence,
      receivers(({ count }) => count !== 1),
    ),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a repetition is no lie if a loyal node would repeat itself",
    ...instead(["a", "a"], hears(countsUpTo(2))),
    properties: never(({ count }) => count === 2),
    status: "violated",
    lies: 0,
    failsAnyway: true,
  },
  {
    claim: "repetition is harmless if each sender counts once",
    ...instead(["a"], hears(notesSender)),
    properties: never(({ senders }) => senders.size > 1),
    status: "holds",
  },
  {
    claim: "a traitor sends values against the order of their declaration",
    ...instead([], hears(keepsBoth)),
    properties: never(({ first, last }) => first === "b" && last === "a"),
    status: "violated",
  },
  {
    claim: "a traitor returns to a message after another",
    ...instead([], hears(spells("sender a", "sender b", "sender a"))),
    properties: never(({ count }) => count === 3),
    status: "violated",
  },
  {
    claim: "a traitor sends tags against the order of their declaration",
    ...instead([], {
      size: 2,
      receives: { Open: {}, Close: {} },
      rules: {
        Open: (local) => change(local, { first: local.first ?? "a", last: "a" }),
        Close: (local) => change(local, { first: local.first ?? "b", last: "b" }),
      },
    }),
    properties: never(({ first, last }) => first === "b" && last === "a"),
    status: "violated",
    lies: 2,
  },
  {
    claim: "a traitor tells different nodes different things",
    ...instead(["a"], hears(keepsFirst)),
    properties: tested(always, ({ receiver }) => {
      const [one, other] = receiver!.map(({ first }) => first);
      return one === null || other === null || one === other;
    }),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor stays silent, which is a lie only in rounds",
    ...instead(["a"], hears(keepsFirst)),
    properties: tested(atQuiescence, ({ receiver }) =>
      receiver!.some(({ first }) => first !== null),
    ),
    status: "violated",
    lies: [2, 0],
  },
  {
    claim: "a traitor is silent to only one node",
    ...instead(["a"], hears(countsUpTo(1))),
    properties: tested(atQuiescence, ({ receiver }) => receiver![0]!.count === receiver![1]!.count),
    status: "violated",
    lies: [1, 0],
  },
  {
    claim: "a traitor's message arrives in an unexpected round",
    only: "in rounds",
    ...instead(
      ["a"],
      hears((local, { round }) => (round === 2 ? change(local, { count: 1 }) : null), {
        Round: takesTurns(3),
      }),
    ),
    lastRound: 3,
    properties: never(({ count }) => count === 1),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor's message arrives between two others",
    only: "without rounds",
    roles: {
      sender: {},
      other: says("a", "b"),
      receiver: { ...hears(spells("other b", "sender a", "other a")), size: 1 },
    },
    traitors: { sender: 1 },
    properties: never(({ count }) => count === 3),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a partition blocks a traitor's messages",
    only: "without rounds",
    ...instead([], hears(countsUpTo(1))),
    scenario: { apart: ["sender"] },
    properties: never(({ count }) => count === 1),
    status: "holds",
  },
];

/** A loyal sender reports on slots 1, 2 and 3. The receiver counts the given order of slots. */
const slots = (order: readonly number[], more: Partial<Toy> = {}): Toy => ({
  roles: {
    sender: {
      sends: ({ nodes }) => [1, 2, 3].map((slot) => send(nodes["receiver"], "Report", { slot })),
    },
    other: {},
    receiver: {
      receives: { Report: { slot: position(int(1, 3)) } },
      rules: {
        Report: (local, { slot }) => {
          if (local.count >= order.length) return null;
          return change(local, { count: slot === order[local.count] ? local.count + 1 : 9 });
        },
      },
    },
  },
  traitors: { sender: 1 },
  properties: never(({ count }) => count === order.length),
  ...more,
});

const violatedInRounds = { only: "in rounds", status: "violated" } as const;

const REORDERINGS: readonly Power[] = [
  {
    claim: "to move one message past two is one lie",
    ...slots([3, 1, 2]),
    ...violatedInRounds,
    lies: 1,
  },
  {
    claim: "to reverse three messages is two lies",
    ...slots([3, 2, 1]),
    ...violatedInRounds,
    lies: 2,
  },
  {
    claim: "a repeated position is one lie, wherever its copies are",
    ...slots([3, 1, 2, 3]),
    ...violatedInRounds,
    lies: 1,
    isRare: true,
  },
  {
    claim: "no order is a lie if the inbox has any order",
    ...slots([3, 2, 1], { scenario: { inboxOrder: "any" } }),
    ...violatedInRounds,
    lies: 0,
    failsAnyway: true,
  },
];

/** Each receiver has a perfect failure detector, which watches this node. */
const watching = (watched: string, Say: ToyRule = () => null) => ({
  only: "without rounds" as const,
  roles: {
    sender: {},
    other: {},
    receiver: {
      timers: { Dead: { peer: NodeId } },
      receives: { Say: VALUE },
      rules: {
        Say,
        Dead: (local, { peer }) =>
          peer === watched && local.count === 0 ? change(local, { count: 1 }) : null,
      },
    } satisfies ToyRole,
  },
  traitors: { sender: 1 },
  scenario: { perfect: ["Dead"] },
});

const DETECTORS: readonly Power[] = [
  {
    claim: "a traitor plays dead, and then speaks",
    ...watching("sender", (local) => (local.count === 1 ? change(local, { count: 2 }) : null)),
    properties: never(({ count }) => count === 2),
    status: "violated",
  },
  {
    claim: "a silent traitor may never be reported dead",
    ...watching("sender"),
    properties: tested(
      atQuiescence,
      receivers(({ count }) => count === 1),
    ),
    status: "violated",
    failsAnyway: true,
  },
  {
    claim: "a traitor cannot have a loyal node reported dead",
    ...watching("other"),
    properties: never(({ count }) => count === 1),
    status: "holds",
  },
];

const Vote = signed(VALUE);
const Commit = signed(VALUE);

/** `other` signs `a` for the traitors. The receiver notices the messages that the predicate picks. */
const signing = (isOdd: Parameters<typeof noticing>[1], traitors = 1): Toy => {
  const shown = {
    Vote: { vote: Vote },
    Commit: { commit: Commit },
    Proof: { proof: certificate(Vote) },
  };
  const { roles, properties } = noticing(shown, isOdd);
  return {
    roles: {
      sender: { size: traitors, receives: { Vote: { vote: Vote } }, rules: { Vote: () => null } },
      other: {
        sends: ({ nodes, self }) => [
          send(nodes["sender"], "Vote", { vote: { value: "a", by: self } }),
        ],
      },
      receiver: { ...roles.receiver, rules: { ...roles.receiver.rules, Round: takesTurns(2) } },
    },
    traitors: { sender: traitors },
    lastRound: 2,
    properties,
  };
};

const SIGNED_A = { value: "a", by: "other" };

const SIGNATURES: readonly Power[] = [
  {
    claim: "a traitor cannot forge a loyal node's signature",
    ...signing(({ vote }) => equal(vote, { value: "b", by: "other" })),
    status: "holds",
  },
  {
    claim: "a signature of one kind does not pass for another",
    ...signing(({ commit }) => equal(commit, SIGNED_A)),
    status: "holds",
  },
  {
    claim: "a traitor forwards a signature that it has received",
    ...signing(({ vote, round }) => equal(vote, SIGNED_A) && round !== 2),
    status: "violated",
    lies: 1,
  },
  {
    claim: "a traitor cannot forward a signature in the round in which it is sent",
    only: "in rounds",
    ...signing(({ vote, round }) => equal(vote, SIGNED_A) && round === 0),
    status: "holds",
  },
  {
    claim: "traitors sign for each other, and combine signatures",
    ...signing(
      ({ proof }) => equal(proof, { value: "a", by: new Set(["sender1", "sender2", "other"]) }),
      2,
    ),
    status: "violated",
    lies: 1,
  },
];

export const POWERS_OF_TRAITORS = [
  ...COALITIONS,
  ...MESSAGES,
  ...REORDERINGS,
  ...DETECTORS,
  ...SIGNATURES,
];
