import { describe, expect, it } from "vitest";
import { predecessorsOf } from "../../../checks/semantics/explanation/causality.ts";
import { shapeOf } from "../../../checks/semantics/explanation/shape.ts";
import type { Step } from "../../../checks/results/trace.ts";
import { asks, gets, suffers, turns, way } from "./steps.ts";

const shape = (...steps: readonly Step[]): string =>
  shapeOf(steps, predecessorsOf(way(["a", "b", "c"], steps)));

describe("the causal shape of a trace", () => {
  it("counts the steps of each kind, with their causes", () => {
    expect(shape(asks("a", "b Ping"), asks("c"), gets("b", "a", "Ping"))).toBe(
      `2 ["request","","Ask",false,0,0,[],[]]\n1 ["deliver","","Ping",false,0,0,[],[0]]`,
    );
  });

  it("ignores the order of independent steps", () => {
    const [ask, read, crash] = [asks("a", "b Ping"), gets("b", "a", "Ping"), suffers("crash", "c")];
    const once = shape(ask, read, crash);
    expect(shape(crash, ask, read)).toBe(once);
    expect(shape(ask, crash, read)).toBe(once);
  });

  it("ignores the names of nodes", () => {
    const once = shape(asks("a", "b Ping"), gets("b", "a", "Ping"));
    expect(shape(asks("c", "a Ping"), gets("a", "c", "Ping"))).toBe(once);
  });

  it("changes with the step that caused a message", () => {
    const early = shape(asks("a", "b Ping"), asks("a"), gets("b", "a", "Ping"));
    expect(shape(asks("a"), asks("a", "b Ping"), gets("b", "a", "Ping"))).not.toBe(early);
  });

  it("changes with the kind of a step", () => {
    const once = shape(suffers("crash", "a"));
    expect(shape(suffers("power-loss", "a"))).not.toBe(once);
    expect(shape(asks("a"))).not.toBe(shape({ ...asks("a"), unsent: [] }));
    expect(shape(turns("a", 0, ["b"]))).not.toBe(shape(turns("a", 0, ["b Order"])));
  });

  it("is empty without steps", () => {
    expect(shape()).toBe("");
  });
});
