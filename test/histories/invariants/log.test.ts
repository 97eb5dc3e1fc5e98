/** Tests the checker of Kafka-style logs: by example, and on simulated servers. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import type { Call } from "../../../checks/histories/linearizability/history.ts";
import type { Json } from "../../../checks/results/trace.ts";
import {
  checkAll,
  failed,
  final,
  inTurn,
  outcomeOf,
  outcomesOf,
  pending,
  simulate,
  type Step,
} from "./histories.ts";

const LOG = { object: "log" } as const;

type Message = [number, Json];

const send = (value: Json, offset: number): Step => ({
  key: "k",
  call: { do: "send", value },
  answer: offset,
});
const poll = (from: number, ...messages: Message[]): Step => ({
  call: { do: "poll", offsets: { k: from } },
  answer: messages.length === 0 ? {} : { k: messages },
});
const commit = (k: number): Step => ({
  call: { do: "commit-offsets", offsets: { k } },
  answer: null,
});
const list = (k?: number): Step => ({
  call: { do: "list-committed-offsets", keys: ["k"] },
  answer: k === undefined ? {} : { k },
});
const bob = (step: Step): Step => ({ ...step, client: "bob" });

const [A, B, C]: [Message, Message, Message] = [
  [1, "a"],
  [5, "b"],
  [9, "c"],
];
/** Lines 1 to 3. */
const SENT = [send("a", 1), send("b", 5), send("c", 9)];
/** Lines 1 to 4. */
const POLLED = [...SENT, bob(poll(0, A, B, C))];

describe("a log", () => {
  it.each<[string, string, ...Step[]]>([
    ["short and empty polls", "yes", ...SENT, poll(0), poll(0, A), poll(2, B), poll(6, C)],
    ["a consumer that rewinds", "yes", ...POLLED, bob(poll(5, B))],
    ["a pending send that is polled", "yes", pending(send("a", 1)), poll(0, A)],
    ["a value that is sent twice", "yes", send("a", 1), send("a", 2), poll(0, A, [2, "a"])],
    ["two sends at an offset", "inconsistent-offsets 1 2", send("a", 1), bob(send("a", 1))],
    [
      "another value",
      "inconsistent-offsets 1 3",
      send("a", 1),
      pending(send("b", 1)),
      poll(0, [1, "b"]),
    ],
    ["a lost message", "lost-write 2 4, poll-skip 2 4", ...SENT, poll(0, A, C)],
    ["a message of a failed send", "aborted-read 1 2", failed(send("a", 1)), poll(0, A)],
    ["a message from nowhere", "garbage-read 1", poll(0, A)],
    ["a message from the future", "garbage-read 1 2", poll(0, A), send("a", 1)],
    ["a message at two offsets", "duplicate 1 2", send("a", 1), poll(0, A, [2, "a"])],
    ["an empty final poll", "unseen 3 5", ...SENT, final(poll(0, A, B)), final(poll(6))],
    ["final polls that stop short", "unknown", ...SENT, final(poll(0, A)), pending(final(poll(2)))],
    [
      "an offset that no poll asks for",
      "unknown",
      send("z", -1),
      ...POLLED,
      final(poll(0, A, B, C)),
    ],
    ["a send after the final polls", "yes", ...POLLED, final(poll(0, A, B, C)), send("d", 10)],
    ["a final poll that lags", "yes", ...SENT, final(poll(0), "n1"), final(poll(0, A, B, C))],
    ["a log that is gone in the end", "unseen 1 5", ...POLLED, final(poll(0))],
    ["a log that discards committed messages", "yes", ...POLLED, commit(9), final(poll(0))],
    ["a gap in a poll", "poll-skip 2 5", ...POLLED, poll(0, A, C)],
    ["a gap between polls", "poll-skip 2 7", ...POLLED, commit(9), poll(0, A), poll(2, C)],
    ["a late start", "poll-skip 2 6", ...POLLED, commit(1), poll(0, C)],
    ["a new consumer that starts after the commit", "yes", ...POLLED, commit(5), poll(0, C)],
    ["a poll that goes back", "nonmonotonic-poll 5", ...POLLED, poll(0, A, B, A)],
    ["a poll that repeats its last message", "nonmonotonic-poll 5", ...POLLED, poll(9, C, C)],
    ["a poll that starts early", "nonmonotonic-poll 5", ...POLLED, poll(2, A, B)],
    ["a client's sends out of order", "nonmonotonic-send 1 2", send("b", 5), send("a", 1)],
    ["sends of two clients out of order", "yes", send("b", 5), bob(send("a", 1)), poll(0, A, B)],
    ["the offset after the committed one", "yes", ...POLLED, list(0), commit(5), list(6)],
    [
      "an offset beyond all commits",
      "uncommitted-offset 6",
      ...POLLED,
      commit(5),
      list(9),
      commit(9),
    ],
    ["a forgotten commit", "nonmonotonic-commit 5 6", ...POLLED, commit(5), list()],
    [
      "an offset that goes back",
      "nonmonotonic-commit 6 7",
      ...POLLED,
      commit(1),
      commit(5),
      list(1),
    ],
    ["a commit that overwrites", "yes", ...POLLED, commit(5), commit(1), list(1)],
    ["another client's commit that does", "yes", ...POLLED, bob(commit(1)), commit(5), list(1)],
    ["a pending commit that does", "yes", ...POLLED, pending(commit(1)), commit(5), list(1)],
    ["a stale offset for another client", "yes", ...POLLED, commit(5), bob(list())],
    ["no message in any poll", "vacuous", poll(0), ...SENT],
    ["an empty last poll that is not marked as final", "unknown", ...SENT, poll(0, A), poll(2)],
  ])("judges %s: %s", async (_, outcome, ...steps) => {
    expect(await outcomeOf(LOG, ...steps)).toBe(outcome);
  });

  it("counts the messages that it could not check", async () => {
    expect(await checkAll(inTurn(...SENT, poll(0, A)), LOG)).toMatchObject({
      verdict: "yes",
      notes: ["2 messages not checked: no poll reached that far"],
    });
  });

  it("refuses a response of another shape", async () => {
    await expect(outcomeOf(LOG, { ...poll(0), answer: { k: ["a"] } })).rejects.toThrow(
      'line 1: poll returned {"k":["a"]}: expected a map of [offset, value] lists',
    );
  });
});

/**
 * A server with sparse offsets, whose polls lag and stop early, and whose nodes each keep the last
 * commit that they got.
 */
const runOf = (defect: string) => (seed: number) => {
  const random = new Random(seed);
  const logs: Record<string, Message[]> = { x: [], y: [] };
  const committed: Record<string, Record<string, number>> = { n0: {}, n1: {}, n2: {} };
  const positions = new Map<string, number>();
  const strikes = (name: string): boolean => defect === name && random.below(3) === 0;
  let [sent, offset] = [0, 0];
  const append = ({ key, value }: Call): number => {
    const log = logs[key as string]!;
    if (strikes("reuses offsets") && log.length > 0) return log.at(-1)![0];
    if (strikes("appends twice")) log.push([++offset, value!]);
    offset += 1 + random.below(3);
    if (!strikes("drops")) log.push([offset, value!]);
    return offset;
  };
  const fetch = (key: string, from: number, isFinal: boolean): Message[] => {
    const lag = defect === "hides its tail" ? 3 : isFinal ? 0 : random.below(3);
    const rest = logs[key]!.slice(0, -lag || undefined).filter(
      ([at]) => at >= from - Number(strikes("starts early")),
    );
    return rest
      .slice(0, 1 + random.below(4))
      .filter((_, at) => isFinal || at !== 1 || !strikes("skips"));
  };
  const keyOf = (): string => (random.below(2) === 0 ? "x" : "y");
  return simulate(
    {
      next: (client): Call => {
        const [key, choice] = [keyOf(), random.below(8)];
        const position = positions.get(client + key) ?? 0;
        if (choice < 2) return { do: "send", key, value: sent++ };
        if (choice < 3 && position > 0)
          return { do: "commit-offsets", offsets: { [key]: position - 1 } };
        if (choice < 5) return { do: "list-committed-offsets", keys: ["x", "y"] };
        return { do: "poll", offsets: { [key]: position } };
      },
      apply: (call, node, isFinal) => {
        if (call.do === "send") return append(call);
        if (call.do === "list-committed-offsets") {
          if (strikes("lists its end")) return { x: offset + 2 };
          return strikes("forgets commits") ? {} : { ...committed[node] };
        }
        const [[key, at]] = Object.entries(call["offsets"] as {}) as [[string, number]];
        if (call.do === "poll") return { [key]: fetch(key, at, isFinal) };
        committed[node]![key] = at;
        return null;
      },
      observe: (client, answer, call) => {
        if (call.do !== "poll") return;
        for (const [key, messages] of Object.entries(answer as Record<string, Message[]>))
          if (messages.length > 0) positions.set(client + key, messages.at(-1)![0] + 1);
      },
      *finalReads() {
        for (const key of ["x", "y"])
          for (let from = 0; ;) {
            const answer = yield { do: "poll", offsets: { [key]: from } };
            const last = (answer as Record<string, Message[]>)[key]!.at(-1)?.[0] ?? -1;
            if (last < from) break;
            from = last + 1;
          }
      },
    },
    random,
    700,
  );
};

it.each([
  ["has no defect", "yes"],
  ["reuses offsets", "inconsistent-offsets"],
  ["drops", "lost-write"],
  ["appends twice", "duplicate"],
  ["hides its tail", "unseen"],
  ["skips", "poll-skip"],
  ["starts early", "nonmonotonic-poll"],
  ["lists its end", "uncommitted-offset"],
  ["forgets commits", "nonmonotonic-commit"],
])("a simulated log that %s is judged %s", async (defect, outcome) => {
  expect(await outcomesOf(runOf(defect), LOG)).toEqual([outcome]);
});

it.each([
  [["lagging-offsets"], []],
  [undefined, [list(5)]],
])("a stale list of offsets leaves open %j if the lists %j follow", async (kinds, later) => {
  const steps = [send("a", 5), poll(0, [5, "a"]), commit(5), bob(list()), ...later];
  const { refused } = await checkAll(inTurn(...steps), LOG);
  expect(refused?.map(({ kind }) => kind)).toEqual(kinds);
});
