/**
 * Schema of the JSON document of `conform`. The JSON Schema in `docs/schemas` is generated from it.
 */
import { Schema as S } from "@effect/schema";
import { uncheckedField } from "./caveat-fields.ts";
import { conclusionField, Problem, stopFields } from "./documents.ts";
import {
  count,
  InitiallyPartitioned,
  InitiallyDown,
  JsonValue,
  Step,
  Text,
} from "./trace-document.ts";

const Sends = S.Array(S.Struct({ to: S.String, tag: S.String, payload: JsonValue }));

const Reaction = S.Struct({ state: JsonValue, sends: Sends }).annotations({
  identifier: "Reaction",
  description: "The state of the node after the event, and the messages that it sends.",
});

const Event = S.Struct({
  kind: S.Literal("message", "timer", "request", "round", "restart"),
  tag: S.String,
  from: Text,
  round: count,
  payload: JsonValue,
}).annotations({ identifier: "Event" });

const Overlap = S.Struct({
  event: Event,
  suspension: S.Struct({
    steps: count,
    turns: count,
    isSlow: S.Boolean,
    awaits: Text,
    source: Text,
  }).annotations({
    description:
      "How far the first event had got, in callbacks of the event loop and turns of microtasks.",
  }),
  reversed: S.NullOr(Reaction).annotations({
    description: "The model's result if this event comes first; null if there is no such order.",
  }),
}).annotations({
  identifier: "Overlap",
  description: "A second event that arrived while asynchronous code was handling the first.",
});

const Difference = S.Struct({
  node: S.String,
  event: S.NullOr(Event).annotations({
    description: "The event that exposes the difference; null if the initial states differ.",
  }),
  rule: Text,
  enabled: S.Boolean.annotations({
    description:
      "Whether the model's rule is enabled; if not, the implementation must ignore the event.",
  }),
  section: Text,
  source: Text,
  before: JsonValue,
  expected: Reaction,
  actual: S.Union(Reaction, S.Struct({ error: S.String })),
  durable: S.NullOr(S.Struct({ expected: JsonValue, actual: JsonValue })).annotations({
    description: "The durable fields after a restart, where they differ.",
  }),
  fields: S.Array(S.String).annotations({
    description: "Paths of the fields that differ, such as state.phase, sends or durable.phase.",
  }),
  overlap: S.optionalWith(Overlap, { exact: true }),
  crashed: S.optionalWith(
    S.Literal(true).annotations({ description: "The node crashed at its first send." }),
    { exact: true },
  ),
  timers: S.optionalWith(
    S.Array(S.NonNegative).annotations({
      description: "Durations in ms of the timers that the event started, and that are pending.",
    }),
    { exact: true },
  ),
  told: S.Array(Event).annotations({
    description:
      "Earlier events delivered to the node in the same turn, or in addition to the path.",
  }),
  traitors: S.Array(S.String),
  initial: S.Record({ key: S.String, value: JsonValue }),
  down: InitiallyDown,
  apart: InitiallyPartitioned,
  sent: S.Array(S.Struct({ from: S.String, to: S.String, tag: S.String, payload: JsonValue })),
  path: S.Array(Step).annotations({
    description: "The steps that lead to the difference, as in a counterexample.",
  }),
}).annotations({ identifier: "Difference" });

const Result = S.Struct({
  scenario: S.String,
  parameters: S.Record({ key: S.String, value: JsonValue }),
  verdict: S.Literal(
    "conforms-within-bounds",
    "no-difference-found",
    "differs",
    "budget-exceeded",
    "invalid-model",
  ),
  states: S.NullOr(count).annotations({
    description: "Number of global states; null for random runs.",
  }),
  pairs: count.annotations({
    description:
      "Pairs of a node's state and an event, each compared once; where random is not null, " +
      "the number of events delivered to nodes, repetitions included.",
  }),
  nodes: S.Array(S.String),
  seconds: S.NonNegative,
  ...stopFields,
  random: S.NullOr(S.Struct({ seed: count, runs: count, done: count, steps: count })),
  difference: S.NullOr(Difference),
  problem: S.NullOr(Problem),
  ...uncheckedField,
  async: S.optionalWith(
    S.Struct({
      shortSleep: count,
      overlaps: S.NullOr(count),
      interleavings: count,
      crashes: count,
    }).annotations({
      description:
        "What was covered of an asynchronous implementation; overlaps is null if they were skipped.",
    }),
    { exact: true },
  ),
}).annotations({ identifier: "Result" });

export const ConformDocument = S.Struct({
  version: S.Literal(1),
  model: S.String,
  impl: Text.annotations({ description: "Path of the adapter file; null for a built-in adapter." }),
  nightly: S.optional(
    S.Array(S.String).annotations({ description: "Nightly scenarios that were skipped." }),
  ),
  results: S.Array(Result),
  ...conclusionField,
});
