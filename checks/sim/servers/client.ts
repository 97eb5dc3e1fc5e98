/**
 * Connects one simulated client connection to a real server. The server's *driver* has a `serve`
 * function, which runs as a coroutine (a *session*) for each connection. Control alternates: an
 * event of the connection suspends the simulated run and resumes `serve`, which may do real I/O.
 * When `serve` awaits `read`, `step` or `wait`, it pauses, and the run takes its next step.
 */
import { crc32 } from "node:zlib";
import { withConnection, WORK_LABELS } from "../../results/session-labels.ts";
import { faultsOf } from "../kernel/faults.ts";
import { Killed } from "../kernel/lifecycle.ts";
import type { RunLogEntry, Origin } from "../kernel/log.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { TICK } from "../kernel/time.ts";
import type { Endpoint } from "../net/endpoint.ts";
import { describeBytes } from "../net/labels.ts";
import type { ServerClient, ServerEvent } from "./driver.ts";
import { choosePreemption } from "./preemption.ts";

/** Runs the code of a real server's driver outside the simulation, while the run is suspended. */
export interface Suspender {
  /** Suspends the run after its current step, until some work is done. */
  suspend(work: () => Promise<void>): void;
  /** @throws unless work that was passed to `suspend` is in progress. */
  assertSuspended(): void;
  /**
   * Reports a bug in a driver, the code that connects a real server to the simulation. Marks the
   * world as invalid, and throws.
   * @param mistake completes the sentence "the driver of NAME …".
   */
  refuse(mistake: string): never;
}

/**
 * The error with which a pending `read`, `step` or `wait` rejects, to end a driver's `serve`
 * function. All connections share one instance, since creating a stack trace is slow.
 */
const ABORTED = new Killed("the server has crashed, or the run is over");

/** Returns a `Buffer` over the same memory, without copying. */
export const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, length);

export class SimulatedClient implements ServerClient {
  readonly id: number;
  isOpen = true;
  readonly #endpoint: Endpoint;
  readonly #incarnation: Incarnation;
  readonly #suspender: Suspender;
  /** Gives the full text of each request. Unset unless a counterexample is being recorded. */
  readonly #describe: ((bytes: Buffer) => string) | undefined;
  readonly #inbox: { readonly bytes: Buffer; readonly arrival: RunLogEntry | undefined }[] = [];
  /**
   * The log entry for the arrival of the client's request that the server's driver read last. The
   * trace links the server's work and reply to this entry. Unset if the run is not traced.
   */
  #request: RunLogEntry | undefined;
  /** Resumes the driver's `serve` function; null unless that is waiting for the simulation. */
  #resume: (() => void) | null = null;
  /**
   * Returns control from the driver's `serve` function to the simulation. If `serve` has ended,
   * `outcome` is its promise, so that the simulation sees any error.
   */
  #pause: (outcome?: Promise<void>) => void = () => {};
  /**
   * Whether input from the client has arrived in the current simulated step. If so, the server
   * driver's `read` gets that input at once, instead of waiting for a later step.
   */
  #hasFreshInput = false;
  #isAborted = false;
  #hasEnded = false;

  constructor(
    endpoint: Endpoint,
    suspender: Suspender,
    id: number,
    describe?: (bytes: Buffer) => string,
  ) {
    this.#describe = describe;
    this.#endpoint = endpoint;
    this.#incarnation = endpoint.incarnation;
    this.#suspender = suspender;
    this.id = id;

    const read = this.#receive.bind(this);
    const fail = this.#receive.bind(this, null);
    endpoint.reader = { keepAlive: 0, capacity: Infinity, read, fail, touch() {} };
    endpoint.readStart();
  }

  /**
   * Starts `serve`, the function of a real server's driver that handles this connection. Resolves
   * when `serve` ends, or first hands control back to the simulation by awaiting `read`, `step` or
   * `wait`.
   */
  start(serve: (client: ServerClient) => Promise<void>): Promise<void> {
    const session = async (): Promise<void> => {
      try {
        await serve(this);
      } catch (error) {
        if (error !== ABORTED) throw error;
      }
      this.#hasEnded = true;
      if (!this.#isAborted) this.#endpoint.close(() => {});
    };

    return this.#untilPause(() => {
      const ended = session();
      const pause = (): void => this.#pause(ended);
      ended.then(pause, pause);
    });
  }

  /**
   * Ends the session: its pending `read`, `step` or `wait` rejects. Resolves when `serve` has
   * ended.
   */
  abort(): Promise<void> {
    this.#isAborted = true;
    return this.#continue();
  }

  get hasInput(): boolean {
    return this.#inbox.length > 0 || !this.isOpen;
  }

  async read(): Promise<Buffer | null> {
    while (!this.hasInput) await this.wait();
    if (!this.#hasFreshInput) await this.step();

    this.#hasFreshInput = false;
    const next = this.#inbox.shift();
    this.#request = next?.arrival;
    return next?.bytes ?? null;
  }

  write(bytes: Uint8Array, label?: () => string, stable: Uint8Array | string = bytes): void {
    this.#suspender.assertSuspended();
    const { run } = this.#incarnation;
    const copy = Buffer.from(bytes);
    const text = run.log === null ? "" : withConnection(this.id, label?.() ?? describeBytes(copy));
    if (this.#isAborted || copy.length === 0 || !this.#endpoint.push(copy, () => text)) return;

    const digest = crc32(stable);
    run.mix(digest);
    const origin = run.log?.sendings.at(-1)!.origin;
    const session = { connection: this.id, kind: "reply" } as const;
    if (origin !== undefined) this.#linkToRequest(Object.assign(origin, { digest, session }));
  }

  async step(label = ""): Promise<void> {
    const event = this.schedule(label);
    while (!event.isDue) await this.wait();
  }

  schedule(label: string, ms?: number): ServerEvent {
    this.#suspender.assertSuspended();
    const incarnation = this.#incarnation;
    const describe = (): string => withConnection(this.id, label || WORK_LABELS.continues);
    const run = (): void => {
      handle.isDue = true;
      this.#wake();
    };

    const source = `step ${incarnation.machine.name}`;
    const task = { kind: "immediate", phase: "poll", source, label: describe, run } as const;
    const event =
      ms === undefined
        ? incarnation.schedule(TICK, task)
        : incarnation.setTimer(ms, describe, run, ms);
    if (ms !== undefined) incarnation.run.timers.add(Math.ceil(ms));
    if (event.origin !== null) event.origin.session = { connection: this.id, kind: "work" };
    if (event.origin !== null && label !== "") this.#linkToRequest(event.origin);

    const cancel = (): void => {
      event.isCancelled = true;
    };
    const handle = { isDue: false, cancel };
    return handle;
  }

  async wait(): Promise<void> {
    this.#suspender.assertSuspended();
    if (this.#resume !== null) this.#suspender.refuse("awaits two calls of one client at once");

    this.#hasFreshInput = false;
    if (!this.#isAborted)
      await new Promise<void>((resume) => {
        this.#resume = resume;
        this.#pause();
      });
    if (this.#isAborted) throw ABORTED;
  }

  note(text: string): void {
    this.#incarnation.note(withConnection(this.id, text));
  }

  slowness(): number {
    const { run, machine } = this.#incarnation;
    return faultsOf(run).chooseStatementDelay(machine);
  }

  preemption(limit = Infinity, series?: string): number {
    return choosePreemption(this.#incarnation.machine, limit, series);
  }

  /** Records for the trace that a reply or a step belongs to the request that was read last. */
  #linkToRequest(origin: Origin): void {
    origin.request = this.#request;
  }

  #receive(bytes: Buffer | null): boolean {
    const arrival = this.#incarnation.run.log?.entries.at(-1);
    if (bytes === null) this.isOpen = false;
    else this.#inbox.push({ bytes, arrival });
    if (bytes !== null && arrival?.origin) {
      arrival.origin.request = arrival;
      if (this.#describe) arrival.origin.fullText = this.#describe(bytes);
    }

    this.#hasFreshInput = true;
    this.#wake();
    return true;
  }

  #wake(): void {
    if (!this.#hasEnded) this.#suspender.suspend(() => this.#continue());
  }

  async #continue(): Promise<void> {
    const resume = this.#resume;
    this.#resume = null;
    if (resume !== null) await this.#untilPause(resume);
  }

  #untilPause(run: () => void): Promise<void> {
    return new Promise((pause) => {
      this.#pause = pause;
      run();
    });
  }
}
