/**
 * Tracks for which incoming HTTP request a host's code runs, so that a trace can group database
 * statements by request. The context propagates like that of an `AsyncLocalStorage`, but not into
 * the events of a socket, since a pooled connection outlives the request that opened it.
 */
import { createHook, executionAsyncResource } from "node:async_hooks";
import v8 from "node:v8";

export interface HandledRequest {
  /** Counts the requests of a run from 1, in the order of their arrival. */
  readonly id: number;
  /** The method and the path, as in `POST /orders`. */
  readonly text: string;
  /** The index of the log entry in which the request arrives. */
  readonly entry: number;
  /** The index of the log entry in which it is answered; `Infinity` until then. */
  answered: number;
  /** Whether another request was answered in this request's context, making it unreliable. */
  hasLeaked: boolean;
}

export interface TrackedPromise {
  readonly promise: Promise<unknown>;
  /** The request in whose context the promise was created. */
  readonly request: HandledRequest | undefined;
  /** The index of the log entry in which the promise was created. */
  readonly created: number;
  /** The index of the log entry in which the promise was settled; `Infinity` until then. */
  settled: number;
  /** The request in whose context it was settled. A socket's callback has none. */
  settler?: HandledRequest | undefined;
}

/** The type under which `async_hooks` reports a simulated socket. */
export const SOCKET_RESOURCE = "SimSocket";

export class RequestContext {
  readonly requests: HandledRequest[] = [];
  /** The promises that are not derived from another by `then` or `await`, oldest first. */
  readonly promises: TrackedPromise[] = [];
  /** The request of each asynchronous resource, and of each `IncomingMessage`. */
  readonly #owners = new WeakMap<object, HandledRequest | undefined>();
  readonly #entry: () => number;

  /** @param entry returns the index of the run's current log entry. */
  constructor(entry: () => number) {
    this.#entry = entry;
  }

  get current(): HandledRequest | undefined {
    return this.#owners.get(executionAsyncResource());
  }

  /** Starts to propagate the context. Returns a function that stops it. */
  track(): () => void {
    const resources = createHook({
      init: (_id, type, _trigger, resource) => {
        if (type !== SOCKET_RESOURCE) this.#owners.set(resource, this.current);
      },
    }).enable();

    const records = new WeakMap<object, TrackedPromise>();
    const stopPromises = v8.promiseHooks.createHook({
      init: (promise, parent?: Promise<unknown>) => {
        if (parent !== undefined) return;
        const record = {
          promise,
          request: this.current,
          created: this.#entry(),
          settled: Infinity,
        };
        records.set(promise, record);
        this.promises.push(record);
      },
      settled: (promise) => {
        const record = records.get(promise);
        if (record === undefined) return;
        record.settled = this.#entry();
        record.settler = this.current;
      },
    }) as () => void;

    return () => {
      resources.disable();
      stopPromises();
    };
  }

  /** Runs the handler of a new request, and later the listeners for its body, in its context. */
  handle<T>(message: object, text: string, handler: () => T): T {
    const request = {
      id: this.requests.length + 1,
      text,
      entry: this.#entry(),
      answered: Infinity,
      hasLeaked: false,
    };
    this.requests.push(request);
    this.#owners.set(message, request);

    // The prototype is looked up at each call, since Express replaces it.
    const emit = (...args: unknown[]): unknown =>
      this.#runIn(request, () => Reflect.apply(Object.getPrototypeOf(message).emit, message, args));
    Object.defineProperty(message, "emit", { value: emit, writable: true, configurable: true });
    return this.#runIn(request, handler);
  }

  /** Call it when a message is answered. Detects a queue that runs callbacks of other requests. */
  noteResponse(message: object): void {
    const { current } = this;
    const request = this.#owners.get(message);
    if (request !== undefined) request.answered = this.#entry();
    if (current !== undefined && current !== request) current.hasLeaked = true;
  }

  #runIn<T>(request: HandledRequest, run: () => T): T {
    const resource = executionAsyncResource();
    const outer = this.current;
    this.#owners.set(resource, request);
    try {
      return run();
    } finally {
      this.#owners.set(resource, outer);
    }
  }
}
