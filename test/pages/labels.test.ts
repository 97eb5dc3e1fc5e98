/** The labels and notes of a sequence diagram contain the cause of a violation. */
import { expect, it } from "vitest";
import { monospaceCells, wrapValue } from "../../checks/pages/parts/wrap-value.ts";
import { diagramOf } from "../../checks/pages/trace/diagram/geometry.ts";
import { arrowLabelOf } from "../../checks/pages/trace/diagram/label.ts";
import { stateNotesOf } from "../../checks/pages/trace/diagram/notes.ts";
import { shortMessageText } from "../../checks/reports/trace/message-text.ts";
import { type Flight, ORDINARY_FLIGHT } from "../../checks/semantics/explanation/in-flight.ts";
import paxos from "../../models/consensus/paxos.ts";
import raft from "../../models/consensus/raft.ts";
import kafka from "../../models/gallery/kafka-high-watermark.ts";
import signed from "../../models/traitors/signed-messages.ts";
import { pageOf, viewOf } from "./views.ts";

it("a phone shows the accepted value that a proposer ignores", async () => {
  const { status, traces } = await pageOf(paxos, { bug: "proposes-its-own-value" });
  expect(diagramOf(traces[0], 340).labels.map(({ lines }) => lines)).toContainEqual([
    "Promise {ballot: 2,",
    " accepted: {ballot: 1, value: 1}}",
  ]);
  expect(status).toBe("FAIL");
});

it("a property's comment is found although its predicate is in another file", async () => {
  const { propertyDoc } = await viewOf(signed, { scenario: "fewer-rounds-than-traitors" });
  expect(propertyDoc).toContain("IC1");
});

it("a note shows the vote that a restart loses, which the property does not observe", async () => {
  const notes = stateNotesOf(await viewOf(raft, { bug: "forgets-its-vote" })).flat();
  expect(notes.find(({ kind }) => kind === "faulty")?.texts).toContain("votedFor: server1 → null");
});

it("a note tells what a Restart rule changes from what a crash loses", async () => {
  const notes = stateNotesOf(await viewOf(kafka, { bug: "truncates-to-the-high-watermark" }));
  expect(notes.flat().filter(({ kind }) => kind === "faulty")).toMatchObject([
    { texts: ["its Restart rule sets", "end: 1 → 0", "and keeps highWatermark: 0"] },
  ]);
});

it("a very long message keeps the fields after its long list", () => {
  const entries = Array.from({ length: 500 }, (_, index) => index);
  expect(shortMessageText({ tag: "Append", payload: { entries, commit: 7 } })).toMatch(
    /^Append \{entries: \[0, 1, .{1,240}… \d+ more\], commit: 7\}$/,
  );
});

it("a long broadcast has its fields once, and a different message has its own", () => {
  const long = "x".repeat(70);
  const flightOf = (ended: number | null, value: string): Flight => ({
    ...ORDINARY_FLIGHT,
    from: "a",
    to: "b",
    tag: "Put",
    payload: { value },
    sent: 1,
    since: 1,
    ended,
    fate: ended === null ? "pending" : "delivered",
  });
  const flights = [flightOf(3, long), flightOf(2, long), flightOf(null, long), flightOf(null, "y")];
  expect(flights.map((flight) => arrowLabelOf(flight, flights))).toEqual([
    "Put {see step 2}",
    `Put {value: ${long}}`,
    "Put (in flight)",
    "Put {value: y} (in flight)",
  ]);
});

it.each(["x", "語", "😀"])("a long word of %s wraps without loss, or is visibly cut", (letter) => {
  const word = letter.repeat(30);
  const lines = wrapValue(word, 11, 10);
  expect(lines.flatMap((line) => Array.from(line))).toEqual(Array.from(word));
  expect(Math.max(...lines.map(monospaceCells))).toBeLessThanOrEqual(11);
  expect(wrapValue(word, 11, 2)).toEqual([lines[0], expect.stringMatching(/…$/)]);
});
