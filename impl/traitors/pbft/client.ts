/**
 * A PBFT client without I/O: sends each request to all replicas, and accepts a result after f + 1
 * matching replies.
 */
import { NOTHING, type Step, send } from "../../step.ts";
import { type Group, sitesOf } from "./group.ts";
import { isAfter, isSame, type Message, type Reply, type Request } from "./messages.ts";
import { type Keys, requestStatement } from "./signing.ts";

export class Client {
  readonly #self: number;
  readonly #group: Group;
  readonly #keys: Keys;
  readonly #incarnation: number;
  /** The first result from each replica, kept until f + 1 of them match. */
  readonly #results = new Map<number, string>();
  #request: Request | null = null;
  #result: string | null = null;

  /** @param incarnation must increase with each restart, since the request counter is lost */
  constructor(self: number, group: Group, keys: Keys, incarnation: number) {
    this.#self = self;
    this.#group = group;
    this.#keys = keys;
    this.#incarnation = incarnation;
  }

  /** The result of the client's last request; null while it is pending. */
  get result(): string | null {
    return this.#result;
  }

  get results(): ReadonlyMap<number, string> {
    return this.#results;
  }

  /**
   * Sends a request to all replicas. If the previous one is pending, it may still be executed.
   *
   * @param last a true reply to this client, whose timestamp the request must exceed. It can be
   * later than the client's own after the loss of a disk.
   */
  invoke(operation: string, last?: Reply): Step<Message> {
    const own = this.#request ?? { incarnation: this.#incarnation, number: 0 };
    const { incarnation, number } = isAfter(own, last) ? own : last!;
    const unsigned = { client: this.#self, incarnation, number: number + 1, operation };
    this.#request = { ...unsigned, signature: this.#keys.sign(requestStatement(unsigned)) };

    this.#result = null;
    this.#results.clear();
    return this.resend();
  }

  /** Sends the last request again. A replica that has executed it repeats its reply. */
  resend(): Step<Message> {
    const request = this.#request;
    return request === null
      ? NOTHING
      : send({ to: sitesOf(this.#group), kind: "request", request });
  }

  receive(from: number, { result, ...timestamp }: Reply): void {
    const isAwaited =
      this.#request !== null && isSame(timestamp, this.#request) && this.#result === null;
    if (!isAwaited || from >= this.#group.replicas || this.#results.has(from)) return;

    this.#results.set(from, result);
    const matching = [...this.#results.values()].filter((candidate) => candidate === result).length;
    // Up to f matching replies may all be lies. Among f + 1, one is from a correct replica.
    if (matching <= this.#group.faulty) return;

    this.#result = result;
    this.#results.clear();
  }
}
