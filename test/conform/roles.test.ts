import { describe, expect, it } from "vitest";
import { conform } from "../../checks/index.ts";
import { conformEnding } from "../../checks/reports/conform/conform-ending.ts";
import { conclusionOfConformance } from "../../checks/results/conclusion.ts";
import "../../checks/vitest.ts";
import type { Adapter } from "../../impl/adapter.ts";
import { calls } from "../semantics/round-toys.ts";
import { askers, differenceIn, meeting, questions, withBug } from "./toys.ts";

const leaving = ({ roles }: Adapter, role: string): Adapter => ({
  roles: { ...roles, [role]: "model" },
});

describe("a role that only the model plays, without an implementation", () => {
  const one = questions(2);
  const random = { runs: 20 };

  it("is not compared, but its messages reach the implemented roles", async () => {
    const adapter = leaving(askers, "answerer");
    const all = await conform(one, adapter);
    expect([all.verdict, all.nodes]).toEqual(["conforms-within-bounds", ["asker"]]);
    const some = await conform(one, adapter, { random });
    expect([some.verdict, some.nodes]).toEqual(["no-difference-found", ["asker"]]);
  });

  it("is named by a pass", async () => {
    const result = await conform(one, leaving(askers, "answerer"));
    expect(result.unchecked?.[0]).toBe("the role answerer, which the model plays");
    expect(conformEnding("m", [result]).notCovered).toContain(result.unchecked![0]);
    expect((await conform(one, askers)).unchecked?.join()).not.toContain("role");
  });

  it("appears in the path to another role's difference", async () => {
    const deaf = withBug(askers, "asker", (good, event) =>
      event.tag === "Answer" ? [] : good.take(event),
    );
    for (const options of [{}, { random }]) {
      const difference = await differenceIn(one, leaving(deaf, "answerer"), options);
      expect(difference).toMatchObject({ node: "asker", event: { tag: "Answer" } });
      expect(difference?.path).toHaveLength(2);
    }
  });

  it("is supported in synchronous rounds", async () => {
    const model = calls({ notes: [[0], [1]], traitors: 1 });
    const adapter = leaving(
      meeting([0, 1], ({ round }) => round === 1),
      "speaker",
    );
    for (const options of [{}, { random }]) {
      const { difference, nodes } = await conform(model, adapter, options);
      expect({ difference, nodes }).toEqual({ difference: null, nodes: ["listener"] });
    }
  });

  it('must be marked with exactly "model"', async () => {
    const odd = { roles: { ...askers.roles, answerer: "modle" } } as unknown as Adapter;
    await expect(conform(one, odd)).rejects.toThrow(
      'the implementation: role answerer: expected a function or "model", actual "modle"',
    );
  });

  it("is rejected if no role is implemented", async () => {
    const nobody = leaving(leaving(askers, "answerer"), "asker");
    await expect(conform(one, nobody)).rejects.toThrow(
      "the implementation leaves all roles of questions to the model",
    );
  });
});

describe("a scenario in which the implementation gets no event", () => {
  const scenarios = { idle: { parameters: {}, limits: { Begin: 0 } }, busy: { parameters: {} } };
  const model = { ...questions(2), scenarios };
  const answerers = leaving(askers, "asker");

  it.each([{}, { random: { runs: 5 } }])("is vacuous with the options %j", async (options) => {
    const idle = await conform(model, answerers, options);
    expect([idle.verdict, conclusionOfConformance([idle])]).toEqual(["vacuous", "vacuous"]);
    expect(conformEnding("m", [idle]).result).toContain("no event was compared");
  });

  it("is named by the pass of another scenario", async () => {
    const results = [
      await conform(model, answerers),
      await conform(model, answerers, { scenario: "busy" }),
    ];
    expect(conclusionOfConformance(results)).toBe("passed");
    const { covered, notCovered } = conformEnding("m", results);
    expect(covered).toEqual(["1 scenario"]);
    expect(notCovered?.join()).toContain("in idle, any event");
  });

  it("does not keep toConformTo from the next scenario", async () => {
    await expect(answerers).toConformTo(model);
  });

  it("passes if the implemented role has no rule", async () => {
    const { roles } = model.vocabulary;
    const deaf = {
      ...model,
      vocabulary: {
        ...model.vocabulary,
        roles: { ...roles, answerer: { ...roles["answerer"]!, receives: {} } },
      },
      rules: { ...model.rules, answerer: {} },
    };
    expect((await conform(deaf, answerers)).verdict).toBe("conforms-within-bounds");
  });
});
