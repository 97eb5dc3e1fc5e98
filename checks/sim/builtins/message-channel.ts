/**
 * Simulates a `MessageChannel` whose two ports are in one host. Real ports would deliver their
 * messages on the real event loop, which the simulator does not control.
 */
import threads from "node:worker_threads";
import { withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { TICK } from "../kernel/time.ts";
import { taskWithAsyncContext } from "./thread-pool.ts";

type Listener = (value: unknown) => void;
type Transfer = readonly unknown[] | { readonly transfer?: readonly unknown[] };

/** Node reads this many messages of one port before it turns to other events. */
const MAX_BATCH = 1_000;

/** Creates the state that all message ports of one process share. */
const createPortState = () => ({
  count: 0,
  /**
   * The newest port that has an unread message. Node reads ports in the order of their creation, so
   * a later message to an older port may be read first.
   */
  youngest: null as Port | null,
  /**
   * The port that was read last (`id`), and the phase of the event loop in which that happened
   * (`position`, a running count). Each poll phase reads ports by ascending id, so this tells
   * whether a port's turn is still to come.
   */
  lastRead: { id: 0, position: -1 },
});

/** A simulated `MessagePort`. As in Node, it has methods of `EventTarget` and `EventEmitter`. */
class Port extends EventTarget {
  readonly #incarnation: Incarnation;
  readonly #id: number;
  readonly #inbox: unknown[] = [];
  /**
   * For each event type, maps the listeners that were added with `on` to the event listeners that
   * wrap them, so that `off` can remove the wrapper.
   */
  readonly #wrappers = new Map<string, Map<Listener, (event: Event) => void>>();
  #peer: Port = this;
  #onmessage: Listener | null = null;
  #isStarted = false;
  #isClosed = false;
  #hasRef = false;

  constructor(incarnation: Incarnation, peer?: Port) {
    super();
    this.#incarnation = incarnation;
    this.#id = incarnation.extension(createPortState).count++;
    if (peer !== undefined) {
      this.#peer = peer;
      peer.#peer = this;
    }
  }

  static receive(port: Port): object | undefined {
    return port.#inbox.length === 0 ? undefined : { message: port.#inbox.shift() };
  }

  get onmessage(): Listener | null {
    return this.#onmessage;
  }

  set onmessage(listener: Listener | null) {
    if (this.#onmessage) this.removeEventListener("message", this.#onmessage);
    this.#onmessage = listener;
    if (listener) this.addEventListener("message", listener);
  }

  override addEventListener(...args: Parameters<EventTarget["addEventListener"]>): void {
    super.addEventListener(...args);
    if (args[0] === "message") this.ref().start();
  }

  on(type: string, listener: Listener, once = false): this {
    const wrapper = (event: Event): void => listener.call(this, Reflect.get(event, "data"));
    this.off(type, listener);
    this.#wrappers.set(type, (this.#wrappers.get(type) ?? new Map()).set(listener, wrapper));
    this.addEventListener(type, wrapper, { once });
    return this;
  }

  addListener(type: string, listener: Listener): this {
    return this.on(type, listener);
  }

  once(type: string, listener: Listener): this {
    return this.on(type, listener, true);
  }

  off(type: string, listener: Listener): this {
    const wrapper = this.#wrappers.get(type)?.get(listener);
    if (wrapper !== undefined) this.removeEventListener(type, wrapper);
    return this;
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener);
  }

  postMessage(value: unknown, options: Transfer = []): void {
    if (arguments.length === 0)
      throw withCode(
        new TypeError("Not enough arguments to MessagePort.postMessage"),
        "ERR_MISSING_ARGS",
      );
    const transfer = Symbol.iterator in options ? [...options] : [...(options.transfer ?? [])];
    if (transfer.some((item) => item instanceof Port))
      this.#incarnation.refuse(unsupportedFeature("transferring a MessagePort is not simulated"));

    const message = structuredClone(value, { transfer: transfer as ArrayBuffer[] });
    if (this.#isClosed) return;
    this.#peer.#inbox.push(message);
    if (this.#peer.#isStarted) this.#peer.#scheduleRead();
  }

  start(): void {
    if (!this.#isStarted) this.#inbox.forEach(() => this.#scheduleRead());
    this.#isStarted = true;
  }

  close(callback?: Listener): void {
    if (callback !== undefined) this.once("close", callback);
    if (this.#isClosed) return;

    this.#inbox.length = 0;
    for (const port of [this, this.#peer]) {
      port.#isClosed = true;
      const emit = (): void => void port.dispatchEvent(new Event("close"));
      this.#incarnation.schedule(TICK, taskWithAsyncContext("close", "port closes", emit));
    }
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  /**
   * Whether this port's new message overtakes events that are already waiting. The search chooses,
   * wherever real Node could do so. Node ignores the order of posting: each poll phase handles the
   * thread pool's results, and then the ports from oldest to newest. So a message to an old port
   * can overtake an earlier message to a newer port.
   */
  #chooseToOvertake(): boolean {
    const { run, machine } = this.#incarnation;
    const ports = this.#incarnation.extension(createPortState);
    const { phase, position } = machine.loop;
    const { youngest, lastRead } = ports;
    const isOlder = youngest !== null && youngest.#id > this.#id && youngest.#inbox.length > 0;
    if (!isOlder) ports.youngest = this;

    const isStillToBePolled = lastRead.position < position || lastRead.id < this.#id;
    const mayOvertake = phase === "poll" ? isStillToBePolled : isOlder;
    return mayOvertake && run.chooseOtherOrder(`port ${machine.name}`);
  }

  /**
   * Schedules the `message` event for the next message in the inbox.
   * @param readInBatch how many messages this port has already read in the current poll phase.
   */
  #scheduleRead(readInBatch = 0): void {
    const readMessage = (): void => {
      if (this.#inbox.length === 0) return;

      const { position } = this.#incarnation.machine.loop;
      this.#incarnation.extension(createPortState).lastRead = { id: this.#id, position };
      const fields = { data: this.#inbox.shift(), ports: [] };
      this.dispatchEvent(Object.assign(new Event("message"), fields));

      const continuesBatch = this.#inbox.length > 0 && readInBatch + 1 < MAX_BATCH;
      if (continuesBatch && this.#incarnation.run.compatibility.batchesPortMessages)
        this.#scheduleRead(readInBatch + 1);
    };

    const task = taskWithAsyncContext("poll", "message on a port", readMessage);
    const isFirst = readInBatch === 0 && this.#inbox.length === 1 && this.#chooseToOvertake();
    this.#incarnation.schedule(TICK, { ...task, continues: readInBatch > 0 || isFirst });
  }
}

export const patchMessageChannel = (patches: Patches): void => {
  const channel = new Proxy(threads.MessageChannel, {
    construct: (target, args, newTarget) => {
      const incarnation = currentIncarnation();
      if (incarnation === null) return Reflect.construct(target, args, newTarget);
      const port1 = new Port(incarnation);
      const ports = { port1, port2: new Port(incarnation, port1) };
      return Object.assign(Object.create(newTarget.prototype), ports);
    },
  });
  patches.set(globalThis, "MessageChannel", channel);
  patches.set(threads, "MessageChannel", channel);
  patches.wrap(threads, "receiveMessageOnPort", (_, real, port: unknown) =>
    port instanceof Port ? Port.receive(port) : real(port),
  );
};
