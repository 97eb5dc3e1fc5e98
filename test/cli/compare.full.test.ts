import { describe, expect, it } from "vitest";
import { cached } from "../../checks/base/collections.ts";
import { comparisonText } from "../../checks/reports/compare/compare-text.ts";
import { stripColours } from "../../checks/reports/render/terminal.ts";
import { agreements } from "../../models/compare.ts";
import { strategosHere as strategos } from "./strategos.ts";

/** Runs `compare NAME --json`, and returns the entry of that protocol. */
const compared = cached(async (name: string) => {
  const { status, out } = await strategos(["compare", name, "--json"]);
  expect(status).toBe(0);
  return JSON.parse(out).protocols[0];
});

describe("compare", () => {
  it("shows after which steps two-phase commit blocks without its coordinator", async () => {
    const { status, out } = await strategos(["compare", "two-phase-commit"]);
    expect(status).toBe(0);
    expect(out).toMatch(/^participant1, participant2( +●){5}( +·){3}$/m);
    expect(out).toContain(
      "DONE  two-phase-commit: a first decision takes 4 messages; 0 of 3 servers may crash",
    );
  });

  it("shows side by side what the CP and BASE registers lose in a partition", async () => {
    const { status, out } = await strategos(["compare", "cap-register"]);
    expect(status).toBe(0);
    expect(out).toMatch(/^ +CP, connected +BASE, connected +CP, partitioned +BASE, partitioned$/m);
    expect(out).toMatch(/^consistent +holds +holds +holds +violated$/m);
    expect(out).toMatch(/^available +holds +holds +violated +holds$/m);
    expect(out).toMatch(/^CP, partitioned: 2 steps[^]*^BASE, partitioned: 5 steps/m);
  });

  it("distinguishes protocols by the number of crashes that they tolerate", async () => {
    const [commit, raft] = [await compared("two-phase-commit"), await compared("raft")];
    expect(commit).toMatchObject({
      mayStop: 0,
      withoutLeader: false,
      loss: "side-without-leader",
    });
    expect(raft).toMatchObject({ mayStop: 1, withoutLeader: true, loss: "smaller-side" });
  });

  it("shows how three-phase commit loses agreement in a network partition", async () => {
    const { mayStop, loss, disagreement } = await compared("three-phase-commit");
    expect([mayStop, loss]).toEqual([2, "agreement"]);
    const seen: readonly { readonly value: unknown }[] = disagreement.run.why.seen;
    expect(seen.map(({ value }) => value)).toEqual([["commit"], ["abort"]]);
  });

  it("reports how many traitors are tolerated, and how one more breaks agreement", async () => {
    const { mayLie, betrayal } = await compared("hotstuff");
    expect([mayLie, betrayal.traitors]).toEqual([1, 2]);
    const seen: readonly { readonly value: readonly string[] }[] = betrayal.run.why.seen;
    expect(new Set(seen.flatMap(({ value }) => value))).toEqual(new Set(["a", "b"]));
  });

  it("reports Byzantine faults as not modelled for a model without traitors", async () => {
    expect(await compared("quorum-register")).toMatchObject({
      mayLie: "not-modelled",
      betrayal: null,
    });
  });

  it("counts inter-server messages, with leader election only in the first decision", async () => {
    const [paxos, raft] = [await compared("paxos"), await compared("raft")];
    expect(paxos).toMatchObject({ messages: 4, chain: 4, next: 4 });
    expect(raft).toMatchObject({ messages: 4, chain: 4, next: 2 });
  });

  it("prints a table of at most 100 columns, even if every value is unknown", () => {
    const unknown = {
      messages: null,
      chain: null,
      next: null,
      mayStop: null,
      mayLie: null,
      withoutLeader: false,
      loss: "side-without-leader",
      servers: [],
      remaining: [],
      run: null,
      disagreement: null,
      betrayal: null,
    } as const;
    const text = comparisonText(agreements.map((agreement) => ({ ...agreement, ...unknown })));
    expect(
      Math.max(
        ...stripColours(text)
          .split("\n")
          .map(({ length }) => length),
      ),
    ).toBeLessThanOrEqual(100);
  });

  it("lists the supported protocols for an unknown name", async () => {
    const { status, err } = await strategos(["compare", "raff"]);
    expect([status, err]).toEqual([2, expect.stringContaining('did you mean "raft"?')]);
    for (const { model } of agreements) expect(err).toContain(model);
  });
});
