/**
 * Reporter for GitHub Actions. Prints the lines of the text reporter, and below each failure the
 * workflow command that annotates the line of the model at fault.
 */
import { deadRulesText } from "../../analyses/suite/dead-rules.ts";
import { checkNameOf } from "../../analyses/suite/model-checks.ts";
import type { Frame } from "../../base/host/stack.ts";
import { sanitize } from "../../base/text.ts";
import type { CheckResult, NotRun, SilentRule } from "../../results/check-all-report.ts";
import { noticesText, unacceptedMutants } from "../../results/mutants.ts";
import type { CheckReport } from "../../results/report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { stripColours } from "../render/terminal.ts";
import type { Reporter, RerunCommand } from "./reporter.ts";
import { textReporter } from "./text.ts";
import {
  failureReasonsOf,
  failureSource,
  notRunText,
  parseRepositoryLocation,
  placeOfNotRun,
  RUN_INTERRUPTED,
  RUN_NAME,
} from "./wording.ts";

/**
 * Returns a reporter that annotates failed checks in GitHub Actions.
 * @param folder the working directory relative to the repository root; empty for the root.
 */
export const githubReporter = (again: RerunCommand, folder: string, verbose = false): Reporter => {
  const text = textReporter(again, verbose);
  return {
    onResult: (result, status) =>
      escapeCommands(text.onResult(result, status)) +
      (result.ok ? "" : failureCommand(sanitizeReport(result), sanitize(again(result)), folder)),
    silentRules: (model, rules) =>
      escapeCommands(text.silentRules(model, rules)) +
      rules.map((rule) => unfiredRuleCommand(sanitize(model), rule, folder)).join(""),
    end: (run, context) =>
      (run.interrupted ? errorCommand(RUN_NAME, RUN_INTERRUPTED, null) : "") +
      (context?.errors ?? [])
        .map((error) => errorCommand(RUN_NAME, sanitize(error), null))
        .join("") +
      (run.notRun ?? []).map((entry) => notRunCommand(sanitizeReport(entry), folder)).join("") +
      escapeCommands(text.end(run, context)),
  };
};

const unfiredRuleCommand = (model: string, { rule, source }: SilentRule, folder: string): string =>
  errorCommand(
    model,
    deadRulesText(sanitize(rule)),
    parseRepositoryLocation(source && sanitize(source), folder),
  );

const notRunCommand = (entry: NotRun, folder: string): string =>
  errorCommand(RUN_NAME, notRunText(entry), placeOfNotRun(entry, folder));

const failureCommand = (result: CheckResult, again: string, folder: string): string => {
  const message = [...failureReasonsOf(result), `try ${again}`].join("\n");
  return errorCommand(
    checkNameOf(result),
    message,
    parseRepositoryLocation(failureSource(result), folder),
  );
};

/** Annotates each line of a model whose mutant changes what happens, and passes. They are errors under `--strict`. */
export const mutantAnnotations = (report: CheckReport, folder: string): string => {
  const { mutation, refused } = sanitizeReport(report);
  const isRefused = refused?.some(({ kind }) => kind === "unnoticed-mutant") === true;
  return (mutation ? unacceptedMutants(mutation, "unnoticed", "survived") : [])
    .map((mutant) =>
      annotation(
        isRefused ? "error" : "warning",
        `mutant ${mutant.id}`,
        `No property ${noticesText([mutant])} if ${mutant.change}: ${mutant.reason}`,
        parseRepositoryLocation(mutant.source, folder),
      ),
    )
    .join("");
};

const errorCommand = (title: string, message: string, place: Frame | null): string =>
  annotation("error", title, message, place);

const annotation = (level: string, title: string, message: string, place: Frame | null): string => {
  const properties = Object.entries({ ...place, title });
  const pairs = properties.map(([name, value]) => `${name}=${escapeProperty(String(value))}`);
  return `::${level} ${pairs.join(",")}::${escapeData(message)}\n`;
};

const escapeData = (text: string): string =>
  escapeLegacyCommands(text).replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");

const escapeProperty = (text: string): string =>
  escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");

/**
 * Keeps printed text from acting as a workflow command. GitHub Actions executes every output line
 * that begins with two colons, even after white space.
 */
export const escapeCommands = (text: string): string =>
  escapeLegacyCommands(stripColours(text)).replaceAll(/^(\s*):(?=:)/gm, "$1\\u{3a}");

/** Escapes GitHub's legacy `##[command]` syntax, which the runner executes even mid-line. */
const escapeLegacyCommands = (text: string): string => text.replaceAll("##[", "#\\u{23}[");
