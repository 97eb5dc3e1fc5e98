/** Schema of the JSON document that `list` prints. */
import { Schema as S } from "@effect/schema";
import { NETWORKS } from "../../model/instance/network-kinds.ts";
import { UNLIMITED } from "../render/terminal.ts";
import { count, JsonValue, optional } from "./trace-document.ts";

const Amount = S.Union(count, S.Literal(UNLIMITED));
const Sides = S.Struct({ times: Amount, sides: S.Array(S.Array(S.String)) });
const Parameter = S.String.annotations({ description: "The parameter that bounds the drift." });
const Limits = S.Record({ key: S.String, value: Amount });

const nightly = S.optional(
  S.Literal(true).annotations({ description: "Skipped by check --all unless --nightly is given." }),
);

/** JSON output of `list`, for one model, for those that match a word, or for all. */
export const ListDocument = S.Struct({
  version: S.Literal(1),
  models: S.Array(
    S.Struct({
      name: S.String,
      source: S.String,
      summary: optional(S.String, "The first sentence of the model's header comment, if any."),
      group: S.optionalWith(S.String, { exact: true }).annotations({
        description: "The title of this family of protocols; absent if a single model is listed.",
      }),
      purpose: S.optionalWith(S.String, { exact: true }).annotations({
        description: "The purpose of this family of protocols; absent if a single model is listed.",
      }),
      parameters: S.Array(
        S.Struct({
          name: S.String,
          range: S.String,
          default: S.Boolean,
          meaning: S.optional(
            S.String.annotations({ description: "The comment above the parameter in the model." }),
          ),
        }),
      ),
      roles: S.optional(S.Array(S.Struct({ name: S.String, ordered: S.NullOr(S.String) }))),
      scenarios: S.Array(
        S.Struct({
          name: S.String,
          parameters: S.Record({ key: S.String, value: JsonValue }),
          network: S.Union(
            S.Literal(...NETWORKS, "rounds"),
            S.Record({ key: S.String, value: S.Literal(...NETWORKS) }),
          ),
          lossy: S.optionalWith(S.Literal(true), { exact: true }),
          delay: optional(S.Union(count, S.String), "The longest message delay, or its parameter."),
          timely: optional(S.Literal("eventually"), "The delay holds only from some time on."),
          resolution: optional(count, "The unit in which time passes; absent without time."),
          faults: S.Record({ key: S.String, value: S.Union(Amount, Limits, Sides, Parameter) }),
          down: S.optionalWith(S.Array(S.String), { exact: true }),
          apart: S.optionalWith(S.Array(S.String), { exact: true }),
          resetsLinks: S.Boolean,
          perfect: S.Array(S.String),
          silence: S.Array(S.String),
          unfair: optional(S.Array(S.String), "The actions that need never happen."),
          stronglyFair: optional(S.Array(S.String), "The actions that are strongly fair."),
          caps: Limits,
          limits: Limits,
          outOfReach: S.Array(S.String),
          nightly,
          pinned: S.Boolean,
          expect: S.Union(
            S.Struct({
              verdict: S.Literal("holds-within-bounds"),
              states: S.optional(count),
              generated: S.optional(count),
              depth: S.optional(count),
            }),
            S.Struct({
              verdict: S.Literal("violated"),
              property: S.String,
              length: S.optional(count),
            }),
          ),
        }),
      ),
      properties: S.Array(
        S.Struct({
          name: S.String,
          kind: S.String,
          forEach: optional(S.Array(S.String), "The roles for each of whose nodes it is checked."),
        }),
      ),
      bugs: S.Array(
        S.Struct({ name: S.String, breaks: S.String, in: S.String, length: count, nightly }),
      ),
    }),
  ),
});
