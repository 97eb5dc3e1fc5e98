/** The messages that can be forged for a node, derived from their schemas. */
import { InvalidModel } from "../../base/errors.ts";
import type { Instance, Message, Node } from "../../model/instance.ts";
import { domainOf, HOW_TO_BOUND, NotFinite } from "../../model/schema/domain.ts";

/** A message that can be forged. */
export interface Forgery {
  readonly tag: number;
  readonly payload: object;
  /** The key of its slot. Messages of one slot replace each other. */
  readonly slot: string;
}

const FORGERIES = new WeakMap<Instance, Map<string, readonly Forgery[]>>();

/**
 * Lists every message that the node's role receives, in the order of canonical bytes.
 * @param tag of the messages; omitted for all.
 * @throws InvalidModel for a field whose domain is infinite or too large.
 */
export const forgeriesFor = (instance: Instance, node: Node, tag?: number): readonly Forgery[] => {
  const known = FORGERIES.get(instance) ?? new Map<string, readonly Forgery[]>();
  FORGERIES.set(instance, known);
  const name = `${node.role} ${tag}`;
  const forgeries =
    known.get(name) ??
    forgeriesIn(node, ({ shape }) => domainOf(shape, instance.setting.everyone), tag);
  known.set(name, forgeries);
  return forgeries;
};

/**
 * The messages that a node receives, with these payloads.
 * @throws InvalidModel if there is no end of them.
 */
export const forgeriesIn = (
  { receives }: Node,
  payloadsOf: (message: Message) => readonly unknown[],
  only?: number,
): readonly Forgery[] =>
  receives.flatMap((message, tag) =>
    only !== undefined && only !== tag
      ? []
      : (finite(message, payloadsOf) as readonly object[]).map((payload) => ({
          tag,
          payload,
          slot: `${tag} ${message.slot.of(payload)}`,
        })),
  );

/**
 * The size of the largest menu: how many messages a traitor can choose from for one reader. Null
 * where that depends on the signatures that it has read.
 */
export const largestMenu = (instance: Instance): number | null =>
  instance.signatures.isEmpty
    ? Math.max(0, ...instance.nodes.map((node) => forgeriesFor(instance, node).length))
    : null;

/** Enumerates payloads. @throws InvalidModel that names the message, if they are infinite. */
export const finite = <T>(message: Message, enumerate: (message: Message) => T): T => {
  try {
    return enumerate(message);
  } catch (error) {
    if (!(error instanceof NotFinite)) throw error;
    throw new InvalidModel(
      `a traitor cannot choose what to say: ${error.message}; ${HOW_TO_BOUND}`,
      {
        rule: message.name,
        field: error.path,
      },
    );
  }
};
