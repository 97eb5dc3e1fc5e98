/** The client loop: concurrent clients that each make one call at a time, at a shared rate. */
import type { Random } from "../../base/random.ts";
import { abortableSleep } from "../processes/sleep.ts";
import type { Completion, Recorder, Request } from "./recorder.ts";
import { expectSameSteps, expectValid, returnsNoResult } from "./responses.ts";
import type { CallGenerator, Workload } from "./workload.ts";

/**
 * The second argument of `invoke`: which client makes the call, and to which server.
 * @category Running a test
 */
export interface Caller {
  /** `c1`, `c2`, ... A client gets a new name after a call with an unknown outcome. */
  readonly client: string;
  /** The client's number from 0, which it keeps when it gets a new name. */
  readonly worker: number;
  /** The node to send the call to; null without the option `nodes`. */
  readonly node: string | null;
  /** Aborted when the harness stops waiting for the response. */
  readonly signal: AbortSignal;
}

/**
 * Your function that performs one call on the real system and returns its response. It must throw
 * `Failed` only if the call certainly had no effect.
 * @category Running a test
 */
export type Invoke<R extends Request = Request> = (request: R, caller: Caller) => unknown;

interface ClientOptions<R extends Request> {
  readonly invoke: Invoke<R>;
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** Seconds after which the outcome of a call is unknown. */
  readonly timeout: number;
  readonly workload: Workload<R>;
  readonly generator: CallGenerator<R>;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
}

/** The pause before a final read is repeated, in ms. */
const RETRY_MS = 100;

/**
 * Limits the final reads, which inspect the system's data at the end of a test. A faulty server
 * could prolong them forever, for example if every poll of a log returns new messages. After a test
 * of n calls, each sequence of final reads stops after `n + SPARE_READS` reads.
 */
const SPARE_READS = 1000;

export class Clients<R extends Request> {
  readonly #options: ClientOptions<R>;
  #namesIssued = 0;

  constructor(options: ClientOptions<R>) {
    this.#options = options;
  }

  /**
   * Runs all clients for `seconds`, at a total of `rate` calls per second with uniformly random
   * gaps.
   */
  async run(seconds: number, rate: number, random: Random): Promise<void> {
    const { concurrency, generator, recorder, signal } = this.#options;
    const end = recorder.now() + seconds * 1000;
    let nextAt = rate === 0 ? end : 0;
    await this.#runWorkers(concurrency, async (worker) => {
      const call = this.#createClient(worker, false);
      for (;;) {
        const at = Math.max(nextAt, recorder.now());
        nextAt = at + (2000 * random.next()) / rate;
        await abortableSleep(Math.min(at, end) - recorder.now(), signal);
        if (signal.aborted || !(at < end)) return;
        await call(worker, (client) => generator.next(client));
      }
    });
  }

  /**
   * Makes the workload's final reads, retrying each until it succeeds or `retrySeconds` have
   * passed.
   * @param isOnEveryNode whether every node must answer each read; otherwise any one node suffices.
   * @returns the reasons that some reads did not finish; empty if all did.
   */
  async runFinalReads(
    isOnEveryNode: boolean,
    retrySeconds: number,
    onUnanswered?: () => void,
  ): Promise<readonly string[]> {
    const { nodes, concurrency, generator, recorder, signal } = this.#options;
    const sequences = () => [...(generator.finalReads?.() ?? [])].values();
    const isPinned = isOnEveryNode && nodes.length > 0;
    const shared = isPinned ? null : sequences();
    // The workload may choose further reads from the responses so far. Without a limit, a faulty
    // server could keep it reading forever.
    const limit = recorder.calls.length + SPARE_READS;
    const reasons = new Set<string>();

    await this.#runWorkers(isPinned ? nodes.length : concurrency, async (worker) => {
      const call = this.#createClient(worker, true);
      const from = isPinned ? nodes[worker] : "any node";
      let node = worker;
      const retryUntilAnswered = async (request: R): Promise<boolean> => {
        const deadline = recorder.now() + retrySeconds * 1000;
        for (let untried = isPinned ? 0 : nodes.length - 1; !signal.aborted; untried--) {
          if ((await call(node, () => request)).outcome === "ok") return true;
          if (untried <= 0 && recorder.now() >= deadline) break;
          if (!isPinned) node++;
          await abortableSleep(RETRY_MS, signal);
        }
        onUnanswered?.();
        return false;
      };

      for (const sequence of shared ?? sequences()) {
        let count = 0;
        for (const request of sequence) {
          if (++count > limit)
            return void reasons.add(`the final reads had not ended after ${limit} responses`);
          if (!(await retryUntilAnswered(request)))
            return void reasons.add(`a final read got no response from ${from}`);
        }
      }
    });
    return [...reasons];
  }

  async #runWorkers(count: number, work: (worker: number) => Promise<void>): Promise<void> {
    await Promise.all(Array.from({ length: count }, (_, worker) => work(worker)));
  }

  /** Creates a client: a function that makes and records one call to the node at `nodeIndex`. */
  #createClient(worker: number, isFinal: boolean) {
    const { invoke, nodes, timeout, workload, generator, recorder } = this.#options;
    const object = "object" in workload.check ? workload.check.object : null;
    // The responses of a user-defined object have no known shape, so they are not validated.
    const isOwnObject = object !== null && typeof object !== "string";
    let name: string | null = null;

    return async (nodeIndex: number, next: (client: string) => R): Promise<Completion> => {
      name ??= `c${++this.#namesIssued}`;
      const client = name;
      const node = nodes[nodeIndex % nodes.length] ?? null;
      const request = next(client);
      const waiting = new AbortController();
      const caller = {
        client,
        worker,
        node,
        // A getter, because Node creates the signal on first access, which costs more than the rest
        // of a call.
        get signal() {
          return waiting.signal;
        },
      };

      const perform = async (): Promise<unknown> => {
        const answer = await invoke(structuredClone(request), caller);
        return !isOwnObject && returnsNoResult(request) ? null : answer;
      };
      const options = { node, isFinal, timeout: timeout * 1000 };
      const completion = await recorder.record(client, request, perform, options);

      if (completion.outcome === "unknown") {
        name = null;
        waiting.abort();
      }
      if (completion.outcome === "ok" && !isOwnObject) {
        expectSameSteps(request, completion.answer);
        if (object !== null) expectValid(request, completion.answer, object);
      }
      generator.observe?.(client, request, completion);
      return completion;
    };
  }
}
