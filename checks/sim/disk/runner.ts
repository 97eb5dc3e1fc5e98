/**
 * Runs the system calls that an `fs` operation yields (see `call.ts`), and lets the search inject
 * faults into them. A synchronous operation performs all its calls within the current step. In an
 * asynchronous operation each call is an event with a latency, so other work can come in between.
 */
import { AsyncResource } from "node:async_hooks";
import { createError } from "@jsonjoy.com/fs-core";
import { withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { withoutStackTraces } from "../../base/errors.ts";
import { threadPoolPointName } from "../builtins/thread-pool.ts";
import { AbortError } from "../builtins/errors.ts";
import type { ChoicePoint } from "../kernel/choices.ts";
import { currentIncarnation } from "../kernel/context.ts";
import { type DiskFault, faultsOf } from "../kernel/faults.ts";
import { hold, Killed } from "../kernel/lifecycle.ts";
import type { Incarnation, SimEvent, Task } from "../kernel/interfaces.ts";
import { Refusal } from "../kernel/incarnation.ts";
import { TICK } from "../kernel/time.ts";
import type { SystemCall, CallSequence } from "./call.ts";
import { type DiskErrorCode, Errno, throwErrno } from "./errno.ts";
import { type SharedDiskWatch, watchIfShared } from "./sharing.ts";
import { System } from "./system.ts";

type Result = { readonly error: unknown } | { readonly value: unknown };

export type FsCallback = (error: unknown, value?: unknown) => void;

/** Runs the `fs` operations of one simulated process. */
export class Runner {
  readonly system: System;
  /** The choice point at which the search picks the latency of each asynchronous call. */
  readonly latencyPoint: ChoicePoint;
  /** The asynchronous calls that are yet to take effect, with their operations. */
  readonly inFlight = new Map<SystemCall, AsyncOperation>();
  readonly #sharing: SharedDiskWatch | null;
  #syncOperationCount = 0;
  /** The number of the latest step in which this process made a synchronous disk call. */
  #lastSyncStep = -1;

  constructor(incarnation: Incarnation) {
    const { run, machine } = incarnation;
    this.system = new System(incarnation);
    this.#sharing = watchIfShared(this.system);
    this.latencyPoint = run.jitterPoint(`disk ${machine.name}`, [0, ...run.reach.given]);
  }

  runSync<T>(calls: CallSequence<T>): T {
    const operation = ++this.#syncOperationCount;
    for (let next = calls.next(); ;) {
      if (next.done === true) return next.value;
      if ("then" in next.value) {
        const error = new TypeError("Expected a boolean from the filter, but got a promise");
        throw withCode(error, "ERR_INVALID_RETURN_VALUE");
      }
      next = resume(calls, this.#performSync(next.value, operation));
    }
  }

  /** Starts an operation, and calls `done` in a later step. Invalid arguments throw immediately. */
  runWithCallback(calls: CallSequence<unknown>, done: FsCallback): void {
    new AsyncOperation(this, calls, done).start();
  }

  runAsPromise<T>(calls: CallSequence<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.runWithCallback(calls, (error, value) =>
        error === null ? resolve(value as T) : reject(error),
      );
    });
  }

  /** Lets the search choose an error or a delay for a call. Returns null if it injects neither. */
  chooseFault({ effect, target }: SystemCall): DiskFault | null {
    const { run, machine } = this.system.incarnation;
    const isExempt = effect === "closes" || (effect === "reads" && this.system.isReal(target));
    return isExempt ? null : faultsOf(run).chooseDiskFault(machine);
  }

  /**
   * Performs a system call, or makes it fail if `fault` is an error.
   * @param operation numbers the synchronous function that makes the call; null if it is asynchronous.
   */
  perform(call: SystemCall, fault: DiskFault | null, operation: number | null): Result {
    const noteResult = this.#sharing?.observe(call, operation);
    const result = this.#attempt(call, fault, operation === null ? errorWithoutStack : errorOf);
    noteResult?.("value" in result);
    return result;
  }

  /** @param toError builds Node's error from the code of a failed call. */
  #attempt(call: SystemCall, fault: DiskFault | null, toError = errorOf): Result {
    try {
      if (fault === null || "delay" in fault) return { value: call.perform() };
      const code = this.#needsSpace(call) ? fault.code : "EIO";
      return { value: (call.performFailing ?? throwErrno)(code) };
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      this.system.incarnation.run.mixData(error.code);
      return { error: toError(error.code, call) };
    }
  }

  /**
   * Describes a call for the trace. Use it before the call is performed, since the path of a
   * descriptor is unknown after `close`.
   */
  labelOf(call: SystemCall): string {
    const { name, detail } = call;
    const path = this.pathsOf(call).join(" to ");
    return `${name} ${path}${detail === undefined ? "" : ` ${detail()}`}`;
  }

  pathsOf({ target, dest }: SystemCall): readonly string[] {
    return [this.system.pathOf(target), ...(dest === undefined ? [] : [dest])];
  }

  #needsSpace({ effect, target, dest }: SystemCall): boolean {
    if (effect !== "creates") return effect === "grows";
    return !this.system.volume.exists(dest ?? String(target));
  }

  #performSync(call: SystemCall, operation: number): Result {
    const { incarnation } = this.system;
    const { run, machine } = incarnation;
    const isReadOnly = call.effect === "reads" || call.effect === "closes";
    // The caller may be a property instead of the host, if the property calls a method of an object
    // that the host created. No faults or delays are injected into such calls.
    const isCalledByHost = currentIncarnation() === incarnation;
    if (!incarnation.isAlive && (isCalledByHost || !isReadOnly))
      throw new Killed(`${machine.name} has crashed`);
    if (!isCalledByHost || (isReadOnly && this.system.isReal(call.target)))
      return this.#attempt(call, null);

    if (!isReadOnly) faultsOf(run).injectMidStep(incarnation);
    if (call.effect !== "closes") {
      this.#offerOverlaps(call);
      this.#noteRepeatedCall();
    }
    const fault = this.chooseFault(call);
    if (fault !== null && "delay" in fault) {
      run.assume({ kind: "slow-after-step" }, "pass");
      this.#sharing?.stall(fault.delay);
      hold(machine, fault.delay, "timers");
    }

    run.mixData(call.name);
    if (run.log === null) return this.perform(call, fault, operation);
    const label = this.labelOf(call);
    const paths = this.pathsOf(call);
    const result = this.perform(call, fault, operation);
    const note = withResult(label, resultText(call, result));
    run.log.addDiskCall({ paths, isChange: hasWritten(call, result) }, note);
    return result;
  }

  /**
   * Node's thread pool does not wait for a step to end. So the search chooses whether each pending
   * asynchronous call on the same path takes effect before this synchronous one.
   */
  #offerOverlaps(call: SystemCall): void {
    const { run, machine } = this.system.incarnation;
    const resolvedPathsOf = (of: SystemCall): string[] =>
      this.pathsOf(of).map((path) => this.system.resolve(path));

    for (const [pending, operation] of this.inFlight) {
      const { effect } = pending;
      if (effect === "closes" || (effect === "reads" && call.effect === "reads")) continue;
      const paths = resolvedPathsOf(call);
      if (!resolvedPathsOf(pending).some((path) => paths.includes(path))) continue;

      if (!run.compatibility.hasHostEnvironment) run.assume({ kind: "no-disk-overlap" }, "pass");
      else if (run.chooseOtherOrder(`overlap ${machine.name}`)) operation.performEarly();
    }
  }

  #noteRepeatedCall(): void {
    const { run } = this.system.incarnation;
    const isRepeated = this.#lastSyncStep === run.steps;
    this.#lastSyncStep = run.steps;
    if (isRepeated && this.#sharing !== null) run.assume({ kind: "no-disk-interleaving" }, "pass");
  }
}

const createRunner = (incarnation: Incarnation): Runner => new Runner(incarnation);

export const runnerOf = (incarnation: Incarnation): Runner => incarnation.extension(createRunner);

/**
 * An asynchronous `fs` operation in progress. Each of its system calls takes effect in an event of
 * its own, and a final event runs the callback. It extends `AsyncResource`, so that the callback
 * runs in the caller's `AsyncLocalStorage` context.
 */
class AsyncOperation extends AsyncResource implements Task {
  readonly kind = "disk";
  readonly phase = "poll";
  readonly source: string;
  readonly #runner: Runner;
  readonly #steps: CallSequence<unknown>;
  readonly #done: FsCallback;
  #call: SystemCall | null = null;
  #fault: DiskFault | null = null;
  /** The result of the pending call, if it has taken effect before its event. */
  #earlyResult: Result | null = null;
  /** Describes the latest system call and its result. It is updated only in traced runs. */
  #label = "disk call";
  /**
   * The stack trace of the user's code that started the operation; null unless the run is traced.
   */
  #stack: Error | null = null;

  constructor(runner: Runner, calls: CallSequence<unknown>, done: FsCallback) {
    super("SimDisk", { requireManualDestroy: true });
    this.source = threadPoolPointName(runner.system.incarnation);
    this.#runner = runner;
    this.#steps = calls;
    this.#done = done;
  }

  start(): void {
    try {
      this.#proceed(this.#steps.next());
    } catch (error) {
      if (!(error instanceof AbortError)) throw error;
      this.#scheduleCallback(error);
    }
  }

  label(): string {
    this.#label = this.#runner.labelOf(this.#call!);
    return this.#label;
  }

  /** Lets the pending call take effect within the current step. Its event still reports the result. */
  performEarly(): void {
    const call = this.#call!;
    const { log } = this.#runner.system.incarnation.run;
    log?.note(`meanwhile, the thread pool completes ${this.#runner.labelOf(call)}`);
    this.#earlyResult = this.#perform(call);
  }

  #perform(call: SystemCall): Result {
    const { log } = this.#runner.system.incarnation.run;
    this.#runner.inFlight.delete(call);
    const paths = log === null ? [] : this.#runner.pathsOf(call);
    const result = this.#runner.perform(call, this.#fault, null);
    log?.addDiskCall({ paths, isChange: hasWritten(call, result) });
    return result;
  }

  run(): void {
    const { run } = this.#runner.system.incarnation;
    const call = this.#call!;

    try {
      const result = this.#earlyResult ?? this.#perform(call);
      this.#earlyResult = null;
      const text = run.log === null ? "" : resultText(call, result);
      if (text !== "") run.log?.note(text);
      this.#label = withResult(this.#label, text);
      this.runInAsyncScope(() => this.#resume(result));
    } catch (error) {
      if (!(error instanceof Refusal) || run.problem === null) throw error;
      // Report the problem where the operation was started: the current stack has no user code.
      run.problem = { ...run.problem, stack: this.#stack ?? run.problem.stack };
    }
  }

  #resume(result: Result): void {
    let next;
    try {
      next = resume(this.#steps, result);
    } catch (error) {
      return this.#scheduleCallback(error);
    }
    this.#proceed(next);
  }

  #proceed({ done, value }: ReturnType<CallSequence<unknown>["next"]>): void {
    const runner = this.#runner;
    if (!runner.system.incarnation.isAlive) return;
    if (done === true) return this.#scheduleCallback(null, value);
    if ("then" in value)
      return void value.then(
        (awaited) => this.#resume({ value: awaited }),
        (error: unknown) => this.#resume({ error }),
      );

    const { latencyPoint: point, system } = runner;
    const latency = system.incarnation.run.chooseLatency(point);
    this.#call = value;
    const fault = runner.chooseFault(value);
    this.#fault = fault;

    runner.inFlight.set(value, this);
    system.incarnation.run.mixData(value.name);
    const event = this.#schedule(fault !== null && "delay" in fault ? fault.delay : latency, this);
    event.latency = { site: point.name, index: point.count };
  }

  #scheduleCallback(error: unknown, value?: unknown): void {
    const run = (): void => this.runInAsyncScope(this.#done, null, error, value);
    // An operation without system calls must take some time, or a loop of them would starve timers.
    const delay = this.#call === null ? TICK : 0;
    const { phase, source } = this;
    const label = (): string => this.#label;
    // The callback runs in the same poll phase of Node's event loop in which the operation's last
    // system call completed.
    const continues = this.#call !== null;
    this.#schedule(delay, { kind: "immediate", phase, source, continues, label, run });
  }

  #schedule(delay: number, task: Task): SimEvent {
    const event = this.#runner.system.incarnation.schedule(delay, task);
    if (event.origin !== null) {
      this.#stack ??= event.origin.stack;
      event.origin.stack = this.#stack;
    }
    return event;
  }
}

const errorOf = (code: DiskErrorCode, { name, target, dest }: SystemCall): Error =>
  createError(code, name, typeof target === "string" ? target : "", dest);

/** Builds the error of an asynchronous `fs` call without stack frames, as real Node does. */
const errorWithoutStack: typeof errorOf = (code, call) =>
  withoutStackTraces(() => errorOf(code, call));

const resume = <T>(calls: CallSequence<T>, result: Result): ReturnType<CallSequence<T>["next"]> =>
  "error" in result ? calls.throw(result.error) : calls.next(result.value);

const hasWritten = ({ effect, keepsContents = false }: SystemCall, result: Result): boolean =>
  effect !== "reads" && effect !== "closes" && !keepsContents && "value" in result;

const resultText = ({ describeResult: shows }: SystemCall, result: Result): string =>
  "error" in result
    ? (result.error as { code: DiskErrorCode }).code
    : (shows?.(result.value as never) ?? "");

const withResult = (label: string, result: string): string =>
  result === "" ? label : `${label}: ${result}`;
