/** The types of the stores in `stores`, which also list, watch and run transactions. */
import type { Send } from "./protocol-values.ts";
import type { Schema as S } from "./schema.ts";
import type {
  Expected,
  Key,
  Store,
  StoreOperations,
  StoreReplies,
  StoreRequests,
  Value,
} from "./store-types.ts";

/**
 * Declares a shared key-value store in a vocabulary's `stores`, which also has listings, watches
 * and transactions.
 * @category Stores
 */
export interface NamedStore extends Store {
  /** The schema of the ids that `withId` attaches to requests, and that their replies echo. */
  readonly id?: S.Schema.AnyNoContext;
  /**
   * How many of its last changes the store keeps. A watch that starts before them breaks at once,
   * as after a compaction. Default: 4.
   */
  readonly history?: number;
  /**
   * Whether the requests of each client take effect in the order in which it has sent them, also
   * across its restarts. By default, they can overtake each other.
   */
  readonly ordered?: boolean;
  /** The schema of the keys that a write may give an expiry. It must have finitely many values. */
  readonly expiring?: S.Schema.AnyNoContext;
}

type IfVersioned<D, Fields> = D extends { readonly compare: "value" } ? unknown : Fields;
type Id<D> = D extends { readonly id: infer I extends S.Schema.AnyNoContext }
  ? S.Schema.Type<I>
  : never;
type WithId<D> = [Id<D>] extends [never] ? unknown : { readonly id?: Id<D> };
type Answering<D, Operation> = { readonly operation: Operation } & WithId<D>;
type Update<D> = D extends { readonly updates: infer U } ? keyof U : never;

type Leading<T> = T extends readonly [...infer Rest, unknown] ? T | Leading<Readonly<Rest>> : never;
type PrefixOf<K> = K extends string
  ? string
  : K extends readonly unknown[]
    ? K | Leading<K>
    : K extends object
      ? Partial<K>
      : K;
/** The start of a string, the leading items of a tuple, or some fields of a struct. */
type Prefix<D extends Store> = PrefixOf<Key<D>>;
type OfPrefix<D extends Store> = { readonly prefix?: Prefix<D> };
type Revision<D> = IfVersioned<D, { readonly revision: number }>;
type Snapshot<D extends Store> = { readonly values: ReadonlyMap<Key<D>, Value<D>> } & Revision<D> &
  IfVersioned<D, { readonly versions: ReadonlyMap<Key<D>, number> }>;

/** A key with its new value, or without a value if it has been deleted. */
type Change<D extends Store> = { readonly key: Key<D>; readonly value?: Value<D> };

type Condition<D extends Store> = { readonly key: Key<D> } & (
  | { readonly value: Value<D> }
  | { readonly absent: boolean }
  | (D extends { readonly compare: "value" } ? never : { readonly version: number })
);

/** The last argument of a write. With `expires: true`, the store may delete the key at any time. */
type Expiry<D> = D extends { readonly expiring: object }
  ? [expiry?: { readonly expires: boolean }]
  : [];

interface Transaction<D extends Store> {
  /** The conditions, all of which must hold. */
  readonly if?: readonly Condition<D>[];
  /** The keys to write, each with its value. */
  readonly put?: readonly (readonly [Key<D>, Value<D>, ...Expiry<D>])[];
  /** The keys to delete. */
  readonly delete?: readonly Key<D>[];
  /** The keys that the reply shows, as they are after the transaction. */
  readonly read?: readonly Key<D>[];
}

type WatchStart<D extends Store> = OfPrefix<D> & IfVersioned<D, { readonly after?: number }>;
type Writing<D> = "write" | "compareAndSwap" | "putIfAbsent" | Update<D>;
type OfOneKey<D extends Store, R extends keyof StoreReplies<D>, Operation> = StoreReplies<D>[R] &
  Answering<D, Operation>;

/** The replies of a store in `stores`. Their rules have the store's name in front: `PodsFound`. */
export interface NamedStoreReplies<D extends Store> {
  readonly Found: OfOneKey<D, "Found", "read">;
  readonly Missing: OfOneKey<D, "Missing", "read" | Update<D>>;
  readonly Written: OfOneKey<D, "Written", Writing<D>>;
  readonly Deleted: OfOneKey<D, "Deleted", "delete">;
  readonly Conflict: OfOneKey<D, "Conflict", Exclude<Writing<D>, "write"> | "delete">;
  readonly Failed:
    | (OfOneKey<D, "Failed", "read" | "delete" | Writing<D>> & { readonly prefix?: never })
    | (OfPrefix<D> & Answering<D, "list" | "watch" | "transact"> & { readonly key?: never });
  readonly Listed: OfPrefix<D> & Snapshot<D> & Answering<D, "list">;
  readonly Committed: Snapshot<D> & Answering<D, "transact">;
  readonly Aborted: Snapshot<D> & Answering<D, "transact">;
  readonly Watching: OfPrefix<D> & Answering<D, "watch">;
  readonly Changed: OfPrefix<D> &
    Revision<D> &
    Answering<D, "watch"> & { readonly changes: readonly [Change<D>, ...Change<D>[]] };
  readonly WatchBroken: OfPrefix<D> & Answering<D, "watch">;
}

type Unanswered = { readonly withoutReply?: true };
type Expiring = Unanswered & { readonly expires?: true };

type Requests<D extends Store> = StoreRequests<D> &
  Record<"Write" | "CompareAndSwap" | "PutIfAbsent", Expiring> &
  Record<"Delete" | Update<D>, Unanswered> & {
    readonly List: OfPrefix<D>;
    readonly Watch: WatchStart<D>;
    readonly Unwatch: OfPrefix<D>;
    readonly Transact: Omit<Transaction<D>, "put"> &
      Unanswered & {
        readonly put?: readonly (readonly [Key<D>, Value<D>])[];
        /** The keys of `put` that get an expiry. */
        readonly expiring?: readonly Key<D>[];
      };
  };
/** The messages that the operations of a store in `stores` send. */
export type NamedStoreRequests<D extends Store> = {
  readonly [T in keyof Requests<D>]: Requests<D>[T] & WithId<D>;
};

/** The operations that can change a key. */
interface Writes<D extends Store> extends Pick<StoreOperations<D>, "delete" | "update"> {
  /**
   * Creates a request to write a key, whatever it holds. The reply is `Written`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const refill = (node: object) => become(node, stores.db.write("stock", 3));
   * ```
   */
  readonly write: (key: Key<D>, value: Value<D>, ...expiry: Expiry<D>) => Send;
  /**
   * Creates a request to write a key only if it exists and still has the expected version (or
   * value, with `compare: "value"`). The reply is `Written` or `Conflict`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const sellOne = (node: object, found: { value: number; version: number }) =>
   *   become(node, stores.db.compareAndSwap("stock", found.version, found.value - 1));
   * ```
   */
  readonly compareAndSwap: (
    key: Key<D>,
    expected: Expected<D>,
    value: Value<D>,
    ...expiry: Expiry<D>
  ) => Send;
  /**
   * Creates a request to write a key only if it does not exist. The reply is `Written` or
   * `Conflict`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const tryToLock = (node: object) => become(node, stores.db.putIfAbsent("lock", 1));
   * ```
   */
  readonly putIfAbsent: (key: Key<D>, value: Value<D>, ...expiry: Expiry<D>) => Send;
  /**
   * Creates a request to check, write and read several keys atomically. The reply is `Committed` or
   * `Aborted`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const claimJob = (node: object) =>
   *   become(
   *     node,
   *     stores.db.transact({
   *       if: [{ key: "queued", value: 1 }],
   *       put: [["running", 1]],
   *       delete: ["queued"],
   *     }),
   *   );
   * ```
   */
  readonly transact: (transaction: Transaction<D>) => Send;
}

interface Operations<D extends Store> extends Writes<D>, Pick<StoreOperations<D>, "read"> {
  /**
   * Creates a request to list the keys with a prefix, or all keys, with their values. The reply is
   * `Listed`.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const findJobs = (node: object) => become(node, stores.db.list("jobs/"));
   * ```
   */
  readonly list: (...prefix: [] | [prefix: Prefix<D>]) => Send;
  /**
   * Creates a request to be sent `Changed` for every change of the keys with a prefix: from now on,
   * or `after` the revision of a listing. It replaces the client's earlier watch of that prefix.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const followJobs = (node: object, listed: { revision: number }) =>
   *   become(node, stores.db.watch({ prefix: "jobs/", after: listed.revision }));
   * ```
   */
  readonly watch: (start?: WatchStart<D>) => Send;
  /**
   * Creates a request to end the client's watch of a prefix. There is no reply.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const ignoreJobs = (node: object) => become(node, stores.db.unwatch("jobs/"));
   * ```
   */
  readonly unwatch: (...prefix: [] | [prefix: Prefix<D>]) => Send;
}

/** The operations of a store in `stores`. A rule passes them to `become`, like messages. */
export interface NamedStoreOperations<D extends Store> extends Operations<D> {
  /**
   * Returns the operations that attach this id to their request. Every reply echoes it.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3), id: int(0, 2) } },
   *   roles: { client: { state: S.Struct({ attempt: int(0, 2) }) } },
   * });
   * // The reply's `id` tells the client which attempt it answers.
   * const lookUp = (node: { attempt: number }) =>
   *   become(node, stores.db.withId(node.attempt).read("stock"));
   * ```
   */
  readonly withId: (id: Id<D>) => Operations<D>;
  /**
   * The operations that can change a key, in a form to which the store never replies.
   *
   * @example
   * ```ts
   * import { become, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const { stores } = vocabulary({
   *   stores: { db: { key: S.String, value: int(0, 3) } },
   *   roles: { client: { state: S.Struct({}) } },
   * });
   *
   * const unlock = (node: object) => become(node, stores.db.withoutReply.delete("lock"));
   * ```
   */
  readonly withoutReply: Writes<D>;
}

/** The timer by which a key of the store `N` expires, with its fields, if the store has one. */
export type StoreTimers<N, D extends Store> = Record<
  D extends { readonly expiring: object }
    ? N extends "store"
      ? "Lease"
      : `${Capitalize<N & string>}Lease`
    : never,
  { readonly key: Key<D> }
>;

type Tagged<Stores> = {
  [N in keyof Stores & string]: Stores[N] extends infer D extends Store
    ? {
        [R in keyof NamedStoreReplies<D>]: {
          tag: N extends "store" ? R : `${Capitalize<N>}${R}`;
          fields: NamedStoreReplies<D>[R];
        };
      }[keyof NamedStoreReplies<D>]
    : never;
}[keyof Stores & string];

/** The replies of all stores in `stores`, by the names of their rules. */
export type RepliesByTag<Stores> = { readonly [T in Tagged<Stores> as T["tag"]]: T["fields"] };
