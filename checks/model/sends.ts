/**
 * Turns the sends of an outcome into envelopes: one for each receiver, in the order of the rule.
 */
import type { Outcome } from "../../models/language/protocol.ts";
import { InvalidModel, type FaultPlace } from "../base/errors.ts";
import { insideSchema } from "./inside-schema.ts";
import type { Instance } from "./instance.ts";

/** Returns the intern id of an envelope. @throws OutsideSchema */
export type InternEnvelope = (
  sender: number,
  receiver: number,
  tag: number,
  payload: unknown,
) => number;

/**
 * The intern ids of the envelopes. An answer to a traitor who does not receive it is left out: no
 * loyal node of that role would have asked.
 * @throws InvalidModel for a receiver that does not accept the tag, or a payload outside its
 * schema.
 */
export const envelopesOf = (
  { nodes, indexOf, traitors }: Instance,
  intern: InternEnvelope,
  sender: number,
  { sends }: Outcome<object>,
  place: FaultPlace,
): readonly number[] =>
  sends.flatMap(({ to, tag, payload }, at) =>
    to.flatMap((id) => {
      const receiver = indexOf.get(id);
      const number = receiver === undefined ? undefined : nodes[receiver]!.tagNumber.get(tag);
      if (receiver !== undefined && number === undefined && traitors > 0) return [];
      if (receiver === undefined || number === undefined)
        throw new InvalidModel(`it sends ${tag} to ${String(id)}, who does not receive it`, {
          ...place,
          field: `sends[${at}]`,
        });
      return insideSchema(`sends[${at}]`, place, () => intern(sender, receiver, number, payload));
    }),
  );
