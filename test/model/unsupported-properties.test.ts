/** Unsupported properties do not prevent a model's other properties from being checked. */
import { describe, expect, it } from "vitest";
import { bounds, check, replay } from "../../checks/index.ts";
import { gridText } from "../../checks/reports/bounds/grid-text.ts";
import { gridOf } from "../../checks/reports/bounds/grid.ts";
import {
  always,
  alwaysStep,
  eventually,
  type Model,
  type Property,
} from "../../models/language/protocol.ts";
import { calls, heard } from "../semantics/round-toys.ts";
import { statusOf } from "../support/toys.ts";

const grows = alwaysStep(heard, () => true);
const silent = always(heard, ({ listener }) => listener.every((notes) => notes.length === 0));
const fine = always(heard, () => true);
const call = (properties: Record<string, Property>, parts: Partial<Model> = {}): Model => ({
  ...calls({ notes: [[1]], properties }),
  ...parts,
});

describe("a property that is unsupported in synchronous rounds", () => {
  it("gets the status not-judged, and the others are still checked", async () => {
    const model = call({ fine, grows, last: silent });
    const report = await check(model);
    expect(statusOf(report)).toMatchObject({ fine: "unknown", grows: "not-judged" });
    expect(report.property).toBe("last");
    const trace = JSON.parse(JSON.stringify(report));
    expect(replay(model, trace).outcome).toBe("violates");
    expect(statusOf(await check(model, { properties: ["fine"] }))).toEqual({ fine: "holds" });
  });

  it("is named by each cell of bounds that holds", async () => {
    const model = call({ fine, grows });
    const report = await bounds(model, { axes: { notes: "1..2" } });
    expect(report.cells.map(({ unchecked }) => unchecked)).toEqual([["grows"], ["grows"]]);
    expect(gridText(gridOf(model, report, {}, () => ""))).toContain(
      "not checked in synchronous rounds: grows\n",
    );
  });

  it("is an error if it is the only property, or if it is expected to be violated", async () => {
    const refused = 'property "grows" of calls: alwaysStep cannot be checked yet in synchronous';
    await expect(check(call({ grows }))).rejects.toThrow(refused);
    await expect(check(call({ any: eventually(heard, () => true) }))).rejects.toThrow(
      'property "any" of calls: eventually cannot be checked yet in synchronous rounds',
    );
    const both = call({ grows, fine });
    await expect(check(both, { properties: ["grows"] })).rejects.toThrow(refused);
    const bugs = { odd: { breaks: "grows", in: "only", length: 1 } };
    await expect(check({ ...both, bugs }, { bug: "odd" })).rejects.toThrow(refused);
    const expected = { verdict: "violated", property: "grows" } as const;
    const scenarios = { only: { ...both.scenarios["only"]!, expect: expected } };
    await expect(check({ ...both, scenarios })).rejects.toThrow(refused);
  });
});
