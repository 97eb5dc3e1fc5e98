/** Starts, stops and pauses the process of a machine. */
import { within } from "./context.ts";
import { type Death, Incarnation, type Machine, type SimEvent } from "./run.ts";

/** Thrown to stop a process in the middle of a step. It never counts as an uncaught error. */
export class Killed extends Error {
  override readonly name = "Killed";
}

/** Starts a new incarnation, whose first step runs the host's main function. */
export const boot = (machine: Machine, delay: number): void => {
  const { run, main } = machine;
  const incarnation = new Incarnation(machine);
  const start = async (): Promise<void> => {
    machine.hasStarted = true;
    incarnation.started = { monotonic: machine.monotonic(), wall: machine.wall() };
    await main?.(incarnation);
    if (incarnation.isAlive) machine.hasFinished = true;
  };
  const label = (): string => (incarnation.number === 0 ? "starts" : "restarts");
  const fail = (error: unknown): void => raise(incarnation, error, true);
  const begin = (): void => void start().catch(fail);
  incarnation.schedule(delay, { kind: "start", phase: "close", label, run: begin });
  run.mix(incarnation.number);
};

/** Handles an exception or a rejection that the code of an incarnation did not catch. */
export const raise = (incarnation: Incarnation, error: unknown, isRejection: boolean): void => {
  if (!incarnation.isAlive) return;
  try {
    if (within(incarnation, () => incarnation.catches?.(error, isRejection)) === true) return;
  } catch (thrown) {
    error = thrown;
  }
  if (incarnation.isAlive) incarnation.run.uncaught ??= { host: incarnation.machine.name, error };
};

/** Ends the current incarnation. Without power a machine answers nothing, so its messages wait. */
export const kill = (machine: Machine, death: Death, label: string): void => {
  const { run, incarnation, name } = machine;
  if (incarnation !== null) run.log?.add({ time: run.now, kind: death, host: name, label });
  within(null, () => incarnation?.end(death));
  if (death === "power-loss") machine.backlog = [...(machine.backlog ?? [])];
  else release(machine, "timers");
};

type Resumption = "timers" | "poll" | null;

/**
 * Holds back all events of a machine for some time.
 * @param first after a stall Node may poll for I/O before it runs the timers, or after. With null
 * the loop goes on where it is.
 * @param onResume called at the end, unless the process has died.
 */
export const hold = (
  machine: Machine,
  duration: number,
  first: Resumption,
  onResume: () => void = () => {},
): void => {
  const backlog: SimEvent[] = [];
  machine.backlog = backlog;
  if (duration > 0) machine.run.disturb(duration);
  machine.run.after(duration, () => {
    if (machine.backlog !== backlog) return;
    onResume();
    release(machine, first);
  });
};

/** Lets the backlog of a machine run before all other events. */
const release = (machine: Machine, first: Resumption): void => {
  const backlog = machine.backlog ?? [];
  machine.backlog = null;
  if (machine.run.hasPhases) {
    if (first !== null) machine.loop.stallBefore(first);
    for (const event of backlog) machine.defer(event);
    return;
  }
  const rankOf = ({ task: { kind } }: SimEvent): number => {
    if (kind === "start" || kind === "immediate") return 0;
    return (kind === "timer") === (first === "poll") ? 2 : 1;
  };
  for (const event of backlog.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    event.due = 0;
    machine.run.queue.push(event);
  }
};
