/**
 * Two-phase commit implements atomic commit. The refinement mapping hides the coordinator, the
 * messages and the phase in which a participant has been asked for its vote.
 *
 * Source    Gray & Lamport, "Consensus on Transaction Commit" (2006), section 3; the rules are those
 *           of `two-phase-commit`.
 * Network   delivers every message once, in any order, with any delay; nodes may crash permanently.
 * Left out  Liveness: a blocked run refines the specification too.
 */
import { become, type Model, refines } from "../language/protocol.ts";
import atomicCommit from "./atomic-commit.ts";
import twoPhaseCommit, { phases } from "./two-phase-commit.ts";

const two = { parameters: { participants: 2 } };

const refinement: Model = {
  ...twoPhaseCommit,
  name: "two-phase-commit-refinement",
  // The joint steps of the specification need two participants.
  vocabulary: { ...twoPhaseCommit.vocabulary, parameters: atomicCommit.vocabulary.parameters },
  properties: {
    /** Every step is a step of `atomic-commit`, or changes none of its participants. */
    "commits-atomically": refines(atomicCommit, phases, ({ participant }) => ({
      participant: participant.map((phase) => ({ phase: phase === "asked" ? "working" : phase })),
    })),
  },
  scenarios: {
    "nobody-crashes": { ...two, expect: { verdict: "holds-within-bounds", states: 391 } },
    "one-crashes": {
      ...two,
      faults: { crash: 1 },
      expect: { verdict: "holds-within-bounds", states: 1_564 },
    },
  },
  bugs: {
    /**
     * A participant takes back its abort when a late `Prepare` arrives. No state has both a commit
     * and an abort, so the invariant `atomicity` of `two-phase-commit` does not find this.
     */
    "takes-back-its-abort": {
      breaks: "commits-atomically",
      in: "nobody-crashes",
      length: 3,
      rules: {
        participant: { Prepare: (node) => become<{ phase: string }>({ ...node, phase: "asked" }) },
      },
    },
    "decides-on-first-vote": {
      ...twoPhaseCommit.bugs["decides-on-first-vote"]!,
      breaks: "commits-atomically",
      length: 5,
    },
  },
};

export default refinement;
