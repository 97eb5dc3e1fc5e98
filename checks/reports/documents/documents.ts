/**
 * Schemas of the JSON documents that the command line writes and reads. Trace files are decoded
 * with them, and the JSON Schemas in `docs/schemas` are generated from them.
 */
import { Schema as S } from "@effect/schema";
import { CONCLUSIONS } from "../../results/conclusion.ts";
import { STATUSES, type CheckReport } from "../../results/report.ts";
import { count, Counterexample, JsonValue, MessageOrNull, Text } from "./trace-document.ts";
import { caveatFields } from "./caveat-fields.ts";

export const Verdict = S.Literal(
  "holds-within-bounds",
  "violated",
  "budget-exceeded",
  "vacuous",
  "invalid-model",
).annotations({ identifier: "Verdict" });

export const Method = S.Literal("search", "composition").annotations({ identifier: "Method" });

const Adversary = S.Struct({
  traitors: count,
  roles: S.optionalWith(S.Array(S.Struct({ role: S.String, traitors: count, nodes: count })), {
    exact: true,
  }).annotations({ description: "The only roles that have traitors, if the model confines them." }),
  coalitions: S.NonNegative,
  flaws: S.optionalWith(S.Array(S.String), { exact: true }).annotations({
    description: "What a signature also passes for, because of the injected bug.",
  }),
  menu: S.NullOr(S.NonNegative),
  strategies: S.NullOr(S.NonNegative).annotations({
    description:
      "Number of adversary strategies; null if unbounded or too large for a JSON number.",
  }),
}).annotations({ identifier: "Adversary" });

const Property = S.Struct({
  name: S.String,
  kind: S.String,
  status: S.Literal(...STATUSES),
  depth: S.NullOr(count),
  lasso: S.optionalWith(
    S.Struct({ length: count, loop: count }).annotations({
      description: "For a violated liveness property: length of the lasso, and of its prefix.",
    }),
    { exact: true },
  ),
  refinement: S.optionalWith(
    S.Struct({
      model: S.String,
      parameters: S.Record({ key: S.String, value: JsonValue }),
      untaken: S.Array(S.String),
    }).annotations({
      description: "For a refinement that holds: the specification, and its rules that never fire.",
    }),
    { exact: true },
  ),
}).annotations({ identifier: "Property" });

export const Problem = S.Struct({
  message: S.String,
  rule: S.String,
  event: Text,
  field: Text,
  source: Text,
}).annotations({ identifier: "Problem" });

const Coverage = S.Struct({
  actions: S.Array(S.Struct({ role: Text, action: S.String, times: S.NonNegative })),
  levels: S.Array(count),
  fields: S.Array(S.Struct({ role: S.String, field: S.String, values: count })),
  pile: S.optionalWith(
    S.NullOr(
      S.Struct({
        tag: S.String,
        most: count,
        rule: Text,
        limits: Text,
        needsDelay: S.optionalWith(S.Literal(true), { exact: true }),
      }),
    ).annotations({
      description:
        "An unbounded channel: messages whose number grows with the depth, and their sender.",
    }),
    { default: () => null },
  ),
  widest: S.optionalWith(
    S.Struct({ rule: S.String, values: count, isForged: S.Boolean }).annotations({
      description:
        "The event with the most payload values in one state; isForged if a traitor sends it.",
    }),
    { exact: true },
  ),
}).annotations({ identifier: "Coverage" });

/** Fields that identify what was checked; part of every document about one scenario. */
export const subjectFields = {
  version: S.Literal(1),
  model: S.String,
  digest: S.String,
  scenario: S.String,
  bug: Text,
  parameters: S.Record({ key: S.String, value: JsonValue }),
};

export const ruleFields = {
  rule: S.String,
  fired: S.Boolean,
  times: S.optionalWith(S.NonNegative, { default: () => 0 }),
  depth: S.optionalWith(S.NullOr(count), { default: () => null }),
  declined: S.optionalWith(count, { default: () => 0 }),
};

/** JSON fields for the limit or interrupt that ended a search early, if any. */
export const stopFields = {
  stopped: S.NullOr(
    S.Literal("states", "depth", "memory", "heap", "time", "interrupt", "strategies"),
  ),
  memoryLimit: S.optionalWith(S.NullOr(S.Int), { default: () => null }),
};

export const reportFields = {
  ...subjectFields,
  method: Method,
  adversary: S.NullOr(Adversary),
  verdict: Verdict,
  property: Text,
  properties: S.Array(Property),
  states: count,
  initial: count,
  generated: count,
  cut: count,
  depth: count,
  seconds: S.NonNegative,
  ...stopFields,
  rules: S.Array(S.Struct(ruleFields)),
  misread: S.optionalWith(
    S.Array(S.String).annotations({
      description: "Names that the model reads, and that are probably misspelt.",
    }),
    { default: () => [] },
  ),
  warnings: S.optionalWith(
    S.Array(S.String).annotations({
      description: "Probable errors in the model, including those in `misread`.",
    }),
    { default: () => [] },
  ),
  vacuity: S.optionalWith(S.Array(S.String), { default: () => [] }),
  ...caveatFields,
  coverage: S.optionalWith(S.NullOr(Coverage), { default: () => null }),
  counterexample: S.NullOr(Counterexample),
  notLeast: S.optionalWith(
    S.NullOr(S.Literal("size", "limit")).annotations({
      description:
        "Why the counterexample, although shortest, may not have the minimal number of faults.",
    }),
    { default: () => null },
  ),
  others: S.optionalWith(S.Array(Counterexample), { default: () => [] }),
  samples: S.optionalWith(S.Array(Counterexample), { default: () => [] }),
  problem: S.NullOr(Problem),
};

export const schemaField = {
  $schema: S.optional(
    S.String.annotations({
      description: "This JSON Schema, as the package exports it; set in files only.",
    }),
  ),
};

/** Optional, since the documents of earlier versions lack it. */
export const conclusionField = {
  conclusion: S.optional(
    S.Literal(...CONCLUSIONS).annotations({
      description:
        "Decides the exit status: passed (0), failed or vacuous (1), invalid (2), incomplete (3). An expected violation passes.",
    }),
  ),
};

/** JSON fields that are written to files but not to stdout. `module` locates the model. */
export const fileFields = {
  ...schemaField,
  module: S.optional(
    S.String.annotations({ description: "The file of the model, if it is not in the catalogue." }),
  ),
};

/** JSON output of `check`, and the file that its `--out` writes. */
export const CheckDocument = S.Struct({ ...fileFields, ...reportFields, ...conclusionField });
export type CheckDocument = CheckReport;

/** JSON output of `witness`, and the file that its `--out` writes. */
export const WitnessDocument = S.Struct({
  ...schemaField,
  ...subjectFields,
  property: S.String,
  status: S.Literal("met", "not-met", "unknown"),
  states: count,
  generated: count,
  depth: count,
  seconds: S.NonNegative,
  stopped: stopFields.stopped,
  memoryLimit: S.NullOr(S.Int),
  assumptions: caveatFields.assumptions,
  fallbacks: caveatFields.fallbacks,
  witness: S.NullOr(Counterexample),
  ...conclusionField,
});

const Scene = S.Struct({
  traitors: S.Array(S.String),
  order: Text.annotations({
    description: "The commander's order; null if a commander is a traitor.",
  }),
  lies: count,
  told: S.Array(
    S.Struct({
      round: count,
      from: S.String,
      to: S.String,
      message: MessageOrNull,
      truth: MessageOrNull,
    }),
  ).annotations({
    description: "The lies; `truth` is the message that a loyal node would have sent.",
  }),
  views: S.Record({ key: S.String, value: JsonValue }).annotations({
    description: "The view of each loyal node: all messages that it has read.",
  }),
  shared: Text.annotations({
    description:
      "A node that cannot distinguish this scene from the next; null for the last scene.",
  }),
}).annotations({ identifier: "Scene" });

const Case = S.Struct({
  runs: count.annotations({
    description: "Number of runs that are symmetric to this one, itself included.",
  }),
  traitors: S.Array(S.String),
  order: Text.annotations({
    description: "The commander's order; null if a commander is a traitor.",
  }),
  votes: S.Record({
    key: S.String,
    value: S.Struct({
      counts: S.Record({ key: S.String, value: JsonValue }),
      decides: JsonValue,
    }),
  }).annotations({
    description: "For each loyal node, the votes that it counted, by sender, and its decision.",
  }),
}).annotations({ identifier: "Case" });

/** JSON output of `scenes`, and the file that its `--out` writes. */
export const ScenesDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  model: S.String,
  parameters: S.Record({ key: S.String, value: JsonValue }),
  adversary: S.NullOr(Adversary),
  outcome: S.Literal("chain", "no-chain", "vacuous", "budget-exceeded"),
  verdict: Verdict.annotations({ description: "Verdict on the model's own decision rule." }),
  failing: S.Array(S.String).annotations({
    description: "Properties that fail under the model's own decision rule.",
  }),
  notChecked: S.optionalWith(
    S.Array(S.String).annotations({ description: "Properties that could not be checked." }),
    { exact: true },
  ),
  givers: S.Array(S.String).annotations({
    description: "The commanders: nodes whose order must be obeyed.",
  }),
  readers: S.Array(S.String).annotations({
    description: "The lieutenants: nodes that receive messages and decide.",
  }),
  scenes: count,
  views: count,
  chain: S.NullOr(S.Array(Scene)).annotations({
    description: "The indistinguishability chain; null if none was found or searched for.",
  }),
  minimal: S.Boolean.annotations({
    description: "Whether no chain of this length needs fewer lies per scene.",
  }),
  cases: S.NullOr(S.Array(Case)).annotations({
    description:
      "All traitor behaviours up to symmetry, if the model's rule holds and it declares votes.",
  }),
  tooManyCases: S.Boolean.annotations({
    description: "Whether `cases` is null because there are too many.",
  }),
  states: count,
  cut: count,
  seconds: S.NonNegative,
  ...stopFields,
  ...conclusionField,
});

/** JSON output of `replay` for a trace file. */
export const ReplayDocument = S.Struct({
  version: S.Literal(1),
  model: S.String,
  scenario: S.String,
  bug: Text,
  property: S.String,
  outcome: S.Literal("violates", "holds", "cannot-happen", "unknown"),
  reason: S.NullOr(S.String),
  length: count,
  sameModel: S.Boolean.annotations({
    description: "Whether the model is unchanged since the trace was recorded.",
  }),
  ...conclusionField,
});

/** JSON output of `replay --path`, and the file that its `--out` writes. */
export const PathDocument = S.Struct({
  ...fileFields,
  ...subjectFields,
  outcome: S.Literal("violates", "meets", "holds"),
  property: Text,
  trace: Counterexample,
  notChecked: S.optionalWith(
    S.Array(S.String).annotations({ description: "Properties that could not be checked." }),
    { exact: true },
  ),
  stopped: S.optionalWith(
    S.Literal("states", "time", "interrupt").annotations({
      description: "Why the search for the goal of an alwaysPossible gave up.",
    }),
    { exact: true },
  ),
  ...conclusionField,
});
