/** An initial state outside its schema is an invalid model wherever a run starts. */
import { describe, expect, it } from "vitest";
import { check, replay } from "../../../checks/index.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import type { Model } from "../../../models/language/protocol.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";

const OUTSIDE = expect.stringMatching(/^state\b.*: extra: /);

const broken = (model: Model, role: string): Model => ({
  ...model,
  initial: { ...model.initial, [role]: () => [{ state: { extra: 1 }, sends: [] }] },
});

const traceOf = async (model: Model) =>
  JSON.parse(JSON.stringify(await check(model, { bug: Object.keys(model.bugs)[0]! })));

describe("an initial state outside its schema", () => {
  it("makes the model invalid in a composition", async () => {
    const report = await check(broken(oralMessages, "lieutenant"), { method: "composition" });
    expect(report.problem).toMatchObject({ rule: "initial.lieutenant", message: OUTSIDE });
  });

  it.each([
    ["lieutenant", oralMessages],
    ["participant", twoPhaseCommit],
  ] as const)("is named by a replay, for a %s", async (role, model) => {
    const trace = await traceOf(model);
    expect(() => replay(broken(model, role), trace)).toThrow(
      expect.objectContaining({ name: "InvalidModel", message: OUTSIDE }),
    );
  });
});
