/** The client of `w.races` in one run. It sends the run's requests, and records their effects. */
import { unknownName } from "../../base/names.ts";
import { isWhole } from "../../base/options.ts";
import type { Application } from "../app/application.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { isDelay, LATENCY } from "../kernel/time.ts";
import { isSerialTrial, type RaceTrial } from "../kernel/trial.ts";
import { footprintListeners } from "../postgres/footprints.ts";
import type { RealHost } from "../servers/host.ts";
import { type FlatRow, flattenRows, isPartOf } from "./cells.ts";
import type { TimedStatement } from "./conflicts.ts";
import type { RaceOptions, RaceRequest } from "./options.ts";
import { mergeContents, type TableContents, TableReader } from "./tables.ts";
import type { RunClock } from "./times.ts";
import { assertRequests, type RaceSettings, raceSettingsOf, trialsOf } from "./trials.ts";

/** The virtual ms after which a request counts as unanswered, from the end of the last fault. */
const PATIENCE = 60_000;
/** How often the tables may change after a reply, each time within the option `quiet`. */
const MAX_WAITS = 8;
/** The wait for late background work, in multiples of `quiet`: about as long as a serial run. */
const LATE_WAITS = 4;
const MAX_RETRIES = 4;
/** The most sending times that the search tries for each request of a pair. */
const MAX_HEAD_STARTS = 100;
/** Repeats of a serial run start this many ms apart, which changes each part of a time of day. */
const CLOCK_SHIFT = 3_661_001;

export interface RaceReply {
  /** 0 if there was no reply. */
  readonly status: number;
  readonly body?: unknown;
}

/** The replies and rows that a run's requests have led to. It is plain data, and outlives the run. */
export interface TrialOutcome {
  readonly replies: readonly RaceReply[];
  /** The rows before the requests, and after them. A serial run also has those in between. */
  readonly states: readonly (readonly FlatRow[])[];
  readonly keys: TableContents["keys"];
  /** In a serial run, the SQL that has followed each request. */
  readonly statements: readonly (readonly TimedStatement[])[];
  readonly hadFault: boolean;
  readonly clock: RunClock;
}

/** The name of the choice of when to send the request with an index in its pair. */
export const sendingSite = (turn: number): string => `send ${turn + 1}`;

export class RaceSender {
  readonly settings: RaceSettings;
  readonly trials: readonly RaceTrial[];
  readonly trial: RaceTrial;
  /** Null until the requests are over, and if the tables could not be read. */
  outcome: TrialOutcome | null = null;
  isDone = false;
  /** The ms from the first request to the last reply. */
  span = 0;
  readonly #run: Run;
  readonly #app: Application;
  readonly #requests: Readonly<Record<string, RaceRequest<unknown>>>;
  #readers: readonly TableReader[] = [];
  #keys: TableContents["keys"] = new Map();
  #process!: Incarnation;
  #prepared: unknown;

  /**
   * @param trial what the run sends; by default the first pair.
   * @throws UsageError for an invalid request or option.
   */
  constructor(
    app: Application,
    requests: Readonly<Record<string, RaceRequest<unknown>>>,
    options: RaceOptions,
    trial: RaceTrial | undefined,
  ) {
    this.settings = raceSettingsOf(requests, options);
    this.trials = trialsOf(this.settings);
    this.trial = trial ?? this.trials[0]!;
    assertRequests(this.trial.names, Object.keys(requests));
    this.#app = app;
    this.#requests = requests;

    const main = async (_: unknown, prepared: unknown, process: Incarnation): Promise<void> => {
      if (process.number > 0) process.refuse("the client of w.races must not crash");
      this.#process = process;
      this.#prepared = prepared;
      this.outcome = await this.#sendAll();
      this.isDone = true;
    };
    this.#run = app.addClient("clients", main, 0).run;
  }

  /** Completes the declaration, once the world has all its hosts. */
  attach(databases: readonly RealHost[]): void {
    this.#readers = databases.map((host) => new TableReader(host, databases.length > 1));
    for (const machine of this.#run.machines.values()) machine.clockOffset += this.#clockShift;
  }

  get #clockShift(): number {
    return isSerialTrial(this.trial) ? (this.#run.seed - 1) * CLOCK_SHIFT : 0;
  }

  get #hadFault(): boolean {
    return faultsOf(this.#run).budgets.used.size > 0;
  }

  async #sendAll(): Promise<TrialOutcome | null> {
    const run = this.#run;
    const { kind, names } = this.trial;
    run.choices.isQuiet = true;
    run.setUpUntil = Infinity;
    const states = [await this.#settle()];
    run.choices.isQuiet = false;
    run.setUpUntil = run.now;

    const replies: RaceReply[] = [];
    const statements: (readonly TimedStatement[])[] = [];
    if (kind === "retry") replies.push(await this.#retry(names[0]!));
    else if (kind === "race") replies.push(...(await this.#race(names)));
    else
      for (const [turn, name] of names.entries()) {
        if (turn > 0) states.push(await this.#settle());
        statements.push(this.#recordStatements());
        replies.push(await this.#send(name, turn));
      }
    this.span = run.now - run.setUpUntil;
    if (kind === "patient")
      await this.#wait(LATE_WAITS * this.settings.quiet, "have waited for late work");
    states.push(await this.#settle());

    if (!states.every((rows) => rows !== null)) return null;
    const clock = { shift: this.#clockShift, length: this.#hadFault ? Infinity : run.now };
    return { replies, states, statements, clock, keys: this.#keys, hadFault: this.#hadFault };
  }

  /** Returns a list that collects the statements from now until the next call. */
  #recordStatements(): readonly TimedStatement[] {
    const run = this.#run;
    const start = run.now;
    const statements: TimedStatement[] = [];
    for (const { host } of this.#readers)
      footprintListeners.set(host, (footprint) => {
        statements.push({ time: run.now - start, footprint });
      });
    return statements;
  }

  /** The search may send either request late, so that it meets each statement of the other. */
  #race(names: readonly string[]): Promise<readonly RaceReply[]> {
    const run = this.#run;
    const delays = this.#headStarts().map(String);

    return Promise.all(
      names.map(async (name, turn) => {
        const isMirrored = names[turn + 1] === name;
        const menu = () => (isMirrored ? [] : [delays]);
        const point = run.choices.point(sendingSite(turn), {
          kind: "timing",
          menu,
          allows: isDelay,
        });
        const delay = run.chooseLatency(point, 0);
        if (delay > 0) await this.#wait(delay, `send ${name}`);
        return this.#send(name, turn);
      }),
    );
  }

  /**
   * The ms from now at which the fault-free run sends its statements. A request that comes first
   * need not open a connection, and so may send them up to two round trips earlier.
   */
  #headStarts(): readonly number[] {
    const { reach, now } = this.#run;
    const delays = this.#readers
      .flatMap(({ host }) => reach.arrivals.get(host.name) ?? [])
      .flatMap((arrival) => [5, 3, 1].map((hops) => Math.floor(arrival - now - hops * LATENCY)));
    return [...new Set(delays)].filter((delay) => delay > LATENCY).slice(0, MAX_HEAD_STARTS);
  }

  /** Repeats a request as if its reply were lost. After a fault, it goes on while that fails. */
  async #retry(name: string): Promise<RaceReply> {
    const { conflicts, quiet } = this.settings;
    await this.#send(name, 0);
    this.#process.note(`the reply to ${name} is lost, so the request is repeated`);

    for (let turn = 1; ; turn++) {
      const reply = await this.#send(name, turn);
      const hasFailed = isIndefinite(reply) || conflicts.includes(reply.status);
      if (!hasFailed || !this.#hadFault || turn === MAX_RETRIES) return reply;
      await this.#wait(this.#disturbance + quiet, `repeat ${name}`);
    }
  }

  async #send(name: string, turn: number): Promise<RaceReply> {
    const process = this.#process;
    const client = this.#app.createClient(process, turn);

    let cancel = (): void => {};
    const silence = new Promise<RaceReply>((resolve) => {
      const arm = (): void => {
        const { quietAt } = this.#run;
        const expire = () => (this.#run.quietAt > quietAt ? arm() : resolve({ status: 0 }));
        const label = () => `still have no reply to ${name}`;
        const timer = process.setTimer(this.#disturbance + PATIENCE, label, expire);
        cancel = () => void (timer.isCancelled = true);
      };
      arm();
    });
    const reply = await Promise.race([this.#requests[name]!(client, this.#prepared), silence]);
    cancel();

    if (!isWhole(reply?.status, 0))
      process.refuse(
        `w.races: ${name} must return its response, as (client) => client.get("/") does`,
      );
    return { status: reply.status, body: JSON.parse(JSON.stringify(reply.body ?? null)) };
  }

  /** The ms until all delays and faults so far are over. */
  get #disturbance(): number {
    return Math.max(0, this.#run.quietAt - this.#run.now);
  }

  /** Waits until the tables have stopped changing, and returns their rows. */
  async #settle(): Promise<readonly FlatRow[] | null> {
    const run = this.#run;
    const { quiet } = this.settings;
    let rows = await this.#read();

    for (let waits = 0; waits < MAX_WAITS; waits++) {
      const before = JSON.stringify(rows);
      await this.#wait(quiet, "have waited for background work");
      // Delays of a job that polls would never end, so the rest of this wait has none.
      const { isQuiet } = run.choices;
      run.choices.isQuiet = true;
      const rest = run.quietAt + quiet - run.now;
      if (rest > 0) await this.#wait(rest, "have waited for delayed work");
      run.choices.isQuiet = isQuiet;

      rows = await this.#read();
      if (rows !== null && JSON.stringify(rows) === before) return rows;
    }
    run.assume({ kind: "changing-tables" });
    return rows;
  }

  async #read(): Promise<readonly FlatRow[] | null> {
    const parts: (TableContents | null)[] = [];
    for (const reader of this.#readers)
      reader.host.observe(async () => void parts.push(await reader.read()));
    // The run takes its next step only once the servers have answered.
    await new Promise<void>((run) => {
      const label = () => "read the tables";
      this.#process.schedule(0, { kind: "immediate", phase: "check", label, run });
    });
    if (!parts.every((part) => part !== null)) return null;

    const { rows, columns, keys } = mergeContents(parts);
    const { ignore } = this.settings;
    const known = [...columns, ...Object.keys(this.#requests).map((name) => `${name}.body`)];
    for (const name of ignore)
      if (!known.some((column) => isPartOf(column, name) || isPartOf(name, column)))
        this.#process.refuse(`ignore: ${unknownName("name", name, [...rows.keys(), ...columns])}`);
    this.#keys = keys;
    return flattenRows(rows, ignore);
  }

  #wait(ms: number, label: string): Promise<void> {
    return new Promise((resolve) => void this.#process.setTimer(ms, () => label, resolve));
  }
}

/** Whether a reply leaves it open if the request has taken effect. */
export const isIndefinite = ({ status }: RaceReply): boolean => status === 0 || status >= 500;
