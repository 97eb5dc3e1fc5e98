/** `strategos replay FILE`: runs a recorded counterexample through the current model. */
import type { Model } from "../../../models/language/protocol.ts";
import { modelDigest } from "../../analyses/check/identity.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine, counted } from "../../base/text.ts";
import { readJson } from "../../io/files/json-file.ts";
import { isOfWorld, traceIn, type TraceFile } from "../../io/files/trace-file.ts";
import { loadModel, type Loaded } from "../../io/loaders/load-model.ts";
import { recordedModule } from "../../io/modules/recorded-module.ts";
import { replay, type Replay } from "../../replay.ts";
import { parametersText } from "../../reports/check/bounds-text.ts";
import { sanitize, jsonText, paint, wrapped } from "../../reports/render/terminal.ts";
import { GaveUp, replayTrace } from "../../semantics/traces/replay.ts";
import type { ExitStatus } from "../exit-status.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import { checkFolder, writeCheck } from "../output/trace-files.ts";
import { gaveUpText, withinLimits, type ReplayLimits } from "../replay-limits.ts";

export interface ReplayFlags extends OutFlags, ReplayLimits {
  readonly model?: string;
  readonly json?: true;
}

export const runReplay = async (file: string, flags: ReplayFlags): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const read = readJson(file);
  if (isOfWorld(read)) return (await import("./replay-world.ts")).runReplayWorld(read, flags);
  const trace = traceIn(read);
  const loaded = await modelFor(file, trace, flags.model);
  const { model } = loaded;
  const sameModel = modelDigest(model) === trace.digest;
  const [result, written] = await withinLimits(flags, (whyStopped) => {
    const unknown = (): Result => unknownOf(trace, gaveUpText(whyStopped(), flags));
    const replayed = unlessGivenUp(() => run(model, trace, file, sameModel)) ?? unknown();
    const input = { file, trace, loaded, sameModel };
    const text = unlessGivenUp(() => writtenAgain(input, replayed.outcome, flags));
    return text === null ? [unknown(), writtenAgain(input, "unknown", flags)] : [replayed, text];
  });
  const { scenario, bug } = trace;
  const { story: _, ...summary } = result;
  const document = { version: 1, model: model.name, scenario, bug, ...summary, sameModel };
  const text = (): string => replayText(trace, result, sameModel) + written;
  process.stdout.write(flags.json ? jsonText(document) : text());
  if (summary.outcome === "unknown") return 3;
  return summary.outcome === "violates" ? 0 : 1;
};

/** `unknown`: the search that would confirm the violation gave up, for the `reason`. */
type Result = Omit<Replay, "outcome"> & { readonly outcome: Replay["outcome"] | "unknown" };

const unknownOf = ({ property, counterexample }: TraceFile, reason: string): Result => ({
  outcome: "unknown",
  property,
  length: counterexample.steps.length,
  reason,
  story: reason,
});

const unlessGivenUp = <T>(work: () => T): T | null => {
  try {
    return work();
  } catch (error) {
    if (error instanceof GaveUp) return null;
    throw error;
  }
};

interface ReplayInput {
  readonly file: string;
  readonly trace: TraceFile;
  readonly loaded: Loaded;
  readonly sameModel: boolean;
}

/**
 * Writes the `--out` files for the trace as replayed on the current model, and returns the message
 * that lists them.
 */
const writtenAgain = (
  { file, trace, loaded, sameModel }: ReplayInput,
  outcome: Result["outcome"],
  { out, force }: OutFlags,
): string => {
  if (out === undefined) return "";
  if (outcome === "unknown") return "\nno result, so --out had nothing to write\n";
  if (outcome !== "violates") return "\nno longer a violation, so --out had nothing to write\n";
  const destination = checkFolder(out, !!force);
  const { path, minimal } = trace.counterexample;
  const shown = replayTrace(loaded.model, trace).show();
  // If the model has changed, the recorded action indices may denote different actions.
  const counterexample = { ...shown, ...(sameModel ? { path, minimal } : { path: null }) };
  const { schema, document } = trace.published;
  const digest = modelDigest(loaded.model);
  const place = schema === "replay-path" ? "trace" : "counterexample";
  const again = { ...document, $schema: undefined, digest, [place]: counterexample };
  const commands = { found: commandLine("replay", file), again: () => [] };
  const published = { document: again, schema };
  return writeCheck(destination, { ...trace, counterexample }, loaded, commands, published).text;
};

const modelFor = async (file: string, trace: TraceFile, name?: string): Promise<Loaded> => {
  if (name !== undefined) return loadModel(name);
  const recorded =
    trace.module === undefined ? trace.model : recordedModule(file, trace.module, "model");
  try {
    return await loadModel(recorded);
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${file}: ${error.message}`) : error;
  }
};

/**
 * Replays the trace. An impossible step is a valid outcome if the model has changed, but means a
 * corrupt file if it has not.
 * @throws UsageError
 */
const run = (model: Model, trace: TraceFile, file: string, sameModel: boolean): Replay => {
  const result = attempted(model, trace, file, sameModel);
  if (!sameModel || result.reason === null) return result;
  throw new UsageError(`${file}: ${result.reason}`);
};

const attempted = (model: Model, trace: TraceFile, file: string, sameModel: boolean): Replay => {
  try {
    return replay(model, trace);
  } catch (error) {
    if (!(error instanceof UsageError) || error instanceof GaveUp) throw error;
    const changed = sameModel
      ? ""
      : `; the trace was recorded for another version of ${model.name}`;
    throw new UsageError(`${file}: ${error.message}${changed}`);
  }
};

const replayText = (
  { model, scenario, parameters, bug, property, counterexample }: TraceFile,
  { outcome, length, reason, story }: Result,
  sameModel: boolean,
): string => {
  const given = parametersText(parameters);
  const variant = bug === null ? "" : `, bug ${bug}`;
  const what = sanitize([`${model}, scenario ${scenario}${variant}`, ...given].join("; "));
  const still = outcome === "violates";
  const summary = still
    ? paint("bad", `still violates ${sanitize(property)}`)
    : outcome === "unknown"
      ? paint("doubtful", `${sanitize(property)} is not checked`)
      : paint("good", `no longer violates ${sanitize(property)}`);
  const changed = wrapped("", "The trace was recorded for another version of this model.");
  const lines = [what, ...(sameModel ? [] : [changed])];
  const inRounds = counterexample.steps.some(({ action }) => action === "turn");
  const unit = inRounds ? "message" : "action";
  if (reason !== null) return [...lines, wrapped("", `${summary}: ${reason}`), ""].join("\n");
  const storyLines = still ? ["", story] : [];
  return [...lines, `after ${counted(length, unit)}: ${summary}`, ...storyLines, ""].join("\n");
};
