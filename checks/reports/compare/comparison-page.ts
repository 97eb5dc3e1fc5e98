/** Builds the pages of `compare` and `split-brain`: a table whose cells lead to runs. */
import type { Analysed, CheckedVariant } from "../../analyses/compare/run-check.ts";
import { capitalised, commandLine, sanitize } from "../../base/text.ts";
import { instanceOf } from "../../model/instance.ts";
import type {
  ComparedProtocol,
  PartitionedElection,
  SideBySide,
} from "../../results/compare-report.ts";
import type { Counterexample } from "../../results/trace.ts";
import {
  excerptsIn,
  traceView,
  type TraceViewOptions,
  violationViewOptions,
} from "../trace/trace-view.ts";
import type { ComparedRow, ComparisonPage, FindingView } from "./page-data.ts";
import { assumptionSentences, checkedBounds, partitionBounds } from "./underlying-checks.ts";
import * as compare from "./compare-text.ts";
import * as split from "./split-brain-text.ts";

const BOUNDS_HINT = "Each name leads to its runs, and to the bounds within which its results hold.";

export const pageOfComparison = (
  protocols: readonly Analysed<ComparedProtocol>[],
  command: string,
): ComparisonPage =>
  pageOf(protocols.map(protocolRow), {
    kind: "compare",
    title: "Protocols compared",
    about: `${capitalised(compare.SUBJECT)}. ${BOUNDS_HINT}`,
    heads: compare.HEADS,
    legend: compare.COLUMNS,
    command,
  });

const protocolRow = ({ result, checks }: Analysed<ComparedProtocol>): ComparedRow => {
  const [name = "", ...texts] = compare.cellsOf(result);
  const commands = [commandLine("compare", result.model)];
  const disagreements = compare.disagreementsOf(result);
  const faultless = { title: compare.FAULTLESS, end: "decides", isBad: false, commands };
  const survivors = result.remaining.map((row) => ({
    servers: compare.survivorsText(row),
    decide: row.decide,
  }));

  return {
    name,
    notes: [
      ...compare.protocolNotes(result),
      ...(result.assumptions ? [] : assumptionSentences(checks)),
    ],
    cells: texts.map((text, column) => {
      const index = disagreements.findIndex(({ head }) => head === compare.HEADS[column + 1]);
      const tone = text === "unknown" ? "doubtful" : text === "agreement" ? "bad" : null;
      return { text, tone, finding: index < 0 ? null : index + 1 };
    }),
    findings: [
      result.run === null
        ? { title: compare.FAULTLESS, run: compare.UNFINISHED, bounds: checkedBounds(checks[0]!) }
        : { ...findingOf(result.run, checks, faultless), survivors },
      ...disagreements.map(({ run, title }) =>
        findingOf(run, checks, { title, end: compare.DISAGREES, isBad: true, commands }),
      ),
    ],
  };
};

export const pageOfSideBySide = (
  { result: { model, about, properties, sides }, checks }: Analysed<SideBySide>,
  command: string,
): ComparisonPage => {
  const rows = sides.map(({ title, scenario, statuses, violated, run }, index): ComparedRow => {
    const checkCommand = commandLine("check", model, "--scenario", scenario, "--continue");
    const summary = properties.map((name, column) => `${name}: ${statuses[column]}`).join("; ");
    return {
      name: title,
      notes: [`Scenario ${scenario}.`, ...assumptionSentences([checks[index]!])],
      cells: statuses.map((text, column) => ({
        text,
        tone: text === "holds" ? "good" : text === "violated" ? "bad" : "doubtful",
        finding: properties[column] === violated ? 0 : null,
      })),
      findings: [
        run === null
          ? { title: "no counterexample", run: summary, bounds: checkedBounds(checks[index]!) }
          : findingOf(run, checks, violationViewOptions(violated, checkCommand)),
      ],
    };
  });

  return pageOf(rows, {
    kind: "compare",
    title: model,
    about: `${about} ${BOUNDS_HINT}`,
    heads: ["configuration", ...properties],
    legend: [],
    command,
  });
};

export const pageOfSplitBrain = (
  elections: readonly Analysed<PartitionedElection>[],
  command: string,
): ComparisonPage =>
  pageOf(elections.map(electionRow), {
    kind: "split-brain",
    title: "Split brain",
    about: `${capitalised(split.SPLIT_BRAIN_SUBJECT)}, by the number of nodes on each side, in the worst of all such partitions. ${BOUNDS_HINT}`,
    heads: ["election", ...split.partitionResultsOf(elections[0]!.result).map(split.sidesText)],
    legend: split.LEADERS_LEGEND,
    command,
  });

const electionRow = ({ result, checks }: Analysed<PartitionedElection>): ComparedRow => {
  const { model, setting, because } = result;
  const partitions = split.partitionResultsOf(result);
  const commands = [commandLine("split-brain", model)];
  const [first, ...others] = partitions.map((partition): FindingView => {
    const title = `${split.sidesText(partition)}: ${split.leadersText(partition)}`;
    const end = split.leadersOutcome(partition);
    const isBad = split.isSplitBrain(partition);
    const finding =
      partition.run === null
        ? { title, run: end, bounds: partitionBounds(checks, partition) }
        : findingOf(partition.run, checks, { title, end, isBad, commands });
    return {
      ...finding,
      bounds: [
        ...finding.bounds,
        `of all such partitions: ${split.cutsText(partition).join("; ")}`,
      ],
    };
  });

  return {
    name: sanitize(setting === undefined ? model : `${model}, ${setting}`),
    notes: [sanitize(because).replaceAll("`", ""), ...assumptionSentences(checks)],
    cells: partitions.map((partition, finding) => ({
      text: split.leadersText(partition) + split.shareText(partition),
      tone: partition.leaders === 0 ? null : split.toneOf(partition),
      finding,
    })),
    findings: [first!, ...others],
  };
};

const findingOf = (
  run: Counterexample,
  checks: readonly CheckedVariant[],
  words: TraceViewOptions,
): FindingView => {
  // Find the check that produced the run. The run may be an annotated copy of that check's
  // counterexample, so compare the `initial` objects, which the copy shares with the original.
  const check = checks.find(({ report }) => report.counterexample?.initial === run.initial)!;
  const instance = instanceOf(check.model, { scenario: check.report.scenario }, run);
  return { title: words.title, run: traceView(run, instance, words), bounds: checkedBounds(check) };
};

const pageOf = (
  rows: readonly ComparedRow[],
  words: Omit<ComparisonPage, "rows" | "bounds" | "excerpts">,
): ComparisonPage => {
  const runs = rows.flatMap(({ findings }) => findings.map(({ run }) => run));
  const excerpts = excerptsIn(runs.filter((run) => typeof run !== "string"));
  return { ...words, command: sanitize(words.command), bounds: [], rows, excerpts };
};
