/**
 * The reads and writes of a node's callers. A PBFT client has one request at a time, so all that
 * arrive in the meantime become the next one.
 */
import { randomUUID } from "node:crypto";
import { done, type Event, refused, unknown } from "../../core.ts";
import type { Client } from "./client.ts";
import type { Message, Reply } from "./messages.ts";
import { ECHO, pack, unpack } from "./operations.ts";

/** The maximum length of a command or query, and roughly that of the operation that packs them. */
const LENGTH_MAX = 1_000_000;
/** What a pending call costs besides its text, in characters. */
const CALL_COST = 200;

export const OPERATION_LENGTH_MAX = LENGTH_MAX + CALL_COST;

interface Call {
  readonly id: number;
  readonly item: string;
  readonly deadline: number;
}

interface CallersSetup {
  /** The ticks after which a call expires, and after which its request is sent again. */
  readonly timeout: number;
  readonly resendAfter: number;
  /** The characters of pending calls above which more are refused. */
  readonly pendingMax: number;
  readonly answer: (event: Event<string>) => void;
}

export class Callers {
  readonly #client: Client;
  readonly #setup: CallersSetup;
  /**
   * A value that the replicas echo in every reply. A node that has lost its disk repeats its
   * timestamps, and would otherwise take the reply to an old request for that to a new one.
   */
  readonly #nonce = randomUUID();
  /** The pending calls, oldest first. */
  readonly #calls = new Set<Call>();
  /** The calls in the client's request, and the tick at which it was last sent. */
  #sent: readonly Call[] = [];
  #sentAt = 0;
  #cost = 0;
  #tick = 0;

  constructor(client: Client, setup: CallersSetup) {
    this.#client = client;
    this.#setup = setup;
  }

  get pending(): number {
    return this.#calls.size;
  }

  /** @param kind `READ` or `WRITE` */
  add(id: number, kind: string, text: string): void {
    const { timeout, pendingMax, answer } = this.#setup;
    if (text.length > LENGTH_MAX) return answer(refused(id, "too-large"));
    if (this.#cost >= pendingMax) return answer(refused(id, "busy"));

    const call = { id, item: kind + text, deadline: this.#tick + timeout };
    this.#calls.add(call);
    this.#cost += costOf(call);
  }

  /**
   * Counts a reply, and completes the executed calls once the client has a result. The others stay
   * for the next request: the reply was full, or another request has had the timestamp.
   */
  receive(from: number, reply: Reply): void {
    this.#client.receive(from, reply);
    if (this.#client.result === null || this.#sent.length === 0) return;

    const [nonce, ...rest] = unpack(this.#client.result);
    const results = nonce === this.#nonce ? rest : [];
    for (const [at, call] of this.#sent.slice(0, results.length).entries())
      this.#close(call, done(call.id, results[at]!));
    this.#sent = [];
  }

  tick(): void {
    this.#tick++;
    const lastSent = this.#sent.at(-1);
    for (const call of this.#calls) {
      if (call.deadline > this.#tick) break;
      const isSent = lastSent !== undefined && this.#calls.has(lastSent);
      this.#close(call, isSent ? unknown(call.id, "timeout") : refused(call.id, "busy"));
    }

    if (lastSent !== undefined && !this.#calls.has(lastSent)) this.#sent = [];
  }

  /**
   * Returns the request to send at the end of a turn, if any.
   *
   * @param last the last reply that this node's replica has for the client
   */
  flush(last: Reply | undefined): readonly Message[] {
    const isRepeated = this.#sent.length > 0;
    if (isRepeated ? this.#tick < this.#sentAt + this.#setup.resendAfter : this.pending === 0)
      return [];

    this.#sentAt = this.#tick;
    if (isRepeated) return this.#client.resend().messages;

    this.#sent = this.#oldest();
    const items = [ECHO + this.#nonce, ...this.#sent.map(({ item }) => item)];
    return this.#client.invoke(pack(items), last).messages;
  }

  #oldest(): readonly Call[] {
    const calls: Call[] = [];
    let room = LENGTH_MAX;
    for (const call of this.#calls) {
      room -= costOf(call);
      if (room < 0 && calls.length > 0) break;
      calls.push(call);
    }
    return calls;
  }

  #close(call: Call, event: Event<string>): void {
    if (!this.#calls.delete(call)) return;
    this.#cost -= costOf(call);
    this.#setup.answer(event);
  }
}

const costOf = ({ item }: Call): number => item.length + CALL_COST;
