/**
 * The specification of a replicated log: there is one log, which only grows, and each replica has
 * applied a prefix of it. It says what log replication must achieve, and nothing about how.
 * `raft-refinement` checks that Raft implements it.
 *
 * Source    Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
 *           version (2014), section 2.
 * Network   none: a replica reads and extends the log in one joint step.
 * Left out  Where commands come from, and liveness.
 */
import {
  always,
  become,
  cite,
  int,
  list,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Entries = list(int(1, "values"), "length");

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    replicas: int(1, 9),
    /** The number of different entries. */
    values: int(1, 9),
    /** The most entries of the log. */
    length: int(1, 9),
  }),
  roles: {
    log: { state: S.Struct({ entries: Entries }) },
    replica: { state: S.Struct({ applied: Entries }), requests: { Reset: {} } },
  },
});

const replica = rules.replica({
  /** A replica loses its state machine in a restart, and has to apply the log again. */
  Reset: cite("2", ({ applied }) => (applied.length > 0 ? become({ applied: [] }) : null)),
});

const applied = observe({ replica: ({ applied }) => applied });

export default model({
  name: "replicated-log",
  source: "Ongaro & Ousterhout 2014",
  population: ({ replicas }) => ({ log: 1, replica: replicas }),
  initial: { log: () => [become({ entries: [] })], replica: () => [become({ applied: [] })] },
  rules: { log: {}, replica },
  joint: {
    /** A replica appends some entries to the log, and applies all of it. */
    Commit: {
      role: "replica",
      with: "log",
      partners: 1,
      fields: { added: Entries },
      rule: cite("2", (_, [log], { added }, { parameters }) => {
        const entries = [...log!.entries, ...added];
        return added.length > 0 && entries.length <= parameters.length
          ? { node: become({ applied: entries }), partners: [become({ entries })] }
          : null;
      }),
    },
    /** A replica applies more of the log. */
    Apply: {
      role: "replica",
      with: "log",
      partners: 1,
      fields: { index: int(1, "length") },
      rule: cite("2", ({ applied }, [log], { index }) =>
        applied.length < index && index <= log!.entries.length
          ? { node: become({ applied: log!.entries.slice(0, index) }), partners: [become(log!)] }
          : null,
      ),
    },
  },
  properties: {
    /** No two replicas apply different entries at the same index. */
    "state-machine-safety": always(applied, ({ replica }) =>
      replica.every((first) =>
        replica.every((other) => first.every((entry, at) => entry === (other[at] ?? entry))),
      ),
    ),
    replicates: sometimes(applied, ({ replica }) => replica.every(({ length }) => length > 0)),
  },
  scenarios: {
    "two-entries": {
      parameters: { replicas: 3, values: 2, length: 2 },
      expect: { verdict: "holds-within-bounds", states: 125 },
    },
  },
});
