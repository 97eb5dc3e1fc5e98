/** The report of a proof states what was established, and not what was configured. */
import { describe, expect, it } from "vitest";
import { prove, resilience } from "../../../checks/index.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { decideProofVerdict } from "../../../checks/proofs/prove/verdict.ts";
import {
  add,
  always,
  atLeast,
  become,
  empty,
  int,
  leaderOf,
  leadsTo,
  type Model,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import type { Any } from "../../laws/table-models.ts";
import { to, toyModelOf } from "../flows/toy.ts";
import relay, { seen } from "./relay.ts";
import { textOfProof, textOfResilience } from "./report-text.ts";

/** Nodes move to the next view once a quorum has asked for it. In the last view, they can finish. */
const changingViews = ({ field = "view", ahead = 1, asksAll = true, quorum = "n - t" }): Model => {
  const View = int(0, "views - 1");
  const { model, observe } = (vocabulary as Any)({
    parameters: S.Struct({
      nodes: int(2, 9),
      traitors: int(0, 3),
      views: int(1, 9),
      quorum: int(1, 20),
    }),
    roles: {
      node: {
        state: S.Struct({ [field]: View, asked: S.Boolean, asks: S.ReadonlySet(NodeId) }),
        requests: { Timeout: {}, Finish: {} },
        receives: { Ask: { view: View } },
      },
    },
  });
  const inView = (view: number) => become({ [field]: view, asked: false, asks: empty });
  return model({
    name: "views",
    source: "a test",
    population: ({ nodes }: Any) => ({ node: nodes }),
    traitors: "traitors",
    thresholds: { quorum },
    resilience: "n > 3t",
    initial: { node: () => [inView(0)] },
    rules: {
      node: {
        Timeout: (node: Any, _: Any, { self, nodes }: Any) =>
          node.asked || node[field] === 2
            ? null
            : become(
                { ...node, asked: true },
                to(asksAll ? nodes.node : self, "Ask", { view: node[field] + 1 }),
              ),
        Ask: (node: Any, { from, view }: Any, { parameters }: Any) => {
          if (view !== node[field] + ahead) return null;
          const asks = add<NodeId>(node.asks, from);
          return atLeast(parameters.quorum, asks) ? inView(view) : become({ ...node, asks });
        },
        Finish: (node: Any) => (node[field] === 2 ? become({ ...node, asked: true }) : null),
      },
    },
    properties: {
      bounded: always(
        observe({ node: (node: Any) => node[field] }),
        ({ node }: Any) => !node.includes(3),
      ),
    },
    scenarios: { four: { parameters: { nodes: 4, traitors: 1, views: 3 } } },
  });
};

describe("a proof", () => {
  it("has no remark on rounds or rules if every view is reached", async () => {
    const { verdict, unreachedRounds, unexercised } = await prove(changingViews({}), {
      bounded: true,
    });
    expect([verdict, unreachedRounds]).toEqual(["proved", undefined]);
    // The schema of a view already implies the property.
    expect(unexercised).toEqual([{ kind: "always-true", name: "bounded" }]);
  });

  it.each([{ ahead: 0 }, { asksAll: false }, { quorum: "n + 1", field: "v" }])(
    "names the views and rules that a slip cuts off: %j",
    async (slip) => {
      const text = textOfProof(await prove(changingViews(slip)));
      expect(text).toContain("for only 1 of 3 views");
      expect(text).toContain("covers no further rounds: some rounds are never reached");
      expect(text).toContain("views 1 and 2 are never reached");
      expect(text).toContain("never fired, or only without effect: node.Finish");
    },
  );

  it("claims no other schedule of leaders where a search has settled a size", async () => {
    // Loyal nodes endorse nothing, so this is safe unless the one traitor leads both rounds.
    const model = toyModelOf({
      receives: { Endorse: { round: int(0, 1) } },
      rules: {
        Endorse: (node, { from, round }, { nodes }) => {
          if (from !== leaderOf(round, nodes.node)) return null;
          return become(round === 0 ? { ...node, sent: true } : { ...node, done: node.sent });
        },
      },
    });
    const report = await prove(model, { assume: "n = 4, t = 1" });
    expect(report).toMatchObject({ verdict: "proved", searchedSizes: [{ n: 4, t: 1, f: 1 }] });
    expect(report.anyLeaders).toBeUndefined();
  });

  it.each([
    ["n + 1", "n > 3t", "vacuous", ["spreads is never triggered"]],
    ["2t + 1", "n > 3t, t > 5", "proved", undefined],
  ])(
    "of liveness needs a trigger: with a quorum of %s and %s it is %s",
    async (accept, assume, ...expected) => {
      const spreads = leadsTo(
        seen,
        ({ replica }) => replica.some(({ switched }) => switched),
        ({ replica }) => replica.every(({ switched }) => switched),
      );
      const model = { ...relay, properties: { spreads } } as Model;
      const { verdict, vacuity } = await prove(model, { thresholds: { accept }, assume });
      expect([verdict, vacuity]).toEqual(expected);
    },
  );
});

it("a bound is not called tight if progress was not examined", async () => {
  const report = await resilience(changingViews({ quorum: "2t + 1" }));
  expect(report).toMatchObject({ verdict: "proved", condition: "n > 3t", tight: false });
  expect(textOfResilience(report)).toMatch(
    /Fewer nodes are not enough: quorum availability .* Progress was not examined/,
  );
});

it("a verdict is unknown without a result for each property, or without the cross-check", () => {
  const family = new Family(relay, { properties: ["wanted", "together"] });
  const results = family.properties.map((name) => ({ name, status: "proved" as const }));
  const premises = new Map(family.properties.map((name) => [name, "met" as const]));
  const verdictOf = (count: number, isCrossChecked: boolean) =>
    decideProofVerdict(family, results.slice(0, count), {
      crossCheck: isCrossChecked ? { technique: "proof", answer: "no-run" } : null,
      premises,
    }).verdict;

  expect([verdictOf(2, true), verdictOf(1, true), verdictOf(2, false)]).toEqual([
    "proved",
    "unknown",
    "unknown",
  ]);
});
