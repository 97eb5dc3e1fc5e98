/** Memoised transitions are evicted when their cache is full, and recomputed on demand. */
import { expect, it } from "vitest";
import { become, int, Schema as S, vocabulary, within } from "../../../models/language/protocol.ts";
import { CheckingSearch } from "../../../checks/engine/search/checking-search.ts";
import { host } from "../../../checks/base/host/host.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import { runs } from "../../support/tiers.ts";

const notes = runs({ usual: 8, nightly: 12 });
const values = runs({ usual: 40, nightly: 1_100 });
/** The transition cache's size in words: tiny in the default test run, the real limit nightly. */
const capacity = runs({ usual: 2 ** 12, nightly: 2 ** 25 });
const minutes = 20;
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    sender: {
      state: S.Struct({ posted: S.ReadonlySet(int(1, notes)) }),
      requests: { Post: { n: int(1, notes) } },
    },
    dial: {
      state: S.Struct({ on: S.Boolean }),
      receives: { Note: { n: int(1, notes) } },
      requests: { Turn: { to: int(1, values) } },
    },
    clock: { state: S.Struct({ at: int(0, minutes) }), timers: { Tick: {} } },
  },
});

/**
 * A toy model that overflows the transition cache. For each set of messages in its inbox, the node
 * `dial` has two cache entries with many transitions, each used twice. The two entries for the
 * empty inbox are needed again at every tick of `clock`, long after their eviction.
 */
const house = model({
  name: "house",
  source: "none",
  population: () => ({ sender: 1, dial: 1, clock: 1 }),
  initial: {
    sender: () => [become({ posted: new Set<number>() })],
    dial: () => [become({ on: false })],
    clock: () => [become({ at: 0 })],
  },
  rules: {
    sender: rules.sender({
      Post: ({ posted }, { n }, { nodes }) =>
        posted.has(n)
          ? null
          : become({ posted: new Set([...posted, n]) }, to(nodes.dial, "Note", { n })),
    }),
    dial: rules.dial({ Note: () => null, Turn: ({ on }) => become({ on: !on }) }),
    clock: rules.clock({ Tick: ({ at }) => (at < minutes ? become({ at: at + 1 }) : null) }),
  },
  properties: {},
  scenarios: {
    only: {
      parameters: {},
      within: within(
        observe({ sender: ({ posted }) => posted.size, clock: ({ at }) => at }),
        ({ sender: [posted], clock: [at] }) => posted === 0 || at! < 2,
      ),
    },
  },
  bugs: {},
});

it("counts stay exact when transition lists are evicted from memory", async () => {
  const instance = instanceOf(house, {});
  const limits = {
    maxStates: Infinity,
    maxDepth: Infinity,
    maxMemory: Infinity,
    timeout: Infinity,
  };
  const search = new CheckingSearch(instance, propertiesOf(instance, [], true), limits, host);
  const { pool } = search.tables.lists;
  pool.softLimit = Math.min(pool.softLimit, capacity);
  const { onEvict } = pool;
  let evictions = 0;
  pool.onEvict = () => {
    evictions++;
    onEvict();
  };
  await search.run({});
  const cells = 2 * 2 ** notes;
  const states = 2 * (cells - 2) + 2 * (minutes + 1);
  // Counts the states that violate the state constraint: `clock` reaches 2 after a message was
  // sent, or the first message is sent at time 2 or later.
  const cut = cells - 2 + 2 * notes * (minutes - 2);
  const posts = 2 * (2 * notes * 2 ** (notes - 1) - 2 * notes) + 2 * (minutes + 1) * notes;
  expect(values * 4 * cells).toBeGreaterThan(capacity);
  expect(evictions).toBeGreaterThan(0);
  expect(search.found.outside.length).toBe(cut);
  const generated = 1 + states * (values + 1) - 2 + posts;
  expect(search).toMatchObject({ states, generated });
  // Action coverage includes the counts of transitions that were evicted from the cache.
  const taken = search.tables.steps.coverage.kinds.flatMap((kinds) => [...kinds.values()]);
  expect(taken.reduce((sum, times) => sum + times, 1)).toBe(generated);
});
