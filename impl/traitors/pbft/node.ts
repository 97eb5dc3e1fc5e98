/** A node of a PBFT cluster: a replica, and the client that acts for the node's callers. */
import { match } from "ts-pattern";
import type { LogView, Timing } from "../../consensus/replicated-log.ts";
import {
  after,
  type Boot,
  type Core,
  type Event,
  type Input,
  type Output,
  refused,
} from "../../core.ts";
import { OutputBuilder } from "../../output-builder.ts";
import type { ServiceRequest, ServiceTypes, StateMachine } from "../../services/state-machine.ts";
import { type Step, send } from "../../step.ts";
import { Callers } from "./callers.ts";
import { Client } from "./client.ts";
import { type Group, primaryOf, sitesOf } from "./group.ts";
import type { Message, PbftMessage, PbftRecord } from "./messages.ts";
import { READ, serviceOf, WRITE } from "./operations.ts";
import { Replica } from "./replica.ts";
import { Server } from "./server.ts";
import type { Keys } from "./signing.ts";

export interface PbftTypes extends ServiceTypes {
  readonly message: PbftMessage;
  readonly record: PbftRecord;
}

export interface PbftView extends LogView {
  readonly applied: number;
  /** The numbers of pending calls, and of messages that are buffered because they came early. */
  readonly pending: number;
  readonly buffered: number;
}

interface NodeSetup extends Timing {
  readonly group: Group;
  readonly keys: Keys;
  readonly machine: () => StateMachine;
  readonly timeout: number;
  readonly pendingMax: number;
  /** The first record of the log. */
  readonly founded: PbftRecord;
}

export class PbftNode implements Core<PbftTypes> {
  readonly #self: number;
  readonly #setup: NodeSetup;
  readonly #replica: Replica;
  readonly #server: Server;
  readonly #callers: Callers;
  readonly #output = new OutputBuilder<PbftTypes>();

  constructor({ self, incarnation }: Boot<PbftTypes>, setup: NodeSetup) {
    const { group, keys, heartbeat, pendingMax } = setup;
    const ticksOf = (milliseconds: number) => Math.ceil(milliseconds / heartbeat);
    const timeout = ticksOf(setup.electionTimeout);

    this.#self = self;
    this.#setup = setup;
    this.#replica = new Replica(self, group, keys, serviceOf(setup.machine(), this.#deliver));
    this.#server = new Server(this.#replica, { self, group, keys, timeout, emit: this.#emit });
    this.#callers = new Callers(new Client(group.replicas + self, group, keys, incarnation), {
      timeout: ticksOf(setup.timeout),
      resendAfter: Math.ceil(timeout / 2),
      pendingMax,
      answer: this.#deliver,
    });
  }

  /** Restores the replica from its log, and returns the first output. */
  begin(records: readonly PbftRecord[]): Output<PbftTypes> {
    if (records.length === 0) this.#output.add({ records: [this.#setup.founded] });
    this.#replica.recover(records);
    this.#setTimer();
    return this.#output.take();
  }

  view(): PbftView {
    const { view, isChanging, state, checkpoints, accepted } = this.#replica;
    const leader = isChanging ? null : primaryOf(view, this.#setup.group);
    const commit = Math.max(state.slot, checkpoints.low);
    return {
      role: isChanging ? "view-change" : leader === this.#self ? "leader" : "follower",
      leader,
      term: view,
      snapshot: checkpoints.low,
      commit,
      last: Math.max(commit, ...accepted.map(({ slot }) => slot)),
      voters: sitesOf(this.#setup.group),
      applied: state.slot,
      pending: this.#callers.pending,
      buffered: this.#server.buffered,
    };
  }

  take(input: Input<PbftTypes>): Output<PbftTypes> {
    match(input)
      .with({ kind: "message" }, ({ from, message }) =>
        message.kind === "reply"
          ? this.#callers.receive(from, message)
          : this.#server.receive(from, message),
      )
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "request" }, ({ id, request }) => this.#accept(id, request))
      .with({ kind: "timer" }, () => this.#tick())
      .with({ kind: "link" }, ({ peer }) => this.#server.disconnect(peer))
      .with({ kind: "synced" }, () => {})
      .exhaustive();
    return this.#output.take();
  }

  #accept(id: number, request: ServiceRequest): void {
    match(request)
      .with({ kind: "write" }, ({ command }) => this.#callers.add(id, WRITE, command))
      .with({ kind: "read" }, ({ query }) => this.#callers.add(id, READ, query))
      .with({ kind: "change-members" }, { kind: "transfer-leadership" }, () =>
        this.#deliver(refused(id, "unsupported")),
      )
      .exhaustive();
  }

  #tick(): void {
    this.#callers.tick();
    this.#server.tick();
    this.#setTimer();
  }

  #setTimer(): void {
    this.#output.add({ timers: [after("tick", this.#setup.heartbeat)] });
  }

  #flush(): void {
    const client = this.#setup.group.replicas + this.#self;
    this.#emit(send(...this.#callers.flush(this.#replica.state.replyTo(client))));
    this.#server.flush();

    const records = this.#replica.compact();
    if (records !== null) this.#output.add({ checkpoint: [this.#setup.founded, ...records] });
  }

  /**
   * Outputs a step, and routes replies: a client has its node's number plus the number of replicas.
   */
  readonly #emit = ({ records, messages }: Step<Message, PbftRecord>): void => {
    const { replicas } = this.#setup.group;
    const routed = messages.map((message) =>
      message.kind === "reply" ? { ...message, to: [message.to[0]! - replicas] } : message,
    );
    this.#output.add({ records, messages: routed });
  };

  readonly #deliver = (event: Event<string>): void => this.#output.add({ events: [event] });
}
