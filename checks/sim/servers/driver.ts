/**
 * The public interface for putting a real server, such as a database, into a simulated world. A
 * *driver* is a proxy: ordinary asynchronous code that runs outside the simulation, with real
 * sockets. It serves each simulated connection in a *session*. Virtual time stands still while the
 * driver runs, and only one session runs at a time. `postgres/driver.ts` follows a request through.
 */
import type { AssumptionScope, WorldAssumption } from "../kernel/caveats.ts";
import type { Compatibility } from "../kernel/compatibility.ts";

/**
 * Connects a real server, such as a database, to a simulated world, as in
 * `w.server("mysql", driver)`. The driver runs outside the simulation, and passes on the bytes of
 * each simulated connection.
 * @category Drivers for other servers
 */
export interface ServerDriver<Query extends unknown[] = never, Result = unknown> {
  /** The port on which the host listens in the simulated network. */
  readonly port: number;
  /**
   * Starts the server, or connects to it: once for each search and process.
   *
   * @param spawn runs a program in a temporary folder, and returns the folder. The program is
   * stopped and the folder removed when the search or this process ends.
   * @example
   * ```ts
   * import type { RealServer, ServerDriver, ServerProgram } from "strategos/sim";
   *
   * declare const program: ServerProgram;
   * declare const connectTo: (socket: string) => Promise<RealServer>;
   *
   * const driver: ServerDriver = {
   *   port: 11211,
   *   start: async (spawn) => connectTo(`${await spawn(program)}/socket`),
   * };
   * ```
   */
  readonly start: (
    spawn: (program: ServerProgram) => Promise<string>,
  ) => Promise<RealServer<Query, Result>>;
  /**
   * Called once for each connection. Returns a function that describes, for a trace, each chunk of
   * bytes that the client sends.
   */
  readonly describer?: () => (bytes: Uint8Array) => string;
  /** Like `describer`, but gives the full text of a chunk that `describer` abbreviates with `…`. */
  readonly fullDescriber?: () => (bytes: Uint8Array) => string;
}

/**
 * The commands with which a driver's `spawn` starts a real server. Its commands run in a temporary
 * folder; as `nobody` if this process is root.
 * @category Drivers for other servers
 */
export interface ServerProgram {
  /**
   * A command, with its arguments, that prepares the folder before the server starts, as `initdb`.
   */
  readonly setup?: readonly string[];
  /** Returns the command, with its arguments, that runs the server in the foreground. */
  readonly command: (folder: string) => readonly string[];
  /** Tries to reach the server after its start. It is called repeatedly, until it resolves. */
  readonly probe: (folder: string) => Promise<unknown>;
  /** The signal that ends the server and its child processes at once. Default: `KILL`. */
  readonly signal?: "QUIT" | "KILL" | "TERM";
}

/**
 * A running server, as a driver's `start` returns it: the functions by which the simulator resets,
 * uses and stops it. If one of its functions throws, the world is invalid, with that message.
 * @category Drivers for other servers
 */
export interface RealServer<Query extends unknown[] = never, Result = unknown> {
  /** Restores the initial data before each run. */
  readonly reset: (host: ServerHost) => Promise<void>;
  /**
   * Serves a connection, and closes it by returning. If the host crashes or the run ends, the
   * pending call of `client` rejects: roll back in a `finally` block.
   */
  readonly serve: (client: ServerClient) => Promise<void>;
  /**
   * Discards the data that a real crash would lose. Called after the crash has ended all sessions.
   */
  readonly crash?: () => Promise<void>;
  /**
   * Runs a property's query, which must change nothing. Returns undefined if a lock hides the data:
   * the property is then not checked in this state.
   */
  readonly query?: (...query: Query) => Promise<Result | undefined>;
  /**
   * Returns a number that changes whenever the result of the query may change. Without a number,
   * the query is repeated after each step of the server, and whenever time has passed.
   */
  readonly version?: (...query: Query) => number | undefined;
  /** What a passing verdict assumes of the server, as a clause: `its keys have a fixed order`. */
  readonly assumption?: string;
  /**
   * Whether the driver names, with `assume`, each statement that other sessions could affect while
   * it runs. Otherwise a passing verdict assumes that all statements run without interleaving.
   */
  readonly namesStatements?: boolean;
  /**
   * Releases the server at the end of the search. Not called in a worker process, which is killed.
   */
  readonly stop: () => Promise<void>;
}

/**
 * The simulated host that stands for a real server in one run, with its clock and random numbers.
 * @category Drivers for other servers
 */
export interface ServerHost {
  /** The host's name, as given to `w.server`. */
  readonly name: string;
  /**
   * Whether this run tests that the world is deterministic, or records a trace. A driver must then
   * ask the real server, and not answer from a cache.
   */
  readonly isAudited: boolean;
  /** Whether an application is being set up, during which the search varies nothing. */
  readonly isQuiet: boolean;
  /**
   * Whether each reading of the clock within a statement should be later than the last. It is false
   * for replay tokens of versions 1 and 2, unless the world calls `w.app`.
   */
  readonly advancesClockReadings: boolean;
  /**
   * Reads the host's simulated wall clock, in ms since 1970, with a fraction.
   *
   * @example
   * ```ts
   * import type { ServerHost } from "strategos/sim";
   *
   * const hasExpired = (host: ServerHost, expiresAt: number) => host.now() >= expiresAt;
   * ```
   */
  readonly now: () => number;
  /**
   * Returns a random number in [0, 1) that follows from the run's seed, so that a replay repeats
   * it.
   *
   * @example
   * ```ts
   * import type { ServerHost } from "strategos/sim";
   *
   * const pickKey = (host: ServerHost, keys: string[]) =>
   *   keys[Math.floor(host.random() * keys.length)];
   * ```
   */
  readonly random: () => number;
  /**
   * Adds a caveat to the verdict, worded to follow "assuming that". A violation's report shows only
   * the caveats of the violating run. A caveat that is added during a property's query appears
   * there only if that property is the one violated.
   *
   * @param scope `pass` if what is assumed can hide a violation but not cause one, so that only a
   * passing verdict names it. Default: `any`.
   * @example
   * ```ts
   * import type { ServerHost } from "strategos/sim";
   *
   * declare const host: ServerHost;
   * host.assume("the cache evicts no key", "pass");
   * ```
   */
  readonly assume: (text: string, scope?: "any" | "pass") => void;
}

/**
 * The server's end of a simulated connection, which a driver's `serve` gets. The simulation goes on
 * while that call of `serve` (a session) awaits `read`, `step` or `wait`, and stands still while it
 * awaits anything else.
 * @category Drivers for other servers
 */
export interface ServerClient {
  /** The number of the connection, from 1, by which a trace names it: `#2`. */
  readonly id: number;
  /**
   * False once the client has closed or lost the connection. Its earlier writes can still be read.
   */
  readonly isOpen: boolean;
  /** Whether `read` would not have to wait for the client. */
  readonly hasInput: boolean;
  /**
   * Waits for the next chunk of bytes that the client has written. Each chunk arrives in a separate
   * step of the simulation. Returns null once the client has closed and all chunks are read.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const forward: (request: Uint8Array) => Promise<Uint8Array>;
   *
   * const serve = async (client: ServerClient) => {
   *   for (let bytes = await client.read(); bytes !== null; bytes = await client.read())
   *     client.write(await forward(bytes));
   * };
   * ```
   */
  read(): Promise<Uint8Array | null>;
  /**
   * Sends a reply, unless the connection is gone.
   *
   * @param label describes the reply for a trace. Default: its text, or its length.
   * @param stable the part of the reply that must be the same in every run of a schedule. Default:
   * all of it.
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const client: ServerClient;
   * client.write(Buffer.from("STORED\r\n"), () => "the key is stored");
   * ```
   */
  write(bytes: Uint8Array, label?: () => string, stable?: Uint8Array | string): void;
  /**
   * Suspends this connection's handler until a later step of the simulation, so that the search can
   * run other connections first.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const execute: (command: string) => Promise<Uint8Array>;
   *
   * // Other clients may get their turn between the commands of a pipeline.
   * const runPipeline = async (client: ServerClient, commands: string[]) => {
   *   for (const command of commands) {
   *     client.write(await execute(command));
   *     await client.step();
   *   }
   * };
   * ```
   */
  step(label?: string): Promise<void>;
  /**
   * Schedules a step for this session after `ms` of virtual time, or without `ms` as soon as the
   * search allows. The step ends a `wait`. Another session may call this to wake this session.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * // Wakes the connections that wait for a lock.
   * const release = (waiters: ServerClient[]) => {
   *   for (const waiter of waiters) waiter.schedule("the lock is free");
   * };
   * ```
   */
  schedule(label: string, ms?: number): ServerEvent;
  /**
   * Suspends this connection's handler until the client writes or closes, or until a step from
   * `schedule` is due.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const client: ServerClient;
   * const idle = client.schedule("idle timeout", 30_000);
   * await client.wait();
   * if (idle.isDue) client.write(Buffer.from("TIMEOUT\r\n"));
   * else idle.cancel();
   * ```
   */
  wait(): Promise<void>;
  /**
   * Adds a line to the trace, such as `waits for a lock`.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * const reportBlocked = (client: ServerClient, holder: ServerClient) =>
   *   client.note(`waits for a lock of #${holder.id}`);
   * ```
   */
  note(text: string): void;
  /**
   * The virtual ms that the fault `slowStatement` adds to the current statement; usually 0.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const client: ServerClient;
   * const ms = client.slowness();
   * if (ms > 0) {
   *   const end = client.schedule("the slow statement ends", ms);
   *   while (!end.isDue) await client.wait();
   * }
   * ```
   */
  slowness(): number;
  /**
   * Offers the search a preemption point within a statement. Returns the virtual ms for which the
   * session should let others run; usually 0.
   *
   * @param limit the search tries only shorter times than this.
   * @param series a word under which replay tokens count this point, apart from all others. Give one
   * to a new kind of point, so that existing tokens keep their meaning.
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const client: ServerClient;
   * const ms = client.preemption();
   * if (ms > 0) {
   *   const end = client.schedule("resumes its statement", ms);
   *   while (!end.isDue) await client.wait();
   * }
   * ```
   */
  preemption(limit?: number, series?: string): number;
}

/**
 * A step of the simulation that `ServerClient.schedule` has scheduled for a session.
 * @category Drivers for other servers
 */
export interface ServerEvent {
  /** Whether the simulation has reached the scheduled step. */
  readonly isDue: boolean;
  /**
   * Withdraws the scheduled step, if the simulation has not reached it yet.
   *
   * @example
   * ```ts
   * import type { ServerClient } from "strategos/sim";
   *
   * declare const client: ServerClient;
   * const idle = client.schedule("idle timeout", 30_000);
   * await client.wait();
   * if (client.hasInput) idle.cancel();
   * ```
   */
  cancel(): void;
}

/**
 * The result of `w.server`, through which a world's properties read the real server.
 * @category Drivers for other servers
 */
export interface ServerHandle<Query extends unknown[], Result> {
  /**
   * Reads the server's data, synchronously. Only properties may call it.
   *
   * @example
   * ```ts
   * import type { ServerHandle, WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * declare const cache: ServerHandle<[key: string], string | null>;
   * w.eventually("unlocked", () => cache.query("lock") === null);
   * ```
   */
  readonly query: (...query: Query) => Result;
}

/** The server's host as built-in drivers see it. It also accepts a `WorldAssumption`. */
export type BuiltInServerHost = ServerHost & {
  readonly assume: (assumption: WorldAssumption, scope?: AssumptionScope) => void;
  readonly compatibility: Compatibility;
  /** The seed of the run. */
  readonly seed: number;
};
