import { expect, it } from "vitest";
import type { Event } from "../../../checks/histories/formats/event.ts";
import { forEachPair, type EventPair } from "../../../checks/histories/formats/pairing.ts";

const place = { line: 1, index: 0 };
const read = { key: null, call: { do: "read" }, node: undefined, isFinal: false };
const call = (client: string): Event => ({ kind: "call", client, ...place, ...read });
const answer = (client: string): Event => ({ kind: "answered", client, ...place, answer: null });

it("pairs events by client, and visits unmatched ones alone", () => {
  const events = [call("ann"), call("bob"), answer("bob"), answer("bob"), call("ann")];
  const overlaps: unknown[] = [];
  const pairs: EventPair[] = [];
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
