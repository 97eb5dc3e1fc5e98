/**
 * Rules that an interpreter on guarded values is likely to get wrong, and that it may decline to follow.
 * A collector stores the votes of two voters, and then computes a number from them.
 */
import { match } from "ts-pattern";
import {
  add,
  always,
  atLeast,
  become,
  consistent,
  contentsOf,
  empty,
  facts,
  hasVoted,
  int,
  mixedCertificate,
  type Model,
  NodeId,
  Peer,
  put,
  Schema as S,
  signed,
  vocabulary,
} from "../../../../models/language/protocol.ts";
import type { Any } from "../../../laws/table-models.ts";

export interface Pitfall {
  /** Further fields of the collector's state, and their initial values. */
  readonly fields?: S.Struct.Fields;
  readonly initial?: object;
  /** Returns further changes for a vote that is stored. */
  readonly store?: (node: Any, vote: Any) => Any;
  /** Returns the result, once the collector has both votes. */
  readonly read?: (node: Any, context: Any) => Any;
  /** What the properties see in place of the result. */
  readonly seen?: (node: Any, context: Any) => Any;
  /** The fields of a voter's timer. A field `skip` that names the last voter makes it vote for 0. */
  readonly cast?: S.Struct.Fields;
  readonly voters?: number;
  readonly isUnsigned?: true;
  readonly properties?: (language: Any) => Any;
}

export const pitfallModel = ({
  fields = {},
  initial = {},
  store = () => ({}),
  read = () => 0,
  seen = ({ result }) => result,
  cast = {},
  voters = 2,
  isUnsigned,
  properties,
}: Pitfall): Model => {
  const value = int(0, 2);
  const Vote = isUnsigned ? S.Struct({ value, by: NodeId }) : signed({ value });
  const language: Any = vocabulary({
    parameters: S.Struct({ traitors: int(0, 0) }),
    roles: {
      voter: {
        ordered: "they vote differently",
        state: S.Struct({ isDone: S.Boolean }),
        timers: { Cast: cast },
      },
      collector: {
        state: S.Struct({ votes: S.ReadonlySet(Vote), result: S.NullOr(int(0, 5)), ...fields }),
        timers: { Read: {} },
        receives: { Vote: { vote: Vote } },
      },
    },
  });
  const { model, observe, to } = language;
  return model({
    name: "pitfall",
    population: () => ({ voter: voters, collector: 1 }),
    traitors: { voter: "traitors" },
    countsInCertificates: true,
    initial: {
      voter: () => [become({ isDone: false })],
      collector: () => [become({ votes: empty, result: null, ...initial })],
    },
    rules: {
      voter: {
        Cast: ({ isDone }: Any, { skip }: Any, { self, nodes }: Any) => {
          const own = Math.min(2, nodes.voter.indexOf(self) + 1);
          const vote = { value: skip === nodes.voter.at(-1) ? 0 : own, by: self };
          return isDone ? null : become({ isDone: true }, to(nodes.collector, "Vote", { vote }));
        },
      },
      collector: {
        Vote: (node: Any, { vote }: Any) =>
          hasVoted(node.votes, vote.by)
            ? null
            : become({ ...node, votes: add(node.votes, vote), ...store(node, vote) }),
        Read: (node: Any, _: Any, context: Any) =>
          node.result !== null || node.votes.size < 2
            ? null
            : become({ ...node, result: read(node, context) }),
      },
    },
    properties: {
      ...Object.fromEntries(
        [0, 1, 2, 3, 4, 5].map((result) => [
          `never-${result}`,
          always(observe({ collector: seen }), ({ collector }: Any) => collector[0] !== result),
        ]),
      ),
      ...properties?.(language),
    },
    scenarios: { loyal: { parameters: { traitors: 0 } } },
  });
};

const valuesOf = (votes: Any): number[] => [...votes].map(({ value }: Any) => value);
const ByVoter = S.ReadonlyMap({ key: NodeId, value: int(0, 2) });
// oxlint-disable-next-line no-new-array -- The holes are the pitfall.
const HOLES: readonly unknown[] = new Array(2);

class Phase {
  toString(): string {
    return "up";
  }
}
const PHASE = new Phase();

const OF_READS: Record<string, Pitfall["read"]> = {
  "a lazy filter whose test the loop changes": ({ votes }) => {
    let count = 0;
    for (const _ of votes.values().filter(() => count === 0)) count++;
    return count;
  },
  "a lazy filter whose test forEach changes": ({ votes }) => {
    const kinds = new Set<boolean>();
    let count = 0;
    votes
      .values()
      .filter(({ value }: Any) => !kinds.has(value > 0))
      .forEach(({ value }: Any) => (kinds.add(value > 0), count++));
    return count;
  },
  "a union with a list": ({ votes }) => new Set(valuesOf(votes)).union([0] as Any).size,
  "a union with a map": ({ votes }) => new Set(valuesOf(votes)).union(new Map([[0, 1]])).size,
  "a method without its set": ({ votes }) => {
    // oxlint-disable-next-line unbound-method
    const { has } = new Set(valuesOf(votes));
    return has(1) ? 1 : 2;
  },
  "a method without its text": ({ votes }) => {
    // oxlint-disable-next-line unbound-method
    const includes = valuesOf(votes).join("").includes;
    return includes("1") ? 1 : 2;
  },
  "a missing callback for an empty list": ({ votes }) =>
    valuesOf(votes)
      .filter((value) => value === 0)
      .map(undefined as Any).length,
  "a match of a negative zero": ({ votes }) =>
    match(-(votes.size - 2))
      .with(0, () => 1)
      .otherwise(() => 2),
  "a pattern that may lack a field": ({ votes }) =>
    match([...votes][0])
      .with({ ...(votes.size > 2 && { value: 0 }) }, () => 1)
      .otherwise(() => 2),
  "a set that add returns, and that changes after a loop": ({ votes }) => {
    const values = new Set(valuesOf(votes));
    let same: ReadonlySet<number> = empty;
    for (const value of values) same = add(values, value);
    values.add(0);
    return same.size;
  },
  "a member that changes": ({ votes }) => {
    const member = { size: 0 };
    const members = new Set([member, { size: 2 }]);
    member.size = votes.size;
    return new Set(members).size;
  },
  "a list with holes": ({ votes }) => HOLES.filter(() => votes.size > 0).length,
  "an object of a class": ({ votes }) => Math.min(5, String(PHASE).length + votes.size),
};

export const PITFALLS: Readonly<Record<string, Pitfall>> = {
  ...Object.fromEntries(Object.entries(OF_READS).map(([name, read]) => [name, { read: read! }])),
  "a map from a set of pairs with equal keys": {
    fields: { own: ByVoter, zero: ByVoter },
    initial: { own: new Map(), zero: new Map() },
    store: ({ own, zero }, { by, value }) => ({ own: put(own, by, value), zero: put(zero, by, 0) }),
    read: ({ own, zero }) =>
      own.size + zero.size < 4 ? 5 : new Map(new Set<Any>([...own, ...zero])).size,
  },
  "a certificate of bare ids": {
    fields: { proof: S.NullOr(mixedCertificate(signed({}), 2)) },
    initial: { proof: null },
    store: ({ votes }, vote) =>
      votes.size > 0 && { proof: contentsOf(new Set([...votes, vote].map(({ by }) => by))) },
  },
  "contentsOf in an observation": {
    seen: ({ votes }) => contentsOf(new Set([...votes].map(({ by }) => ({ by })))).size,
  },
  "contentsOf without signatures": {
    isUnsigned: true,
    read: ({ votes }) => contentsOf(new Set([...votes].map(({ by }) => ({ by })))).size,
  },
  "an observation that copies its context": {
    seen: ({ votes }, context) => (votes.size > 1 && { ...context }.up ? 1 : 0),
  },
  "an observation of a field that is set to undefined": {
    fields: { note: S.optional(int(0, 0)) },
    store: () => ({ note: undefined }),
    seen: (node) => node.votes.size + ("note" in node ? 3 : 0),
  },
  "an observation of a set that moves to a schema with another order": {
    fields: { up: S.ReadonlySet(S.Literal(1, 2)), down: S.ReadonlySet(S.Literal(2, 1)) },
    initial: { up: new Set([1, 2]), down: empty },
    store: ({ up }) => ({ down: up }),
    seen: ({ votes, down }) => (votes.size === 0 ? 0 : [...down].join("") === "21" ? 2 : 1),
  },
  "two sets of different votes in a tuple": {
    fields: {
      pair: S.Tuple(
        S.ReadonlySet(S.Struct({ by: NodeId, round: int(0, 1) })),
        S.ReadonlySet(S.Struct({ by: NodeId })),
      ),
    },
    initial: { pair: [empty, empty] },
    store: ({ pair: [rounds, ids] }, { by }) => ({
      pair: [add(add(rounds, { by, round: 0 }), { by, round: 1 }), ids],
    }),
  },
  "a fact of the votes that leaves its schema": {
    seen: () => null,
    properties: ({ observe }) => ({
      sizes: consistent(
        facts(int(0, 1), observe({ collector: ({ votes }: Any) => [votes.size] })),
        {
          never: () => false,
        },
      ),
    }),
  },
  "a fact beside a set of votes that must not be empty": {
    fields: { ids: S.ReadonlySet(NodeId).pipe(S.filter(({ size }) => size > 0)) },
    initial: { ids: new Set(["collector"]) },
    store: (_, { by }) => ({ ids: new Set([by]) }),
    properties: ({ observe }) => ({
      results: consistent(
        facts(S.NullOr(int(0, 5)), observe({ collector: ({ result }: Any) => [result] })),
        { never: () => false },
      ),
    }),
  },
  "a set with thousands of slots": {
    fields: { marks: S.ReadonlySet(S.Tuple(NodeId, int(0, 49), int(0, 49))) },
    initial: { marks: empty },
    read: ({ marks }) => (atLeast(1, marks) ? 1 : 0),
  },
  "a timer with fewer payloads at the first node": {
    voters: 4,
    cast: { skip: Peer.pipe(S.filter((id) => !/[23]/.test(id))) },
    read: ({ votes }) => valuesOf(votes).filter((value) => value === 0).length,
  },
};
