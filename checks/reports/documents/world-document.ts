/** Schema of the JSON document of `simulate` for a world. */
import { Schema as S } from "@effect/schema";
import { STATUSES } from "../../results/report.ts";
import { WORLD_EVENTS } from "../../results/world-trace.ts";
import { conclusionField, schemaField, Verdict } from "./documents.ts";
import { count, Counterexample, JsonValue, Step, Text } from "./trace-document.ts";

const Texts = S.Array(S.String);
const described = <A, I>(schema: S.Schema<A, I>, description: string) =>
  schema.annotations({ description });

const WorldStep = S.Struct({
  ...Step.fields,
  event: described(S.Literal(...WORLD_EVENTS), "What happens; `action` is the nearest in a model."),
  time: described(S.NonNegative, "Virtual time, in ms."),
  text: S.String,
  notes: Texts,
  deviations: described(Texts, "The deviations that take effect in this step, other than faults."),
  cause: described(S.NullOr(count), "The step that has scheduled or sent this event, from 1."),
  observed: S.optionalWith(JsonValue, { exact: true }).annotations({
    description: "The variables of the violated property after this step, if they have changed.",
  }),
  skipped: S.optionalWith(count, { exact: true }).annotations({
    description: "In a run of over 2,000 steps, the number that is left out before this one.",
  }),
}).annotations({ identifier: "WorldStep" });

const Call = S.Struct({
  client: S.String,
  key: Text,
  call: JsonValue,
  answer: JsonValue,
  start: count,
  end: S.NullOr(count),
});

const WorldTrace = S.Struct({
  ...Counterexample.omit("chosen", "down", "apart", "without", "timing", "arrays", "loop", "trap")
    .fields,
  steps: S.Array(WorldStep),
  pendingSince: described(S.Array(count), "For each pending message, the step that has sent it."),
  observed: described(
    S.NullOr(
      S.Struct({
        initial: JsonValue,
        arrays: S.Record({ key: S.String, value: S.Literal("list", "map") }),
      }),
    ),
    "The variables that the violated property reads, before the first step.",
  ),
  conflict: described(
    S.NullOr(S.Struct({ guarantee: S.String, isFewest: S.Boolean, calls: S.Array(Call) })),
    "The calls of a history that cannot be ordered.",
  ),
}).annotations({ identifier: "WorldTrace" });

export const WorldDocument = S.Struct({
  ...schemaField,
  module: S.optional(described(S.String, "The file of the world.")),
  exported: S.optional(described(S.String, "The name under which that file exports it.")),
  version: S.Literal(1),
  world: S.String,
  verdict: S.Literal(...Verdict.literals, "nothing-found"),
  property: Text,
  properties: S.Array(S.Struct({ name: S.String, kind: S.String, status: S.Literal(...STATUSES) })),
  hosts: Texts,
  bounds: S.Struct({
    faults: described(S.Record({ key: S.String, value: JsonValue }), "Budgets; null is unlimited."),
    duration: described(S.NullOr(S.NonNegative), "In virtual ms; null for the default."),
    settle: S.NonNegative,
    delays: S.Array(S.NonNegative),
    outages: S.Array(S.NonNegative),
    drift: S.NonNegative,
  }),
  search: S.Struct({
    seed: count,
    runs: count,
    random: count,
    complete: described(S.NullOr(count), "All schedules with up to this many deviations were run."),
    singles: count,
    replayed: described(Text, "The token that was replayed in place of a search."),
  }),
  coverage: S.Struct({
    steps: count,
    simulatedSeconds: S.NonNegative,
    faults: S.Array(S.Struct({ fault: S.String, times: count })),
    witnesses: S.Array(S.Struct({ property: S.String, runs: count })),
    logs: S.optionalWith(
      S.Struct({ lines: count, rules: S.Array(S.Struct({ rule: S.String, times: count })) }),
      { exact: true },
    ).annotations({
      description:
        "With `w.logs`: the lines that the model explains, and how often each rule fired.",
    }),
  }),
  seconds: S.NonNegative,
  stopped: S.NullOr(S.Literal("time", "interrupt", "history", "logs")),
  vacuity: Texts,
  warnings: Texts,
  assumptions: described(Texts, 'What was not explored; each completes "assuming that".'),
  schedule: described(
    S.NullOr(S.Struct({ token: S.String, deviations: Texts, before: count })),
    "The replay token of the violation, its deviations, and their number before shrinking.",
  ),
  reason: described(
    Text,
    "What violates the property: an error, a conflict of calls, or a line of a log.",
  ),
  counterexample: S.NullOr(WorldTrace),
  problem: S.NullOr(S.Struct({ message: S.String, source: Text, host: Text, token: Text })),
  ...conclusionField,
});
