import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { lineOfEntry, locateProperty } from "../../checks/base/host/locate-model.ts";
import { catalogue } from "../../models/index.ts";
import { type Model, Schema as S, session } from "../../models/language/protocol.ts";
import { counter } from "../support/toys.ts";

/** Returns, for each property of a model, the source line at its reported location. */
const linesOf = (name: string): Readonly<Record<string, string>> => {
  const model = catalogue.find((entry) => entry.name === name)!;
  const places = Object.keys(model.properties).map((property) => {
    const [file, line] = locateProperty(model, property)!.split(":");
    return [property, readFileSync(file!, "utf8").split("\n")[Number(line) - 1]!.trim()];
  });
  return Object.fromEntries(places);
};

describe("the source location of a property", () => {
  it("is its entry in the model, even if its predicate is defined in the model language", () => {
    expect(linesOf("raft-reads")).toEqual({
      "reads-are-fresh": '"reads-are-fresh": clients.property,',
      reads: "reads: sometimes(read, ({ history }) => history),",
    });
  });

  it("is found for a session guarantee", () => {
    const { property } = session("monotonic-reads", S.Int);
    const population = () => ({ counter: 1 });
    const model: Model = { ...counter({}), population, properties: { "never-back": property } };
    const line = new Error("here").stack?.match(/property-places\.test\.ts:(\d+)/)?.[1];
    expect(locateProperty(model, "never-back")).toBe(
      `test/reports/property-places.test.ts:${Number(line) - 1}`,
    );
  });

  it("is never inside `models/language`", () => {
    const places = catalogue.flatMap((model) =>
      Object.keys(model.properties).map((name) => locateProperty(model, name)),
    );
    expect(places.filter((place) => place?.startsWith("models/language/") !== false)).toEqual([]);
  });

  it("is found however the `properties` object is formatted", () => {
    expect(lineOfEntry("model({ properties: { one: p, other: q } })", "other")).toBe(1);
    expect(lineOfEntry("const properties = {\n  'the-one':\n    p,\n};", "the-one")).toBe(2);
    expect(lineOfEntry("one: 1,\nproperties: {\n // one\n one: p }", "one")).toBe(4);
  });

  it("is null if the `properties` object does not name the property", () => {
    expect(lineOfEntry("properties: shared", "one")).toBeNull();
    expect(lineOfEntry("properties: { another: p }", "other")).toBeNull();
    expect(lineOfEntry("one: p", "one")).toBeNull();
  });
});
