/** The core of Multi-Paxos: gives a `Server` its inputs, sets its timers, and answers requests. */
import { match } from "ts-pattern";
import {
  after,
  type Boot,
  type Command,
  done,
  type Event,
  type Input,
  type Output,
  refused,
} from "../../core.ts";
import { ElectionTimers, LeaseClock } from "../lease.ts";
import type { Read } from "../reads.ts";
import {
  COMMAND_LENGTH_MAX,
  type LogCore,
  type LogRequest,
  type LogView,
} from "../replicated-log.ts";
import type { Leadership } from "./leadership.ts";
import type { Options } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { Requests } from "./requests.ts";
import { Server } from "./server.ts";
import type { Message, MultiPaxosTypes } from "./values.ts";

export class MultiPaxos implements LogCore<MultiPaxosTypes> {
  readonly server: Server;
  readonly #boot: Omit<Boot, "records">;
  readonly #options: Options;
  readonly #outbox: Outbox;
  readonly #requests: Requests;
  readonly #timers: ElectionTimers;
  readonly #clock: LeaseClock;
  /** Who the pending requests rely on: this server's leadership, or another leader. */
  #reliedOn: Leadership | number | null = null;

  /** @throws Error if the node is not among the peers, or the records are another node's */
  constructor(boot: Boot<MultiPaxosTypes>, options: Options) {
    const { self, peers, incarnation } = boot;
    if (!peers.includes(self))
      throw new RangeError(`node ${self} cannot join Multi-Paxos, whose members are fixed`);
    this.#boot = { self, peers, incarnation };
    this.#options = options;
    this.#outbox = new Outbox(peers.filter((site) => site !== self));
    this.server = new Server(boot, options, this.#outbox);
    this.#requests = new Requests(options, this.#outbox);
    this.#timers = new ElectionTimers(options.electionTimeout);
    this.#clock = new LeaseClock(options.electionTimeout, options);
  }

  get leader(): number | null {
    return this.server.leader;
  }

  /** Returns the first output, which restores the state machine. */
  start(): Output<MultiPaxosTypes> {
    this.#setHeartbeat(this.#options.heartbeat);
    return this.#finish();
  }

  view(): LogView {
    const { phase, leader, acceptor, log } = this.server;
    return {
      role: phase === "leading" ? "leader" : phase,
      leader,
      term: acceptor.promised,
      snapshot: log.snapshot.slot,
      commit: log.firstUnknown - 1,
      last: Math.max(acceptor.last, log.last),
      voters: this.#boot.peers,
    };
  }

  take(input: Input<MultiPaxosTypes>, now?: number): Output<MultiPaxosTypes> {
    match(input)
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message, now))
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "request" }, ({ id, request }) => this.#request(id, request, now))
      .with({ kind: "synced" }, ({ mark }) => this.server.synced(mark))
      .with({ kind: "timer" }, ({ name }) => this.#timeout(name))
      .with({ kind: "link" }, ({ peer, up }) => {
        if (up && this.#outbox.peers.includes(peer)) this.server.greet(peer);
      })
      .exhaustive();
    return this.#finish(now);
  }

  #receive(from: number, message: Message, now?: number): void {
    if (!this.#outbox.peers.includes(from)) return;
    if (message.kind === "read-request") this.#readFor({ ...message, site: from }, now);
    else if (message.kind !== "read-index") this.server.receive(from, message);
    else if (message.incarnation === this.#boot.incarnation) this.#requests.confirm(message);
  }

  #timeout(name: string): void {
    if (name === "election") this.server.leaderTimeout();
    if (name === "lease") {
      this.server.leaseTimeout();
      this.#outbox.add({ timers: this.#timers.expire() });
    }
    if (name === "heartbeat") {
      this.server.heartbeat();
      this.#requests.tick();
      this.#setHeartbeat(this.#options.heartbeat);
    }
  }

  #request(id: number, request: LogRequest, now?: number): void {
    const refusal = match(request)
      .with({ kind: "propose" }, ({ command }) => this.#propose(id, command))
      .with({ kind: "read" }, () => this.#read(id, now))
      .with({ kind: "compact" }, ({ index, chunks }) => this.#compact(id, index, chunks))
      .with({ kind: "change-members" }, { kind: "transfer-leadership" }, () => "unsupported")
      .exhaustive();
    if (refusal !== null) this.#emit(refused(id, refusal));
  }

  /** This and the other requests return the reason for a refusal, or null. */
  #propose(id: number, command: Command): string | null {
    if (this.server.leadership === null) return "not-leader";
    if (command.length > COMMAND_LENGTH_MAX) return "too-large";
    if (this.server.log.isApplied(command)) return "duplicate";
    if (this.#requests.isBusy) return "busy";
    this.#requests.enqueue(id, command);
    return null;
  }

  #read(id: number, now?: number): string | null {
    const { self, incarnation } = this.#boot;
    const { leader } = this;
    if (leader === null) return "no-leader";
    this.#requests.read(id);
    if (leader === self) this.#readFor({ site: self, incarnation, id }, now);
    else this.#outbox.send(leader, { kind: "read-request", incarnation, id });
    return null;
  }

  #compact(id: number, index: number, chunks: readonly string[]): string | null {
    const applied = this.server.log.firstUnknown - 1;
    if (index > applied) return "not-applied";
    this.server.compact(index, chunks);
    this.#emit(done(id, applied));
    return null;
  }

  #readFor(read: Omit<Read, "index">, now?: number): void {
    this.server.leadership?.read(read, this.server.log.last, this.#clock.freshFrom(now));
  }

  /** The commands of a turn share a slot, and its reads share a heartbeat round. */
  #flush(): void {
    const { leadership } = this.server;
    if (leadership === null) return;
    while (leadership.hasRoom && this.#requests.hasQueued) {
      const { next: slot } = leadership;
      this.server.propose({ slot, batch: this.#requests.takeBatch(slot) });
    }
    this.server.confirmReads();
  }

  /** Turns what the input has changed into events and timers. */
  #finish(now?: number): Output<MultiPaxosTypes> {
    const { log, leadership, leader, acceptor } = this.server;
    this.#apply();
    for (const { site, incarnation, id, index } of leadership?.rounds.takeReads() ?? [])
      if (site === this.#boot.self) this.#requests.confirm({ id, index });
      else this.#outbox.send(site, { kind: "read-index", incarnation, id, index });
    this.#requests.serveReads(log.firstUnknown - 1);
    if ((leadership ?? leader) !== this.#reliedOn) {
      this.#reliedOn = leadership ?? leader;
      this.#requests.abandon();
      // Followers learn of a new leader from its first heartbeat.
      if (leadership !== null) this.#setHeartbeat(0);
    }
    if (leadership !== null) this.#clock.noteRound(acceptor.promised, leadership.rounds.sent, now);
    if (this.server.takeTimer()) this.#outbox.add({ timers: this.#timers.restart() });
    return this.#outbox.take();
  }

  #apply(): void {
    const installed = this.server.log.takeInstalled();
    if (installed !== null) this.#emit({ kind: "install", ...installed });
    for (const applied of this.server.log.takeApplied()) {
      const commands = applied.batch.filter((_, at) => applied.isNew[at]);
      this.#emit({ kind: "apply", index: applied.slot, commands });
      this.#requests.acknowledge(applied);
    }
  }

  #setHeartbeat(milliseconds: number): void {
    this.#outbox.add({ timers: [after("heartbeat", milliseconds)] });
  }

  #emit(event: Event<number>): void {
    this.#outbox.add({ events: [event] });
  }
}
