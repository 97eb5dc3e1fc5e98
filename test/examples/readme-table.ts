/** Reads the expected results of examples from the table that their README shows. */
import { readFileSync } from "node:fs";

/** The rows of the only table in a file, each as its cells by the headings of their columns. */
export function tableIn(file: string): Record<string, string>[] {
  const [headings = [], , ...rows] = readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line.startsWith("|"))
    .map((line) =>
      line
        .split("|")
        .slice(1, -1)
        .map((cell) => cell.trim()),
    );
  return rows.map((cells) => Object.fromEntries(cells.map((cell, at) => [headings[at], cell])));
}
