/** Crashes between the file calls of one rule: verdicts, traces and assumptions. */
import { describe, expect, it } from "vitest";
import { check, follow, replay, simulate } from "../../../checks/index.ts";
import { Game } from "../../../checks/analyses/play/game.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { globalStateKey } from "../../../checks/semantics/interpreter/world.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import {
  always,
  become,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { fs, type Node } from "./power-loss.ts";
import { type Call, programOf } from "./programs.ts";

const PREPARE: readonly Call[] = [
  ["create", "d/t"],
  ["write", "d/t", 1],
];
const [RENAME, SYNC]: readonly [Call, Call] = [
  ["rename", "d/t", "d/f"],
  ["fsync", "d/f"],
];
const replacing = (calls: readonly Call[], faults: object = { powerLoss: 1 }): Model =>
  programOf({ "d/f": [0] }, [PREPARE, calls], faults, (left) => /f=[01]/.test(left));

describe("a rename and then its fsync, in one rule", () => {
  const model = replacing([RENAME, SYNC]);

  it("can leave an empty file, and the trace says where the power failed", async () => {
    const report = await check(model);
    expect(report.counterexample?.steps.at(-1)?.interrupted).toEqual({
      fault: "powerLoss",
      done: ["rename d/t d/f"],
      next: "fsync d/f",
    });
    for (const trace of [report, recordedOf(report, [])!])
      expect(replay(model, JSON.parse(JSON.stringify(trace))).story).toMatch(
        /loses power after call 1 \(rename d\/t d\/f\)/,
      );
  });

  it("is found with reductions, by simulation, and with any larger budget", async () => {
    expect((await check(model, { reduce: true })).verdict).toBe("violated");
    for (const guided of [false, true])
      expect((await simulate(model, { seed: 1, guided })).verdict).toBe("violated");
    for (const more of [{ powerLoss: 2, restart: 1 }, { crash: 1 }, { crashMidStep: 1 }])
      expect((await check(replacing([RENAME, SYNC], { powerLoss: 1, ...more }))).verdict).toBe(
        "violated",
      );
  });

  it("can be played", () => {
    const game = new Game(model, {});
    const crash = "crash host during timer Next at host: loses power after call 1 (create d/t)";
    const { trace } = game.play([`${crash} and before call 2 (write d/t)`]).run;
    expect(trace?.steps.at(-1)?.interrupted?.done).toEqual(["create d/t"]);
  });

  it("is safe in the other order, if renames are atomic", async () => {
    expect(await check(replacing([["fsync", "d/t"], RENAME]))).toMatchObject({
      verdict: "holds-within-bounds",
      assumptions: ["rename is atomic in a power loss"],
    });
  });

  it("leaves no dead rule if every change is synced at once", async () => {
    const calls: readonly Call[] = [["write", "d/f", 1], SYNC];
    const { rules } = await check(programOf({ "d/f": [0] }, [calls], { powerLoss: 1 }, () => true));
    expect(rules.map(({ fired }) => fired)).toEqual([true]);
  });

  it("is safe, without assumptions, if only the process crashes", async () => {
    const { verdict, assumptions } = await check(replacing([RENAME, SYNC], { crash: 1 }));
    expect([verdict, assumptions]).toEqual(["holds-within-bounds", undefined]);
  });
});

type Store = Node & { readonly done: boolean };
type Change = (node: Store) => Store;

interface Parts {
  readonly start?: Change;
  readonly save?: Change;
  readonly recover?: Change;
  readonly writeBack?: typeof fs.writeBack;
  readonly holds: (blocks: string, done: boolean) => boolean;
  readonly scenario: object;
  readonly stores?: number;
}

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({ saves: int(0, 2) }),
  roles: {
    store: fs.role({
      state: S.Struct({ done: S.Boolean }),
      durable: ["done"],
      receives: { Save: {} },
    }),
    client: { state: S.Struct({ answered: S.Boolean }), receives: { Saved: {} } },
  },
});

/** A client asks each store to save, once. */
const storing = ({
  start = (node) => node,
  save,
  recover,
  writeBack = fs.writeBack,
  holds,
  scenario,
  stores = 1,
}: Parts) =>
  model({
    name: "storing",
    source: "a test",
    population: () => ({ store: stores, client: 1 }),
    initial: {
      store: () => [become(start({ done: false, ...fs.initial({ "d/f": [] }) }))],
      client: ({ nodes }) => [become({ answered: false }, to(nodes.store, "Save"))],
    },
    history: { initial: { saves: 0 }, record: { store: { Save: () => ({ saves: 1 }) } } },
    rules: {
      store: rules.store({
        Save: (node, { from }) => become(save?.(node) ?? node, to(from, "Saved")),
        Restart: (node) => become(recover?.(node) ?? node),
        WriteBack: writeBack,
      }),
      client: rules.client({ Saved: () => become({ answered: true }) }),
    },
    properties: {
      expected: always(
        observe({
          store: (node, { up }) => up || holds(fs.read(node, "d/f")?.join("") ?? "", node.done),
        }),
        ({ store }) => store.every(Boolean),
      ),
    },
    scenarios: { only: { parameters: {}, ...scenario } },
  });

const append = (node: Store, block = 1): Store => fs.write(node, "d/f", block);
const sync: Change = (node) => fs.fsync(node, "d/f");
const twice: Change = (node) => append(append(node), 2);
const isWhole = (blocks: string): boolean => blocks.length % 2 === 0;
const CRASH = { faults: { crash: 1 } };
const POWER_LOSS = { faults: { powerLoss: 1 } };

describe("a crash within a rule", () => {
  it.each<[string, Parts]>([
    ["of the process", { save: twice, holds: isWhole, scenario: CRASH }],
    ["in mid-step", { save: twice, holds: isWhole, scenario: { faults: { crashMidStep: 1 } } }],
    [
      "during recovery",
      { recover: twice, holds: isWhole, scenario: { faults: { crash: 2, restart: 1 } } },
    ],
    [
      "after a durable field is set, and before the sync",
      {
        save: (node) => sync({ ...append(node), done: true }),
        holds: (blocks, done) => !done || blocks === "1",
        scenario: POWER_LOSS,
      },
    ],
    [
      "after the sync, and before a durable field is set",
      {
        save: (node) => ({ ...sync(append(node)), done: true }),
        holds: (blocks, done) => done || blocks !== "1",
        scenario: CRASH,
      },
    ],
    [
      "that syncs only while a change is unsynced",
      {
        start: (node) => fs.write(node, "d/f", 0),
        save: (node) => (node.dirty.length === 0 ? node : sync(append(node))),
        holds: (blocks) => blocks !== "0torn",
        scenario: POWER_LOSS,
      },
    ],
    [
      "of symmetric nodes",
      { save: twice, holds: isWhole, stores: 2, scenario: { ...CRASH, symmetric: true } },
    ],
  ])("is found %s, and replays", async (_, parts) => {
    const report = await check(storing(parts), { reduce: true });
    expect(report.verdict).toBe("violated");
    expect(report.counterexample?.steps.at(-1)).toMatchObject({ interrupted: {}, sends: [] });
    expect(replay(storing(parts), recordedOf(report, [])!).outcome).toBe("violates");
  });

  it.each<[string, Parts]>([
    [
      "a field that is set after the sync",
      {
        save: (node) => ({ ...sync(append(node)), done: true }),
        holds: (blocks, done) => !done || blocks === "1",
        scenario: POWER_LOSS,
      },
    ],
    [
      "a call whose result is discarded",
      {
        save: (node) => [append(node, 7), sync(append(node))][1]!,
        holds: (blocks) => blocks !== "7",
        scenario: POWER_LOSS,
      },
    ],
    [
      "a write-back that the role's rule forbids",
      {
        save: (node) => sync(append(node)),
        writeBack: (node, event) => (event.torn ? null : fs.writeBack(node, event)),
        holds: (blocks) => blocks !== "torn",
        scenario: POWER_LOSS,
      },
    ],
    [
      "a recovery without the budget for another crash",
      { recover: twice, holds: isWhole, scenario: { faults: { crash: 1, restart: 1 } } },
    ],
  ])("never shows %s", async (_, parts) => {
    const { verdict, assumptions } = await check(storing(parts));
    expect([verdict, assumptions]).toEqual(["holds-within-bounds", undefined]);
  });

  it("has a number in the paths of every search", async () => {
    const tested = storing({ save: twice, holds: isWhole, stores: 2, scenario: CRASH });
    for (const { counterexample } of [
      await check(tested),
      await simulate(tested, { guided: false, seed: 1 }),
      await simulate(tested, { seed: 1, guided: true }),
    ])
      expect(follow(tested, counterexample!.path!).outcome).toBe("violates");
  });

  it.each([{ powerLoss: 1 }, { crash: 2, disconnect: 1 }])(
    "leads to the same states in the engine and in the interpreter, with %o",
    async (more) => {
      const faults = { crash: 1, restart: 1, ...more };
      const save: Change = (node) => ({ ...sync(twice(node)), done: true });
      const recover: Change = (node) => sync(fs.create(node, "d/f"));
      const tested = storing({ save, recover, holds: () => true, scenario: { faults } });
      const instance = instanceOf(tested, {});
      const interpreter = new Interpreter(instance, false);
      const start = interpreter.start(initialOutcomes(instance).map(([first]) => first!));
      const found = new Map([[globalStateKey(instance, start), start]]);
      for (const world of found.values())
        for (const action of interpreter.enabled.all(world)) {
          const next = interpreter.take(world, action).world;
          if (!found.has(globalStateKey(instance, next)))
            found.set(globalStateKey(instance, next), next);
        }
      expect((await check(tested)).states).toBe(found.size);
    },
  );
});

describe("a pass names where no crash was tried", () => {
  const plain = (scenario: object, save: Change = twice) =>
    storing({ save, holds: () => true, scenario });
  const unknownOrder: Change = (node) => structuredClone(twice(node));
  const copy = (node: Store, partners: readonly object[]) =>
    node.done
      ? null
      : {
          node: become({ ...twice(node), done: true }),
          partners: partners.map((partner) => become(partner)),
        };
  const written = () => [become({ done: false, ...fs.create(fs.initial(), "d/f") })];

  it.each<[string, (scenario: object) => object]>([
    ["no crash falls between the file changes of store.Save", (base) => plain(base, unknownOrder)],
    [
      "no crash falls between the file changes of initial.store",
      (base) => ({ ...plain(base), initial: { ...plain(base).initial, store: written } }),
    ],
    [
      "no crash falls between the file changes of joint.Copy",
      (base) => ({
        ...plain(base),
        joint: { Copy: { role: "store", with: "client", rule: copy } },
      }),
    ],
    [
      "the history records nothing of store.Save if a crash interrupts it",
      (base) => ({
        ...plain(base),
        properties: { any: always({ history: (h: object) => h } as never, () => true) },
      }),
    ],
  ])("%s", async (text, modelOf) => {
    expect((await check(modelOf(CRASH) as Model)).assumptions).toEqual([text]);
    expect((await check(modelOf({}) as Model)).assumptions).toBeUndefined();
  });
});
