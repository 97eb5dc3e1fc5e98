/** Renders the gallery of published bugs as a table, or one bug with its counterexample. */
import type { CodePassage, FamousBug, ModelChange } from "../documents/catalogue-documents.ts";
import {
  alignColumns,
  wrapToLines,
  paint,
  paragraphs,
  transpose,
  REPORT_WIDTH,
  wrapText,
} from "../render/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";
import { changeTitles } from "./changes.ts";
import type { FoundBug } from "./found-bug.ts";

export const galleryText = (bugs: readonly FamousBug[]): string => {
  const rows = bugs.map(({ name, year, where }) => [paint("strong", name), `${year}`, where]);
  return `${alignColumns(rows).join("\n")}\n`;
};

export const famousBugText = (found: FoundBug): string => {
  const { famous, instance, property, propertyDoc, changes, counterexample } = found;
  const { name, year, where, sentence, report, shown } = famous;
  const captions = { title: "counterexample", end: paint("bad", `violates ${property}`) };
  const parts = [
    [
      `${paint("strong", name)}, ${year}, ${where}`,
      wrapText("", sentence),
      wrapText("report    ", `${report.title}: ${report.url}`),
      ...(propertyDoc === null ? [] : [wrapText("property  ", `${property}: ${propertyDoc}`)]),
    ],
    briefText(counterexample, captions, instance.inRounds),
    ...("bug" in shown ? [] : [[wrapText("", shown.because)]]),
    ...changes.map((change) => changeText(change, changeTitles(change, famous))),
  ];
  return `${paragraphs(parts)}\n`;
};

/** Renders the faulty code on the left, and the fixed code on the right. */
const changeText = (
  { faulty, mended: fixed }: ModelChange,
  [faultyTitle, fixedTitle]: readonly [string, string],
): readonly string[] => {
  const left = [paint("bad", faultyTitle), ...passageText(faulty)];
  const right = [paint("good", fixedTitle), ...passageText(fixed)];
  return alignColumns(transpose([left, right]), " │ ");
};

const passageText = ({ source, text }: CodePassage): readonly string[] => [
  ...(source === null ? [] : [paint("faint", source)]),
  ...text.split("\n").flatMap(wrapCodeLine),
];

const COLUMN_WIDTH = Math.floor((REPORT_WIDTH - 3) / 2);

/** Breaks a line of code that is wider than a column, and keeps its indentation. */
const wrapCodeLine = (line: string): readonly string[] => {
  const indent = line.length - line.trimStart().length;
  const parts = wrapToLines(line.trimStart(), 4, COLUMN_WIDTH - indent);
  return parts.map((text) => " ".repeat(indent) + text);
};
