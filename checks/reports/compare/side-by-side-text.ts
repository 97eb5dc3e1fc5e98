/** Renders scenarios of one model side by side: each property's status, and the counterexamples. */
import type { SideBySide } from "../../results/compare-report.ts";
import { alignColumns, paint, paragraphs, wrapText } from "../render/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";

export const sideBySideText = ({ model, about, properties, sides }: SideBySide): string => {
  const rows = properties.map((property, index) => [
    property,
    ...sides.map(({ statuses }) => statuses[index]!),
  ]);
  const runs = sides.flatMap(({ title, violated, run }) =>
    run === null ? [] : [briefText(run, { title, end: `violates ${violated}` })],
  );
  const parts = [
    [paint("strong", model), wrapText("", about)],
    alignColumns([["", ...sides.map(({ title }) => title)], ...rows]),
    ...runs,
  ];
  return `${paragraphs(parts)}\n`;
};
