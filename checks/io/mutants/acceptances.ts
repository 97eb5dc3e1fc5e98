/** Reads the comments by which a user accepts mutants, such as `// accepted mutant b: only frees memory`. */
import type { BabelNode, ParsedModule } from "../../base/host/syntax.ts";
import { ACCEPTANCE } from "../../results/mutants.ts";

/** The groups are the letters of the mutants, if the comment names any, and the reason. */
const COMMENT = new RegExp(`^[\\s*]*${ACCEPTANCE}s?\\b([a-z, ]*):\\s*(\\S.*)`, "i");

/**
 * Returns a function that takes a mutant's expression and the letter of its id, and gives the reason with
 * which a comment accepts it. A comment after code covers its line, and any other covers the next piece of code in its block.
 */
export const acceptancesIn = ({ text, comments, nodes }: ParsedModule) => {
  const acceptances = comments.flatMap(({ value, start, end, loc }) => {
    const [, named = "", reason] = COMMENT.exec(value) ?? [];
    if (reason === undefined) return [];
    const accepted = { reason: reason.trim(), letters: named.split(/[ ,]+/).filter(Boolean) };

    const lineStart: number = start - loc.start.column;
    if (text.slice(lineStart, start).trim() !== "") return { ...accepted, start: lineStart, end };
    // A comment at the end of a block does not cover the code after that block.
    const enclosing = nodes.filter((node) => node.start < start && end <= node.end);
    const blockEnd = Math.min(...enclosing.map((node) => node.end));
    const [below] = nodes
      .filter((node) => node.start >= end && node.start < blockEnd && node.type !== "Program")
      .toSorted((a, b) => a.start - b.start);
    return { ...accepted, start: end, end: below?.end ?? end };
  });

  return (node: BabelNode, letter: string): string | undefined =>
    acceptances.findLast(
      ({ start, end, letters }) =>
        start <= node.start &&
        node.start < end &&
        (letters.length === 0 || letters.includes(letter)),
    )?.reason;
};
