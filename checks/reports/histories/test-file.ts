/** Renders calls that cannot be ordered as Vitest tests, which fail if that is judged otherwise. */
import { comment, literal, quoted } from "../trace/literal.ts";
import { conflictText, verdictText, type HistoryReport } from "./history-report.ts";

/** @param command the command line that found them. */
export const historiesTestText = (reports: readonly HistoryReport[], command: string): string =>
  [
    ...comment(`Found by: ${command}`),
    ...comment("Each test fails once its calls are judged otherwise."),
    'import { judge, type Operation } from "strategos";',
    'import { expect, it } from "vitest";',
    "",
    ...reports.map(testText),
  ].join("\n");

const testText = (report: HistoryReport): string => {
  const { file, object, guarantee, initial, conflict } = report;
  const options = { object, guarantee, ...(initial !== undefined && { initial }) };
  return [
    ...comment(`In ${file}, ${conflictText(report)}.`),
    `it(${quoted(`${file} is judged as before: ${verdictText(report)}`)}, async () => {`,
    "  const operations: readonly Operation[] = [",
    ...(conflict ?? []).map((operation) => `    ${literal(operation, 4)},`),
    "  ];",
    `  const { verdict } = await judge(operations, ${literal(options, 2, 44)});`,
    '  expect(verdict).toBe("no");',
    "});",
    "",
  ].join("\n");
};
