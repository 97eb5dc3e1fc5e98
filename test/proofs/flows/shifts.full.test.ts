/** Threshold mutants of the consensus protocols: each quorum is as low as agreement allows. */
import { describe, expect, it } from "vitest";
import { isSize } from "../../../checks/proofs/prove/encoding/terms.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { openFlowAbstraction } from "../../../checks/proofs/prove/flows/flow-abstraction.ts";
import { and } from "../../../checks/proofs/solver/formula.ts";
import paxos from "../../../models/consensus/paxos.ts";
import type { Model } from "../../../models/language/protocol.ts";
import hotstuff from "../../../models/traitors/hotstuff.ts";
import pbft from "../../../models/traitors/pbft.ts";
import tendermint from "../../../models/traitors/tendermint.ts";
import { IS_NIGHTLY, runs } from "../../support/tiers.ts";
import { toolsFor } from "./tools.ts";

const BYZANTINE = { quorum: "> (n + t) / 2", size: { n: 4, t: 1, f: 1 } };
const MAJORITY = { quorum: "> n / 2", size: { n: 3, t: 0, f: 0 } };

/** Each threshold, with the fewest rounds in which it matters. */
const THRESHOLDS = [
  { model: tendermint, threshold: "quorum", rounds: 1, ...BYZANTINE },
  { model: hotstuff, threshold: "quorum", rounds: 1, ...BYZANTINE },
  { model: pbft, threshold: "quorum", rounds: 1, ...BYZANTINE },
  { model: pbft, threshold: "prepare", rounds: 2, ...BYZANTINE },
  { model: pbft, threshold: "commit", rounds: 2, ...BYZANTINE },
  { model: pbft, threshold: "change", rounds: 2, ...BYZANTINE },
  { model: pbft, threshold: "proof", rounds: 2, ...BYZANTINE },
  { model: paxos, threshold: "prepare", rounds: 2, ...MAJORITY },
  { model: paxos, threshold: "accept", rounds: 2, ...MAJORITY },
];

const openAgreement = async (model: Model, rounds: number, thresholds: Record<string, string>) => {
  const parameters = { [Object.keys(model.proof!.rounds!)[0]!]: rounds };
  const family = new Family(model, { parameters, thresholds, properties: ["agreement"] });
  const tools = await toolsFor(and(family.condition(model.resilience), family.condition("n >= 3")));
  const abstraction = await openFlowAbstraction(family, tools);
  const goal = abstraction.goals.get("agreement")!;
  if (goal instanceof Error) throw goal;
  return { ...tools, ...abstraction, goal };
};

describe.each(THRESHOLDS)("$model.name", ({ model, threshold, rounds, quorum, size }) => {
  it.each(runs({ usual: [rounds], nightly: [rounds, 3] }))(
    `disagrees within %i rounds if ${threshold} is one lower`,
    async (bound) => {
      const lower = { [threshold]: `${quorum} - 1` };
      const { solver, goal, reaching, findRun, maxPrecision } = await openAgreement(
        model,
        bound,
        lower,
      );
      for (const precision of [0, maxPrecision])
        expect(await solver.solve(and(isSize(size), reaching([goal], precision)), "")).toBeTruthy();
      // Runs across PBFT's views take long to find. A run of few rounds is also one of more.
      if (bound > rounds || (model === pbft && rounds > 1 && !IS_NIGHTLY)) return;
      const run = await findRun(goal, isSize(size), "", maxPrecision);
      expect(await run?.confirm()).toBeTruthy();
    },
  );
});

it.each(THRESHOLDS.filter(({ model, threshold }) => model !== pbft || threshold === "quorum"))(
  "$model.name still agrees if $threshold is one higher",
  async ({ model, threshold, rounds, quorum }) => {
    const bound = runs({ usual: rounds, nightly: 3 });
    const higher = { [threshold]: `${quorum} + 1` };
    const { solver, scope, goal, reaching } = await openAgreement(model, bound, higher);
    expect(await solver.solve(and(scope, reaching([goal], 0)), "")).toBeNull();
  },
);
