/**
 * An audit watches a run through `async_hooks`, and reports real asynchronous resources that hosts
 * have created despite the patches of `guards.ts`. It is slow, so only some runs are audited.
 */
import { type AsyncHook, AsyncResource, createHook } from "node:async_hooks";
import { contextListeners, currentIncarnation, within } from "../kernel/context.ts";
import { deepStack } from "../kernel/log.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { fakedGlobal, fakeTimersMessage } from "./fake-timers.ts";
import { isImporting } from "./callers.ts";
import { REAL_IMPORT, takenEarlyMessage } from "./refusals.ts";

/**
 * The types of async resources that hosts may create. They never call back by themselves, or only
 * through a method that the simulator patches or refuses.
 */
const INERT = new Set([
  "BLOBREADER",
  "DNSCHANNEL",
  "HTTPCLIENTREQUEST",
  "HTTPINCOMINGMESSAGE",
  "TickObject",
  "ZLIB",
]);

/**
 * A real async resource, such as a timer or an I/O handle, that a host has created. If it can call
 * back, it escapes the simulation and is reported.
 */
interface Suspect {
  readonly type: string;
  readonly resource: object;
  readonly incarnation: Incarnation;
  readonly stack: Error;
}

const isCryptoJob = (type: string): boolean => type.endsWith("REQUEST");

/** Whether a resource can call back. Synchronous `crypto` calls create jobs that never do. */
const isAsynchronous = ({ type, resource }: Suspect): boolean =>
  !isCryptoJob(type) || Object.hasOwn(resource, "ondone");

const messageOf = (type: string): string => {
  if (type === "Immediate") return takenEarlyMessage("a real immediate");
  if (isCryptoJob(type)) return takenEarlyMessage("a real asynchronous call of node:crypto");
  const advice = "load the module that creates it with host.import";
  return `a real resource of Node (${type}) escapes from the simulation: ${advice}`;
};

/** The hook of the latest audit. One variable suffices, since runs never overlap. */
let hook: AsyncHook | undefined;

/** Stops watching the run in progress. What was found so far is still reported. */
export const suspendAudit = (): void => {
  hook?.disable();
  contextListeners.onTracedPromise = null;
};

/**
 * Detects a real `import()` by the stack trace of its promise. If the module is already loaded, the
 * import does no I/O, and so creates no other resource that would reveal it.
 */
const reportImport = (incarnation: Incarnation): void => {
  if (isImporting()) incarnation.report(REAL_IMPORT);
};

/**
 * Starts watching a run, through `async_hooks`, for real timers and I/O that hosts create and that
 * so escape the simulation. Returns a function to call after the run, which stops watching and
 * reports such an escape.
 */
export const audit = (run: Run): (() => void) => {
  run.isAudited = true;
  const suspects = new Map<number, Suspect>();
  const report = (found: Suspect | undefined): void =>
    found && run.report(messageOf(found.type), found.incarnation.machine.name, found.stack);

  const init = (id: number, type: string, _: number, resource: object): void => {
    const incarnation = currentIncarnation();
    if (incarnation?.run !== run || INERT.has(type) || resource instanceof AsyncResource) return;

    suspects.set(id, { type, resource, incarnation, stack: deepStack() });
    // Replace the callback of a real `setImmediate` by a no-op. It would run outside the simulated
    // host, where nothing stops it from doing real I/O.
    if (type === "Immediate") Reflect.set(resource, "_onImmediate", () => {});
  };

  // Report a host's real timer or I/O handle only when its callback is about to run, or at the end
  // of the run. By then one of the simulator's patched Node functions may have caught the same
  // mistake, with a clearer message.
  const before = (id: number): void => report(suspects.get(id));
  const runHook = createHook({ init, before, trackPromises: false }).enable();
  hook = runHook;
  contextListeners.onTracedPromise = reportImport;

  return () => {
    runHook.disable();
    if (hook === runHook) suspendAudit();
    report([...suspects.values()].find(isAsynchronous));

    for (const { incarnation, name } of run.machines.values()) {
      const faked = within(incarnation, fakedGlobal);
      if (faked !== undefined)
        run.report(fakeTimersMessage(faked), incarnation?.machine.main ? name : null, null);
    }
  };
};
