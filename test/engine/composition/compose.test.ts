import { describe, expect, it } from "vitest";
import { compose } from "../../../checks/engine/composition/compose.ts";
import { recursionOf, whyNotComposable } from "../../../checks/engine/composition/recursion.ts";
import { slotsOf } from "../../../checks/engine/composition/strategy-counts.ts";
import { host } from "../../../checks/base/host/host.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import model from "../../../models/traitors/oral-messages.ts";
import { sometimes, type Model } from "../../../models/language/protocol.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import { composed, generals, generalsWith, UNLIMITED } from "./generals.ts";
import { decisionsOf } from "./rounds.ts";

const TIE = "keeps-own-order-on-a-tie";
const TOO_FEW = "one-round-too-few";

describe("the minimal violation found by composition", () => {
  it("needs one lie and two messages among three generals", async () => {
    const { worst, initial, depth, stopped } = await composed(generals({ nodes: 3, traitors: 1 }));
    expect(worst).toMatchObject({
      property: { name: "ic2" },
      lies: 1,
      length: 2,
      strategy: {
        traitors: [2],
        outcomes: [{ state: { order: "attack" } }, { state: { decision: null } }, {}],
        said: [{ round: 2, from: 2, to: 1, tag: 0, payload: { order: "retreat" } }],
      },
    });
    expect(worst?.strategy.said[0]?.payload).toEqual({ path: ["lieutenant2"], order: "retreat" });
    expect({ initial, depth, stopped }).toEqual({ initial: 4, depth: 2, stopped: null });
  });

  it.each([
    [{ nodes: 5, traitors: 1 }, TIE, 16],
    [{ nodes: 4, traitors: 1 }, TOO_FEW, 3],
    [{ nodes: 6, traitors: 2 }, undefined, 51],
  ])("with %o and the bug %s has %i messages", async (size, bug, length) => {
    const { worst } = await composed(generals(size, bug));
    expect(worst?.length).toBe(length);
  });

  it.each([
    [{ nodes: 3, traitors: 1 }],
    [{ nodes: 4, traitors: 1, m: 2 }],
    [{ nodes: 4, traitors: 1, m: 3 }],
    [{ nodes: 5, traitors: 1, m: 3 }],
    [{ nodes: 5, traitors: 2 }],
    [{ nodes: 6, traitors: 2 }],
    [{ nodes: 5, traitors: 3 }],
    [{ nodes: 8, traitors: 2, m: 1 }],
    [{ nodes: 5, traitors: 1 }, TIE],
    [{ nodes: 7, traitors: 1 }, TIE],
    [{ nodes: 4, traitors: 1 }, TOO_FEW],
    [{ nodes: 7, traitors: 2 }, TOO_FEW],
  ])("is reproduced by running the model's rules: %o %s", async (size, bug?: string) => {
    const instance = generals(size, bug);
    const { worst } = await composed(instance);
    const { traitors, outcomes, said } = worst!.strategy;
    const decisions = decisionsOf(instance, worst!.strategy);
    expect(traitors).toHaveLength(size.traitors);
    expect(decisions).not.toContain(null);
    const order = (outcomes[0]!.state as { readonly order: string }).order;
    const isObeyed = decisions.every((decision) => decision === order);
    if (worst!.property.name === "ic1") expect(new Set(decisions).size).toBe(2);
    else expect([traitors.includes(0), isObeyed]).toEqual([false, false]);
    const lying = traitors.includes(0);
    const loyal = size.nodes - size.traitors - (lying ? 0 : 1);
    const below = size.traitors - (lying ? 1 : 0);
    const { relays } = recursionOf(instance)!;
    expect(said).toHaveLength(
      slotsOf(lying ? "traitor" : "loyal", loyal, below, relays(instance.parameters)),
    );
  });

  it("is null if all properties hold", async () => {
    expect((await composed(generals({ nodes: 7, traitors: 2 }))).worst).toBeNull();
  });

  it("is found for nine generals with three traitors, and is null for ten", async () => {
    const among = (nodes: number) => composed(generals({ nodes, traitors: 3 }));
    expect(await among(9)).toMatchObject({ worst: { lies: expect.any(Number) }, stopped: null });
    expect(await among(10)).toMatchObject({ worst: null, stopped: null });
  });
});

describe("properties checked by composition", () => {
  const all = Object.keys(model.properties);
  const statuses = async (instance = generals({ nodes: 4, traitors: 1 }), names = all) =>
    Object.fromEntries(
      (await composed(instance, names)).statuses.map(({ property, settled, lies }) => [
        property.name,
        [settled, lies],
      ]),
    );

  it("report the minimal number of lies with which a witness is met", async () => {
    expect(await statuses()).toEqual({
      ic1: [null, null],
      ic2: [null, null],
      "all-attack": ["met", 0],
      "all-retreat": ["met", 0],
    });
  });

  it("are violated if a witness that is declared unreachable is met", async () => {
    const instance = generals({ nodes: 4, traitors: 1 });
    const claims = propertiesOf(instance, ["all-attack"], true).map((claim) => ({
      ...claim,
      outOfReach: true,
    }));
    const { worst } = await compose(instance, claims, UNLIMITED, host);
    expect([worst?.property.name, worst?.lies, worst?.strategy.traitors]).toEqual([
      "all-attack",
      0,
      [3],
    ]);
  });

  it("that do not determine the verdict are checked, but yield no counterexample", async () => {
    const instance = generals({ nodes: 3, traitors: 1 }, TIE);
    const claims = propertiesOf(instance, undefined, true);
    const { worst, statuses } = await compose(
      instance,
      claims.map((claim) => ({ ...claim, decides: claim.name === "ic2" })),
      UNLIMITED,
      host,
    );
    expect(worst).toBeNull();
    expect(statuses[0]).toMatchObject({ settled: "violated", lies: 1 });
  });

  it("are undecided if they read the history variable or constrain transitions", async () => {
    const instance = generals({ nodes: 3, traitors: 1 });
    const [claim] = propertiesOf(instance, ["ic1"], true);
    const past = { ...claim!.definition, observation: { history: () => 0 } };
    const step = { ...claim!.definition, kind: "alwaysStep" as const };
    for (const definition of [past, step])
      await expect(
        compose(instance, [{ ...claim!, definition }], UNLIMITED, host),
      ).resolves.toMatchObject({
        undecided: [{ reason: expect.stringMatching(/^ic1.*whole runs/) }],
      });
  });

  it("observe loyal nodes only, which are up", async () => {
    const looks = {
      commander: () => "commander",
      lieutenant: (_: object, { up }: Record<string, unknown>) => (up === true ? "up" : "other"),
    };
    const seen = new Set<string>();
    const looked = sometimes(looks as never, (it) => {
      seen.add(JSON.stringify(it));
      return false;
    });
    const of: Model = { ...model, properties: { ...model.properties, looked } };
    await composed(generals({ nodes: 4, traitors: 1 }, undefined, of), ["looked"]);
    expect([...seen].toSorted()).toEqual([
      '{"commander":["commander"],"lieutenant":["up","up"]}',
      '{"commander":[],"lieutenant":["up","up","up"]}',
    ]);
  });
});

describe("limits of composition", () => {
  const large = generals({ nodes: 10, traitors: 4 });
  const claims = propertiesOf(large, ["ic1", "ic2"], true);

  it.each([
    ["states", { maxStates: 100 }],
    ["time", { timeout: 0.01 }],
    ["memory", { maxMemory: 1 }],
  ] as const)("a limit on %s stops the composition", async (stopped, limit) => {
    const composition = await compose(large, claims, { ...UNLIMITED, ...limit }, host);
    expect(composition.stopped).toBe(stopped);
    expect(composition.worst).toBeNull();
  });

  it("a state limit stops the composition only when exceeded", async () => {
    const { states } = await composed(generals({ nodes: 5, traitors: 1 }));
    const instance = generals({ nodes: 5, traitors: 1 });
    const few = propertiesOf(instance, ["ic1"], true);
    const within = (maxStates: number) => compose(instance, few, { ...UNLIMITED, maxStates }, host);
    expect((await within(states)).stopped).toBeNull();
    expect((await within(states - 1)).stopped).toBe("states");
  });

  it("an abort signal interrupts the composition", async () => {
    const controller = new AbortController();
    const watching = { onProgress: () => controller.abort(), signal: controller.signal };
    let seconds = 0;
    const slow = { ...host, now: () => seconds++ };
    const { stopped, statuses } = await compose(large, claims, UNLIMITED, slow, watching);
    expect([stopped, ...statuses.map(({ settled }) => settled)]).toEqual(["interrupt", null, null]);
  });
});

describe("a model's declared recursion", () => {
  const size = { nodes: 3, traitors: 1 };

  it.each([
    ["commander", { commander: "general" }],
    ["lieutenants", { lieutenants: "soldier" }],
    ["lieutenants", { lieutenants: "commander" }],
    ["commander", { commander: "lieutenant", lieutenants: "commander" }],
    ["orders", { orders: [] }],
    ["orders", { orders: ["attack", "attack"] }],
    ["relays", { relays: () => 0.5 }],
    ["relays", { relays: () => -1 }],
    ["relays", { relays: () => undefined }],
    ["vote", { vote: () => "wait" }],
    ["vote", { vote: () => "attack" }],
    ["vote", { vote: (_: string, said: string[]) => said.pop() }],
    ["tells", { tells: () => ({ to: [], tag: "Attack", payload: {} }) }],
    ["tells.order", { tells: () => ({ to: [], tag: "Report", payload: { path: [] } }) }],
    ["shows.commander", { shows: {} }],
    ["shows.commander", { shows: { commander: () => ({ order: "attack" }), lieutenant: Object } }],
    ["shows.commander.order", { shows: { commander: () => ({}), lieutenant: Object } }],
  ])("makes the model invalid if a field is malformed: %s %o", async (field, part) => {
    const instance = generals(size, undefined, generalsWith(part));
    await expect(composed(instance)).rejects.toMatchObject({
      name: "InvalidModel",
      rule: "recursion",
      field,
    });
  });

  it("may list the commander's orders in any sequence", async () => {
    const orders = ["retreat", "attack"];
    const { worst } = await composed(generals(size, undefined, generalsWith({ orders })));
    expect([worst?.lies, worst?.property.name]).toEqual([1, "ic2"]);
    expect(worst?.strategy.said[0]?.payload).toMatchObject({ order: "retreat" });
  });

  it("is overridden field by field by the selected bug", () => {
    const parts = recursionOf(generals({ nodes: 4, traitors: 1 }, TOO_FEW));
    expect(parts?.relays({ m: 2 })).toBe(1);
    expect(parts?.orders).toEqual(model.recursion?.orders);
  });

  it("is rejected for a bug that replaces rules but not the recursion", () => {
    expect(whyNotComposable(generals({ nodes: 4, traitors: 1 }, "believes-any-relayer"))).toMatch(
      /believes-any-relayer replaces rules/,
    );
    expect(whyNotComposable(generals({ nodes: 4, traitors: 1 }, TOO_FEW))).toBeNull();
    expect(whyNotComposable(generals(size))).toBeNull();
  });

  it("is null for a model that declares none", () => {
    const instance = instanceOf(twoPhaseCommit, {});
    expect(recursionOf(instance)).toBeNull();
    expect(whyNotComposable(instance)).toMatch(/declares no recursion/);
  });
});
