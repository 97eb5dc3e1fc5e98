/** Schema of the JSON document of `test`. */
import { Schema as S } from "@effect/schema";
import { caveatFields } from "./caveat-fields.ts";
import { conclusionField, schemaField } from "./documents.ts";
import { LinearizeDocument } from "./linearize-document.ts";
import { count } from "./trace-document.ts";
import { TransactionsDocument } from "./transactions-document.ts";
import { ValidateDocument } from "./validate-document.ts";

const Texts = S.Array(S.String);

const Counts = S.Struct({
  ok: count,
  failed: count.annotations({ description: "Calls that certainly had no effect." }),
  unknown: count.annotations({ description: "Calls that may or may not have taken effect." }),
}).annotations({ identifier: "CallCounts" });

const Latencies = S.Struct({
  median: S.NonNegative,
  p95: S.NonNegative,
  p99: S.NonNegative,
  max: S.NonNegative,
}).annotations({ identifier: "Latencies", description: "Quantiles in ms." });

const Bounds = S.Struct({
  seed: S.Number.annotations({ description: "Repeats the faults, not the whole run." }),
  seconds: S.NonNegative.annotations({ description: "How long the clients were to make calls." }),
  rate: S.NullOr(S.NonNegative).annotations({ description: "Calls a second; null if unlimited." }),
  concurrency: count.annotations({ description: "The number of clients." }),
  nodes: Texts,
  faults: Texts,
  interval: S.NonNegative.annotations({
    description: "The mean seconds of a fault, and of the calm before it.",
  }),
});

const Fault = S.Struct({
  name: S.String,
  description: S.String,
  from: S.NonNegative.annotations({ description: "In ms, like the times of history.jsonl." }),
  to: S.NonNegative,
});

const Problem = S.Struct({
  node: S.String,
  line: S.NullOr(count).annotations({
    description: "The line of the node's standard output, from 1; null if no line is at fault.",
  }),
  message: S.String,
  stderr: Texts.annotations({ description: "The last lines of the node's standard error." }),
});

const Messages = S.Struct({
  all: count.annotations({ description: "All messages, those of clients included." }),
  servers: count.annotations({ description: "Messages between nodes and services." }),
  perOperation: S.NullOr(S.NonNegative).annotations({
    description: "`servers` for each call; null without calls.",
  }),
  lost: count.annotations({ description: "Messages that a fault dropped." }),
});

const { guarantee } = LinearizeDocument.fields.histories.value.fields;
const History = S.Struct({
  ...LinearizeDocument.fields.histories.value.omit("file", "calls", "clients", "skipped").fields,
  guarantee: S.optionalWith(guarantee, { exact: true }),
});

/** JSON output of `test`, and the report in the folder of a run. */
export const TestDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  workload: S.String,
  program: Texts.annotations({ description: "The program and its arguments." }),
  verdict: S.Literal(
    "nothing-found",
    "violated",
    "vacuous",
    "budget-exceeded",
    "invalid-model",
  ).annotations({
    description:
      "Only nothing-found is a pass. vacuous: some kind of call never succeeded. " +
      "budget-exceeded: the run or its check is incomplete. invalid-model: see `problem`.",
  }),
  reasons: Texts.annotations({
    description:
      "Why the verdict is no pass, where `history`, `transactions` and `validation` do not say it.",
  }),
  warnings: Texts,
  assumptions: caveatFields.assumptions,
  problem: S.NullOr(Problem).annotations({ description: "How the program broke the protocol." }),
  bounds: Bounds,
  calls: S.Struct({
    ...Counts.fields,
    byKind: S.Record({ key: S.String, value: Counts }),
  }).annotations({
    description: "The calls before the final reads, in all and for each kind.",
  }),
  finalReads: Counts,
  errors: S.Array(S.Struct({ error: S.String, count })).annotations({
    description: "The errors of calls, the most frequent first; at most 10.",
  }),
  latency: S.NullOr(Latencies).annotations({ description: "Of successful calls." }),
  stableLatency: S.NullOr(Latencies).annotations({
    description: "For sets and broadcast: the time from an add until all later reads include it.",
  }),
  availability: S.Struct({ actual: S.NonNegative, required: S.NullOr(S.NonNegative) }).annotations({
    description: "The fraction of calls that succeeded, and the fraction that had to.",
  }),
  messages: Messages,
  faults: S.Array(Fault),
  history: S.NullOr(History).annotations({
    description:
      "The result as `linearize` gives it; null for transactions, or if nothing was checked.",
  }),
  transactions: S.Array(TransactionsDocument.fields.histories.value.omit("file")).annotations({
    description: "The result as `transactions` gives it, for each required isolation level.",
  }),
  conflict: S.Array(count).annotations({
    description:
      "The calls that violate the guarantee together, by the position of their invocations, from 0.",
  }),
  validation: S.optionalWith(ValidateDocument, { exact: true }).annotations({
    description: "With --model: the result as `validate` gives it for the logs of the nodes.",
  }),
  ...conclusionField,
});
