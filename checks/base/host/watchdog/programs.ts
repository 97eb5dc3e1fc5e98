/**
 * The functions that helper threads run, to act while the main thread is blocked. `watch`
 * interrupts a *step* (a simulator event or a call of user code) that never ends.
 * `forwardInterrupts` and `watchParent` receive Ctrl-C. A thread gets only the source text of its
 * function, so these functions must not use anything else in this module.
 */
import type * as Fs from "node:fs";
import type * as Inspector from "node:inspector";
import type * as Net from "node:net";
import type * as Vm from "node:vm";
import * as threads from "node:worker_threads";

/**
 * The states of the handshake by which the watchdog terminates user code that hangs. The watchdog
 * sets `asked`, and calls a handler on the blocked thread. The handler responds with `declined`
 * (try again at once), `later` (try at the next poll) or `ready`. After `ready`, the watchdog
 * queues the termination and sets `terminated`. It sets `done` once it has disconnected.
 */
export const SIGNALS = { asked: 0, declined: 1, later: 2, ready: 3, terminated: 4, done: 5 };

/** The shared memory and the settings through which the watchdog observes another thread. */
export interface Watched {
  /**
   * The sequence number of the *step* that the watched thread is running: one simulator event, or
   * one call of user code. It is 0 between steps.
   */
  readonly heartbeat: Int32Array;
  /**
   * The CPU time, in ms, that one simulator event may take; 0 while nothing is watched. With
   * `isSampling`, it only matters whether this is 0.
   */
  readonly limit: Int32Array;
  /** The state of the handshake between watchdog and watched thread: a value of `SIGNALS`. */
  readonly handshake: Int32Array;
  readonly signals: typeof SIGNALS;
  /** A JavaScript expression for the function that handles an interrupt on the watched thread. */
  readonly handler: string;
  /** The id of the watched thread, which is 0 for the main thread. */
  readonly threadId: number;
  /**
   * If true, the watchdog calls `handler` each time it finds the watched thread still in the same
   * call of user code. The handler then decides when to terminate that call.
   */
  readonly isSampling?: boolean;
  /** If given, the watchdog also interrupts work that passes its deadline without ever yielding. */
  readonly overrun?: Overrun;
}

interface Overrun {
  /** A counter that grows whenever the watched thread yields to the event loop. */
  readonly pauses: Int32Array;
  /** Becomes 1 at Ctrl-C, after which the work is treated as past its deadline. */
  readonly interrupted: Int32Array;
  /**
   * Two times, in seconds of `process.uptime`: when the watched work began, and its deadline. Both
   * are infinite while no work is being watched.
   */
  readonly times: Float64Array;
  /**
   * How long work that is past its deadline may run without yielding before it is interrupted:
   * `seconds`, or the fraction `share` of the time since the work began, whichever is longer.
   */
  readonly grace: { readonly seconds: number; readonly share: number };
}

/** Allocates one integer, initially 0, in memory that threads can share. */
export const sharedFlag = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

/**
 * Creates the shared state through which a watchdog can observe the current thread.
 * @param handler the `Symbol.for` key of the global function that handles an interrupt.
 */
export const createWatched = (heartbeat: Int32Array, handler: string): Watched => ({
  heartbeat,
  limit: sharedFlag(),
  handshake: sharedFlag(),
  signals: SIGNALS,
  handler: `globalThis[Symbol.for(${JSON.stringify(handler)})]`,
  threadId: threads.threadId,
});

type Load = (id: string) => unknown;

/** Sends an inspector command to the watched thread, and resolves once the command is queued. */
type Send = (method: string, params?: object) => Promise<void>;

/**
 * The watchdog's main loop: polls another thread, and interrupts a step (a simulator event or a
 * call of user code) that takes too long. It uses V8's inspector, which works even in
 * `while (true) {}`.
 */
export const watch = async (watched: Watched, load: Load): Promise<void> => {
  const { heartbeat, limit, handshake, signals, handler, threadId, isSampling = false } = watched;
  const POLL_MS = 100;
  /**
   * With less CPU time than this between two polls, a thread counts as idle, as at a breakpoint.
   */
  const BUSY_MS = 2;
  /**
   * How many times the watched thread may decline an interrupt because it is in code that cannot be
   * terminated safely.
   */
  const ATTEMPTS = 200;

  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  const cpuTime = (): number => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  };

  /**
   * Connects the inspector to the watched thread. If that is a worker thread, as under Vitest, the
   * main thread's inspector relays the commands to it.
   */
  const connect = async (session: Inspector.Session): Promise<Send> => {
    session.connectToMainThread();
    if (threadId === 0) return async (method, params) => session.post(method, params);

    const sessionId = await new Promise<string>((resolve) => {
      session.on("NodeWorker.attachedToWorker", ({ params }) => {
        if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) resolve(params.sessionId);
      });
      session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
    });
    let id = 0;
    return (method, params) =>
      new Promise((resolve) => {
        const message = JSON.stringify({ id: ++id, method, params });
        session.post("NodeWorker.sendMessageToWorker", { sessionId, message }, () => resolve());
      });
  };

  /**
   * Calls the handler on the watched thread, and terminates the running code if the handler agrees.
   * The handler blocks until the termination is queued, so that no other code runs in between.
   * @param beat the value of `heartbeat` for the event or call that seems to hang; 0 to interrupt
   * whatever is running.
   */
  const interrupt = async (beat: number): Promise<void> => {
    const session = new (load("node:inspector") as typeof Inspector).Session();
    const send = await connect(session);
    const isRunning = (): boolean => beat === 0 || Atomics.load(heartbeat, 0) === beat;

    for (let attemptsLeft = ATTEMPTS; attemptsLeft >= 0 && isRunning(); attemptsLeft--) {
      Atomics.store(handshake, 0, signals.asked);
      await send("Runtime.evaluate", { expression: `${handler}(${beat}, ${attemptsLeft === 0})` });
      while (Atomics.load(handshake, 0) === signals.asked && Atomics.load(limit, 0) > 0)
        await sleep(1);
      if (Atomics.load(handshake, 0) === signals.later) break;
      if (Atomics.load(handshake, 0) !== signals.ready) continue;

      await send("Runtime.terminateExecution");
      Atomics.store(handshake, 0, signals.terminated);
      Atomics.notify(handshake, 0);
      break;
    }

    session.disconnect();
    Atomics.store(handshake, 0, signals.done);
  };

  const giveUp = (error: unknown): void => {
    const message = `a step does not end, and cannot be interrupted (${String(error)})`;
    (load("node:fs") as typeof Fs).writeSync(2, `strategos: ${message}\n`);
    process.kill(process.pid, "SIGKILL");
  };

  let lastPause = 0;
  let busyPolls = 0;

  /**
   * Called at each poll of the watchdog. Returns whether the watched thread, after its deadline or
   * Ctrl-C, has stayed busy for longer than `grace` without yielding to the event loop.
   */
  const pollOverrun = (
    { pauses, interrupted, times, grace }: Overrun,
    isBusy: boolean,
  ): boolean => {
    const [since = Infinity, deadline = Infinity] = times;
    const now = process.uptime();
    const isLate = now >= (Atomics.load(interrupted, 0) === 1 ? since : deadline);
    const pause = Atomics.load(pauses, 0);
    busyPolls = isLate && pause === lastPause ? busyPolls + Number(isBusy) : 0;
    lastPause = pause;
    return (busyPolls * POLL_MS) / 1000 > Math.max(grace.seconds, grace.share * (now - since));
  };

  // This timer keeps the thread alive while it waits for the inspector's responses.
  setInterval(() => {}, 2 ** 30);
  for (let beat = 0, spent = 0; ;) {
    Atomics.wait(limit, 0, 0);
    const before = cpuTime();
    const start = performance.now();
    await sleep(POLL_MS);

    // `cpuUsage` sums all threads, but the watched thread can have used at most the elapsed time.
    const used = Math.min(cpuTime() - before, performance.now() - start);
    const latest = Atomics.load(heartbeat, 0);
    const isSame = latest === beat && beat !== 0;
    spent = isSame ? spent + (used < BUSY_MS ? 0 : used) : 0;
    beat = latest;

    if (watched.overrun !== undefined && pollOverrun(watched.overrun, used >= BUSY_MS))
      await interrupt(0).catch(() => {});
    else if (isSampling && isSame) await interrupt(beat).catch(() => {});
    else if (spent > Atomics.load(limit, 0)) await interrupt(beat).catch(giveUp);
  }
};

/** The memory that the main thread shares with the threads that watch it and receive Ctrl-C. */
export interface WatchdogMemory {
  /** Set to 1 by the thread that receives Ctrl-C. */
  readonly interrupted: Int32Array;
  /** Becomes 1 when a thread starts the watchdog loop, so that no second thread does. */
  readonly started: Int32Array;
  readonly watched: Watched;
}

interface Forwarding extends WatchdogMemory {
  readonly duplicateMs: number;
  /** Set to 1 by the main thread once it has received the interrupt. */
  readonly received: Int32Array;
}

/**
 * Passes the first Ctrl-C on to the main thread, and then watches for a call that does not return.
 * A second Ctrl-C kills the process.
 */
export const forwardInterrupts = (data: Forwarding, load: Load, next: typeof watch): void => {
  const { duplicateMs, received, interrupted, started, watched } = data;
  /** The seconds after Ctrl-C at which a notice is printed if the main thread has not reacted. */
  const NOTICE_SECONDS = 10;
  /** The maximum number of duplicate SIGINTs to ignore: each parent process may forward one. */
  const DUPLICATES = 3;
  const { runInNewContext } = load("node:vm") as typeof Vm;
  const { parentPort } = load("node:worker_threads") as typeof threads;

  const sleep = (ms: number): void =>
    void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

  /**
   * Runs a task until it returns or SIGINT arrives. `breakOnSigint` is the only way in which a
   * thread can receive a signal. Outside all such calls, SIGINT kills the process.
   */
  const untilSigint = (task: () => void): void => {
    try {
      runInNewContext("task()", { task }, { breakOnSigint: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
    }
  };

  let firstAt: number | undefined;

  /**
   * Waits for Ctrl-C, and notifies the main thread. One key press may arrive as several SIGINTs,
   * since parent processes forward the signal. Each SIGINT ends only the innermost call of
   * `untilSigint`, so `duplicates` extra nested calls keep the repeats from killing the process.
   */
  const forward = (duplicates: number): void => {
    untilSigint(() => (duplicates > 0 ? forward(duplicates - 1) : sleep(Infinity)));
    // Notify the main thread of Ctrl-C even if the nested call of `forward` should have done so. A
    // repeated SIGINT may have aborted that call before it reached this line.
    parentPort?.postMessage("SIGINT", []);
    Atomics.store(interrupted, 0, 1);
    firstAt ??= performance.now();
    sleep(firstAt + duplicateMs - performance.now());
  };

  forward(DUPLICATES);
  setTimeout(() => {
    const text = "strategos: still busy with one step; a second Ctrl-C ends it without a report\n";
    if (Atomics.load(received, 0) === 0) (load("node:fs") as typeof Fs).writeSync(2, text);
  }, NOTICE_SECONDS * 1_000);
  if (Atomics.exchange(started, 0, 1) === 0) void next(watched, load);
};

/** Kills a worker process when the pipe from its parent closes. Data on the pipe signals Ctrl-C. */
export const watchParent = ({ interrupted }: WatchdogMemory, load: Load): void => {
  new (load("node:net") as typeof Net).Socket({ fd: 4 })
    .on("close", () => process.kill(process.pid, "SIGKILL"))
    .on("data", () => Atomics.store(interrupted, 0, 1));
};
