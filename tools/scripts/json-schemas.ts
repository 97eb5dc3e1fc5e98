/** Writes the JSON Schema of each published document to `docs/schemas`. The build runs this script. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { JSONSchema, type Schema } from "@effect/schema";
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

rmSync(FOLDER, { recursive: true, force: true });
mkdirSync(FOLDER, { recursive: true });
for (const [name, schema] of Object.entries(PUBLISHED)) {
  const text = JSON.stringify(JSONSchema.make(schema), null, 2);
  writeFileSync(join(FOLDER, `${name}.schema.json`), `${text}\n`);
}
