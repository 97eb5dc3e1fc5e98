/** A ZAB server as a core: passes each input to ZAB or its election, and answers requests. */
import { match } from "ts-pattern";
import {
  type Boot,
  type Command,
  done,
  type Event,
  type Input,
  type Output,
  refused,
  unknown,
} from "../../core.ts";
import { formatZxid } from "../../elections/fast-leader-election/values.ts";
import { OutputBuilder } from "../../output-builder.ts";
import { foundersOf, type Founding, foundingOf } from "../../parts/founding.ts";
import { ConfirmedReads } from "../reads.ts";
import {
  COMMAND_LENGTH_MAX,
  type LogCore,
  type LogRequest,
  type LogView,
} from "../replicated-log.ts";
import { SortedQueue } from "../sorted-queue.ts";
import type { ZabOptions } from "./options.ts";
import { QuorumPeer } from "./quorum-peer.ts";
import { COUNTER_MAX, type ZabTypes, zxidOf } from "./values.ts";
import { Zab } from "./zab.ts";

const READS_MAX = 2 ** 16;

export class ZabServer implements LogCore<ZabTypes> {
  readonly zab: Zab;
  readonly #incarnation: number;
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #founding: Founding;
  readonly #options: ZabOptions;
  readonly #output = new OutputBuilder<ZabTypes>();
  /** Null if the election is external. */
  readonly #peer: QuorumPeer | null;
  /** The role in which the pending requests were made. They end with it. */
  #role: Zab["role"] = null;
  /** The ids of pending proposals by index, of all pending reads, and of those with an index. */
  readonly #proposals = new SortedQueue<readonly [id: number, index: number]>();
  readonly #reads = new Set<number>();
  #confirmed = new ConfirmedReads();
  /** The index of the snapshot in the last checkpoint. */
  #checkpoint: number;

  /** @throws Error if the records belong to another server or another ensemble */
  constructor(boot: Boot<ZabTypes>, options: ZabOptions) {
    const { self, peers, incarnation, records } = boot;
    const servers = foundersOf(peers);
    if (!servers.includes(self))
      throw new Error(`ZAB has fixed members: there is no server ${self} of ${servers.join(", ")}`);
    this.#self = self;
    this.#servers = servers;
    this.#incarnation = incarnation;
    this.#options = options;
    this.#founding = foundingOf(boot);
    if (records.length === 0) this.#output.add({ records: [this.#founding] });
    this.zab = new Zab(self, servers, records, options);
    this.#checkpoint = this.zab.ledger.snapshot.index;
    this.#peer =
      options.election === "external"
        ? null
        : new QuorumPeer(self, servers, this.zab, options, (effects) => {
            // A notification must not overtake what ZAB sent before it.
            this.#output.add(this.zab.take());
            this.#output.add(effects);
          });
  }

  get leader(): number | null {
    return this.zab.leader;
  }

  view(): LogView & { readonly zxid: string } {
    const { role, leader, leadership, ledger } = this.zab;
    const established = leadership === null ? "follower" : "leader";
    return {
      role: leader === null ? (role?.stage ?? "looking") : established,
      leader,
      term: ledger.currentEpoch,
      snapshot: ledger.snapshot.index,
      commit: ledger.delivered,
      last: ledger.history.length,
      zxid: formatZxid(ledger.history.last),
      voters: this.#servers,
    };
  }

  take(input: Input<ZabTypes>): Output<ZabTypes> {
    match(input)
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message))
      .with({ kind: "request" }, ({ id, request }) => this.#request(id, request))
      .with({ kind: "synced" }, ({ mark }) => this.zab.synced(mark))
      .with({ kind: "timer" }, ({ name }) => this.#fire(name))
      .with({ kind: "link" }, ({ peer, up }) => this.#link(peer, up))
      .exhaustive();
    this.#peer?.resume();
    this.#output.add(this.zab.take());
    this.#answer();
    const { ledger } = this.zab;
    if (ledger.snapshot.index !== this.#checkpoint) {
      this.#checkpoint = ledger.snapshot.index;
      const checkpoint = [this.#founding, ...ledger.checkpoint(this.#options.batchLengthMax)];
      this.#output.add({ checkpoint });
    }
    return this.#output.take();
  }

  #isPeer(site: number): boolean {
    return site !== this.#self && this.#servers.includes(site);
  }

  #receive(from: number, message: ZabTypes["message"]): void {
    if (!this.#isPeer(from)) return;
    if (message.kind === "notification") return this.#peer?.notify(from, message);
    if (this.#peer?.admits(from, message) === false) return;
    if (message.kind !== "read-index") return this.zab.receive(from, message);
    if (message.incarnation === this.#incarnation && this.#reads.has(message.id))
      this.#confirmed.add(message);
  }

  #fire(timer: string): void {
    if (this.#peer !== null) this.#peer.fire(timer);
    else if (timer === "lead") this.zab.lead();
    else if (timer === "resign") this.zab.resign();
  }

  /** A link that opens ends a session too: what was sent while it was down is lost. */
  #link(peer: number, up: boolean): void {
    if (!this.#isPeer(peer)) return;
    if (this.zab.following?.leader === peer) this.zab.resign();
    this.zab.disconnect(peer);
    this.#peer?.link(peer, up);
  }

  #flush(): void {
    for (const read of this.zab.leadership?.confirmReads() ?? []) this.#confirmed.add(read);
  }

  #request(id: number, request: LogRequest): void {
    const refusal = match(request)
      .with({ kind: "propose" }, ({ command }) => this.#propose(id, command))
      .with({ kind: "read" }, () => this.#read(id))
      .with({ kind: "compact" }, ({ index, chunks }) => this.#compact(id, index, chunks))
      .with({ kind: "change-members" }, { kind: "transfer-leadership" }, () => "unsupported")
      .exhaustive();
    if (refusal !== null) this.#output.add({ events: [refused(id, refusal)] });
  }

  /** Returns the reason for a refusal, as the other requests do. */
  #propose(id: number, command: Command): string | null {
    const { leadership, ledger } = this.zab;
    if (command.length > COMMAND_LENGTH_MAX) return "too-large";
    if (leadership?.stage !== "broadcast") return "not-leader";
    if (leadership.backlog >= this.#options.backlogLengthMax) return "busy";
    // The counter must not overflow into the epoch, so an election starts a new one (ZOOKEEPER-1277).
    if (ledger.history.last >= zxidOf(ledger.currentEpoch, COUNTER_MAX)) {
      this.zab.resign();
      return "not-leader";
    }
    this.#output.add(this.zab.propose(command));
    this.#proposals.add(ledger.history.length, [id, ledger.history.length]);
    return null;
  }

  #read(id: number): string | null {
    if (this.leader === null) return "no-leader";
    if (this.#reads.size >= READS_MAX) return "busy";
    this.#reads.add(id);
    this.zab.read({ incarnation: this.#incarnation, id });
    return null;
  }

  #compact(id: number, index: number, chunks: readonly string[]): string | null {
    const { delivered, snapshot } = this.zab.ledger;
    if (index > delivered) return "not-applied";
    if (index > snapshot.index) this.zab.compact(index, chunks);
    this.#output.add({ events: [done(id, delivered)] });
    return null;
  }

  #answer(): void {
    const { role, ledger } = this.zab;
    if (role !== this.#role) this.#abandon();
    this.#role = role;
    const events: Event<number>[] = [];
    for (const [id, index] of this.#proposals.takeUpTo(ledger.delivered))
      events.push(done(id, index));
    for (const id of this.#confirmed.takeReady(ledger.delivered))
      if (this.#reads.delete(id)) events.push(done(id, ledger.delivered));
    this.#output.add({ events });
  }

  /** The next leader may commit a pending proposal, or another one at its index. */
  #abandon(): void {
    const proposals = this.#proposals.takeUpTo(Infinity);
    this.#output.add({ events: proposals.map(([id]) => unknown(id, "leader-lost")) });
    this.#output.add({ events: [...this.#reads].map((id) => refused(id, "no-leader")) });
    this.#reads.clear();
    this.#confirmed = new ConfirmedReads();
  }
}
