/**
 * Tests that violations are replayed before they are reported, in asynchronous and synchronous
 * models.
 */
import { describe, expect, it } from "vitest";
import { replayerOf } from "../../../checks/engine/states/path-replayer.ts";
import { counterexampleOf } from "../../../checks/semantics/traces/replayer.ts";
import { pathFrom } from "../../../checks/engine/states/path.ts";
import { distinctStarts } from "../../../checks/engine/states/start-table.ts";
import { tablesOf } from "../../../checks/engine/states/tables.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";

describe.each([
  ["actions", twoPhaseCommit],
  ["rounds", oralMessages],
])("a path of %s", (_, model) => {
  const instance = instanceOf(model, {});
  const properties = propertiesOf(instance, undefined, false);
  const tables = tablesOf(instance, false);
  const path = pathFrom(distinctStarts(tables).at(0)!, 0, []);

  it("can be reported even if it violates nothing", () => {
    const { steps, initial } = replayerOf(tables, properties).traceOf(path);
    expect(steps).toEqual([]);
    expect(Object.keys(initial)).toEqual(instance.nodes.map(({ id }) => id));
  });

  it("is rejected as a counterexample if it does not violate the property", () => {
    const property = properties.find(({ definition }) => definition.kind === "always")!;
    const shown = { property, properties, minimal: true };
    expect(() => counterexampleOf(replayerOf(tables, properties), path, shown)).toThrow(
      `the trace found for "${property.name}" does not reproduce the result`,
    );
  });
});
