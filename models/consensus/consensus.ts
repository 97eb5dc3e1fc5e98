/**
 * The specification of consensus: at most one value is chosen, and it stays chosen. It says what a
 * consensus protocol must achieve, and nothing about how. `paxos-refinement` checks that Paxos
 * implements it.
 *
 * Source    Lamport, "Byzantizing Paxos by Refinement" (2011), the module Consensus.
 * Network   none: the only node stands for the whole system.
 * Left out  Who proposes and who learns a value, and liveness.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Value = int(1, "values");

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ values: int(1, 9) }),
  roles: {
    system: {
      state: S.Struct({ chosen: S.ReadonlySet(Value) }),
      requests: { Choose: { value: Value } },
    },
  },
});

const system = rules.system({
  Choose: cite("Next", ({ chosen }, { value }) =>
    chosen.size === 0 ? become({ chosen: add(chosen, value) }) : null,
  ),
});

const counts = observe({ system: ({ chosen }) => chosen.size });

export default model({
  name: "consensus",
  source: "Lamport 2011",
  population: () => ({ system: 1 }),
  initial: { system: () => [become({ chosen: empty })] },
  rules: { system },
  properties: {
    /** At most one value is chosen. */
    agreement: always(counts, ({ system }) => system.every((count) => count <= 1)),
    chooses: sometimes(counts, ({ system }) => system.includes(1)),
  },
  scenarios: {
    "three-values": {
      parameters: { values: 3 },
      expect: { verdict: "holds-within-bounds", states: 4 },
    },
  },
});
