/** The law of proofs for any number of rounds, on random protocols with bugs that start late. */
import { strict as assert } from "node:assert";
import { AllRoundsProver } from "../../checks/proofs/prove/all-rounds/all-rounds.ts";
import { openFlowAbstraction } from "../../checks/proofs/prove/flows/flow-abstraction.ts";
import { ProofSession } from "../../checks/proofs/prove/proof-session.ts";
import type { Model } from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import { toolsFor } from "../proofs/flows/tools.ts";
import { consensusModelOf, randomConsensus, VOTING_SLIPS } from "./consensus-models.ts";
import { randomLateBug } from "./late-bugs.ts";
import { law } from "./law.ts";
import { LOCKING_SLIPS, lockingModelOf } from "./locking-models.ts";

const CONDITION = "n > 3t";

const extract = async (model: Model, rounds: number) => {
  const session = new ProofSession(model, { parameters: { rounds } });
  const scope = session.family.condition(CONDITION);
  await session.extractAutomaton(openFlowAbstraction, scope);
  return { session, scope };
};

const randomProtocol = (prng: Prng) => {
  if (prng.chance(0.3)) return { voting: null, bug: randomLateBug(prng, LOCKING_SLIPS) };
  const voting = { ...randomConsensus(prng), isFlawed: false };
  return { voting, bug: prng.chance(0.6) ? randomLateBug(prng, VOTING_SLIPS) : null };
};

const allRounds = law({
  name: "proof-all-rounds",
  statement: "what is proved for any number of rounds has no violation in a late round",
  draw: randomProtocol,
  test: async (spec) => {
    const model =
      spec.voting === null ? lockingModelOf(spec.bug) : consensusModelOf(spec.voting, spec.bug);
    const { session, scope } = await extract(model, 2);
    const induction = new AllRoundsProver(
      session.prover!.abstraction.extraction!,
      await toolsFor(scope),
    );
    const { status } = await induction.prove("agreement");
    // Finding a run is slow, so only the earliest bugs serve to show that the oracle finds any.
    if (status !== "proved" && spec.bug?.first !== 2) return [status];

    const rounds = (spec.bug?.first ?? 2) + 1;
    const longer = await extract(model, rounds);
    const { refutation } = await longer.session.decideProperty("agreement", scope, CONDITION);
    if (refutation === undefined) return [status];
    assert.notEqual(status, "proved", `a run of ${rounds} rounds contradicts the proof`);
    return ["violated"];
  },
  covers: ["proved", "violated"],
  quickModels: 40,
  cost: 50,
});

export const OF_ALL_ROUNDS = [allRounds];
