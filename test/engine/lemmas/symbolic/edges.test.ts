/** Each step of a random run is an enabled edge of the symbolic graphs, whose builder a proof trusts. */
import { expect, it } from "vitest";
import { instanceOf } from "../../../../checks/model/instance.ts";
import type { Model } from "../../../../models/language/protocol.ts";
import bracha from "../../../../models/traitors/bracha.ts";
import fab from "../../../../models/traitors/fab.ts";
import hotstuff from "../../../../models/traitors/hotstuff.ts";
import pbftOneSlot from "../../../../models/traitors/pbft-one-slot.ts";
import simplex from "../../../../models/traitors/simplex.ts";
import tendermint from "../../../../models/traitors/tendermint.ts";
import { chonky } from "../../../../tools/bench/chonky.ts";
import { runs } from "../../../support/tiers.ts";
import { followRuns } from "./followed-runs.ts";
import { spelledModel, SPELLINGS } from "./spellings.ts";

const FEW_CHONKIES = { nodes: 4, quorum: 3, subquorum: 2, views: 2, blocks: 1 };

it.for<readonly [string, Model, Parameters<typeof instanceOf>[1]]>([
  ["ChonkyBFT", chonky, { scenario: "traitor", parameters: FEW_CHONKIES }],
  ["ChonkyBFT without a traitor", chonky, { scenario: "loyal", parameters: FEW_CHONKIES }],
  ["Tendermint", tendermint, { scenario: "two-rounds" }],
  ["HotStuff", hotstuff, { scenario: "two-views" }],
  ["one-slot PBFT", pbftOneSlot, { scenario: "two-views" }],
  ["FaB Paxos", fab, { scenario: "two-rounds", parameters: { nodes: 6, traitors: 1 } }],
  ["Simplex", simplex, {}],
  ["Bracha's broadcast", bracha, {}],
])(
  "each step of a random run of %s has an enabled edge",
  async ([, model, selection], { annotate }) => {
    const { edges, met } = followRuns(instanceOf(model, selection), {
      runs: runs({ usual: 60, nightly: 600 }),
      steps: 200,
    })!;
    await annotate(
      `the runs have met ${met} of ${edges} edges (${((100 * met) / edges).toFixed(1)} %)`,
    );
    expect(met).toBeGreaterThan(20);
  },
);

it.each(Object.entries(SPELLINGS))("each step has an enabled edge with %s", (_, spelling) => {
  for (const scenario of ["loyal", "traitor"]) {
    const sample = { runs: 30, steps: 20, keepsOwnVotes: scenario === "loyal" };
    expect(
      followRuns(instanceOf(spelledModel(spelling), { scenario }), sample)?.met,
    ).toBeGreaterThan(0);
  }
});
