/** Starts, stops and pauses the process of a simulated host (a `Machine`). */
import { callAsMain, within } from "./context.ts";
import { KernelIncarnation } from "./incarnation.ts";
import type { Death, Incarnation, Machine, SimEvent } from "./interfaces.ts";
import { failDespiteCatch, isFailedAssertion } from "./late-failures.ts";
import { LATENCY } from "./time.ts";

/** Thrown to stop a process in the middle of a step. It never counts as an uncaught error. */
export class Killed extends Error {
  override readonly name = "Killed";
}

/** Starts a new process on a simulated host. Its first step runs the host's main function. */
export const boot = (machine: Machine, delay: number): void => {
  const { run, main } = machine;
  const incarnation = new KernelIncarnation(machine);

  const start = async (): Promise<void> => {
    machine.hasStarted = true;
    machine.resumedAt = run.now;
    incarnation.started = { monotonic: machine.monotonic(), wall: machine.wall() };
    await main?.(incarnation);
    if (incarnation.isAlive) machine.hasFinished = true;
  };
  const label = (): string => (incarnation.number === 0 ? "starts" : "restarts");
  const fail = (error: unknown): void => {
    raise(incarnation, error, true);
    // The rest of the function is not tested, even if a listener of `process` has handled the error.
    if (run.uncaught === null) failDespiteCatch(incarnation, error);
  };
  const begin = (): void => callAsMain(() => void start().catch(fail));

  incarnation.schedule(delay, { kind: "start", phase: "close", label, run: begin });
  run.mix(incarnation.number);
};

/** Lets the search delay the first start of a host. Returns the delay in ms, by default 0. */
export const startLatency = ({ run, name }: Machine): number =>
  run.chooseLatency(run.jitterPoint(`start ${name}`)) - LATENCY;

/** Handles an exception or a rejection that the code of a simulated process did not catch. */
export const raise = (incarnation: Incarnation, error: unknown, isRejection: boolean): void => {
  if (!incarnation.isAlive) return;
  if (isFailedAssertion(error)) failDespiteCatch(incarnation, error);

  try {
    if (within(incarnation, () => incarnation.handleUncaught?.(error, isRejection)) === true)
      return;
  } catch (thrown) {
    error = thrown;
  }

  if (incarnation.isAlive) incarnation.run.uncaught ??= { host: incarnation.machine.name, error };
};

/** Ends a process whose step has exceeded the time limit, as its uncaught error. */
export const raiseEndlessStep = (incarnation: Incarnation, stack: Error | null): void => {
  const { run, machine } = incarnation;
  run.uncaught ??= { host: machine.name, error: stack, isEndlessStep: true };
  // How far the loop has got depends on the machine, and must not make two runs seem to differ.
  run.digest = run.steps;
  within(null, () => incarnation.end("exit"));
};

/**
 * Ends the process of a simulated host. After a power loss the operating system is down too, and
 * cannot reset connections, so incoming messages wait until the host restarts.
 * @param label the text that a trace shows for this step.
 */
export const kill = (machine: Machine, death: Death, label: string): void => {
  const { run, incarnation, name } = machine;
  if (incarnation !== null) run.log?.add({ time: run.now, kind: death, host: name, label });
  within(null, () => incarnation?.end(death));

  if (death === "power-loss") machine.backlog = [...(machine.backlog ?? [])];
  else release(machine, "timers");
};

type Resumption = "timers" | "poll" | null;

/**
 * Pauses a simulated host for `duration` ms. Events that become due meanwhile wait in its
 * `backlog`.
 * @param resumeAt whether the event loop then runs timers or polls for I/O first; real Node may do
 * either. With null, the loop continues where it was.
 * @param onResume called when the pause ends, unless the process has died.
 */
export const hold = (
  machine: Machine,
  duration: number,
  resumeAt: Resumption,
  onResume: () => void = () => {},
): void => {
  const backlog: SimEvent[] = [];
  machine.backlog = backlog;
  if (duration > 0) machine.run.noteDisturbance(duration);

  machine.run.scheduleInternal(duration, () => {
    if (machine.backlog !== backlog) return;
    onResume();
    release(machine, resumeAt);
  });
};

/** Ends a machine's pause. The events that were held back then run before the rest of the queue. */
const release = (machine: Machine, resumeAt: Resumption): void => {
  const backlog = machine.backlog ?? [];
  machine.backlog = null;

  if (machine.run.compatibility.hasLoopPhases) {
    if (resumeAt !== null) machine.loop.stallBefore(resumeAt);
    for (const event of backlog) machine.defer(event);
    return;
  }

  // Replay tokens of version 1 run without simulated event-loop phases. Sorting the held-back
  // events by kind approximates the order that the phases would give.
  const rankOf = ({ task: { kind } }: SimEvent): number => {
    if (kind === "start" || kind === "immediate") return 0;
    return (kind === "timer") === (resumeAt === "poll") ? 2 : 1;
  };
  for (const event of backlog.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    event.due = 0;
    machine.run.queue.push(event);
  }
};
