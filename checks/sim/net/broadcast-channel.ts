/** Simulates `BroadcastChannel` between hosts, as if they were threads or tabs on one machine. */
import { AsyncResource } from "node:async_hooks";
import { inspect } from "node:util";
import { currentIncarnation } from "../kernel/context.ts";
import { Link } from "../kernel/link.ts";
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import { TICK } from "../kernel/time.ts";
import { nodeError } from "./errors.ts";
import { truncateLabel } from "./labels.ts";

type Handler = ((event: MessageEvent) => void) | null;

const openChannels = (): Set<BroadcastChannel> => new Set();
/**
 * Creates one sender's map from each receiver to the simulated link that leads there. All messages
 * to a receiver use the same link, which keeps them in order.
 */
const createLinkTable = (): Map<Machine, Link> => new Map();

const describe = (message: unknown): string =>
  typeof message === "string"
    ? message
    : inspect(message, { depth: 3, breakLength: Infinity, compact: true });

export class BroadcastChannel extends EventTarget {
  onmessageerror: Handler = null;
  readonly #incarnation = currentIncarnation()!;
  readonly #scope = new AsyncResource("SimChannel", { requireManualDestroy: true });
  readonly #openChannels = this.#incarnation.run.extension(openChannels);
  readonly #name: string;
  /**
   * Undefined until `onmessage` is first assigned, which fixes its position among the listeners.
   */
  #onmessage: Handler | undefined;

  constructor(...args: [name: unknown]) {
    super();
    if (args.length < 1)
      throw nodeError("ERR_MISSING_ARGS", 'The "name" argument must be specified', TypeError);
    this.#name = String(args[0]);
    this.#openChannels.add(this);
  }

  get name(): string {
    return this.#name;
  }

  get onmessage(): Handler {
    return this.#onmessage ?? null;
  }

  set onmessage(handler: Handler) {
    if (this.#onmessage === undefined)
      this.addEventListener("message", (event) => this.#onmessage?.(event as MessageEvent));
    this.#onmessage = typeof handler === "function" ? handler : null;
  }

  postMessage(message: unknown): void {
    if (!this.#openChannels.has(this))
      throw new DOMException("BroadcastChannel is closed.", "InvalidStateError");

    const sent = structuredClone(message);
    if (!this.#incarnation.isAlive) return;
    this.#incarnation.run.mixData(typeof sent === "object" ? this.#name : describe(sent));

    // Each receiver needs its own copy of the message. The first can have `sent` itself, except in
    // a traced run: the receiver might mutate `sent` before the trace describes it.
    let needsCopy = this.#incarnation.run.log !== null;
    for (const receiver of this.#openChannels) {
      if (receiver === this || receiver.#name !== this.#name || !receiver.#incarnation.isAlive)
        continue;
      const data = needsCopy ? structuredClone(sent) : sent;
      needsCopy = true;
      const label = (): string => truncateLabel(`${this.#name}: ${describe(sent)}`);
      const deliver = (): void => receiver.#receive(data);
      if (
        receiver.#incarnation === this.#incarnation &&
        this.#incarnation.run.compatibility.broadcastsDirectlyInProcess
      )
        this.#incarnation.schedule(TICK, { kind: "immediate", phase: "poll", label, run: deliver });
      else this.#linkTo(receiver.#incarnation).send({ label, deliver, sharesPoll: () => true });
    }
  }

  close(): void {
    this.#openChannels.delete(this);
  }

  /** Does nothing, since a simulated process never exits for being idle. */
  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  #linkTo({ machine }: Incarnation): Link {
    const links = this.#incarnation.extension(createLinkTable);
    return links.getOrInsertComputed(
      machine,
      () => new Link(this.#incarnation.machine, machine, "ipc"),
    );
  }

  #receive(data: unknown): void {
    if (!this.#incarnation.isAlive || !this.#openChannels.has(this)) return;
    const event = new MessageEvent("message", { data });
    this.#scope.runInAsyncScope(() => this.dispatchEvent(event));
  }
}
