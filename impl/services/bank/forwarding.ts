/**
 * Forwards requests from a bank to the coordinator, which executes each at most once. It detects
 * repetitions in memory, so a request is addressed to one incarnation, and no other executes it.
 */
import { COORDINATOR } from "../../commit/presumed-abort/roles.ts";
import type { OutputBuilder } from "../../output-builder.ts";
import {
  type BankAnswer,
  type BankOptions,
  type BankRequest,
  type BankTypes,
  type Forward,
  type Id,
  isDue,
  type Respond,
  TICK,
} from "./values.ts";

interface Pending {
  readonly number: number;
  readonly request: BankRequest;
  readonly respond: Respond;
  addressee: number;
  age: number;
}

const NOBODY = 0;

const mayHaveEffect = ({ request, addressee }: Pending): boolean =>
  request.kind === "transfer" && addressee !== NOBODY;

/** The bank's side: repeats each request until it is answered. */
export class Forwarder {
  readonly #incarnation: number;
  readonly #options: BankOptions;
  readonly #output: OutputBuilder<BankTypes>;
  /** By number, in ascending order. */
  readonly #pending = new Map<number, Pending>();
  #numbers = 0;
  #addressee = NOBODY;

  constructor(incarnation: number, options: BankOptions, output: OutputBuilder<BankTypes>) {
    this.#incarnation = incarnation;
    this.#options = options;
    this.#output = output;
  }

  get pending(): number {
    return this.#pending.size;
  }

  request(request: BankRequest, respond: Respond): void {
    if (this.pending >= this.#options.pendingMax)
      return respond({ outcome: "refused", reason: "busy" });
    const number = ++this.#numbers;
    const pending = { number, request, respond, addressee: this.#addressee, age: 0 };
    this.#pending.set(number, pending);
    this.#send(pending);
  }

  /** The coordinator may be down. Until it responds, new requests can be refused definitely. */
  disconnect(): void {
    this.#addressee = NOBODY;
  }

  learn(incarnation: number): void {
    if (incarnation <= this.#addressee) return;
    this.#addressee = incarnation;
    for (const pending of this.#pending.values()) {
      if (pending.addressee >= incarnation) continue;
      if (mayHaveEffect(pending)) this.#giveUp(pending, "coordinator-restarted");
      else this.#send(Object.assign(pending, { addressee: incarnation }));
    }
  }

  answer([incarnation, number]: Id, answer: BankAnswer): void {
    if (incarnation !== this.#incarnation) return;
    this.#pending.get(number)?.respond(answer);
    this.#pending.delete(number);
  }

  tick(): void {
    for (const pending of this.#pending.values()) {
      const reason = pending.addressee === NOBODY ? "unavailable" : "timeout";
      if (++pending.age * TICK > 1.5 * this.#options.timeout) this.#giveUp(pending, reason);
      else if (isDue(pending.age)) this.#send(pending);
    }
  }

  #giveUp(pending: Pending, reason: string): void {
    const outcome = mayHaveEffect(pending) ? "unknown" : "refused";
    this.answer([this.#incarnation, pending.number], { outcome, reason });
  }

  #send({ number, addressee, request }: Pending): void {
    const [oldest = number] = this.#pending.keys();
    const id: Id = [this.#incarnation, number];
    this.#output.add({
      messages: [{ to: [COORDINATOR], kind: "forward", id, oldest, addressee, request }],
    });
  }
}

interface Sender {
  readonly incarnation: number;
  oldest: number;
  /** The requests from `oldest` on, with null for those that are being executed. */
  readonly answers: Map<number, BankAnswer | null>;
}

/** The coordinator's side: keeps each answer for as long as the bank may ask again. */
export class ForwardedRequests {
  readonly #incarnation: number;
  readonly #output: OutputBuilder<BankTypes>;
  readonly #senders = new Map<number, Sender>();

  constructor(incarnation: number, output: OutputBuilder<BankTypes>) {
    this.#incarnation = incarnation;
    this.#output = output;
  }

  /** Returns the function that answers the request, or null if it must not be executed. */
  admit(from: number, { id, oldest, addressee }: Forward): Respond | null {
    const to = [from];
    const incarnation = this.#incarnation;
    const number = id[1];
    if (addressee !== incarnation) {
      this.#output.add({ messages: [{ to, kind: "incarnation", incarnation }] });
      return null;
    }
    const sender = this.#senderOf(from, id[0], oldest);
    if (sender === null || number < sender.oldest) return null;
    const respond: Respond = (answer) => {
      sender.answers.set(number, answer);
      this.#output.add({ messages: [{ to, kind: "answer", id, answer }] });
    };
    const known = sender.answers.get(number);
    if (known === undefined) sender.answers.set(number, null);
    else if (known !== null) respond(known);
    return known === undefined ? respond : null;
  }

  /** Null if the bank has restarted since. */
  #senderOf(from: number, incarnation: number, oldest: number): Sender | null {
    let sender = this.#senders.get(from);
    if (sender === undefined || sender.incarnation < incarnation)
      this.#senders.set(from, (sender = { incarnation, oldest, answers: new Map() }));
    if (sender.incarnation > incarnation) return null;
    if (oldest <= sender.oldest) return sender;
    sender.oldest = oldest;
    for (const number of sender.answers.keys()) if (number < oldest) sender.answers.delete(number);
    return sender;
  }
}
