/** The induction must not claim more rounds than JavaScript, a simulation and its ledger confirm. */
import { describe, expect, it } from "vitest";
import type { Confirmation } from "../../../checks/analyses/check/evidence/ledger.ts";
import { prove } from "../../../checks/index.ts";
import { AllRoundsProver } from "../../../checks/proofs/prove/all-rounds/all-rounds.ts";
import {
  provesAllRounds,
  provesRequestedRounds,
} from "../../../checks/proofs/prove/all-rounds/evidence.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { openFlowAbstraction } from "../../../checks/proofs/prove/flows/flow-abstraction.ts";
import {
  add,
  always,
  atLeast,
  atLeastVoters,
  become,
  dropVotes,
  empty,
  highest,
  leaderOf,
  type Model,
  oneOf,
} from "../../../models/language/protocol.ts";
import { toolsFor } from "../flows/tools.ts";
import { misread, secretlyHas } from "../interpreter/misread.ts";
import { textOfProof } from "../prove/report-text.ts";
import epochs from "./epochs.ts";
import { agree, faithful, observe, replica, to } from "./faithful.ts";

type Replica = Parameters<typeof replica.Vote>[0];
type CastVote = Parameters<typeof replica.Vote>[1]["vote"];

const timeout = 600;

const induct = async (model: Model) => {
  const family = new Family(model, {});
  const tools = await toolsFor(family.condition(model.resilience));
  const { extraction } = await openFlowAbstraction(family, tools);
  return new AllRoundsProver(extraction!, tools).prove("agreement");
};

/** A replica may vote against its choice if the test passes. */
const lapsing = (test: (round: number, rounds: number) => boolean): Model =>
  faithful({
    Cast: (node, event, context) =>
      replica.Cast(
        test(node.round, context.parameters.rounds) ? { ...node, choice: null } : node,
        event,
        context,
      ),
  });

/** A replica decides for an arriving vote if the test passes. */
const deciding = (test: (votes: Replica["votes"], vote: CastVote, quorum: number) => boolean) =>
  faithful({
    Vote: (node, { vote }, { parameters }) => {
      if (node.decided !== null) return null;
      const votes = add(node.votes, vote);
      const decided = test(votes, vote, parameters.quorum) ? vote.value : null;
      return become({ ...node, votes, decided });
    },
  });

const isLate = misread((round) => round >= 40);
const isAt = misread((round, other) => round === other);

describe("the interpreter sees a late bug in", () => {
  class Lease {
    declare isOver: boolean;
    constructor(round: number) {
      this.age = round;
    }
    set age(round: number) {
      this.isOver = round >= 4;
    }
  }

  const grows = (): boolean => {
    const found = new Set([0]);
    for (const item of found) found.add(Math.min(2, item + 1));
    return found.has(2);
  };

  it.each<[string, Model]>([
    ["a setter", lapsing((round) => new Lease(round).isOver)],
    ["a set that grows in its loop", lapsing((round) => round >= 4 && grows())],
  ])("%s", async (_, model) => {
    expect(await induct(model)).toMatchObject({ status: "failed", countedRounds: 4 });
  });
});

describe("JavaScript contradicts an interpreter that misreads", () => {
  it.each<[string, Model]>([
    ["late rounds", lapsing((round) => isLate(0, 1, round))],
    ["the round of a constant", lapsing((round) => isAt(0, 1, round, 17))],
    ["a round with a remainder", lapsing((round) => round % 7 === 5 && isLate(0, 1, round))],
    [
      "the body of a loop",
      lapsing((round) => {
        for (let r = round - 1; r < round; r++) if (isLate(0, 1, r)) return true;
        return false;
      }),
    ],
    [
      "a threshold",
      deciding((votes, { round, value }, quorum) =>
        atLeast(isLate(0, 1, round) ? quorum - 1 : quorum, votes, { round, value }),
      ),
    ],
    [
      "a selector of earlier votes",
      deciding((votes, { round, value }, quorum) =>
        atLeastVoters(
          quorum,
          votes,
          (vote) => vote.round === round && (vote.value === value || isLate(0, 1, round)),
        ),
      ),
    ],
    [
      "which votes are dropped",
      deciding((votes, { round, value }, quorum) =>
        atLeast(
          quorum,
          dropVotes(votes, (vote) => vote.value !== value && !isLate(0, 1, round)),
          { round },
        ),
      ),
    ],
    [
      "a report",
      deciding(
        (votes, { round, value }, quorum) =>
          atLeast(quorum, votes, { round, value }) &&
          highest(
            votes,
            (vote) => (isLate(0, 1, vote.round) ? { value } : null),
            () => 0,
          ) === null,
      ),
    ],
    [
      "a recipient",
      faithful({
        Decide: (node, { proof }, { nodes, peers }) => {
          const receivers = isLate(0, 1, proof.round)
            ? peers
            : leaderOf(proof.round, nodes.replica);
          return become(node, to(receivers, "Decide", { proof }));
        },
      }),
    ],
    [
      "a loop over many nodes in a late round",
      faithful({
        Decide: (node, { proof }, { peers }) =>
          proof.round >= 40 && secretlyHas(150, peers) ? become({ ...node, choice: null }) : null,
      }),
    ],
    [
      "an observation",
      faithful(
        {},
        {
          properties: {
            agreement: always(
              observe({
                replica: (node) => (isLate(0, 1, node.round) ? node.choice : node.decided),
              }),
              agree,
            ),
          },
        },
      ),
    ],
  ])("%s", async (_, model) => {
    expect(await induct(model)).toMatchObject({
      status: "unsupported",
      reason: expect.stringContaining("acts otherwise on opaque rounds"),
    });
  });
});

it("JavaScript agrees on choices, leaders, lists of messages, new sets and restarts", async () => {
  const model = faithful(
    {
      Cast: (node, event, context) => {
        const { self, parameters } = context;
        const own = add<CastVote>(empty, { ...event, round: node.round, by: self });
        const waits = atLeast(parameters.quorum, own) ? null : become(node);
        return oneOf({ casts: replica.Cast(node, event, context), waits });
      },
      Decide: (node, { proof }, { self, peers, nodes }) => {
        const leader = leaderOf(proof.round + 1, nodes.replica);
        return leader === self
          ? become(node, ...peers.map((peer) => to(peer, "Decide", { proof })))
          : become(node, to(leader, "Decide", { proof }));
      },
    },
    {
      scenarios: {
        small: { parameters: { nodes: 2, traitors: 0, rounds: 2 }, faults: { restart: 1 } },
      },
    },
  );
  const role = { ...model.vocabulary.roles["replica"]!, durable: ["round", "choice", "decided"] };
  const vocabulary = { ...model.vocabulary, roles: { replica: role } };
  expect(await induct({ ...model, vocabulary })).toMatchObject({ status: "proved" });
});

describe("the claim for any number of rounds", () => {
  const allRoundsOf = async (model: Model) =>
    (await prove(model, { timeout })).properties[0]!.allRounds;

  it("needs each confirmation", () => {
    const all = (
      ["opaqueRounds", "foldedCertificates", "sampledSizes", "boundedProof", "induction"] as const
    ).map((technique): Confirmation => ({ technique, answer: "no-run" }));
    const claimsWithout = (missing?: Confirmation) => {
      const confirmations = all.filter((confirmation) => confirmation !== missing);
      const result = { status: "proved", lemmas: [], fixed: {}, confirmations } as const;
      return [provesAllRounds("safe", result, []), provesRequestedRounds("safe", result)];
    };

    expect(claimsWithout()).toEqual([true, true]);
    expect(all.map(claimsWithout)).toEqual(all.map((_, at) => [false, at >= 2]));
  });

  it("is refuted by a simulation, if no sample meets a misread round", async () => {
    const isMissed = misread((round, rounds) => round === 1 && rounds === 5);
    expect(
      await allRoundsOf(lapsing((round, rounds) => isMissed(0, 1, round, rounds))),
    ).toMatchObject({
      status: "violated",
      rounds: 5,
      reason: expect.stringContaining("has missed a run"),
    });
  });

  it("is not made if a round is never reached", async () => {
    const stuck = faithful({
      Cast: (node, { value }, { self, nodes }) =>
        node.choice === null
          ? become(
              { ...node, choice: value },
              to(nodes.replica, "Vote", { vote: { round: 0, value, by: self } }),
            )
          : null,
    });
    expect(await allRoundsOf(stuck)).toMatchObject({ reason: "some rounds are never reached" });
  });

  it("is not made if a predicate was only sampled", async () => {
    const model = faithful();
    const rounds = observe({ replica: ({ round }) => round });
    const ordered = always(rounds, (seen) => seen.replica.join() !== "never");
    expect(
      await allRoundsOf({ ...model, properties: { ...model.properties, ordered } }),
    ).toMatchObject({ reason: "part of the model was only sampled" });
  });

  it("names the parameter that is unbounded, and one that is not", async () => {
    const report = await prove(epochs, { timeout });
    expect(report.properties[0]!.allRounds).toMatchObject({ fixed: { roundsPerEpoch: 2 } });
    expect(textOfProof(report)).toContain(
      "for all n > 3t, in any number of epochs, for roundsPerEpoch = 2 and 2 values",
    );
  });
});
