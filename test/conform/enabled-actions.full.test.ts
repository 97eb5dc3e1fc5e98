/** Compares the enabled actions of random runs with an enumeration that tries every action. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { synchronousImplementation } from "../../checks/conform/implementation.ts";
import { randomActions } from "../../checks/conform/random-actions.ts";
import { emptyMemos } from "../../checks/conform/model-memos.ts";
import { EnabledActions } from "../../checks/semantics/interpreter/enabled.ts";
import { Interpreter } from "../../checks/semantics/interpreter/interpreter.ts";
import type { Action } from "../../checks/semantics/actions.ts";
import { instanceOf, type Instance } from "../../checks/model/instance.ts";
import type { Model } from "../../models/language/protocol.ts";
import { mail } from "../support/toys.ts";
import { keepers, keepersAdapter } from "./keepers.ts";
import { everyAction, reachableStates } from "./worlds.ts";

const faults = { crash: 1, crashMidStep: 1, powerLoss: 1, restart: 1 };

const silent = { partition: 1, suspect: 1, crash: 1 };

describe("random runs choose from exactly the enabled actions", () => {
  it.each<[string, Model]>([
    ["crashes and restarts", keepers({ faults })],
    ["links that are reset", keepers({ faults, resetsLinks: true })],
    ["lost and duplicated messages", keepers({ faults: { drop: 1, duplicate: 1 } })],
    ["queues", mail([[1, 2]], { network: "fifo", takes: (_, note) => note === 2 })],
    ["registers", keepers({ network: "latest", faults: { drop: 1, crash: 1, restart: 1 } })],
    ["sets", keepers({ network: "set", faults: { drop: 1 } })],
    ["partitions", keepers({ faults: { partition: 1, oneWay: 2, restart: 1, crash: 1 } })],
    [
      "perfect failure detectors",
      keepers({ faults: { suspect: 1, crash: 1 }, perfect: ["Silence"] }),
    ],
    [
      "failure detectors that suspect partitioned peers",
      keepers({ faults: silent, silence: ["Silence"] }),
    ],
  ])("with %s", (_, model) => {
    const instance = instanceOf(model, {});
    const drawn = drawnFrom(instance);
    let worlds = 0;
    for (const { world } of reachableStates(drawn.interpreter)) {
      worlds++;
      // Random runs list one mid-step crash per action, and choose the subset of sent messages
      // later.
      const all = everyAction(drawn.interpreter, world).filter(({ leaving = 0 }) => leaving === 0);
      expect(sorted(drawn.enabled.all(world))).toEqual(sorted(all));
    }
    expect(worlds).toBeGreaterThan(2);
  });
});

describe("a random run", () => {
  it("picks partitions and heals about as often as the actions of a node", async () => {
    const model = keepers({ faults: { partition: 50 } });
    const { arbitraryOf, play } = randomActions(
      instanceOf(model, {}),
      synchronousImplementation(keepersAdapter()),
    );
    const values = await fc.sample(arbitraryOf(60), { numRuns: 100, seed: 1 });
    const slots = values.flatMap((value) => play(value).effective.choices.map(([slot]) => slot));
    const times = [0, 1, 2].map((slot) => slots.filter((other) => other === slot).length);
    expect(Math.min(...times)).toBeGreaterThan(50);
  });
});

const sorted = (actions: readonly Action[]): readonly string[] =>
  actions
    .map(({ kind, node, subject, leaving }) => [kind, node, subject, leaving].join(" "))
    .toSorted();

/** Like a random run, uses memoised rule results to decide whether a rule accepts an event. */
const drawnFrom = (instance: Instance) => {
  const { envelopes, steps } = emptyMemos(instance);
  const enabled = new EnabledActions(instance, envelopes, ({ states }, { index }, event) =>
    steps
      .outcomes(index, steps.internState(index, states[index]), event)
      .map((step) => steps.choice(step)),
  );
  return { interpreter: new Interpreter(instance, false, envelopes), enabled };
};
