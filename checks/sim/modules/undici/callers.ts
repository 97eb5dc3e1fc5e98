/**
 * Lets a trace show the line that has called `fetch`. undici writes a request later, when that line
 * is no longer on the stack, so its diagnostics channels serve to follow the request to its socket.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Run } from "../../kernel/interfaces.ts";
import { deepStack } from "../../kernel/log.ts";
import { Socket, STATE } from "../../net/socket.ts";

interface Published {
  readonly request: object;
  readonly socket?: object;
}

const callers = new AsyncLocalStorage<Error>();

/** The stack trace of the call of `fetch` that is being served; undefined unless a log is kept. */
export const currentCaller = (): Error | undefined => callers.getStore();

const followRequests = (run: Run): void => {
  const stacks = new WeakMap<object, Error | undefined>();
  const listeners = {
    "undici:request:create": ({ request }: Published) => stacks.set(request, currentCaller()),
    "undici:client:sendHeaders": ({ request, socket }: Published) => {
      if (socket instanceof Socket) socket[STATE].caller = stacks.get(request);
    },
  };

  for (const [name, listener] of Object.entries(listeners)) {
    const onMessage = (message: unknown): void => void listener(message as Published);
    subscribe(name, onMessage);
    run.onEnd.push(() => unsubscribe(name, onMessage));
  }
};

/** Calls `start`, and attributes the requests that it makes to the calling line. */
export const withCaller = <T>(run: Run, start: () => T): T => {
  if (run.log === null) return start();
  run.extension(followRequests);
  return callers.run(deepStack(), start);
};
