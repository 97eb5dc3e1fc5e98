import { expect, it } from "vitest";
import { forEachPair, type EventPair } from "../../checks/histories/pairing.ts";

it("pairs events by client, and visits unmatched ones alone", () => {
  const events = [
    { client: "ann", kind: "call" },
    { client: "bob", kind: "call" },
    { client: "bob", kind: "ok" },
    { client: "bob", kind: "ok" },
    { client: "ann", kind: "call" },
  ] as const;
  const overlaps: unknown[] = [];
  const pairs: EventPair<(typeof events)[number]>[] = [];
  forEachPair(
    events,
    (pair) => pairs.push(pair),
    (...both) => overlaps.push(both),
  );
  expect(pairs.map(({ invoked, completed }) => [invoked?.at, completed?.at])).toEqual([
    [1, 2],
    [undefined, 3],
    [0, undefined],
    [4, undefined],
  ]);
  expect(overlaps).toEqual([[events[0], events[4]]]);
});
