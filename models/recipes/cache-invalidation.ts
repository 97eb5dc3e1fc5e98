/**
 * Cache invalidation with leases: a slow reader cannot put an old value back into a look-aside
 * cache. A writer updates the database, and then deletes the cached entry. A reader that misses
 * takes a lease before it reads the database, and fills the cache only if the lease remains.
 *
 * Source    Nishtala et al., "Scaling Memcache at Facebook" (NSDI 2013): the "look-aside" cache,
 *           and the leases against stale sets of section 3.2.1. Here a lease is a placeholder in
 *           the cache, and its token is the placeholder's version.
 * Network   delays and reorders requests. One may time out, and still take effect.
 * Left out  Thundering herds: a new lease replaces the old one, and nobody waits. Eviction. A
 *           writer that crashes before its delete, which needs an expiry time or an outbox.
 */
import {
  always,
  become,
  cite,
  eventually,
  eventuallyAlways,
  int,
  Schema as S,
  sometimes,
  StoreVersion,
  vocabulary,
} from "../language/protocol.ts";

const Key = S.Literal("price");
const { model, observe, rules, stores } = vocabulary({
  parameters: S.Struct({ readers: int(1, 3) }),
  stores: {
    db: { key: Key, value: S.Literal("old", "new"), compare: "value" },
    cache: { key: Key, value: S.Literal("old", "new", "lease") },
  },
  roles: {
    reader: { state: S.Struct({ lease: S.NullOr(StoreVersion) }) },
    writer: { state: S.Struct({ done: S.Boolean }), requests: { Update: {} } },
  },
});
const { cache, db } = stores;

const reader = rules.reader({
  // accepted mutant `cache.write(key, "lease")`: without a takeover, the cache only stays empty
  CacheFound: cite("look-aside", (node, { key, value }) =>
    value === "lease" ? become(node, cache.write(key, "lease")) : become(node),
  ),
  CacheMissing: cite("3.2.1", (node, { key }) => become(node, cache.write(key, "lease"))),
  // The lease comes before the read, so the delete of any later update removes it.
  CacheWritten: cite("3.2.1", (node, { key, value, version }) =>
    value === "lease" ? become({ lease: version }, db.read(key)) : become(node),
  ),
  DbFound: cite("3.2.1", ({ lease }, { key, value }) =>
    become({ lease: null }, cache.compareAndSwap(key, lease!, value)),
  ),
  // Filling the cache is optional, so a reader gives up if it loses its lease or a request fails.
  CacheConflict: cite("3.2.1", (node) => become(node)),
  CacheFailed: cite("look-aside", (node) => become(node)),
  DbFailed: cite("look-aside", () => become({ lease: null })),
});

const writer = rules.writer({
  Update: cite("look-aside", (node) => become(node, db.write("price", "new"))),
  DbWritten: cite("look-aside", (node, { key }) => become(node, cache.delete(key))),
  CacheDeleted: cite("look-aside", () => become({ done: true })),
  // Invalidating the cache is not optional, so the writer repeats each step until it succeeds.
  DbFailed: cite("look-aside", (node) => become(node, db.write("price", "new"))),
  CacheFailed: cite("look-aside", (node) => become(node, cache.delete("price"))),
});

const price = observe({
  writer: ({ done }) => done,
  cache: ({ values }) => values.get("price") ?? null,
});
const ended = observe({ writer: ({ done }, { up }) => done || !up });
const idle = observe({ reader: ({ lease }, { up }) => lease === null || !up });

export default model({
  name: "cache-invalidation",
  source: "Nishtala et al. 2013",
  population: ({ readers }) => ({ reader: readers, writer: 1 }),
  initial: {
    db: () => [["price", "old"]],
    reader: () => [become({ lease: null }, cache.read("price"))],
    writer: () => [become({ done: false })],
  },
  rules: { reader, writer },
  properties: {
    /** After the update, the cache can hold the new value. */
    refills: sometimes(price, ({ writer, cache }) => writer[0]! && cache[0] === "new"),
    /** Once the writer is done, the cache never holds the old value. */
    fresh: always(price, ({ writer, cache }) => !writer[0] || cache[0] !== "old"),
    /** Readers cannot keep the writer from finishing: only its crash can. */
    updates: eventually(ended, ({ writer }) => writer[0]!),
    /** Every reader uses its lease or gives it up, and does not refill the cache forever. */
    "reads-end": eventuallyAlways(idle, ({ reader }) => reader.every(Boolean)),
  },
  scenarios: {
    /** Two readers race with the writer, and with each other. */
    "two-readers": {
      parameters: { readers: 2 },
      limits: { Update: 1 },
      expect: { verdict: "holds-within-bounds", states: 2_144, generated: 5_170, depth: 22 },
    },
    /** One request, to the cache or to the database, times out. */
    "lost-reply": {
      parameters: { readers: 1 },
      faults: { lostReply: 1 },
      limits: { Update: 1 },
      expect: { verdict: "holds-within-bounds", states: 474, generated: 1_082, depth: 16 },
    },
    /** A limit of the design: no lease helps a reader that fills the cache from a stale replica. */
    "lagging-replica": {
      parameters: { readers: 1 },
      faults: { staleRead: { db: 1 } },
      limits: { Update: 1 },
      expect: { verdict: "violated", property: "fresh", length: 12 },
    },
  },
  bugs: {
    /** The reader fills the cache unconditionally, with a value that it read before the update. */
    "stale-set": {
      breaks: "fresh",
      in: "two-readers",
      length: 12,
      rules: {
        reader: {
          DbFound: (_, { key, value }) => become({ lease: null }, cache.write(key, value)),
        },
      },
    },
    /** The writer deletes the entry before it updates the database. A reader refills it between. */
    "deletes-first": {
      breaks: "fresh",
      in: "two-readers",
      length: 12,
      rules: {
        writer: {
          Update: (node) => become(node, cache.delete("price")),
          CacheDeleted: (node, { key }) => become(node, db.write(key, "new")),
          DbWritten: () => become({ done: true }),
        },
      },
    },
    /** The writer ignores a failed delete, because it is "only the cache". */
    "ignores-a-failed-delete": {
      breaks: "fresh",
      in: "lost-reply",
      length: 12,
      rules: { writer: { CacheFailed: () => become({ done: true }) } },
    },
  },
});
