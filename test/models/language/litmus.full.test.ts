/**
 * The litmus tests of Bornholt et al., "Specifying and Checking File System Crash-Consistency
 * Models" (ASPLOS 2016, section 3) and of their tool Ferrite, and programs of our own for the kinds
 * of crash state that the tool ALICE constructs (Pillai et al., OSDI 2014). Each surprise must be
 * possible, and impossible after the fix.
 */
import { describe, expect, it } from "vitest";
import { type Call, crashStatesOf, type Files } from "./programs.ts";

/** Calls in brackets are the fix. */
const callsOf = (text: string, isFixed: boolean): readonly Call[] =>
  text
    .split("; ")
    .filter((call) => isFixed || !call.startsWith("["))
    .map((call) => call.replaceAll(/[[\]]/g, "").split(" "))
    .map((words) => words.map((word) => (/^\d$/.test(word) ? Number(word) : word)) as never);

const TESTS: readonly (readonly [name: string, Files, program: string, surprise: RegExp])[] = [
  ["Ferrite: durability of an append", { "d/f": [] }, "write d/f 1; [fsync d/f]; mark", /f=\?? !/],
  [
    "Ferrite: Chrome's two appends to one file",
    { "d/f": [0] },
    "write d/f 1; [fsync d/f]; write d/f 2",
    /=0\?2/,
  ],
  [
    "Ferrite: ordered same-file overwrites",
    { "d/f": [0, 0] },
    "overwrite d/f 1 1; [fsync d/f]; overwrite d/f 0 1",
    /=10/,
  ],
  [
    "Ferrite: ordered two-file overwrites",
    { "d/f": [0], "e/g": [0] },
    "overwrite d/f 0 1; [fsync d/f]; overwrite e/g 0 1",
    /f=0 e\/g=1/,
  ],
  [
    "Ferrite: two appends, of which only the second is synced",
    { "d/f": [], "d/t": [] },
    "write d/f 1; [fsync d/f]; write d/t 2; fsync d/t",
    /f= d\/t=2/,
  ],
  [
    "Ferrite: implied directory fsync",
    {},
    "create d/f; write d/f 1; fsync d/f; [fsyncDirectory d]; mark",
    /^ !/,
  ],
  [
    "Ferrite: atomic replace via rename",
    { "d/f": [0] },
    "create d/t; write d/t 1; [fsync d/t]; rename d/t d/f",
    /f=(?![01])/,
  ],
  [
    "Ferrite: atomic create via rename",
    {},
    "create d/t; write d/t 1; [fsync d/t]; rename d/t d/f",
    /f=(?!1)/,
  ],
  [
    "ALICE: ordered directory operations",
    { "d/f": [0] },
    "link d/f d/t; [fsyncDirectory d]; unlink d/f",
    /^$/,
  ],
  [
    "ALICE: an append is ordered before a later unlink",
    { "d/f": [], "e/g": [1] },
    "write d/f 1; [fsync d/f]; unlink e/g",
    /f=\??$/,
  ],
  [
    "ALICE: an overwrite is ordered before the truncation of its log",
    { "d/f": [0], "e/g": [7, 1] },
    "overwrite d/f 0 1; [fsync d/f]; truncate e/g 1",
    /f=0 e\/g=7$/,
  ],
];

describe.each([
  ["in one rule", (calls: readonly Call[]) => [calls]],
  ["in a rule for each call", (calls: readonly Call[]) => calls.map((call) => [call])],
])("%s", (_, split) => {
  it.each(TESTS)("%s needs the sync", async (_name, files, program, surprise) => {
    const surprises = async (isFixed: boolean) =>
      (await crashStatesOf(files, split(callsOf(program, isFixed)))).filter((state) =>
        surprise.test(state),
      );
    expect(await surprises(false)).not.toEqual([]);
    expect(await surprises(true)).toEqual([]);
  });

  it.each<[string, string, string]>([
    ["Ferrite: prefix-append", "write d/f 1; fsync d/f", "d/f=0?"],
    ["ALICE: an atomic overwrite", "overwrite d/f 0 1; fsync d/f", "d/f=?"],
    ["ALICE: atomicity across calls", "create d/f; write d/f 1; fsync d/f", "d/f="],
  ])("%s fails even with a sync", async (_name, program, surprise) => {
    expect(await crashStatesOf({ "d/f": [0] }, split(callsOf(program, true)))).toContain(surprise);
  });
});
