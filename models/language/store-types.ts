/** The types of a shared store: its declaration, its operations and their replies. */
import type { NodeId, Send } from "./protocol-values.ts";
import type { Schema as S } from "./schema.ts";

type Fields = S.Struct.Fields;
type Empty = Record<never, never>;

/**
 * Declares a shared key-value store with atomic operations, such as an object store, a table or
 * Kubernetes' API.
 * @category Stores
 */
export interface Store {
  /** The schema of the store's keys. */
  readonly key: S.Schema.AnyNoContext;
  /** The schema of the store's values. */
  readonly value: S.Schema.AnyNoContext;
  /**
   * What a conditional operation compares. A `version`, the default, counts the writes of its key
   * and never recurs, like a `resourceVersion`. A `value` may recur (ABA), like an ETag of S3.
   */
  readonly compare?: "version" | "value";
  /** The arguments of each atomic function of a value. The functions are in `rules.store`. */
  readonly updates?: Readonly<Record<string, Fields>>;
}

/**
 * How often a fault may happen: in all stores together, or in each that is named, as in
 * `{ bucket: 1 }`.
 */
type StoreBudget = number | Readonly<Record<string, number>>;

/**
 * How often each fault of a shared store may occur in one run, as part of a scenario's `faults`.
 * @category Stores
 */
export interface StoreFaults {
  /** The client gets `Failed`. Its operation takes effect at once, later, or never. */
  readonly lostReply?: StoreBudget;
  /**
   * A read returns one of the last `behind` states that its key had before the current one,
   * whatever the client has seen: `{ times: 1, behind: 3 }`. By default, `behind` is 2. A
   * transaction that has only conditions, and a watch without `after`, may lag as far.
   */
  readonly staleRead?: StoreBudget;
  /**
   * A listing shows the store as it was up to `behind` changes ago. By default, that is 2. A watch
   * without `after` may start as far in the past.
   */
  readonly staleList?: StoreBudget;
  /** A listing is read in pages, between which the keys may change. Each page break counts. */
  readonly pagedList?: StoreBudget;
  /**
   * A watch ends, and its client gets `WatchBroken` after the events that were sent before. The
   * store may also compact its history, so that no watch can start in that past again.
   */
  readonly brokenWatch?: StoreBudget;
}

export type Key<D extends Store> = S.Schema.Type<D["key"]>;
export type Value<D extends Store> = S.Schema.Type<D["value"]>;
type ByValue = { readonly compare: "value" };
export type Expected<D extends Store> = D extends ByValue ? Value<D> : number;
type Updates<D> = D extends { readonly updates: infer U } ? U : Empty;
type ArgumentsOf<F> = F extends Fields ? S.Struct.Type<F> : never;

type OfKey<D extends Store> = { readonly key: Key<D> };
type OfValue<D extends Store> = OfKey<D> & { readonly value: Value<D> };
type OfEntry<D extends Store> = OfValue<D> &
  (D extends ByValue ? unknown : { readonly version: number });

/** The replies of a store. A role has a rule for each one that it can get. */
export interface StoreReplies<D extends Store> {
  /** A read has found the key. */
  readonly Found: OfEntry<D>;
  /** A read or an update has not found the key. */
  readonly Missing: OfKey<D>;
  /** The key has got this value. */
  readonly Written: OfEntry<D>;
  /** A deletion has succeeded, and the key is absent. */
  readonly Deleted: OfKey<D>;
  /** The operation's condition was false, and nothing has changed. */
  readonly Conflict: OfKey<D>;
  /** An error or a timeout: the operation has taken effect, or will, or never will. */
  readonly Failed: OfKey<D>;
}

/** The messages that the operations of a store send. */
export type StoreRequests<D extends Store> = {
  readonly Read: OfKey<D>;
  readonly Write: OfValue<D>;
  readonly CompareAndSwap: OfValue<D> & { readonly expected: Expected<D> };
  readonly PutIfAbsent: OfValue<D>;
  readonly Delete: OfKey<D> & { readonly expected?: Expected<D> };
} & { readonly [T in keyof Updates<D>]: OfKey<D> & ArgumentsOf<Updates<D>[T]> };

/**
 * The functions that create requests to a shared key-value store. A rule passes them to `become`,
 * like messages.
 * @category Stores
 */
export interface StoreOperations<D extends Store> {
  /**
   * Creates a request to read a key. The reply is `Found` or `Missing`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.Literal("stock"), value: int(0, 3) } },
   *   roles: { shop: { state: S.Struct({}) } },
   * });
   *
   * const lookUp = (node: object) => become(node, stores.db.read("stock"));
   * ```
   */
  readonly read: (key: Key<D>) => Send;
  /**
   * Creates a request to write a key, whatever it holds. The reply is `Written`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.Literal("stock"), value: int(0, 3) } },
   *   roles: { shop: { state: S.Struct({}) } },
   * });
   *
   * const refill = (node: object) => become(node, stores.db.write("stock", 3));
   * ```
   */
  readonly write: (key: Key<D>, value: Value<D>) => Send;
  /**
   * Creates a request to write a key only if it exists and still has the expected version (or
   * value, with `compare: "value"`). The reply is `Written` or `Conflict`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.Literal("stock"), value: int(0, 3) } },
   *   roles: { shop: { state: S.Struct({}) } },
   * });
   *
   * const sellOne = (node: object, found: { value: number; version: number }) =>
   *   become(node, stores.db.compareAndSwap("stock", found.version, found.value - 1));
   * ```
   */
  readonly compareAndSwap: (key: Key<D>, expected: Expected<D>, value: Value<D>) => Send;
  /**
   * Creates a request to write a key only if it does not exist. The reply is `Written` or
   * `Conflict`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.Literal("stock"), value: int(0, 3) } },
   *   roles: { shop: { state: S.Struct({}) } },
   * });
   *
   * const setUpOnce = (node: object) => become(node, stores.db.putIfAbsent("stock", 3));
   * ```
   */
  readonly putIfAbsent: (key: Key<D>, value: Value<D>) => Send;
  /**
   * Creates a request to delete a key, optionally only if it is still as expected. The reply is
   * `Deleted`; or `Conflict`, if an expected key is missing or has changed.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.Literal("stock"), value: int(0, 3) } },
   *   roles: { shop: { state: S.Struct({}) } },
   * });
   *
   * const deleteIfUnchanged = (node: object, found: { version: number }) =>
   *   become(node, stores.db.delete("stock", found.version));
   * ```
   */
  readonly delete: (key: Key<D>, ...condition: [] | [expected: Expected<D>]) => Send;
  /**
   * Creates a request to change a key's value atomically, by one of the functions that the store
   * declares in `updates`. The reply is `Written`, `Conflict` or `Missing`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { rules, stores } = vocabulary({
   *   stores: { db: { key: S.Literal("stock"), value: int(0, 3), updates: { Take: {} } } },
   *   roles: { shop: { state: S.Struct({}) } },
   * });
   * const updates = rules.db({ Take: (stock) => (stock > 0 ? stock - 1 : null) });
   * const sellOne = (node: object) => become(node, stores.db.update("stock", "Take"));
   * ```
   */
  readonly update: <T extends keyof Updates<D>>(
    key: Key<D>,
    name: T,
    ...fields: Empty extends ArgumentsOf<Updates<D>[T]>
      ? [fields?: ArgumentsOf<Updates<D>[T]>]
      : [fields: ArgumentsOf<Updates<D>[T]>]
  ) => Send;
}

/** For each of `updates`, a function that returns the key's new value, or null for a conflict. */
export type StoreUpdates<D extends Store, Context> = {
  readonly [T in keyof Updates<D>]: (
    value: Value<D>,
    fields: StoreRequests<D>[T] & { readonly from: NodeId },
    context: Context,
  ) => Value<D> | null;
};

/** What a property can observe of a store. */
export interface StoreContents<D extends Store> {
  readonly values: ReadonlyMap<Key<D>, Value<D>>;
}

/** The keys that exist initially, with their values. */
export type StoreEntries<D extends Store> = Iterable<readonly [Key<D>, Value<D>]>;
