import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { lineOfEntry, locateProperty } from "../../checks/base/host/property.ts";
import { catalogue } from "../../models/index.ts";
import { type Model, Schema as S, session } from "../../models/language/protocol.ts";
import { counter } from "../support/toys.ts";

/** The text on the line of each property of a model. */
const linesOf = (name: string): Readonly<Record<string, string>> => {
  const model = catalogue.find((one) => one.name === name)!;
  const places = Object.keys(model.properties).map((property) => {
    const [file, line] = locateProperty(model, property)!.split(":");
    return [property, readFileSync(file!, "utf8").split("\n")[Number(line) - 1]!.trim()];
  });
  return Object.fromEntries(places);
};

describe("the place of a property", () => {
  it("is where it stands in the model, also if its predicate is part of the language", () => {
    expect(linesOf("raft-reads")).toEqual({
      "reads-are-fresh": '"reads-are-fresh": clients.property,',
      reads: "reads: sometimes(read, ({ history }) => history),",
    });
  });

  it("is known of a session guarantee", () => {
    const { property } = session("monotonic-reads", S.Int);
    const population = () => ({ counter: 1 });
    const model: Model = { ...counter({}), population, properties: { "never-back": property } };
    const line = new Error("here").stack?.match(/property-places\.test\.ts:(\d+)/)?.[1];
    expect(locateProperty(model, "never-back")).toBe(
      `test/reports/property-places.test.ts:${Number(line) - 1}`,
    );
  });

  it("is never in the language", () => {
    const places = catalogue.flatMap((model) =>
      Object.keys(model.properties).map((name) => locateProperty(model, name)),
    );
    expect(places.filter((place) => place?.startsWith("models/language/") !== false)).toEqual([]);
  });

  it("is found however the table is written", () => {
    expect(lineOfEntry("model({ properties: { one: p, other: q } })", "other")).toBe(1);
    expect(lineOfEntry("const properties = {\n  'the-one':\n    p,\n};", "the-one")).toBe(2);
    expect(lineOfEntry("one: 1,\nproperties: {\n // one\n one: p }", "one")).toBe(4);
  });

  it("is unknown if the table does not name it", () => {
    expect(lineOfEntry("properties: shared", "one")).toBeNull();
    expect(lineOfEntry("properties: { another: p }", "other")).toBeNull();
    expect(lineOfEntry("one: p", "one")).toBeNull();
  });
});
