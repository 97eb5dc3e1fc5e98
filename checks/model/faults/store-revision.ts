/** Finds the scenarios whose state space was changed by a correction of the store's semantics. */
import { hasOnlyConditions, type KeyRequest } from "../../../models/language/store-server.ts";
import type { Instance, MessageType } from "../instance.ts";
import { holdsCountdown } from "../schema/countdowns.ts";
import { hasStoreFaults } from "./store.ts";

export const STORE_REVISION = 2;

/**
 * The version of the store's semantics, if the scenario uses a feature whose states have been
 * corrected since some release. Otherwise null: every release has counted the same states.
 */
export const storeRevisionOf = (instance: Instance): number | null => {
  // In the first releases, each fault of the short form `store` was a step of its own.
  const hadFaultSteps =
    instance.model.vocabulary.store !== undefined && hasStoreFaults(instance.budgets);
  return hadFaultSteps || mayDifferFromRevision1(instance) ? STORE_REVISION : null;
};

export const mayDifferFromRevision1 = (instance: Instance): boolean =>
  instance.nodes.some(({ receives }) => receives.some((type) => isRevised(instance, type)));

/**
 * Whether a message has other effects than in revision 1 of the store's semantics.
 * @param fields the message's fields. Without them, the answer is whether any message of the type
 * may have.
 */
export const isRevised = (
  instance: Instance,
  type: MessageType,
  fields?: KeyRequest & { readonly after?: number },
): boolean => {
  const { call, tag, duplicate, outcomes } = type;
  if (call === undefined) return false;

  const mayFail = instance.nodes.some(({ receives }) =>
    receives.some(
      (reply) => reply.call?.store.name === call.store.name && reply.call.reportedLosses.length > 0,
    ),
  );
  if ((duplicate >= 0 || mayFail) && !fields?.withoutReply) return true;
  if (outcomes.some(({ fault }) => fault.compaction !== undefined)) return true;

  const mayLag = outcomes.some(({ fault }) => (fault.staleRead ?? fault.staleList) !== undefined);
  if (mayLag && tag === "Watch" && fields?.after === undefined) return true;
  if (mayLag && tag === "Transact" && (fields === undefined || hasOnlyConditions(fields)))
    return true;
  return call.isRequest && holdsCountdown(type.shape) && comparesValues(type, fields);
};

const comparesValues = ({ call, tag }: MessageType, fields: KeyRequest | undefined): boolean => {
  if (tag === "Transact")
    return fields === undefined || (fields.if ?? []).some(({ value }) => value !== undefined);
  return call!.store.compare === "value" && (fields === undefined || "expected" in fields);
};
