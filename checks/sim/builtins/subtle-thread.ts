/**
 * Calls `crypto.subtle` synchronously. Node offers it only with promises from its thread pool, so
 * another thread awaits them while this one blocks.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import { startThread } from "../../base/host/threads.ts";

interface Channel {
  readonly port: MessagePort;
  /** Becomes 1 when the response is in the port. */
  readonly isDone: Int32Array;
}

interface Failure {
  readonly name: string;
  readonly message: string;
  readonly code: unknown;
}

type Response = { readonly result: unknown } | { readonly failure: Failure };

/** A thread that takes longer has died. */
const PATIENCE_MS = 120_000;

/** The body of the thread. */
const serve = ({ port, isDone }: Channel): void => {
  const respond = async (method: string, args: unknown[]): Promise<void> => {
    const { subtle } = globalThis.crypto;
    try {
      port.postMessage({ result: await Reflect.apply(Reflect.get(subtle, method), subtle, args) });
    } catch (error) {
      const { name, message, code } = error as Failure;
      port.postMessage({ failure: { name, message, code } });
    }
    Atomics.store(isDone, 0, 1);
    Atomics.notify(isDone, 0);
  };
  port.on("message", ([method, args]) => void respond(method, args));
};

let channel: Channel | undefined;

const open = (): Channel => {
  const { port1, port2 } = new MessageChannel();
  const isDone = new Int32Array(new SharedArrayBuffer(4));
  startThread(serve, { port: port2, isDone }, { transferList: [port2] });
  return { port: port1, isDone };
};

/** Must be called outside of hosts. */
export const callSubtle = (method: string, args: readonly unknown[]): unknown => {
  const { port, isDone } = (channel ??= open());
  Atomics.store(isDone, 0, 0);
  port.postMessage([method, args]);
  // The notification of the previous call may come late, so the flag decides.
  while (Atomics.load(isDone, 0) === 0)
    if (Atomics.wait(isDone, 0, 0, PATIENCE_MS) === "timed-out") throw new SubtleUnavailable();
  const response: Response = receiveMessageOnPort(port)!.message;
  if ("result" in response) return response.result;
  const { name, message, code } = response.failure;
  if (name !== "TypeError") throw new DOMException(message, name);
  throw Object.assign(new TypeError(message), { code });
};

export class SubtleUnavailable extends Error {
  override readonly message = "the thread that computes crypto.subtle does not respond";
}
