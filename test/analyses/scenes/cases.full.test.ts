/**
 * Compares the symmetry-reduced case analysis of traitor behaviour with a brute-force enumeration
 * of all runs.
 */
import { describe, expect, it } from "vitest";
import { combinations } from "../../../checks/base/combinatorics.ts";
import { coalitionsOf } from "../../../checks/semantics/adversary/coalitions.ts";
import { forgeriesFor } from "../../../checks/semantics/adversary/forgeries.ts";
import type { StrategyMessage } from "../../../checks/semantics/adversary/strategy.ts";
import { scenes, type Case } from "../../../checks/index.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import { instanceOf, type Instance } from "../../../checks/model/instance.ts";
import { RoundRun } from "../../../checks/semantics/rounds/run.ts";
import type { Model } from "../../../models/language/protocol.ts";
import model from "../../../models/traitors/oral-messages.ts";
import signals from "./signals.ts";

const casesOf = async (parameters: Readonly<Record<string, number>>, of: Model = model) => {
  const { cases, tooManyCases } = await scenes(of, { parameters });
  return tooManyCases ? "too many" : cases;
};

/**
 * Canonical description of a run, or of a class of symmetric runs: sorted statements such as
 * `lieutenant1 decides attack`, in which names can be permuted.
 */
type Facts = string;
const factsOf = (facts: readonly string[]): Facts => facts.toSorted().join("\n");

const factsOfCase = ({ traitors, order, votes }: Case): Facts =>
  factsOf([
    ...traitors.map((id) => `${id} lies`),
    `the order is ${order}`,
    ...Object.entries(votes).flatMap(([id, { counts, decides }]) => [
      ...Object.entries(counts).map(
        ([from, vote]) => `${id} counts ${vote as string} from ${from}`,
      ),
      `${id} decides ${decides as string}`,
    ]),
  ]);

interface Lieutenant {
  readonly heard: ReadonlySet<{ readonly path: readonly string[]; readonly order: string }>;
  readonly decision: string;
}

/**
 * Describes an OM(1) run as statements: the traitors, the commander's order, and each lieutenant's
 * votes and decision. A relayed order counts as a vote of the node that relayed it.
 */
const factsOfRun = ({ instance, strategy, states, snapshot }: RoundRun): Facts =>
  factsOf(
    instance.nodes.flatMap(({ id, index }) => {
      if (strategy.traitors.includes(index))
        return [`${id} lies`, ...(index === 0 ? ["the order is null"] : [])];
      expect(snapshot.isQuiescent()).toBe(true);
      const state = states[index]!;
      if (index === 0) return [`the order is ${(state as { readonly order: string }).order}`];
      const { heard, decision } = state as Lieutenant;
      return [
        ...[...heard].map(
          ({ path: [from], order }) => `${id} counts ${order} from ${from ?? "commander"}`,
        ),
        `${id} decides ${decision}`,
      ];
    }),
  );

/**
 * Returns the outcomes of all runs in which a traitor sends each node an arbitrary message, or
 * none, in one round.
 */
const endsOf = (instance: Instance): ReadonlySet<Facts> => {
  const ends = new Set<Facts>();
  const starts = initialOutcomes(instance);
  for (const traitors of coalitionsOf(instance))
    for (const outcomes of combinations(starts))
      for (const round of [1, 2])
        for (const said of allSaid(instance, [...traitors][0]!, round)) {
          const run = new RoundRun(instance, { traitors: [...traitors], outcomes, said });
          ends.add(factsOfRun(run.run(1000)));
        }
  return ends;
};

const allSaid = (
  instance: Instance,
  from: number,
  round: number,
): readonly (readonly StrategyMessage[])[] =>
  instance.nodes
    .filter(({ index }) => index !== from)
    .reduce<readonly (readonly StrategyMessage[])[]>(
      (known, node) => {
        const menu = forgeriesFor(instance, node);
        const said = menu.map(({ tag, payload }) => ({
          round,
          from,
          to: node.index,
          tag,
          payload,
        }));
        return known.flatMap((before) => [before, ...said.map((value) => [...before, value])]);
      },
      [[]],
    );

const LIEUTENANTS = ["lieutenant1", "lieutenant2", "lieutenant3"];

/**
 * Returns all renamings of a run's description, under permutations of the three lieutenants and of
 * attack and retreat.
 */
const imagesOf = (facts: Facts): ReadonlySet<Facts> => {
  const permutations = LIEUTENANTS.flatMap((a) =>
    LIEUTENANTS.filter((b) => b !== a).flatMap((b) => {
      const c = LIEUTENANTS.find((id) => id !== a && id !== b)!;
      return [
        [a, b, c, "attack", "retreat"],
        [a, b, c, "retreat", "attack"],
      ];
    }),
  );
  const names = [...LIEUTENANTS, "attack", "retreat"];
  const images = permutations.map((others) =>
    facts.replaceAll(/lieutenant\d|attack|retreat/g, (name) => others[names.indexOf(name)]!),
  );
  return new Set(images.map((image) => factsOf(image.split("\n"))));
};

describe("the case analysis of four generals with one traitor", () => {
  it("has five cases, and each run belongs to exactly one", async () => {
    const ends = [...endsOf(instanceOf(model, { parameters: { nodes: 4, traitors: 1 } }))];
    const cases = (await casesOf({ nodes: 4, traitors: 1 })) as readonly Case[];
    const images = cases.map((sceneCase) => imagesOf(factsOfCase(sceneCase)));
    const found = ends.map((end) => images.flatMap((some, at) => (some.has(end) ? [at] : [])));
    expect(found.filter(({ length }) => length !== 1)).toEqual([]);
    const counts = cases.map((_, at) => found.filter(([one]) => one === at).length);
    expect(counts).toEqual([6, 12, 6, 2, 6]);
    expect(cases.map(({ runs }) => runs)).toEqual(counts);
    expect(cases.map(({ traitors, order }) => [...traitors, order])).toEqual([
      ["lieutenant3", "attack"],
      ["lieutenant3", "attack"],
      ["lieutenant3", "attack"],
      ["commander", null],
      ["commander", null],
    ]);
  });
});

describe("the case analysis", () => {
  it.each([
    [5, 1, 1, [8, 24, 24, 8, 2, 8, 6]],
    [6, 1, 1, [10, 40, 60, 40, 10, 2, 10, 20]],
    [5, 1, 2, [2048, 2048, 2, 8, 6]],
    [3, 0, 0, [2]],
  ])(
    "covers all runs of %i generals with %i traitors and m = %i",
    async (nodes, traitors, m, runs) => {
      const cases = await casesOf({ nodes, traitors, m });
      expect((cases as readonly Case[]).map((sceneCase) => sceneCase.runs)).toEqual(runs);
    },
  );

  it("lists a tie separately, since attack and retreat are not symmetric there", async () => {
    const cases = (await casesOf({ nodes: 5, traitors: 1 })) as readonly Case[];
    const { lieutenant1 } = cases.at(-1)!.votes;
    expect(lieutenant1).toEqual({
      counts: {
        commander: "attack",
        lieutenant2: "attack",
        lieutenant3: "retreat",
        lieutenant4: "retreat",
      },
      decides: "retreat",
    });
  });

  it("is omitted if there are too many cases", async () => {
    expect(await casesOf({ nodes: 7, traitors: 1 })).toBe("too many");
  });

  it("is null if the decision rule fails, or if the model declares no votes", async () => {
    expect(await casesOf({ nodes: 3, traitors: 1 })).toBeNull();
    expect(await casesOf({ nodes: 4, traitors: 1, m: 2 })).toBeNull();
    expect(await casesOf({ watchers: 2, liars: 0 }, signals)).toBeNull();
  });
});

describe("the votes of any synchronous model", () => {
  const voting = (counts: (state: { readonly saw: string | null }) => never): Model => ({
    ...signals,
    scenes: {
      ...signals.scenes!,
      vote: {
        counts: { watcher: counts },
        decides: { watcher: ({ saw }: { saw: string }) => saw },
      },
    },
  });

  it("may be a Map, and may have more than two order values", async () => {
    const model = voting(({ saw }) => new Map([["lamp", saw]]) as never);
    expect(await casesOf({ watchers: 2, liars: 0 }, model)).toEqual([
      {
        runs: 3,
        traitors: [],
        order: "amber",
        votes: {
          watcher1: { counts: { lamp: "amber" }, decides: "amber" },
          watcher2: { counts: { lamp: "amber" }, decides: "amber" },
        },
      },
    ]);
  });

  it("are rejected unless they are keyed by voter", async () => {
    const odd = voting(({ saw }) => saw as never);
    await expect(casesOf({ watchers: 2, liars: 0 }, odd)).rejects.toThrow(
      'it returns "red": expected a record, or a map, from nodes to their votes',
    );
  });
});
