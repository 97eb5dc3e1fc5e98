/**
 * The specification of atomic commit: a participant commits only if all are prepared, and aborts
 * only if none has committed. It says what a commit protocol must achieve, and nothing about how.
 * `two-phase-commit-refinement` checks that two-phase commit implements it.
 *
 * Source    Gray & Lamport, "Consensus on Transaction Commit" (2006), the module TCommit.
 * Network   none: a participant that decides reads the states of all others in one joint step.
 * Left out  Failures and liveness: a participant that has crashed is one that takes no step.
 */
import {
  always,
  become,
  cite,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Participant = S.Struct({ phase: S.Literal("working", "prepared", "committed", "aborted") });
type Participant = typeof Participant.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ participants: int(2, 20) }),
  roles: { participant: { state: Participant, requests: { Prepare: {} } } },
});

const participant = rules.participant({
  Prepare: cite("A.1", ({ phase }) => (phase === "working" ? become({ phase: "prepared" }) : null)),
});

const decide = (phase: Participant["phase"], others: readonly Participant[]) => ({
  node: become<Participant>({ phase }),
  partners: others.map((other) => become<Participant>(other)),
});

const withAll = { role: "participant", with: "participant", partners: "all" } as const;

const phases = observe({ participant: ({ phase }) => phase });

export default model({
  name: "atomic-commit",
  source: "Gray & Lamport 2006",
  population: ({ participants }) => ({ participant: participants }),
  initial: { participant: () => [become({ phase: "working" })] },
  rules: { participant },
  joint: {
    Commit: {
      ...withAll,
      when: ({ phase }) => phase === "prepared",
      rule: cite("A.1", (_, others) =>
        others.every(({ phase }) => phase === "prepared" || phase === "committed")
          ? decide("committed", others)
          : null,
      ),
    },
    Abort: {
      ...withAll,
      when: ({ phase }) => phase === "working" || phase === "prepared",
      rule: cite("A.1", (_, others) =>
        others.every(({ phase }) => phase !== "committed") ? decide("aborted", others) : null,
      ),
    },
  },
  properties: {
    /** No two participants reach different decisions. */
    atomicity: always(
      phases,
      ({ participant }) => !(participant.includes("committed") && participant.includes("aborted")),
    ),
    commits: sometimes(phases, ({ participant }) => participant.every((it) => it === "committed")),
  },
  scenarios: {
    /** TLC finds the same number of states. */
    three: {
      parameters: { participants: 3 },
      expect: { verdict: "holds-within-bounds", states: 34, generated: 94, depth: 7 },
    },
  },
});
