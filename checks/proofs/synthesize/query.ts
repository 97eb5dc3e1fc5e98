/**
 * Encodes "a correct algorithm exists" as a propositional formula, and decodes a solution.
 *
 * An algorithm is a set of lookup tables, which map a node's *view* (its input and the bits that it
 * has received) to a bit to send or to decide. Each table entry is a Boolean variable, and the
 * formula requires agreement and validity in every run that the adversary can cause.
 */
import type { BitTable } from "../../results/synthesize-report.ts";
import { type AdversaryRun, decisionsIn, type TableHead } from "./runs.ts";

export interface AlgorithmQuery {
  /** SMT-LIB assertions: agreement and validity hold in every run. */
  readonly script: string;
  readonly unknowns: number;
}

/**
 * Names the Boolean variable for what a node sends or decides after seeing the bits in `view`.
 *
 * To break symmetry, a node that has seen only zeros sends the constant "0". No generality is lost:
 * swapping 0 and 1 in one message, at its sender and its receiver, keeps an algorithm correct.
 */
const entryOf = ({ node, message }: TableHead, view: string): string => {
  if (message === null) return `${node}_attacks_${view}`;
  return /^0*$/.test(view) ? "0" : `${node}_to_${message.to}_${message.round}_${view}`;
};

const termOf = (value: string): string => ({ 0: "false", 1: "true" })[value] ?? value;

export const algorithmQuery = (
  heads: readonly TableHead[],
  runs: readonly AdversaryRun[],
): AlgorithmQuery => {
  const entries = new Set<string>();
  const choices = new Map<string, string>();

  /**
   * Returns the SMT term for the bit that a node sends or decides after seeing the bits in `view`.
   * Each of those is "0", "1" or the name of a solver variable. A variable is split into cases:
   * looking up ["1", x] gives "if x then entry 11 else entry 10" of the node's lookup table.
   */
  const lookUp = (head: TableHead, view: readonly string[]): string => {
    const index = view.findIndex(({ length }) => length > 1);
    if (index < 0) {
      const entry = entryOf(head, view.join(""));
      if (entry !== "0") entries.add(entry);
      return entry;
    }
    const cases = ["1", "0"].map((bit) => termOf(lookUp(head, view.with(index, bit))));
    return choices.getOrInsertComputed(
      `(ite ${view[index]} ${cases.join(" ")})`,
      () => `b${choices.size}`,
    );
  };

  const demands = runs.flatMap((run) => {
    const decisions = decisionsIn(run, heads, lookUp);
    const common = termOf(run.demanded ?? decisions[0]!);
    return decisions
      .filter((decision) => decision !== common)
      .map((decision) => `(assert (= ${decision} ${common}))`);
  });

  const lines = [
    "(set-logic QF_UF)",
    ...[...entries].map((entry) => `(declare-const ${entry} Bool)`),
    ...[...choices].map(([term, name]) => `(define-fun ${name} () Bool ${term})`),
    ...new Set(demands),
  ];
  return { script: lines.join("\n"), unknowns: entries.size };
};

/**
 * Decodes an algorithm's lookup tables from a solution. Inputs that occur in no run are treated as
 * don't-cares, which shortens the tables.
 */
export const tablesOfSolution = (
  heads: readonly TableHead[],
  runs: readonly AdversaryRun[],
  solution: ReadonlyMap<string, string>,
): readonly BitTable[] => {
  const reached = new Map(heads.map((head) => [head, [new Set<string>(), new Set<string>()]]));
  for (const run of runs)
    decisionsIn(run, heads, (head, view) => {
      const bit = Number(solution.get(entryOf(head, view.join(""))) === "true");
      reached.get(head)![bit]!.add(view.join(""));
      return String(bit);
    });

  return [...reached].map(([head, [zeros, ones]]) => ({
    ...head,
    ones: primeCover([...ones!].toSorted(), [...zeros!]),
  }));
};

export const fitsPattern = (view: string, pattern: string): boolean =>
  pattern.split("").every((symbol, index) => symbol === "-" || symbol === view[index]);

/**
 * Greedily finds patterns such as "1-0", where "-" matches anything, that together match every
 * input in `ones` and no input in `zeros`. Each pattern is a prime implicant.
 */
const primeCover = (ones: readonly string[], zeros: readonly string[]): readonly string[] => {
  const cover: string[] = [];
  for (const view of ones) {
    if (cover.some((pattern) => fitsPattern(view, pattern))) continue;
    const widen = (pattern: string, _: string, index: number): string => {
      const wider = `${pattern.slice(0, index)}-${pattern.slice(index + 1)}`;
      return zeros.some((zero) => fitsPattern(zero, wider)) ? pattern : wider;
    };
    cover.push(view.split("").reduceRight(widen, view));
  }
  return cover.toSorted().toReversed();
};
