/** Conformance adapter for two-phase commit. The model repeats no message, and has no `retry`. */
import twoPhaseCommit from "../../commit/two-phase-commit.ts";
import { adapt } from "../adapt.ts";

const protocol = twoPhaseCommit({ votes: "on-request", acknowledgesRepeats: false });

export default adapt(() => protocol, {
  names: { CoordinatorTimeout: "prepare-timeout" },
  inputs: {
    VoteYes: () => [{ kind: "request", request: { kind: "vote", isYes: true } }],
    VoteNo: () => [{ kind: "request", request: { kind: "vote", isYes: false } }],
  },
  roles: {
    coordinator: {
      state: (core, { setOf }) => {
        const { phase, yes, acknowledged } = core.view();
        return { phase, yes: setOf(yes!), acknowledged: setOf(acknowledged!) };
      },
    },
    participant: {
      state: (core) => {
        const { phase, vote } = core.view();
        return {
          phase: phase === "uncertain" ? "prepared" : phase,
          vote: vote === null ? "none" : vote === true ? "yes" : "no",
        };
      },
    },
  },
});
