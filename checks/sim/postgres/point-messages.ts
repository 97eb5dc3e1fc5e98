/** Hides preemption points (`preemption.ts`) from a client, by editing the protocol's messages. */
import { POINT_COLUMN, ROUTINE_INSERTIONS, ROW_POINT } from "./point-functions.ts";
import { int32, MessageFields, pgMessage, type PgMessage } from "./wire.ts";

const int16 = (value: number): Buffer => int32(value).subarray(2);

/** The bytes that follow a column's name in a RowDescription. */
const DESCRIPTION_BYTES = 18;
const POINT_TEXTS = [...ROUTINE_INSERTIONS, ` RETURNING ${ROW_POINT}`, `, ${ROW_POINT}`];

export const withoutPoints = (sql: string): string =>
  POINT_TEXTS.reduce((text, point) => text.replaceAll(point, ""), sql);

/** Adapts a Bind that gives a format for each result column to the column that a point adds. */
export const bindPointColumn = (bind: PgMessage): PgMessage => {
  const fields = new MessageFields(bind);
  // Skip the names of the portal and the statement, and the parameters with their formats.
  fields.text();
  fields.text();
  fields.list(() => fields.bytes(2));
  fields.values();

  const formats = fields.list(() => fields.bytes(2));
  if (formats.length <= 1) return bind;
  const head = bind.body.subarray(0, -2 * (formats.length + 1));
  return pgMessage("B", head, int16(formats.length + 1), ...formats, int16(0));
};

/** Returns what the server would have sent instead of a message if there were no points. */
export const hidePoints = (message: PgMessage): PgMessage | [] => {
  const { type, body } = message;
  if (!"TD".includes(type) || !body.includes("strategos")) return message;
  return type === "T" ? hideInDescription(message) : hideInRow(message);
};

const hideInDescription = (message: PgMessage): PgMessage => {
  const { body } = message;
  const name = `${POINT_COLUMN}\0`;
  const start = -name.length - DESCRIPTION_BYTES;
  if (body.subarray(start, -DESCRIPTION_BYTES).toString() !== name) return message;

  const columns = body.readUInt16BE() - 1;
  return columns === 0 ? pgMessage("n") : pgMessage("T", int16(columns), body.subarray(2, start));
};

const hideInRow = (message: PgMessage): PgMessage | [] => {
  const values = new MessageFields(message).values();
  if (values.at(-1)?.toString() === POINT_COLUMN) values.pop();
  if (values.length === 0) return [];

  const fields = values.flatMap((value) => {
    if (value === null) return int32(-1);
    // A value with a zero byte is binary, and may hold lengths that a removal would falsify.
    const shown = value.includes(0)
      ? value
      : Buffer.from(withoutPoints(value.toString("latin1")), "latin1");
    return [int32(shown.length), shown];
  });
  return pgMessage("D", int16(values.length), ...fields);
};
