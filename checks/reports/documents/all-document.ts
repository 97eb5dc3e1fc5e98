/** Schema of the JSON document that `check --all` and `merge` print, and that `merge` reads. */
import { Schema as S } from "@effect/schema";
import { Outcome } from "./bounds-document.ts";
import { conclusionField, reportFields, ruleFields, Verdict } from "./documents.ts";
import { count } from "./trace-document.ts";

const left = { exact: true } as const;

const module = S.optionalWith(
  S.String.annotations({
    description:
      "Path of the model file, relative to the working directory; absent for catalogue models.",
  }),
  left,
);

export const AllDocument = S.Struct({
  version: S.Literal(1),
  shard: S.optionalWith(
    S.Struct({
      index: count.annotations({ description: "Index of this shard, starting at 1." }),
      count: count.annotations({ description: "Total number of shards." }),
      checks: count.annotations({ description: "Number of checks in all shards." }),
      models: S.Array(S.String).annotations({ description: "Names of the models in all shards." }),
      labels: S.optionalWith(
        S.Array(S.String).annotations({
          description: "Names of the checks in all shards, in the order of an unsharded run.",
        }),
        left,
      ),
    }).annotations({
      description: "Set with --shard. Rules that never fire are reported by merge, not by a shard.",
    }),
    left,
  ),
  interrupted: S.optionalWith(
    S.Boolean.annotations({
      description: "Whether the run was interrupted; checks may then be missing.",
    }),
    left,
  ),
  nightly: S.optionalWith(
    S.Array(
      S.Struct({
        model: S.String,
        module,
        scenario: S.String,
        bug: S.NullOr(S.String),
        command: S.optionalWith(
          S.String.annotations({ description: "Command line that runs this check." }),
          left,
        ),
      }),
    ).annotations({
      description:
        "Scenarios and bugs of all shards that were skipped because --nightly was not given.",
    }),
    left,
  ),
  results: S.Array(
    S.Struct({
      ...reportFields,
      rules: S.Array(
        S.Struct({
          ...ruleFields,
          source: S.optionalWith(
            S.String.annotations({
              description:
                "Source location of the rule, if it fires in no scenario of the run or shard.",
            }),
            left,
          ),
        }),
      ),
      module,
      expected: Verdict,
      memory: S.optionalWith(
        count.annotations({
          description: "Peak memory of the process during the check, in bytes.",
        }),
        left,
      ),
      ok: S.Boolean,
      differences: S.Array(S.String),
      predicted: S.optionalWith(
        S.NullOr(Outcome).annotations({
          description:
            "Verdict that theory predicts for the scenario's nodes and traitors; null if none.",
        }),
        left,
      ),
      cached: S.optionalWith(
        S.Literal(true).annotations({
          description: "Set if the result is from --cache; time and memory are the original ones.",
        }),
        left,
      ),
      notCached: S.optionalWith(
        S.String.annotations({ description: "With --cache: why the result was not stored." }),
        left,
      ),
    }),
  ),
  updated: S.optionalWith(
    S.Array(
      S.Struct({
        file: S.String,
        line: S.NullOr(count).annotations({
          description:
            "Line of the pinned count; null if it is not a number literal, and was not rewritten.",
        }),
        of: S.Literal("scenarios", "bugs"),
        name: S.String,
        figure: S.String,
        from: count,
        to: count,
      }),
    ).annotations({ description: "With --update: the pinned counts that have changed." }),
    left,
  ),
  ...conclusionField,
});
