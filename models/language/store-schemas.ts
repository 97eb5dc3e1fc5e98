/** The schemas of a store's state, requests and replies. */
import { NodeId } from "./protocol-values.ts";
import type { Role, Tags } from "./protocol-vocabulary.ts";
import { Schema as S } from "./schema.ts";
import { prefixSchema } from "./schema-prefixes.ts";
import {
  BREAK_WATCH,
  type DeclaredStore,
  lateTag,
  leaseTag,
  NEXT_PAGE,
  operationName,
  replyTag,
} from "./store-names.ts";
import { StoreVersion } from "./store-version.ts";

/** An optional field of a message. Only generated messages may have one. */
export const optionalField = (schema: S.Schema.AnyNoContext) =>
  Object.assign(S.optional(schema), { isGenerated: true });

/** A struct whose fields depend on the store's declaration, and so have no static types. */
const structOf = (fields: S.Struct.Fields): S.Schema.AnyNoContext => S.Struct(fields);

const idOf = ({ id }: DeclaredStore) => id && { id: optionalField(id) };
const flag = optionalField(S.Literal(true));
const prefixOf = ({ key }: DeclaredStore) => ({ prefix: optionalField(prefixSchema(key)) });
const ifVersioned = <F extends object>({ compare }: DeclaredStore, fields: F) =>
  compare !== "value" && fields;

const snapshotOf = (store: DeclaredStore) => {
  const { key, value } = store;
  const versions = S.ReadonlyMap({ key, value: StoreVersion });
  return {
    values: S.ReadonlyMap({ key, value }),
    ...ifVersioned(store, { versions, revision: StoreVersion }),
  };
};

const mapFields = (tags: Tags, more: S.Struct.Fields = {}): Tags =>
  Object.fromEntries(Object.entries(tags).map(([tag, fields]) => [tag, { ...fields, ...more }]));

/** The fields of each reply, by the name of its rule. */
export const replyFields = (store: DeclaredStore): Tags => {
  const { key, value } = store;
  const ofKey = { key };
  const ofEntry = { key, value, ...ifVersioned(store, { version: StoreVersion }) };
  const bare = { Missing: ofKey, Deleted: ofKey, Conflict: ofKey, Failed: ofKey };
  const ofOneKey = { Found: ofEntry, Written: ofEntry, ...bare };
  if (!store.isNamed) return ofOneKey;

  const [prefix, snapshot] = [prefixOf(store), snapshotOf(store)];
  const changes = S.NonEmptyArray(S.Struct({ key, value: S.optional(value) }));
  const replies = {
    ...ofOneKey,
    Failed: { key: optionalField(key), ...prefix },
    Listed: { ...prefix, ...snapshot },
    Committed: snapshot,
    Aborted: snapshot,
    Watching: prefix,
    Changed: { ...prefix, changes, ...ifVersioned(store, { revision: StoreVersion }) },
    WatchBroken: prefix,
  };
  const tags = ["Read", "List", "Watch", ...Object.keys(writesOf(store))];
  const operation = S.Literal(...tags.map((tag) => operationName(store, tag)));
  const identified = Object.entries(mapFields(replies, { operation, ...idOf(store) }));
  return Object.fromEntries(identified.map(([reply, fields]) => [replyTag(store, reply), fields]));
};

/** The operations that may change a key, with their fields. */
const writesOf = (store: DeclaredStore): Tags => {
  const { key, value, compare, expiring, updates = {} } = store;
  const expected: S.Schema.AnyNoContext = compare === "value" ? value : StoreVersion;
  const written = { value, ...(expiring && { expires: flag }) };
  const ofOneKey = Object.entries({
    Write: written,
    CompareAndSwap: { expected, ...written },
    PutIfAbsent: written,
    Delete: { expected: optionalField(expected) },
    ...updates,
  }).map(([tag, fields]) => [tag, { key, ...fields }]);
  if (!store.isNamed) return Object.fromEntries(ofOneKey);

  const condition = structOf({
    key,
    value: S.optional(value),
    absent: S.optional(S.Boolean),
    ...ifVersioned(store, { version: S.optional(StoreVersion) }),
  });
  const Transact = {
    if: optionalField(S.Array(condition)),
    put: optionalField(S.Array(S.Tuple(key, value))),
    delete: optionalField(S.Array(key)),
    read: optionalField(S.Array(key)),
    ...(expiring && { expiring: optionalField(S.Array(expiring)) }),
  };
  return mapFields({ ...Object.fromEntries(ofOneKey), Transact }, { withoutReply: flag });
};

export const lateTagsOf = (store: DeclaredStore): readonly string[] =>
  Object.keys(writesOf(store)).map(lateTag);

/** The messages that a store receives, its own included. */
export const requestFields = (store: DeclaredStore): Tags => {
  const { key } = store;
  const writes = Object.entries(writesOf(store)).flatMap(([tag, fields]) => [
    [tag, fields],
    [lateTag(tag), { ...fields, late: NodeId, ...(store.ordered && { serial: S.Int }) }],
  ]);
  const common: Tags = { Read: { key }, ...Object.fromEntries(writes) };
  if (!store.isNamed) return common;

  const prefix = prefixOf(store);
  const cursor = S.Struct({ key, isListed: S.Boolean });
  const requests = {
    ...common,
    List: prefix,
    [NEXT_PAGE]: { ...prefix, client: NodeId, cursor, ...snapshotOf(store) },
    Watch: { ...prefix, ...ifVersioned(store, { after: optionalField(StoreVersion) }) },
    Unwatch: prefix,
  };
  return { ...mapFields(requests, idOf(store)), [BREAK_WATCH]: { client: NodeId, ...prefix } };
};

/** The fields of the state that only a store in `stores` has. `StoreState` explains them. */
const namedFieldsOf = (store: DeclaredStore, entry: S.Schema.AnyNoContext) => {
  const { key, value, expiring, ordered } = store;
  const version = S.optional(StoreVersion);
  const effects = S.Array(S.Struct({ serial: S.Int, isOvertaken: S.Boolean }));
  const changes = S.Array(S.Struct({ key, value: S.optional(value), before: entry }));
  const watcher = { client: NodeId, ...prefixOf(store) };
  const watch = structOf({ ...watcher, ...idOf(store), "~restarts": S.Int });
  return {
    revision: version,
    watches: S.optional(S.ReadonlySet(watch)),
    ...(expiring && { expiring: S.optional(S.ReadonlySet(expiring)) }),
    ...(ordered && { "~late": S.optional(S.ReadonlyMap({ key: NodeId, value: effects })) }),
    "~breakable": S.optional(S.ReadonlySet(S.Struct(watcher))),
    "~log": S.optional(S.Array(S.Struct({ previous: version, revision: version, changes }))),
  };
};

export const storeRole = (store: DeclaredStore): Role => {
  const { key, value, expiring } = store;
  const entry = S.Struct({ value: S.optional(value), version: S.optional(StoreVersion) });
  const state = structOf({
    values: S.ReadonlyMap({ key, value }),
    versions: S.optional(S.ReadonlyMap({ key, value: StoreVersion })),
    "~older": S.optional(S.ReadonlyMap({ key, value: S.Array(entry) })),
    ...(store.isNamed && namedFieldsOf(store, entry)),
  });
  const timers = expiring && { timers: { [leaseTag(store)]: { key: expiring } } };
  return { state, receives: requestFields(store), ...timers };
};
