/** Metamorphic laws of traitors (Byzantine nodes): their roles, and flaws of signatures. */
import { strict as assert } from "node:assert";
import { type Model, passesFor, type Schema as S } from "../../models/language/protocol.ts";
import { law } from "./law.ts";
import {
  checked,
  expectSame,
  expectSameStatuses,
  MAX_STATES,
  reference,
  varied,
} from "./outcome.ts";
import { FLAWS, randomSignatures, signatureModelOf } from "./signature-models.ts";
import { randomVotes, voteModelOf } from "./vote-models.ts";

const LIMITS = { maxStates: 2 * MAX_STATES };

const confinement = law({
  name: "confinement",
  statement: "a traitor of any role has the states and violations of one confined to each in turn",
  draw: (prng) => {
    const spec = randomVotes(prng);
    const reduction = prng.pick([{}, { symmetric: true }, { countsVotes: true }]);
    const scenario = { ...spec.scenario, ...reduction, parameters: { traitors: 1 } };
    return {
      ...spec,
      voters: 2,
      learners: prng.pick([1, 2]),
      kinds: ["always" as const],
      scenario,
    };
  },
  test: async (spec) => {
    const model = voteModelOf(spec);
    const any = await reference(model, LIMITS);
    if (any === null || any.fallbacks !== undefined) return null;
    const voter = await checked({ ...model, traitors: { voter: "traitors" } }, LIMITS);
    const learner = await checked({ ...model, traitors: { learner: "traitors" } }, LIMITS);
    const isViolated = [voter, learner].some(({ verdict }) => verdict === "violated");
    assert.equal(isViolated, any.verdict === "violated");
    if (isViolated) return ["violated"];
    assert.equal(voter.states + learner.states, any.states);
    return ["same states"];
  },
  covers: ["violated", "same states"],
  quickModels: 12,
});

const flaws = law({
  name: "signature-flaws",
  statement: "a flaw of signatures equals the schemas that leave the same thing unsigned",
  draw: randomSignatures,
  test: async (spec) => {
    const model = signatureModelOf(spec, true);
    const written = await checked(signatureModelOf(spec, false));
    const flawed = await checked(model, { bug: "weak" });
    expectSameStatuses(flawed, written);
    const isFlawsFault =
      flawed.verdict === "violated" && (await checked(model)).verdict !== "violated";
    return isFlawsFault ? spec.flaws : [flawed.properties[0]!.status];
  },
  covers: [...FLAWS, "holds"],
  quickModels: 60,
});

const countedReplays = law({
  name: "counted-replays",
  statement: "counted votes equal single ones also if signatures do not cover the value",
  draw: (prng) => {
    const spec = randomVotes(prng);
    const scenario = { ...spec.scenario, parameters: { traitors: 1 } };
    return {
      ...spec,
      holds: "signed" as const,
      voters: 2,
      learners: prng.pick([1, 2]),
      values: 2,
      scenario,
    };
  },
  test: async (spec) => {
    const sound = voteModelOf(spec);
    const { vote } = sound.vocabulary.roles["learner"]!.receives!["Vote"]!;
    const Vote = vote as S.Schema<{ readonly value: number }>;
    const weak = {
      breaks: spec.kinds[0]!,
      in: "one",
      length: 0,
      signatures: [passesFor(Vote, Vote, "value")],
    };
    const model: Model = { ...sound, bugs: { weak } };
    const options = { bug: "weak", properties: spec.kinds };
    const plain = await reference(model, { ...options, ...LIMITS });
    if (plain === null) return null;
    const counted = varied(model, { countsVotes: true });
    return expectSame(await checked(counted, { ...options, maxStates: Infinity }), plain);
  },
  covers: ["reduced", "violated"],
  quickModels: 8,
});

export const OF_TRAITORS = [confinement, flaws, countedReplays];
