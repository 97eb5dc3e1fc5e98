/** The stores of a vocabulary, and the names of their messages. */
import type { NodeId } from "./protocol-values.ts";
import type { Vocabulary } from "./protocol-vocabulary.ts";
import type { NamedStore, NamedStoreReplies } from "./store-named-types.ts";
import { firstVersionOf } from "./store-version.ts";

/** The name of the role and of the node that `store: { ... }` declares. */
export const STORE = "store" as NodeId;

/** A store's declaration with its name, which is also that of its role and of its only node. */
export interface DeclaredStore extends NamedStore {
  readonly name: NodeId;
  /**
   * Whether it is declared in `stores`. Otherwise it has only the operations on single keys, and
   * its replies do not identify their requests.
   */
  readonly isNamed: boolean;
  /** The version of its initial keys. */
  readonly firstVersion: number;
}

export const storesOf = ({ store, stores = {} }: Vocabulary): readonly DeclaredStore[] => {
  const declared = [
    ...(store === undefined ? [] : [{ ...store, name: STORE, isNamed: false }]),
    ...Object.entries(stores).map(([name, one]) => ({
      ...one,
      name: name as NodeId,
      isNamed: true,
    })),
  ];
  return declared.map((one, at) => {
    const earlier = declared.slice(0, at).filter(({ compare }) => compare !== "value");
    return { ...one, firstVersion: firstVersionOf(earlier.length) };
  });
};

export type Reply = keyof NamedStoreReplies<NamedStore>;

/** The replies that belong to a watch. They reach their client in order, and are never lost. */
export const WATCH_REPLIES = ["Watching", "Changed", "WatchBroken"] as const;

/** The name of a reply's message and rule: `Found` of the store `pods` is `PodsFound`. */
export const replyTag = ({ name }: DeclaredStore, reply: string): string =>
  name === STORE ? reply : `${name[0]!.toUpperCase()}${name.slice(1)}${reply}`;

/** The name of the message by which an operation takes effect after its client has got `Failed`. */
export const lateTag = (tag: string): string => `Late${tag}`;

/** The name of the timer by which a key expires: `EtcdLease` for the store `etcd`. */
export const leaseTag = (store: DeclaredStore): string => replyTag(store, "Lease");

/** How a reply names the operation that it answers: by its function, or by the update's name. */
export const operationName = ({ updates = {} }: DeclaredStore, tag: string): string =>
  Object.hasOwn(updates, tag) ? tag : `${tag[0]!.toLowerCase()}${tag.slice(1)}`;

/** The message of a store to itself that continues a listing after a page. */
export const NEXT_PAGE = "NextPage";

/**
 * The message of a store to itself that stands for an open watch. Only the fault `brokenWatch`
 * delivers it, so a watch can break at any time, but never has to.
 */
export const BREAK_WATCH = "BreakWatch";

/** How many changes a store keeps for watches that start in the past, unless it says otherwise. */
export const DEFAULT_HISTORY = 4;

/**
 * The restart count that marks a duplicate of a request, and its reply. No client has this count,
 * so it ignores the reply as it does one from before a restart.
 */
export const SURPLUS = -1;
