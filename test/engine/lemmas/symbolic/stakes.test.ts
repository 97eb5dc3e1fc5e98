/** Symbolic graphs decide a protocol whose quorum is a sum of stakes over combined sets of voters. */
import { describe, expect, it } from "vitest";
import {
  add,
  become,
  consistent,
  empty,
  facts,
  int,
  lastTerm,
  type Model,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../../models/language/protocol.ts";
import { checkSymbolically } from "./verdicts.ts";

type Voters = ReadonlySet<NodeId>;

/** Returns the voters for a value, from those who were known and the sender of the latest vote. */
type Combination = (known: Voters, latest: Voters, everyone: Voters) => Voters;

const Value = int(1, 2);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(1, 1) }),
  roles: {
    validator: {
      ordered: "stake goes by position",
      state: S.Struct({
        voted: int(0, 2),
        votes: S.ReadonlySet(S.Struct({ by: NodeId, value: Value })),
        final: S.NullOr(Value),
      }),
      requests: { Block: { value: Value } },
      receives: { Vote: { value: Value } },
    },
  },
});

/** The stakes are 2, 2, 2 and 1. So any two quorums of 5 share a loyal validator, but two of 4 need not. */
const stakesModel = (combine: Combination, quorum: number): Model =>
  model({
    name: "stakes",
    population: () => ({ validator: 4 }),
    traitors: "traitors",
    initial: { validator: () => [become({ voted: 0, votes: empty, final: null })] },
    rules: {
      validator: rules.validator({
        Block: (node, { value }, { nodes }) =>
          lastTerm([node.voted]) === 0
            ? become({ ...node, voted: value }, to(nodes.validator, "Vote", { value }))
            : null,
        Vote: (node, { from, value }, { nodes }) => {
          const known = [...node.votes].filter((vote) => vote.value === value).map(({ by }) => by);
          const voters = combine(new Set(known), new Set([from]), new Set(nodes.validator));
          const stake = [...voters].reduce(
            (sum, by) => sum + (by === nodes.validator[3] ? 1 : 2),
            0,
          );
          const votes = add(node.votes, { by: from, value });
          return become({ ...node, votes, final: stake >= quorum ? value : node.final });
        },
      }),
    },
    properties: {
      agreement: consistent(
        facts(Value, observe({ validator: ({ final }) => (final === null ? [] : [final]) })),
        { conflict: (one, other) => one !== other },
      ),
    },
    scenarios: { traitor: { parameters: { traitors: 1 } } },
  });

const verdictOf = async (combine: Combination, quorum: number) =>
  (await checkSymbolically(stakesModel(combine, quorum))).verdict;

describe.each<readonly [string, Combination]>([
  ["a union", (known, latest) => known.union(latest)],
  ["an intersection", (known, latest, everyone) => everyone.intersection(known.union(latest))],
  [
    "a difference",
    (known, latest, everyone) => everyone.difference(everyone.difference(known).difference(latest)),
  ],
  ["a symmetric difference", (known, latest) => known.symmetricDifference(latest)],
])("with a sum over %s", (_, combine) => {
  it("agreement is proved", async () => {
    expect(await verdictOf(combine, 5)).toBe("holds-within-bounds");
  });

  it("a smaller quorum forks", async () => {
    expect(await verdictOf(combine, 4)).toBe("violated");
  });
});
