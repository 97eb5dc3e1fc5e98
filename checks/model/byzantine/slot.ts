/**
 * Message *slots*, by which a traitor's lies are counted in synchronous rounds. The fields of a
 * message that are marked `position`, such as a relay path, identify its slot. The other fields are
 * its contents. Messages in the same slot are alternative versions of one message.
 */
import { PositionId, type Schema as S } from "../../../models/language/protocol.ts";
import { annotationOf, isSchema } from "../../../models/language/schema-tree.ts";
import type { Fields } from "../../base/values.ts";
import { codecOf } from "../schema/codec.ts";
import { shapeOfFields } from "../schema/read.ts";
import type { Shape } from "../schema/shape.ts";

export interface Slot {
  /**
   * Returns a key made of the fields that the model marks as `position`, such as a relay path.
   * These fields say which message this is, rather than what it claims. To count lies, a traitor's
   * message is compared with the honest message of the same type, sender, round and key.
   */
  readonly of: (payload: object) => string;
  /**
   * The schema of the fields that hold what a message claims, such as "attack". It omits the fields
   * marked `position`, such as a relay path, which only say which message this is.
   */
  readonly contents: Shape;
}

export const slotOf = (fields: Fields, parameters: object, ids: readonly string[]): Slot => {
  const marked = Object.keys(fields).filter((name) => isPosition(fields[name]));
  const pick = (names: readonly string[], record: object): object =>
    Object.fromEntries(Object.entries(record).filter(([name]) => names.includes(name)));
  const shape = (names: readonly string[]): Shape =>
    shapeOfFields(pick(names, fields) as S.Struct.Fields, parameters);

  const position = codecOf(shape(marked), ids);
  const unmarked = Object.keys(fields).filter((name) => !marked.includes(name));
  return {
    of: (payload) => position.encode(pick(marked, payload)).join(),
    contents: shape(unmarked),
  };
};

const isPosition = (field: unknown): boolean =>
  isSchema(field) && annotationOf(field, PositionId) === true;
