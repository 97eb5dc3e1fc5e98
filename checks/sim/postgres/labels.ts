/**
 * Describes PostgreSQL's messages for a trace: requests as SQL with parameters, and replies as rows
 * with their count. Also selects the part of a reply that the check for determinism compares.
 */
import { isUtf8 } from "node:buffer";
import { counted, truncated } from "../../base/text.ts";
import { CONTINUATION_LABELS, HANDSHAKE_LABELS } from "../../results/session-labels.ts";
import { bufferOf } from "../servers/client.ts";
import {
  bindFields,
  MessageFields,
  MessageStream,
  noticeFields,
  OPENING,
  type PgMessage,
} from "./wire.ts";

const MAX = { sql: 160, value: 40, rows: 100 };
const MAX_IN_FULL = { sql: 10_000, value: 1_000, rows: 10_000 };

/** Shortens SQL to one line. A long statement loses its middle, which is mostly column names. */
export const sqlLabel = (sql: string, max = MAX): string => {
  const line = sql.trim().replaceAll(/\s+/g, " ");
  const half = max.sql / 2;
  if (line.length <= max.sql) return line;

  // The extra character shows whether a cut falls within a word, whose remainder is then dropped.
  const head = line.slice(0, half + 1).replace(/\b\w{1,30}$|.$/, "");
  const tail = line.slice(-half - 1).replace(/^\w{1,30}\b|^./, "");
  return `${head.trimEnd()} … ${tail.trimStart()}`;
};

const valueLabel = (bytes: Buffer | null, max = MAX): string => {
  if (bytes === null) return "NULL";
  const text = bytes.toString();
  if (!isUtf8(bytes) || /[^\P{Cc}\s]/u.test(text))
    return truncated(`\\x${bytes.toString("hex", 0, max.value)}`, max.value);
  return /^-?[\d.]+$/.test(text) ? text : `'${truncated(text, max.value)}'`;
};

const OPENING_LABELS = new Map([
  [OPENING.ssl, HANDSHAKE_LABELS.tls],
  [OPENING.gss, "request GSS"],
  [OPENING.cancel, "cancel a statement"],
]);

const MESSAGE_LABELS: Partial<Record<string, string>> = {
  X: HANDSHAKE_LABELS.logOut,
  E: CONTINUATION_LABELS.execute,
  S: CONTINUATION_LABELS.sync,
  H: CONTINUATION_LABELS.flush,
  d: "rows for COPY",
  c: "end of COPY",
  f: "cancel COPY",
  C: "close",
  D: CONTINUATION_LABELS.describe,
};

/**
 * Returns a function that describes each write of one client for a trace. It must get all writes in
 * order, since it remembers prepared statements and incomplete messages.
 */
export const requestDescriber = (inFull = false): ((bytes: Uint8Array) => string) => {
  const max = inFull ? MAX_IN_FULL : MAX;
  const stream = new MessageStream();
  const statements = new Map<string, string>();

  return (bytes) => {
    stream.add(bufferOf(bytes));
    const executed: string[] = [];
    let fallbackLabel: string | undefined;

    for (let message = stream.next(); message !== null; message = stream.next()) {
      const fields = new MessageFields(message);
      if (message.type === "Q") executed.push(sqlLabel(fields.text(), max));
      else if (message.type === "")
        fallbackLabel = OPENING_LABELS.get(fields.int32()) ?? HANDSHAKE_LABELS.logIn;
      else if (message.type === "P") {
        const name = fields.text();
        const sql = sqlLabel(fields.text(), max);
        statements.set(name, sql);
        fallbackLabel = `prepare ${sql}`;
      } else if (message.type === "B") {
        const { name, values } = bindFields(fields);
        const list = truncated(values.map((value) => valueLabel(value, max)).join(", "), max.rows);
        executed.push(`${statements.get(name) ?? name}${list === "" ? "" : ` [${list}]`}`);
      } else fallbackLabel ??= MESSAGE_LABELS[message.type];
    }

    return executed.join("; ") || (fallbackLabel ?? counted(bytes.length, "byte"));
  };
};

/** Reads the column names of a RowDescription, and skips the 18 bytes that describe each column. */
const columnsIn = (fields: MessageFields): string[] =>
  fields.list(() => {
    const name = fields.text();
    fields.bytes(18);
    return name;
  });

/** Describes a reply for a trace, as in `2 rows: id=1, id=2`, `UPDATE 1` or `error 40001: …`. */
export const replyLabel = (messages: readonly PgMessage[]): string => {
  const parts: string[] = [];
  let columns: string[] = [];
  let rows: string[] = [];
  let count: number = 0;

  for (const message of messages) {
    const { type } = message;
    const fields = new MessageFields(message);
    if (type === "T") columns = columnsIn(fields);
    else if (type === "D" && count++ < MAX.rows) {
      const columnLabel = (value: Buffer | null, at: number): string =>
        `${columns[at] === undefined ? "" : `${columns[at]}=`}${valueLabel(value)}`;
      rows.push(fields.values().map(columnLabel).join(" "));
    } else if (type === "C" || type === "s") {
      const tag = type === "s" ? "SELECT" : fields.text().replace("INSERT 0", "INSERT");
      const isQuery = /^(?:SELECT|SHOW)/.test(tag) && columns.length + count > 0;
      // A command tag without a row count, such as `COMMIT`, would look like the client's request
      // in a trace, so "done" is appended.
      const done = /\d$/.test(tag) ? tag : `${tag} done`;
      const head = isQuery || tag === "SELECT 0" ? counted(count, "row") : done;
      parts.push(count === 0 ? head : `${head}: ${truncated(rows.join(", "), MAX.rows)}`);
      columns = [];
      rows = [];
      count = 0;
    } else if (type === "E") {
      const { C: code, M: text } = noticeFields(message);
      parts.push(`error ${code}: ${text}`);
    } else if (type === "A") {
      fields.int32();
      parts.push(`NOTIFY ${fields.text()}, '${truncated(fields.text(), MAX.rows)}'`);
    } else if (type === "G") parts.push("ready for COPY");
  }

  return (
    parts.join("; ") || (messages.at(-1)?.type === "Z" ? CONTINUATION_LABELS.ready : "prepared")
  );
};

/**
 * Returns the bytes of a reply that must be equal whenever a schedule is repeated: rows, command
 * tags, notifications and error codes. The OIDs of columns and the pids of senders are left out.
 */
export const stablePart = (messages: readonly PgMessage[]): Buffer =>
  Buffer.concat(
    messages.flatMap((message) => {
      const { type, body } = message;
      if (type === "E") return Buffer.from(noticeFields(message)["C"] ?? "");
      if (type === "A") return body.subarray(4);
      return "DCd".includes(type) ? body : [];
    }),
  );
