/**
 * Wraps a PBFT replica for an application: queues client requests until they are executed, batches
 * them as soon as a sequence number is free, and buffers messages that arrive early.
 */
import { NOTHING, type Step, send } from "../../step.ts";
import { ViewChangeTracker } from "./view-change-tracker.ts";
import { EarlyMessages } from "./early-messages.ts";
import { type Content, type Group, type Message, type Request, sitesOf } from "./messages.ts";
import { Replica } from "./replica.ts";
import type { Keys } from "./signing.ts";
import type { Service } from "./state.ts";
import { Verification } from "./verification.ts";

export class Server {
  readonly #replica: Replica;
  readonly #self: number;
  readonly #group: Group;
  readonly #verification: Verification;
  readonly #early: EarlyMessages;
  readonly #viewChanges: ViewChangeTracker;
  /** The latest pending request of each client. */
  readonly #requests = new Map<number, Request>();

  constructor(self: number, group: Group, keys: Keys, service: Service) {
    this.#replica = new Replica(self, group, keys, service);
    [this.#self, this.#group] = [self, group];
    this.#verification = new Verification(group, keys);
    this.#early = new EarlyMessages(group, this.#verification);
    this.#viewChanges = new ViewChangeTracker(group);
  }

  get replica(): Omit<Replica, "propose" | "receive" | "timeout" | "install"> {
    return this.#replica;
  }

  /** The buffered PBFT messages for a future view or beyond the high water mark. */
  get early(): Pick<EarlyMessages, "size"> {
    return this.#early;
  }

  /** The requests not yet executed. While there are any, PBFT's view-change timer must run. */
  get waiting(): readonly Request[] {
    return [...this.#requests.values()];
  }

  /** Handles a client request. If it was already executed, resends the cached reply. */
  request(request: Request): Step<Message> {
    const { client, number, operation } = request;
    const reply = this.#replica.state.replyTo(client);
    if (reply?.number === number) return send({ ...reply, to: [client] });
    const latest = Math.max(reply?.number ?? 0, this.#requests.get(client)?.number ?? 0);
    if (number <= latest || operation.length > this.#group.batchLengthMax) return NOTHING;
    if (!this.#verification.isRequest(request)) return NOTHING;
    this.#requests.set(client, request);
    return this.#flush(NOTHING);
  }

  receive(from: number, content: Content): Step<Message> {
    this.#early.keep(from, content, this.#replica);
    const output = this.#replica.receive(from, content);
    if (content.kind !== "view-change") return this.#flush(output);
    this.#viewChanges.note(from, content.change.view);
    const next = this.#viewChanges.nextAfter(this.#replica.view);
    return this.#flush(send(...output.messages, ...this.#changeInto(next)));
  }

  /** Handles the view-change timer: suspects the primary of the current or the pending view. */
  timeout(): Step<Message> {
    const { view, isChanging } = this.#replica;
    const isAlone = isChanging && !this.#viewChanges.hasQuorumFor(view);
    return isAlone ? NOTHING : this.#flush(send(...this.#changeInto(view + 1)));
  }

  /** Completes a state transfer with the snapshot of the checkpoint `replica.missing`. */
  install(snapshot: string): Step<Message> {
    return this.#flush(this.#replica.install(snapshot));
  }

  /** Sends a view-change to all replicas, not only the next primary, so that the others join. */
  #changeInto(view: number): readonly Message[] {
    let messages: readonly Message[] = [];
    while (this.#replica.view < view) messages = this.#replica.timeout().messages;
    const own = this.#replica.changes.get(this.#self);
    if (messages.length === 0 && own !== undefined)
      return [{ to: this.#others, kind: "view-change", change: own }];
    return messages.map((one) => (one.kind === "view-change" ? { ...one, to: this.#others } : one));
  }

  get #others(): readonly number[] {
    return sitesOf(this.#group).filter((site) => site !== this.#self);
  }

  /** After an input: replays buffered messages, drops executed requests, and proposes a batch. */
  #flush({ messages }: Step<Message>): Step<Message> {
    const all = [...messages];
    for (let ready = this.#takeReady(); ready.length > 0; ready = this.#takeReady())
      for (const { from, content } of ready)
        all.push(...this.#replica.receive(from, content).messages);
    for (const [client, { number }] of this.#requests)
      if (number <= (this.#replica.state.replyTo(client)?.number ?? 0))
        this.#requests.delete(client);
    return send(...all, ...this.#propose());
  }

  #takeReady() {
    return this.#early.takeReady(this.#replica);
  }

  #propose(): readonly Message[] {
    if (this.#replica.nextSlot === null) return [];
    const ordered = new Set(
      [...this.#replica.agreements.values()]
        .flatMap(({ batch }) => batch ?? [])
        .map(({ client, number }) => `${client} ${number}`),
    );
    let capacity = this.#group.batchLengthMax;
    const batch = this.waiting.filter(({ client, number, operation }) => {
      if (ordered.has(`${client} ${number}`) || operation.length > capacity) return false;
      capacity -= operation.length;
      return true;
    });
    return batch.length === 0 ? [] : this.#replica.propose(batch).messages;
  }
}
