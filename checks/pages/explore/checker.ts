/**
 * The client of the web worker (`worker.ts`) that runs the model checker for the playground.
 * Searches run there so that the page stays responsive, even if a rule of the model never returns.
 */
import { useEffect, useState } from "preact/hooks";
import { scriptUrlOf } from "./script-url.ts";
import type { Answer, GameQuestion, Question, Reply, Request } from "./worker.ts";

/** Starts a worker, either directly or in the sandbox of the editor. */
export type StartWorker = (
  onMessage: (message: unknown) => void,
  onError: (message: string) => void,
) => { readonly post: (request: Request) => void; readonly end: () => void };

/** Runs the checker with the page's own rights, which suits only the models that the page embeds. */
export const trustedWorker =
  (script: string): StartWorker =>
  (onMessage, onError) => {
    const worker = new Worker(scriptUrlOf(script));
    worker.addEventListener("message", ({ data }) => onMessage(data));
    worker.addEventListener("error", ({ message }) => onError(message));
    return { post: (request) => worker.postMessage(request, []), end: () => worker.terminate() };
  };

interface Listeners {
  readonly onReply: (reply: Reply) => void;
  readonly onProgress: ((states: number) => void) | undefined;
}

export class Checker {
  readonly #start: StartWorker;
  readonly #pending = new Map<number, Listeners>();
  readonly #watchdog: ReturnType<typeof setInterval>;
  #worker: ReturnType<StartWorker>;
  #lastId = 0;
  #silentSeconds = 0;

  /**
   * @param timeoutSeconds the worker is restarted if it sends no heartbeat for this long while a
   * request is pending.
   */
  constructor(start: StartWorker, timeoutSeconds = 20) {
    this.#start = start;
    this.#worker = this.#startWorker();
    this.#watchdog = setInterval(() => {
      if (this.#pending.size > 0 && ++this.#silentSeconds > timeoutSeconds)
        this.#restart(
          `no answer for ${timeoutSeconds} seconds; a rule of the model may never return`,
        );
    }, 1_000);
  }

  /** Sends a request to the worker. Returns a function that cancels the request. */
  ask(
    question: Question,
    onReply: Listeners["onReply"],
    onProgress?: Listeners["onProgress"],
  ): () => void {
    const id = ++this.#lastId;
    this.#pending.set(id, { onReply, onProgress });
    this.#worker.post({ id, question });
    return () => void (this.#pending.delete(id) && this.#worker.post({ id }));
  }

  /** Ends the worker, even within an endless loop. Pending requests get no reply. */
  close(): void {
    clearInterval(this.#watchdog);
    this.#pending.clear();
    this.#worker.end();
  }

  #startWorker(): ReturnType<StartWorker> {
    const onMessage = (message: unknown): void => {
      this.#silentSeconds = 0;
      const { id, states } = Object(message);
      if (typeof states === "number") this.#pending.get(id)?.onProgress?.(states);
      else if (this.#pending.has(id)) this.#settle(message as Reply);
    };
    return this.#start(onMessage, (message) => this.#fail(`the checker failed: ${message}`));
  }

  #settle(reply: Reply): void {
    const listeners = this.#pending.get(reply.id);
    this.#pending.delete(reply.id);
    listeners?.onReply(reply);
  }

  #fail(problem: string, cause: { readonly isSilent?: true } = {}): void {
    for (const id of this.#pending.keys()) this.#settle({ id, problem, ...cause });
  }

  #restart(problem: string): void {
    this.#worker.end();
    this.#worker = this.#startWorker();
    this.#silentSeconds = 0;
    this.#fail(problem, { isSilent: true });
  }
}

/** The state of a request to the worker, as a component sees it. */
interface RequestState<Value> {
  /** The response to the current request; null while it is pending, or if it has failed. */
  readonly answer: Value | null;
  readonly problem: string | null;
  /** The latest successful response, perhaps to an earlier request. It is shown while waiting. */
  readonly last: Value | null;
}

/** Sends `question` to the worker whenever it changes, and cancels the previous request. */
export const useAnswer = <Query extends GameQuestion>(
  checker: Checker,
  question: Query | null,
): RequestState<Answer<Query["ask"]>> => {
  type Value = Answer<Query["ask"]>;
  const key = JSON.stringify(question);
  const [result, setResult] = useState({
    key: "",
    problem: null as string | null,
    last: null as Value | null,
  });

  useEffect(() => {
    if (question === null) return undefined;
    return checker.ask(question, (reply) =>
      setResult(({ last }) =>
        "problem" in reply
          ? { key, problem: reply.problem, last }
          : { key, problem: null, last: reply.answer as Value },
      ),
    );
  }, [checker, key]);

  const { problem, last } = result;
  if (result.key !== key) return { answer: null, problem: null, last };
  return { answer: problem === null ? last : null, problem, last };
};
