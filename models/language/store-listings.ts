/**
 * The listings of a store. A listing is a snapshot, unless a fault splits it into pages. The store
 * then reads the rest when it receives a message of its own, which carries the pages so far.
 */
import type { NodeId } from "./protocol-values.ts";
import { compareKeys, hasPrefix } from "./store-keys.ts";
import { NEXT_PAGE } from "./store-names.ts";
import { inOrder } from "./store-order.ts";
import {
  definedFields,
  replierTo,
  type Request,
  type Server,
  type ServingRule,
} from "./store-replies.ts";
import { type Snapshot, snapshotBefore, snapshotWhere } from "./store-state.ts";

/** The end of a page: just after this key if it `isListed`, and otherwise just before it. */
interface Cursor {
  readonly key: unknown;
  readonly isListed: boolean;
}

/** A client's request, or the continuation of one, which has the other fields too. */
interface ListRequest extends Request, Partial<Snapshot> {
  readonly prefix?: unknown;
  readonly client?: NodeId;
  readonly cursor?: Cursor;
}

const isBeyond = (key: unknown, cursor: Cursor | undefined): boolean => {
  if (cursor === undefined) return true;
  const order = compareKeys(key, cursor.key);
  return order > 0 || (order === 0 && !cursor.isListed);
};

/** Appends a page. The oldest revision counts, so that a watch after it misses no change. */
const withPage = (
  { values = new Map(), versions, revision }: Partial<Snapshot>,
  page: Snapshot,
) => ({
  values: new Map([...values, ...page.values]),
  ...(page.versions && { versions: new Map([...(versions ?? []), ...page.versions]) }),
  revision: revision !== undefined && revision < page.revision! ? revision : page.revision,
});

const listRule =
  (server: Server): ServingRule<ListRequest> =>
  (state, request, context, { lostReply, staleList = 0, pagedList } = {}, restarts = 0) => {
    const { from, client = from, prefix, id, cursor } = request;
    const reply = replierTo(server, context, { from: client, tag: "List", id });
    if (lostReply !== undefined) return { state, sends: [reply("Failed", { prefix })] };

    const source = snapshotBefore(state, staleList);
    if (source === null) return null;
    const rest = snapshotWhere(source, (key) => hasPrefix(key, prefix) && isBeyond(key, cursor));
    if (pagedList === undefined)
      return { state, sends: [reply("Listed", { prefix, ...withPage(request, rest) })] };

    const key = [...rest.values.keys()].toSorted(compareKeys)[Math.ceil(pagedList / 2) - 1];
    if (key === undefined) return null;
    const end = { key, isListed: pagedList % 2 === 0 };
    const page = snapshotWhere(rest, (entry) => !isBeyond(entry, end));
    const payload = definedFields({ prefix, id, client, cursor: end, ...withPage(request, page) });
    return { state, sends: [{ to: [server.name], tag: NEXT_PAGE, payload, restarts }] };
  };

export const listingRules = (server: Server) => ({
  List: inOrder(server, listRule(server)),
  [NEXT_PAGE]: listRule(server),
});
