/** The replicated state of PBFT: the service's state and the last reply to each client. */
import type { Batch, Message, Reply } from "./messages.ts";
import { digestOf } from "./signing.ts";

/** The replicated service. It must be deterministic. */
export interface Service {
  /** Executes an operation and returns the result for the client. */
  readonly execute: (operation: string, slot: number) => string;
  readonly snapshot: () => string;
  readonly restore: (snapshot: string) => void;
}

type CachedReply = readonly [client: number, number: number, result: string];

export class State {
  readonly #service: Service;
  /** The last reply to each client. */
  readonly #replies = new Map<number, Reply>();
  #slot = 0;

  constructor(service: Service) {
    this.#service = service;
  }

  /** The last PBFT sequence number that was executed. */
  get slot(): number {
    return this.#slot;
  }

  get digest(): string {
    return digestOf(this.snapshot());
  }

  /** Returns the cached reply to a client's last executed request. */
  replyTo(client: number): Reply | undefined {
    return this.#replies.get(client);
  }

  /** Executes the next sequence number's batch of requests, skipping those already executed. */
  execute(batch: Batch): readonly Message[] {
    this.#slot++;
    return batch.flatMap(({ client, number, operation }): readonly Message[] => {
      if (number <= (this.#replies.get(client)?.number ?? 0)) return [];
      const result = this.#service.execute(operation, this.#slot);
      const reply: Reply = { kind: "reply", number, result };
      this.#replies.set(client, reply);
      return [{ ...reply, to: [client] }];
    });
  }

  snapshot(): string {
    const replies = Array.from(this.#replies, ([client, { number, result }]): CachedReply => [
      client,
      number,
      result,
    ]);
    return JSON.stringify([this.#slot, replies, this.#service.snapshot()]);
  }

  /** Restores another replica's snapshot. Returns false if it does not match the digest. */
  restore(snapshot: string, digest: string): boolean {
    if (digestOf(snapshot) !== digest) return false;
    const [slot, replies, service]: [number, readonly CachedReply[], string] = JSON.parse(snapshot);
    this.#slot = slot;
    this.#replies.clear();
    for (const [client, number, result] of replies)
      this.#replies.set(client, { kind: "reply", number, result });
    this.#service.restore(service);
    return true;
  }
}
