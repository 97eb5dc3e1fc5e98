/** Properties of steps and of whole runs are checked in rounds, and their counterexamples replay. */
import { describe, expect, it } from "vitest";
import { Game } from "../../../checks/analyses/play/game.ts";
import { check, replay, simulate } from "../../../checks/index.ts";
import {
  alwaysPossible,
  alwaysStep,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  leadsTo,
  noDeadlock,
  type Property,
  temporal,
} from "../../../models/language/protocol.ts";
import { calls, heard } from "../round-toys.ts";

type Logs = { readonly listener: readonly (readonly string[])[] };
const allHear = ({ listener }: Logs) => listener.every((log) => log.length > 0);
const oneHears = ({ listener }: Logs) => listener.some((log) => log.length > 0);

/** Each holds if the speaker is loyal, and is violated if it may withhold or change its note. */
const PROPERTIES: Record<string, Property> = {
  eventually: eventually(heard, allHear),
  eventuallyAlways: eventuallyAlways(heard, allHear),
  infinitelyOften: infinitelyOften(heard, allHear),
  leadsTo: leadsTo(heard, oneHears, allHear),
  temporal: temporal(heard, "<>all", { all: allHear }),
  noDeadlock: noDeadlock(heard, allHear),
  alwaysPossible: alwaysPossible(heard, allHear),
  alwaysStep: alwaysStep(heard, (_, { listener }) => !listener.flat().includes("speaker:0")),
};

describe.each(Object.entries(PROPERTIES))("%s in synchronous rounds", (kind, property) => {
  const modelWith = (traitors: number) =>
    calls({ notes: [[1]], listeners: 2, traitors, properties: { property } });

  it("holds without a traitor", async () => {
    expect(await check(modelWith(0))).toMatchObject({
      verdict: "holds-within-bounds",
      properties: [{ status: "holds" }],
    });
  });

  it("is violated with one, in a run that replays and can be played", async () => {
    const model = modelWith(1);
    const report = await check(model);
    const trace = report.counterexample!;
    expect(trace.traitors).toEqual(["speaker"]);
    if (kind !== "alwaysPossible") expect(trace.lies).toBe(1);
    expect(replay(model, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");

    const game = new Game(model, {});
    let position = game.play([]);
    for (let left = trace.steps.length + 1; left > 0 && position.end === null; left--)
      position = game.play([...position.moves, position.run.nextMoveIn(trace)!]);
    expect(position.end?.property.name).toBe("property");
  });

  it.each([true, false])(
    "is refuted by simulation, or named as not checked (guided: %s)",
    async (guided) => {
      const { verdict, notChecked } = await simulate(modelWith(1), { guided, runs: 200 });
      if (kind === "alwaysPossible")
        expect(notChecked).toEqual([{ name: "property", reason: "rounds" }]);
      else expect(verdict).toBe("violated");
      expect((await simulate(modelWith(0), { guided, runs: 5 })).verdict).toBe("nothing-found");
    },
  );
});

it("a run of more than 64 rounds has its counterexample", async () => {
  const properties = { never: eventually(heard, () => false) };
  const { counterexample } = await check(calls({ notes: [[1]], until: 70, properties }));
  expect(counterexample!.steps.at(-1)!.round).toBe(71);
});

it("the abstraction proves a goal that holds at the end of every run", async () => {
  const properties = { ends: PROPERTIES["eventually"]! };
  expect(await check(calls({ notes: [[1]], properties }), { method: "abstraction" })).toMatchObject(
    {
      method: "abstraction",
      verdict: "holds-within-bounds",
    },
  );
});
