/**
 * Reads the comments by which a user accepts mutants. A comment accepts all mutants of the code that
 * it covers, or those that it names by a quote or by the letter of their id:
 *
 *     // accepted mutant `votes: empty`, c: this only frees memory
 */
import type { BabelNode, ParsedModule } from "../../base/host/syntax.ts";
import type { MutantAcceptance } from "../../model/mutant.ts";
import { ACCEPTANCE } from "../../results/mutants.ts";
import { fitsQuote } from "./quotes.ts";
import type { Slip } from "./slips.ts";

/** The groups are the names of the mutants, if the comment has any, and the reason. */
const COMMENT = new RegExp(`^[\\s*]*${ACCEPTANCE}s?\\b((?:[a-z, ]|\`[^\`]+\`)*):\\s*(\\S.*)`, "i");
const NAME = /`(?<quote>[^`]+)`|(?<letter>[a-z]+)/gi;

/** The offsets in a module's text from `start` up to, but without, `end`. */
type Span = Readonly<Record<"start" | "end", number>>;

interface Selector {
  readonly acceptance: MutantAcceptance;
  readonly span: Span;
  readonly quote?: string;
}

/** Returns a function that lists the acceptances which fit a slip with a letter, in source order. */
export const acceptancesIn = (module: ParsedModule) => {
  const selectors = module.comments.flatMap((comment) => selectorsOf(module, comment));
  return (slip: Slip, letter: string): readonly MutantAcceptance[] =>
    selectors
      .filter(({ span }) => span.start <= slip.node.start && slip.node.start < span.end)
      .filter(({ quote }) => quote === undefined || fitsQuote(slip, quote))
      .map(({ acceptance }) => acceptance)
      .filter((acceptance) => (acceptance.letter ?? letter) === letter);
};

const selectorsOf = (module: ParsedModule, comment: BabelNode): readonly Selector[] => {
  const [, named = "", text] = COMMENT.exec(comment.value) ?? [];
  if (text === undefined) return [];

  const reason = text.trim();
  const span = spanOf(module, comment);
  const names = Array.from(named.matchAll(NAME), ({ groups }) => groups!);
  if (names.length === 0) return [{ acceptance: { reason }, span }];
  return names.map(({ quote, letter }) =>
    quote === undefined
      ? { acceptance: { reason, letter: letter! }, span }
      : { acceptance: { reason }, span: spanOfQuote(module, comment), quote },
  );
};

const lineStartOf = ({ start, loc }: BabelNode): number => start - loc.start.column;

const followsCode = ({ text }: ParsedModule, comment: BabelNode): boolean =>
  text.slice(lineStartOf(comment), comment.start).trim() !== "";

/** A comment after code covers its line, and any other covers the next piece of code in its block. */
const spanOf = (module: ParsedModule, comment: BabelNode): Span => {
  const { nodes } = module;
  const { start, end } = comment;
  if (followsCode(module, comment)) return { start: lineStartOf(comment), end };

  // A comment at the end of a block does not cover the code after that block.
  const enclosing = nodes.filter((node) => node.start < start && end <= node.end);
  const blockEnd = Math.min(...enclosing.map((node) => node.end));
  const [below] = nodes
    .filter((node) => node.start >= end && node.start < blockEnd && node.type !== "Program")
    .toSorted((a, b) => a.start - b.start);
  return { start: end, end: below?.end ?? end };
};

/**
 * A quote covers whole expressions and statements, wherever a formatter breaks their lines: all that
 * end on the line of a comment after code, and otherwise all that begin on the next line with code.
 */
const spanOfQuote = (module: ParsedModule, comment: BabelNode): Span => {
  const nodes = module.nodes.filter(({ type }) => type !== "Program");
  if (followsCode(module, comment)) {
    const ending = nodes.filter(({ loc }) => loc.end.line === comment.loc.start.line);
    const start = Math.min(lineStartOf(comment), ...ending.map((node) => node.start));
    return { start, end: comment.end };
  }

  const below = nodes.filter(({ start }) => start >= comment.end);
  const line = below.reduce((first, { loc }) => Math.min(first, loc.start.line), Infinity);
  const ends = below.filter(({ loc }) => loc.start.line === line).map(({ end }) => end);
  return { start: comment.end, end: Math.max(comment.end, ...ends) };
};
