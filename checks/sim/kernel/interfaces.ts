/**
 * The four objects that make up the state of a simulation. Simulated built-ins (timers, sockets,
 * files) are written against these interfaces.
 *
 * - A `Run` is one execution of a world. It owns virtual time, the event queue and the machines.
 * - A `Machine` is a host across its crashes: its name, clocks, disk and event loop.
 * - An `Incarnation` is the process of a host, from one start to its exit or crash.
 * - A `SimEvent` is a callback that is due at some virtual time. Running a host's event, with the
 *   ticks and microtasks that it causes, is one *step*.
 *
 * The four refer to each other, so they are declared together. They are implemented in `run.ts`,
 * `machine.ts`, `incarnation.ts` and `event.ts`.
 */
import type { StepCause } from "./cause.ts";
import type { Random } from "../../base/random.ts";
import type { AssumptionScope, WorldAssumption, WorldWarning } from "./caveats.ts";
import type { ChoicePoint, RunChoices } from "./choices.ts";
import type { Compatibility } from "./compatibility.ts";
import type { EventLoop, LoopTask } from "./event-loop.ts";
import type { EventQueue } from "./event-queue.ts";
import type { Extensible } from "./extensible.ts";
import type { Origin, RunLog } from "./log.ts";
import type { RefusalReason } from "./refusal-reason.ts";

/** One execution of a world, from its setup to its last step. */
export interface Run extends Extensible {
  /** The wall-clock time at which the run starts, in ms since 1970. */
  epoch: number;
  /** The seed from which each simulated process derives its random numbers. */
  readonly seed: number;
  /** The latencies, in ms, that a network message may have besides the default latency. */
  readonly delays: readonly number[];
  readonly reach: DelayBounds;
  readonly compatibility: Compatibility;
  readonly choices: RunChoices;
  /** The record from which a trace is built. It is null in most runs, since logging is slow. */
  readonly log: RunLog | null;
  /** Identifies the search that this run belongs to. It serves only as a key of maps. */
  readonly search: object;
  /**
   * Runs long work outside the simulation, such as a migrator, with a signal that a timeout or an
   * interrupt aborts. An error after the abort is not blamed on the world.
   */
  runAbortably: <T>(work: (signal: AbortSignal) => Promise<T>) => Promise<T>;

  /** Virtual time since the start of the run, in milliseconds. */
  now: number;
  /** The virtual time by which all faults and delays that were injected so far are over. */
  quietAt: number;
  /**
   * The virtual time at which the set-up of applications has ended, and from which the run's
   * `duration` counts. It is infinite during the set-up, and 0 in a world without applications.
   */
  setUpUntil: number;
  /** Whether the world has called `w.app`. */
  hasApps: boolean;
  /** The number of steps that have begun. */
  steps: number;
  nextEventId: number;
  /** The machines, by their names in lower case. */
  readonly machines: Map<string, Machine>;
  readonly queue: EventQueue<SimEvent>;
  /** The machines with events that have left the queue, and wait for their event-loop phase. */
  readonly waiting: Set<Machine>;
  /** The cause of the current step; null between steps, or if it has none. */
  cause: StepCause | null;
  /** How often code has read a clock in the current step. A high count reveals busy-waiting. */
  clockReads: number;
  /** The number of the latest step during or after which a host or a property read a clock. */
  clockReadAt: number;
  /** The durations of the timers that hosts have set. The search tries delays that outlast them. */
  readonly timers: Set<number>;

  /**
   * Real asynchronous work, such as a query to a real server, that must finish before the next
   * step. Virtual time stands still meanwhile.
   */
  readonly outside: (() => Promise<void>)[];
  /** Whether the next step must wait for real work outside the simulation. */
  readonly isSuspended: boolean;

  /**
   * A hash of all that has happened. If two runs of one schedule have different digests, the world
   * is nondeterministic.
   */
  digest: number;
  /**
   * Whether the simulator checks in this run that hosts use no real resources, such as sockets. It
   * does so in runs that test determinism or record a trace. In such a run, a driver must ask its
   * real server instead of answering from a cache.
   */
  isAudited: boolean;

  problem: RunProblem | null;
  /** The first exception or rejection that its host did not handle. */
  uncaught: {
    readonly host: string;
    readonly error: unknown;
    readonly isExit?: true;
    readonly isEndlessStep?: true;
  } | null;
  /** Whether an endless step of a host counts as its uncaught error. By default it is a `problem`. */
  blamesEndlessStep: (host: string) => boolean;
  /** Probable mistakes in the user's world, by text, each with the stack of its cause if known. */
  readonly warnings: Map<string, { readonly warning: WorldWarning; readonly stack: Error | null }>;
  /**
   * The ways in which this run may differ from a real execution, which can hide a violation or
   * cause one. The keys are their texts, so that each is kept once.
   */
  readonly assumptions: Map<string, WorldAssumption>;
  /**
   * Assumptions that can hide a violation but not cause one, such as an order of events that the
   * search leaves out. The report of a violation omits them.
   */
  readonly passAssumptions: Map<string, WorldAssumption>;
  assume(assumption: WorldAssumption, scope?: AssumptionScope): void;
  /** Records a warning. `stackOf` is called only the first time, since a stack trace is slow. */
  warn(warning: WorldWarning, stackOf?: () => Error | null): void;

  /** Called before each step, after the step's event has left the queue. */
  onStep: ((event: SimEvent) => void) | null;
  /** Called when a host has crashed within a step, before the exception that unwinds its code. */
  onMidStepCrash: (host: string) => void;
  /** Receives the output of hosts; null unless a property checks their logs. */
  onPrint: ((machine: Machine, text: string) => void) | null;
  /** Clean-up functions, which are called after the last step. */
  readonly onEnd: (() => void)[];

  /**
   * Lists the hosts' events that are yet to run, in no particular order. It omits the backlog of a
   * paused machine, and looks at no more than `MAX_PENDING` events of each queue.
   */
  pending(): readonly SimEvent[];
  /**
   * Schedules an action of the simulator itself, such as the end of a partition. The action runs in
   * no host, and is not a step.
   */
  scheduleInternal(delay: number, action: () => void): SimEvent;
  /**
   * Notes that an injected fault or delay lasts for `duration` ms from now, so that the run
   * continues until its effects can show.
   */
  noteDisturbance(duration: number): void;
  /**
   * Returns the delay, in virtual ms, for a new `setImmediate` callback. It is normally tiny. But
   * code may poll with `setImmediate` while it waits for an injected delay or fault to end, which
   * would take millions of steps. So after many such calls the returned delay grows.
   */
  nextImmediateDelay(): number;

  /**
   * Lets the search choose among the outcomes of a fault, such as `["FIN", "RST"]` for a connection
   * of a crashed host. The first outcome is the default.
   * @param name the name of the choice point.
   */
  chooseOutcome<T extends string>(name: string, outcomes: readonly [T, ...T[]]): T;
  /**
   * Lets the search choose between two orders that Node allows, at a choice point such as
   * `accept a>b`. Returns false for the default order, and true for the alternative.
   */
  chooseOtherOrder(name: string): boolean;
  /**
   * Returns the choice point for a latency within one machine, such as `disk a`. There the search
   * may replace the default latency by one of two short delays (`JITTER`), or by one of
   * `extraDelays`.
   */
  jitterPoint(name: string, extraDelays?: readonly number[]): ChoicePoint;
  /** Lets the search choose the latency of an operation, and returns it in ms. */
  chooseLatency(point: ChoicePoint, defaultLatency?: number): number;

  /** Mixes a 32-bit number into `digest`, the hash by which two runs are compared. */
  mix(value: number): void;
  /** Mixes text or bytes into `digest`. For long data, only the length and the start are hashed. */
  mixData(data: string | Uint8Array): void;
  /**
   * Records why the world cannot be simulated, which ends the run after the current step. Only the
   * first report of a run is kept.
   */
  report(message: string, host: string | null, stack: Error | null, isEndlessStep?: boolean): void;
}

/**
 * A reason why a world cannot be simulated, such as a use of a real socket. It ends the search with
 * the verdict `invalid-model`, and is never a violation.
 */
export interface RunProblem {
  /**
   * Whether a step has exceeded its time limit. Callers do not repeat such a run to find the source
   * line, since it would hang just as long again.
   */
  readonly isEndlessStep?: boolean;
  readonly message: string;
  readonly host: string | null;
  /** Holds the stack trace of the code that caused the problem; null if that code is unknown. */
  readonly stack: Error | null;
}

/**
 * What the search needs in order to delay I/O, such as a message: the upper limit on a delay, and
 * the times at which the delayed I/O could race with a message.
 */
export interface DelayBounds {
  /** The longest time that a message may take, in ms. */
  readonly longest: number;
  /**
   * The latencies, in ms, that the user has listed in the option `delays`; empty if it is not set.
   * The search tries them for disk calls as well as for messages.
   */
  readonly given: readonly number[];
  /** For each host name, the times at which messages reach that host in the fault-free run. */
  readonly arrivals: ReadonlyMap<string, readonly number[]>;
}

/** The part of a host that survives its crashes: its name, clocks and disk. */
export interface Machine {
  readonly run: Run;
  readonly name: string;
  /** The index of this machine in the order of creation, from 0. */
  readonly id: number;
  /**
   * The host's main function, which runs at each start and restart. It is null for the simulator's
   * helper machines, which never fail. They serve the objects passed to `host.remote`, or evaluate
   * the properties.
   */
  readonly main: ((incarnation: Incarnation) => unknown) | null;
  readonly env: Readonly<Record<string, string>>;
  readonly loop: EventLoop<SimEvent>;
  /**
   * The host's disk. If the world gives the host none, this is null until the host first uses the
   * file system.
   */
  disk: Storage | null;

  /** The running process; null while the host is down. */
  incarnation: Incarnation | null;
  /** How many processes this host has had so far, including the current process. */
  incarnations: number;
  /** Whether the host's main function was called in any incarnation. */
  hasStarted: boolean;
  /** Whether the host's main function has returned in any incarnation. */
  hasFinished: boolean;
  /** The virtual time at which the main function, or an async function that it called, last ran. */
  resumedAt: number;
  /** Whether a failing exit status is no error, as under a supervisor. */
  mayExit: boolean;
  /**
   * While the machine is paused, busy or without power, this collects the events that become due.
   * It is null at all other times.
   */
  backlog: SimEvent[] | null;

  /** The sum of the injected jumps of the wall clock, in ms. */
  clockOffset: number;
  /** The speed of this machine's clocks, in local milliseconds per virtual millisecond. */
  clockRate: number;
  /** The offset of the monotonic clock, which shows `clockBase + run.now * clockRate`. */
  clockBase: number;

  /** Lists this host and all that share its disk. They count as processes of one computer. */
  colocated(): Machine[];
  /**
   * Makes a due event wait until the machine's event loop reaches the right phase, such as timers
   * or I/O.
   * @param isFirst puts the event ahead of the other waiting events, except those that continue the
   * work of the current phase, such as a socket's next read (`task.continues`).
   */
  defer(event: SimEvent, isFirst?: boolean): void;
  /**
   * Schedules an event of this machine, usually in the run's queue. The exception is an event that
   * is already due while other events of the machine wait for their event-loop phase: it is passed
   * to `defer`, to wait with them. Waiting events run before those in the queue, so they could
   * otherwise move the loop past the new event's phase.
   */
  enqueue(event: SimEvent, isFirst?: boolean): void;
  /** Reads the monotonic clock, in ms. The run records that a clock was read. */
  monotonic(): number;
  /** Reads the wall clock, as `Date.now` does. */
  wall(): number;
}

/** The part of a simulated disk that the kernel needs in order to inject a power loss. */
export interface Storage {
  /** The working directory of the hosts that use this disk. */
  readonly cwd: string;
  /** Whether a host has changed a file or a directory. */
  readonly wasWritten: boolean;
  /**
   * Reverts the changes that were not fsynced: `all` of them, or only the `data` of files while new
   * directory entries survive.
   */
  readonly losePower: (lost: "all" | "data") => void;
}

/**
 * How an incarnation ends. After an exit or a crash the operating system closes its connections;
 * after a power loss its peers hear nothing.
 */
export type Death = "exit" | "crash" | "power-loss";

/** One process of a host, from a start to a crash. It has its own modules and random numbers. */
export interface Incarnation extends Extensible {
  readonly run: Run;
  readonly machine: Machine;
  /** The number of earlier incarnations of the host. */
  readonly number: number;
  readonly random: Random;
  isAlive: boolean;
  /** What the machine's clocks showed when this process started, in ms. */
  started: { monotonic: number; wall: number };
  /**
   * Receives uncaught errors, as `process.on("uncaughtException")` does. If it returns true, the
   * error is handled and is no violation.
   */
  handleUncaught: ((error: unknown, isRejection: boolean) => boolean) | null;
  /** Adds to the message of an unsupported feature how to do without it. Set by the module loader. */
  addAdvice?: (message: string) => string;
  /** Called once when the incarnation ends, outside of any host, but not at the end of a run. */
  readonly onDeath: Set<(death: Death) => void>;
  /**
   * Whether this process's stdout and stderr are needed, for a trace or for a property that checks
   * logs.
   */
  readonly isOutputRead: boolean;

  /** Runs a task as a step after `delay` virtual ms, unless this incarnation has ended by then. */
  schedule(delay: number, task: Task): SimEvent;
  /**
   * Starts a timer of Node itself or of the operating system, such as a TCP timeout, which fires
   * after `delay` virtual ms.
   * @param duration the timer's length in ms on the host's clock. Pass it to have the timer treated
   * like those of user code: the search then tries delaying I/O until just before or after it.
   */
  setTimer(delay: number, label: () => string, run: () => void, duration?: number): SimEvent;
  /**
   * Adds a line to the trace. For text that is slow to build, use `run.log?.note`, which skips its
   * argument in runs without a log.
   */
  note(text: string): void;
  /** Writes to standard output or standard error. */
  print(chunk: string | Uint8Array): void;
  /** Ends the search, because the calling code does something that cannot be simulated. */
  report(message: string): void;
  /** Ends the search as `report` does, and throws a `Refusal` to stop the calling code. */
  refuse(reason: RefusalReason): never;
  /**
   * Ends the process and drops all its events. Its pending promises then never settle, so no
   * `catch` or `finally` runs.
   */
  end(death: Death): void;
}

/** The callback of an event, with its description and its phase of the event loop. */
export interface Task extends LoopTask {
  /** Describes the task for a trace. It is called only if the run keeps a log. */
  readonly label: () => string;
  readonly run: () => void;
}

/** A task that is scheduled for some virtual time. */
export interface SimEvent {
  readonly task: Task;
  /** The machine that runs the task; null for an action of the simulator, such as a restart. */
  readonly machine: Machine | null;
  /**
   * The event is dropped if this incarnation has ended. It is null for a message, which goes to
   * whichever process runs on the machine when it arrives.
   */
  readonly incarnation: Incarnation | null;
  /** The link that carries the message; null if the event is no message. */
  gate: DeliveryGate | null;
  /** Where the event was scheduled; null if the run keeps no log. */
  origin: Origin | null;
  cause: StepCause | null;
  /** Numbers the hosts' events in the order of their creation. */
  id: number;

  /** The virtual time at which the operation began, for example when the message was sent. */
  since: number;
  /** The virtual time from which the event may run. */
  due: number;
  /** The queue's insertion number, which breaks ties between equal due times. */
  order: number;
  /**
   * The event may not run until its machine's event loop has reached this position.
   * `EventLoop.position` counts the phases (timers, I/O, immediates, ...) that the loop has passed.
   */
  earliest: number;
  isCancelled: boolean;

  /**
   * Whether the search was offered the choice to postpone this I/O event, and declined. The
   * scheduler then does not ask again.
   */
  isOffered: boolean;
  /** Whether the search has postponed this event at least once. */
  isPostponed: boolean;
  /**
   * The choice that decided this event's latency, such as number 4 at the choice point `net a>b`.
   * The systematic search uses it to skip the other latencies at that choice if they would leave
   * the order of events unchanged. Null if delaying this event would also delay others, such as
   * later messages on its link.
   */
  latency: { readonly site: string; readonly index: number } | null;
  /**
   * Before an event runs, the scheduler asks the search whether to inject a fault or keep the host
   * briefly busy. This is `run.steps` when it last asked for this event; null if it has not asked
   * yet.
   */
  chosenAt: number | null;
}

/** The scheduler's view of the link that carries a message. The link may block the delivery. */
export interface DeliveryGate {
  readonly from: Machine;
  /** Whether the message stays within one machine. */
  readonly isLocal: boolean;
  /** The longest time that the message may take, in ms. */
  readonly longest: number;
  /** Whether a partition currently blocks the link. */
  readonly isCut: boolean;
  /**
   * Called when the message is about to be delivered. Returns false if a partition blocks it; the
   * link then schedules it again when a partition heals.
   */
  readonly tryPass: () => boolean;
}
