/**
 * Tells which host is running. All code between two steps belongs to the host that took the step,
 * except the continuation of a promise, which belongs to the host that awaited it. V8's promise
 * hooks cost a fraction of `AsyncLocalStorage`, and also reveal promises that connect hosts.
 */
import { promiseHooks } from "node:v8";
import { deepStack } from "./log.ts";
import type { Incarnation, Run, RunProblem } from "./run.ts";

const OWNER = Symbol("the incarnation that created this promise");
const ORIGIN = Symbol("where this promise was created");

type Owned = Promise<unknown> & { [OWNER]?: Incarnation; [ORIGIN]?: Error };

let current: Incarnation | null = null;
let stepping: Incarnation | null = null;
/** By search, the first host that was woken from outside. Its own run may have ended by then. */
const wakings = new WeakMap<object, RunProblem>();
/** The continuations that wait for a promise from outside their run. */
const stranded = new Set<Owned>();

/** The incarnation whose code is running; null outside of all hosts. */
export const currentIncarnation = (): Incarnation | null => current;

/** Runs synchronous code as part of an incarnation, or with null outside of all hosts. */
export const within = <T>(incarnation: Incarnation | null, run: () => T): T => {
  const outer = current;
  current = incarnation;
  try {
    return run();
  } finally {
    current = outer;
  }
};

/** Attributes all code to an incarnation until the next call, including ticks and microtasks. */
export const enter = (incarnation: Incarnation | null): void => {
  current = stepping = incarnation;
};

export const ownerOf = (promise: Owned): Incarnation | null => promise[OWNER] ?? null;

/** Tracks the owners of promises. Returns the function that stops it. */
export const trackPromises = (): (() => void) =>
  promiseHooks.createHook({
    init: (promise: Owned, parent?: Owned) => {
      if (current === null) return;
      promise[OWNER] = current;
      current.run.log?.notePromise("created", (promise[ORIGIN] = deepStack()));
      if (parent !== undefined && parent[OWNER]?.run !== current.run) stranded.add(promise);
    },
    before: (promise: Owned) => {
      if (stranded.size > 0) stranded.delete(promise);
      current = promise[OWNER] ?? null;
      current?.run.log?.notePromise("resumed", promise[ORIGIN]);
      if (current !== stepping && current !== null) reportWaking(current, promise[ORIGIN] ?? null);
    },
    after: () => {
      current = stepping;
    },
  }) as () => void;

/** Reports, at the end of a run, a host that awaits or has awaited something from outside. */
export const reportStranded = (run: Run): void => {
  const promise = [...stranded].find((one) => one[OWNER]?.run === run);
  stranded.clear();
  run.problem ??= wakings.get(run.search) ?? null;
  if (promise === undefined) return;
  const { name } = promise[OWNER]!.machine;
  const advice = "await it before the search, or create it inside the world";
  const message = `${name} awaits a promise from outside the world: ${advice}`;
  run.report(message, name, promise[ORIGIN] ?? null);
};

/** Reports a continuation that runs outside the steps of its own host. */
const reportWaking = ({ run, machine, isAlive }: Incarnation, stack: Error | null): void => {
  const { name } = machine;
  if (stepping?.run !== run) {
    const awaits = `${name} awaits something that the simulator does not control`;
    const message = `${awaits}, such as real I/O or a promise from outside`;
    if (!wakings.has(run.search)) wakings.set(run.search, { message, host: name, stack });
    return;
  }
  if (machine.main === null) return;
  const shared = `${name} awaits a promise that ${stepping.machine.name} settles`;
  const advice = "hosts share no memory, so put the object behind host.remote, or poll";
  if (isAlive && machine.backlog === null)
    return void run.warnings.set(`${shared}, with no delay and through any partition`, stack);
  run.report(`${shared} while ${name} is ${isAlive ? "paused" : "down"}: ${advice}`, name, stack);
};
