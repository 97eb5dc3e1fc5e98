/** Schemas of the JSON documents of `linearize` and `transactions`. */
import { Schema as S } from "@effect/schema";
import { GUARANTEES, OBJECTS } from "../../histories/linearizability/history.ts";
import { DEPENDENCIES } from "../../histories/transactions/finding.ts";
import { ANOMALIES, type AnomalyName, LEVELS } from "../../histories/transactions/levels.ts";
import { VERDICTS } from "../../histories/transactions/report.ts";
import {
  recordOf,
  count,
  described,
  JsonValue,
  optional,
  Text,
  Texts,
} from "../../results/fields.ts";
import { caveatFields } from "../../results/report.ts";
import { conclusionField, schemaField } from "./documents.ts";

const Operation = S.Struct({
  client: S.String,
  key: described(Text, "The key of the operation; null if the history is of a single object."),
  call: S.Struct({ do: S.String }, { key: S.String, value: JsonValue }),
  answer: optional(JsonValue).annotations({
    description:
      "The response; absent if the call is pending, and may or may not have taken effect.",
  }),
  start: described(count, "Position of the invocation among all invocations and responses."),
  end: S.NullOr(count),
  line: described(count, "Line of the invocation in the history file."),
  index: optional(S.Number, "Jepsen's index of the invocation, if the history has one."),
  node: optional(S.String, "The server that the call was sent to, if the history says so."),
  isFinal: optional(
    S.Boolean,
    "Whether it is a final read, made after the replicas had time to converge.",
  ),
  isFailed: optional(S.Boolean, "Whether the call is known not to have taken effect."),
}).annotations({ identifier: "Operation" });

const Anomaly = S.Struct({
  name: S.String,
  count,
  explanation: described(S.String, "Why the first case is a violation."),
  calls: described(S.Array(Operation), "The calls of the first case."),
});

/** JSON output of `linearize`, and the file that its `--out` writes. */
export const LinearizeDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  histories: S.Array(
    S.Struct({
      file: S.String,
      object: S.Literal(...OBJECTS, "own"),
      module: optional(S.String, "For an object of the user's own: the module that exports it."),
      guarantee: S.Literal(...GUARANTEES),
      initial: optional(JsonValue).annotations({
        description: "The assumed initial value of a register, a key-value store or a bank.",
      }),
      calls: described(count, "Number of calls, excluding failed calls that did not take effect."),
      clients: count,
      skipped: described(
        count,
        "Number of ambiguous responses that were ignored: see --failed-cas and --reads-of-nil.",
      ),
      ignored: optional(
        recordOf(count),
        "What else the file has that is not among the calls, counted by kind.",
      ),
      warnings: optional(
        Texts,
        "Guesses in reading the file that the verdict depends on, each after its line.",
      ),
      verdict: S.Literal("yes", "no", "unknown", "vacuous"),
      conflict: described(
        S.NullOr(S.Array(Operation)),
        "For the verdict no: the smallest set of calls found that cannot be ordered.",
      ),
      isFewest: optional(
        S.Boolean,
        "For the verdict no: whether `conflict` is known to be of minimal size.",
      ),
      reason: described(Text, "Why the verdict is unknown or vacuous."),
      anomalies: optional(
        S.Array(Anomaly),
        "For a check without search: the kinds of violation. `conflict` has the calls of the first.",
      ),
      notes: optional(
        Texts,
        "For a check without search: what was assumed, tolerated or left unchecked.",
      ),
      assumptions: caveatFields.assumptions,
    }),
  ),
  unreadable: optional(
    Texts,
    "Files that could not be read, if there are any. The reasons go to standard error.",
  ),
  ...conclusionField,
});

const Level = S.Literal(...LEVELS).annotations({ identifier: "Level" });

const IsolationAnomaly = S.Struct({
  name: S.Literal(...(Object.keys(ANOMALIES) as AnomalyName[])),
  title: S.String,
  excludes: S.propertySignature(Level).annotations({
    description: "The weakest level that forbids every anomaly of this kind. Stronger ones do too.",
  }),
  forbiddenBy: optional(S.Array(Level), "All levels that forbid this example."),
  transactions: described(
    S.Array(
      S.Struct({
        operation: described(
          count,
          "The index of the outcome: its :index, or else its position from 0.",
        ),
        steps: Texts,
      }),
    ),
    "The transactions that `why` calls T1, T2 and so on.",
  ),
  why: Texts,
  cycle: optional(
    S.Array(S.Struct({ kind: S.Literal(...DEPENDENCIES), key: Text })),
    "The edges from T1 to T2 and so on back to T1. Further transactions are evidence for them.",
  ),
});

const TransactionHistory = S.Struct({
  file: S.String,
  level: S.propertySignature(Level).annotations({
    description: "The isolation level that was checked.",
  }),
  verdict: optional(
    S.Literal(...VERDICTS),
    "Only possible is a pass. vacuous: no commit or no read succeeded. unknown: a limit was reached.",
  ),
  reason: optional(S.String, "Why the history was not checked, or not in full."),
  isExcluded: S.Boolean,
  possible: S.Array(Level),
  excluded: S.Array(Level),
  alsoExcluded: optional(
    S.Array(Level),
    "The other levels that are excluded. `possible` and `excluded` have the five usual ones and `level`.",
  ),
  committed: count,
  aborted: count,
  unknown: count,
  ignored: optional(recordOf(count), "Skipped records, by kind."),
  notes: optional(Texts, "What this history cannot show."),
  assumptions: caveatFields.assumptions,
  anomalies: described(
    S.Array(IsolationAnomaly),
    "One anomaly of each kind: those that exclude `level` first, then by severity.",
  ),
});

/** JSON output of `transactions`. */
export const TransactionsDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  histories: S.Array(TransactionHistory),
  unreadable: optional(Texts, "The files that are no valid history."),
  ...conclusionField,
});
