/** Tests that a search with an unbounded channel names the message and the rule that sends it. */
import { describe, expect, it } from "vitest";
import { check, type UnboundedChannel } from "../../../checks/index.ts";
import { unboundedChannelText } from "../../../checks/reports/check/advice-text.ts";
import {
  become,
  Schema as S,
  vocabulary,
  type Scenario,
} from "../../../models/language/protocol.ts";

const { model, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ heard: S.Boolean }),
      receives: { Beat: {} },
      timers: { Interval: {} },
    },
  },
});

/** A model in which two nodes send each other heartbeats forever. */
const beats = (scenario: Pick<Scenario, "network" | "caps"> = {}) =>
  model({
    name: "beats",
    source: "a heart",
    population: () => ({ node: 2 }),
    initial: { node: () => [become({ heard: false })] },
    rules: {
      node: rules.node({
        Interval: (node, _, { peers }) => become(node, to(peers, "Beat")),
        Beat: () => become({ heard: true }),
      }),
    },
    properties: {},
    scenarios: { only: { parameters: {}, ...scenario } },
  });

describe("unbounded channels", () => {
  it("are reported when a limit stops the search, with the timer that feeds them", async () => {
    const { coverage } = await check(beats(), { maxDepth: 12 });
    expect(coverage?.pile).toEqual({
      tag: "Beat",
      most: 11,
      rule: "node.Interval",
      limits: "Interval",
    });
    expect(unboundedChannelText(coverage!.pile!)).toContain("limits: { Interval: 3 }");
  });

  it("are passed to onPile during the search", async () => {
    const controller = new AbortController();
    const piles: UnboundedChannel[] = [];
    const { stopped } = await check(beats(), {
      signal: controller.signal,
      onPile: (pile) => {
        piles.push(pile);
        controller.abort();
      },
    });
    expect([stopped, piles.length, piles[0]!.tag]).toEqual(["interrupt", 1, "Beat"]);
  });

  it("are not reported if the scenario bounds the channel", async () => {
    for (const bound of [{ network: "latest" }, { caps: { inFlight: 3 } }] as const)
      expect(await check(beats(bound))).toMatchObject({ stopped: null, coverage: { pile: null } });
  });
});
