/**
 * The simulated host that stands for a real server in one run. It accepts simulated connections,
 * hands each to the server's driver, and suspends the run whenever the driver works. An error of
 * the driver, or a server that does not answer in time, makes the world invalid.
 */
import { clearTimeout, setTimeout } from "node:timers";
import { stepLimit, UnendedStep } from "../guards/watchdog.ts";
import type { AssumptionScope, WorldAssumption } from "../kernel/caveats.ts";
import type { Compatibility } from "../kernel/compatibility.ts";
import { deepStack } from "../kernel/log.ts";
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import type { Endpoint } from "../net/endpoint.ts";
import { listen, type Listener } from "../net/handshake.ts";
import { describeBytes } from "../net/labels.ts";
import { type Suspender, SimulatedClient } from "./client.ts";
import type { RealServer, ServerHost } from "./driver.ts";
import { type AnyDriver, type RunningServer, runningServer } from "./running.ts";

export interface QueryResult {
  /**
   * The result of a property's query; undefined after an error, or if the query could not run
   * because a client holds a lock on the data.
   */
  readonly value: unknown;
  readonly error?: Error;
  readonly assumptions: readonly WorldAssumption[];
}

export class RealHost implements ServerHost, Suspender {
  readonly name: string;
  readonly machine: Machine;
  /**
   * Counts the times that the simulation has paused to let the real server do work that may change
   * its data. A change in the count shows that cached query results may be out of date.
   */
  activations = 0;
  readonly #driver: AnyDriver;
  readonly #running: RunningServer;
  readonly #clients: SimulatedClient[] = [];
  /** In a traced run, the stack at which the world declared this server, to locate its errors. */
  readonly #declarationStack: Error | null;
  #connections = 0;
  /**
   * Makes the driver's work in progress fail with an error; null while the driver is not working.
   */
  #interrupt: ((error: Error) => void) | null = null;
  /**
   * While a property queries the real server, this collects the assumptions that the server's
   * driver reports through `assume`. They qualify only that property's verdict. Null while no query
   * runs.
   */
  #queryAssumptions: WorldAssumption[] | null = null;
  #stepTimer: NodeJS.Timeout | undefined;

  /**
   * @param identity the server's options as text. They must be the same in every run, since only
   * the first run starts the server.
   */
  constructor(machine: Machine, driver: AnyDriver, identity: string) {
    const { run, name } = machine;
    this.name = name;
    this.machine = machine;
    this.#driver = driver;
    this.#running = runningServer(run.search, name, identity);
    this.#declarationStack = run.log && deepStack();

    if (run.log !== null) run.log.promises ??= { created: [], resumed: [] };
    if (this.#running.identity !== identity)
      this.#report(`the options of ${name} differ between runs: make them constants`);

    // Loading a large schema is slow, so starting and resetting are exempt from the step timeout.
    const prepare = async (): Promise<void> => (await this.#running.start(driver)).reset(this);
    run.outside.push(() => prepare().catch((error: unknown) => this.#fail(error)));
  }

  get port(): number {
    return this.#driver.port;
  }

  get server(): RealServer<unknown[]> {
    return this.#running.server!;
  }

  /**
   * The assumptions of a passing verdict that name the behaviours of the server which the search
   * does not explore. Leaving them out can hide a violation, but not cause one.
   */
  get assumptions(): readonly WorldAssumption[] {
    const { server } = this.#running;
    const ofDriver = server?.assumption;
    const isUncut = !this.compatibility.breaksIdleConnections;
    if (server?.namesStatements !== true)
      return [{ kind: "atomic-server", server: this.name, ofDriver, isUncut }];

    const uncut = isUncut ? [{ kind: "uncut-replies", server: this.name } as const] : [];
    return ofDriver === undefined ? uncut : [{ kind: "external", text: ofDriver }, ...uncut];
  }

  get compatibility(): Compatibility {
    return this.machine.run.compatibility;
  }

  get seed(): number {
    return this.machine.run.seed;
  }

  get isAudited(): boolean {
    return this.machine.run.isAudited;
  }

  get isQuiet(): boolean {
    return this.machine.run.choices.isQuiet;
  }

  get advancesClockReadings(): boolean {
    const { compatibility, hasApps } = this.machine.run;
    return compatibility.advancesClockReadings || hasApps;
  }

  now(): number {
    return this.machine.run.epoch + this.machine.clockOffset + this.machine.monotonic();
  }

  random(): number {
    return this.machine.incarnation?.random.next() ?? 0;
  }

  assume(given: string | WorldAssumption, scope: AssumptionScope = "any"): void {
    const assumption: WorldAssumption =
      typeof given === "string" ? { kind: "external", text: given } : given;

    this.machine.run.assume(assumption, this.#queryAssumptions === null ? scope : "pass");
    if (scope === "any") this.#queryAssumptions?.push(assumption);
  }

  /**
   * Runs a property's query on the real server. Caveats that the driver adds meanwhile (with
   * `assume`) are returned with the result, since they concern only that property's verdict.
   */
  async query(query: unknown[]): Promise<QueryResult> {
    const assumptions: WorldAssumption[] = [];
    this.#queryAssumptions = assumptions;

    try {
      return { value: await this.server.query!(...query), assumptions };
    } catch (error) {
      return { value: undefined, error: error as Error, assumptions };
    } finally {
      this.#queryAssumptions = null;
    }
  }

  /** Listens on the driver's port until the host crashes. Called at each start of the host. */
  listen(incarnation: Incarnation): void {
    const at = { address: "0.0.0.0", port: this.#driver.port };
    const listener = listen(incarnation, at, (endpoint) => this.#accept(endpoint)) as Listener;
    listener.protocol = () => ({
      connection: ++this.#connections,
      describe: this.#driver.describer?.() ?? describeBytes,
    });

    incarnation.onDeath.add(() =>
      this.suspend(async () => {
        await this.#abortSessions();
        await this.server.crash?.();
      }),
    );
  }

  /** Ends the sessions that are left after a run. */
  async end(): Promise<void> {
    await this.#runWithTimeout(() => this.#abortSessions());
    clearTimeout(this.#stepTimer);
  }

  suspend(work: () => Promise<void>): void {
    this.activations++;
    this.observe(work);
  }

  /**
   * Suspends the run for work that only reads the server, so that cached query results stay valid.
   */
  observe(work: () => Promise<void>): void {
    const { run } = this.machine;
    run.outside.push(async () => (run.problem === null ? this.#runWithTimeout(work) : undefined));
  }

  assertSuspended(): void {
    if (this.#interrupt === null)
      this.refuse("uses a client outside of its steps: await the server's answer in `serve`");
  }

  refuse(mistake: string): never {
    const message = `the driver of ${this.name} ${mistake}`;
    this.#report(message);
    throw new Error(message);
  }

  #accept(endpoint: Endpoint): void {
    const describe = this.machine.run.log?.context ? this.#driver.fullDescriber?.() : undefined;
    const client = new SimulatedClient(endpoint, this, this.#connections, describe);
    this.#clients.push(client);
    this.suspend(() => client.start(() => this.server.serve(client)));
  }

  async #abortSessions(): Promise<void> {
    for (const client of this.#clients.splice(0)) await client.abort();
  }

  async #runWithTimeout(work: () => Promise<void>): Promise<void> {
    if (this.#running.failure !== null) return;

    this.#stepTimer = this.#stepTimer?.refresh() ?? setTimeout(() => this.#expire(), stepLimit());
    try {
      await new Promise<void>((resolve, reject) => {
        this.#interrupt = reject;
        work().then(resolve, reject);
      });
    } catch (error) {
      this.#fail(error);
    }
    this.#interrupt = null;
  }

  #expire(): void {
    if (this.#interrupt === null) return;
    const cause = `${this.name} has not answered`;
    this.#running.failure = new UnendedStep(cause);
    this.#interrupt(this.#running.failure);
  }

  #fail(error: unknown): void {
    this.#report((error as Error | null)?.message ?? String(error), error instanceof UnendedStep);
  }

  #report(message: string, isEndlessStep = false): void {
    this.machine.run.report(message, this.name, this.#declarationStack, isEndlessStep);
  }
}
