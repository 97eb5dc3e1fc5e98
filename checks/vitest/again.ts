/** Builds the command line that reproduces the result of a test. */
import { commandLine } from "../base/command-line.ts";
import { choiceWords } from "../reports/text/command-lines.ts";
import { fileOf } from "../base/host/model-file.ts";
import { limitWords } from "../reports/text/limits.ts";
import type { CheckReport } from "../results/report.ts";
import type { Answer } from "./answer.ts";

/** Null if the model's file is unknown, or a parameter cannot be written as a word. */
export const againText = ({ model, options, report }: Answer): string | null => {
  const file = fileOf(model);
  const assigned = Object.keys(options.parameters ?? {}).map(
    (name) => [name, textOf(report, name)] as const,
  );
  const param = assigned.flatMap(([name, text]) => (text === null ? [] : [[name, text] as const]));
  if (file === null || param.length < assigned.length) return null;
  const { scenario, bug, properties, seek } = options;
  const chosen = {
    param,
    ...(scenario !== undefined && { scenario }),
    ...(bug !== undefined && { bug }),
  };
  // Limits are repeated unless there is a counterexample, since they shaped the result.
  const limits = report.counterexample === null ? limitWords(options) : [];
  const path = report.counterexample?.path ?? null;
  if (seek !== undefined) return commandLine("witness", file, seek, ...choiceWords(chosen, limits));
  const judged = { ...chosen, ...(properties !== undefined && { property: properties }) };
  if (path !== null) return commandLine("replay", file, "--path", path, ...choiceWords(judged));
  const method = options.method === undefined ? [] : ["--method", options.method];
  return commandLine("check", file, ...choiceWords(judged, [...method, ...limits]));
};

const textOf = ({ parameters }: CheckReport, name: string): string | null => {
  const value = parameters[name];
  return value === undefined || (typeof value === "object" && value !== null)
    ? null
    : String(value);
};
