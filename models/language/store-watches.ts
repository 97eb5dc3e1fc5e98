/**
 * The watches of a store. The store sends each event as it commits the change, on an ordered
 * channel, so events are in order but arbitrarily late.
 */
import { expectThat } from "./arguments.ts";
import { add, empty, equal, remove } from "./collections.ts";
import type { Context } from "./protocol-types.ts";
import { hasPrefix } from "./store-keys.ts";
import { BREAK_WATCH, DEFAULT_HISTORY, type Reply, replyTag, SURPLUS } from "./store-names.ts";
import { inOrder } from "./store-order.ts";
import {
  definedFields,
  expectRule,
  hasRule,
  replierTo,
  type Request,
  type Served,
  type Server,
  type ServingRule,
  standingFor,
  type StoreContext,
  type StoreSend,
} from "./store-replies.ts";
import {
  type Commit,
  isCompacting,
  lastOf,
  type StoreState,
  type Watch,
  type Watcher,
} from "./store-state.ts";

/** How many commits the store keeps for watches. Without a watcher or revisions it needs none. */
export const historyOf = (server: Server): number => {
  const isWatched = Object.values(server.handled).flat().includes(replyTag(server, "Changed"));
  return isWatched && server.compare !== "value" ? (server.history ?? DEFAULT_HISTORY) : 0;
};

const tell = (server: Server, context: Context, watch: Watch, reply: Reply, fields = {}) => {
  const { client, prefix, id, "~restarts": restarts } = watch;
  const replyWith = replierTo(server, context, { from: client, tag: "Watch", id });
  return { ...replyWith(reply, { prefix, ...fields }), restarts };
};

/** The event by which a watch learns of a commit; none if that has changed only other keys. */
export const eventsOf = (
  server: Server,
  context: Context,
  watch: Watch,
  { changes: all, revision }: Commit,
): readonly StoreSend[] => {
  const changes = all
    .filter(({ key }) => hasPrefix(key, watch.prefix))
    .map(({ key, value }) => definedFields({ key, value }));
  return changes.length === 0
    ? []
    : [tell(server, context, watch, "Changed", { changes, revision })];
};

const isOf = (watch: Watcher, { client, prefix }: Watcher): boolean =>
  watch.client === client && equal(watch.prefix, prefix);

/** Sets the watches. An empty set is left out, so that it equals a store never watched. */
const withWatches = (state: StoreState, watches: readonly Watch[]): StoreState => {
  const { watches: _, ...unwatched } = state;
  return watches.length === 0 ? unwatched : { ...state, watches: new Set(watches) };
};

const watchesOf = ({ watches = empty }: StoreState): readonly Watch[] => [...watches];

/** The commits after a revision; null if the store no longer has all of them. */
const commitsAfter = (server: Server, state: StoreState, after: number | undefined) => {
  if (after === undefined) return [];
  expectThat(
    after <= state.revision!,
    `a watch of ${server.name} starts after a revision that it has not reached: pass the revision of one of its listings or events, unchanged`,
  );
  const kept = lastOf(state["~log"], historyOf(server)).filter(
    ({ revision }) => revision !== undefined,
  );
  const oldest = kept[0]?.previous ?? state.revision!;
  return after < oldest ? null : kept.filter(({ revision }) => revision! > after);
};

/** The last commits of a prefix, which a lagging member has yet to apply; null if too few. */
const lastCommits = (
  { "~log": log = [], revision }: StoreState,
  prefix: unknown,
  count: number,
) => {
  const commits = log
    .map((commit, at) => ({
      ...commit,
      ...(revision !== undefined && { revision: log[at + 1]?.previous ?? revision }),
    }))
    .filter(({ changes }) => changes.some(({ key }) => hasPrefix(key, prefix)));
  return commits.length < count ? null : lastOf(commits, count);
};

/** Leaves only the last `kept` commits for watches. A lagging member still has the others. */
const compacted = (state: StoreState, context: StoreContext, kept: number): StoreState => {
  const log = lastOf(state["~log"], Math.max(kept, context.listStaleness, context.watchStaleness));
  const forgotten = log
    .slice(0, Math.max(0, log.length - kept))
    .map(({ previous, changes }) => ({ previous: previous!, changes }));
  return { ...state, "~log": [...forgotten, ...lastOf(log, kept)] };
};

/** Lets a compaction remove a write's change before watches get it, which breaks them. */
export const withCompaction = <R>(server: Server, rule: ServingRule<R>) =>
  standingFor<typeof rule>(rule, (before, request, context, fault, restarts) => {
    const served = rule(before, request, context, fault, restarts);
    if (served === null || fault?.compaction === undefined) return served;

    const { state, sends } = served;
    const replies = sends.filter(({ tag }) => tag !== replyTag(server, "Changed"));
    if (replies.length === sends.length) return null;
    const isBroken = (watch: Watch): boolean =>
      eventsOf(server, context, watch, state["~log"]!.at(-1)!).length > 0;
    const others = watchesOf(state).filter((watch) => !isBroken(watch));
    const breaks = watchesOf(state)
      .filter(isBroken)
      .map((watch) => tell(server, context, watch, "WatchBroken"));
    return {
      state: compacted(withWatches(state, others), context, 0),
      sends: [...replies, ...breaks],
    };
  });

const withBreakable = (server: Server, served: Served, watcher: Watcher): Served => {
  const { "~breakable": breakable = empty } = served.state;
  if ([...breakable].some((watch) => isOf(watch, watcher))) return served;
  return {
    state: { ...served.state, "~breakable": add(breakable, watcher) },
    sends: [...served.sends, { to: [server.name], tag: BREAK_WATCH, payload: watcher }],
  };
};

type WatchRequest = Request & { readonly prefix?: unknown; readonly after?: number };

const watchRule =
  (server: Server): ServingRule<WatchRequest> =>
  (state, { from: client, prefix, id, after }, context, { lostReply } = {}, restarts = 0) => {
    expectRule(server, context, { from: client, tag: "Watch" }, "Changed");
    const watcher = definedFields({ client, prefix });
    const watch: Watch = definedFields({ ...watcher, id, "~restarts": restarts });
    if (lostReply !== undefined) return { state, sends: [tell(server, context, watch, "Failed")] };

    // A request from before its client's restart must not replace a watch from after it.
    const own = watchesOf(state).filter((other) => other.client === client);
    if (own.some((other) => other["~restarts"] > restarts)) return { state, sends: [] };
    const others = watchesOf(state).filter(
      (other) =>
        other.client !== client || (other["~restarts"] === restarts && !isOf(other, watcher)),
    );

    const missed = commitsAfter(server, state, after);
    if (missed === null) {
      const sends = [tell(server, context, watch, "WatchBroken")];
      return { state: withWatches(state, others), sends };
    }

    const isAwaited = hasRule(server, context, client, "Watching");
    const sends = [
      ...(isAwaited ? [tell(server, context, watch, "Watching")] : []),
      ...missed.flatMap((commit) => eventsOf(server, context, watch, commit)),
    ];
    const served = { state: withWatches(state, [...others, watch]), sends };
    return context.mayBreakWatches ? withBreakable(server, served, watcher) : served;
  };

/** Adds to the start of a watch its duplicate, a compaction before it, and a member that lags. */
const withFaultsOfStart = (server: Server, rule: ServingRule<WatchRequest>) =>
  standingFor<typeof rule>(rule, (state, request, context, fault = {}, restarts = 0) => {
    const { from: client, prefix, after } = request;
    const { compaction, staleRead, staleList: behind = staleRead } = fault;
    const start = (from: StoreState) => rule(from, request, context, fault, restarts)!;
    if (restarts === SURPLUS) return Object.keys(fault).length === 0 ? { state, sends: [] } : null;

    if (compaction !== undefined) {
      // Only a watch can notice a compaction, so it is enough to compact just before one that does.
      const isNoticed = compaction < (commitsAfter(server, state, after)?.length ?? 0);
      return isNoticed ? start(compacted(state, context, compaction)) : null;
    }

    const served = start(state);
    if (behind === undefined) return served;
    const watch = watchesOf(served.state).find((other) => isOf(other, { client, prefix }));
    const missed = after === undefined ? lastCommits(state, prefix, behind) : null;
    if (missed === null || watch?.["~restarts"] !== restarts) return null;
    const events = missed.flatMap((commit) => eventsOf(server, context, watch, commit));
    return { ...served, sends: [...served.sends, ...events] };
  });

const unwatchRule: ServingRule<WatchRequest> = (state, { from, prefix }, _, __, restarts = 0) => {
  const isEnded = (watch: Watch): boolean =>
    isOf(watch, { client: from, prefix }) && watch["~restarts"] <= restarts;
  const others = watchesOf(state).filter((watch) => !isEnded(watch));
  return { state: withWatches(state, others), sends: [] };
};

/**
 * Compacts the history up to and including the next commit. An expiry is no request, so it cannot
 * have the fault of `withCompaction`: the break before it has that fault instead.
 */
const compactingNext = (state: StoreState, context: StoreContext): StoreState => {
  if (isCompacting(state)) return state;
  const log = compacted(state, context, 0)["~log"]!;
  return { ...state, "~log": [...log, { previous: state.revision!, changes: [] }] };
};

const breakRule =
  (server: Server): ServingRule<Watcher> =>
  (state, { client, prefix }, context, { brokenWatch } = {}) => {
    const watcher = definedFields({ client, prefix });
    const watch = watchesOf(state).find((other) => isOf(other, watcher));
    if (brokenWatch === undefined || watch === undefined) return null;

    const others = watchesOf(state).filter((other) => other !== watch);
    const breakable = remove(state["~breakable"] ?? empty, watcher);
    return {
      state: { ...withWatches(state, others), "~breakable": breakable },
      sends: [tell(server, context, watch, "WatchBroken")],
    };
  };

/** Lets a watch break just before a key expires, with a compaction that removes the expiry's event. */
const withCompactedExpiry = (rule: ServingRule<Watcher>) =>
  standingFor<typeof rule>(rule, (state, watcher, context, fault) => {
    if (fault?.compaction === undefined) return rule(state, watcher, context, fault);
    const mayExpire = [...(state.expiring ?? [])].some((key) => hasPrefix(key, watcher.prefix));
    return mayExpire ? rule(compactingNext(state, context), watcher, context, fault) : null;
  });

export const watchRules = (server: Server) => ({
  Watch: inOrder(server, withFaultsOfStart(server, watchRule(server))),
  Unwatch: inOrder(server, unwatchRule),
  [BREAK_WATCH]: withCompactedExpiry(breakRule(server)),
});
