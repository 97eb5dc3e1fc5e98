/**
 * Instantiates a world (a system of simulated hosts) for one run. It implements the builder `w`,
 * with which the world's setup function declares hosts, servers and properties.
 */
import { dirname, relative, resolve } from "node:path";
import { unknownName } from "../../base/names.ts";
import { isFunction, isWhole } from "../../base/options.ts";
import { OBSERVER } from "../../results/world-labels.ts";
import { Application, type AppStage } from "../app/application.ts";
import type { App, AppOptions } from "../app/options.ts";
import { addService } from "../app/service.ts";
import { createDisk } from "../disk/contents.ts";
import { setTimeZone } from "../builtins/time-zone.ts";
import { ProjectVolume } from "../disk/project-volume.ts";
import { Volume } from "../disk/volume.ts";
import { currentIncarnation } from "../kernel/context.ts";
import { faultsOf } from "../kernel/faults.ts";
import { KernelIncarnation } from "../kernel/incarnation.ts";
import type { Incarnation, Machine, Run } from "../kernel/interfaces.ts";
import { boot, startLatency } from "../kernel/lifecycle.ts";
import { KernelMachine } from "../kernel/machine.ts";
import type { RaceTrial } from "../kernel/trial.ts";
import { declareAddons } from "../modules/declared-addons.ts";
import { declareReplacements } from "../modules/replacements.ts";
import { noteIgnoredFlags } from "../modules/environment.ts";
import { hasStoppedAtTimeout } from "../net/platform-timeouts.ts";
import { postgresDriver } from "../postgres/driver.ts";
import type { Migration } from "../postgres/migration.ts";
import type { Postgres } from "../postgres/options.ts";
import { redisDriver } from "../redis/real/driver.ts";
import type { Redis } from "../redis/real/options.ts";
import type { RaceOptions, RaceRequest } from "../serial/options.ts";
import { RaceSender } from "../serial/sender.ts";
import { RACES_PROPERTY } from "../serial/trials.ts";
import type { ServerHandle } from "../servers/driver.ts";
import { RealHost } from "../servers/host.ts";
import { Queries } from "../servers/queries.ts";
import type { AnyDriver } from "../servers/running.ts";
import type { ConsensusState } from "./consensus-state.ts";
import { RunHistory } from "./history.ts";
import { assertHostName, hostOf, requestRestart } from "./host.ts";
import { HostLogs } from "./logs.ts";
import { projectFoldersOf } from "./project-folders.ts";
import { Properties, type Property } from "./properties.ts";
import type { HostMain, HostOptions, World, WorldBuilder } from "./world.ts";

const HOST_OPTIONS = ["disk", "start", "env", "cwd", "replace", "addons", "supervised"];

/** The ms after which a supervisor restarts a process, as systemd does by default. */
const RESTART_DELAY = 100;

/** The hosts, real servers and properties that a world's setup function declares for one run. */
export class Stage {
  /** The process in which the world's setup and its properties run. No fault affects it. */
  readonly observer: Incarnation;
  readonly properties: Properties;
  readonly history = new RunHistory();
  readonly logs: HostLogs;
  /**
   * The machines of the world's hosts and real servers. `host.remote(name, object)` also creates a
   * machine, to serve calls of the object as if over a network; such machines are not listed.
   */
  readonly hosts: Machine[] = [];
  /** The main functions that the world has passed to `w.host`, by the names of the hosts. */
  readonly mains = new Map<string, HostMain>();
  readonly servers: RealHost[] = [];
  /** The PostgreSQL servers among `servers`. */
  readonly databases: RealHost[] = [];
  /** The Redis servers among `servers`. */
  readonly redisServers: RealHost[] = [];
  /** Sends the requests of `w.races`; null if the world does not call that. */
  races: RaceSender | null = null;
  /** The nodes and checks of a world that `consensus` has made; null in any other world. */
  consensus: ConsensusState | null = null;
  /** Whether the property of `w.races` is checked. The requests are sent either way. */
  checksRaces = false;
  /** The applications, by the objects that `w.app` has returned. */
  readonly apps = new Map<object, Application>();
  /** The objects that `w.server`, `w.postgres` and `w.redis` have returned. Traces omit them. */
  readonly handles = new Set<object>();
  /**
   * If this run is replayed to record the trace of a violation: the name of the violated property,
   * whose observed values the trace shows. Otherwise null.
   */
  explained: string | null = null;
  readonly #world: World;
  readonly #run: Run;
  /** The migrations that applications have declared, by the name of their PostgreSQL host. */
  readonly #databases = new Map<string, Migration[]>();
  /** The requests of `w.races` that this run sends, such as `race pay+cancel`. */
  readonly #trial: RaceTrial | undefined;
  #isSetUp = false;

  constructor(world: World, run: Run, only: readonly string[] | null, trial?: RaceTrial) {
    this.#trial = trial;
    this.#world = world;
    this.#run = run;
    run.epoch = world.epoch ?? run.epoch;
    this.logs = new HostLogs(run);
    this.observer = new KernelIncarnation(new KernelMachine(run, { name: OBSERVER, main: null }));
    this.properties = new Properties(this.observer, only);
  }

  /**
   * Whether the run may end early: a consensus test has seen a stale read, or `w.races` has its
   * result and the world has no other property to wait for.
   */
  get isOver(): boolean {
    if (this.consensus?.isOver || this.hasStoppedAtTimeout) return true;
    return this.races?.isDone === true && this.properties.declared.length === 1;
  }

  /** Whether only default delays have led to a timeout of the platform, which ends the run. */
  get hasStoppedAtTimeout(): boolean {
    return hasStoppedAtTimeout(this.#run);
  }

  /**
   * Runs the world's setup function. The caller must have called `enter(stage.observer)`.
   * @param addConsensus first declares the nodes and properties of a consensus test.
   */
  setUp(addConsensus?: (w: WorldBuilder) => ConsensusState): void {
    try {
      const w = this.#builder();
      this.consensus = addConsensus?.(w) ?? null;
      const result: unknown = this.#world.setup(w);
      if (result instanceof Promise) {
        result.catch(() => {});
        this.observer.refuse("the function of a world must not be async: await in its hosts");
      }
      this.#attachRaces();
    } catch (error) {
      const stack = Error.isError(error) ? error : null;
      this.#run.report(`the function of the world throws ${String(error)}`, null, stack);
    }
    this.#isSetUp = true;
  }

  #builder(): WorldBuilder {
    const run = this.#run;
    const declare = (kind: Property["kind"]) => (name: string, holds: () => boolean) =>
      void this.#declare({ name, kind, holds });

    return {
      get now() {
        run.clockReadAt = run.steps;
        return run.now;
      },
      host: (name: string, first: HostOptions | HostMain, second?: HostMain) =>
        typeof first === "function"
          ? this.#addHost(name, {}, first)
          : this.#addHost(name, first, second),
      app: (entry, options = {}) => this.#addApp(entry, options) as App<never>,
      service: (address, answer) => addService(this.#appStage("service"), address, answer),
      server: (name, driver) =>
        this.#addServer(name, driver as AnyDriver) as ServerHandle<unknown[], never>,
      postgres: (options = {}) => {
        const { name, url, driver, identity, migrations } = postgresDriver(
          options,
          this.#world.file,
          run,
        );
        this.#databases.set(name, migrations);
        const handle = this.#addServer(name, driver, identity);
        this.databases.push(this.servers.at(-1)!);
        return Object.assign(handle, { url }) as Postgres;
      },
      redis: (options = {}) => {
        const { name, url, driver, identity } = redisDriver(options);
        const handle = this.#addServer(name, driver, identity);
        this.redisServers.push(this.servers.at(-1)!);
        return Object.assign(handle, { url }) as Redis;
      },
      disk: (contents = {}) => createDisk(currentIncarnation() ?? this.observer, contents),
      restart: (name, downtime) => requestRestart(this.observer, this.hosts, name, downtime),
      always: declare("always"),
      sometimes: declare("sometimes"),
      eventually: declare("eventually"),
      linearizable: (name, options) => {
        if (this.history.isDeclared) this.observer.refuse("a world has only one history");
        this.history.isDeclared = true;
        if (this.#declare({ name, kind: "linearizable", holds: null }))
          this.history.property = { name, options };
      },
      logs: (name, check) => {
        if (typeof check?.run !== "function")
          this.observer.refuse('w.logs: expected arguments like "name", explainedBy(model)');
        if (this.logs.isDeclared) this.observer.refuse("a world has only one check of its logs");
        this.logs.isDeclared = true;
        if (this.#declare({ name, kind: "logs", holds: null })) this.logs.select(name, check);
      },
      races: (app, requests, options = {}) =>
        this.#addRaces(app, requests as Record<string, RaceRequest<unknown>>, options),
      record: (client, call, perform) =>
        this.history.record(currentIncarnation() ?? this.observer, client, call, perform),
    };
  }

  #addRaces(handle: object, requests: Record<string, RaceRequest<unknown>>, options: RaceOptions) {
    if (this.races !== null) this.observer.refuse("a world has only one call of w.races");
    const app =
      this.apps.get(handle) ??
      this.observer.refuse("w.races: the first argument must be the result of w.app");
    this.checksRaces = this.#declare({ name: RACES_PROPERTY, kind: "races", holds: null });
    this.races = new RaceSender(app, requests, options, this.#trial);
  }

  #attachRaces(): void {
    const trial = this.#trial;
    if (this.races === null && trial !== undefined)
      this.observer.refuse(`the token names "${trial.key}", but this world does not call w.races`);
    this.races?.attach(this);
  }

  #declare(property: Property): boolean {
    this.#assertSetup(property.kind);
    return this.properties.add(property);
  }

  #assertSetup(method: string): void {
    if (this.#isSetUp)
      this.observer.refuse(`w.${method} must be called while the world is set up, not in a host`);
  }

  #assertNewHost(method: string, name: string): void {
    this.#assertSetup(method);
    assertHostName(this.observer, name);
    if (this.#run.machines.has(name.toLowerCase()))
      this.observer.refuse(`two hosts are named ${name}`);
  }

  /**
   * Adds the host of a real server. It starts at time 0, so it listens before any client connects.
   */
  #addServer(name: string, driver: AnyDriver, identity = ""): ServerHandle<unknown[], unknown> {
    this.#assertNewHost("server", name);
    if (!isWhole(driver?.port, 1) || !isFunction(driver.start))
      this.observer.refuse(`w.server("${name}"): expected a driver like { port, start }`);

    const main = (incarnation: Incarnation): void => host.listen(incarnation);
    const machine = new KernelMachine(this.#run, { name, main });
    const host = new RealHost(machine, driver, identity);
    this.hosts.push(machine);
    this.servers.push(host);
    this.properties.watched = this.explained;
    boot(machine, 0);

    const queries = new Queries(host);
    const misplaced = `only a property may call the \`query\` of ${name}: hosts connect to it`;
    const query = (...args: unknown[]): unknown =>
      queries.read(
        args,
        this.properties.reading() ?? (currentIncarnation() ?? this.observer).refuse(misplaced),
        this.servers.length > 1,
      );
    const handle = { query };
    this.handles.add(handle);
    return handle;
  }

  #appStage(method: string): AppStage {
    this.#assertSetup(method);
    return {
      run: this.#run,
      file: this.#world.file,
      servers: this.servers,
      databases: this.#databases,
      addHost: (name, options, main) => {
        this.#assertNewHost(method, name);
        return this.#addMachine(name, options, main);
      },
    };
  }

  #addApp(entry: string, options: AppOptions<unknown>): App<unknown> {
    const app = new Application(this.#appStage("app"), entry, options);
    this.apps.set(app.handle, app);
    this.handles.add(app.handle);
    return app.handle;
  }

  #addHost(name: string, options: HostOptions | undefined, main: HostMain | undefined): void {
    const { observer } = this;
    this.#assertNewHost("host", name);
    if (typeof main !== "function")
      return observer.refuse(`w.host("${name}"): the last argument must be a function`);
    const unknown = Object.keys(options ?? {}).find((key) => !HOST_OPTIONS.includes(key));
    if (unknown !== undefined)
      observer.refuse(unknownName("option", unknown, HOST_OPTIONS, { of: `the host ${name}` }));
    const { disk, start = 0 } = options ?? {};
    if (!(Number.isFinite(start) && start >= 0))
      observer.refuse(`start of the host ${name}: expected a time in ms, actual ${String(start)}`);
    if (disk !== undefined && !(disk instanceof Volume))
      return observer.refuse(`disk of the host ${name}: expected the result of w.disk()`);

    // A callback of `host.onCrash` cannot run in the host that has crashed. Wrap it in a property
    // that always holds: properties run outside all hosts, and their exceptions are reported.
    const notify = (listener: () => void): void => {
      const holds = (): boolean => {
        listener();
        return true;
      };
      this.properties.evaluate({ name: "onCrash", holds });
    };
    const machine = this.#addMachine(name, options ?? {}, (incarnation) =>
      main(hostOf(incarnation, this.#world.file, notify)),
    );
    this.mains.set(name, main);
    boot(machine, start + startLatency(machine));
  }

  /** Returns the folder to which the search has moved a host, if any, and names it in the verdict. */
  #adoptProjectFolder(name: string): string | undefined {
    const folder = projectFoldersOf(this.#run).get(name);
    if (folder === undefined) return undefined;

    const cwd = relative(dirname(this.#world.file), folder) || ".";
    this.#run.assume({ kind: "project-folder", host: name, cwd });
    return folder;
  }

  #supervise({ machine, onDeath }: Incarnation): void {
    onDeath.add((death) => {
      if (death !== "exit") return;
      this.#run.assume({ kind: "supervisor" });
      faultsOf(this.#run).requestedRestarts.push({ machine, downtime: RESTART_DELAY });
    });
  }

  /** Adds a host that runs the user's code, but does not start it. */
  #addMachine(name: string, options: HostOptions, run: (incarnation: Incarnation) => unknown) {
    const main = (incarnation: Incarnation): unknown => {
      setTimeZone(incarnation, options.env?.["TZ"]);
      noteIgnoredFlags(incarnation);
      this.logs.watch(incarnation);
      if (options.supervised === true) this.#supervise(incarnation);
      return run(incarnation);
    };
    const { env, replace } = options;
    const cwd =
      options.cwd ?? (options.disk === undefined ? this.#adoptProjectFolder(name) : undefined);
    if (cwd !== undefined && options.disk !== undefined)
      this.observer.refuse(`the host ${name} has a disk, so it cannot have a cwd`);
    const disk =
      cwd === undefined
        ? (options.disk as Volume | undefined)
        : new ProjectVolume(this.#run, resolve(this.#world.file, "..", cwd));
    const machine = new KernelMachine(this.#run, {
      name,
      disk,
      env,
      main,
    });
    machine.mayExit = options.supervised === true;
    this.hosts.push(machine);
    if (options.addons !== undefined)
      declareAddons(this.observer, machine, options.addons, this.#world.file);
    if (replace !== undefined)
      declareReplacements(this.observer, machine, replace, this.#world.file);
    return machine;
  }
}
