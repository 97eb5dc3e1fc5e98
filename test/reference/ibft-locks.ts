/**
 * Istanbul BFT's locks: two validators lock on different blocks and never unlock, and with a third
 * one stopped no round decides anything.
 *
 * Source    Consensys/quorum #305; the fix is that of Moniz, "The Istanbul BFT Consensus Algorithm"
 *           (2020): a proposal that a quorum's round changes justify overrides a lock.
 * Network   delivers each message at most once, in any order.
 * Left out  Traitors. One node stands for the proposers of all rounds, and counts the votes for
 *           everyone. A quorum changes the round in one step, and only it gets the proposal.
 */
import {
  add,
  always,
  alwaysPossible,
  become,
  empty,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const QUORUM = 3;
const Round = int(0, "rounds");
const Block = S.Literal("a", "b");
const Vote = { round: Round, block: Block };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ rounds: int(2, 6) }),
  roles: {
    proposer: {
      state: S.Struct({
        round: Round,
        prepares: int(0, QUORUM),
        commits: int(0, QUORUM),
        decided: S.ReadonlySet(Block),
      }),
      receives: { Prepare: Vote, Commit: Vote },
    },
    validator: {
      state: S.Struct({ round: Round, lock: S.NullOr(S.Struct(Vote)) }),
      receives: { Propose: Vote, Prepared: Vote },
    },
  },
});

const proposer = rules.proposer({
  Prepare: (node, { round, block }, { nodes }) => {
    if (round !== node.round || node.prepares === QUORUM) return null;
    const next = { ...node, prepares: node.prepares + 1 };
    if (next.prepares < QUORUM) return become(next);
    return become(next, to(nodes.validator, "Prepared", { round, block }));
  },
  Commit: (node, { round, block }) => {
    if (round !== node.round || node.commits === QUORUM) return null;
    const commits = node.commits + 1;
    const decided = commits < QUORUM ? node.decided : add(node.decided, block);
    return become({ ...node, commits, decided });
  },
});

const validator = rules.validator({
  Propose: (node, { from, round, block }) =>
    round < node.round ? null : become(node, to(from, "Prepare", { round, block })),
  Prepared: (node, { from, round, block }) =>
    round < node.round
      ? null
      : become({ round, lock: { round, block } }, to(from, "Commit", { round, block })),
});

/** The original protocol: a validator that has a lock ignores all other blocks. */
const keepingLock =
  (rule: typeof validator.Propose): typeof rule =>
  (node, vote, context) =>
    node.lock === null || node.lock.block === vote.block ? rule(node, vote, context) : null;

const progress = observe({
  proposer: ({ round, decided }, { parameters }) => ({
    roundsLeft: parameters.rounds - round,
    decided: decided.size,
  }),
});

export default model({
  name: "ibft-locks",
  source: "Consensys/quorum #305",
  population: () => ({ proposer: 1, validator: 4 }),
  initial: {
    proposer: () => [become({ round: 0, prepares: 0, commits: 0, decided: empty })],
    validator: () => [become({ round: 0, lock: null })],
  },
  rules: { proposer, validator },
  joint: {
    /** The proposer must propose the block of the quorum's latest lock, if it has one. */
    RoundChange: {
      role: "proposer",
      with: "validator",
      partners: QUORUM,
      fields: { block: Block },
      when: ({ round }, { parameters }) => round < parameters.rounds,
      rule: (node, quorum, { partners, block }) => {
        const [latest] = quorum
          .flatMap(({ lock }) => lock ?? [])
          .toSorted((a, b) => b.round - a.round);
        if (latest !== undefined && latest.block !== block) return null;
        const round = node.round + 1;
        const proposal = to(partners, "Propose", { round, block });
        return {
          node: become({ ...node, round, prepares: 0, commits: 0 }, proposal),
          partners: quorum.map((peer) => become({ ...peer, round })),
        };
      },
    },
  },
  obsolete: {
    proposer: {
      Prepare: (node, { round }) =>
        round < node.round || (round === node.round && node.prepares === QUORUM),
      Commit: (node, { round }) =>
        round < node.round || (round === node.round && node.commits === QUORUM),
    },
    validator: (node, { round }) => round < node.round,
  },
  properties: {
    agreed: always(progress, ({ proposer: [now] }) => now!.decided <= 1),
    decides: sometimes(progress, ({ proposer: [now] }) => now!.decided > 0),
    /** The last round may fail like any other, so it is only there to recover in. */
    "can-decide": alwaysPossible(
      progress,
      ({ proposer: [now] }) => now!.roundsLeft > 0,
      ({ proposer: [now] }) => now!.decided > 0,
    ),
  },
  scenarios: {
    "one-stops": {
      parameters: { rounds: 3 },
      faults: { crash: { validator: 1 } },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 36_894 },
    },
  },
  bugs: {
    "never-unlocks": {
      breaks: "can-decide",
      in: "one-stops",
      length: 17,
      rules: {
        validator: {
          Propose: keepingLock(validator.Propose),
          Prepared: keepingLock(validator.Prepared),
        },
      },
    },
  },
});
