/** Plays every stop of every tour as the page does, and checks what its text claims. */
import { describe, expect, it } from "vitest";
import { Session } from "../../checks/reports/explore/session.ts";
import { catalogue } from "../../models/index.ts";
import { moveInTour, positionInTour } from "../../checks/pages/explore/tour-words.ts";
import { TOURS } from "../../checks/pages/explore/tours/index.ts";
import { checkerWordsIn } from "./checker-words.ts";

// The limit of states is the page's. That of time is left out, since it depends on the machine.
const session = new Session(
  async (name) => catalogue.find((model) => model.name === name)!,
  Infinity,
);
const { signal } = new AbortController();

it("has nine tours with distinct names", () => {
  expect(TOURS).toHaveLength(9);
  expect(new Set(TOURS.map(({ name }) => name)).size).toBe(9);
});

describe.each(TOURS)("the tour $name", (tour) => {
  const { stops, stakes } = tour;

  it.each(stops.map((stop, at) => [at + 1, stop] as const))(
    "makes true claims at stop %i",
    async (_, { setting, moves = [], script = [], claim, explains }) => {
      const link = { ...setting, moves: [...moves, ...script] };
      const { refusal, isOver, view, hasScenes } = await session.position(link);
      expect([refusal, view.ownView?.problem]).toEqual([null, undefined]);
      expect(hasScenes || !explains).toBe(true);
      const ends = isOver ? view.trace.why!.property : null;
      const outlook = isOver ? null : await session.outlook(link, "short", signal);
      expect(
        outlook === null
          ? { ends }
          : outlook.verdict === "reachable"
            ? { reaches: outlook.property, steps: outlook.moves?.length }
            : outlook.verdict,
      ).toEqual(claim);
    },
  );

  it("has its own words for each goal, and a distinct label for each move on the way", async () => {
    for (const stop of stops) {
      const { setting, moves = [], script = [], claim, text, won, lost } = stop;
      const line = [...moves, ...script];
      const said = [text, won, lost, ...line.map((move) => moveInTour(tour, move))];
      for (let length = 0; length <= line.length; length++) {
        const position = await session.position({ ...setting, moves: line.slice(0, length) });
        const { goals, view, moves: offered } = positionInTour(tour, position, stop);
        const labels = offered.map(({ label }) => label);
        expect(new Set(labels).size).toBe(labels.length);
        said.push(...labels, view.steps.at(-1)?.sentence ?? "");
        const named =
          claim === "unreachable" ? goals : ["ends" in claim ? claim.ends : claim.reaches];
        expect(named.filter((goal) => goal in stakes)).not.toEqual([]);
      }
      expect(checkerWordsIn(said.join("\n"), setting.model)).toEqual([]);
    }
  });

  // The page shows this outlook beside the text, so the two must not contradict each other.
  it("has the claimed outlook before each script, too", async () => {
    for (const { setting, moves = [], script, claim } of stops) {
      if (script === undefined) continue;
      const { verdict } = await session.outlook({ ...setting, moves }, "short", signal);
      expect(verdict).toBe(claim === "unreachable" ? claim : "reachable");
    }
  });

  it("ends with a challenge, which the hints solve", async () => {
    const { setting, moves = [], script, claim, won } = stops.at(-1)!;
    expect({ script, claim, won }).toMatchObject({
      script: undefined,
      claim: { steps: expect.any(Number) },
      won: expect.any(String),
    });
    const link = { ...setting, moves: [...moves] };
    for (let left = (claim as { steps: number }).steps; left > 0; left--)
      link.moves.push((await session.outlook(link, "short", signal)).moves![0]!);
    expect(await session.position(link)).toMatchObject({ isOver: true, refusal: null });
  });
});
