/**
 * Schemas of the JSON documents that the command line writes and reads. Most are a report of
 * `checks/results` with a few more fields. Trace files are decoded with these schemas, and the JSON
 * Schemas in `docs/schemas` are generated from them.
 */
import { Schema as S } from "../../../models/language/schema.ts";
import { boundsReportFields } from "../../results/bounds-report.ts";
import { checkAllReportFields } from "../../results/check-all-report.ts";
import { ComparedSchema, ElectionSchema, SideBySideSchema } from "../../results/compare-report.ts";
import { CONCLUSIONS } from "../../results/conclusion.ts";
import { ConformResultSchema, ReproductionSchema } from "../../results/conform-report.ts";
import { coverReportFields } from "../../results/cover-report.ts";
import { count, described, optional, recordOf, Text, Texts } from "../../results/fields.ts";
import { proveReportFields, resilienceReportFields } from "../../results/prove-report.ts";
import { quorumsReportFields } from "../../results/quorums-report.ts";
import {
  caveatFields,
  ProblemSchema,
  RefusedSchema,
  reportFields,
  Unchecked,
  witnessReportFields,
} from "../../results/report.ts";
import { scenesReportFields } from "../../results/scenes-report.ts";
import { followedFields, simulateReportFields } from "../../results/simulate-report.ts";
import { synthesizeReportFields } from "../../results/synthesize-report.ts";
import { validateReportFields } from "../../results/validate-report.ts";
import { worldReportFields } from "../../results/world-report.ts";

const schemaField = {
  $schema: optional(S.String, "This JSON Schema, as the package exports it; set in files only."),
};

/** The field `conclusion` is optional so that documents of earlier releases still decode. */
const conclusionField = {
  conclusion: optional(
    S.Literal(...CONCLUSIONS),
    "Decides the exit status: passed (0), failed or vacuous (1), invalid (2), incomplete (3). An expected violation passes.",
  ),
};

/** JSON fields that are written to files but not to stdout. `module` locates the model. */
const fileFields = {
  ...schemaField,
  module: optional(S.String, "The file of the model, if it is not in the catalogue."),
};

/** Builds the schema of a JSON document: a report's fields, plus `$schema` and `conclusion`. */
export const documentOf = <Fields extends S.Struct.Fields>(fields: Fields) =>
  S.Struct({ ...schemaField, ...fields, ...conclusionField });

/**
 * Builds the schema of a JSON document whose fields are declared here instead of in
 * `checks/results`. Adds `version` and `conclusion`.
 */
const versioned = <Fields extends S.Struct.Fields>(fields: Fields) =>
  S.Struct({ version: S.Literal(1), ...fields, ...conclusionField });

/** JSON output of `check`, and the file that its `--out` writes. */
export const CheckDocument = documentOf({ ...fileFields, ...reportFields });

/** JSON output of `witness`, and the file that its `--out` writes. */
export const WitnessDocument = documentOf(witnessReportFields);

/** The JSON that `check --all` and `merge` print, and that `merge` reads. */
export const AllDocument = S.Struct({ ...checkAllReportFields, ...conclusionField });

export const BoundsDocument = documentOf(boundsReportFields);
export const ProveDocument = documentOf({ ...fileFields, ...proveReportFields });
/** JSON output of `bounds --for-all`. */
export const ResilienceDocument = documentOf(resilienceReportFields);
export const ScenesDocument = documentOf(scenesReportFields);
export const CoverDocument = documentOf(coverReportFields);
export const QuorumsDocument = documentOf(quorumsReportFields);
export const SynthesizeDocument = documentOf(synthesizeReportFields);
export const ValidateDocument = documentOf(validateReportFields);
export const SimulateDocument = documentOf({ ...fileFields, ...simulateReportFields });

/** JSON output of `simulate` for a world, which is real code on simulated hosts. */
export const WorldDocument = documentOf({
  module: optional(S.String, "The file of the world."),
  exported: optional(S.String, "The name under which that file exports it."),
  ...worldReportFields,
});

/** JSON output of `replay` for a trace file. */
export const ReplayDocument = versioned({
  model: S.String,
  scenario: S.String,
  bug: Text,
  property: S.String,
  outcome: S.Literal("violates", "holds", "cannot-happen", "unknown", "fails"),
  reason: Text,
  length: count,
  problem: optional(ProblemSchema, "The error of the model, if the outcome is `fails`."),
  sameModel: described(S.Boolean, "Whether the model is unchanged since the trace was recorded."),
});

/** JSON output of `replay --path`, and the file that its `--out` writes. */
export const PathDocument = documentOf({ ...fileFields, ...followedFields });

export const ConformDocument = versioned({
  model: S.String,
  impl: described(Text, "Path of the adapter file; null for a built-in adapter."),
  nightly: optional(Texts, "Nightly scenarios that were skipped."),
  tooLarge: optional(Texts, "Scenarios that were skipped because they need lemmas."),
  results: S.Array(ConformResultSchema),
  reproduction: optional(ReproductionSchema, "In place of results, for --trace, --path and --bug."),
});

export const InitDocument = S.Struct({
  version: S.Literal(1),
  files: described(
    Texts,
    "The files that were written: the model or world first, and the test last.",
  ),
  scripts: described(
    recordOf(S.String),
    "Scripts added to package.json; empty if a script of that name already exists.",
  ),
});

/** JSON output of `compare`. */
export const CompareDocument = versioned({
  protocols: S.Array(ComparedSchema),
  assumptions: caveatFields.assumptions,
  refused: RefusedSchema,
  unchecked: Unchecked,
  sideBySide: optional(SideBySideSchema),
});

/** JSON output of `split-brain`. */
export const SplitBrainDocument = versioned({
  assumptions: caveatFields.assumptions,
  refused: RefusedSchema,
  unchecked: Unchecked,
  elections: S.Array(ElectionSchema),
});
