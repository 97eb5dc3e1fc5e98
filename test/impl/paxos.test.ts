import { describe, expect, it } from "vitest";
import { Acceptor, type Cluster, Learner, Proposer } from "../../impl/consensus/paxos.ts";
import { NOTHING, send } from "../../impl/step.ts";

const CLUSTER: Cluster = {
  proposers: [1, 2, 3],
  acceptors: [1, 2, 3],
  learners: [1, 2],
  audience: [3],
  quorums: { prepare: 2, accept: 2 },
};

describe("a Paxos proposer", () => {
  it("retries after a rejection with a higher ballot from its own set", () => {
    const proposer = new Proposer(2, CLUSTER);
    proposer.propose("x");
    proposer.receive(1, { kind: "refused", promised: 9 });
    expect(proposer.propose("x")).toEqual({
      records: [11],
      messages: [{ to: [1, 2, 3], kind: "prepare", ballot: 11 }],
    });
  });

  it("resumes after the last ballot in its log", () => {
    expect(Proposer.recover(3, CLUSTER, [3, 6]).nextBallot).toBe(9);
  });

  it("ignores duplicate promises and promises from unknown sites", () => {
    const proposer = new Proposer(1, CLUSTER);
    const promise = { kind: "promise", ballot: 1, accepted: null } as const;
    proposer.propose("x");
    for (const site of [2, 2, 4]) expect(proposer.receive(site, promise)).toEqual(NOTHING);
    expect(proposer.receive(3, promise)).toEqual(
      send({ to: [1, 2, 3], kind: "accept", ballot: 1, value: "x" }),
    );
  });
});

it("an acceptor rejects a lower ballot with its promised ballot, without writing to disk", () => {
  const acceptor = Acceptor.recover(CLUSTER, [{ promised: 5, accepted: null }]);
  const refusal = send({ to: [1], kind: "refused", promised: 5 });
  expect(acceptor.receive(1, { kind: "prepare", ballot: 4 })).toEqual(refusal);
  expect(acceptor.receive(1, { kind: "accept", ballot: 4, value: "x" })).toEqual(refusal);
});

it("a learner needs a quorum of acceptors in the same ballot", () => {
  const learner = new Learner(CLUSTER);
  for (const [site, ballot] of [
    [1, 1],
    [2, 2],
    [4, 2],
  ] as const)
    learner.receive(site, { kind: "accepted", ballot, value: "x" });
  expect(learner.learned).toBeNull();
  expect(learner.receive(3, { kind: "accepted", ballot: 2, value: "x" })).toEqual(
    send({ to: [3], kind: "learned", value: "x" }),
  );
  expect(learner.learned).toBe("x");
});
