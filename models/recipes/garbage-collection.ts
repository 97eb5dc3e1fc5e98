/**
 * Garbage collection over an object store: a collector deletes the blobs that no manifest names,
 * while a writer uploads and commits a new one. An uploaded blob looks like garbage until its
 * commit. So the collector fences the writer: it lists the blobs, rewrites the manifest to raise
 * its version, and only then deletes. A commit that was under way fails, and starts again.
 *
 * Source    CNCF Distribution, "Garbage collection": the phases "mark" and "sweep", and their race
 *           with an "upload". That registry must be read-only meanwhile; the fence is this recipe's
 *           way to keep writing.
 * Network   delays and reorders requests. One may time out, and still take effect. A read of the
 *           manifest may be stale, and the pages of a listing are no snapshot.
 * Left out  Readers of an old manifest, which need a grace period. Blobs that are named by their
 *           content, whose names recur. A collector that runs so often that no commit succeeds.
 */
import {
  always,
  alwaysStep,
  become,
  cite,
  empty,
  eventually,
  int,
  Schema as S,
  sometimes,
  StoreVersion,
  vocabulary,
} from "../language/protocol.ts";

/** Small numbers stand for the random names of blobs. */
const Blob = int(1, 9);
const Blobs = S.ReadonlySet(Blob);

const { model, observe, rules, stores } = vocabulary({
  parameters: S.Struct({}),
  stores: {
    bucket: { key: Blob, value: S.Literal("data"), compare: "value" },
    table: { key: S.Literal("manifest"), value: Blobs },
  },
  roles: {
    writer: { state: S.Struct({ blob: Blob, version: S.NullOr(StoreVersion) }) },
    collector: {
      state: S.Struct({ blobs: Blobs, busy: S.optional(S.Literal(true)) }),
      requests: { Collect: {} },
    },
  },
});
const { bucket, table } = stores;
const readManifest = table.read("manifest");

const writer = rules.writer({
  // Each attempt reads the version before it uploads, and uses a new name: the collector may be
  // about to delete the blob of the last attempt.
  TableFound: cite("upload", ({ blob }, { version }) =>
    become({ blob: blob + 1, version }, bucket.write(blob + 1, "data")),
  ),
  // accepted mutant `version: null`: each attempt reads a new version, so this only saves states
  BucketWritten: cite("upload", ({ blob, version }) =>
    become({ blob, version: null }, table.compareAndSwap("manifest", version!, new Set([blob]))),
  ),
  TableWritten: cite("upload", (node) => become(node)),
  TableConflict: cite("upload", (node) => become(node, readManifest)),
  TableFailed: cite("upload", (node) => become(node, readManifest)),
  BucketFailed: cite("upload", ({ blob }) => become({ blob, version: null }, readManifest)),
});

const sweep = (listed: Iterable<number>, live: ReadonlySet<number>) =>
  [...listed].filter((blob) => !live.has(blob)).map((blob) => bucket.delete(blob));

const collector = rules.collector({
  // The listing comes before the fence, so a listed blob is committed by then, or never will be.
  // One collection runs at a time, or the fence of one could vouch for the listing of the next.
  Collect: cite("sweep", (node) =>
    node.busy ? null : become({ ...node, busy: true }, bucket.list()),
  ),
  BucketListed: cite("mark", (node, { values }) =>
    become({ ...node, blobs: new Set(values.keys()) }, readManifest),
  ),
  // The fence writes the same value with a new version. It also proves that the read was current.
  TableFound: cite("mark", (node, { key, value, version }) =>
    become(node, table.compareAndSwap(key, version, value)),
  ),
  TableWritten: cite("sweep", ({ blobs }, { value }) =>
    become({ blobs: empty }, ...sweep(blobs, value)),
  ),
  TableConflict: cite("mark", (node) => become(node, readManifest)),
  TableFailed: cite("mark", (node) => become(node, readManifest)),
  BucketDeleted: cite("sweep", (node) => become(node)),
  BucketFailed: cite("sweep", (node, { key }) =>
    become(node, key === undefined ? bucket.list() : bucket.delete(key)),
  ),
});

const blobs = observe({
  bucket: ({ values }) => [...values.keys()],
  table: ({ values }) => [...values.get("manifest")!],
});
const listing = observe({ collector: ({ blobs, busy }) => ({ size: blobs.size, busy: !!busy }) });

/** At first, the bucket holds one blob that a failed writer left, and the manifest is empty. */
const ORPHAN = 1;

export default model({
  name: "garbage-collection",
  source: "CNCF Distribution, Garbage collection",
  population: () => ({ writer: 1, collector: 1 }),
  initial: {
    bucket: () => [[ORPHAN, "data"]],
    table: () => [["manifest", empty]],
    writer: () => [become({ blob: ORPHAN, version: null }, readManifest)],
    collector: () => [become({ blobs: empty })],
  },
  rules: { writer, collector },
  properties: {
    /** The writer has committed, and the orphan is gone. */
    collects: sometimes(
      blobs,
      ({ bucket, table }) => table[0]!.length > 0 && !bucket[0]!.includes(ORPHAN),
    ),
    /** Every blob that the manifest names exists. */
    intact: always(blobs, ({ bucket, table }) =>
      table[0]!.every((blob) => bucket[0]!.includes(blob)),
    ),
    /** The fence never writes an older manifest over a commit. */
    "stays-committed": alwaysStep(
      blobs,
      (old, now) => now.table[0]!.length >= old.table[0]!.length,
    ),
    /** The collector holds a listing only while it is busy, so collections cannot overlap. */
    "one-at-a-time": always(listing, ({ collector: [held] }) => held!.busy || held!.size === 0),
    /** The fence only delays the writer. */
    commits: eventually(blobs, ({ table }) => table[0]!.length > 0),
    /** A collection deletes the garbage that was there before it. */
    reclaims: eventually(blobs, ({ bucket }) => !bucket[0]!.includes(ORPHAN)),
  },
  scenarios: {
    /** The listing comes in pages, and one read of the manifest is stale. */
    "stale-reads": {
      parameters: {},
      faults: { staleRead: { table: 1 }, pagedList: { bucket: 1 } },
      limits: { Collect: 1 },
      expect: { verdict: "holds-within-bounds", states: 1_020, generated: 1_995, depth: 31 },
    },
    /** An upload, a listing or a delete times out. */
    "bucket-fails": {
      parameters: {},
      faults: { lostReply: { bucket: 1 } },
      limits: { Collect: 1 },
      expect: { verdict: "holds-within-bounds", states: 2_323, generated: 5_964, depth: 28 },
    },
    /** A read, a commit or a fence times out. */
    "table-fails": {
      parameters: {},
      faults: { lostReply: { table: 1 } },
      limits: { Collect: 1 },
      expect: { verdict: "holds-within-bounds", states: 4_351, generated: 10_576, depth: 39 },
    },
    /** A second collection is requested, perhaps during the first. One listing comes in pages. */
    "two-collections": {
      parameters: {},
      faults: { pagedList: { bucket: 1 } },
      limits: { Collect: 2 },
      expect: { verdict: "holds-within-bounds", states: 14_604, generated: 43_153, depth: 40 },
    },
  },
  bugs: {
    /** The collector only reads the manifest, and deletes a blob that is about to be committed. */
    "does-not-fence": {
      breaks: "intact",
      in: "stale-reads",
      length: 11,
      rules: {
        collector: {
          TableFound: ({ blobs }, { value }) => become({ blobs: empty }, ...sweep(blobs, value)),
        },
      },
    },
    /** The collector marks first and lists afterwards, so a blob committed between is unmarked. */
    "marks-before-it-lists": {
      breaks: "intact",
      in: "stale-reads",
      length: 13,
      rules: {
        collector: {
          Collect: (node) => become({ ...node, busy: true }, readManifest),
          TableWritten: (node, { value }) => become({ ...node, blobs: value }, bucket.list()),
          BucketListed: ({ blobs }, { values }) =>
            become({ blobs: empty }, ...sweep(values.keys(), blobs)),
        },
      },
    },
    /** The writer retries under the same name, and the collector's delete hits the new upload. */
    "reuses-the-name": {
      breaks: "intact",
      in: "stale-reads",
      length: 19,
      rules: {
        writer: {
          TableFound: (_, { version }) => become({ blob: 2, version }, bucket.write(2, "data")),
        },
      },
    },
  },
});
