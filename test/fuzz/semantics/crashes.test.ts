/** Tests crashes and restarts in the reference semantics against hand-computed state counts. */
import { describe, expect, it } from "vitest";
import {
  become,
  int,
  list,
  Schema as S,
  vocabulary,
  type Model,
  type Outcome,
} from "../../../models/language/protocol.ts";
import { referenceResult, reachableObservations } from "../reference-results.ts";

describe("a power loss", () => {
  const { model, rules } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      store: {
        state: S.Struct({ count: int(0, 1), disk: int(0, 1) }),
        durable: ["count", "disk"],
        unsynced: { count: "disk" },
        requests: { Write: {}, Sync: {} },
      },
    },
  });
  const store = model({
    name: "store",
    source: "none",
    population: () => ({ store: 1 }),
    initial: { store: () => [become({ count: 0, disk: 0 })] },
    rules: {
      store: rules.store({
        Write: (state) => (state.count === 0 ? become({ ...state, count: 1 }) : null),
        Sync: ({ count, disk }) => (count > disk ? become({ count, disk: count }) : null),
      }),
    },
    properties: {},
    scenarios: { only: { parameters: {} } },
    bugs: {},
  });

  it("rolls back unsynced writes", () => {
    // States as (count, disk): up at 00, 10 and 11; down at 00 (10 rolls back to it) and 11.
    expect(referenceResult(store, { faults: { powerLoss: 1 } })).toMatchObject({
      states: 5,
      generated: 6,
      depth: 4,
    });
  });

  it("differs from a crash, which keeps unsynced writes", () => {
    expect(referenceResult(store, { faults: { crash: 1 } })).toMatchObject({
      states: 6,
      generated: 6,
    });
  });
});

describe("a restart", () => {
  const { model, rules } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      phoenix: {
        state: S.Struct({ kept: int(0, 2), lost: int(0, 1) }),
        durable: ["kept"],
        requests: { Work: {} },
      },
    },
    history: S.Struct({ restarts: int(0, 2) }),
  });
  const work = rules.phoenix({
    Work: ({ kept }) => (kept === 0 ? become({ kept: 1, lost: 1 }) : null),
  });
  type Phoenix = { readonly kept: number; readonly lost: number };
  const phoenix = (
    starts: readonly Phoenix[],
    more: { readonly Restart?: (state: Phoenix) => Outcome<Phoenix> | null } = {},
    properties: Model["properties"] = {},
  ): Model =>
    model({
      name: "phoenix",
      source: "none",
      population: () => ({ phoenix: 1 }),
      initial: { phoenix: () => starts.map((start) => become(start)) },
      rules: { phoenix: { ...work, ...more } },
      history: {
        initial: { restarts: 0 },
        record: { phoenix: { Restart: ({ restarts }) => ({ restarts: restarts + 1 }) } },
      },
      properties,
      scenarios: { only: { parameters: {} } },
    });
  const faults = { crash: 1, restart: 1 };

  it("keeps durable fields and resets all others", () => {
    // States as (durable, volatile): 00 and 11 each up, down and up after the restart; restarted at
    // 10.
    const result = referenceResult(phoenix([{ kept: 0, lost: 0 }]), { faults });
    expect(result).toMatchObject({ states: 7, generated: 7, depth: 4, vacuity: [] });
  });

  it("is one action per initial state with distinct volatile fields", () => {
    const one = [
      { kept: 2, lost: 0 },
      { kept: 1, lost: 0 },
    ];
    // Two initial states; each can crash, and has a single way to restart.
    expect(referenceResult(phoenix(one), { faults })).toMatchObject({ states: 6, generated: 6 });
    const two = [
      { kept: 1, lost: 0 },
      { kept: 1, lost: 1 },
    ];
    // Each of the two crashed states can restart into either initial state.
    expect(referenceResult(phoenix(two), { faults })).toMatchObject({ states: 6, generated: 8 });
  });

  it("runs the Restart rule, and is disabled if that returns null", () => {
    const Restart = ({ lost }: Phoenix) => (lost === 0 ? become({ kept: 2, lost }) : null);
    const starts = [
      { kept: 1, lost: 0 },
      { kept: 1, lost: 1 },
    ];
    const result = referenceResult(phoenix(starts, { Restart }), { faults });
    expect(result).toMatchObject({ states: 5, generated: 6, fired: ["phoenix.Restart"] });
    const never = referenceResult(phoenix(starts, { Restart: () => null }), { faults });
    expect(never).toMatchObject({
      states: 4,
      generated: 4,
      vacuity: ["the budget of restart is never used"],
    });
  });

  it("updates the history variable, with or without a Restart rule", () => {
    const observation = { history: ({ restarts }: { readonly restarts: number }) => restarts };
    const start = { kept: 1, lost: 0 };
    const plain = phoenix([start]);
    const ruled = phoenix([start], { Restart: (state) => become(state) });
    for (const model of [plain, ruled])
      expect(reachableObservations(model, { faults }, observation)).toEqual([
        '{"history":0}',
        '{"history":1}',
      ]);
  });
});

describe("a crash in the middle of a step", () => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      poster: {
        state: S.Struct({ left: int(0, 1) }),
        receives: { Note: {} },
        requests: { Post: {} },
      },
      reader: {
        state: S.Struct({ log: list(int(0, 2), 2) }),
        receives: { Letter: { n: int(0, 2) } },
      },
    },
  });
  const posts = model({
    name: "posts",
    source: "none",
    population: () => ({ poster: 1, reader: 1 }),
    initial: { poster: () => [become({ left: 1 })], reader: () => [become({ log: [] })] },
    rules: {
      poster: rules.poster({
        Post: ({ left }, _, { nodes, self }) =>
          left === 0
            ? null
            : become(
                { left: 0 },
                to(nodes.reader, "Letter", { n: 1 }),
                to(nodes.reader, "Letter", { n: 2 }),
                to(self, "Note"),
              ),
        Note: () => null,
      }),
      reader: rules.reader({ Letter: () => null }),
    },
    properties: {},
    scenarios: { only: { parameters: {} } },
    bugs: {},
  });
  const mail = observe({
    poster: ({ left }, { up, inboxEmpty }) => [left, up, inboxEmpty],
  });

  it("sends any subset of the step's messages", () => {
    const faults = { crashMidStep: { poster: 1 } };
    expect(referenceResult(posts, { faults })).toMatchObject({
      states: 10,
      generated: 10,
      depth: 2,
    });
    expect(reachableObservations(posts, { faults }, mail)).toHaveLength(4);
  });

  it("loses the node's messages to itself if crashes reset links", () => {
    const bounds = { faults: { crashMidStep: { poster: 1 } }, resetsLinks: true } as const;
    expect(referenceResult(posts, bounds)).toMatchObject({ states: 6, generated: 10 });
    expect(reachableObservations(posts, bounds, mail)).toHaveLength(3);
  });

  it("is charged to a separate fault budget", () => {
    expect(
      referenceResult(posts, { faults: { crash: 1, crashMidStep: { reader: 1 } } }),
    ).toMatchObject({
      vacuity: ["the budget of crashMidStep for reader is never used"],
    });
    expect(
      referenceResult(posts, { faults: { crashMidStep: 1 }, limits: { Post: 0 } }),
    ).toMatchObject({
      states: 1,
    });
  });
});

describe("a connection reset", () => {
  const { model, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      writer: { state: S.Struct({ left: int(0, 1) }), requests: { Post: {} } },
      reader: { state: S.Struct({}), receives: { Note: {} }, durable: [] },
    },
  });
  const post = model({
    name: "post",
    source: "none",
    population: () => ({ writer: 1, reader: 1 }),
    initial: { writer: () => [become({ left: 1 })], reader: () => [become({})] },
    rules: {
      writer: rules.writer({
        Post: ({ left }, _, { nodes }) =>
          left === 0 ? null : become({ left: 0 }, to(nodes.reader, "Note")),
      }),
      reader: rules.reader({ Note: () => null }),
    },
    properties: {},
    scenarios: { only: { parameters: {} } },
    bugs: {},
  });

  it("loses a crashed node's inbox, and messages sent to it while it is down", () => {
    const faults = { crash: { reader: 1 } };
    // Four states: the receiver is up or down, before or after the message is sent.
    expect(referenceResult(post, { faults })).toMatchObject({ states: 4, generated: 5 });
    // The message is lost whether it is sent before or after the crash, so both orders merge.
    expect(referenceResult(post, { faults, resetsLinks: true })).toMatchObject({
      states: 4,
      generated: 5,
    });
    const restarted = { crash: { reader: 1 }, restart: 1 };
    // The receiver restarts before or after the send. With link resets, only a later send arrives.
    expect(referenceResult(post, { faults: restarted })).toMatchObject({ states: 6, generated: 8 });
    expect(referenceResult(post, { faults: restarted, resetsLinks: true })).toMatchObject({
      states: 7,
      generated: 8,
    });
  });

  it("still delivers messages that the node sent before crashing", () => {
    const faults = { crash: { writer: 1 } };
    expect(referenceResult(post, { faults, resetsLinks: true })).toMatchObject(
      referenceResult(post, { faults }),
    );
  });

  it("does not restart a role without durable fields", () => {
    expect(referenceResult(post, { faults: { crash: { writer: 1 }, restart: 1 } })).toMatchObject({
      vacuity: ["the budget of restart is never used"],
    });
  });
});
