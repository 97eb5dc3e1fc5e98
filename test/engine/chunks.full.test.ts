/** Chunks and split cells change nothing in a report, whatever reads the states. */
import { describe, expect, it } from "vitest";
import { host } from "../../checks/base/host/host.ts";
import { checkLivenessProperty } from "../../checks/engine/liveness/check.ts";
import { CheckingSearch } from "../../checks/engine/search/checking-search.ts";
import { runRequiredPass } from "../../checks/engine/search/graph-passes.ts";
import { isSplit } from "../../checks/engine/store/layout.ts";
import { limitsOf } from "../../checks/engine/search/limits.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { propertiesOf } from "../../checks/model/properties/checked-property.ts";
import {
  always,
  alwaysPossible,
  alwaysStep,
  atQuiescence,
  become,
  eventually,
  int,
  type Model,
  type Scenario,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import { prngOf } from "../fuzz/prng.ts";
import {
  expectSameOnThreads,
  searchTuningOf,
  tunedOptions,
  type Tuning,
} from "../support/threads.ts";
import { expectSameWhenResumed } from "./checkpoint/resumed.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    peer: {
      state: S.Struct({ sent: int(0, 2), last: int(0, 2) }),
      receives: { Note: { value: int(1, 2) } },
      requests: { Tell: {} },
      durable: ["sent"],
    },
  },
});

const lasts = observe({ peer: ({ last }) => last });
const sents = observe({ peer: ({ sent }) => sent });
/** Reads the inbox only in local states that are first reached after the cells are split. */
const waiting = observe({
  peer: ({ last }, context) => (last < 2 ? "early" : context.inboxEmpty ? "idle" : "busy"),
});
const never = (...some: readonly string[]) =>
  always(waiting, ({ peer }) => peer.toSorted().join() !== some.join());

const PROPERTIES = {
  none: {},
  "an action property": {
    rises: alwaysStep(lasts, (before, after) =>
      before.peer.every((last, at) => last <= after.peer[at]! || after.peer.includes(0)),
    ),
  },
  quiescence: { told: atQuiescence(lasts, ({ peer }) => peer.includes(2)) },
  inboxEmpty: {
    idle: never("early", "early", "idle"),
    busy: never("busy", "early", "early"),
    "both-idle": never("early", "idle", "idle"),
    mixed: never("busy", "early", "idle"),
  },
  liveness: {
    heard: eventually(lasts, ({ peer }) => peer.some((last) => last > 0)),
    told: alwaysPossible(sents, ({ peer }) => peer.some((sent) => sent === 2)),
  },
};

/** Each of three peers tells the others 1 and then 2, as far as a limit allows. */
const gossip = (properties: Model["properties"], scenario: Partial<Scenario>): Model => ({
  ...model({
    name: "gossip",
    source: "a test",
    population: () => ({ peer: 3 }),
    initial: { peer: () => [become({ sent: 0, last: 0 })] },
    rules: {
      peer: rules.peer({
        Tell: ({ sent, last }, _, { nodes, self }) => {
          const others = nodes.peer.filter((peer) => peer !== self);
          return sent === 2
            ? null
            : become({ sent: sent + 1, last }, to(others, "Note", { value: sent + 1 }));
        },
        Note: (peer, { value }) => become({ ...peer, last: value }),
      }),
    },
    properties: {},
    scenarios: { one: { parameters: {} } },
  }),
  properties,
  scenarios: { one: { parameters: {}, limits: { Tell: 3 }, ...scenario } },
});

const SCENARIOS: Readonly<Record<string, Partial<Scenario>>> = {
  "a bag": { network: "bag", limits: { Tell: 4 } },
  "a set and crashes": { network: "set", faults: { crash: 1, restart: 1 } },
  "queues that drop and duplicate": { network: "fifo", faults: { drop: 1, duplicate: 1 } },
  partitions: { network: "latest", faults: { partition: 1 } },
};

const isSplitAfter = async (checked: Model, tuning?: Tuning): Promise<boolean> => {
  const settings = { ...limitsOf({}, host), tuning: tuning && searchTuningOf(tuning) };
  const search = new CheckingSearch(instanceOf(checked, {}), [], settings, host);
  await search.run({});
  return isSplit(search.store.layout);
};

describe.each(Object.entries(SCENARIOS))("with %s", (_, scenario) => {
  const tuning = { chunkBits: 4, splitAt: 0 };

  it("cells are split if they are many, and else stay whole", async () => {
    const checked = gossip({}, scenario);
    expect(await isSplitAfter(checked, tuning)).toBe(true);
    expect(await isSplitAfter(checked)).toBe(false);
  });

  it.each(Object.entries(PROPERTIES))("the report is the same for %s", async (__, properties) => {
    const options = { goOn: true, workers: 1 };
    const { report } = await expectSameOnThreads(gossip(properties, scenario), options, tuning);
    expect(report.states).toBeGreaterThan(500);
  });
});

it.each([2, 3])("%i threads find the first state that violates each invariant", async (workers) => {
  const both = observe({ peer: ({ sent, last }) => 3 * sent + last });
  // All peers have sent twice, so these states come late, when few memos are missing.
  const invariants = Array.from({ length: 27 }, (_, at) => {
    const values = [6 + (at % 3), 6 + (Math.floor(at / 3) % 3), 6 + Math.floor(at / 9)].join();
    return [`never-${at}`, always(both, ({ peer }) => peer.join() !== values)];
  });
  const checked = gossip(Object.fromEntries(invariants), { network: "fifo", limits: {} });
  const options = { workers, goOn: true };
  const { report } = await expectSameOnThreads(checked, options, { chunkBits: 4, splitAt: 0 });
  expect(report.verdict).toBe("violated");
});

it("workers find the edges of a liveness check", async () => {
  const live = gossip(PROPERTIES.liveness, SCENARIOS["a bag"]!);
  await expectSameOnThreads(live, { workers: 2 }, { chunkBits: 4 });

  // A quick liveness check reports no progress, so read the workers' count from the search itself.
  const instance = instanceOf(live, {});
  const properties = propertiesOf(instance, ["told"], false);
  const settings = { ...limitsOf({}, host), tuning: searchTuningOf({ chunkBits: 4 }) };
  const search = new CheckingSearch(instance, properties, settings, host);
  await search.run({ workers: 1 });
  await runRequiredPass(search, { workers: 2 }, (isOver) =>
    checkLivenessProperty(search, properties[0]!, isOver),
  );
  expect(search.threading.usage?.expanded).toBeGreaterThan(0);
});

it("workers expand states in which a recorder ignores a step that has no effect", async () => {
  const counts = async (history: Model["history"]) => {
    const kept = always({ history: () => 0 }, () => true);
    const base = gossip({ kept }, { network: "set" });
    const vocabulary = { ...base.vocabulary, history: S.Struct({}) };
    const checked = { ...base, vocabulary, history } as Model;
    return (await expectSameOnThreads(checked, { workers: 2 }, { chunkBits: 4 })).expanded;
  };
  const unrecorded = await counts({ initial: {}, record: {} });
  const ignored = await counts({ initial: {}, record: { peer: (history) => history } });
  expect(ignored).toBeGreaterThan(unrecorded / 2);
});

it("urgent steps count as firings in every successor, also in a duplicate", async () => {
  const peer = rules.peer({
    Tell: (state, _, { peers }) =>
      become(state, to(peers, "Note", { value: Math.min(2, state.last + 1) })),
    Note: (state, { value }) => become({ ...state, last: value }),
  });
  const scenario = { network: "set", limits: {}, reduce: true } as const;
  const checked = { ...gossip({}, scenario), rules: { peer } } as Model;
  const { report } = await expectSameOnThreads(checked, { workers: 1 }, { chunkBits: 4 });
  expect(report.fallbacks ?? []).toEqual([]);
});

it("a search resumes from checkpoints of before and after its cells were split", async () => {
  const checked = gossip(PROPERTIES["an action property"], SCENARIOS["a set and crashes"]!);
  let resumes = 0;
  for (let run = 1; run <= 4; run++) {
    const options = { goOn: true, ...tunedOptions({ chunkBits: 4, splitAt: 60 }) };
    resumes += (await expectSameWhenResumed(checked, options, prngOf(1, run))).resumes;
  }
  expect(resumes).toBeGreaterThanOrEqual(3);
});
