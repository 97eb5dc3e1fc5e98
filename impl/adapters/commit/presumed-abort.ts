/** Conformance adapter for presumed abort. The model's `log` is the last record. */
import { adapt } from "../../adapter.ts";
import presumedAbort from "../../commit/presumed-abort.ts";

export default adapt(() => presumedAbort(), {
  names: { DecisionRequest: "inquiry" },
  roles: {
    coordinator: (core, { setOf }, { records }) => {
      const { phase, responded } = core.view();
      return {
        phase,
        log: records.at(-1) === "commit" ? "commit" : "empty",
        yes: setOf(phase === "collecting" ? responded! : []),
        acknowledged: setOf(phase === "committed" ? responded! : []),
      };
    },
    participant: (core, _, { records }) => ({
      phase: core.view().phase,
      log: records.findLast((record) => typeof record === "string") ?? "empty",
    }),
  },
});
