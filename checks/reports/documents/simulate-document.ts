/** Schema of the JSON document of `simulate`. */
import { Schema as S } from "@effect/schema";
import { NOT_CHECKED_REASONS } from "../../results/simulate-report.ts";
import { conclusionField, subjectFields, fileFields, Problem } from "./documents.ts";
import { count, Counterexample, Text } from "./trace-document.ts";
import { caveatFields } from "./caveat-fields.ts";

const Names = S.Array(S.Struct({ name: S.String }));

export const SimulateDocument = S.Struct({
  ...fileFields,
  ...subjectFields,
  verdict: S.Literal("nothing-found", "violated", "budget-exceeded", "invalid-model"),
  properties: S.optionalWith(Names, { default: () => [] }),
  partlyChecked: S.optionalWith(
    Names.annotations({
      description:
        "Liveness properties: checked in quiescent states and, if guided, on the cycles found.",
    }),
    { default: () => [] },
  ),
  notChecked: S.optionalWith(
    S.Array(S.Struct({ name: S.String, reason: S.Literal(...NOT_CHECKED_REASONS) })).annotations({
      description: "Properties that the verdict does not cover.",
    }),
    { default: () => [] },
  ),
  property: Text,
  assumptions: caveatFields.assumptions,
  random: S.Struct({
    seed: count,
    runs: count,
    done: count.annotations({
      description: "Number of schedules that ran, up to and including the first violation.",
    }),
    steps: count,
    guided: S.optionalWith(S.Literal(true), { exact: true }),
  }),
  coverage: S.Struct({
    steps: count,
    shortest: S.optionalWith(count, { default: () => 0 }),
    median: S.optionalWith(count, { default: () => 0 }),
    longest: count,
    states: count.annotations({
      description:
        "Number of distinct states visited, up to a fixed limit; a lower bound if guided.",
    }),
    ended: count.annotations({
      description: "Schedules that ended in a quiescent state: only a fault could change it.",
    }),
    wrongs: count.annotations({ description: "Number of faults and lies in all schedules." }),
    rules: S.Array(S.Struct({ rule: S.String, times: count })),
    witnesses: S.Array(S.Struct({ property: S.String, runs: count })),
  }),
  stopped: S.NullOr(S.Literal("time", "interrupt", "memory", "heap")),
  counterexample: S.NullOr(Counterexample),
  problem: S.NullOr(Problem),
  seconds: S.NonNegative,
  ...conclusionField,
});
