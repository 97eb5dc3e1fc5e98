/** The client loop: concurrent clients that each make one call at a time, at a shared rate. */
import type { Random } from "../../base/random.ts";
import type { Completion, Recorder, Request } from "./recorder.ts";
import { sleep } from "./sleep.ts";
import type { CallGenerator } from "./workload.ts";

export interface Caller {
  /** `c1`, `c2`, ... A client gets a new name after a call with an unknown outcome. */
  readonly client: string;
  /** The client's number from 0, which it keeps: an index for connections. */
  readonly worker: number;
  /** The node to send the call to; null without the option `nodes`. */
  readonly node: string | null;
}

/** Performs a call and returns its response. Throws `Failed` if it certainly had no effect. */
export type Invoke = (request: Request, caller: Caller) => unknown;

export interface ClientOptions {
  readonly invoke: Invoke;
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** Seconds after which the outcome of a call is unknown. */
  readonly timeout: number;
}

/** The pause before a final read is repeated, in ms. */
const RETRY = 100;

export class Clients {
  readonly #options: ClientOptions;
  readonly #generator: CallGenerator;
  readonly #recorder: Recorder;
  readonly #signal: AbortSignal;
  #named = 0;

  constructor(
    options: ClientOptions,
    generator: CallGenerator,
    recorder: Recorder,
    signal: AbortSignal,
  ) {
    this.#options = options;
    this.#generator = generator;
    this.#recorder = recorder;
    this.#signal = signal;
  }

  /** Makes calls for some seconds, `rate` a second in all, with uniformly random gaps. */
  async run(seconds: number, rate: number, random: Random): Promise<void> {
    const [recorder, signal] = [this.#recorder, this.#signal];
    const end = recorder.now() + seconds * 1000;
    let nextAt = rate === 0 ? end : 0;
    await this.#each(this.#options.concurrency, async (worker) => {
      const call = this.#client(worker, false);
      for (;;) {
        const at = Math.max(nextAt, recorder.now());
        nextAt = at + (2000 * random.next()) / rate;
        await sleep(Math.min(at, end) - recorder.now(), signal);
        if (signal.aborted || !(at < end)) return;
        await call(worker, (client) => this.#generator.next(client));
      }
    });
  }

  /**
   * Makes the final reads, each until it succeeds or has failed for `patience` seconds.
   * @param isOnEveryNode whether every node must answer them, or any one.
   * @returns the nodes that left reads unanswered; null stands for all of them together.
   */
  async readFinally(isOnEveryNode: boolean, patience: number): Promise<readonly (string | null)[]> {
    const { nodes, concurrency } = this.#options;
    const sequences = () => [...(this.#generator.finalReads?.() ?? [])].values();
    const isPinned = isOnEveryNode && nodes.length > 0;
    const shared = isPinned ? null : sequences();
    const silent = new Set<string | null>();
    await this.#each(isPinned ? nodes.length : concurrency, async (worker) => {
      const call = this.#client(worker, true);
      let node = worker;
      for (const sequence of shared ?? sequences())
        for (const request of sequence) {
          const deadline = this.#recorder.now() + patience * 1000;
          while (!this.#signal.aborted && (await call(node, () => request)).outcome !== "ok") {
            if (this.#recorder.now() >= deadline)
              return void silent.add(isPinned ? nodes[worker]! : null);
            if (!isPinned) node++;
            await sleep(RETRY, this.#signal);
          }
          if (this.#signal.aborted) return;
        }
    });
    return [...silent];
  }

  async #each(count: number, work: (worker: number) => Promise<void>): Promise<void> {
    await Promise.all(Array.from({ length: count }, (_, worker) => work(worker)));
  }

  /** A client, as the function that makes its next call to the node of a given number. */
  #client(
    worker: number,
    isFinal: boolean,
  ): (node: number, next: (client: string) => Request) => Promise<Completion> {
    const { invoke, nodes, timeout } = this.#options;
    let name: string | null = null;
    return async (number, next) => {
      const client = (name ??= `c${++this.#named}`);
      const [node, request] = [nodes[number % nodes.length] ?? null, next(client)];
      const perform = (): unknown => invoke(structuredClone(request), { client, worker, node });
      const options = { node, isFinal, timeout: timeout * 1000 };
      const completion = await this.#recorder.record(client, request, perform, options);
      if (completion.outcome === "unknown") name = null;
      this.#generator.observe?.(client, request, completion);
      return completion;
    };
  }
}
