/** Type-level tests of refinement mappings. */
import atomicCommit from "../../models/commit/atomic-commit.ts";
import { phases } from "../../models/commit/two-phase-commit.ts";
import { refines } from "../../models/language/protocol.ts";

const working = { participant: [{ phase: "working" }] } as const;

refines(atomicCommit, phases, (_, { nodes }) => ({
  participant: nodes.participant.map((id) => ({
    phase: id === nodes.participant[0] ? "working" : "aborted",
  })),
}));

// @ts-expect-error a role that the specification does not have
refines(atomicCommit, phases, () => ({ participants: [{ phase: "working" }] }));

// @ts-expect-error a field that the specification does not have
refines(atomicCommit, phases, () => ({ participant: [{ fase: "working" }] }));

refines(atomicCommit, phases, ({ participant }) => ({
  // @ts-expect-error the phase "asked" is not one of the specification
  participant: participant.map((phase) => ({ phase })),
}));

// @ts-expect-error a role that is not observed
refines(atomicCommit, phases, (seen) => seen.participants && working);

// @ts-expect-error the setting is that of the specification, which has no coordinator
refines(atomicCommit, phases, (_, { nodes }) => nodes.coordinator && working);

const same = () => working;

refines(atomicCommit, phases, same, ({ nodes }: { nodes: number }) => ({ participants: nodes }));

// @ts-expect-error a parameter that the specification does not have
refines(atomicCommit, phases, same, () => ({ participant: 2 }));

// @ts-expect-error a specification that is no model
refines(phases, phases, same);
