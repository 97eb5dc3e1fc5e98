/**
 * Chooses how TCP divides written bytes into segments, to expose code that expects one `data` event
 * for each write. A *cut* is an offset at which a write is divided. In a replay token, the choice
 * `4,17` delivers a write in three parts, which start at the offsets 0, 4 and 17.
 */
import { range } from "../../base/collections.ts";
import type { Random } from "../../base/random.ts";
import { SHORT_WRITE } from "../../results/constants.ts";
import type { ChoiceMenu, ChoiceOptions } from "../kernel/choices.ts";
import type { Link } from "../kernel/link.ts";

/**
 * The search tries to split a long TCP write after each of its first `head` bytes, and before each
 * of its last `tail` bytes, since length prefixes and terminators usually lie there.
 */
const EDGES = { head: 9, tail: 4 };
/**
 * The search tries to split a long TCP write after delimiters and inside UTF-8 characters. Of each
 * kind of place, it tries only this many from the start of the write, and as many from its end.
 */
const MATCHES_AT_EACH_END = 4;
const MAX_RANDOM_CUTS = 3;
const MAX_CUTS = 1_024;

/** The bytes that commonly end a message: NUL, line feed and carriage return. */
const DELIMITERS = new Set([0, 10, 13]);

const isUtf8Continuation = (byte: number): boolean => (byte & 0xc0) === 0x80;

/**
 * Lists the ways to split a TCP write into segments that the systematic search tries. For a short
 * write it tries every offset. For a long write it tries only those where parsers tend to break:
 * near its ends, after delimiters, and inside UTF-8 characters.
 */
const likelyCuts = (bytes: Buffer): ChoiceMenu => {
  const { length } = bytes;
  if (length <= SHORT_WRITE) {
    const allOffsets = range(length).slice(1);
    return [[...new Set([...allOffsets, allOffsets.join()].map(String))]];
  }

  const matchesNearEnds = (fits: (offset: number) => boolean): readonly number[] =>
    [1, -1].flatMap((step) => {
      const found: number[] = [];
      let offset = step > 0 ? 1 : length - 1;
      for (; offset > 0 && offset < length && found.length < MATCHES_AT_EACH_END; offset += step)
        if (fits(offset)) found.push(offset);
      return found;
    });
  const offsets = [
    ...range(EDGES.head).map((index) => index + 1),
    ...range(EDGES.tail).map((index) => length - index - 1),
    ...matchesNearEnds((offset) => DELIMITERS.has(bytes[offset - 1]!)),
    ...matchesNearEnds((offset) => isUtf8Continuation(bytes[offset]!)),
  ];

  // Add two choices that each split the write at many of the offsets where a message might begin or
  // end. One choice takes the even offsets, and the other the odd offsets: 4, 5, 8 and 9 give `4,8`
  // and `5,9`. Neither thus has two adjacent splits. That matters because a split inside a
  // message's header exposes the most parser bugs if no other split comes just before it.
  const boundaries = possibleFrameBoundaries(bytes);
  const alternate = [0, 1].map((parity) =>
    boundaries.filter((offset) => offset % 2 === parity).join(),
  );
  const values = [...offsets.toSorted((a, b) => a - b).map(String), ...alternate];
  return [[...new Set(values)].filter((value) => value !== "")];
};

const isLetterOrSpace = (byte: number): boolean =>
  byte === 32 || ((byte | 32) >= 97 && (byte | 32) <= 122);

/**
 * Guesses the offsets in a TCP write at which an application's message could begin or end: all
 * offsets except those between letters or spaces, and those inside a run of equal bytes.
 */
const possibleFrameBoundaries = (bytes: Buffer): readonly number[] => {
  const offsets: number[] = [];
  for (let offset = 1; offset < bytes.length && offsets.length < MAX_CUTS; offset++) {
    const before = bytes[offset - 1]!;
    const after = bytes[offset]!;
    const isInRun = before === after && after === bytes[offset + 1];
    if (!isInRun && !(isLetterOrSpace(before) && isLetterOrSpace(after))) offsets.push(offset);
  }
  return offsets;
};

/** Draws up to `MAX_RANDOM_CUTS` offsets at which to cut a write, in the form `4,17`. */
const randomCuts = ({ length }: Buffer, random: Random): string => {
  const offsets = range(1 + random.below(MAX_RANDOM_CUTS)).map(() => 1 + random.below(length - 1));
  return [...new Set(offsets)].toSorted((a, b) => a - b).join();
};

/**
 * With `split`, each part of a write becomes a new TCP segment. With `merge`, the first part is
 * appended to the previous segment, which is still in flight.
 */
type CutMode = "merge" | "split";

/**
 * A special result of `chooseCuts`, recognised by identity. It means that this write and all
 * following writes are appended to the TCP segment in flight, as usually happens when a program
 * writes several times without returning to the event loop.
 */
export const MERGE_ALL: readonly number[] = [];

/** The cuts after a write's first byte, in its middle, and before its last byte. */
const NAMED_CUTS = ["first", "half", "last"] as const;
type NamedCut = (typeof NAMED_CUTS)[number];

const isNamedCut = (value: string): value is NamedCut => NAMED_CUTS.some((name) => name === value);

export const offsetOfCut = (cut: NamedCut, length: number): number =>
  ({ first: 1, half: length >> 1, last: length - 1 })[cut];

/**
 * Parses a choice such as `4,17` into offsets; null unless they ascend and lie within the write.
 */
const offsetsOf = (mode: CutMode, value: string, { length }: Buffer): readonly number[] | null => {
  // `previous` appends the whole write to the previous segment, without a cut.
  if (mode === "merge" && value === "previous") return [];
  if (mode === "merge" && value === "all") return MERGE_ALL;
  if (mode === "split" && isNamedCut(value)) return [offsetOfCut(value, length)];

  const offsets = /^\d+(?:,\d+)*$/.test(value) ? value.split(",").map(Number) : [0];
  return offsets.every((offset, index) => offset > (offsets[index - 1] ?? 0) && offset < length)
    ? offsets
    : null;
};

/**
 * Describes the two choices that the search has for a TCP write: how to `split` it into segments,
 * and whether to `merge` it with the previous segment. The offsets on offer depend on the data, so
 * set `write.bytes` before each choice.
 */
const createCutOptions = () => {
  const write = { bytes: Buffer.alloc(0) as Buffer };
  const optionsOf = (mode: CutMode, uncut: ChoiceMenu): ChoiceOptions => ({
    kind: "cut",
    menu: () => (write.bytes.length > 1 ? [...uncut, ...likelyCuts(write.bytes)] : uncut),
    allows: (value) => offsetsOf(mode, value, write.bytes) !== null,
    draw: (random) => (write.bytes.length > 1 ? randomCuts(write.bytes, random) : null),
  });
  return { write, merge: optionsOf("merge", [["previous", "all"]]), split: optionsOf("split", []) };
};

/**
 * Lets the search choose the offsets at which a write is split into TCP segments. Returns null if
 * the write is neither split nor merged with the previous segment.
 */
export const chooseCuts = (link: Link, mode: CutMode, bytes: Buffer): readonly number[] | null => {
  const { run, name } = link.from;
  if (mode === "split" && bytes.length < 2) return null;

  const cutOptions = run.extension(createCutOptions);
  cutOptions.write.bytes = bytes;
  const point = run.choices.point(`${mode} ${name}>${link.to.name}`, cutOptions[mode]);
  const value = run.choices.choose(point);
  return value === null ? null : offsetsOf(mode, value, bytes);
};

/**
 * A real server's reply may hold values that differ between runs, such as a process id. So its cuts
 * have names, which do not depend on its bytes.
 */
const REPLY_CUTS: ChoiceOptions = {
  kind: "reply",
  menu: () => [],
  allows: isNamedCut,
  draw: (random) => random.pick(NAMED_CUTS),
};

/** Lets the search split a real server's reply into two TCP segments. Returns the offset, or null. */
export const chooseReplyCut = ({ from, to }: Link, { length }: Buffer): number | null => {
  const { choices, compatibility } = from.run;
  if (!compatibility.breaksIdleConnections || length < 2) return null;

  const value = choices.choose(choices.point(`split ${from.name}>${to.name}`, REPLY_CUTS));
  return value !== null && isNamedCut(value) ? offsetOfCut(value, length) : null;
};
