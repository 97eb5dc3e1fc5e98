/** Renders scenarios of one model side by side: each property's status, and the counterexamples. */
import type { SideBySide } from "../../analyses/compare/side-by-side.ts";
import { commandLine } from "../../base/text.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { aligned, paint, wrapped } from "../render/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";

export const sideBySideText = ({ model, about, properties, sides }: SideBySide): string => {
  const rows = properties.map((property, at) => [
    property,
    ...sides.map(({ statuses }) => statuses[at]!),
  ]);
  const runs = sides.flatMap(({ title, violated, run }) =>
    run === null
      ? []
      : [briefText(sanitizeReport(run), { title, end: `violates ${violated}` }, false)],
  );
  const parts = [
    [paint("strong", model), wrapped("", about)],
    aligned([["", ...sides.map(({ title }) => title)], ...rows]),
    ...runs,
    [
      "the properties hold only within the bounds that these commands print:",
      ...sides.map(
        ({ scenario }) => `  ${commandLine("check", model, "--scenario", scenario, "--continue")}`,
      ),
    ],
  ];
  return `${parts.map((lines) => lines.join("\n")).join("\n\n")}\n`;
};
