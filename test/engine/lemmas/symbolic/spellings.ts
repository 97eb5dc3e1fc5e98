/**
 * Ways of storing and reading votes, each of which an interpreter or an abstraction may get wrong. A
 * collector stores the votes of two voters, and computes a number from them.
 */
import { match } from "ts-pattern";
import {
  add,
  always,
  atLeast,
  atLeastVoters,
  become,
  certificate,
  contentsOf,
  dropVotes,
  empty,
  equal,
  hasVoted,
  highest,
  int,
  mixedCertificate,
  type Model,
  NodeId,
  oneOf,
  put,
  remove,
  Schema as S,
  signed,
  vocabulary,
} from "../../../../models/language/protocol.ts";
import type { Any } from "../../../laws/table-models.ts";

const Vote = signed({ view: int(0, 1), value: int(0, 2) });
const Mixed = mixedCertificate(Vote, "quorum");
const RESULTS = [0, 1, 2, 3, 4, 5];

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(0, 1), quorum: int(2, 2) }),
  roles: {
    voter: {
      ordered: "they vote differently",
      state: S.Struct({ view: int(0, 2) }),
      timers: { Cast: {} },
      receives: { Echo: { vote: Vote }, Copy: { votes: Mixed } },
    },
    collector: {
      state: S.Struct({
        view: int(0, 1),
        votes: S.ReadonlySet(Vote),
        spare: S.ReadonlySet(Vote),
        ids: S.ReadonlySet(NodeId),
        latest: S.ReadonlyMap({ key: NodeId, value: int(0, 2) }),
        kept: S.NullOr(Mixed),
        locked: S.NullOr(certificate(Vote, "quorum")),
        result: S.NullOr(int(0, 5)),
      }),
      durable: ["votes", "result"],
      timers: { Read: {} },
      receives: { Vote: { vote: Vote }, Shown: { votes: Mixed } },
    },
  },
});

export interface Spelling {
  /** Returns the changed fields, or null. By default, a voter's first vote is stored. */
  readonly store?: (node: Any, vote: Any, context: Any) => Any;
  /** Returns the result, or null. It is asked once the collector has two votes. */
  readonly read?: (node: Any, context: Any) => Any;
  /** Returns the changed fields for a certificate that a traitor shows. */
  readonly shown?: (votes: Any, node: Any) => Any;
  /** The whole rule that reads. */
  readonly rule?: (node: Any, event: Any, context: Any) => Any;
  /** What the properties see in place of the result. */
  readonly seen?: (node: Any) => Any;
  readonly restarts?: true;
  /** Set if some run without a traitor makes the model invalid. */
  readonly isInvalid?: true;
}

const storeFirst = ({ votes }: Any, vote: Any) =>
  hasVoted(votes, vote.by) ? null : { votes: add(votes, vote) };
const storeAll = ({ votes }: Any, vote: Any) =>
  votes.size > 2 ? null : { votes: add(votes, vote) };
const valuesOf = (votes: Any): number[] => [...votes].map(({ value }: Any) => value);
const sumOf = (votes: Any): number => valuesOf(votes).reduce((sum, value) => sum + value, 0);
const resultOf = ({ result }: Any) => result;

/** The first voter votes for 1 and then 0, and the second for 2 and then 1. */
export const spelledModel = ({
  store = storeFirst,
  read,
  shown,
  rule,
  seen = resultOf,
  restarts,
}: Spelling): Model =>
  model({
    name: "spelled",
    population: () => ({ voter: 2, collector: 1 }),
    traitors: { voter: "traitors" },
    countsInCertificates: true,
    initial: {
      voter: () => [become({ view: 0 })],
      collector: () => [
        become({
          view: 0,
          votes: empty,
          spare: empty,
          ids: empty,
          latest: new Map(),
          kept: null,
          locked: null,
          result: null,
        }),
      ],
    },
    rules: {
      voter: rules.voter({
        Cast: ({ view }, _, { self, nodes }) => {
          const vote = { view, value: nodes.voter.indexOf(self) + 1 - view, by: self };
          return view > 1
            ? null
            : become(
                { view: view + 1 },
                to(nodes.collector, "Vote", { vote }),
                to(nodes.voter, "Echo", { vote }),
              );
        },
        Echo: () => null,
        Copy: () => null,
      }),
      collector: rules.collector({
        Vote: (node, { vote }, context) => {
          const changes = node.result === null ? store(node, vote, context) : null;
          return changes === null ? null : become({ ...node, ...changes });
        },
        Shown: (node, { votes }) => {
          const changes = shown === undefined || node.result !== null ? null : shown(votes, node);
          return changes === null ? null : become({ ...node, ...changes });
        },
        Read: (node, event, context) => {
          if (node.result !== null) return null;
          if (rule !== undefined) return rule(node, event, context);
          const result =
            read === undefined || (shown === undefined && node.votes.size < 2)
              ? null
              : read(node, context);
          return result === null ? null : become({ ...node, result });
        },
      }),
    },
    properties: Object.fromEntries(
      RESULTS.map((result) => [
        `never-${result}`,
        always(observe({ collector: seen }), ({ collector }) => collector[0] !== result),
      ]),
    ),
    scenarios: Object.fromEntries(
      [0, 1].map((traitors) => [
        traitors === 0 ? "loyal" : "traitor",
        {
          parameters: { traitors, quorum: 2 },
          ...(restarts && { faults: { crash: { collector: 1 }, restart: 1 } }),
        },
      ]),
    ),
  });

const OF_READS: Record<string, Spelling["read"]> = {
  "the first member of a set": ({ votes }) => [...votes][0].value,
  "the first member, by destructuring": ({ votes: [first, second] }) =>
    first.value + 3 * second.view,
  "the first member, twice": ({ votes }) => [...votes][0].value + [...votes].at(0).value,
  "the last member": ({ votes }) => [...votes].at(-1).value,
  "a member that is found": ({ votes }) => [...votes].find(({ view }) => view === 1)?.value ?? 5,
  "the last member that is found": ({ votes }) =>
    [...votes].findLast(({ value }) => value > 0)?.view ?? 5,
  "the index of a member": ({ votes }) => [...votes].findIndex(({ value }) => value === 2) + 1,
  "a sum": ({ votes }) => sumOf(votes),
  "a fold that depends on the order": ({ votes }) =>
    valuesOf(votes).reduce((text, value) => (2 * text + value) % 6),
  "a loop that breaks": ({ votes }) => {
    let sum = 0;
    for (const { value, view } of votes) {
      if (view === 1) break;
      if (value === 1) continue;
      sum += value;
    }
    return sum;
  },
  "a loop that returns": ({ votes }) => {
    for (const vote of votes) if (vote.value !== 1) return vote.value + vote.view;
    return 5;
  },
  "a loop over indices": ({ votes }) => {
    const values = valuesOf(votes);
    let rises = 0;
    for (let at = 1; at < values.length; at++) if (values[at]! > values[at - 1]!) rises++;
    return rises;
  },
  "a tally in a map": ({ votes }) => {
    const counts = new Map<number, number>();
    for (const { value } of votes) counts.set(value, (counts.get(value) ?? 0) + 1);
    return Math.max(...counts.values()) + counts.size * 2 - 2;
  },
  "a tally in a record": ({ votes }) => {
    const counts: Any = {};
    for (const { view } of votes) counts[view] = (counts[view] ?? 0) + 1;
    return Object.keys(counts).length + (counts[0] ?? 0);
  },
  "a list that is pushed to": ({ votes }) => {
    const high: number[] = [];
    for (const { value } of votes) if (value > 0) high.push(value);
    return high.length + (high[0] ?? 0);
  },
  "an alias of a record that changes": ({ votes }) => {
    const one = { sum: 0 };
    const other =
      votes.size > 1 && hasVoted(votes, [...votes][0].by, { view: 1 }) ? one : { sum: 0 };
    other.sum = 2;
    return one.sum + other.sum;
  },
  "a sorted list": ({ votes }) => [...votes].toSorted((a, b) => b.view - a.view)[0].value,
  // oxlint-disable-next-line no-array-sort -- Sorting in place is the spelling.
  "a sorted list of numbers": ({ votes }) => valuesOf(votes).sort((a, b) => a - b)[1],
  "a slice": ({ votes }) => sumOf([...votes].slice(1)),
  "a reversed list": ({ votes }) => valuesOf(votes).toReversed()[0],
  "a set of values": ({ votes }) =>
    new Set(valuesOf(votes)).size + new Set([...votes].map(({ view }) => ({ view }))).size,
  "the extremes": ({ votes }) => Math.max(...valuesOf(votes)) * 2 - Math.min(...valuesOf(votes)),
  "the highest report": ({ votes }) =>
    highest(
      votes,
      (vote: Any) => vote,
      ({ view }: Any) => view,
    ).value,
  "a quorum for a value": ({ votes }) =>
    atLeast(2, votes, 1) ? 1 : atLeast(2, votes, { view: 1 }) ? 2 : 0,
  "a joined text": ({ votes }) =>
    valuesOf(votes).join("") === "12" ? 1 : `${sumOf(votes)}`.length + 1,
  "an iterator's helpers": ({ votes }) =>
    votes
      .values()
      .filter(({ view }: Any) => view === 0)
      .map(({ value }: Any) => value)
      .toArray().length,
  "a switch that falls through": ({ votes }) => {
    let result = 0;
    switch (sumOf(votes)) {
      // @ts-expect-error It falls through.
      case 1:
        result += 1;
      // falls through
      case 2:
        result += 2;
        break;
      default:
        result = 4;
    }
    return result;
  },
  "a match": ({ votes }) =>
    match([...votes][0])
      .with({ view: 1, value: 0 }, () => 4)
      .with({ value: 2 }, () => 3)
      .otherwise(() => 0),
  "equal members": ({ votes }) =>
    [...votes].filter((vote) =>
      [...votes].some(
        (other) => equal({ ...vote, by: 0 }, { ...other, by: 0 }) && vote.by !== other.by,
      ),
    ).length,
  "members that are the same object": ({ votes }) =>
    [...votes].filter((vote) => [...votes].includes(vote)).length,
  "an index in a callback": ({ votes }) => sumOf([...votes].filter((_, at) => at % 2 === 1)),
  "a rest parameter": ({ votes }) =>
    ((first: number, ...others: number[]) => first + others.length + (others[0] ?? 0))(
      1,
      ...[0, 1].filter((view) => atLeast(1, votes, { view })),
    ),
  "a default of a parameter": ({ votes }) =>
    [...votes].map(({ value, missing = 1 }) => value * missing).filter(Boolean).length,
};

const OF_CERTIFICATES: Record<string, Spelling> = {
  "a certificate that is taken apart": { shown: (votes) => ({ result: sumOf(votes) }) },
  "the first member of a certificate": {
    shown: (votes) => ({ result: [...votes][0].value + 3 * [...votes][1].view }),
  },
  "a quorum within a certificate": {
    shown: (votes) => ({ result: atLeast(2, votes, 0) ? 5 : votes.size }),
  },
  "a certificate that is stored, and read later": {
    shown: (kept) => ({ kept }),
    read: ({ kept }) => kept && sumOf(kept),
  },
  "a certificate that replaces a lower one": {
    shown: (votes, { kept }) =>
      kept === null || sumOf(votes) > sumOf(kept)
        ? { kept: votes, view: kept === null ? 0 : 1 }
        : null,
    read: ({ kept, view }) => (view === 0 ? null : sumOf(kept)),
  },
  "a certificate that is built, and read later": {
    store: (node, vote) => {
      const votes = storeFirst(node, vote)?.votes;
      return votes === undefined
        ? null
        : { votes, kept: votes.size > 1 ? contentsOf(votes) : null };
    },
    read: ({ kept }) => kept && sumOf(kept),
  },
  "a certificate of equal votes": {
    store: ({ votes: before }, vote) => {
      const votes = add(before, vote);
      const { view, value } = vote;
      return before.size > 2
        ? null
        : { votes, ...(atLeastVoters(2, votes, { view, value }) && { locked: { view, value } }) };
    },
    read: ({ locked }) => locked && locked.value + 3 * locked.view,
  },
};

const OF_STORES: Record<string, Spelling> = {
  "several votes of one voter": { store: storeAll, read: ({ votes }) => Math.min(5, sumOf(votes)) },
  "a quorum of one voter's votes": {
    store: storeAll,
    read: ({ votes }) => (atLeast(3, votes, { view: 0 }) ? 1 : atLeastVoters(2, votes) ? 0 : 2),
  },
  "a vote that is stored twice": {
    store: (node, vote) =>
      storeFirst(node, vote) && { votes: add(node.votes, vote), spare: add(node.spare, vote) },
    read: ({ votes, spare }) =>
      Math.min(5, valuesOf([...votes, ...spare]).filter((value) => value === 1).length),
  },
  "votes that move to another set": {
    store: (node, vote) =>
      node.view === 0
        ? { view: 1, spare: add(node.spare, vote) }
        : { votes: add(node.spare, vote) },
    read: ({ votes }) => sumOf(votes),
  },
  "a vote that replaces an earlier one": {
    store: ({ votes }, vote) => ({
      votes: new Set([...[...votes].filter(({ by }) => by !== vote.by), vote]),
    }),
    read: ({ votes }) => sumOf(votes),
  },
  "a vote for each view": {
    store: ({ votes }, vote) =>
      hasVoted(votes, vote.by, { view: vote.view }) ? null : { votes: add(votes, vote) },
    read: ({ votes }) => valuesOf(votes).filter((value) => value === 1).length,
  },
  "votes that a new view clears": {
    store: (node, vote) =>
      vote.view < node.view
        ? null
        : vote.view > node.view
          ? { view: 1, votes: new Set([vote]) }
          : storeFirst(node, vote),
    read: ({ votes, view }) => sumOf(votes) + view,
  },
  "votes that outlive their view": {
    store: (node, vote) =>
      storeFirst(node, vote) && {
        votes: add(node.votes, vote),
        view: Math.max(node.view, vote.view),
      },
    read: ({ votes, view }) => [...votes].filter((vote) => vote.view < view).length,
  },
  "votes that are dropped": {
    store: (node, vote) =>
      storeAll({ votes: dropVotes<Any>(node.votes, { value: vote.value }) }, vote),
    read: ({ votes }) => sumOf(votes),
  },
  "a set of ids, for the value of a field": {
    store: ({ ids, view }, { by, value }) =>
      value === view + 1 ? { ids: add(ids, by) } : { view: 1 },
    rule: (node) => become({ ...node, result: node.ids.size + 3 * node.view }),
  },
  "a set of ids with the node's own": {
    store: ({ ids }, { by, value }, { self }) => ({
      ids: value === 0 ? add(ids, self) : add(remove(ids, self) as Any, by),
    }),
    rule: (node) => become({ ...node, result: node.ids.size }),
  },
  "a map from voters": {
    store: ({ latest }, { by, value }) => ({ latest: put(latest, by, value) }),
    rule: (node) =>
      node.latest.size < 2
        ? null
        : become({ ...node, result: [...node.latest.values()].reduce((a, b) => a + b) }),
  },
  "a map whose values are computed from older ones": {
    store: ({ latest }, { by, view }) => ({
      latest: new Map([...latest, [by, Math.min(2, (latest.get(by) ?? 0) + view)]]),
    }),
    rule: (node, _, { nodes }) => become({ ...node, result: node.latest.get(nodes.voter[0]) ?? 5 }),
  },
  "durable votes, and a view that a restart resets": {
    store: (node, vote) => storeFirst(node, vote) && { votes: add(node.votes, vote), view: 1 },
    read: ({ votes, view }) => (view === 0 ? sumOf(votes) : 5),
    restarts: true,
  },
  "a choice of outcomes": {
    rule: (node) =>
      oneOf({
        low: become({ ...node, result: 0 }),
        high: node.votes.size > 1 ? become({ ...node, result: sumOf(node.votes) }) : null,
      }),
  },
};

const OF_OBSERVATIONS: Record<string, Spelling> = {
  "a property that sees the votes": {
    seen: ({ votes }) => (votes.size < 2 ? 0 : Math.max(...valuesOf(votes)) + 1),
  },
  "a property that sees a stored certificate": {
    shown: (kept) => ({ kept }),
    seen: ({ kept }) => kept && sumOf(kept),
  },
  "a property that sees the votes and a kept field": {
    store: (node, vote) =>
      storeFirst(node, vote) && { votes: add(node.votes, vote), view: vote.view },
    seen: ({ votes, view }) => 3 * view + [...votes].filter((vote) => vote.view !== view).length,
  },
};

const OF_FAILURES: Record<string, Spelling> = {
  "a result outside its schema": { read: ({ votes }) => 2 * sumOf(votes) },
  "a read of a missing member": {
    read: ({ votes }) => [...votes].find(({ view }) => view === 0).value,
  },
  "a forged vote": { store: (node, vote) => storeFirst(node, { ...vote, view: 0 }) },
  "a certificate of too few votes": {
    store: ({ votes }, vote) => ({ kept: contentsOf(add(votes, vote)) }),
  },
  "a message outside its schema": {
    rule: (node, _, { nodes }) =>
      node.votes.size < 2 ? null : become(node, to(nodes.voter, "Echo", { vote: null as Any })),
  },
};

export const SPELLINGS: Readonly<Record<string, Spelling>> = {
  ...Object.fromEntries(Object.entries(OF_READS).map(([name, read]) => [name, { read: read! }])),
  ...OF_CERTIFICATES,
  ...OF_STORES,
  ...OF_OBSERVATIONS,
  ...Object.fromEntries(
    Object.entries(OF_FAILURES).map(([name, one]) => [name, { ...one, isInvalid: true }]),
  ),
};
