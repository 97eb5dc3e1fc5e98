/**
 * Encodes and decodes the messages of PostgreSQL's wire protocol, version 3. A message is a type
 * character, a 32-bit length and a body. The driver refers to these types:
 *
 *     from the client               from the server
 *     Q  Query (simple protocol)    1  ParseComplete      Z  ReadyForQuery
 *     P  Parse                      2  BindComplete       E  ErrorResponse
 *     B  Bind                       3  CloseComplete      N  NoticeResponse
 *     D  Describe                   T  RowDescription     A  NotificationResponse
 *     E  Execute                    n  NoData             R  Authentication
 *     C  Close                      D  DataRow            S  ParameterStatus
 *     H  Flush                      C  CommandComplete    K  BackendKeyData
 *     S  Sync                       s  PortalSuspended    G  CopyInResponse
 *     X  Terminate                  d  CopyData           I  EmptyQueryResponse
 *     p  PasswordMessage            v  NegotiateProtocolVersion
 *     d, c, f  CopyData, CopyDone, CopyFail
 */

export interface PgMessage {
  /** The type character, such as `Q` for Query. Empty for a startup message, which has no type. */
  readonly type: string;
  readonly body: Buffer;
}

type Part = string | Buffer;

/** Encodes a big-endian integer of `size` bytes, in Node's buffer pool to save an allocation. */
const integer = (value: number, size: number): Buffer => {
  const bytes = Buffer.allocUnsafe(size);
  for (let at = 0; at < size; at++) bytes[at] = value >> (8 * (size - 1 - at));
  return bytes;
};

export const int32 = (value: number): Buffer => integer(value, 4);
const EMPTY_LIST = integer(0, 2);

const sizeOf = (part: Part): number =>
  typeof part === "string" ? Buffer.byteLength(part) + 1 : part.length;

/** Builds a message from its fields. Each string gets a terminating zero byte. */
export const pgMessage = (type: string, ...parts: readonly Part[]): PgMessage => {
  const body = Buffer.allocUnsafe(parts.reduce((sum, part) => sum + sizeOf(part), 0));
  let at = 0;
  for (const part of parts)
    at += typeof part === "string" ? body.write(`${part}\0`, at) : part.copy(body, at);
  return { type, body };
};

export const encodeMessages = (messages: readonly PgMessage[]): Buffer => {
  const size = messages.reduce((sum, { type, body }) => sum + type.length + 4 + body.length, 0);
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  for (const { type, body } of messages) {
    if (type !== "") bytes[at++] = type.charCodeAt(0);
    at = bytes.writeInt32BE(body.length + 4, at);
    at += body.copy(bytes, at);
  }
  return bytes;
};

const NO_BYTES: Buffer = Buffer.alloc(0);

/** Splits a stream into messages. */
export class MessageStream {
  #bytes = NO_BYTES;
  #at = 0;

  add(bytes: Buffer): void {
    const isEmpty = this.#at === this.#bytes.length;
    this.#bytes = isEmpty ? bytes : Buffer.concat([this.#bytes.subarray(this.#at), bytes]);
    this.#at = 0;
  }

  /** Takes the next message from the stream. Returns null until all its bytes have arrived. */
  next(): PgMessage | null {
    const bytes = this.#bytes;
    if (this.#at === bytes.length) return null;

    // A startup message has no type. It begins with the high byte of its length, which is 0.
    const type = bytes[this.#at] === 0 ? "" : String.fromCharCode(bytes[this.#at]!);
    const start = this.#at + type.length;
    if (bytes.length < start + 4) return null;
    const end = start + Math.max(4, bytes.readUInt32BE(start));
    if (bytes.length < end) return null;

    this.#at = end;
    return { type, body: bytes.subarray(start + 4, end) };
  }
}

/** Reads the fields of a message in order. */
export class MessageFields {
  readonly #body: Buffer;
  #at = 0;

  constructor({ body }: PgMessage) {
    this.#body = body;
  }

  bytes(length = this.#body.length - this.#at): Buffer {
    const start = this.#advance(length);
    return this.#body.subarray(start, start + length);
  }

  text(): string {
    const start = this.#at;
    const end = this.#body.indexOf(0, this.#at);
    this.#at = end + 1;
    return this.#body.toString("utf8", start, end);
  }

  int32(): number {
    return this.#body.readInt32BE(this.#advance(4));
  }

  /** Reads a 16-bit count, and then calls `item` to read each of that many items. */
  list<T>(item: () => T): T[] {
    const items: T[] = [];
    const count = this.#body.readUInt16BE(this.#advance(2));
    while (items.length < count) items.push(item());
    return items;
  }

  /** Reads the column values of a DataRow, or the parameters of a Bind. SQL's NULL is null. */
  values(): (Buffer | null)[] {
    return this.list(() => {
      const length = this.int32();
      return length < 0 ? null : this.bytes(length);
    });
  }

  /** Moves past a field of the given length, and returns the offset at which the field starts. */
  #advance(length: number): number {
    const start = this.#at;
    this.#at += length;
    return start;
  }
}

/**
 * The codes by which a connection's first message requests a login, a cancellation or encryption.
 */
export const OPENING = { startup: 196_608, cancel: 80_877_102, ssl: 80_877_103, gss: 80_877_104 };

export const FLUSH = pgMessage("H");
export const SYNC = pgMessage("S");

export const startupMessage = (parameters: Readonly<Record<string, string>>): PgMessage =>
  pgMessage("", int32(OPENING.startup), ...Object.entries(parameters).flat(), "");

export const startupParameters = (fields: MessageFields): Record<string, string> => {
  const entries: [string, string][] = [];
  for (let name = fields.text(); name !== ""; name = fields.text())
    entries.push([name, fields.text()]);
  return Object.fromEntries(entries);
};

/** Reads a Bind message: the names of its portal and its statement, and the parameters' values. */
export const bindFields = (fields: MessageFields) => {
  const portal = fields.text();
  const name = fields.text();
  // Skip the format codes of the parameters.
  fields.list(() => fields.bytes(2));
  return { portal, name, values: fields.values() };
};

/** Returns a Bind in which `replace` has replaced each parameter that is not null. */
export const withBoundValues = async (
  bind: PgMessage,
  replace: (value: Buffer, index: number) => Promise<Buffer>,
): Promise<PgMessage> => {
  const fields = new MessageFields(bind);
  const { values } = bindFields(fields);
  const tail = fields.bytes();
  const replacedBytes = values.reduce((sum, value) => sum + 4 + (value?.length ?? 0), tail.length);

  const parts = [bind.body.subarray(0, -replacedBytes)];
  for (const [index, given] of values.entries()) {
    const value = given && (await replace(given, index));
    parts.push(int32(value?.length ?? -1), value ?? NO_BYTES);
  }
  return pgMessage("B", Buffer.concat(parts), tail);
};

/** Returns the Bind and Execute that run a prepared statement, in a portal of the same name. */
export const executeMessages = (
  name: string,
  parameters: readonly (string | null)[] = [],
): [bind: PgMessage, execute: PgMessage] => {
  const values = parameters.flatMap((value) =>
    value === null ? [int32(-1)] : [int32(Buffer.byteLength(value)), Buffer.from(value)],
  );
  const count = integer(parameters.length, 2);
  const bind = pgMessage("B", name, name, EMPTY_LIST, count, ...values, EMPTY_LIST);
  return [bind, pgMessage("E", name, int32(0))];
};

export const prepareMessage = (name: string, sql: string): PgMessage =>
  pgMessage("P", name, sql, EMPTY_LIST);

/**
 * Returns the messages that run the driver's SQL in a client's session. They use a named statement
 * and portal, since a simple query would destroy the client's unnamed prepared statement.
 */
export const driverSqlMessages = (sql: string): PgMessage[] => [
  pgMessage("C", "Pstrategos"),
  pgMessage("C", "Sstrategos"),
  prepareMessage("strategos", sql),
  ...executeMessages("strategos"),
];

/** The fields of an error or a notice, by their letters: `C` is the code, and `M` the message. */
export const noticeFields = ({ body }: PgMessage): Partial<Record<string, string>> =>
  Object.fromEntries(
    body
      .toString()
      .split("\0")
      .map((field) => [field.slice(0, 1), field.slice(1)]),
  );

export const errorMessage = (code: string, text: string, severity = "ERROR"): PgMessage =>
  pgMessage("E", `S${severity}`, `V${severity}`, `C${code}`, `M${text}`, "");

export const isErrorMessage = ({ type }: PgMessage): boolean => type === "E";

export const rowsIn = (messages: readonly PgMessage[]): (string | null)[][] =>
  messages
    .filter(({ type }) => type === "D")
    .map((row) => new MessageFields(row).values().map((value) => value?.toString() ?? null));
