/** Applies `time-resolver.ts` to the messages of one session, in that session's time zone. */
import type { ScratchDatabase } from "./database.ts";
import { RELATIVE_WORD, timeCandidatesInCopy } from "./relative-times.ts";
import { bindFields, MessageFields, pgMessage, type PgMessage } from "./wire.ts";

export class SessionTimes {
  readonly #database: ScratchDatabase;
  /** The Parse message of each prepared statement, by name. */
  readonly #parses = new Map<string, PgMessage>();
  #zone = "UTC";

  constructor(database: ScratchDatabase, greeting: readonly PgMessage[]) {
    this.#database = database;
    this.trackZone(greeting);
  }

  /** Reads the ParameterStatus messages by which the server reports a new time zone. */
  trackZone(answer: readonly PgMessage[]): void {
    for (const message of answer) {
      const fields = message.type === "S" ? new MessageFields(message) : null;
      if (fields?.text() === "TimeZone") this.#zone = fields.text();
    }
  }

  /**
   * @param now the start of the transaction, in simulated µs since 1970.
   * @param text how the verdict quotes the statement, if the messages execute one.
   */
  async resolve(messages: readonly PgMessage[], now: number, text?: string): Promise<PgMessage[]> {
    const rows = messages.flatMap(({ type, body }) => (type === "d" ? body.toString() : []));
    if (rows.length > 0)
      this.#database.nameTimes(timeCandidatesInCopy(rows.join("")), text ?? "COPY");

    const resolved: PgMessage[] = [];
    for (const message of messages) {
      const { type, body } = message;
      if (type === "P") this.#parses.set(new MessageFields(message).text(), message);
      const isSuspect = "PB".includes(type) && RELATIVE_WORD.test(body.toString("latin1"));
      resolved.push(isSuspect ? await this.#resolveMessage(message, now, text) : message);
    }
    return resolved;
  }

  async #resolveMessage(message: PgMessage, now: number, text?: string): Promise<PgMessage> {
    const isBind = message.type === "B";
    const parse = isBind ? this.#parses.get(bindFields(new MessageFields(message)).name) : message;
    if (parse === undefined) return message;

    const fields = new MessageFields(parse);
    const name = fields.text();
    const sql = fields.text();
    const onMissed = (value: string) => this.#database.nameTimes([value], text ?? sql);
    const context = { now, zone: this.#zone, onMissed };

    const { times } = this.#database;
    if (isBind) return times.resolveBind(message, parse, context);
    return pgMessage("P", name, await times.resolveSql(sql, context), fields.bytes());
  }
}
