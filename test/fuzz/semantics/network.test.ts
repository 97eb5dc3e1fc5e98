/**
 * Tests delivery, loss and duplication in the reference semantics against hand-computed results.
 */
import { describe, expect, it } from "vitest";
import {
  become,
  int,
  list,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";
import { referenceResult, reachableObservations } from "../reference-results.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    reader: {
      state: S.Struct({ log: list(int(0, 9), 3) }),
      receives: { Note: { n: int(0, 9) }, Memo: { n: int(0, 9) } },
    },
    writer: { state: S.Struct({}) },
  },
});
type Letter = readonly ["Note" | "Memo", number];

/** A model in which the given messages are in flight initially. */
const letters = (sent: readonly Letter[], most: number, bounds: Partial<Scenario> = {}): Model => {
  const write = ({ log }: { readonly log: readonly number[] }, { n }: { readonly n: number }) =>
    log.length < most ? become({ log: [...log, n] }) : null;
  return model({
    name: "letters",
    source: "none",
    population: () => ({ reader: 1, writer: 1 }),
    initial: {
      reader: () => [become({ log: [] })],
      writer: ({ nodes }) => [become({}, ...sent.map(([tag, n]) => to(nodes.reader, tag, { n })))],
    },
    rules: {
      reader: rules.reader({ Note: write, Memo: write }),
      writer: rules.writer({}),
    },
    properties: {},
    scenarios: { only: { parameters: {}, ...(bounds as object) } },
    bugs: {},
  });
};
const logs = observe({ reader: ({ log }) => log.join("") });
/** Lists every reachable log of received messages. */
const read = (sent: readonly Letter[], most: number, bounds: Partial<Scenario>): string[] =>
  reachableObservations(letters(sent, most), bounds, logs).map(
    (seen) => (JSON.parse(seen) as { readonly reader: readonly string[] }).reader[0]!,
  );

describe("with a network kind per message type, the reference delivers", () => {
  it("FIFO messages in order, and other messages at any time", () => {
    const sent: readonly Letter[] = [
      ["Note", 1],
      ["Memo", 2],
      ["Note", 3],
    ];
    const whole = read(sent, 3, { network: { Note: "fifo" } }).filter(({ length }) => length === 3);
    expect(whole).toEqual(["123", "132", "213"]);
  });

  it("all FIFO message types through one queue", () => {
    const network = { Note: "fifo", Memo: "fifo" } as const;
    const sent: readonly Letter[] = [
      ["Note", 1],
      ["Memo", 2],
    ];
    expect(read(sent, 3, { network })).toEqual(["", "1", "12"]);
    // A message that no rule accepts is discarded at the head of a FIFO queue, but stays in an
    // unordered network.
    expect(referenceResult(letters(sent, 1), { network })).toMatchObject({
      states: 3,
      generated: 3,
    });
    expect(referenceResult(letters(sent, 1), {})).toMatchObject({ states: 3, generated: 3 });
    expect(referenceResult(letters(sent, 0), { network })).toMatchObject({
      states: 3,
      generated: 3,
    });
    expect(referenceResult(letters(sent, 0), {})).toMatchObject({ states: 1, generated: 1 });
  });

  it("only the newest `latest` message of each type, once", () => {
    const sent: readonly Letter[] = [
      ["Note", 1],
      ["Memo", 3],
      ["Note", 2],
    ];
    expect(read(sent, 3, { network: "latest" })).toEqual(["", "2", "23", "3", "32"]);
    expect(read(sent, 3, { network: { Note: "latest" } })).toEqual(["", "2", "23", "3", "32"]);
  });

  it("a message in a set any number of times", () => {
    expect(read([["Note", 1]], 2, { network: { Note: "set" } })).toEqual(["", "1", "11"]);
  });
});

describe("the reference drops", () => {
  it("a message permanently", () => {
    const result = referenceResult(letters([["Note", 1]], 2), { faults: { drop: 1 } });
    expect(result).toMatchObject({ states: 3, generated: 3, depth: 2 });
  });

  it("a message from a set network too", () => {
    // The message is read zero, one or two times, and then dropped or not.
    const result = referenceResult(letters([["Note", 1]], 2), {
      network: "set",
      faults: { drop: 1 },
    });
    expect(result).toMatchObject({ states: 6, generated: 6 });
  });

  it("only the head of a queue", () => {
    const sent: readonly Letter[] = [
      ["Note", 1],
      ["Note", 2],
    ];
    const bounds = { network: "fifo", faults: { drop: 1 } } as const;
    expect(read(sent, 3, bounds)).toEqual(["", "1", "12", "2"]);
    // Three states without a drop, two right after a drop, and one after dropping the first message
    // and reading the second.
    expect(referenceResult(letters(sent, 3), bounds)).toMatchObject({ states: 6, generated: 6 });
  });

  it("only message types that have a drop budget", () => {
    const result = referenceResult(letters([["Note", 1]], 2), { faults: { drop: { Memo: 1 } } });
    expect(result).toMatchObject({
      states: 2,
      generated: 2,
      verdict: "vacuous",
      vacuity: ["the budget of drop for Memo is never used"],
    });
  });

  it("no message in flight to a crashed node", () => {
    const faults = { drop: 1, crash: { reader: 1 } };
    expect(referenceResult(letters([["Note", 1]], 2), { faults })).toMatchObject({
      states: 6,
      generated: 6,
    });
  });
});

describe("the reference duplicates", () => {
  it("a message in a bag", () => {
    const result = referenceResult(letters([["Note", 1]], 2), { faults: { duplicate: 1 } });
    expect(result).toMatchObject({ states: 5, generated: 5, depth: 4 });
  });

  it("the head of a queue, with the copy directly behind it", () => {
    const sent: readonly Letter[] = [
      ["Note", 1],
      ["Note", 2],
    ];
    const logs = read(sent, 3, { network: "fifo", faults: { duplicate: 1 } });
    expect(logs.filter(({ length }) => length === 3)).toEqual(["112", "122"]);
  });

  it.each(["set", "latest"] as const)("nothing in a `%s` network", (network) => {
    const sent = letters([["Note", 1]], 1);
    const { states, vacuity } = referenceResult(sent, { network, faults: { duplicate: 1 } });
    expect(states).toBe(referenceResult(sent, { network }).states);
    expect(vacuity).toEqual(["the budget of duplicate is never used"]);
  });
});

describe("the reference counts as out of bounds", () => {
  const two: readonly Letter[] = [
    ["Note", 1],
    ["Note", 1],
  ];

  it("states with too many messages in flight, or too many copies of one", () => {
    const bounds = { faults: { duplicate: 1 } };
    expect(referenceResult(letters(two, 0), bounds)).toMatchObject({ states: 2, cut: 0 });
    expect(referenceResult(letters(two, 0), { ...bounds, caps: { inFlight: 2 } })).toMatchObject({
      states: 1,
      generated: 2,
      cut: 1,
    });
    expect(referenceResult(letters(two, 0), { ...bounds, caps: { copies: 2 } })).toMatchObject({
      states: 1,
      cut: 1,
    });
    expect(referenceResult(letters(two, 0), { ...bounds, caps: { copies: 1 } })).toMatchObject({
      states: 0,
      generated: 1,
      cut: 1,
    });
  });
});
