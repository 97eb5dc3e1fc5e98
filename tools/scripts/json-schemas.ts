/** Writes the JSON Schema of each published document to `docs/schemas`. The build runs this script. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { toDocumentDraft07 } from "@effect/schema/JsonSchema";
import { toJsonSchemaDocument } from "@effect/schema/Schema";
import {
  ListDocument,
  GalleryDocument,
} from "../../checks/reports/documents/catalogue-documents.ts";
import {
  AllDocument,
  BoundsDocument,
  CheckDocument,
  CompareDocument,
  ConformDocument,
  CoverDocument,
  InitDocument,
  PathDocument,
  QuorumsDocument,
  ReplayDocument,
  ProveDocument,
  ResilienceDocument,
  ScenesDocument,
  SimulateDocument,
  SplitBrainDocument,
  SynthesizeDocument,
  ValidateDocument,
  WitnessDocument,
  WorldDocument,
} from "../../checks/reports/documents/documents.ts";
import {
  LinearizeDocument,
  TransactionsDocument,
  TestDocument,
} from "../../checks/reports/documents/history-documents.ts";
import { LogLineDocument } from "../../checks/reports/documents/log-document.ts";
import type { Schema } from "../../models/language/schema.ts";
import { librarySchemaOf } from "../../models/language/schema-tree.ts";

const FOLDER = join(import.meta.dirname, "../../docs/schemas");

const PUBLISHED: Readonly<Record<string, Schema.Schema.AnyNoContext>> = {
  check: CheckDocument,
  witness: WitnessDocument,
  "check-all": AllDocument,
  bounds: BoundsDocument,
  list: ListDocument,
  replay: ReplayDocument,
  scenes: ScenesDocument,
  prove: ProveDocument,
  resilience: ResilienceDocument,
  quorums: QuorumsDocument,
  synthesize: SynthesizeDocument,
  conform: ConformDocument,
  cover: CoverDocument,
  "replay-path": PathDocument,
  simulate: SimulateDocument,
  world: WorldDocument,
  init: InitDocument,
  "log-line": LogLineDocument,
  gallery: GalleryDocument,
  "split-brain": SplitBrainDocument,
  transactions: TransactionsDocument,
  linearize: LinearizeDocument,
  compare: CompareDocument,
  test: TestDocument,
  validate: ValidateDocument,
};

const jsonSchemaOf = (document: Schema.Schema.AnyNoContext): object => {
  const generated = toJsonSchemaDocument(librarySchemaOf(document), { onExcessProperty: "error" });
  const { schema, definitions } = toDocumentDraft07(generated);
  return { $schema: "http://json-schema.org/draft-07/schema#", ...schema, $defs: definitions };
};

/** Merges each `allOf` into its parent: the library puts a field's description there, where editors miss it. */
const flatten = (key: string, value: unknown): unknown => {
  if (key === "$ref") return String(value).replace("#/definitions/", "#/$defs/");
  if (typeof value !== "object" || value === null || !("allOf" in value)) return value;
  const { allOf, ...rest } = value as { allOf: readonly object[] };
  const entries = [rest, ...allOf].flatMap(Object.entries);
  const merged = Object.fromEntries(entries);
  return Object.keys(merged).length === entries.length ? merged : value;
};

rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER, { recursive: true });
for (const [name, schema] of Object.entries(PUBLISHED)) {
  const text = JSON.stringify(jsonSchemaOf(schema), flatten, 2);
  writeFileSync(join(FOLDER, `${name}.schema.json`), `${text}\n`);
}
