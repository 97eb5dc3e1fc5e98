import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { range } from "../../../checks/base/collections.ts";
import {
  countingFacts,
  firstBreach,
  holdersNeeded,
} from "../../../checks/model/facts/fact-property.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import type { ObserveFunction } from "../../../checks/model/observed.ts";
import paxos from "../../../models/consensus/paxos.ts";
import { become, type Model } from "../../../models/language/protocol.ts";
import { restatementOf } from "../../../models/language/restated-properties.ts";

it("does not pass acceptors whose votes the history records, but their states do not", async () => {
  const acceptor = { ...paxos.rules["acceptor"], Accept: (node: object) => become(node) };
  const model = { ...paxos, obsolete: {}, rules: { ...paxos.rules, acceptor } } as unknown as Model;
  const options = { scenario: "two-ballots", properties: ["agreement"] };
  expect((await check(model, options)).verdict).toBe("violated");
  expect((await check(model, { ...options, method: "lemmas" })).verdict).toBe("budget-exceeded");
});

const subsetsOf = <T>(items: readonly T[]): readonly (readonly T[])[] =>
  range(2 ** items.length).map((bits) => items.filter((_, at) => (bits >> at) & 1));

it.each([
  { nodes: 1, ballots: [1, 2, 9], values: [1, 2, 3] },
  { nodes: 3, ballots: [1, 2], values: [1, 2] },
  { nodes: 5, ballots: [9], values: [1, 2] },
])(
  "both forms of Paxos's properties agree on all sets of votes of %j",
  ({ nodes, ballots, values }) => {
    const restated = Object.entries(paxos.properties).filter(([, one]) =>
      restatementOf(paxos, one),
    );
    expect(restated).toHaveLength(3);

    for (let accept = 1; accept <= nodes; accept++) {
      const instance = instanceOf(paxos, { parameters: { nodes, accept } });
      const possible = instance.setting.nodes["acceptor"]!.flatMap((by) =>
        ballots.flatMap((ballot) => values.map((value) => ({ by, ballot, value }))),
      );
      for (const [name, written] of restated) {
        const { claim, kind } = restatementOf(paxos, written)!.overFacts;
        const observe = written.observation["history"] as ObserveFunction;
        const disagreement = subsetsOf(possible).find((votes) => {
          const history = observe({ votes: new Set(votes) }, instance.setting);
          const holdings = votes.map(({ by, ...fact }) => ({ by, fact }));
          const counting = countingFacts(holdings, holdersNeeded(instance, name, claim!));
          const isBreached = firstBreach(name, claim!, counting) !== null;
          return written.holds({ history }) !== (kind === "always" ? !isBreached : isBreached);
        });
        expect([name, kind, disagreement]).toEqual([name, written.kind, undefined]);
      }
    }
  },
);
