/** Random ways in which a collector stores, clears, moves and counts the votes of two voters. */
import { match } from "ts-pattern";
import * as language from "../../models/language/protocol.ts";
import { Schema as S } from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { Any } from "./table-models.ts";

const { always, become, int, NodeId, signed, vocabulary } = language;

/** Compiles an expression that may use the modelling language, so that the interpreter can read its text. */
export const compiled = (source: string): Any => {
  const names =
    "add, atLeast, atLeastVoters, become, dropVotes, empty, equal, hasVoted, highest, leaderOf, put, remove";
  // oxlint-disable-next-line no-implied-eval -- Generated programs exist only as text.
  const build = new Function(
    "language",
    "match",
    `"use strict"; const { ${names} } = language; return ${source};`,
  );
  return build(language, match);
};

const Bit = int(0, 1);

/** For each kind of store: its schema, its empty value, ways to add `vote` to `store`, and its votes as a list. */
const STORES: Readonly<
  Record<string, { schema: (vote: Any) => Any; none: string; adds: string[]; votes: string }>
> = {
  set: {
    schema: (vote) => S.ReadonlySet(vote),
    none: "empty",
    adds: [
      "add(store, vote)",
      "hasVoted(store, vote.by) ? store : add(store, vote)",
      "new Set([...[...store].filter(({ by }) => by !== vote.by), vote])",
    ],
    votes: "[...store]",
  },
  ids: {
    schema: () => S.ReadonlySet(NodeId),
    none: "empty",
    adds: ["add(store, vote.by)", "(vote.value === 1 ? add : remove)(store, vote.by)"],
    votes: "[...store].map((by) => ({ by, view: 0, value: 1 }))",
  },
  values: {
    schema: () => S.ReadonlyMap({ key: NodeId, value: Bit }),
    none: "new Map()",
    adds: ["put(store, vote.by, vote.value)", "put(store, vote.by, 1 - (store.get(vote.by) ?? 0))"],
    votes: "[...store].map(([by, value]) => ({ by, view: 0, value }))",
  },
  latest: {
    schema: (vote) => S.ReadonlyMap({ key: NodeId, value: vote }),
    none: "new Map()",
    adds: ["put(store, vote.by, vote)", "new Map([[vote.by, vote], ...store])"],
    votes: "[...store.values()]",
  },
  "by-view": {
    schema: () => S.ReadonlyMap({ key: Bit, value: S.ReadonlySet(NodeId) }),
    none: "new Map()",
    adds: ["put(store, vote.view, add(store.get(vote.view) ?? empty, vote.by))"],
    votes:
      "[0, 1].flatMap((view) => [...(store.get(view) ?? [])].map((by) => ({ by, view, value: view })))",
  },
  nullable: {
    schema: (vote) => S.NullOr(S.ReadonlySet(vote)),
    none: "null",
    adds: ["add(store ?? empty, vote)"],
    votes: "[...(store ?? [])]",
  },
  pair: {
    schema: (vote) => S.Tuple(S.ReadonlySet(vote), S.ReadonlySet(vote)),
    none: "[empty, empty]",
    adds: ["[add(store[1], vote), store[0]]"],
    votes: "[...store[0]]",
  },
};

const COUNTS = [
  "votes.length",
  "votes.filter(({ value }) => value === 1).length",
  "votes.filter(({ view }) => view !== node.view).length",
  "new Set(votes.map(({ by }) => by)).size",
  "Math.max(0, ...votes.map(({ view, value }) => view + value))",
];

export const randomStore = (prng: Prng) => {
  const kind = prng.pick(Object.keys(STORES));
  const { none, adds, votes } = STORES[kind]!;
  const count = (): string =>
    `((store) => { const votes = ${votes}; return Math.min(3, ${prng.pick(COUNTS)}); })` +
    `(node.${prng.pick(["main", "main", "spare"])})`;
  const added = (store: string, vote: string): string =>
    `((store, vote) => ${prng.pick(adds)})(${store}, ${vote})`;
  const declines = prng.pick(["false", "vote.view !== node.view", `${count()} > 1`]);
  const changes = prng.pick([
    "",
    `main: ${none}`,
    `main: ${none}, spare: node.main`,
    "main: node.spare, spare: node.main",
    `main: ${added(none, "{ view: 1, value: 1, by: self }")}`,
  ]);
  return {
    kind,
    isSigned: prng.chance(0.5),
    traitors: prng.pick([0, 0, 1]),
    restarts: prng.chance(0.3),
    durable: prng.pick([["main"], ["view", "result"], ["spare", "result"]]),
    rules: `{
      Vote: (node, { vote }) => ${declines} ? null : become({ ...node, main: ${added("node.main", "vote")} }),
      Next: (node, _, { self }) =>
        node.view > 0 || ${count()} < ${prng.below(2)} ? null : become({ ...node, view: 1, ${changes} }),
      Read: (node) => node.result === null ? become({ ...node, result: ${count()} }) : null,
    }`,
    seen: `(node) => ${prng.chance(0.3) ? count() : "node.result"}`,
  };
};

export const storeModelOf = (spec: ReturnType<typeof randomStore>): language.Model => {
  const fields = { view: Bit, value: Bit };
  const Vote = spec.isSigned ? signed(fields) : S.Struct({ ...fields, by: NodeId });
  const { schema, none } = STORES[spec.kind]!;
  const { model, observe, to }: Any = vocabulary({
    parameters: S.Struct({ traitors: Bit }),
    roles: {
      voter: {
        ordered: "they vote differently",
        state: S.Struct({ view: int(0, 2) }),
        timers: { Cast: {} },
      },
      collector: {
        state: S.Struct({
          view: Bit,
          main: schema(Vote),
          spare: schema(Vote),
          result: S.NullOr(int(0, 3)),
        }) as Any,
        durable: spec.durable as Any,
        timers: { Next: {}, Read: {} },
        receives: { Vote: { vote: Vote } },
      },
    },
  });

  const Cast = ({ view }: Any, _: Any, { self, nodes }: Any) => {
    const vote = { view, value: (nodes.voter.indexOf(self) + view) % 2, by: self };
    return view > 1 ? null : become({ view: view + 1 }, to(nodes.collector, "Vote", { vote }));
  };
  const first = compiled(none);
  const seen = observe({ collector: compiled(spec.seen) });
  return model({
    name: "stores",
    population: () => ({ voter: 2, collector: 1 }),
    traitors: { voter: "traitors" },
    initial: {
      voter: () => [become({ view: 0 })],
      collector: () => [become({ view: 0, main: first, spare: first, result: null })],
    },
    rules: { voter: { Cast }, collector: compiled(spec.rules) },
    properties: Object.fromEntries(
      [1, 2, 3].map((count) => [
        `never-${count}`,
        always(seen, ({ collector }: Any) => collector[0] !== count),
      ]),
    ),
    scenarios: {
      only: {
        parameters: { traitors: spec.traitors },
        ...(spec.restarts && { faults: { crash: { collector: 1 }, restart: 1 } }),
      },
    },
  });
};
