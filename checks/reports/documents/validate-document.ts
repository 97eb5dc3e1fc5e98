/** Schema of the JSON document of `validate`. */
import { Schema as S } from "@effect/schema";
import { conclusionField, Problem, schemaField, stopFields, subjectFields } from "./documents.ts";
import { count, Counterexample, JsonValue, Step, Text } from "./trace-document.ts";

const Texts = S.Array(S.String);
const placeFields = { file: S.String, line: count };

const Reason = S.Struct({
  kind: S.Literal("guard", "state", "sends", "unsent", "undone").annotations({
    description:
      "guard: the rule is not enabled. state, sends: its result differs from the log. unsent: the message cannot be delivered. undone: the restart loses a step whose message was received.",
  }),
  rule: Text,
  source: Text,
  section: Text,
  guard: Text.annotations({
    description: "For a rule that is not enabled, the source location of its last read.",
  }),
  text: S.String,
}).annotations({ identifier: "Reason" });

const Rejection = S.Struct({
  node: S.String,
  ...placeFields,
  logged: S.String.annotations({ description: "The line's value as JSON; a long one is cut." }),
  reasons: S.Array(Reason),
  unlogged: Texts.annotations({
    description: "The rules of which one unlogged step would explain the line.",
  }),
}).annotations({ identifier: "Rejection" });

const ExcerptStep = S.Struct({
  ...Step.fields,
  at: S.NullOr(S.Struct(placeFields)).annotations({ description: "Null if it is not logged." }),
  status: S.Literal("taken", "undone", "rejected"),
  before: JsonValue,
  cause: S.NullOr(count).annotations({
    description: "The step of the excerpt, from 1, that sent the message that this one receives.",
  }),
}).annotations({ identifier: "ExcerptStep" });

export const ValidateDocument = S.Struct({
  ...schemaField,
  ...subjectFields,
  verdict: S.Literal(
    "explained",
    "not-explained",
    "violated",
    "vacuous",
    "budget-exceeded",
    "invalid-model",
  ),
  bounds: S.Struct({ window: count, unlogged: Texts, maxUnlogged: count }),
  assumptions: Texts,
  lines: S.Struct({ read: count, explained: count, undone: count, skipped: count }).annotations({
    description: "`explained` includes `undone`; `skipped` counts the lines of other loggers.",
  }),
  nodes: S.Array(
    S.Struct({ node: S.String, name: S.String, lines: count, compared: Texts }),
  ).annotations({
    description:
      "`name` is the log's name for a node; `compared` the fields of its state that lines give.",
  }),
  rules: S.Array(
    S.Struct({ name: S.String, logged: count, unlogged: count, ignored: count }),
  ).annotations({
    description: "How often each rule fired, and how often it was not enabled for a message.",
  }),
  properties: S.Array(
    S.Struct({
      name: S.String,
      kind: S.String,
      status: S.Literal("holds", "violated", "not-judged"),
    }),
  ),
  violation: S.NullOr(
    S.Struct({ property: S.String, at: S.NullOr(S.Struct({ node: S.String, ...placeFields })) }),
  ),
  rejection: S.NullOr(Rejection).annotations({
    description: "The first line that no state survives; over budget, where the best run ended.",
  }),
  excerpt: S.NullOr(
    S.Struct({ ...Counterexample.fields, steps: S.Array(ExcerptStep) }),
  ).annotations({
    description: "The steps that matter to the verdict. Others lie between them, so it is no run.",
  }),
  warnings: Texts,
  ...stopFields,
  problem: S.NullOr(Problem),
  seconds: S.NonNegative,
  ...conclusionField,
});
