/**
 * Runs trace validation on what the hosts of one simulated run have printed, for `explainedBy`.
 * Converts the hosts' output to log sources, and the report to the simulator's form.
 */
import type { Model } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { isRecord } from "../base/values.ts";
import { isModel } from "../model/validation/validate.ts";
import { logCaveatsInWorlds } from "../results/log-caveats.ts";
import type { LogSource, ParsedLine } from "../results/log.ts";
import type { ValidateOptions, ValidateReport } from "../results/validate-report.ts";
import type { CheckedLogs, PrintedLog } from "../sim/world/world.ts";
import { LogParser } from "./input/log-parser.ts";
import { validateOptions } from "./input/options.ts";
import { hasOnlyLineKeys } from "./lines/writers.ts";
import { raftSamplesOf } from "./raft/samples.ts";
import { raftStateLogOf } from "./raft/state-log.ts";
import { validateSources } from "./validate.ts";

const VERDICTS = {
  explained: "yes",
  vacuous: "vacuous",
  "not-explained": "no",
  violated: "no",
  "budget-exceeded": "unknown",
} as const;

const INFERRED_MESSAGES =
  "the nodes sent the votes and acknowledgements that their logged states allow: the model sees no messages, commands or reads";
const FIXED_MEMBERS = "a run follows the Raft model after its first request to change the members";

/**
 * Checks whether a run of the model explains the output of the simulated hosts: their steps, and
 * their Raft states.
 * @throws UsageError for an invalid option, line or model.
 */
export const validateHosts = async (
  model: Model,
  logs: readonly PrintedLog[],
  options: ValidateOptions,
): Promise<CheckedLogs> => {
  if (!isModel(model))
    throw new UsageError("explainedBy expects a model, as returned by model({ ... })");
  validateOptions(options);

  const sources = logs.map((log) => sourceOf(log, options.mapping?.steps === undefined, model));
  const printed = await validateLogs(model, sources, options, (host, line) => ({
    at: { host, line },
    text: `line ${line} of ${host}'s log`,
  }));
  const samples = model.name === "raft-open" && printed.verdict !== "no" ? raftSamplesOf(logs) : [];
  if (samples.length === 0) return printed;

  const log = raftStateLogOf(samples);
  const inferred = await validateLogs(
    model,
    [log.source],
    { ...options, ...log.options },
    (_, number) => {
      const { sample, action } = log.origins[number - 1]!;
      const { host, line } = sample;
      return { at: { host, line }, text: `the step in which ${host} ${action}` };
    },
  );
  if (inferred.verdict === "no") return inferred;

  const isCutShort = logs.some(({ stamps }) => stamps.at(-1)?.followsMembershipRequest);
  const assumptions = [
    INFERRED_MESSAGES,
    ...(isCutShort ? [FIXED_MEMBERS] : []),
    ...(printed.assumptions ?? []),
    ...(inferred.assumptions ?? []),
  ];
  const refused = [...(printed.refused ?? []), ...(inferred.refused ?? [])];
  const isInferred = printed.verdict === "vacuous" || inferred.verdict === "unknown";
  return { ...(isInferred ? inferred : printed), assumptions, refused, silent: [] };
};

/** @param locate finds the printed line that a line of a source stands for, and names it. */
const validateLogs = async (
  model: Model,
  sources: readonly LogSource[],
  options: ValidateOptions,
  locate: (source: string, line: number) => { at: CheckedLogs["at"]; text: string },
): Promise<CheckedLogs> => {
  let caveats: readonly string[] = [];
  const report = await validateSources(model, sources, options, (texts) => {
    caveats = texts;
  });
  const { verdict, lines, rules, rejection, violation, problem } = report;
  if (verdict === "invalid-model")
    throw new UsageError(`the model ${model.name} is invalid: ${problem!.message}`);

  const failed = rejection ?? violation?.at;
  const place = failed && locate(failed.file, failed.line);
  // Point to the rejected log line, unless the reason is `undone`: a node sent a message, and then
  // a restart lost the step that sent it. The rejected line is then merely where the message
  // arrives, perhaps long after the cause.
  const isLocal = place && !rejection?.reasons.some(({ kind }) => kind === "undone");
  return {
    verdict: VERDICTS[verdict],
    lines: lines.explained,
    rules: rules.map(({ name, logged, unlogged }) => ({ rule: name, times: logged + unlogged })),
    reason: reasonOf(report, place?.text ?? "its start"),
    assumptions: [...caveats, ...logCaveatsInWorlds(report.assumed ?? [])],
    refused: report.refused,
    silent: (report.assumed ?? []).flatMap(({ kind, about }) =>
      kind === "empty-logs" ? about[0]!.split(", ") : [],
    ),
    at: isLocal ? place.at : null,
  };
};

/**
 * Parses a host's output, and attaches the simulator's timestamps to the lines.
 * @param isStandard whether the lines are in the standard log format. Their `node` field then
 * defaults to the host's name.
 */
const sourceOf = (
  { host, lines, stamps }: PrintedLog,
  isStandard: boolean,
  model: Model,
): LogSource => {
  // The parser's warnings concern logs that are cut off, and are ignored: hosts print whole lines.
  const parser = new LogParser(host, () => {});
  const withNode = (line: ParsedLine): ParsedLine => {
    const { number, value, before = [] } = line;
    return isStandard && isRecord(value) && isStep(value, model) && before.length === 0
      ? { number, value: { node: host, ...value } }
      : line;
  };

  const batch = lines.flatMap((line) =>
    typeof line === "string"
      ? parser.push(`${line}\n`).map(withNode)
      : { number: ++parser.lines, value: undefined, ...line },
  );
  batch.push(...parser.end().map(withNode));
  const stamped = batch.map((line) => ({ ...line, stamp: stamps[line.number - 1] }));
  return { name: host, batches: batch.length > 0 ? [stamped] : [] };
};

const isStep = (line: Readonly<Record<string, unknown>>, { rules }: Model): boolean =>
  (hasOnlyLineKeys(line) &&
    Object.values(rules).some((ofRole) => Object.hasOwn(ofRole, String(line["tag"])))) ||
  ["on", "steps", "sends", "synced"].some((key) => line[key] !== undefined) ||
  isRecord(line["state"] ?? line["initial"]);

const reasonOf = ({ model, rejection, violation }: ValidateReport, line: string): string | null => {
  if (violation !== null) return `the run of ${model} violates ${violation.property} at ${line}`;
  if (rejection === null) return null;
  const reasons = rejection.reasons.map(({ rule, text }) =>
    rule === null || text.includes(rule.split(".")[1]!) ? text : `${rule}: ${text}`,
  );
  return `${model} does not explain ${line}: ${reasons.join("; ")}`;
};
