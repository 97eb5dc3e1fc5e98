/** Lemmas on symbolic graphs never contradict the plain search, and they decide most of what it does. */
import { describe, expect, it } from "vitest";
import { sourceOfLoaded } from "../../../../checks/io/mutants/model-source.ts";
import { allowedStarts, initialOutcomes } from "../../../../checks/model/initial.ts";
import { instanceOf } from "../../../../checks/model/instance.ts";
import { mutantOf } from "../../../../checks/model/mutant.ts";
import type { CheckOptions } from "../../../../checks/results/check-options.ts";
import type { Model } from "../../../../models/language/protocol.ts";
import bracha from "../../../../models/traitors/bracha.ts";
import fab from "../../../../models/traitors/fab.ts";
import hotstuff from "../../../../models/traitors/hotstuff.ts";
import pbftOneSlot from "../../../../models/traitors/pbft-one-slot.ts";
import simplex from "../../../../models/traitors/simplex.ts";
import tendermint from "../../../../models/traitors/tendermint.ts";
import { type Prng, prngOf } from "../../../fuzz/prng.ts";
import { consensusModelOf, randomConsensus } from "../../../laws/consensus-models.ts";
import { randomThresholds, thresholdModelOf } from "../../../laws/threshold-models.ts";
import { randomVotes, voteModelOf } from "../../../laws/vote-models.ts";
import { runs, SEED } from "../../../support/tiers.ts";
import { followRuns } from "./followed-runs.ts";
import { spelledModel, SPELLINGS } from "./spellings.ts";
import { compareWithSearch } from "./verdicts.ts";

describe("the verdicts are the search's", () => {
  it.each(Object.entries(SPELLINGS))("with %s", async (_, spelling) => {
    const found: string[] = [];
    for (const scenario of ["loyal", "traitor"])
      found.push(...(await compareWithSearch(spelledModel(spelling), { scenario }))!);
    expect(found).toContain(spelling.isInvalid ? "invalid" : "reached");
  });

  it.each<readonly [string, Model, CheckOptions]>([
    ["FaB Paxos", fab, { scenario: "two-rounds" }],
    ["one-slot PBFT", pbftOneSlot, { scenario: "no-traitor" }],
    ["HotStuff", hotstuff, { scenario: "two-views", parameters: { nodes: 2, traitors: 0 } }],
    ["Tendermint", tendermint, { scenario: "single-votes", parameters: { nodes: 2 } }],
    ["Simplex", simplex, { scenario: "three-replicas" }],
    ["Bracha's broadcast", bracha, { scenario: "three-nodes" }],
  ])("for all mutants of %s", async (_, model, options) => {
    const source = await sourceOfLoaded({ model, module: null });
    const found = new Set<string>();
    for (const site of source.sites) {
      const mutant = await mutantOf(model, source, site).catch(() => null);
      const compared = await (mutant && compareWithSearch(mutant, options))?.catch(
        (error: unknown) => {
          throw new Error(`mutant ${site.id}`, { cause: error });
        },
      );
      for (const label of compared ?? []) found.add(label);
    }
    expect([...found]).toEqual(expect.arrayContaining(["proved", "reached"]));
  });

  it.each<readonly [string, number, (prng: Prng) => readonly [Model, CheckOptions]]>([
    ["votes", 60, (prng) => [voteModelOf(randomVotes(prng)), {}]],
    [
      "thresholds",
      40,
      (prng) => [
        thresholdModelOf({ ...randomThresholds(prng), faults: "traitors" }),
        { parameters: { nodes: 3, faults: 1 } },
      ],
    ],
    [
      "consensus",
      20,
      (prng) => [
        consensusModelOf(randomConsensus(prng)),
        {
          parameters: prng.pick([
            { nodes: 2, traitors: 0 },
            { nodes: 3, traitors: 1 },
          ]),
        },
      ],
    ],
  ])("for models with random %s", async (_, usual, draw) => {
    const found = new Set<string>();
    for (let run = 1; run <= runs({ usual, nightly: 5 * usual }); run++) {
      const [model, options] = draw(prngOf(SEED, run));
      const instance = instanceOf(model, options);
      if (allowedStarts(instance, initialOutcomes(instance)).next().done === true) continue;
      const compared = await compareWithSearch(model, options).catch((error: unknown) => {
        throw new Error(`model ${run} of seed ${SEED}`, { cause: error });
      });
      if (compared !== null) followRuns(instance, { runs: 10, steps: 60 });
      for (const label of compared ?? []) found.add(label);
    }
    expect([...found]).toEqual(expect.arrayContaining(["proved", "reached"]));
  });
});
