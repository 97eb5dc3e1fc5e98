/** Conformance adapter for two-phase commit. The model repeats no message, and has no `retry`. */
import { adapt } from "../../adapter.ts";
import twoPhaseCommit from "../../commit/two-phase-commit.ts";

const protocol = twoPhaseCommit({ votes: "on-request", acknowledgesRepeats: false });

export default adapt(() => protocol, {
  names: { CoordinatorTimeout: "prepare-timeout" },
  requests: { VoteYes: { kind: "vote", isYes: true }, VoteNo: { kind: "vote", isYes: false } },
  roles: {
    coordinator: (core, { setOf }) => {
      const { phase, yes, acknowledged } = core.view();
      return { phase, yes: setOf(yes!), acknowledged: setOf(acknowledged!) };
    },
    participant: (core) => {
      const { phase, vote } = core.view();
      return {
        phase: phase === "uncertain" ? "prepared" : phase,
        vote: vote === null ? "none" : vote === true ? "yes" : "no",
      };
    },
  },
});
