/** Schema of the JSON document of `simulate`. */
import { Schema as S } from "@effect/schema";
import { NOT_CHECKED_REASONS } from "../../results/simulate-report.ts";
import { askedFields, fileFields, Problem } from "./documents.ts";
import { count, Counterexample, Text } from "./trace-document.ts";
import { caveatFields } from "./caveat-fields.ts";

const Names = S.Array(S.Struct({ name: S.String }));

export const SimulateDocument = S.Struct({
  ...fileFields,
  ...askedFields,
  verdict: S.Literal("nothing-found", "violated", "budget-exceeded", "invalid-model"),
  properties: S.optionalWith(Names, { default: () => [] }),
  partlyChecked: S.optionalWith(
    Names.annotations({
      description: "Liveness properties: checked where a run can stay for ever, and not on cycles.",
    }),
    { default: () => [] },
  ),
  notChecked: S.optionalWith(
    S.Array(S.Struct({ name: S.String, reason: S.Literal(...NOT_CHECKED_REASONS) })).annotations({
      description: "Properties about which the verdict says nothing.",
    }),
    { default: () => [] },
  ),
  property: Text,
  assumptions: caveatFields.assumptions,
  random: S.Struct({
    seed: count,
    runs: count,
    done: count.annotations({ description: "Played until the end, or until one violated." }),
    steps: count,
  }),
  coverage: S.Struct({
    steps: count,
    shortest: S.optionalWith(count, { default: () => 0 }),
    median: S.optionalWith(count, { default: () => 0 }),
    longest: count,
    states: count.annotations({ description: "Different ones, as far as they are told apart." }),
    ended: count.annotations({
      description: "Schedules that ended at rest: nothing could change but by a fault.",
    }),
    wrongs: count.annotations({ description: "Faults and lies." }),
    rules: S.Array(S.Struct({ rule: S.String, times: count })),
    witnesses: S.Array(S.Struct({ property: S.String, runs: count })),
  }),
  stopped: S.NullOr(S.Literal("time", "interrupt")),
  counterexample: S.NullOr(Counterexample),
  problem: S.NullOr(Problem),
  seconds: S.NonNegative,
});
