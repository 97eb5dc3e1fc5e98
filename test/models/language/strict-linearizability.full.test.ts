import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import scylla from "../../reference/scylla-lwt-read.ts";

describe("a Paxos register", () => {
  const bug = "empty-read";

  it("is strictly linearizable if every read proposes", async () => {
    expect(await check(scylla)).toMatchObject({ verdict: "holds-within-bounds", states: 10_092 });
  });

  it("is not if an empty read proposes nothing: a write that was given up appears later", async () => {
    const { property, counterexample } = await check(scylla, { bug });
    expect([property, counterexample?.length]).toEqual(["linearizable", 21]);
    const ends = counterexample?.steps
      .flatMap(({ clients = [] }) => clients)
      .filter(({ event }) => event !== "call");
    expect(ends).toMatchObject([{ event: "give-up" }, { answer: 0 }, { answer: 1, expected: [0] }]);
  });

  it("is still linearizable with that bug", async () => {
    const { verdict } = await check(scylla, { bug, parameters: { strict: false } });
    expect(verdict).toBe("holds-within-bounds");
  });
});
