/** Schema of the JSON document of `test`. */
import { Schema as S } from "@effect/schema";
import { recordOf, count, described, optional, Texts } from "../../results/fields.ts";
import { caveatFields } from "../../results/report.ts";
import { conclusionField, schemaField, ValidateDocument } from "./documents.ts";
import { LinearizeDocument, TransactionsDocument } from "./history-documents.ts";

const Counts = S.Struct({
  ok: count,
  failed: described(count, "Calls that certainly had no effect."),
  unknown: described(count, "Calls that may or may not have taken effect."),
}).annotations({ identifier: "CallCounts" });

const Latencies = S.Struct({
  median: S.NonNegative,
  p95: S.NonNegative,
  p99: S.NonNegative,
  max: S.NonNegative,
}).annotations({ identifier: "Latencies", description: "Quantiles in ms." });

const Bounds = S.Struct({
  seed: described(S.Number, "Repeats the faults, not the whole run."),
  seconds: described(S.NonNegative, "How long the clients were to make calls."),
  rate: described(S.NullOr(S.NonNegative), "Calls a second; null if unlimited."),
  concurrency: described(count, "The number of clients."),
  nodes: Texts,
  faults: Texts,
  interval: described(
    S.NonNegative,
    "The mean seconds of a fault, and of the quiet period before it.",
  ),
});

const Fault = S.Struct({
  name: S.String,
  description: S.String,
  from: described(S.NonNegative, "In ms, like the times of history.jsonl."),
  to: S.NonNegative,
});

const Problem = S.Struct({
  node: S.String,
  line: described(
    S.NullOr(count),
    "The line of the node's standard output, from 1; null if no line is at fault.",
  ),
  message: S.String,
  stderr: described(Texts, "The last lines of the node's standard error."),
});

const Messages = S.Struct({
  all: described(count, "All messages, those of clients included."),
  servers: described(count, "Messages between nodes and services."),
  perOperation: described(S.NullOr(S.NonNegative), "`servers` for each call; null without calls."),
  lost: described(count, "Messages that a fault dropped."),
});

const { guarantee } = LinearizeDocument.fields.histories.value.fields;

const History = S.Struct({
  ...LinearizeDocument.fields.histories.value.omit("file", "calls", "clients", "skipped").fields,
  guarantee: optional(guarantee),
});

/** JSON output of `test`, and the report in the folder of a run. */
export const TestDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  workload: S.String,
  program: described(Texts, "The program and its arguments."),
  verdict: described(
    S.Literal("nothing-found", "violated", "vacuous", "budget-exceeded", "invalid-model"),
    "Only nothing-found is a pass. vacuous: some kind of call never succeeded. " +
      "budget-exceeded: the run or its check is incomplete. invalid-model: see `problem`.",
  ),
  reasons: described(
    Texts,
    "Why the verdict is no pass, where `history`, `transactions` and `validation` do not say it.",
  ),
  warnings: Texts,
  assumptions: caveatFields.assumptions,
  problem: described(S.NullOr(Problem), "How the program broke the protocol."),
  bounds: Bounds,
  calls: described(
    S.Struct({ ...Counts.fields, byKind: recordOf(Counts) }),
    "The calls before the final reads, in all and for each kind.",
  ),
  finalReads: Counts,
  errors: described(
    S.Array(S.Struct({ error: S.String, count })),
    "The errors of calls, the most frequent first; at most 10.",
  ),
  latency: described(S.NullOr(Latencies), "Of successful calls."),
  stableLatency: described(
    S.NullOr(Latencies),
    "For sets and broadcast: the time from an add until all later reads include it.",
  ),
  availability: described(
    S.Struct({ actual: S.NonNegative, required: S.NullOr(S.NonNegative) }),
    "The fraction of calls that succeeded, and the fraction that had to.",
  ),
  messages: Messages,
  faults: S.Array(Fault),
  history: described(
    S.NullOr(History),
    "The result as `linearize` gives it; null for transactions, or if nothing was checked.",
  ),
  transactions: described(
    S.Array(TransactionsDocument.fields.histories.value.omit("file")),
    "The result as `transactions` gives it, for each required isolation level.",
  ),
  conflict: described(
    S.Array(count),
    "The calls that violate the guarantee together, by the position of their invocations, from 0.",
  ),
  validation: optional(
    ValidateDocument,
    "With --model: the result as `validate` gives it for the logs of the nodes.",
  ),
  ...conclusionField,
});
