/**
 * ZAB without I/O: ZooKeeper's atomic broadcast, which delivers the same transactions in the same
 * order on all servers.
 *
 * The host calls `lead` when this server wins an election, and `resign` when a follower times out
 * on its leader or a leader loses its majority. Channels must be FIFO. When a connection breaks,
 * the follower's host calls `resign` and the leader's host calls `disconnect`. The whole history is
 * kept in memory.
 */
import { Follower } from "./follower.ts";
import { Leadership } from "./leadership.ts";
import { Ledger } from "./ledger.ts";
import type { Content, DiskRecord, Effects, Message, Transaction } from "./values.ts";

export class Zab {
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #ledger = new Ledger();
  /** The server's current role; null while it is looking for a leader. */
  #role: Leadership | Follower | null = null;

  /** @param servers all voting servers, including this one */
  constructor(self: number, servers: readonly number[]) {
    [this.#self, this.#servers] = [self, servers];
  }

  /** Recovers a server from its disk records. It will deliver its whole history again. */
  static recover(self: number, servers: readonly number[], records: Iterable<DiskRecord>): Zab {
    const server = new Zab(self, servers);
    for (const record of records) server.#ledger.restore(record);
    return server;
  }

  get ledger(): Pick<Ledger, "acceptedEpoch" | "currentEpoch" | "history" | "delivered"> {
    return this.#ledger;
  }

  get leadership(): Leadership | null {
    return this.#role instanceof Leadership ? this.#role : null;
  }

  get following(): Follower | null {
    return this.#role instanceof Follower ? this.#role : null;
  }

  /** Becomes the prospective leader. Does nothing if the server is already leading or following. */
  lead(): Effects {
    if (this.#role !== null) return this.#effects([]);
    this.#role = new Leadership(this.#self, this.#servers, this.#ledger);
    const to = this.#servers.filter((site) => site !== this.#self);
    return this.#effects([{ to, kind: "leading" }]);
  }

  /** Stops leading or following, and returns to looking for a leader. */
  resign(): Effects {
    this.#role = null;
    return this.#effects([]);
  }

  /** Removes a follower whose connection broke, until it reconnects. */
  disconnect(follower: number): Effects {
    this.leadership?.disconnect(follower);
    return this.#effects([]);
  }

  /** Broadcasts a transaction. Ignored unless this is a leader that has synchronized a majority. */
  propose(data: Transaction["data"]): Effects {
    return this.#effects(this.leadership?.propose(data) ?? []);
  }

  /**
   * @throws Error if a committed transaction is missing from the log, which means lost disk data
   */
  receive(from: number, message: Content): Effects {
    return this.#effects(this.#handle(from, message));
  }

  #handle(from: number, message: Content): readonly Message[] {
    switch (message.kind) {
      case "leading":
        return this.#role === null ? this.#follow(from) : [];
      case "follower-info":
        return this.leadership?.connect(from, message.acceptedEpoch) ?? [];
      case "epoch-accepted":
        if (this.leadership?.isBehind(message) === true) this.#role = null;
        return this.leadership?.agree(from, message) ?? [];
      case "ack":
        return this.leadership?.acknowledge(from, message.zxid) ?? [];
      case "leader-info":
      case "difference":
      case "new-leader":
      case "up-to-date":
      case "proposal":
      case "commit":
        return this.following?.leader === from ? this.following.learn(message) : [];
    }
  }

  #follow(leader: number): readonly Message[] {
    this.#role = new Follower(leader, this.#ledger);
    const { acceptedEpoch } = this.#ledger;
    return [{ to: [leader], kind: "follower-info", acceptedEpoch }];
  }

  #effects(messages: readonly Message[]): Effects {
    const [records, delivered] = [this.#ledger.takeRecords(), this.#ledger.takeDelivered()];
    return { records, messages, delivered };
  }
}
