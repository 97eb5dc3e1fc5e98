/**
 * Application servers keep local caches of rows that an origin server owns. The origin tracks who has fetched each row,
 * and commits a write only when all those servers have acknowledged an invalidation. An invalidation can overtake
 * a fetched row, so it also marks a fetch in progress as spoiled. No cache may ever hold an outdated row.
 */
import {
  always,
  become,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const KEYS = ["user:1", "user:2", "user:3"];

const Key = int(0, "keys - 1");
const Version = int(0, 12);
const Row = S.Struct({
  version: Version,
  readers: S.ReadonlySet(NodeId),
  awaiting: S.ReadonlySet(NodeId),
  writers: S.Array(NodeId),
});
const Origin = S.Struct({ rows: S.Record({ key: S.String, value: Row }) });
const Line = S.Struct({
  status: S.Literal("fetching", "spoiled", "valid"),
  version: S.NullOr(Version),
});
const App = S.Struct({
  cache: S.Record({ key: S.String, value: Line }),
  writing: S.NullOr(S.String),
  stats: S.Struct({ misses: int(0, "reads"), writes: int(0, "writes") }),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    apps: int(2, 4),
    editors: int(1, 4),
    keys: int(1, 3),
    reads: int(1, 4),
    writes: int(1, 3),
  }),
  roles: {
    origin: {
      state: Origin,
      receives: {
        Fetch: { key: S.String },
        Update: { key: S.String },
        Invalidated: { key: S.String },
      },
    },
    app: {
      state: App,
      ordered: "only the first servers accept writes",
      requests: { Get: { index: Key }, Put: { index: Key } },
      timers: { Evict: { index: Key } },
      receives: {
        Fetched: { key: S.String, version: Version },
        Bypass: { key: S.String },
        Invalidate: { key: S.String },
        Updated: {},
      },
    },
  },
});

type Draft<T> = T extends string | number | boolean | null
  ? T
  : T extends ReadonlySet<infer Member>
    ? Set<Member>
    : { -readonly [Field in keyof T]: Draft<T[Field]> };

// The handlers edit a copy of the state, so that they read like the service's own code.
const draft = <T>(state: T) => structuredClone(state) as Draft<T>;

function commitIfReady(row: Draft<typeof Row.Type>) {
  if (row.awaiting.size > 0) return [];
  row.version += row.writers.length;
  return row.writers.splice(0).map((writer) => to(writer, "Updated"));
}

const origin = rules.origin({
  Fetch: (state, { from, key }) => {
    const next = draft(state);
    const row = next.rows[key]!;
    // A row that is about to change must not be cached, so the reader is told to go without.
    if (row.writers.length > 0) return become(state, to(from, "Bypass", { key }));
    row.readers.add(from);
    return become(next, to(from, "Fetched", { key, version: row.version }));
  },
  Update: (state, { from, key }) => {
    const next = draft(state);
    const row = next.rows[key]!;
    const out = [];
    row.writers.push(from);
    for (const reader of row.readers) {
      row.awaiting.add(reader);
      out.push(to(reader, "Invalidate", { key }));
    }
    row.readers.clear();
    out.push(...commitIfReady(row));
    return become(next, ...out);
  },
  Invalidated: (state, { from, key }) => {
    const next = draft(state);
    const row = next.rows[key]!;
    row.awaiting.delete(from);
    const out = commitIfReady(row);
    return become(next, ...out);
  },
});

const app = rules.app({
  Get: (state, { index }, { nodes, parameters }) => {
    const key = KEYS[index]!;
    // A hit changes nothing, and concurrent misses share one fetch.
    if (key in state.cache || state.stats.misses >= parameters.reads) return null;
    const next = draft(state);
    next.cache[key] = { status: "fetching", version: null };
    next.stats.misses++;
    return become(next, to(nodes.origin, "Fetch", { key }));
  },
  Put: (state, { index }, { self, nodes, parameters }) => {
    if (nodes.app.indexOf(self) >= parameters.editors) return null;
    if (state.writing !== null || state.stats.writes >= parameters.writes) return null;
    const next = draft(state);
    next.writing = KEYS[index]!;
    next.stats.writes++;
    return become(next, to(nodes.origin, "Update", { key: next.writing }));
  },
  Evict: (state, { index }) => {
    const key = KEYS[index]!;
    if (state.cache[key]?.status !== "valid") return null;
    const next = draft(state);
    delete next.cache[key];
    return become(next);
  },
  Fetched: (state, { key, version }) => {
    const next = draft(state);
    if (next.cache[key]?.status === "fetching") next.cache[key] = { status: "valid", version };
    else delete next.cache[key];
    return become(next);
  },
  Bypass: (state, { key }) => {
    const next = draft(state);
    delete next.cache[key];
    return become(next);
  },
  Invalidate: (state, { from, key }) => {
    const next = draft(state);
    const line = next.cache[key];
    if (line?.status === "valid") delete next.cache[key];
    else if (line) line.status = "spoiled";
    return become(next, to(from, "Invalidated", { key }));
  },
  Updated: (state) => become({ ...state, writing: null }),
});

const system = observe({ origin: (state) => state.rows, app: (state) => state.cache });

export default model({
  name: "near-cache",
  source: "a design note on client-side caching",
  population: ({ apps }) => ({ origin: 1, app: apps }),
  initial: {
    origin: ({ parameters }) => {
      const rows: Record<string, typeof Row.Type> = {};
      for (const key of KEYS.slice(0, parameters.keys)) {
        rows[key] = { version: 0, readers: new Set(), awaiting: new Set(), writers: [] };
      }
      return [become({ rows })];
    },
    app: () => [become({ cache: {}, writing: null, stats: { misses: 0, writes: 0 } })],
  },
  rules: { origin, app },
  properties: {
    "never-stale": always(system, ({ origin: [rows], app: caches }) => {
      for (const cache of caches) {
        for (const [key, line] of Object.entries(cache)) {
          if (line.status === "valid" && line.version !== rows![key]!.version) return false;
        }
      }
      return true;
    }),
    "caches-a-write": sometimes(system, ({ app }) =>
      app.flatMap((cache) => Object.values(cache)).some((line) => (line.version ?? 0) > 0),
    ),
    "spoils-a-fetch": sometimes(system, ({ app }) =>
      app.flatMap((cache) => Object.values(cache)).some((line) => line.status === "spoiled"),
    ),
  },
  scenarios: {
    tiny: { parameters: { apps: 2, editors: 1, keys: 1, reads: 2, writes: 1 } },
    small: { parameters: { apps: 3, editors: 1, keys: 1, reads: 2, writes: 1 } },
    full: { parameters: { apps: 2, editors: 2, keys: 2, reads: 2, writes: 1 } },
  },
});
