/**
 * Marks the message types that make up the calls of a store: the requests, and their replies. The
 * faults of the network treat them specially (`semantics/network/store-calls.ts`).
 */
import type { Bug, Model } from "../../../models/language/protocol.ts";
import {
  BREAK_WATCH,
  type DeclaredStore,
  replyTag,
  storesOf,
  WATCH_REPLIES,
} from "../../../models/language/store-names.ts";
import { lateTagsOf, replyFields } from "../../../models/language/store-schemas.ts";
import type { Budgets } from "../faults/budgets.ts";
import { NOTICES } from "./network-kinds.ts";
import type { CallLoss, MessageType } from "./node.ts";

interface Rules {
  readonly model: Model;
  readonly bug: Bug | null;
}

const hasOwnRule = ({ model, bug }: Rules, role: string, tag: string): boolean => {
  const rule = bug?.rules?.[role]?.[tag] ?? model.rules[role]?.[tag];
  return rule !== undefined && !("isGenerated" in rule);
};

/** Whether any role has a rule for the failure of a call. */
export const handlesFailures = (rules: Rules): boolean =>
  storesOf(rules.model.vocabulary).some((store) =>
    Object.keys(rules.model.rules).some((role) =>
      hasOwnRule(rules, role, replyTag(store, "Failed")),
    ),
  );

const requestTagsOf = ({ vocabulary }: Model, store: DeclaredStore): readonly string[] => {
  const unanswered = new Set([
    ...lateTagsOf(store),
    ...(store.isNamed ? ["Unwatch", BREAK_WATCH] : []),
  ]);
  return Object.keys(vocabulary.roles[store.name]!.receives!).filter((tag) => !unanswered.has(tag));
};

const replyTagsOf = (store: DeclaredStore): readonly string[] => {
  const ofWatches = new Set(WATCH_REPLIES.map((reply) => replyTag(store, reply)));
  return Object.keys(replyFields(store)).filter((tag) => !ofWatches.has(tag));
};

/**
 * Lists the faults after which a role receives `Failed`. A role without a rule for `Failed` must
 * use its own timeouts. If a role handles connection events, such as `Disconnected`, those events
 * report a broken connection instead.
 */
const reportedLossesOf = (
  sources: Rules & { readonly budgets: Budgets },
  store: DeclaredStore,
  role: string,
): readonly CallLoss[] => {
  const { model, budgets } = sources;
  if (!hasOwnRule(sources, role, replyTag(store, "Failed"))) return [];

  const seesConnections = NOTICES.some((notice) => hasOwnRule(sources, role, notice));
  const targets = {
    drop: [...requestTagsOf(model, store), ...replyTagsOf(store)],
    disconnect: seesConnections ? [] : [role, store.name],
  };
  return (["drop", "disconnect"] as const).filter((fault) =>
    targets[fault].some((name) => budgets.ofFault(fault, name) >= 0),
  );
};

/** Adds `call` to the message types of a role that are requests to a store, or its replies. */
export const withStoreCalls = (
  sources: Rules & { readonly budgets: Budgets },
  role: string,
  messages: readonly MessageType[],
): readonly MessageType[] =>
  storesOf(sources.model.vocabulary).reduce((types, store) => {
    const isRequest = role === store.name;
    const tags = isRequest ? requestTagsOf(sources.model, store) : replyTagsOf(store);
    const reportedLosses = reportedLossesOf(sources, store, role);
    return types.map((type) => {
      if (!tags.includes(type.tag)) return type;
      const marked = { ...type, call: { store, isRequest, reportedLosses } };
      if (reportedLosses.length === 0) return marked;
      // `Failed` stands for a timeout, so its delay is unbounded. Any other reply is never
      // obsolete, even if the client would ignore it, since losing the reply causes `Failed`.
      const isFailure = type.tag === replyTag(store, "Failed");
      return isFailure ? { ...marked, delay: Infinity } : { ...marked, obsolete: null };
    });
  }, messages);
