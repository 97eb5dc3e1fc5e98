/** Implements `w.app` for one run: the hosts of an application's replicas, and of its clients. */
import { UsageError } from "../../base/errors.ts";
import {
  BOOLEAN,
  enforceOptionRules,
  FUNCTION,
  isListOf,
  isText,
  type Rule,
  TABLE,
  TEXT,
  whole,
} from "../../base/options.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation, Machine, Run } from "../kernel/interfaces.ts";
import { boot } from "../kernel/lifecycle.ts";
import { runMain } from "../modules/registry.ts";
import { publicationOf } from "../net/published.ts";
import type { Migration } from "../postgres/migration.ts";
import type { RealHost } from "../servers/host.ts";
import { createClient } from "./client.ts";
import { migrationOf } from "./migrations.ts";
import type { App, AppClient, AppOptions } from "./options.ts";
import { locateApp } from "./project.ts";
import { type SetUp, setUpOf } from "./set-up.ts";

const OPTION_RULES: Readonly<Record<keyof AppOptions, Rule>> = {
  name: TEXT,
  env: TABLE,
  replace: TABLE,
  addons: ["a list of packages", (value) => isListOf(value, isText)],
  supervised: BOOLEAN,
  envFile: TEXT,
  cwd: TEXT,
  migrate: ["a command or a path, or a list of them", (value) => isListOf([value].flat(), isText)],
  prepare: FUNCTION,
  replicas: whole(1),
  port: whole(1),
  exploreSetUp: BOOLEAN,
};

/** What an application needs of the world that it is part of. */
export interface AppStage {
  readonly run: Run;
  /** The world's file, against which paths are resolved. */
  readonly file: string;
  readonly servers: readonly RealHost[];
  /** The migrations of each PostgreSQL server, by the name of its host. */
  readonly databases: ReadonlyMap<string, Migration[]>;
  /** Adds a host, but does not start it. */
  readonly addHost: (
    name: string,
    options: Pick<AppOptions, "cwd" | "env" | "replace" | "addons" | "supervised">,
    main: (incarnation: Incarnation) => unknown,
  ) => Machine;
}

export class Application {
  /** The object that `w.app` returns. */
  readonly handle: App<unknown>;
  readonly replicas: readonly Machine[];
  readonly #stage: AppStage;
  readonly #setUp: SetUp;
  readonly #options: AppOptions<unknown>;
  #prepared: unknown;
  #clients = 0;
  #port = 0;

  /** @throws UsageError for an invalid option. */
  constructor(stage: AppStage, entry: string, options: AppOptions<unknown>) {
    this.#stage = stage;
    this.#options = enforceOptionRules(options, "w.app", OPTION_RULES);
    const project = locateApp(stage.run.search, entry, stage.file, this.#options);
    const { file, cwd, env } = project;
    this.#setUp = setUpOf(stage.run);
    const {
      name = "app",
      replace = {},
      addons = [],
      supervised = false,
      replicas = 1,
      port,
      prepare,
      exploreSetUp,
    } = this.#options;
    const isExplored = exploreSetUp === true && this.#setUp.explore();
    this.#addMigrations(name, project);

    this.replicas = Array.from({ length: replicas }, (_, index) =>
      stage.addHost(
        replicas === 1 ? name : `${name}${index + 1}`,
        { cwd, env, replace, addons, supervised },
        (incarnation) => {
          this.#setUp.watch(incarnation);
          this.#publish(incarnation);
          return runMain(incarnation, file);
        },
      ),
    );
    const where = port === undefined ? "for HTTP" : `on port ${port}`;
    for (const replica of this.replicas)
      this.#setUp.waitFor(replica, `${replica.name} does not listen ${where}`);
    // Replicas that start together can race, for example to create their tables.
    for (const replica of isExplored ? this.replicas : this.replicas.slice(0, 1)) boot(replica, 0);
    if (prepare !== undefined) this.#addPreparer(`${name}-prepare`, prepare);

    const urls = this.replicas.map((replica) => `http://${replica.name}`);
    this.handle = {
      url: urls[0]!,
      urls,
      client: (host, main) =>
        void this.addClient(host, (client, prepared) => main(client, prepared)),
    };
  }

  /**
   * Adds a host that starts when the set-up is over.
   * @param replicaIndex selects the replica that the client calls, modulo their number.
   */
  addClient(
    name: string,
    main: (client: AppClient, prepared: unknown, incarnation: Incarnation) => unknown,
    replicaIndex = this.#clients++,
  ): Machine {
    const machine = this.#addCaller(name, replicaIndex, (client, incarnation) =>
      main(client, this.#prepared, incarnation),
    );
    this.#setUp.clients.push(machine);
    return machine;
  }

  /** Creates a client in a process, for the replica that `replicaIndex` selects. */
  createClient(incarnation: Incarnation, replicaIndex: number): AppClient {
    return createClient(
      incarnation,
      this.replicas[replicaIndex % this.replicas.length]!.name,
      this.#port,
    );
  }

  #addMigrations(name: string, { cwd, env, steps }: ReturnType<typeof locateApp>): void {
    const { run, databases } = this.#stage;
    if (steps.length === 0) return;

    const isNamed = (host: string): boolean =>
      Object.values(env).some((value) => value === host || value.includes(`@${host}:`));
    const [host, other] = [...databases.keys()].filter(
      (database) => databases.size === 1 || isNamed(database),
    );
    if (host === undefined || other !== undefined)
      throw new UsageError(
        "migrate needs one database: call w.postgres() first, and put its url in env",
      );
    for (const [index, step] of steps.entries())
      databases.get(host)!.push(migrationOf(run, `${name} ${index}`, step, { cwd, env, host }));
  }

  #addPreparer(name: string, prepare: (client: AppClient) => unknown): void {
    const machine = this.#addCaller(name, 0, async (client) => {
      this.#prepared = await prepare(client);
      this.#setUp.markReady(machine);
    });
    this.#setUp.preparers.push(machine);
  }

  #addCaller(
    name: string,
    replicaIndex: number,
    main: (client: AppClient, incarnation: Incarnation) => unknown,
  ): Machine {
    faultsOf(this.#stage.run).budgets.spared.add(name);
    return this.#stage.addHost(name, {}, (incarnation) =>
      main(this.createClient(incarnation, replicaIndex), incarnation),
    );
  }

  /** Forwards the clients' connections to a replica's server, and its own to the world's servers. */
  #publish(incarnation: Incarnation): void {
    const { machine, run } = incarnation;
    const { port } = this.#options;
    const publication = publicationOf(incarnation);

    publication.forward = (local) => {
      const server = this.#stage.servers.find((candidate) => candidate.port === local);
      if (server === undefined)
        run.warn({ kind: "unknown-local-port", host: machine.name, port: local });
      return server?.machine;
    };
    publication.onListening = (at, isHttp) => {
      if (port === undefined ? !isHttp : at.port !== port) return;
      publication.target ??= at;
      this.#port = publication.target.port;
      if (publication.target.port !== at.port)
        run.warn({ kind: "second-port", host: machine.name, called: this.#port, other: at.port });

      this.#setUp.awaitIdle(this.#stage.servers, () => {
        const next = this.replicas[this.replicas.indexOf(machine) + 1];
        if (next?.incarnations === 0) boot(next, 0);
        this.#setUp.markReady(machine);
      });
    };
  }
}
