/** Reads saved traces from files, with one-line error messages. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import {
  CheckDocument,
  PathDocument,
  SimulateDocument,
} from "../../reports/documents/documents.ts";
import type { StoredSlip } from "../../results/faulty-step-report.ts";
import type { Counterexample } from "../../results/report.ts";
import type { ReportedViolation } from "../../semantics/traces/recorded.ts";
import { decodeJsonFile, type JsonFile } from "./json-file.ts";

export interface TraceFile extends ReportedViolation {
  readonly digest: string;
  readonly counterexample: Counterexample;
  readonly property: string;
  readonly module?: string | undefined;
  readonly mutant?: string;
  readonly slip?: StoredSlip;
  /** The trace file's original JSON document, and the name of its schema. */
  readonly published: { readonly document: object; readonly schema: string };
}

/** The saved report of an invalid model, with the run to its error. */
export interface FailureFile {
  readonly report: typeof CheckDocument.Type | typeof SimulateDocument.Type;
  /** The name of the report's JSON Schema. */
  readonly schema: string;
  /** The function that fails. */
  readonly rule: string;
  readonly trace: Counterexample;
}

/** Decodes a saved report that has the run to an error of its model; null for any other file. */
export const failureIn = (json: JsonFile): FailureFile | null => {
  const { value, file } = json;
  if (!isRecord(value) || !isRecord(value["problem"]) || !("trace" in value["problem"]))
    return null;
  assertIsTrace(file, value);

  const isRandom = "random" in value;
  const report = isRandom
    ? decodeJsonFile(SimulateDocument, json)
    : decodeJsonFile(CheckDocument, json);
  const { problem } = report;
  if (problem?.trace === undefined) return null;
  return {
    report,
    schema: isRandom ? "simulate" : "check",
    rule: problem.rule,
    trace: problem.trace,
  };
};

/** Whether a document is the report of a world, and not of a model. */
export const isOfWorld = ({ value }: JsonFile): boolean => isRecord(value) && "world" in value;

/** Extracts the `check` report that is nested in a `prove` report. Other documents pass through. */
const unwrapProof = (json: JsonFile): JsonFile => {
  if (!isRecord(json.value) || !("violation" in json.value)) return json;
  const { violation, module } = json.value;
  if (!isRecord(violation)) throw new UsageError(`${json.file}: the proof has no counterexample`);
  return { ...json, value: { ...violation, ...(module !== undefined && { module }) } };
};

/** Decodes the counterexample in a saved report of a model. @throws UsageError if there is none */
export const traceIn = (given: JsonFile): TraceFile => {
  const json = isOfWorld(given) ? given : unwrapProof(given);
  const { file } = json;
  if (isOfWorld(json)) throw new UsageError(`${file}: a trace of a world, not of a model`);
  assertIsTrace(file, json.value);

  const { found, end, ...published } = violationIn(json);
  const { counterexample, property } = found;
  if (counterexample === null || property === null)
    throw new UsageError(`${file}: contains no counterexample (${end})`);
  return { ...found, counterexample, property, published };
};

/**
 * Extracts the violation from the JSON of `check`, `simulate` or `replay --path`, each of which is
 * recognised by its fields.
 */
const violationIn = (json: JsonFile) => {
  const value = json.value as object;
  if ("trace" in value) {
    const document = decodeJsonFile(PathDocument, json);
    const { trace, outcome, ...rest } = document;
    const counterexample = outcome === "violates" ? trace : null;
    const found = { ...rest, properties: [], counterexample };
    return { found, end: `its outcome is ${outcome}`, document, schema: "replay-path" };
  }

  const isRandom = "random" in value;
  const document = isRandom
    ? decodeJsonFile(SimulateDocument, json)
    : decodeJsonFile(CheckDocument, json);
  const end = `its verdict is ${document.verdict}`;
  return { found: document, end, document, schema: isRandom ? "simulate" : "check" };
};

/**
 * Rejects JSON that is not a counterexample with a clear message, instead of schema errors.
 * @throws UsageError
 */
const assertIsTrace = (file: string, value: unknown): void => {
  const found: object = Object(value);
  if ("witness" in found)
    throw new UsageError(`${file}: a witness, not a counterexample; continue it with check --from`);
  const hasTrace = "counterexample" in found || "trace" in found;
  if (!("version" in found && "model" in found && hasTrace))
    throw new UsageError(`${file}: not a trace (expected a file from --out or check --json)`);
  if (found.version !== 1)
    throw new UsageError(
      `${file}: a trace of version ${JSON.stringify(found.version)}; only version 1 is supported`,
    );
};
