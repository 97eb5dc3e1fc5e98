import { expect, it } from "vitest";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import type { Operation } from "../../../checks/histories/linearizability/history.ts";

/** One client of a lock that twice acquires it while holding it. Operation i is on line i. */
const historyFrom = (origin: number): readonly Operation[] =>
  ["acquire", "acquire", "release", "acquire", "acquire"].map((name, at) => ({
    client: "ann",
    key: null,
    call: { do: name },
    answer: null,
    start: origin + 2 * at,
    end: origin + 2 * at + 1,
    line: at + 1,
  }));

it.each([0, 1000, -1000])("reports the first violation if time starts at %i", async (origin) => {
  const { conflict } = await checkHistory(historyFrom(origin), { object: "lock" });
  expect(conflict?.map(({ line }) => line)).toEqual([1, 2]);
});
