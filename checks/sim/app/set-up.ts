/**
 * The *set-up* of a run that has applications. First all of them start and listen, then their
 * `prepare` functions run, and only then do the clients start. No delay or fault occurs meanwhile,
 * unless an application asks for that.
 */
import { stripVTControlCharacters } from "node:util";
import { grouped } from "../../base/text.ts";
import type { Incarnation, Machine, Run, SimEvent } from "../kernel/interfaces.ts";
import { boot, startLatency } from "../kernel/lifecycle.ts";
import { processOf } from "../modules/process.ts";
import type { RealHost } from "../servers/host.ts";
import { quoteComplaint, suggestRemedies } from "./diagnosis.ts";

/** The virtual ms that set-up may take. Applications often retry a connection for a minute. */
const TIME_LIMIT = 120_000;

/** Servers count as idle after this many virtual ms without work. */
const IDLE_TIME = 20;
/** The most virtual ms to wait for idle servers, since an application may poll without a pause. */
const IDLE_LIMIT = 5_000;

const CHECK_CONFIGURATION =
  "check that the entry is the file that calls listen, and that `env` or `envFile` has its variables";

/** The state of each search's *control run*, which `withControlRun` explains. */
const controlRuns = new WeakMap<object, "running" | "passed">();

export class SetUp {
  isOver = false;
  isExplored = false;
  hasFailed = false;
  /** The hosts of `prepare` functions that are yet to start. They run one after another. */
  readonly preparers: Machine[] = [];
  readonly clients: Machine[] = [];
  /** For each host that the set-up waits for, what to report if it waits in vain. */
  readonly #awaited = new Map<Machine, string>();
  /** The latest process of each replica, by the name of its host. */
  readonly #processes = new Map<string, Incarnation>();
  readonly #run: Run;
  #deadline: SimEvent;
  #hasLostReplica = false;

  constructor(run: Run) {
    this.#run = run;
    this.#deadline = run.scheduleInternal(TIME_LIMIT, () => this.#expire());
    run.choices.isQuiet = true;
    run.hasApps = true;
    run.setUpUntil = Infinity;
    run.onEnd.push(() => this.#explainUncaught());
  }

  /** Includes the set-up in the search and returns true, unless this is a control run. */
  explore(): boolean {
    this.isExplored = controlRuns.get(this.#run.search) !== "running";
    this.#run.choices.isQuiet = !this.isExplored;
    return this.isExplored;
  }

  waitFor(machine: Machine, complaint: string): void {
    this.#awaited.set(machine, complaint);
  }

  /**
   * Calls `proceed` once the servers are idle, because many applications already listen while they
   * create their tables. A search that covers the set-up does not wait, and so finds that race.
   */
  awaitIdle(servers: readonly RealHost[], proceed: () => void): void {
    const run = this.#run;
    if (servers.length === 0 || !run.choices.isQuiet) return proceed();

    const limit = run.now + IDLE_LIMIT;
    const check = (before: number): void => {
      const activations = servers.reduce((sum, server) => sum + server.activations, 0);
      if (activations === before || run.now >= limit) proceed();
      else run.scheduleInternal(IDLE_TIME, () => check(activations));
    };
    check(-1);
  }

  /** Stops waiting for a host. Once none is awaited, starts the next `prepare`, or the clients. */
  markReady(machine: Machine): void {
    if (!this.#awaited.delete(machine) || this.#awaited.size > 0) return;

    const preparer = this.preparers.shift();
    if (preparer === undefined) return this.#finish();
    this.waitFor(preparer, "`prepare` has not returned");
    boot(preparer, 0);
  }

  /** Makes the set-up fail if a process exits before its end. */
  watch(incarnation: Incarnation): void {
    this.#processes.set(incarnation.machine.name, incarnation);
    incarnation.onDeath.add((death) => {
      const { name } = incarnation.machine;
      this.#hasLostReplica = true;
      if (death === "exit" && !this.isOver) this.#fail(name, `${name} exits during set-up`);
    });
  }

  #finish(): void {
    const run = this.#run;
    this.isOver = true;
    this.#deadline.isCancelled = true;
    if (run.choices.isQuiet) run.assume({ kind: "quiet-set-up" }, "pass");
    run.choices.isQuiet = false;
    run.setUpUntil = run.now;
    for (const client of this.clients) boot(client, startLatency(client));
  }

  #expire(): void {
    const run = this.#run;
    const remaining = run.quietAt + TIME_LIMIT - run.now;
    if (remaining >= 1) {
      this.#deadline = run.scheduleInternal(remaining, () => this.#expire());
      return;
    }

    // A replica that the search has crashed and never restarts cannot listen, which is not a bug.
    // The set-up still fails if a running replica does not listen.
    const hasHalted = run.queue.pending.every(
      (event) => event.isCancelled || event.incarnation?.isAlive === false,
    );
    const hangs = [...this.#awaited.keys()].some(({ name }) => this.#processes.get(name)?.isAlive);
    if (this.#hasLostReplica && hasHalted && !hangs) return;

    const [machine, complaint] = [...this.#awaited][0]!;
    this.#fail(machine.name, `after ${grouped(TIME_LIMIT)} simulated ms, ${complaint}`);
  }

  #explainUncaught(): void {
    if (this.isOver || this.#run.uncaught === null) return;
    const { host, error } = this.#run.uncaught;
    const stack = Error.isError(error) ? error : null;
    this.#fail(host, `${host} throws during set-up: ${String(error)}`, stack);
  }

  /**
   * Ends a failed set-up. That is a violation if the search has injected a delay or fault, or if
   * the control run has passed. Otherwise the application is misconfigured, and the world is invalid.
   */
  #fail(host: string, problem: string, stack: Error | null = null): void {
    const run = this.#run;
    this.hasFailed = true;
    const isBug = run.choices.taken.length > 0 || controlRuns.get(run.search) === "passed";
    if (isBug) run.uncaught ??= { host, error: new Error(problem) };
    else run.report(this.#explain(host, problem), host, stack);
  }

  /** Adds the application's own message to a problem, and what to try. */
  #explain(host: string, problem: string): string {
    const { log, uncaught, warnings } = this.#run;
    const output = (log?.output ?? []).map(({ text }) => text).join("\n");
    const replica = this.#processes.get(host);
    const [source] = replica ? [replica] : this.#processes.values();
    const env = source ? Reflect.get(processOf(source), "env") : {};
    const remedies = suggestRemedies(`${output}\n${problem}`, env);
    if (replica !== undefined && remedies.length === 0) remedies.push(CHECK_CONFIGURATION);

    const quote = uncaught === null ? quoteComplaint(output) : "";
    const line = stripVTControlCharacters(problem).replaceAll(/\s*\n\s*/g, " ");
    return [line + quote, ...warnings.keys(), ...remedies].join("; ");
  }
}

const createSetUp = (run: Run): SetUp => new SetUp(run);

/** Returns the set-up of a run. The first call begins it. */
export const setUpOf = (run: Run): SetUp => run.extension(createSetUp);

/**
 * Plays the first run of a search. Under `exploreSetUp`, even that run can fail by a race, as when
 * two replicas seed the same row. A *control run* without the option tells this from a mistake in
 * the configuration: if its set-up succeeds, the first run is repeated, and fails as a violation.
 */
export const withControlRun = async <Result extends { readonly run: Run }>(
  play: () => Promise<Result>,
): Promise<Result> => {
  const first = await play();
  const { problem, hasApps, search } = first.run;
  const setUp = problem !== null && hasApps ? setUpOf(first.run) : null;
  if (!setUp?.isExplored || !setUp.hasFailed) return first;

  controlRuns.set(search, "running");
  const control = await play().finally(() => controlRuns.delete(search));
  if (!setUpOf(control.run).isOver) return first;

  controlRuns.set(search, "passed");
  return play();
};
