/** Expands a rule's sends into envelopes (message, sender, receiver), in sending order. */
import type { Model, Outcome } from "../../models/language/protocol.ts";
import { InvalidModel, type DefectLocation } from "../base/errors.ts";
import { withSchemaErrors } from "./apply.ts";
import type { Instance } from "./instance.ts";
import { receiverAdvice, tagAdvice } from "./remedies.ts";

/** Interns an envelope (message, sender, receiver) and returns its id. @throws OutsideSchema */
export type InternEnvelope = (
  sender: number,
  receiver: number,
  tag: number,
  payload: unknown,
) => number;

/**
 * Interns the messages that a step sends, and returns an id for each message and receiver. In a
 * model with traitors, a message to a role that has no handler for it is dropped: such a message
 * replies to a request that only a traitor would send.
 * @throws InvalidModel for any other message without a handler, or a payload outside its schema.
 */
export const envelopesOf = (
  { model, nodes, indexOf, traitors }: Instance,
  intern: InternEnvelope,
  sender: number,
  { sends }: Outcome<object>,
  place: DefectLocation,
): readonly number[] => {
  const envelopes: number[] = [];
  sends.forEach(({ to, tag, payload }, at) => {
    for (const id of to) {
      const receiver = indexOf.get(id);
      const tagIndex = receiver === undefined ? undefined : nodes[receiver]!.tagNumber.get(tag);
      if (
        receiver !== undefined &&
        tagIndex === undefined &&
        traitors > 0 &&
        isDeclared(model, tag)
      )
        continue;
      if (receiver === undefined || tagIndex === undefined) {
        const role = nodes[receiver ?? -1]?.role;
        const advice =
          role === undefined
            ? receiverAdvice(place, tag, String(id))
            : tagAdvice(
                place,
                tag,
                role,
                Object.keys(model.vocabulary.roles[role]?.receives ?? {}),
              );
        const location = { ...place, field: `sends[${at}]` };
        throw new InvalidModel(
          `it sends ${tag} to ${String(id)}, who does not receive it`,
          location,
          { advice },
        );
      }

      envelopes.push(
        withSchemaErrors(
          `sends[${at}]`,
          place,
          () => intern(sender, receiver, tagIndex, payload),
          tag,
        ),
      );
    }
  });
  return envelopes;
};

/**
 * Whether any role declares that it receives messages with this tag. If not, the tag is misspelt.
 */
const isDeclared = ({ vocabulary }: Model, tag: string): boolean =>
  Object.values(vocabulary.roles).some(({ receives = {} }) => Object.hasOwn(receives, tag));
