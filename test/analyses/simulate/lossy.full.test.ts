/** `lossy` leaves lost messages in flight: simulations must not take them for undelivered ones. */
import { describe, expect, it } from "vitest";
import { Game } from "../../../checks/analyses/play/game.ts";
import { check, follow, simulate } from "../../../checks/index.ts";
import {
  alwaysPossible,
  atQuiescence,
  eventually,
  noDeadlock,
  type Property,
} from "../../../models/language/protocol.ts";
import { LAWS } from "../../laws/all.ts";
import { runLaw } from "../../laws/law.ts";
import { modelOf } from "../../laws/table-models.ts";
import { mail } from "../../support/toys.ts";

/** The analyses that find a violation. */
const violatedIn = async (property: Property, options = {}) => {
  const model = mail([[1]], { lossy: true, properties: { property }, ...options });
  const found = {
    check: (await check(model)).verdict === "violated",
    random: (await simulate(model, { guided: false, runs: 20 })).verdict === "violated",
    guided: (await simulate(model, { runs: 20, guided: true })).verdict === "violated",
    path: follow(model, "0").outcome === "violates",
    play: new Game(model, {}).play([]).end !== null,
  };
  return Object.entries(found).flatMap(([name, isViolated]) => (isViolated ? [name] : []));
};
const ALL = ["check", "random", "guided", "path", "play"];

describe.each(Object.entries({ atQuiescence, noDeadlock, eventually }))("%s", (_, kind) => {
  const isDrained = kind({ reader: (__, { inboxEmpty }) => inboxEmpty }, ({ reader }) =>
    reader.every(Boolean),
  );

  it("does not see a message that would have to be lost", async () => {
    expect(await violatedIn(isDrained)).toEqual([]);
  });

  it("sees a message that is declined", async () => {
    expect(await violatedIn(isDrained, { takes: () => false })).toEqual(ALL);
  });

  it("does not see a declined message that a fifo would discard", async () => {
    expect(await violatedIn(isDrained, { takes: () => false, network: "fifo" })).toEqual([]);
  });

  it("is violated if it reads the inbox, and still fails after the loss", async () => {
    const isDone = kind(
      { reader: ({ log }: { log: number[] }, { inboxEmpty }) => [log.length > 0, inboxEmpty] },
      ({ reader }) => reader.flat().every(Boolean),
    );
    expect(await violatedIn(isDone)).toEqual(ALL);
  });
});

it("alwaysPossible sees a declined message, unless a fifo would discard it", async () => {
  const drains = alwaysPossible({ reader: (_, { inboxEmpty }) => inboxEmpty }, ({ reader }) =>
    reader.every(Boolean),
  );
  expect(await violatedIn(drains, { takes: () => false })).toEqual(ALL);
  expect(await violatedIn(drains, { takes: () => false, network: "fifo" })).toEqual([]);
});

it("a cycle does not see a message that would have to be lost", async () => {
  // The goal is an empty inbox at x = 0. `Pong` is delivered there, and discarded at x = 1.
  const model = modelOf({
    nodes: 1,
    tables: {
      "hub.A": { "00": [1, "nodes", "Pong"] },
      "node.Pick": { "00": [1], "10": [0] },
      "node.Pong": { "00": [0] },
    },
    starts: [0],
    pings: false,
    properties: [{ kind: "infinitelyOften", of: "some", x: 2, readsInbox: true }],
    scenario: { network: "fifo", lossy: true },
  });
  expect((await check(model)).verdict).toBe("holds-within-bounds");
  expect((await simulate(model, { runs: 200, guided: true })).verdict).toBe("nothing-found");
  expect(follow(model, "0.0.1.0.1")).toMatchObject({
    outcome: "holds",
    notChecked: Object.keys(model.properties),
  });
});

it("a replay ends although a queue can grow without bound before the goal is lost", async () => {
  const guided = LAWS.find(({ name }) => name === "guided")!;
  expect((await runLaw(guided, 958_923_229, 1, 191)).get("alwaysPossible")).toBe(1);
});
