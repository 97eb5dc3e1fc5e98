import { expect, it } from "vitest";
import { restoreLengths, sharedIntegers } from "../../checks/base/memory/sharing.ts";

it.each([8, 2 ** 30, 2 ** 30 + 2])(
  "a shared array of %i integers is whole after cloning",
  (length) => {
    const rows = sharedIntegers(length);
    rows[length - 1] = 7;
    const [copy] = restoreLengths(structuredClone({ symmetry: null, tables: [rows] })).tables;
    expect([copy!.length, copy![length - 1]]).toEqual([length, 7]);
  },
);
