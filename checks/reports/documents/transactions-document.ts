/** Schema of the JSON document that `transactions` prints. */
import { Schema as S } from "@effect/schema";
import { DEPENDENCIES } from "../../histories/transactions/finding.ts";
import { type AnomalyName, ANOMALIES, LEVELS } from "../../histories/transactions/levels.ts";
import { VERDICTS } from "../../histories/transactions/report.ts";
import { caveatFields } from "./caveat-fields.ts";
import { conclusionField, schemaField } from "./documents.ts";
import { count } from "./trace-document.ts";

const Level = S.Literal(...LEVELS).annotations({ identifier: "Level" });

const optional = <A>(schema: S.Schema<A>, description: string) =>
  S.optionalWith(schema, { exact: true }).annotations({ description });

const Anomaly = S.Struct({
  name: S.Literal(...(Object.keys(ANOMALIES) as AnomalyName[])),
  title: S.String,
  excludes: S.propertySignature(Level).annotations({
    description: "The weakest level that forbids every anomaly of this kind. Stronger ones do too.",
  }),
  forbiddenBy: optional(S.Array(Level), "All levels that forbid this example."),
  transactions: S.Array(
    S.Struct({
      operation: count.annotations({
        description: "The index of the outcome: its :index, or else its position from 0.",
      }),
      steps: S.Array(S.String),
    }),
  ).annotations({ description: "The transactions that `why` calls T1, T2 and so on." }),
  why: S.Array(S.String),
  cycle: optional(
    S.Array(S.Struct({ kind: S.Literal(...DEPENDENCIES), key: S.NullOr(S.String) })),
    "The edges from T1 to T2 and so on back to T1. Further transactions are evidence for them.",
  ),
});

const History = S.Struct({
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
  ignored: optional(S.Record({ key: S.String, value: count }), "Skipped records, by kind."),
  notes: optional(S.Array(S.String), "What this history cannot show."),
  assumptions: caveatFields.assumptions,
  anomalies: S.Array(Anomaly).annotations({
    description: "One anomaly of each kind: those that exclude `level` first, then by severity.",
  }),
});

/** JSON output of `transactions`. */
export const TransactionsDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  histories: S.Array(History),
  unreadable: optional(S.Array(S.String), "The files that are no valid history."),
  ...conclusionField,
});
