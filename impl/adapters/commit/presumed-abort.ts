/** Conformance adapter for presumed abort. The model's `log` is the last record. */
import presumedAbort from "../../commit/presumed-abort.ts";
import { adapt } from "../adapt.ts";

const protocol = presumedAbort();

export default adapt(() => protocol, {
  names: { DecisionRequest: "inquiry" },
  roles: {
    coordinator: {
      state: (core, { setOf }, { records }) => {
        const { phase, responded } = core.view();
        return {
          phase,
          log: records.at(-1) === "commit" ? "commit" : "empty",
          yes: setOf(phase === "collecting" ? responded! : []),
          acknowledged: setOf(phase === "committed" ? responded! : []),
        };
      },
    },
    participant: {
      state: (core, _, { records }) => ({
        phase: core.view().phase,
        log: records.findLast((record) => typeof record === "string") ?? "empty",
      }),
    },
  },
});
