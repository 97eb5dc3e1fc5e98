/**
 * ZAB without I/O: ZooKeeper's atomic broadcast, which delivers the same transactions in the same
 * order on all servers.
 *
 * Its owner calls `lead` or `follow` after an election, and `resign` when a follower loses its
 * leader or a leader its majority. Channels must be FIFO. When a connection breaks, the follower
 * must `resign` and the leader must `disconnect` it. `take` returns what the calls have caused.
 */
import { heldLengthOf } from "../log-options.ts";
import type { Read } from "../reads.ts";
import { Follower } from "./follower.ts";
import { Leadership } from "./leadership.ts";
import { Ledger } from "./ledger.ts";
import type { ZabOptions } from "./options.ts";
import type { Content, DiskRecord, Effects, Message, Transaction } from "./values.ts";

export class Zab {
  readonly ledger: Ledger;
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #options: ZabOptions;
  readonly #outbox: Message[] = [];
  #role: Leadership | Follower | null = null;
  #attempts = 0;
  #proposals = 0;

  /** @param servers all voting servers, including this one */
  constructor(
    self: number,
    servers: readonly number[],
    records: Iterable<DiskRecord>,
    options: ZabOptions,
  ) {
    this.#self = self;
    this.#servers = servers;
    this.#options = options;
    this.ledger = new Ledger(records);
  }

  /** Null while the server is looking for a leader. */
  get role(): Leadership | Follower | null {
    return this.#role;
  }

  get leadership(): Leadership | null {
    return this.#role instanceof Leadership ? this.#role : null;
  }

  get following(): Follower | null {
    return this.#role instanceof Follower ? this.#role : null;
  }

  /** The leader, once this server is in the broadcast phase and so may serve clients. */
  get leader(): number | null {
    return this.#role?.stage === "broadcast" ? (this.following?.leader ?? this.#self) : null;
  }

  /** Becomes the prospective leader. Does nothing if the server is already leading or following. */
  lead(): void {
    if (this.#role !== null) return;
    this.#role = new Leadership(this.#self, this.#servers, this.ledger, this.#options);
    this.#outbox.push({ to: this.#servers.filter((site) => site !== this.#self), kind: "leading" });
  }

  /** Connects to a leader, in place of any role so far. */
  follow(leader: number): void {
    const attempt = ++this.#attempts;
    const { acceptedEpoch } = this.ledger;
    this.#role = new Follower(leader, attempt, this.ledger);
    this.#outbox.push({ to: [leader], kind: "follower-info", acceptedEpoch, attempt });
  }

  /** Stops leading or following, and returns to looking for a leader. */
  resign(): void {
    this.#role = null;
  }

  /** Removes a follower whose connection broke, until it reconnects. */
  disconnect(follower: number): void {
    this.leadership?.disconnect(follower);
  }

  /**
   * Broadcasts a transaction, if this server is the `leader`. Nothing waits for the leader's own
   * fsync, which runs in parallel with those of its followers.
   */
  propose(data: Transaction["data"]): Effects {
    this.leadership?.propose(data);
    const { records, ...others } = this.take();
    return { ...others, later: records, mark: ++this.#proposals };
  }

  /** Takes the `mark` of a proposal that is now on disk. */
  synced(mark: number): void {
    this.leadership?.synced(this.ledger.history.length - (this.#proposals - mark));
  }

  /** Asks the `leader` for a read index. */
  read(read: Pick<Read, "incarnation" | "id">): void {
    const { following } = this;
    if (following === null) this.leadership?.read({ site: this.#self, ...read });
    else this.#outbox.push({ to: [following.leader], kind: "read-request", ...read });
  }

  /** Replaces the delivered transactions up to `index` with a snapshot, but for a tail. */
  compact(index: number, chunks: readonly string[]): void {
    const { history } = this.ledger;
    const { tailLength } = this.#options;
    const held = Math.max(heldLengthOf(chunks, this.#options), tailLength);
    const needed = this.leadership?.retain(history.startOfTail(index, held));
    const base = Math.min(history.startOfTail(index, tailLength), needed ?? index);
    this.ledger.compact(index, chunks, base);
  }

  /** @throws Error if the leader's history contradicts this server's, which means lost disk data */
  receive(from: number, message: Exclude<Content, { kind: "read-index" }>): void {
    switch (message.kind) {
      case "leading":
        if (this.#role === null) this.follow(from);
        return;
      case "epoch-accepted":
        if (this.leadership?.isBehind(message) === true) this.resign();
        return this.leadership?.receive(from, message);
      case "follower-info":
      case "snapshot-ack":
      case "difference-ack":
      case "ack":
      case "pong":
      case "read-request":
        return this.leadership?.receive(from, message);
      case "leader-info":
      case "snapshot":
      case "difference":
      case "new-leader":
      case "up-to-date":
      case "proposal":
      case "commit":
      case "ping": {
        const response = this.following?.leader === from ? this.following.learn(message) : null;
        if (response !== null) this.#outbox.push({ to: [from], ...response });
      }
    }
  }

  /** Returns the records, messages and events since the last call. */
  take(): Required<Pick<Effects, "records" | "messages" | "events">> {
    const messages = this.#outbox.splice(0).concat(this.leadership?.takeMessages() ?? []);
    return { ...this.ledger.take(), messages };
  }
}
