/**
 * A PBFT client without I/O: sends each request to all replicas, and accepts a result after f + 1
 * matching replies. After a restart it needs a new client id, since its request counter is lost.
 */
import { type Addressed, NOTHING, type Step, send } from "../../step.ts";
import { type Group, type Reply, type Request, sitesOf } from "./messages.ts";
import { type Keys, requestStatement } from "./signing.ts";

type RequestMessage = Addressed & { readonly kind: "request"; readonly request: Request };

export class Client {
  readonly #self: number;
  readonly #group: Group;
  readonly #keys: Keys;
  /** The first result from each replica, kept until f + 1 of them match. */
  readonly #results = new Map<number, string>();
  #number = 0;
  #result: string | null = null;

  constructor(self: number, group: Group, keys: Keys) {
    [this.#self, this.#group, this.#keys] = [self, group, keys];
  }

  /** The result of the client's last request; null while it is pending. */
  get result(): string | null {
    return this.#result;
  }

  get results(): ReadonlyMap<number, string> {
    return this.#results;
  }

  /** Sends a request to all replicas. Does nothing while the previous request is pending. */
  invoke(operation: string): Step<RequestMessage> {
    if (this.#number > 0 && this.#result === null) return NOTHING;
    this.#number++;
    this.#result = null;
    const unsigned = { client: this.#self, number: this.#number, operation };
    const request = { ...unsigned, signature: this.#keys.sign(requestStatement(unsigned)) };
    return send({ to: sitesOf(this.#group), kind: "request", request });
  }

  receive(from: number, { number, result }: Reply): void {
    const isAwaited = number === this.#number && this.#result === null;
    if (!isAwaited || from >= this.#group.replicas || this.#results.has(from)) return;
    this.#results.set(from, result);
    const equal = [...this.#results.values()].filter((one) => one === result).length;
    if (equal <= this.#group.faulty) return;
    this.#result = result;
    this.#results.clear();
  }
}
