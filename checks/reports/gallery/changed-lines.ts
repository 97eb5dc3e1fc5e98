/**
 * Finds the lines in which two versions of a rule differ. It compares tokens, so that a comment or
 * another line break is no change.
 */

interface Token {
  readonly text: string;
  readonly line: number;
}

/**
 * For each text, the indexes of the lines that have a token outside a longest common subsequence,
 * or that correspond to such a line of the other text.
 */
export const changedLines = (
  one: string,
  other: string,
): readonly [readonly number[], readonly number[]] => {
  const [a, b] = [tokensOf(one), tokensOf(other)];
  // `common[i][j]` is the length of such a subsequence of the tokens from i and from j on.
  const common = Array.from({ length: a.length + 1 }, () => new Uint32Array(b.length + 1));
  const isSame = (i: number, j: number): boolean => a[i]?.text === b[j]?.text;
  for (let i = a.length - 1; i >= 0; i--)
    for (let j = b.length - 1; j >= 0; j--)
      common[i]![j] = isSame(i, j)
        ? common[i + 1]![j + 1]! + 1
        : Math.max(common[i + 1]![j]!, common[i]![j + 1]!);
  const [left, right] = [new Set<number>(), new Set<number>()];
  const pairs: (readonly [number, number])[] = [];
  for (let [i, j] = [0, 0]; i < a.length || j < b.length;) {
    if (isSame(i, j)) pairs.push([a[i++]!.line, b[j++]!.line]);
    else if (i < a.length && common[i + 1]![j] === common[i]![j]) left.add(a[i++]!.line);
    else right.add(b[j++]!.line);
  }
  for (const [i, j] of pairs.filter(([x, y]) => left.has(x) || right.has(y))) {
    left.add(i);
    right.add(j);
  }
  return [[...left], [...right]];
};

const COMMENT = /^\s*(?:\/\/|\/?\*).*|\s\/\/ .*/;
/** Brackets, commas and semicolons are left out: a formatter adds them where it breaks a line. */
const TOKEN = /[\w$]+|[^\s\w$()[\]{},;]+/g;

const tokensOf = (source: string): readonly Token[] =>
  source
    .split("\n")
    .flatMap((code, line) =>
      (code.replace(COMMENT, "").match(TOKEN) ?? []).map((text) => ({ text, line })),
    );
