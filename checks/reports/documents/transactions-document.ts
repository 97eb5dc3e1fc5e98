/** Schema of the JSON document that `transactions` prints. */
import { Schema as S } from "@effect/schema";
import { type AnomalyName, ANOMALIES, LEVELS } from "../../histories/transactions/levels.ts";
import { count } from "./trace-document.ts";

const Level = S.Literal(...LEVELS);

const Anomaly = S.Struct({
  name: S.Literal(...(Object.keys(ANOMALIES) as AnomalyName[])),
  title: S.String,
  excludes: Level.annotations({
    description:
      "The weakest isolation level that forbids the anomaly. All stronger levels do too.",
  }),
  transactions: S.Array(
    S.Struct({
      operation: count.annotations({
        description: "The position of the outcome in the history, from 0.",
      }),
      steps: S.Array(S.String),
    }),
  ).annotations({ description: "The transactions that `why` calls T1, T2 and so on." }),
  why: S.Array(S.String),
});

const History = S.Struct({
  file: S.String,
  level: Level.annotations({ description: "The isolation level that was checked." }),
  isExcluded: S.Boolean,
  possible: S.Array(Level),
  excluded: S.Array(Level),
  committed: count,
  aborted: count,
  unknown: count,
  anomalies: S.Array(Anomaly).annotations({
    description: "One anomaly of each kind, the most severe first.",
  }),
});

/** JSON output of `transactions`. */
export const TransactionsDocument = S.Struct({
  version: S.Literal(1),
  histories: S.Array(History),
});
