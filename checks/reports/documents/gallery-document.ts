/** Schema of the JSON document that `gallery` prints. */
import { Schema as S } from "@effect/schema";
import { count, Counterexample, Text } from "./trace-document.ts";

const Passage = S.Struct({ source: Text, text: S.String }).annotations({ identifier: "Passage" });

/** A bug's counterexample and the model parts that it changes; set only if one bug is selected. */
const BugDetails = S.Struct({
  property: S.String,
  changes: S.Array(S.Struct({ part: S.String, faulty: Passage, mended: Passage })).annotations({
    description: "The parts of the model that the bug replaces, or the two scenarios that differ.",
  }),
  counterexample: Counterexample,
});

export const FamousBug = S.Struct({
  name: S.String,
  year: count,
  where: S.String.annotations({ description: "The paper or product in which the bug was found." }),
  origin: S.optionalWith(
    S.Literal("protocol", "product").annotations({
      description: "Whether the bug is in a published protocol or in a product.",
    }),
    { exact: true },
  ),
  sentence: S.String,
  report: S.Struct({ title: S.String, url: S.String }),
  model: S.String,
  shown: S.Union(
    S.Struct({ bug: S.String }),
    S.Struct({
      fails: S.String,
      holds: S.String,
      of: S.optionalWith(S.String, { exact: true }).annotations({
        description: "The model of the scenario that holds, if it differs from `model`.",
      }),
      because: S.String.annotations({
        description: "Why the flaw does not occur in the scenario that holds.",
      }),
    }).annotations({
      description: "For a flaw of the protocol itself: one scenario that fails and one that holds.",
    }),
  ),
  told: S.optionalWith(BugDetails, { exact: true }),
});

/** JSON output of `gallery`. */
export const GalleryDocument = S.Struct({ version: S.Literal(1), bugs: S.Array(FamousBug) });
