/** To confirm that a goal is unreachable, a replay searches the states that follow the trace. */
import { Schema as S } from "@effect/schema";
import { describe, expect, it } from "vitest";
import { check, replay, type Trace } from "../../../checks/index.ts";
import { alwaysPossible, become, vocabulary } from "../../../models/language/protocol.ts";

const { model, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: { reader: { state: S.Struct({}), receives: { Note: {} } } },
});

/** A reader starts with `notes` messages, answers each with `echoes`, and never reaches its goal. */
const backlog = (notes: number, echoes: number, lossy: boolean) =>
  model({
    name: "backlog",
    source: "a test",
    population: () => ({ reader: 1 }),
    initial: { reader: ({ self }) => [become({}, ...Array(notes).fill(to(self, "Note")))] },
    rules: {
      reader: rules.reader({
        Note: (_, { from }) => become({}, ...Array(echoes).fill(to(from, "Note"))),
      }),
    },
    properties: { done: alwaysPossible({ reader: () => false }, ({ reader }) => reader[0]!) },
    scenarios: { only: { parameters: {}, network: "queue", ...(lossy && { lossy }) } },
    bugs: {},
  });

describe.each([false, true])("with lossy: %s, a replay", (lossy) => {
  const traceOf = async (notes: number) =>
    JSON.parse(JSON.stringify(await check(backlog(notes, 0, lossy)))) as Trace;

  it("confirms a violation with a thousand messages in one inbox", async () => {
    expect(replay(backlog(1_000, 0, lossy), await traceOf(1_000)).outcome).toBe("violates");
  });

  it("gives up on a queue that grows without bound", async () => {
    const trace = await traceOf(1);
    expect(() => replay(backlog(1, 2, lossy), trace)).toThrow(
      /^done: .* or they hold more than 20,000,000 messages in all/,
    );
  });
});
