/** Schemas of the JSON documents that `list` and `gallery` print. */
import { Schema as S } from "../../../models/language/schema.ts";
import { NETWORKS } from "../../model/instance/network-kinds.ts";
import {
  count,
  described,
  JsonValue,
  optional,
  recordOf,
  Text,
  Texts,
} from "../../results/fields.ts";
import { CounterexampleSchema } from "../../results/trace.ts";
import { UNLIMITED } from "../render/json-text.ts";

const Amount = S.Union(count, S.Literal(UNLIMITED));

const Sides = S.Struct({ times: Amount, sides: S.Array(Texts) });

const Parameter = S.String.annotations({ description: "The parameter that bounds the drift." });

const Limits = recordOf(Amount);

const nightly = optional(S.Literal(true), "Skipped by check --all unless --nightly is given.");

/** The JSON output of `list`. It has this shape whether one, some or all models are listed. */
export const ListDocument = S.Struct({
  version: S.Literal(1),
  models: S.Array(
    S.Struct({
      name: S.String,
      source: S.String,
      summary: optional(S.String, "The first sentence of the model's header comment, if any."),
      group: optional(
        S.String,
        "The title of this family of protocols; absent if a single model is listed.",
      ),
      purpose: optional(
        S.String,
        "The purpose of this family of protocols; absent if a single model is listed.",
      ),
      parameters: S.Array(
        S.Struct({
          name: S.String,
          range: S.String,
          default: S.Boolean,
          meaning: optional(S.String, "The comment above the parameter in the model."),
        }),
      ),
      roles: optional(S.Array(S.Struct({ name: S.String, ordered: Text }))),
      scenarios: S.Array(
        S.Struct({
          name: S.String,
          parameters: recordOf(JsonValue),
          network: S.Union(S.Literal(...NETWORKS, "rounds"), recordOf(S.Literal(...NETWORKS))),
          lossy: optional(S.Literal(true)),
          delay: optional(S.Union(count, S.String), "The longest message delay, or its parameter."),
          timely: optional(S.Literal("eventually"), "The delay holds only from some time on."),
          resolution: optional(count, "The unit in which time passes; absent without time."),
          faults: recordOf(S.Union(Amount, Limits, Sides, Parameter)),
          down: optional(Texts),
          apart: optional(Texts),
          resetsLinks: S.Boolean,
          perfect: Texts,
          silence: Texts,
          unfair: optional(Texts, "The actions that need never happen."),
          stronglyFair: optional(Texts, "The actions that are strongly fair."),
          caps: Limits,
          limits: Limits,
          outOfReach: Texts,
          reduce: optional(S.Literal(true), "The scenario uses partial-order reduction."),
          method: optional(
            S.Literal("lemmas", "simulation"),
            "The method that checks the scenario by default.",
          ),
          seed: optional(count, "The seed of a sampled scenario."),
          runs: optional(count, "The number of runs of a sampled scenario."),
          steps: optional(count, "The most steps of a run in a sampled scenario."),
          skip: optional(Texts, "The properties that this method leaves unchecked."),
          nightly,
          pinned: S.Boolean,
          expect: S.Union(
            S.Struct({
              verdict: S.Literal("holds-within-bounds"),
              states: optional(count),
              generated: optional(count),
              depth: optional(count),
              storeVersion: optional(count),
              roundsVersion: optional(count),
            }),
            S.Struct({
              verdict: S.Literal("violated"),
              property: S.String,
              length: optional(count),
              storeVersion: optional(count),
              roundsVersion: optional(count),
            }),
          ),
        }),
      ),
      properties: S.Array(
        S.Struct({
          name: S.String,
          kind: S.String,
          forEach: optional(Texts, "The roles for each of whose nodes it is checked."),
        }),
      ),
      bugs: S.Array(
        S.Struct({
          name: S.String,
          breaks: S.String,
          in: S.String,
          length: optional(count, "Absent if the bug pins no length."),
          nightly,
        }),
      ),
    }),
  ),
});

/**
 * A piece of a model's code. `source` is its location, such as `models/consensus/paxos.ts:88`, or
 * null if the text was generated instead of read from a file.
 */
const Passage = S.Struct({ source: Text, text: S.String }).annotations({ identifier: "Passage" });
export type CodePassage = typeof Passage.Type;

/** A bug's counterexample and the model parts that it changes; set only if one bug is selected. */
const BugDetails = S.Struct({
  property: S.String,
  changes: described(
    S.Array(S.Struct({ part: S.String, faulty: Passage, mended: Passage })),
    "The parts of the model that the bug replaces, or the two scenarios that differ.",
  ),
  counterexample: CounterexampleSchema,
});
/** One part of a model, with the bug and without it. */
export type ModelChange = (typeof BugDetails.Type)["changes"][number];

const FamousBugSchema = S.Struct({
  name: S.String,
  year: count,
  where: described(S.String, "The paper or product in which the bug was found."),
  origin: optional(
    S.Literal("protocol", "product"),
    "Whether the bug is in a published protocol or in a product.",
  ),
  sentence: S.String,
  report: S.Struct({ title: S.String, url: S.String }),
  model: S.String,
  shown: S.Union(
    S.Struct({ bug: S.String }),
    S.Struct({
      fails: S.String,
      holds: S.String,
      of: optional(S.String, "The model of the scenario that holds, if it differs from `model`."),
      because: described(S.String, "Why the flaw does not occur in the scenario that holds."),
    }).annotations({
      description: "For a flaw of the protocol itself: one scenario that fails and one that holds.",
    }),
  ),
  told: optional(BugDetails),
});
export type FamousBug = typeof FamousBugSchema.Type;

/** JSON output of `gallery`. */
export const GalleryDocument = S.Struct({ version: S.Literal(1), bugs: S.Array(FamousBugSchema) });
