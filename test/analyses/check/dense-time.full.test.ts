/** A pass of a timed model does not depend on the unit of time, nor on the limit of a timer. */
import { describe, expect, it } from "vitest";
import { check, replay, type CheckReport } from "../../../checks/index.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  countdown,
  deadline,
  eventually,
  int,
  NodeId,
  Schema as S,
  sometimes,
  timeout,
  vocabulary,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";

const HOLDS = "holds-within-bounds";
const NONE = S.Struct({});
const head = { name: "timed", source: "none", scenarios: { one: { parameters: {} } } };

/** Checks a model, and replays its counterexample as a generated test would. */
const checked = async (model: Model, bounds: Partial<Scenario> = {}): Promise<CheckReport> => {
  const bounded = { ...model, scenarios: { one: { parameters: {}, ...bounds } } };
  const report = await check(bounded);
  const trace = recordedOf(report, Object.keys(model.properties));
  if (trace) expect(replay(bounded, JSON.parse(JSON.stringify(trace))).outcome).toBe("violates");
  return report;
};
const outcomeOf = async (model: Model, bounds: Partial<Scenario> = {}) => {
  const { verdict, assumptions = [], counterexample } = await checked(model, bounds);
  return [verdict, ...assumptions, ...(counterexample?.timing ? [counterexample.timing] : [])];
};

type Guard = (time: number) => boolean;

/** Fischer's mutual exclusion, with guards on the time since a process has read, or written. */
const fischer = (mayWrite: Guard, mayEnter: Guard): Model => {
  const phase = S.Literal("idle", "read", "wrote", "critical");
  const { model, observe } = vocabulary({
    parameters: NONE,
    roles: {
      lock: { state: S.Struct({ owner: S.NullOr(NodeId) }) },
      process: { state: S.Struct({ phase, left: countdown(3) }) },
    },
  });
  const inside = observe({ process: (node) => node.phase === "critical" });
  return model({
    ...head,
    population: () => ({ lock: 1, process: 2 }),
    initial: {
      lock: () => [become({ owner: null })],
      process: () => [become({ phase: "idle", left: 0 })],
    },
    rules: { lock: {}, process: {} },
    joint: {
      Access: {
        role: "process",
        with: "lock",
        partners: 1,
        rule: (node, [lock], _, { self }) => {
          const goTo = (next: typeof phase.Type, left: number, owner = lock!.owner) => ({
            node: become({ phase: next, left }),
            partners: [become({ owner })],
          });
          if (node.phase === "idle") return lock!.owner === null ? goTo("read", 3) : null;
          if (node.phase === "read") return mayWrite(3 - node.left) ? goTo("wrote", 3, self) : null;
          const enters = node.phase === "wrote" && lock!.owner === self && mayEnter(3 - node.left);
          return enters ? goTo("critical", 0) : null;
        },
      },
    },
    properties: { exclusive: always(inside, ({ process }) => process.includes(false)) },
  });
};

describe("Fischer's protocol", () => {
  const upTo = { "<": (t: number) => t < 2, "<=": (t: number) => t <= 2 };
  it.each([
    ["<", ">", 1, ["violated", { resolution: 0.5 }]],
    ["<", ">", 2, [HOLDS]],
    ["<", ">=", 1, ["violated"]],
    ["<", ">=", 2, [HOLDS]],
    ["<=", ">", 1, ["violated"]],
    ["<=", ">", 2, [HOLDS]],
    ["<=", ">=", 2, ["violated"]],
    ["<=", ">=", 3, [HOLDS]],
  ] as const)("that writes %s 2 and enters %s %i gives %j", async (writes, is, wait, outcome) => {
    const model = fischer(upTo[writes], (time) => time > wait || (is === ">=" && time === wait));
    expect(await outcomeOf(model, { symmetric: true })).toEqual(outcome);
  });

  it("holds in ticks if the scenario says that time is discrete", async () => {
    const model = fischer(upTo["<"], (time) => time > 1);
    expect(await outcomeOf(model, { discrete: true })).toEqual([HOLDS]);
  });
});

/** A node that may act once, and must not do so at certain times left of its lease. */
const acting = (isWrong: Guard, asWitness = false): Model => {
  const { model, observe, rules } = vocabulary({
    parameters: NONE,
    roles: {
      holder: { state: S.Struct({ left: countdown(30), wrong: S.Boolean }), requests: { Act: {} } },
    },
  });
  const wrong = observe({ holder: (node) => node.wrong });
  return model({
    ...head,
    population: () => ({ holder: 1 }),
    initial: { holder: () => [become({ left: 30, wrong: false })] },
    rules: { holder: rules.holder({ Act: ({ left }) => become({ left, wrong: isWrong(left) }) }) },
    properties: {
      act: asWitness
        ? sometimes(wrong, ({ holder }) => holder[0]!)
        : always(wrong, ({ holder }) => !holder[0]),
    },
  });
};

it.for<[string, Guard, RegExp]>([
  ["at a threshold between units", (left) => left === 15, /^vacuous,time .* a run meets act\)$/],
  ["only between units", (left) => left > 10 && left < 20, /^vacuous,time .* may depend$/],
  ["never", (left) => left > 30, /^vacuous$/],
])("says what a missed witness assumes if it is met %s", async ([, isWrong, outcome]) => {
  const { verdict, assumptions = [] } = await checked(acting(isWrong, true), { resolution: 10 });
  expect([verdict, ...assumptions].join()).toMatch(outcome);
});

it("searches clock regions afresh after partial-order reduction has fallen back", async () => {
  const state = S.Struct({ left: countdown(3), wrong: S.Boolean });
  const { model, observe, rules } = vocabulary({
    parameters: NONE,
    roles: { holder: { state, requests: { Act: {} }, receives: { Ping: {} } } },
  });
  // Reading `inboxEmpty` ends the reduced search, whose memos the full search then takes over.
  const seen = observe({ holder: ({ wrong }, { inboxEmpty }) => inboxEmpty && !wrong });
  const subject = model({
    ...head,
    population: () => ({ holder: 1 }),
    initial: { holder: () => [become({ left: 3, wrong: false })] },
    rules: {
      holder: rules.holder({
        Act: ({ left }) => become({ left, wrong: left > 1 && left < 2 }),
        Ping: (node) => become(node),
      }),
    },
    properties: { right: always(seen, ({ holder }) => holder[0]!) },
  });

  expect(await check(subject, { reduce: true })).toMatchObject({
    verdict: "violated",
    fallbacks: [{ reason: "an observation reads inboxEmpty" }, { reduction: "resolution" }],
  });
});

describe("a resolution of 10", () => {
  it.each<[string, Guard, number]>([
    ["a window", (left) => left >= 4 && left <= 8, 2],
    ["one instant", (left) => left === 17, 1],
    ["a window between two multiples", (left) => left > 10 && left < 20, 5],
    ["a window between two whole numbers", (left) => left > 5 && left < 6, 0.5],
  ])("does not skip %s", async (_, isWrong, resolution) => {
    expect(await outcomeOf(acting(isWrong), { resolution: 10 })).toEqual([
      "violated",
      { resolution },
    ]);
  });

  it("does not skip two windows that must be open together", async () => {
    const left = countdown(10);
    const { model, observe, rules } = vocabulary({
      parameters: NONE,
      roles: {
        node: { state: S.Struct({ a: left, b: left, done: S.Boolean }), requests: { Act: {} } },
      },
    });
    const node = rules.node({
      Act: ({ a, b }) => become({ a, b: 10, done: a >= 1 && a <= 3 && b >= 6 && b <= 8 }),
    });
    const windows = model({
      ...head,
      population: () => ({ node: 1 }),
      initial: { node: () => [become({ a: 10, b: 10, done: false })] },
      rules: { node },
      properties: { never: always(observe({ node: ({ done }) => done }), (it) => !it.node[0]) },
    });
    expect(await outcomeOf(windows, { resolution: 10 })).toEqual(["violated", { resolution: 1 }]);
  });

  it("is enough if no rule reads the time in between", async () => {
    expect(
      await outcomeOf(
        acting(() => false),
        { resolution: 10 },
      ),
    ).toEqual([HOLDS]);
  });
});

/** The client's lease ends 20 before the server's. */
const leases = (look: (left: number) => number): Model => {
  const state = S.Struct({ left: countdown(30) });
  const { model, observe } = vocabulary({
    parameters: NONE,
    roles: { server: { state }, client: { state } },
  });
  const seen = observe({ server: ({ left }) => look(left), client: ({ left }) => look(left) });
  return model({
    ...head,
    population: () => ({ server: 1, client: 1 }),
    initial: { server: () => [become({ left: 30 })], client: () => [become({ left: 10 })] },
    rules: { server: {}, client: {} },
    properties: { first: always(seen, ({ server, client }) => server[0]! > 0 || client[0] === 0) },
  });
};

describe("drift is a duration", () => {
  it.each([
    [10, 10, [HOLDS, "clocks drift in steps of 0.625"]],
    [20, 10, [HOLDS, "clocks drift in steps of 0.625"]],
    [20, 5, [HOLDS, "clocks drift in steps of 0.625"]],
    [30, 10, ["violated"]],
    [25, 10, ["violated", { resolution: 5 }]],
  ])("of %i at a resolution of %i, against a margin of 20: %j", async (drift, resolution, is) => {
    expect(await outcomeOf(leases(Math.sign), { resolution, faults: { drift } })).toEqual(is);
  });

  it("that clocks can share in fractions", async () => {
    const state = S.Struct({ left: countdown(20) });
    const { model, observe } = vocabulary({
      parameters: NONE,
      roles: { server: { state }, client: { state } },
    });
    const valid = observe({ server: ({ left }) => left > 0, client: ({ left }) => left > 0 });
    const start = () => [become({ left: 20 })];
    const redlock = model({
      ...head,
      population: () => ({ server: 3, client: 1 }),
      initial: { server: start, client: start },
      rules: { server: {}, client: {} },
      properties: {
        majority: always(valid, (it) => !it.client[0] || it.server.filter(Boolean).length >= 2),
      },
    });
    const bounds = { resolution: 10, faults: { drift: { server: 10 } } };
    expect(await outcomeOf(redlock, bounds)).toEqual(["violated", { resolution: 5 }]);
  });

  it.each([
    [3, 0.25],
    [5, 0.125],
  ])("that %i clocks can share, in steps of %d", async (followers, resolution) => {
    const state = S.Struct({ left: countdown(2) });
    const { model, observe } = vocabulary({
      parameters: NONE,
      roles: { leader: { state }, follower: { state } },
    });
    const valid = observe({ leader: ({ left }) => left > 0, follower: ({ left }) => left > 0 });
    const start = () => [become({ left: 1 })];
    const lease = model({
      ...head,
      population: () => ({ leader: 1, follower: followers }),
      initial: { leader: start, follower: start },
      rules: { leader: {}, follower: {} },
      properties: { backed: always(valid, (it) => !it.leader[0] || it.follower.includes(true)) },
    });
    const bounds = { symmetric: true, faults: { drift: { follower: 1 } } } as const;
    expect(await outcomeOf(lease, bounds)).toEqual(["violated", { resolution }]);
  });

  /** A runner that may win each race against a pacer with an equal countdown, if its clock gains. */
  const races = (allowed: number): Model => {
    const { model, observe } = vocabulary({
      parameters: NONE,
      roles: {
        pacer: { state: S.Struct({ left: countdown(1) }) },
        runner: { state: S.Struct({ left: countdown(1), wins: int(0, allowed + 1) }) },
      },
    });
    const wins = observe({ runner: (node) => node.wins });
    return model({
      ...head,
      population: () => ({ pacer: 1, runner: 1 }),
      initial: { pacer: () => [become({ left: 1 })], runner: () => [become({ left: 1, wins: 0 })] },
      rules: { pacer: {}, runner: {} },
      joint: {
        Win: {
          role: "runner",
          with: "pacer",
          partners: 1,
          rule: (runner, [pacer]) =>
            runner.left === 0 && pacer!.left > 0
              ? {
                  node: become({ left: 1, wins: runner.wins + 1 }),
                  partners: [become({ left: 1 })],
                }
              : null,
        },
      },
      properties: { rare: always(wins, ({ runner }) => runner[0]! <= allowed) },
    });
  };
  const RUNNER = { faults: { drift: { runner: 1 } } };

  it("that one clock can spend in several shares", async () => {
    expect(await outcomeOf(races(4), RUNNER)).toEqual(["violated", { resolution: 0.125 }]);
  });

  /** The same races until a term ends. The first tie ends them, and nothing counts the wins. */
  const streak = (term: number): Model => {
    const pacer = S.Struct({ left: countdown(1), term: countdown(term) });
    const { model, observe } = vocabulary({
      parameters: NONE,
      roles: { pacer: { state: pacer }, runner: { state: S.Struct({ left: countdown(1) }) } },
    });
    const isOver = observe({ pacer: (node) => node.term === 0 && node.left > 0 });
    return model({
      ...head,
      population: () => ({ pacer: 1, runner: 1 }),
      initial: { pacer: () => [become({ left: 1, term })], runner: () => [become({ left: 1 })] },
      rules: { pacer: {}, runner: {} },
      joint: {
        Win: {
          role: "runner",
          with: "pacer",
          partners: 1,
          rule: (runner, [other]) =>
            runner.left === 0 && other!.left > 0
              ? { node: become({ left: 1 }), partners: [become({ ...other!, left: 1 })] }
              : null,
        },
      },
      properties: { beaten: always(isOver, (seen) => !seen.pacer[0]) },
    });
  };

  it("whose shares add up to a violation that coarser steps show no sign of", async () => {
    expect(await outcomeOf(streak(5), RUNNER)).toEqual(["violated", { resolution: 0.125 }]);
  });

  it("whose steps refuse a pass even if they have converged", async () => {
    // This needs more shares than the finest step gives.
    const { assumed, refused } = await checked(streak(20), RUNNER);
    expect(assumed).toMatchObject([{ kind: "drift-steps" }]);
    expect(refused).toHaveLength(1);
  });

  it("whose steps stay an assumption while each finer step allows something new", async () => {
    const { verdict, assumed } = await checked(races(20), RUNNER);
    expect([verdict, assumed]).toMatchObject([HOLDS, [{ kind: "time-unit-matters" }]]);
  });

  it("whose steps stay an assumption if a property observes the time left itself", async () => {
    const bounds = { resolution: 10, faults: { drift: 10 } };
    const { assumed } = await checked(
      leases((left) => left),
      bounds,
    );
    expect(assumed).toMatchObject([{ kind: "time-unit-matters" }]);
  });

  it("that must fit the resolution in discrete time", async () => {
    const bounds = { resolution: 10, discrete: true, faults: { drift: 25 } } as const;
    await expect(checked(leases(Math.sign), bounds)).rejects.toThrow(
      "faults.drift: expected a multiple of the resolution 10, actual 25",
    );
  });
});

it("leaves no caveat if whole units are exact", async () => {
  const { verdict, sampled, assumed } = await checked(leases(Math.sign), { resolution: 10 });
  expect([verdict, sampled, assumed]).toEqual([HOLDS, undefined, undefined]);
});

it("names whole units as an assumption if a property observes the time left itself", async () => {
  expect(await outcomeOf(leases((left) => left))).toEqual([
    HOLDS,
    "time passes in whole units, on which property first may depend",
  ]);
});

interface Beating {
  /** Whether the beats renew the watcher's countdown. */
  readonly renews: boolean;
  readonly sends: boolean;
  /** Whether the beats are counted, in a field that holds no more than their limit. */
  readonly counts: boolean;
  /** Only one of so many beats sends a message. */
  readonly every?: number;
  readonly left?: (node: { readonly next: number; readonly beats: number }) => number;
}

/** A watcher whose countdown must not run out, beside a node that beats. */
const beating = ({
  renews,
  sends,
  counts,
  every = 1,
  left = ({ next }) => next,
}: Beating): Model => {
  const { model, observe, rules, to } = vocabulary({
    parameters: NONE,
    roles: {
      heart: { state: S.Struct({ next: countdown(1), beats: int(0, 2) }), timers: { Beat: {} } },
      watcher: { state: S.Struct({ left: countdown(5) }), receives: { Alive: {} } },
    },
  });
  const heart = rules.heart({
    Beat: timeout(left, ({ beats }, _, { nodes }) =>
      become(
        { next: 1, beats: counts ? beats + 1 : (beats + 1) % every },
        to(sends && beats % every === every - 1 ? nodes.watcher : [], "Alive"),
      ),
    ),
  });
  const watcher = rules.watcher({ Alive: (node) => become(renews ? { left: 5 } : node) });
  const alive = observe({ watcher: (node) => node.left > 0 });
  return model({
    ...head,
    population: () => ({ heart: 1, watcher: 1 }),
    initial: { heart: () => [become({ next: 1, beats: 0 })], watcher: () => [become({ left: 5 })] },
    rules: { heart, watcher },
    properties: { alive: always(alive, (seen) => seen.watcher[0]!) },
  });
};

describe("a due timer whose limit is used up", () => {
  const bounds = { limits: { Beat: 2 }, delay: 1 };
  it("does not stop time for nodes that it has nothing to do with", async () => {
    const model = beating({ renews: false, sends: false, counts: true });
    expect(await outcomeOf(model, bounds)).toEqual(["violated", { overdue: true }]);
  });

  it("fires more often in a counterexample that it takes part in", async () => {
    const model = beating({ renews: false, sends: true, counts: false });
    expect(await outcomeOf(model, bounds)).toEqual(["violated", { unlimited: ["Beat"] }]);
  });

  it("causes no violation by ceasing", async () => {
    const model = beating({ renews: true, sends: true, counts: false });
    expect(await outcomeOf(model, bounds)).toEqual([HOLDS]);
  });

  it("causes no violation by ceasing before its first message", async () => {
    const model = beating({ renews: true, sends: true, counts: false, every: 3 });
    expect(await outcomeOf(model, bounds)).toEqual([HOLDS]);
  });

  it.each([atQuiescence, eventually])("does not end a run early: %o", async (kind) => {
    const model = beating({ renews: false, sends: false, counts: false });
    const runsOut = kind(
      { watcher: ({ left }: { left: number }) => left > 0 },
      (it) => !it.watcher[0],
    );
    expect(await outcomeOf({ ...model, properties: { runsOut } }, bounds)).toEqual([HOLDS]);
  });

  it("is an assumption if the model cannot go on without the limit", async () => {
    const model = beating({ renews: true, sends: true, counts: true });
    expect(await outcomeOf(model, bounds)).toEqual([
      HOLDS,
      expect.stringMatching(/^runs end when Beat is due beyond its limit \(.*beats/),
    ]);
  });
});

it("names caps as an assumption if they stop a due timer", async () => {
  const model = beating({ renews: false, sends: true, counts: false });
  expect(await outcomeOf(model, { down: ["watcher"], caps: { copies: 2 } })).toEqual([
    HOLDS,
    "runs end where a due timer would exceed caps or within",
  ]);
});

it("finds a window that lies within one unit", async () => {
  const { model, observe, rules } = vocabulary({
    parameters: NONE,
    roles: {
      holder: { state: S.Struct({ left: countdown(2), late: S.Boolean }), requests: { Write: {} } },
    },
  });
  const holder = rules.holder({
    Write: ({ left }) => (left >= 0.2 && left < 0.4 ? become({ left, late: true }) : null),
  });
  const window = model({
    ...head,
    population: () => ({ holder: 1 }),
    initial: { holder: () => [become({ left: 2, late: false })] },
    rules: { holder },
    properties: { timely: always(observe({ holder: ({ late }) => late }), (it) => !it.holder[0]) },
  });
  expect(await outcomeOf(window)).toEqual(["violated", { resolution: 0.25 }]);
});

type Starter = "nothing" | "request" | "due timer" | "lie";

/**
 * A worker's lease must not end strictly between the instants 1 and 2, which a pacer marks. Every
 * countdown is only compared with 0, so whole units are exact unless the lease starts between them.
 * @param busy if positive, the lease starts only while another countdown of this length runs.
 */
const leasing = (starter: Starter, { busy = 0, lease = 1, forged = int(0, 1) } = {}): Model => {
  const state = S.Struct({ left: countdown(2), other: countdown(2), phase: int(0, 2) });
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    roles: {
      pacer: { state: S.Struct({ first: countdown(1), second: countdown(2) }) },
      stranger: { state: NONE },
      worker: {
        state,
        durable: [],
        requests: { Ask: {} },
        timers: { Wake: {} },
        receives: { Go: { forged } },
      },
    },
  });
  const start = (node: typeof state.Type) => become({ ...node, left: lease, phase: 2 });
  const mayStart = ({ phase, other }: typeof state.Type) =>
    phase === 0 && (busy === 0 || other > 0);
  const worker = rules.worker({
    Ask: (node) => {
      if (!mayStart(node)) return null;
      if (starter === "due timer") return become({ ...node, phase: 1 });
      return starter === "request" ? start(node) : null;
    },
    Wake: timeout(
      ({ left }) => left,
      (node) => (node.phase === 1 ? start(node) : null),
    ),
    Go: (node) => (mayStart(node) ? start(node) : null),
  });
  const running = observe({
    pacer: ({ first, second }) => first === 0 && second > 0,
    worker: ({ left }) => left > 0,
  });
  return model({
    ...head,
    scenarios: { one: { parameters: { traitors: 0 } } },
    population: () => ({ pacer: 1, stranger: 1, worker: 1 }),
    traitors: { stranger: "traitors" },
    initial: {
      pacer: () => [become({ first: 1, second: 2 })],
      stranger: () => [become({})],
      worker: () => [become({ left: starter === "nothing" ? lease : 0, other: busy, phase: 0 })],
    },
    rules: { pacer: {}, stranger: {}, worker },
    properties: {
      endsOnTime: alwaysStep(
        running,
        (before, after) =>
          !(before.pacer[0] && after.pacer[0] && before.worker[0] && !after.worker[0]),
      ),
    },
  });
};

describe("a strict comparison with 0", () => {
  const LOYAL = { parameters: { traitors: 0 } };
  const TRAITOR = { parameters: { traitors: 1 } };
  const IN_HALVES = ["violated", { resolution: 0.5 }];

  it("holds in dense time if countdowns start only at whole instants", async () => {
    expect(await outcomeOf(leasing("nothing"), LOYAL)).toEqual([HOLDS]);
  });

  it.each([
    ["request", 0, LOYAL],
    ["request", 2, LOYAL],
    ["due timer", 0, LOYAL],
    ["due timer", 2, LOYAL],
    ["lie", 0, TRAITOR],
    ["lie", 2, TRAITOR],
  ] as const)("is violated if a %s starts one, beside one of %i", async (starter, busy, bounds) => {
    expect(await outcomeOf(leasing(starter, { busy }), bounds)).toEqual(IN_HALVES);
  });

  it.each([{ crash: { worker: 1 }, restart: { worker: 1 } }, { pause: { worker: 1 } }])(
    "is not taken for aligned under %j",
    async (faults) => {
      const model = leasing("nothing");
      const Wake = timeout(
        ({ left }: { left: number; phase: number }) => left,
        (node: { left: number; phase: number }) =>
          node.phase === 0 ? become({ ...node, left: 1, phase: 2 }) : null,
      );
      const worker = { ...model.rules.worker, Wake };
      const initial = { ...model.initial, worker: () => [become({ left: 0, other: 0, phase: 0 })] };
      const waking = { ...model, initial, rules: { ...model.rules, worker } } as Model;
      expect(await outcomeOf(waking, LOYAL)).toEqual([HOLDS]);
      expect(await outcomeOf(waking, { ...LOYAL, faults })).toEqual(IN_HALVES);
    },
  );

  it("is decided by clock regions although a traitor starts a countdown", async () => {
    expect(await outcomeOf(leasing("lie", { lease: 2 }), TRAITOR)).toEqual([HOLDS]);
  });

  it("stays an assumption if a traitor can forge a countdown", async () => {
    const { assumed } = await checked(leasing("lie", { lease: 2, forged: countdown(1) }), TRAITOR);
    expect(assumed).toMatchObject([{ kind: "time-unit-matters" }]);
  });
});

it("finds a fractional offset that keeps a strongly fair step disabled", async () => {
  const state = S.Struct({ left: countdown(1), isOn: S.Boolean, hasMet: S.Boolean });
  const { model, observe, rules } = vocabulary({
    parameters: NONE,
    roles: { radio: { state, timers: { Start: {}, Wake: {} } } },
  });
  type Radio = typeof state.Type;
  const leftOf = ({ left }: Radio) => left;
  const radio = rules.radio({
    Start: deadline(leftOf, (it) => (it.isOn ? null : become({ ...it, isOn: true, left: 1 }))),
    Wake: timeout(leftOf, (it) => (it.isOn ? become({ ...it, left: 1 }) : null)),
  });
  const isAwake = ({ isOn, left, hasMet }: Radio) => isOn && left === 0 && !hasMet;
  const met = (it: Radio) => become({ ...it, hasMet: true });
  const radios = model({
    ...head,
    population: () => ({ radio: 2 }),
    initial: { radio: () => [become({ left: 1, isOn: false, hasMet: false })] },
    rules: { radio },
    joint: {
      Meet: {
        role: "radio",
        with: "radio",
        partners: 1,
        rule: (a, [b]) =>
          isAwake(a) && isAwake(b!) ? { node: met(a), partners: [met(b!)] } : null,
      },
    },
    properties: { meet: eventually(observe({ radio: (it) => it.hasMet }), (it) => it.radio[0]!) },
  });
  const outcome = await outcomeOf(radios, { stronglyFair: ["Meet"] });
  expect(outcome).toEqual(["violated", { resolution: 0.5 }]);
});

it("a goal between two multiples of the resolution is not missed", async () => {
  const halfway = eventually({ client: ({ left }: { left: number }) => left === 5 }, (it) =>
    it.client.includes(true),
  );
  const model = { ...leases(Math.sign), properties: { halfway } };
  expect((await checked(model, { resolution: 10 })).verdict).toBe(HOLDS);
});

it("a timeout between two multiples of the resolution is not late", async () => {
  const { model, observe, rules } = vocabulary({
    parameters: NONE,
    roles: { holder: { state: S.Struct({ left: countdown(20) }), timers: { Renew: {} } } },
  });
  const renewing = model({
    ...head,
    population: () => ({ holder: 1 }),
    initial: { holder: () => [become({ left: 20 })] },
    rules: {
      holder: rules.holder({
        Renew: timeout(
          ({ left }) => left - 5,
          () => become({ left: 20 }),
        ),
      }),
    },
    properties: {
      held: always(observe({ holder: ({ left }) => left > 0 }), (it) => it.holder[0]!),
    },
  });
  expect(await outcomeOf(renewing, { resolution: 10 })).toEqual([HOLDS]);
});

it("warns of a misspelt countdown in a timeout", async () => {
  const left = (node: object): number => Reflect.get(node, "nextt") as number;
  const { warnings } = await checked(beating({ renews: true, sends: true, counts: false, left }));
  expect(warnings.join()).toContain(
    "the time left of heart.Beat reads nextt, but a heart has no such field; did you mean next?",
  );
});
