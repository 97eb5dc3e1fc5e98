/** Compares two texts by their lines, and describes an edit briefly. */

/** Adjacent lines that an edit has replaced. Both positions count from 0. */
interface Hunk {
  readonly oldStart: number;
  readonly removed: readonly string[];
  readonly newStart: number;
  readonly added: readonly string[];
}

/** Lists the hunks that turn one text into another. Lines that occur once in each are their anchors. */
export const hunksOf = (before: string, after: string): readonly Hunk[] =>
  split({ oldStart: 0, removed: before.split("\n"), newStart: 0, added: after.split("\n") });

const split = (whole: Hunk): readonly Hunk[] => {
  const hunk = trimmed(whole);
  const { oldStart, removed, newStart, added } = hunk;
  if (removed.length + added.length === 0) return [];

  const at = removed.findIndex((line) => occursOnce(removed, line) && occursOnce(added, line));
  const anchor = removed[at];
  if (anchor === undefined) return [hunk];
  const to = added.indexOf(anchor);
  return [
    ...split({ ...hunk, removed: removed.slice(0, at), added: added.slice(0, to) }),
    ...split({
      oldStart: oldStart + at,
      removed: removed.slice(at),
      newStart: newStart + to,
      added: added.slice(to),
    }),
  ];
};

/** Leaves out the lines with which both sides begin or end. */
const trimmed = ({ oldStart, removed, newStart, added }: Hunk): Hunk => {
  const shorter = Math.min(removed.length, added.length);
  let [head, tail] = [0, 0];
  while (head < shorter && removed[head] === added[head]) head++;
  while (head + tail < shorter && removed.at(-1 - tail) === added.at(-1 - tail)) tail++;
  return {
    oldStart: oldStart + head,
    removed: removed.slice(head, removed.length - tail),
    newStart: newStart + head,
    added: added.slice(head, added.length - tail),
  };
};

const occursOnce = (whole: Pick<string, "indexOf" | "lastIndexOf">, part: string): boolean => {
  const first = whole.indexOf(part);
  return first >= 0 && first === whole.lastIndexOf(part);
};

/**
 * Replacements, to be made in this order. Each quotes a passage that occurs once, and gives no
 * position, so a patch still fits after other parts of the text have changed.
 */
export type Patch = readonly { readonly old: string; readonly new: string }[];

export const patchOf = (before: string, after: string): Patch => {
  const lines = before.split("\n");
  return hunksOf(before, after).map(({ newStart, removed, added }) => {
    const [text, end] = [textOf(lines), newStart + removed.length];
    const around = (middle: readonly string[], context: number): string =>
      textOf([
        ...lines.slice(Math.max(0, newStart - context), newStart),
        ...middle,
        ...lines.slice(end, end + context),
      ]);

    let context = 0;
    while (!occursOnce(text, around(removed, context))) context++;
    const replacement = { old: around(removed, context), new: around(added, context) };
    lines.splice(newStart, removed.length, ...added);
    return replacement;
  });
};

/** Returns null if a passage that the patch quotes is missing, or occurs twice. */
export const patched = (before: string, patch: Patch): string | null => {
  let text = `${before}\n`;
  for (const replacement of patch) {
    if (!occursOnce(text, replacement.old)) return null;
    text = text.replace(replacement.old, () => replacement.new);
  }
  return text.slice(0, -1);
};

const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");
