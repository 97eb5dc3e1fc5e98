/**
 * Tracks which host's code is running, so that a patched global such as `setTimeout` knows its
 * caller. All code from the start of one step to the next belongs to the host that takes the step,
 * except the continuation of a promise, which belongs to the host that awaited it. V8's promise
 * hooks cost a fraction of `AsyncLocalStorage`, and also reveal promises that hosts share.
 */
// Deno lacks `promiseHooks`, so a named import would keep the whole library from loading.
import v8 from "node:v8";
import { deepStack } from "./log.ts";
import type { Incarnation, Run, RunProblem } from "./interfaces.ts";

const OWNER = Symbol("the incarnation that created this promise");
const ORIGIN = Symbol("where this promise was created");
const OF_MAIN = Symbol("whether the main function of a host created this promise");

type OwnedPromise = Promise<unknown> & {
  [OWNER]?: Incarnation;
  [ORIGIN]?: Error;
  [OF_MAIN]?: true;
};

let current: Incarnation | null = null;
/**
 * The simulated process whose event the scheduler is running. It stays the same if that event
 * settles a promise and so runs the code of another host.
 */
let stepping: Incarnation | null = null;
/**
 * Whether the running code is a host's main function or an async function that it has called, as
 * opposed to the callback of a timer or of I/O.
 */
let isInMain = false;
/**
 * For each search, the first case of a host that was resumed by something outside its run, such as
 * real I/O. It is kept by search, since the host's run may have ended by then.
 */
const outsideWakeUps = new WeakMap<object, RunProblem>();
/**
 * The pending `await` and `then` calls of hosts on promises created outside their run, such as by
 * real I/O. The simulator cannot settle those promises, so it reports any wait that remains when
 * the run ends.
 */
const stranded = new Set<OwnedPromise>();

export const contextListeners: {
  /** Is called before code of a simulated process runs, and with null when that code has ended. */
  onSwitch: ((incarnation: Incarnation | null) => void) | null;
  /** Is called while a promise is being created that gets a stack trace. */
  onTracedPromise: ((incarnation: Incarnation) => void) | null;
} = { onSwitch: null, onTracedPromise: null };

const switchTo = (incarnation: Incarnation | null): void => {
  current = incarnation;
  contextListeners.onSwitch?.(incarnation);
};

/**
 * The simulated process (a host between a start and a crash) whose code is running; null if none
 * is.
 */
export const currentIncarnation = (): Incarnation | null => current;

/**
 * Runs synchronous code as part of a simulated process, or outside all hosts if `incarnation` is
 * null.
 */
export const within = <T>(incarnation: Incarnation | null, run: () => T): T => {
  const outer = current;
  // The simulator's own work on behalf of a host is frequent, and needs no switch.
  if (incarnation === null) current = null;
  else switchTo(incarnation);
  try {
    return run();
  } finally {
    switchTo(outer);
  }
};

/**
 * Attributes all code that runs until the next call to the given simulated process, including
 * `process.nextTick` callbacks and microtasks.
 */
export const enter = (incarnation: Incarnation | null): void => {
  switchTo(incarnation);
  stepping = incarnation;
};

/** Calls the main function of a host, whose continuations then update `resumedAt` of its machine. */
export const callAsMain = (main: () => void): void => {
  isInMain = true;
  try {
    main();
  } finally {
    isInMain = false;
  }
};

export const ownerOf = (promise: OwnedPromise): Incarnation | null => promise[OWNER] ?? null;

/** Where a host has created a promise; null if its run has taken no stack trace there. */
export const creationStackOf = (promise: OwnedPromise): Error | null => promise[ORIGIN] ?? null;

/**
 * A framework creates tens of thousands of promises while it starts, and their stack traces would
 * take most of a traced run's time. So during a quiet set-up, a process gets only this many.
 */
const MAX_SET_UP_STACKS = 1_000;
/** How many promises of a process get a stack trace if the run's log takes only a sample. */
const MAX_SAMPLED_STACKS = 100;

const createStackCount = () => ({ promises: 0 });

/**
 * Whether a run with a log takes a stack trace for a new promise. A wait for a promise of someone
 * else always gets one, since it may be a mistake, as is a real `import()` of a loaded module.
 */
const takesStack = (incarnation: Incarnation, parent: OwnedPromise | undefined): boolean => {
  const { log, choices } = incarnation.run;
  if (parent !== undefined && parent[OWNER] !== incarnation) return true;
  if (log!.samplesPromises)
    return incarnation.extension(createStackCount).promises++ < MAX_SAMPLED_STACKS;
  return !choices.isQuiet || incarnation.extension(createStackCount).promises++ < MAX_SET_UP_STACKS;
};

/**
 * Starts to record which simulated process creates each promise. Returns a function that stops the
 * recording.
 */
export const trackPromises = (): (() => void) =>
  v8.promiseHooks.createHook({
    init: (promise: OwnedPromise, parent?: OwnedPromise) => {
      if (current === null) return;
      promise[OWNER] = current;
      if (isInMain) promise[OF_MAIN] = true;
      if (current.run.log !== null && takesStack(current, parent)) {
        promise[ORIGIN] = deepStack();
        current.run.log.notePromise("created", promise[ORIGIN]);
        contextListeners.onTracedPromise?.(current);
      }
      if (parent !== undefined && parent[OWNER]?.run !== current.run) stranded.add(promise);
    },
    before: (promise: OwnedPromise) => {
      if (stranded.size > 0) stranded.delete(promise);
      switchTo(promise[OWNER] ?? null);
      isInMain = promise[OF_MAIN] === true;
      if (isInMain && current?.isAlive) current.machine.resumedAt = current.run.now;
      current?.run.log?.notePromise("resumed", promise[ORIGIN]);
      if (current !== stepping && current !== null)
        reportForeignWakeUp(current, promise[ORIGIN] ?? null);
    },
    after: () => {
      switchTo(stepping);
      isInMain = false;
    },
  }) as () => void;

/** At the end of a run, reports a host that has awaited a promise from outside the simulation. */
export const reportStranded = (run: Run): void => {
  const promise = [...stranded].find((candidate) => candidate[OWNER]?.run === run);
  stranded.clear();
  run.problem ??= outsideWakeUps.get(run.search) ?? null;
  if (promise === undefined) return;

  const { name } = promise[OWNER]!.machine;
  const advice = "await it before the search, or create it inside the world";
  const message = `${name} awaits a promise from outside the world: ${advice}`;
  run.report(message, name, promise[ORIGIN] ?? null);
};

/**
 * Reports that a host's `await` has resumed outside that host's own steps. If another host settled
 * the promise, the two share memory: that is a warning, or an error if the resumed host is down or
 * paused. If something outside the run settled it, such as real I/O, it is an error.
 */
const reportForeignWakeUp = ({ run, machine, isAlive }: Incarnation, stack: Error | null): void => {
  const { name } = machine;
  if (stepping?.run !== run) {
    const awaits = `${name} awaits something that the simulator does not control`;
    const message = `${awaits}, such as real I/O or a promise from outside`;
    if (!outsideWakeUps.has(run.search))
      outsideWakeUps.set(run.search, { message, host: name, stack });
    return;
  }
  if (machine.main === null) return;

  const shared = `${name} awaits a promise that ${stepping.machine.name} settles`;
  const advice = "hosts share no memory, so put the object behind host.remote, or poll";
  if (isAlive && machine.backlog === null)
    return run.warn(
      { kind: "shared-promise", host: name, settler: stepping.machine.name },
      () => stack,
    );
  run.report(`${shared} while ${name} is ${isAlive ? "paused" : "down"}: ${advice}`, name, stack);
};
