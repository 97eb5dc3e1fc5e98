/**
 * The public API for defining a *world*: simulated hosts that run ordinary asynchronous code, and
 * the properties to check. Importing this module does not load the simulator.
 */
import { basename, extname, isAbsolute, join } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { callersOf, scriptPath } from "../../base/host/stack.ts";
import type {
  Call,
  CheckHistoryOptions,
  SearchedKind,
} from "../../histories/linearizability/history.ts";
import type { RefusedCaveat } from "../../results/caveats.ts";
import type { LineStamp } from "../../results/log.ts";
import type { LogCoverage, WorldBounds } from "../../results/world-report.ts";
import type { App, AppOptions, ServiceHandler } from "../app/options.ts";
import type { Disk, DiskContents } from "../disk/disk.ts";
import type { Postgres, PostgresOptions } from "../postgres/options.ts";
import type { Redis, RedisOptions } from "../redis/real/options.ts";
import type { RaceOptions, RaceRequest } from "../serial/options.ts";
import type { ServerDriver, ServerHandle } from "../servers/driver.ts";
import { parseStartDate } from "./start-date.ts";

/**
 * A simulated system, as `world` returns it and `simulate` takes it. It is a plain object and no
 * class instance, so another installed copy of Strategos can run it too.
 * @category Defining a world
 */
export interface World {
  /** Marks the object as a world. */
  readonly kind: "strategos.world";
  /** The world's name in reports. */
  readonly name: string;
  /** The file that defines the world, against which `host.import` resolves. */
  readonly file: string;
  /** Declares the hosts and properties, at the start of every run. */
  readonly setup: (w: WorldBuilder) => void;
  /** The faults and limits that apply unless the options of a search override them. */
  readonly bounds: WorldBounds;
  /** The world's `startDate` in ms since 1970, if it has one. */
  readonly epoch?: number;
}

/**
 * The `w` in `world((w) => ...)`, with which you declare the hosts, servers, disks and properties
 * of a simulated run.
 * @category Defining a world
 */
export interface WorldBuilder {
  /** The virtual time since the start of the run, in ms. Clock faults of hosts do not affect it. */
  readonly now: number;
  /**
   * Adds a simulated machine that runs one process.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   let replies = 0;
   *   w.host("api", async (host) => {
   *     const { createServer } = await host.import<typeof import("node:http")>("node:http");
   *     createServer((_, response) => response.end("ok")).listen(80);
   *   });
   *   w.host("app", { start: 50 }, async () => {
   *     if ((await fetch("http://api/")).ok) replies++;
   *   });
   *   w.sometimes("answered", () => replies === 1);
   * });
   * ```
   */
  readonly host: {
    /** Runs `main` on a new simulated host when it starts, and again after each restart. */
    (name: string, main: HostMain): void;
    /** Runs `main` on a new simulated host whose disk, start time or environment `options` sets. */
    (name: string, options: HostOptions, main: HostMain): void;
  };
  /**
   * Adds an HTTP application as a host. Its unchanged entry file, given relative to the world's
   * file, runs as the main module in its project's folder.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const db = w.postgres({ schema: "CREATE TABLE users (email text)" });
   *   const app = w.app("../src/main.ts", { env: { DATABASE_URL: db.url } });
   *   for (const name of ["ann", "bob"])
   *     app.client(name, (client) => client.post("/users", { email: "a@example.com" }));
   *   w.always("one account", () => db.query("SELECT * FROM users").length <= 1);
   * });
   * ```
   */
  readonly app: <Prepared = undefined>(
    entry: string,
    options?: AppOptions<Prepared>,
  ) => App<Prepared>;
  /**
   * Adds a host at which a function answers in the place of an outside API, over HTTP and HTTPS.
   * The address is a host name, or a URL with another port. The verdict names the host.
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * let charges = 0;
   * w.service("pay.example.com", () => ({ status: 201, body: { id: ++charges } }));
   * w.always("charged at most once", () => charges <= 1);
   * ```
   */
  readonly service: (address: string, answer: ServiceHandler) => void;
  /**
   * Adds a host for a real PostgreSQL server. Every run starts with the same data.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const db = w.postgres({ schema: "CREATE TABLE credits (name text)" });
   *   for (const user of ["ann", "bob"])
   *     w.host(user, async (host) => (await host.import("./coupon.js")).redeem(db.url, user));
   *   w.always("redeemed at most once", () => db.query("SELECT * FROM credits").length <= 1);
   * });
   * ```
   */
  readonly postgres: (options?: PostgresOptions) => Postgres;
  /**
   * Adds a host for a real `redis-server`. Every run starts with no keys.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const cache = w.redis({ persistent: true });
   *   w.host("app", async (host) => (await host.import("./jobs.js")).enqueue(cache.url));
   *   w.always("queued at most once", () => cache.query<number>("LLEN", "jobs") <= 1);
   * });
   * ```
   */
  readonly redis: (options?: RedisOptions) => Redis;
  /**
   * Adds a host for a real server other than PostgreSQL or Redis, through a driver that you write.
   * Only its driver may do real I/O; hosts may not.
   *
   * @example
   * ```ts
   * import { type ServerDriver, world } from "strategos/sim";
   *
   * declare const memcached: ServerDriver<[key: string], string | null>;
   *
   * export default world((w) => {
   *   const cache = w.server("cache", memcached);
   *   w.host("app", async (host) => (await host.import("./app.js")).warmUp("cache:11211"));
   *   w.eventually("warm", () => cache.query("price") !== null);
   * });
   * ```
   */
  readonly server: <Query extends unknown[], Result>(
    name: string,
    driver: ServerDriver<Query, Result>,
  ) => ServerHandle<Query, Result>;
  /**
   * Creates a simulated disk, which properties can read and several hosts may share.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const disk = w.disk({ "/config": "old" });
   *   w.host("app", { disk }, async (host) => {
   *     const fs = await host.import<typeof import("node:fs/promises")>("node:fs/promises");
   *     await fs.writeFile("/config", "new");
   *   });
   *   // Violated: `writeFile` first truncates the file.
   *   w.always("never empty", () => disk.read("/config") !== "");
   * });
   * ```
   */
  readonly disk: (contents?: DiskContents) => Disk;
  /**
   * Kills a host after the current step, and starts it again after `downtime` ms (default: 5). Call
   * it from a host. It needs no budget. It also starts a host that is down, but not before its `start`.
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * w.host("operator", { start: 1_000 }, () => w.restart("server", 200));
   * ```
   */
  readonly restart: (name: string, downtime?: number) => void;
  /**
   * Requires a condition to hold after every step of every run (an invariant).
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * const leaders = new Set<string>(); // The hosts add and remove themselves.
   * w.always("at most one leader", () => leaders.size <= 1);
   * ```
   */
  readonly always: (name: string, holds: () => boolean) => void;
  /**
   * Requires a condition to hold after some step of some run (a witness). Otherwise the verdict is
   * `vacuous`, which exposes a world that passes only because nothing happens. A condition that is
   * true before the first step must first become false.
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * const leaders = new Set<string>(); // The hosts add and remove themselves.
   * w.sometimes("a leader is elected", () => leaders.size > 0);
   * ```
   */
  readonly sometimes: (name: string, holds: () => boolean) => void;
  /**
   * Requires a condition to hold at the end of every run, once faults have stopped and the hosts
   * have had time to recover (a liveness property).
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * const invoices = new Map([["inv1", "open"]]); // The hosts update it.
   * w.eventually("paid", () => invoices.get("inv1") === "paid");
   * ```
   */
  readonly eventually: (name: string, holds: () => boolean) => void;
  /**
   * Requires that each call made through `w.record` appears to take effect at one moment between
   * its start and its end, or that the calls meet another `guarantee`.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const data = new Map([["x", 0]]);
   *   w.linearizable("one register", { object: "register", initial: 0 });
   *   w.host("app", async (host) => {
   *     const db = host.remote("db", data);
   *     await w.record("app", { do: "write", value: 1 }, async () => {
   *       await db.set("x", 1);
   *     });
   *     await w.record("app", { do: "read" }, () => db.get("x"));
   *   });
   * });
   * ```
   */
  readonly linearizable: (name: string, options: HistoryOptions) => void;
  /**
   * Finds race conditions without an invariant. It sends each pair of requests at once, and requires
   * the outcomes, tables, Redis keys and outside calls of some serial order. The property is
   * named `serializable`.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const db = w.postgres({ schema: "CREATE TABLE users (id serial, email text)" });
   *   const app = w.app("../src/main.ts", { env: { DATABASE_URL: db.url } });
   *   w.races(app, { signUp: (client) => client.post("/users", { email: "ann@example.com" }) });
   * });
   * ```
   */
  readonly races: <Prepared>(
    app: App<Prepared>,
    requests: Readonly<Record<string, RaceRequest<Prepared>>>,
    options?: RaceOptions,
  ) => void;
  /**
   * Requires what hosts print in each run to pass a check, such as `explainedBy(model)`.
   *
   * @example
   * ```ts
   * import type { Model } from "strategos/model";
   * import { explainedBy, type WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * declare const model: Model;
   * w.logs("follows the model", explainedBy(model));
   * ```
   */
  readonly logs: (name: string, check: LogCheck) => void;
  /**
   * Performs a client's call, records it for `w.linearizable`, and returns its result. If it
   * rejects, or its host crashes, it may or may not have taken effect.
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * declare const store: { get(key: string): Promise<number | null> };
   *
   * w.host("app", async () => {
   *   await w.record("app", { do: "get", key: "x" }, () => store.get("x"));
   * });
   * ```
   */
  readonly record: <T>(client: string, call: KeyedCall, perform: () => T) => Promise<Awaited<T>>;
}

/** The options of `w.linearizable`: what the recorded calls must behave like. */
export type HistoryOptions = Pick<CheckHistoryOptions, "guarantee" | "initial"> & {
  /** The data type that the calls operate on, such as `register` or `store`. */
  readonly object: SearchedKind;
};

/** A call such as `{ do: "put", key: "x", value: 1 }`. */
export type KeyedCall = Call & { readonly key?: string };

/** Checks the logs of a finished run. */
export interface LogCheck {
  /** @throws UsageError if the logs cannot be checked. */
  readonly run: (logs: readonly PrintedLog[]) => Promise<CheckedLogs>;
}

/** The standard output and standard error of a host, through all its incarnations. */
export interface PrintedLog {
  readonly host: string;
  readonly lines: readonly LoggedLine[];
  /**
   * When each line was printed: its position among the lines of all hosts, and the hosts' clocks.
   */
  readonly stamps: readonly LineStamp[];
}

/** A line that a host has printed, or the simulator's marker for a crash or a restart. */
export type LoggedLine = string | { readonly fault: "Crash" | "Restart" };

export interface CheckedLogs extends LogCoverage {
  readonly verdict: "yes" | "no" | "vacuous" | "unknown";
  readonly reason: string | null;
  /** What the verdict depends on. Reports print each text after the words "assuming that". */
  readonly assumptions?: readonly string[];
  /** The caveats that keep the verdict `yes` from passing. They keep the world from passing too. */
  readonly refused?: readonly RefusedCaveat[] | undefined;
  /** The nodes of which no line is a step. */
  readonly silent?: readonly string[];
  /** The line at which the check fails, counted from 1; null if no single line is at fault. */
  readonly at: { readonly host: string; readonly line: number } | null;
}

/**
 * The options of `w.host`: a simulated host's disk, start time and environment variables.
 * @category Hosts
 */
export interface HostOptions {
  /** The host's disk, from `w.disk()`. By default the host has an empty disk of its own. */
  readonly disk?: Disk;
  /**
   * A real folder, relative to the world's file, in which the host runs. Its disk then starts as a
   * copy of that project. Default: `/`, on an empty disk, unless the fault-free run then ends with
   * an uncaught `ENOENT` for a file of the host's project.
   */
  readonly cwd?: string;
  /** When the host first starts, in ms. Default: 0. */
  readonly start?: number;
  /** The contents of `process.env`. `TZ` sets the time zone of this host. */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Modules to replace in this host, as in `{ "@sendgrid/mail": { send: async () => {} } }`. A key
   * names a package, a built-in or a file. Its value is the exports, or the name of another module.
   * Paths are relative to the world's file. A built-in keeps the exports that the value leaves out.
   */
  readonly replace?: Readonly<Record<string, object | string>>;
  /** The packages whose native add-ons may run, because they only compute. The verdict names them. */
  readonly addons?: readonly string[];
  /**
   * Whether a supervisor restarts the process 100 ms after it exits. Without one, a failing exit
   * status is an uncaught error. Default: false.
   */
  readonly supervised?: boolean;
}

/**
 * The program of a simulated host. It runs when the host starts, and again after each restart.
 * @category Hosts
 */
export type HostMain = (host: Host) => unknown;

/**
 * A simulated machine as its code sees it. The object stands for one process (an incarnation), from
 * its start until it crashes or exits.
 * @category Hosts
 */
export interface Host {
  /** The host's name, which is also its address in the simulated network. */
  readonly name: string;
  /** How often the host has restarted: 0 at first, 1 after a restart. */
  readonly life: number;
  /** False once this process has crashed or exited. */
  readonly isAlive: boolean;
  /**
   * Loads code into the simulated process: a package, a Node built-in, or a file relative to the
   * world's file. Modules are evaluated anew after each restart. Pass `typeof import("...")` for
   * types.
   *
   * @example
   * ```ts
   * import type { HostMain } from "strategos/sim";
   *
   * const main: HostMain = async (host) => {
   *   const fs = await host.import<typeof import("node:fs/promises")>("node:fs/promises");
   *   await fs.writeFile("/ready", "yes"); // Writes to the simulated disk.
   * };
   * ```
   */
  // oxlint-disable-next-line no-explicit-any
  readonly import: <T = any>(specifier: string) => Promise<T>;
  /**
   * Waits for a number of milliseconds on this host's virtual clock, without waiting in real time.
   *
   * @example
   * ```ts
   * import type { HostMain } from "strategos/sim";
   *
   * declare const renewLease: () => Promise<void>;
   *
   * const main: HostMain = async (host) => {
   *   await host.sleep(5_000);
   *   await renewLease();
   * };
   * ```
   */
  readonly sleep: (ms: number) => Promise<void>;
  /**
   * Returns a proxy through which this host calls the methods of `target` over the simulated
   * network. The object lives on a machine called `name`, which never fails.
   *
   * @example
   * ```ts
   * import { world } from "strategos/sim";
   *
   * export default world((w) => {
   *   const invoices = new Map([["inv1", "open"]]);
   *   w.host("worker", async (host) => {
   *     await host.remote("db", invoices).set("inv1", "paid");
   *   });
   *   w.eventually("paid", () => invoices.get("inv1") === "paid");
   * });
   * ```
   */
  readonly remote: <T extends object>(name: string, target: T) => Remote<T>;
  /**
   * Adds a line of your own to the run's trace, to help you read a counterexample.
   *
   * @example
   * ```ts
   * import type { HostMain } from "strategos/sim";
   *
   * const main: HostMain = (host) => {
   *   if (host.life > 0) host.note("recovering after a crash");
   * };
   * ```
   */
  readonly note: (text: string) => void;
  /**
   * Marks the current step as notable, so that random runs aim faults at the moment after it. The
   * kind is one word, and the text is for the trace.
   *
   * @example
   * ```ts
   * import type { Host } from "strategos/sim";
   *
   * const onElected = (host: Host, term: number) => host.mark("election", `leads term ${term}`);
   * ```
   */
  readonly mark: (kind: string, text?: string) => void;
  /**
   * Registers a function to call when this process of the host crashes or exits. Use it to update
   * variables that properties read, for example to remove the host from a set of leaders.
   *
   * @example
   * ```ts
   * import type { Host } from "strategos/sim";
   *
   * const becomeLeader = (host: Host, leaders: Set<string>) => {
   *   leaders.add(host.name);
   *   host.onCrash(() => leaders.delete(host.name));
   * };
   * ```
   */
  readonly onCrash: (listener: () => void) => void;
}

/**
 * The proxy that `host.remote` returns for an object. Calls travel over the simulated network, so
 * all methods are asynchronous.
 * @category Hosts
 */
export type Remote<T> = {
  readonly [Key in keyof T]: T[Key] extends (...args: never) => Promise<unknown>
    ? T[Key]
    : T[Key] extends (...args: infer Args) => infer Result
      ? (...args: Args) => Promise<Awaited<Result>>
      : T[Key] extends object
        ? Remote<T[Key]>
        : T[Key];
};

export interface WorldDefaults extends WorldBounds {
  /** The world's name in reports. By default it is the name of the file that defines the world. */
  readonly name?: string;
  /**
   * The date at which every run starts, on all hosts and servers: `2026-03-01`, which is midnight
   * in UTC, or a time with its zone, such as `2026-03-01T09:30:00+01:00`. Default: `2024-01-01`.
   */
  readonly startDate?: string;
}

/**
 * Defines a simulated system (a world): hosts that run your real code with a virtual clock, network
 * and disks, and the properties that must hold. `setup` runs at the start of every run, so all
 * state that it creates is fresh. The options of a search override `defaults`.
 *
 * @example
 * ```ts
 * import { world } from "strategos/sim";
 *
 * export default world((w) => {
 *   const seats = new Map<string, string>();
 *   let tickets = 0;
 *   for (const name of ["ann", "bob"])
 *     w.host(name, async (host) => {
 *       const db = host.remote("db", seats);
 *       if (await db.has("1A")) return;
 *       await db.set("1A", name);
 *       tickets++;
 *     });
 *   // Violated: both hosts can find the seat free.
 *   w.always("sold at most once", () => tickets <= 1);
 * });
 * ```
 * @category Defining a world
 */
export const world = (setup: (w: WorldBuilder) => void, defaults: WorldDefaults = {}): World => {
  if (typeof setup !== "function")
    throw new UsageError("world: expected a function, as in world((w) => { ... }, options)");

  return worldInFile(callerFile(world), setup, defaults);
};

/** Makes a world whose default name and imports derive from `file`. */
export const worldInFile = (
  file: string,
  setup: World["setup"],
  defaults: WorldDefaults,
): World => {
  const fileName = basename(file, extname(file)).replace(/\.(?:test|spec|world)$/, "");
  const { name = fileName, startDate, ...bounds } = defaults;
  const start = startDate === undefined ? {} : { epoch: parseStartDate(startDate) };
  return { kind: "strategos.world", name, file, setup, bounds, ...start };
};

export const isWorld = (value: unknown): value is World =>
  typeof value === "object" && value !== null && Reflect.get(value, "kind") === "strategos.world";

/**
 * The path of the file that has called `callee`. For code without a file, as under `node -e`, it is
 * `world.js` in the current folder.
 */
export const callerFile = (callee: (...args: never) => unknown): string => {
  const [name = ""] = callersOf(1, callee) ?? [];
  const file = scriptPath(name.replace(/\?.*$/, ""));
  return isAbsolute(file) ? file : join(process.cwd(), "world.js");
};
