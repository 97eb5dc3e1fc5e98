/** Runs the induction alone on protocols that try to break it. A real run confirms each of their bugs. */
import { describe, expect, it } from "vitest";
import { Deadline } from "../../../checks/base/deadline.ts";
import { prove, simulate } from "../../../checks/index.ts";
import { AllRoundsProver } from "../../../checks/proofs/prove/all-rounds/all-rounds.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { openFlowAbstraction } from "../../../checks/proofs/prove/flows/flow-abstraction.ts";
import { Prover } from "../../../checks/proofs/prove/prover.ts";
import { Solver } from "../../../checks/proofs/solver/solver.ts";
import {
  add,
  always,
  atLeast,
  atLeastVoters,
  become,
  certificate,
  consistent,
  contentsOf,
  dropVotes,
  facts,
  hasVoted,
  highest,
  int,
  mixedCertificate,
  type Model,
  Schema as S,
  signed,
} from "../../../models/language/protocol.ts";
import { runs } from "../../support/tiers.ts";
import { toolsFor } from "../flows/tools.ts";
import { comparingIdentities, expiring, leading, remembering } from "./ballots.ts";
import { agree, faithful, observe, replica, Round, to, Value, Vote } from "./faithful.ts";

type Rules = typeof replica;
type Replica = Parameters<Rules["Vote"]>[0];
type CastVote = Parameters<Rules["Vote"]>[1]["vote"];

const induct = async (model: Model, assume = model.resilience) => {
  const family = new Family(model, {});
  const tools = await toolsFor(family.condition(assume));
  const { extraction } = await openFlowAbstraction(family, tools);
  return new AllRoundsProver(extraction!, tools).prove("agreement");
};

const simulated = async (model: Model, parameters = {}) =>
  (
    await simulate(model, {
      guided: false,
      seed: 1,
      runs: 3_000,

      parameters: { rounds: 6, ...parameters },
    })
  ).verdict;

/** A replica forgets its choice if the test passes. */
const forgetting = (test: (node: Replica, rounds: number) => boolean): Model =>
  faithful({
    // Otherwise nearly all random runs would decide before a replica forgets.
    Decide: () => null,
    Vote: (node, event, context) =>
      event.vote.round + 1 === node.round ? replica.Vote(node, event, context) : null,
    Cast: (node, event, context) =>
      replica.Cast(
        test(node, context.parameters.rounds) ? { ...node, choice: null } : node,
        event,
        context,
      ),
  });

/** A replica decides for an arriving vote if the test passes. */
const deciding = (
  test: (votes: Replica["votes"], vote: CastVote, quorum: number) => boolean,
  keep = (votes: Replica["votes"], vote: CastVote) => add(votes, vote),
): Model =>
  faithful({
    Vote: (node, { vote }, { parameters }) => {
      if (node.decided !== null) return null;
      const votes = keep(node.votes, vote);
      return become({
        ...node,
        votes,
        decided: test(votes, vote, parameters.quorum) ? vote.value : null,
      });
    },
  });

const withProperty = (agreement: Model["properties"][string]): Model =>
  faithful({}, { properties: { agreement } });

/** Replaces the schemas of some events, in a model with one role. */
const withEvents = (model: Model, kind: "requests" | "receives", events: object): Model => {
  const [name, role] = Object.entries(model.vocabulary.roles)[0]!;
  const roles = { [name]: { ...role, [kind]: { ...role[kind], ...events } } };
  return { ...model, vocabulary: { ...model.vocabulary, roles } };
};

const twoLeaders = leading(({ round, value }) => (value === "a" ? round : round + 1));

/** Decides on enough votes of a round, unless more than `spare` of them are heeded objections. */
const unopposed = (spare: number, isHeeded: (round: number) => boolean): Model =>
  deciding(
    (votes, { round, value }, quorum) =>
      atLeast(quorum + spare, votes, { round }) &&
      !atLeast(
        spare + 1,
        votes,
        (vote) => vote.round === round && vote.value !== value && isHeeded(vote.round),
      ),
  );

/** Decides on a quorum of a round, unless a vote for the other value ranks above 0. */
const ranking = (rankOfOther: (round: number) => number): Model =>
  deciding(
    (votes, { round, value }, quorum) =>
      atLeast(quorum, votes, { round }) &&
      highest(
        votes,
        (vote) => (vote.round === round ? vote : null),
        (vote) => (vote.value === value ? 0 : rankOfOther(vote.round)),
        "last",
      )?.value === value,
  );

/** Forwards a quorum of any votes. Its receiver decides if all but `spare` of a quorum agree. */
const forwarding = (spare: number): Model =>
  withEvents(
    {
      ...faithful({
        Vote: (node, { vote }, { peers, parameters }) => {
          if (hasVoted(node.votes, vote.by)) return null;
          const votes = add(node.votes, vote);
          if (!atLeast(parameters.quorum, votes)) return become({ ...node, votes });
          const decide = {
            proof: { round: vote.round, value: vote.value },
            votes: contentsOf(votes),
          };
          return become(node, to(peers, "Decide", decide as never));
        },
        Decide: (node, message, { parameters }) => {
          const { proof, votes } = message as typeof message & Pick<Replica, "votes">;
          return node.decided === null && atLeast(parameters.quorum - spare, votes, proof)
            ? become({ ...node, decided: proof.value })
            : null;
        },
      }),
      countsInCertificates: true,
    },
    "receives",
    {
      Decide: {
        proof: S.Struct({ round: Round, value: Value }),
        votes: mixedCertificate(Vote, "quorum"),
      },
    },
  );

/** Reads the highest vote without a test for null, once a quorum has been stored. */
const readingHighest = faithful({
  Vote: (node, { vote }, { parameters }) => {
    if (node.decided !== null) return null;
    const { round, value } = vote;
    if (!atLeast(parameters.quorum, node.votes, { round, value }))
      return become({ ...node, votes: add(node.votes, vote) });
    const best = highest(
      node.votes,
      (old) => (old.value === value ? { value } : null),
      () => 0,
    );
    return become({ ...node, decided: best!.value });
  },
});

/** Nodes may crash. A replica announces a value without a round if the test passes, and others relay it. */
const announcing = (test: Parameters<typeof deciding>[0]): Model => {
  const { traitors: _, ...model } = faithful(
    {
      Vote: (node, { vote }, { peers, parameters }) => {
        const votes = add(node.votes, vote);
        return test(votes, vote, parameters.quorum)
          ? become(node, to(peers, "Decide", { value: vote.value } as never))
          : become({ ...node, votes });
      },
      Decide: (node, message, { peers }) => {
        const { value } = message as typeof message & Pick<CastVote, "value">;
        return node.decided === null
          ? become({ ...node, decided: value }, to(peers, "Decide", { value } as never))
          : null;
      },
    },
    {
      thresholds: { quorum: "> n / 2" },
      resilience: "n > 2t",
      scenarios: {
        small: { parameters: { nodes: 2, crashes: 1, rounds: 2 }, faults: { crash: "crashes" } },
      },
    },
  );
  const parameters = S.Struct({
    nodes: int(2, 9),
    crashes: int(0, 4),
    rounds: int(1, 9),
    quorum: int(1, 9),
    isFickle: S.Boolean,
  });
  const vocabulary = { ...model.vocabulary, parameters };
  return withEvents({ ...model, vocabulary }, "receives", { Decide: { value: Value } });
};

const Decision = S.Struct({ round: int(0, 9), value: S.Literal("a", "b") });
const choices = observe({
  replica: ({ round, choice }) => (choice === null ? [] : [{ round, value: choice }]),
});

describe("the induction proves", () => {
  it("agreement, and words its lemmas", async () => {
    expect(await induct(faithful())).toMatchObject({
      status: "proved",
      lemmas: [
        "once a is decided, no loyal replica sees a quorum of votes for b in a later round",
        "once b is decided, no loyal replica sees a quorum of votes for a in a later round",
      ],
    });
  });

  it.each<[string, Model]>([
    [
      "a quorum that a function selects",
      deciding((votes, { round, value }, quorum) =>
        atLeast(quorum, votes, (vote) => vote.round === round && vote.value === value),
      ),
    ],
    ["a quorum that implies a highest vote", readingHighest],
    [
      "a quorum that a loop tests",
      deciding((votes, { round, value }, quorum) => {
        for (let r = 0; r <= round; r++)
          if (!atLeast(quorum, votes, { round: r, value })) return false;
        return true;
      }),
    ],
    [
      "facts that conflict only if quorums hold them",
      withProperty(
        consistent(facts(Decision, choices, { holders: "quorum" }), {
          conflict: (one, other) => one.value !== other.value,
        }),
      ),
    ],
  ])("%s", async (_, model) => {
    expect(await induct(model)).toMatchObject({ status: "proved" });
  });
});

it("repeats an induction that a limit has stopped, but not one that has finished", async () => {
  const family = new Family(faithful(), {});
  const scope = family.condition(family.model.resilience);
  const prover = await Prover.open(family, openFlowAbstraction, scope, {}, new Deadline());
  const tools = await toolsFor(scope);
  const expired = { ...tools, solver: await Solver.open({ cancellation: () => "time" }) };

  await expect(prover.induct("agreement", expired)).rejects.toMatchObject({ stopped: "time" });
  expect(await prover.induct("agreement", tools)).toMatchObject({ status: "proved" });
  expect(await prover.induct("agreement", expired)).toMatchObject({ status: "proved" });
});

describe("the induction tells a right from a wrong use of", () => {
  type Pair = [use: string, right: Model, wrong: Model];
  const larger: Pair[] = [
    ["a threshold that is missed", unopposed(1, () => true), unopposed(1, (round) => round > 0)],
    ["counts in a certificate", forwarding(0), forwarding(1)],
  ];

  it.each<Pair>([
    ...runs({ usual: [], nightly: larger }),
    ["a vote that is absent", unopposed(0, () => true), unopposed(0, (round) => round > 0)],
    ["the highest report", ranking((round) => round + 1), ranking((round) => round)],
    ["one leader in each round", leading(({ round }) => round), twoLeaders],
    ["a node's own votes", remembering(() => false), remembering((old, round) => old + 2 < round)],
    [
      "votes with a second round",
      expiring((round, isRepeated) => (isRepeated ? [] : [round + 1])),
      expiring((round, isRepeated) => [round + (isRepeated ? 2 : 1)]),
    ],
    [
      "announcements",
      announcing((votes, { round, value }, quorum) => atLeast(quorum, votes, { round, value })),
      announcing(
        (votes, { round, value }, quorum) => round > 0 || atLeast(quorum, votes, { round, value }),
      ),
    ],
    [
      "distinct voters",
      deciding((votes, { round, value }, quorum) => atLeastVoters(quorum, votes, { round, value })),
      // A replica that has voted twice is enough.
      deciding(
        (votes, { value }) => atLeast(2, votes, { value }) && !atLeastVoters(2, votes, { value }),
      ),
    ],
  ])("%s", async (_, right, wrong) => {
    expect(await induct(right)).toMatchObject({ status: "proved" });
    expect(await simulated(wrong, { nodes: 3, rounds: 4 })).toBe("violated");
    expect(await induct(wrong)).toMatchObject({ status: "failed" });
  });
});

describe("the induction does not prove a protocol that", () => {
  const noLemma = /^no lemma excludes/;
  const countsRounds = /\(.*induction.full.test.ts:\d+\): it counts rounds/;

  it.each<[string, Model, RegExp]>([
    ["forgets in a late round", forgetting(({ round }) => round === 3), countsRounds],
    ["forgets if there are many rounds", forgetting((_, rounds) => rounds > 5), countsRounds],
    ["forgets in every fourth round", forgetting(({ round }) => round % 4 === 3), noLemma],
    [
      "forgets for a negative remainder",
      forgetting(({ round }) => (1 - round) % 2 === -1),
      noLemma,
    ],
    [
      "forgets by a sum of rounds",
      forgetting(({ round }, rounds) => round + round === rounds),
      noLemma,
    ],
    [
      "forgets by the minimum of rounds",
      forgetting(({ round }) => Math.min(round, 2) !== round),
      /./,
    ],
    [
      "looks its round up",
      forgetting(({ round }) => [0, 0, 0, 1][round] === 1),
      /looks up a round/,
    ],
    [
      "reads its round among all its fields",
      forgetting((node) => Object.values(node).includes(3)),
      countsRounds,
    ],
    [
      "forgets in a late iteration",
      forgetting(({ round }) => {
        for (let r = round; r > 0; r--) if (r + 2 === round) return true;
        return false;
      }),
      /./,
    ],
    [
      "counts iterations",
      forgetting(({ round }) => {
        let count = 0;
        for (let r = 0; r < round; r++) count++;
        return count > 2;
      }),
      /changes a value in a loop over rounds/,
    ],
    [
      "tests every second round",
      deciding((votes, { round, value }, quorum) => {
        for (let r = round % 2; r <= round; r += 2)
          if (r < 3 && r === round && !atLeast(quorum, votes, { round: r, value })) return false;
        return true;
      }),
      /loops over rounds/,
    ],
    [
      "counts one voter in several rounds",
      deciding((votes, { value }, quorum) => atLeast(quorum, votes, { value })),
      noLemma,
    ],
    [
      "keeps voters distinct only within a round",
      deciding(
        (votes, { value }, quorum) => atLeast(quorum, votes, { value }),
        (votes, vote) =>
          hasVoted(votes, vote.by, { round: vote.round }) ? votes : add(votes, vote),
      ),
      noLemma,
    ],
    [
      "drops the votes of only some other rounds",
      deciding(
        (votes, { value }, quorum) => atLeast(quorum, votes, { value }),
        (votes, vote) =>
          add(
            dropVotes(votes, ({ round }) => round > vote.round || round + 1 === vote.round),
            vote,
          ),
      ),
      noLemma,
    ],
    [
      "casts two votes in one step",
      expiring((round, isRepeated) => (isRepeated ? [] : [round + 1, round + 2])),
      noLemma,
    ],
    ["compares records by Object.is", comparingIdentities, /by identity/],
    [
      "has a request only for late rounds",
      withEvents(twoLeaders, "requests", {
        Cast: { value: Value, round: Round.pipe(S.filter((round) => round > 4)) },
      }),
      /^voter.Cast.*no value/,
    ],
    [
      "is observed through the order of a set",
      {
        ...forgetting(({ round }) => round > 0),
        properties: {
          agreement: always(
            observe({ replica: ({ decided }) => new Set([decided, "0"]) }),
            (seen) => agree({ replica: seen.replica.map((sorted) => [...sorted][1]) }),
          ),
        },
      },
      noLemma,
    ],
    [
      "has one fact with its round in either of two places",
      withProperty(
        consistent(
          facts(
            S.Tuple(int(0, 9), int(0, 9), Value),
            observe({
              replica: ({ round, choice }) =>
                Value.literals.flatMap((value) =>
                  choice
                    ? [choice === "a" ? ([round, 3, value] as const) : ([3, round, value] as const)]
                    : [],
                ),
            }),
            { holders: 2 },
          ),
          { conflict: (one, other) => one[2] !== other[2] },
        ),
      ),
      /have holders, but no round/,
    ],
    [
      "derives a parameter from the rounds",
      faithful({}, { defaults: { isFickle: (given) => (given as { rounds: number }).rounds > 5 } }),
      /^defaults.isFickle/,
    ],
    [
      "is observed differently in late rounds",
      withProperty(
        always(
          observe({ replica: ({ round, decided, choice }) => (round > 3 ? choice : decided) }),
          agree,
        ),
      ),
      /it compares rounds/,
    ],
    [
      "has facts that conflict at a distance",
      withProperty(
        consistent(facts(Decision, choices), {
          conflict: (one, other) => one.round - other.round > 3,
        }),
      ),
      countsRounds,
    ],
    [
      "forbids a late fact",
      withProperty(consistent(facts(Decision, choices), { never: ({ round }) => round > 3 })),
      /no form of agreement/,
    ],
  ])("%s", async (_, model, reason) => {
    expect(await simulated(model)).toBe("violated");
    expect(await induct(model)).toMatchObject({ reason: expect.stringMatching(reason) });
  });

  it("has quorums that share only a traitor", async () => {
    const model = faithful({}, { thresholds: { quorum: "> n / 2" } });
    expect(await simulated(model, { nodes: 5, traitors: 1, rounds: 2 })).toBe("violated");
    expect(await induct(model)).toMatchObject({ status: "failed" });
    expect(await induct(model, "t = 0")).toMatchObject({ status: "proved" });
  });

  it("trusts announcements that a traitor may send", async () => {
    const model = withEvents(faithful({ Vote: () => null }), "receives", {
      Decide: { proof: S.Struct({ value: Value }) },
    });
    expect(await simulated(model, { nodes: 4, traitors: 1, rounds: 2 })).toBe("violated");
    expect(await induct(model)).toMatchObject({ status: "failed" });
  });

  it("needs no certificate for one special round", async () => {
    const proof = S.Union(
      certificate(Vote, "quorum"),
      S.Struct({ round: S.Literal(-1), value: Value }),
    );
    const model = withEvents(faithful(), "receives", { Decide: { proof } });
    expect(await simulated(model, { nodes: 4, traitors: 1, rounds: 2 })).toBe("violated");
    expect(await induct(model)).toMatchObject({
      reason: expect.stringContaining("only their rounds"),
    });
  });

  const Pledge = signed({ value: Value });

  /** The set `votes` holds a kind of signature that no message carries, and its quorum is t + 1. */
  const pledging = (rules: Parameters<typeof faithful>[0]) => {
    const base = faithful({ Decide: () => null, ...rules }, { thresholds: { quorum: "t + 1" } });
    const role = base.vocabulary.roles["replica"]!;
    const state = S.Struct({
      round: Round,
      choice: S.Null,
      decided: S.NullOr(Value),
      votes: S.ReadonlySet(Pledge),
    });
    return { ...base, vocabulary: { ...base.vocabulary, roles: { replica: { ...role, state } } } };
  };

  it("reaches t + 1 with a signature that it first gives in a late round", async () => {
    const model = pledging({
      Vote: () => null,
      Cast: (node, { value }, { self, parameters: { rounds, quorum } }) => {
        if (node.round < 2)
          return node.round + 1 < rounds ? become({ ...node, round: node.round + 1 }) : null;
        const pledges = add<typeof Pledge.Type>(node.votes, { value, by: self });
        return atLeast(quorum, pledges, { value }) ? become({ ...node, decided: value }) : null;
      },
    });

    expect(await simulated(model)).toBe("violated");
    expect(await induct(model)).toMatchObject({
      reason: expect.stringContaining("a new kind of signature"),
    });
  });

  it("reaches t + 1 with a signature that it forges in a late round", async () => {
    const model = pledging({
      Cast: (node, { value }, { self, peers, parameters: { rounds } }) => {
        if (node.round + 1 >= rounds) return null;
        const vote = { round: node.round, value, by: self };
        return become({ ...node, round: node.round + 1 }, to(peers, "Vote", { vote }));
      },
      Vote: (node, { vote: { round, value, by } }, { self, parameters: { quorum } }) => {
        if (node.decided !== null || by === self) return null;
        if (round < 2) return value === "a" ? become({ ...node, decided: value }) : null;
        const pledges = add<typeof Pledge.Type>(node.votes, { value, by });
        return atLeast(quorum, pledges, { value }) ? become({ ...node, decided: value }) : null;
      },
    });

    expect(await simulated(model)).toBe("violated");
    expect(await induct(model)).toMatchObject({ reason: expect.stringContaining("forge") });
    await expect(prove(model, { parameters: { rounds: 4 } })).rejects.toThrow("it forges");
  });

  it("forges a certificate in a late round", async () => {
    const model = faithful({
      Cast: (node, event, context) =>
        node.round === 3 && node.decided === null
          ? become(node, to(context.peers, "Decide", { proof: { round: node.round, ...event } }))
          : replica.Cast(node, event, context),
    });
    expect(await simulated(model)).toBe("invalid-model");
    expect(await induct(model)).toMatchObject({
      reason: expect.stringContaining("may forge a certificate"),
    });
  });
});
