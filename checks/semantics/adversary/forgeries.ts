/** Enumerates the messages that traitors can forge for a node, from the message schemas. */
import { catchError, InvalidModel } from "../../base/errors.ts";
import type { Instance, MessageType, Node } from "../../model/instance.ts";
import { domainOf, HOW_TO_BOUND, NotFinite } from "../../model/schema/domain.ts";

/** A message that a traitor can forge. */
export interface Forgery {
  readonly tag: number;
  readonly payload: object;
  /**
   * Identifies which of the protocol's messages is forged, regardless of what it claims. For
   * example, "b relays attack" and "b relays retreat" have the same slot. It consists of the
   * message's type and the fields that the model declares as `position`.
   */
  readonly slot: string;
}

const FORGERIES = new WeakMap<Instance, Map<string, readonly Forgery[]>>();

/**
 * Lists every message that the node's role can receive, sorted by canonical bytes.
 * @param tag restricts the list to one message type.
 * @throws InvalidModel for a field whose domain is infinite or too large.
 */
export const forgeriesFor = (instance: Instance, node: Node, tag?: number): readonly Forgery[] => {
  const cache = FORGERIES.getOrInsertComputed(instance, () => new Map());
  return cache.getOrInsertComputed(`${node.role} ${tag}`, () =>
    forgeriesIn(node, ({ shape }) => domainOf(shape, instance.setting.everyone), tag),
  );
};

/**
 * Lists the messages that a node can receive, with the payloads that `payloadsOf` enumerates.
 * @throws InvalidModel if a payload domain is infinite.
 */
export const forgeriesIn = (
  { receives }: Node,
  payloadsOf: (message: MessageType) => readonly unknown[],
  onlyTag?: number,
): readonly Forgery[] =>
  receives.flatMap((message, tag) =>
    onlyTag !== undefined && onlyTag !== tag
      ? []
      : (enumeratePayloads(message, payloadsOf) as readonly object[]).map((payload) => ({
          tag,
          payload,
          slot: `${tag} ${message.slot.of(payload)}`,
        })),
  );

/**
 * Returns the maximum number of messages that a traitor can choose from for one receiver; null if
 * that depends on the signatures it has collected.
 */
export const largestMenu = (instance: Instance): number | null =>
  instance.signatures.isEmpty
    ? Math.max(0, ...instance.nodes.map((node) => forgeriesFor(instance, node).length))
    : null;

const CANNOT_LIST = "cannot enumerate a traitor's messages";

/** Whether an error of `enumeratePayloads` is about a domain that is finite, but too large. */
export const isAboutLargeDomain = ({ message }: { readonly message: string }): boolean =>
  message.includes(CANNOT_LIST) && message.includes(" has more than ");

/**
 * Enumerates the payloads of a message type.
 * @throws InvalidModel naming the message, if its domain is infinite.
 */
export const enumeratePayloads = <T>(
  message: MessageType,
  enumerate: (message: MessageType) => T,
): T => {
  const payloads = catchError(NotFinite, () => enumerate(message));
  if (!(payloads instanceof NotFinite)) return payloads;
  const place = { rule: message.name, field: payloads.path };
  throw new InvalidModel(`${CANNOT_LIST}: ${payloads.message}; ${HOW_TO_BOUND}`, place);
};
