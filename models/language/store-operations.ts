/** The functions by which rules send requests to a store. They check their arguments. */
import { expectNoMore, expectThat, isRecord, refuse } from "./arguments.ts";
import { built } from "./built.ts";
import { equal } from "./collections.ts";
import type { Send } from "./protocol-values.ts";
import { Schema as S } from "./schema.ts";
import { isPrefixOfNoKey } from "./store-keys.ts";
import { type DeclaredStore, operationName } from "./store-names.ts";

/** Builds a request. The checker notices one that a rule discards, as it does for `to`. */
type Sender = (tag: string, payload: object) => Send;

/** Reads the argument after the value of a write, and returns whether it gives the key an expiry. */
const isExpiring = (
  { name, expiring }: DeclaredStore,
  key: unknown,
  given: readonly unknown[],
): boolean => {
  if (given[0] === undefined) return false;
  const call = `${name}.write(key, value, { expires: true })`;
  const { expires, ...unknown }: { readonly expires?: unknown } = Object(given[0]);
  if (typeof expires !== "boolean" || Object.keys(unknown).length > 0)
    refuse("an expiry, which has no duration", call);
  expectNoMore(given.slice(1), call);
  if (!expires) return false;
  if (expiring === undefined)
    return refuse(
      "the schema of the keys that may expire",
      `stores: { ${name}: { key, value, expiring: S.Literal("lock") } }`,
    );
  expectThat(
    S.is(expiring)(key),
    `the key ${JSON.stringify(key)} is not in stores.${name}.expiring`,
  );
  return true;
};

const keyOperations = (store: DeclaredStore, send: Sender) => {
  /** The function that sends an operation, whose arguments are the fields of these names. */
  const sender =
    (tag: string, ...names: readonly string[]) =>
    (...given: readonly unknown[]): Send => {
      const call = `${store.name}.${operationName(store, tag)}(${names.join(", ")})`;
      const missing = names.find((_, at) => given[at] === undefined);
      if (missing !== undefined) refuse(`the argument ${missing}`, call);
      const extra = given.slice(names.length);
      const mayExpire = store.isNamed && names.includes("value");
      if (!mayExpire) expectNoMore(extra, call);
      const fields = Object.fromEntries(names.map((name, at) => [name, given[at]]));
      const expires = mayExpire && isExpiring(store, given[0], extra);
      return send(tag, expires ? { ...fields, expires } : fields);
    };
  return {
    read: sender("Read", "key"),
    write: sender("Write", "key", "value"),
    compareAndSwap: sender("CompareAndSwap", "key", "expected", "value"),
    putIfAbsent: sender("PutIfAbsent", "key", "value"),
    // A condition that is undefined is refused, or the deletion would silently be unconditional.
    delete: (...given: readonly unknown[]) =>
      sender("Delete", "key", ...(given.length > 1 ? ["expected"] : []))(...given),
    update: (key: unknown, name: string, fields: object = {}): Send => {
      const call = `${store.name}.update(key, "Name", { ... }), with a name in ${store.name}.updates`;
      if (!Object.hasOwn(store.updates ?? {}, name)) refuse("the name of an update", call);
      if (!isRecord(fields)) refuse("the fields of an update", call);
      return send(name, { ...fields, key });
    },
  };
};

/** Throws unless a value is a record of these parts. An undefined part would silently be absent. */
const expectParts = (given: object, known: readonly string[], call: string): void => {
  if (!isRecord(given)) refuse("a record", call);
  for (const [part, value] of Object.entries(given)) {
    if (!known.includes(part)) refuse(`only ${known.join(", ")}, but not ${part}`, call);
    if (value === undefined) refuse(`a value as ${part}`, call);
  }
};

const expectPrefix = ({ name, key }: DeclaredStore, prefix: unknown): void =>
  expectThat(
    !isPrefixOfNoKey(key, prefix),
    `no key of ${name} has the prefix ${JSON.stringify(prefix)}`,
  );

type Transaction = Readonly<Partial<Record<"if" | "put" | "delete" | "read", readonly unknown[]>>>;

const expectTransaction = ({ name, compare }: DeclaredStore, transaction: Transaction): void => {
  const call = `${name}.transact({ if: [{ key, absent: true }], put: [[key, value]], delete: [key], read: [key] })`;
  expectParts(transaction, ["if", "put", "delete", "read"], call);
  if (!Object.values(transaction).every(Array.isArray)) refuse("lists", call);
  const { if: conditions = [], put = [], delete: deleted = [] } = transaction;

  const tests = [...(compare === "value" ? [] : ["version"]), "value", "absent"];
  for (const condition of conditions) {
    const parts: object = Object(condition);
    expectParts(parts, ["key", ...tests], call);
    if (!("key" in parts) || Object.keys(parts).length < 2)
      refuse(`a condition with a key and one of ${tests.join(", ")}`, call);
  }

  const written = put.map((pair): unknown =>
    Array.isArray(pair) && pair.length >= 2 ? pair[0] : refuse("keys with their values", call),
  );
  const keys = [...written, ...deleted];
  const twice = keys.find((key, at) => keys.slice(0, at).some((earlier) => equal(earlier, key)));
  expectThat(twice === undefined, `a transaction changes the key ${JSON.stringify(twice)} twice`);
};

/** Moves the expiries of a transaction's `put` to the field `expiring` of its request. */
const transactionFields = (store: DeclaredStore, transaction: Transaction): object => {
  const entries = transaction.put?.filter((entry) => Array.isArray(entry));
  if (entries === undefined) return transaction;
  const expiring = entries
    .filter(([key, , ...expiry]) => isExpiring(store, key, expiry))
    .map(([key]): unknown => key);
  const put = entries.map((entry) => entry.slice(0, 2));
  return { ...transaction, put, ...(expiring.length > 0 && { expiring }) };
};

const rangeOperations = (store: DeclaredStore, send: Sender) => {
  const ofPrefix =
    (tag: string) =>
    (...given: readonly unknown[]): Send => {
      const call = `${store.name}.${operationName(store, tag)}(prefix), or no argument for all keys`;
      expectNoMore(given.slice(1), call);
      if (given.length === 0) return send(tag, {});
      if (given[0] === undefined) refuse("a prefix", call);
      expectPrefix(store, given[0]);
      return send(tag, { prefix: given[0] });
    };
  return {
    list: ofPrefix("List"),
    unwatch: ofPrefix("Unwatch"),
    watch: (start: { readonly prefix?: unknown } = {}, ...extra: readonly unknown[]): Send => {
      const parts = store.compare === "value" ? ["prefix"] : ["prefix", "after"];
      const call = `${store.name}.watch({ ${parts.join(", ")} })`;
      expectParts(start, parts, call);
      expectNoMore(extra, call);
      expectPrefix(store, start.prefix);
      return send("Watch", start);
    },
    transact: (transaction: Transaction): Send => {
      expectTransaction(store, transaction);
      return send("Transact", transactionFields(store, transaction));
    },
  };
};

/** Stand-ins that tell the user of `store: { ... }` how to get the operations that it lacks. */
const OPERATIONS_OF_NAMED = Object.fromEntries(
  ["list", "watch", "unwatch", "transact", "withId"].map((name) => [
    name,
    () => refuse(`a store in stores, which has ${name}`, "stores: { store: { key, value } }"),
  ]),
);

/** Stand-ins for the operations of `withoutReply` that must be refused. */
const refusing = (names: readonly string[], expected: string, call: string) =>
  Object.fromEntries(names.map((name) => [name, () => refuse(expected, call)]));

const WRITES = ["write", "compareAndSwap", "putIfAbsent", "delete", "update", "transact"];

export const storeOperations = (store: DeclaredStore) => {
  const senderWith =
    (identity: object): Sender =>
    (tag, payload) =>
      built({ to: [store.name], tag, payload: { ...payload, ...identity } });
  if (!store.isNamed) {
    const withoutReply = refusing(
      WRITES,
      "a store in stores, which has withoutReply",
      "stores: { store: { key, value } }",
    );
    return { ...keyOperations(store, senderWith({})), ...OPERATIONS_OF_NAMED, withoutReply };
  }

  const sending = (send: Sender) => ({
    ...keyOperations(store, send),
    ...rangeOperations(store, send),
  });
  const withId = (id: unknown) => {
    if (store.id === undefined)
      refuse("the schema of ids", `stores: { ${store.name}: { key, value, id: int(1, 3) } }`);
    if (id === undefined) refuse("an id", `${store.name}.withId(id).read(key)`);
    return sending(senderWith({ id }));
  };
  const withoutReply = {
    ...sending(senderWith({ withoutReply: true })),
    ...refusing(
      ["read", "list", "watch", "unwatch"],
      "an operation that can change a key",
      `${store.name}.withoutReply.delete(key)`,
    ),
  };
  return { ...sending(senderWith({})), withId, withoutReply };
};
