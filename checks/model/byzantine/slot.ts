/**
 * Message slots in synchronous rounds. Fields marked `position` identify the slot (a relay path,
 * for example); the others are its contents. A later message in the same slot replaces the earlier.
 */
import { Schema as S } from "@effect/schema";
import { PositionId } from "../../../models/language/protocol.ts";
import type { Fields } from "../../base/values.ts";
import { codecOf } from "../schema/codec.ts";
import { shapeOfFields } from "../schema/read.ts";
import type { Shape } from "../schema/shape.ts";

export interface Slot {
  /**
   * The key formed from a message's identifying (`position`) fields. Messages with the same type,
   * sender, round and key replace each other.
   */
  readonly of: (payload: object) => string;
  /**
   * The schema of a message's contents: all fields except those that identify the message (marked
   * `position`).
   */
  readonly contents: Shape;
}

export const slotOf = (fields: Fields, parameters: object, ids: readonly string[]): Slot => {
  const marked = Object.keys(fields).filter((name) => isPosition(fields[name]));
  const only = (names: readonly string[], of: object): object =>
    Object.fromEntries(Object.entries(of).filter(([name]) => names.includes(name)));
  const shape = (names: readonly string[]): Shape =>
    shapeOfFields(only(names, fields) as S.Struct.Fields, parameters);
  const position = codecOf(shape(marked), ids);
  const unmarked = Object.keys(fields).filter((name) => !marked.includes(name));
  return {
    of: (payload) => position.encode(only(marked, payload)).join(),
    contents: shape(unmarked),
  };
};

const isPosition = (field: unknown): boolean =>
  S.isSchema(field) && field.ast.annotations[PositionId] === true;
