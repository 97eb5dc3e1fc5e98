/** The client of `w.races` in one run. It sends the run's requests, and records their effects. */
import { isWhole } from "../../base/options.ts";
import type { Application } from "../app/application.ts";
import { serviceLogOf } from "../app/service.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { isDelay, LATENCY } from "../kernel/time.ts";
import { isSerialTrial, type RaceTrial } from "../kernel/trial.ts";
import { footprintListeners } from "../postgres/footprints.ts";
import { advanceSequences } from "../postgres/sequences.ts";
import { redisLocksteps, takeReadKeys } from "../redis/real/snapshot.ts";
import type { WatchedRun } from "./background.ts";
import { countDoubtfulReads } from "./calls.ts";
import type { FlatRow } from "./cells.ts";
import { REDIS_REWRITE, REDIS_WRITE, type TimedStatement } from "./conflicts.ts";
import type { RaceOptions, RaceRequest } from "./options.ts";
import { isIndefinite, type RaceReply, raceReplyOf } from "./replies.ts";
import { type ComparedServers, StateReader } from "./state-reader.ts";
import type { TableContents } from "./tables.ts";
import type { RunClock } from "./times.ts";
import {
  assertRequests,
  DEFAULT_QUIET,
  type RaceSettings,
  raceSettingsOf,
  trialsOf,
} from "./trials.ts";

/** The virtual ms after which a request counts as unanswered, from the end of the last fault. */
const PATIENCE = 60_000;
/** How often the tables may change after a reply, each time within the option `quiet`. */
const MAX_WAITS = 8;
/**
 * When a run that watches for background work reads the rows, in multiples of the option `quiet`.
 * The first time is later than the end of a serial run.
 */
const WATCH_TIMES = [6, 14, 30, 60, 120, 250];
/** A run that watches for background work ends after this many steps, but reads at least twice. */
const WATCH_STEPS = 1_000;
const MAX_RETRIES = 4;
/** The most sending times that the search tries for each request of a pair. */
const MAX_HEAD_STARTS = 100;
/** Repeats of a serial run start this many ms apart, which changes each part of a time of day. */
const CLOCK_SHIFT = 3_661_001;
/** The shifts repeat after this many seeds, so that a large seed gives a plausible date. */
const CLOCK_SHIFTS = 1_000;

/** Requests that follow a pair, to show whether the application still uses an entry of a cache. */
export interface CacheReadBack {
  readonly names: readonly string[];
  /** Whether the requests are sent only after the wait for late work. */
  readonly isLate: boolean;
}

/** The replies and rows that a run's requests have led to. It is plain data, and outlives the run. */
export interface TrialOutcome {
  readonly seed: number;
  readonly replies: readonly RaceReply[];
  /** The rows before the requests, and after them. A serial run also has those in between. */
  readonly states: readonly (readonly FlatRow[])[];
  readonly keys: TableContents["keys"];
  /** In a serial run, the SQL that has followed each request. */
  readonly statements: readonly (readonly TimedStatement[])[];
  /** The keys of Redis that were read between each state and the next. */
  readonly readKeys: readonly (readonly string[])[];
  /** The rows after the wait for late work, if the requests have any. */
  readonly late?: {
    readonly rows: readonly FlatRow[];
    readonly clock: RunClock;
    readonly readKeys: readonly string[];
  };
  /** The rows after a `CacheReadBack`, and the keys that it has read. */
  readonly afterReadBack?: {
    readonly rows: readonly FlatRow[];
    readonly readKeys: readonly string[];
  };
  /** How often the requests have called each endpoint that may be a read or a write. */
  readonly doubtfulCalls?: ReadonlyMap<string, number>;
  readonly hadFault: boolean;
  readonly clock: RunClock;
}

/** Names the choice point that decides when the first (0) or second (1) request of a pair is sent. */
export const sendingSite = (position: number): string => `send ${position + 1}`;

export class RaceSender {
  readonly settings: RaceSettings;
  readonly trials: readonly RaceTrial[];
  readonly trial: RaceTrial;
  /** Null until the requests are over, and if the tables could not be read. */
  outcome: TrialOutcome | null = null;
  /** The snapshots of the rows so far, if this run watches for background work. */
  watched: WatchedRun | null = null;
  /** The ms to wait for late work, after the requests count as finished. */
  lateWait = 0;
  /** The virtual time at which the wait for late work begins. */
  lateFrom = Infinity;
  lateStatements: readonly TimedStatement[] = [];
  /** Whether the sequences skip values before the requests, which shows where their ids end up. */
  skipsIds = false;
  readBack: CacheReadBack | undefined;
  isDone = false;
  /** The ms from the first request to the last reply. */
  span = 0;
  readonly #run: Run;
  readonly #app: Application;
  readonly #requests: Readonly<Record<string, RaceRequest<unknown>>>;
  #servers!: ComparedServers;
  #reader!: StateReader;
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
      const outcome = await this.#sendAll();
      this.outcome =
        outcome && this.readBack ? await this.#sendReadBack(outcome, this.readBack) : outcome;
      this.isDone = true;
    };
    this.#run = app.addClient("clients", main, 0).run;
  }

  /** Completes the declaration, once the world has all its hosts. */
  attach(servers: ComparedServers): void {
    this.#servers = servers;
    this.#reader = new StateReader(servers, this.settings.ignore, Object.keys(this.#requests));
    for (const machine of this.#run.machines.values()) machine.clockOffset += this.#clockShift;
  }

  get #clockShift(): number {
    return isSerialTrial(this.trial) ? ((this.#run.seed - 1) % CLOCK_SHIFTS) * CLOCK_SHIFT : 0;
  }

  get #clock(): RunClock {
    return { shift: this.#clockShift, length: this.#hadFault ? Infinity : this.#run.now };
  }

  get #hadFault(): boolean {
    return faultsOf(this.#run).budgets.used.size > 0;
  }

  async #sendAll(): Promise<TrialOutcome | null> {
    const run = this.#run;
    const { kind, names } = this.trial;
    run.choices.isQuiet = true;
    run.setUpUntil = Infinity;
    const initial = await this.#read();
    const { calls } = serviceLogOf(run);
    const idleFrom = calls.length;
    const states = [await this.#settle(initial)];
    // An endpoint that is called without a request belongs to a scheduled job.
    const polled = [...countDoubtfulReads(calls.slice(idleFrom), []).keys()];
    if (this.skipsIds)
      for (const host of this.#servers.databases) host.observe(() => advanceSequences(host));
    this.#takeReadKeys();
    run.choices.isQuiet = false;
    run.setUpUntil = run.now;

    const readKeys: (readonly string[])[] = [];
    const recordState = async (): Promise<void> => {
      states.push(await this.#settle(await this.#read()));
      readKeys.push(this.#takeReadKeys());
    };
    const replies: RaceReply[] = [];
    const statements: (readonly TimedStatement[])[] = [];
    if (kind === "retry") replies.push(await this.#retry(names[0]!));
    else if (kind === "race") replies.push(...(await this.#race(names)));
    else
      for (const [position, name] of names.entries()) {
        if (position > 0) await recordState();
        statements.push(this.#recordStatements());
        replies.push(await this.#send(name, position));
      }
    this.span = run.now - run.setUpUntil;
    if (names.length > 0) await recordState();
    if (!states.every((rows) => rows !== null)) return null;

    const { keys } = this.#reader;
    const outcome = {
      seed: run.seed,
      replies,
      states,
      statements,
      readKeys,
      keys,
      doubtfulCalls: countDoubtfulReads(calls, [...this.settings.ignore, ...polled]),
      clock: this.#clock,
    };
    if (kind === "patient") await this.#watch(initial ?? states[0]!, states.at(-1)!);
    else if (this.lateWait > 0 && this.readBack?.isLate !== false) {
      this.lateFrom = run.now;
      this.lateStatements = this.#recordStatements(run.setUpUntil);
      await this.#wait(this.lateWait, "have waited for late work");
      const rows = await this.#settle(await this.#read());
      const late = rows && { rows, clock: this.#clock, readKeys: this.#takeReadKeys() };
      return late && { ...outcome, hadFault: this.#hadFault, late };
    }
    return { ...outcome, hadFault: this.#hadFault };
  }

  async #sendReadBack(outcome: TrialOutcome, { names }: CacheReadBack): Promise<TrialOutcome> {
    this.#run.choices.isQuiet = true;
    for (const [position, name] of names.entries()) await this.#send(name, position);

    const rows = await this.#settle(await this.#read());
    return rows === null
      ? outcome
      : { ...outcome, afterReadBack: { rows, readKeys: this.#takeReadKeys() } };
  }

  /** Reads the rows at fixed times after the request, so that snapshots of different runs line up. */
  async #watch(initial: readonly FlatRow[], settled: readonly FlatRow[]): Promise<void> {
    const run = this.#run;
    const { steps, setUpUntil } = run;
    const unit = Math.max(this.settings.quiet, DEFAULT_QUIET);
    this.watched = { initial, settled, later: new Map(), keys: this.#reader.keys };

    for (const [at, multiple] of WATCH_TIMES.entries()) {
      const rest = setUpUntil + multiple * unit - run.now;
      if (rest < 2 * unit) continue;
      await this.#wait(rest, "have waited for late work");
      const rows = await this.#read();
      if (rows !== null) this.watched.later.set(multiple * unit, rows);
      if (at > 0 && run.steps - steps > WATCH_STEPS) return;
    }
  }

  #takeReadKeys(): readonly string[] {
    return this.#servers.redisServers.flatMap(takeReadKeys);
  }

  /** Returns a list that collects the statements from now until the next call, timed from `start`. */
  #recordStatements(start = this.#run.now): readonly TimedStatement[] {
    const run = this.#run;
    const statements: TimedStatement[] = [];
    for (const host of this.#servers.databases)
      footprintListeners.set(host, (footprint) => {
        statements.push({ time: run.now - start, footprint });
      });
    for (const host of this.#servers.redisServers)
      redisLocksteps.get(host)!.keyUses.onWrite = (wasRead) => {
        statements.push({
          time: run.now - start,
          footprint: wasRead ? REDIS_REWRITE : REDIS_WRITE,
        });
      };
    return statements;
  }

  /** The search may send either request late, so that it meets each statement of the other. */
  #race(names: readonly string[]): Promise<readonly RaceReply[]> {
    const run = this.#run;
    const delays = this.#headStarts().map(String);

    return Promise.all(
      names.map(async (name, position) => {
        const isMirrored = names[position + 1] === name;
        const menu = () => (isMirrored ? [] : [delays]);
        const point = run.choices.point(sendingSite(position), {
          kind: "timing",
          menu,
          allows: isDelay,
        });
        const delay = run.chooseLatency(point, 0);
        if (delay > 0) await this.#wait(delay, `send ${name}`);
        return this.#send(name, position);
      }),
    );
  }

  /**
   * The ms from now at which the fault-free run sends its statements. A request that comes first
   * need not open a connection, and so may send them up to two round trips earlier.
   */
  #headStarts(): readonly number[] {
    const { reach, now } = this.#run;
    const delays = this.#servers.databases
      .flatMap((host) => reach.arrivals.get(host.name) ?? [])
      .flatMap((arrival) => [5, 3, 1].map((hops) => Math.floor(arrival - now - hops * LATENCY)));
    return [...new Set(delays)].filter((delay) => delay > LATENCY).slice(0, MAX_HEAD_STARTS);
  }

  /** Repeats a request as if its reply were lost. After a fault, it goes on while that fails. */
  async #retry(name: string): Promise<RaceReply> {
    const { conflicts, quiet } = this.settings;
    await this.#send(name, 0);
    this.#process.note(`the reply to ${name} is lost, so the request is repeated`);

    for (let position = 1; ; position++) {
      const reply = await this.#send(name, position);
      const hasFailed = isIndefinite(reply) || conflicts.includes(reply.status);
      if (!hasFailed || !this.#hadFault || position === MAX_RETRIES) return reply;
      await this.#wait(this.#disturbance + quiet, `repeat ${name}`);
    }
  }

  async #send(name: string, position: number): Promise<RaceReply> {
    const process = this.#process;
    const client = this.#app.createClient(process, position);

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

    return raceReplyOf(reply);
  }

  /** The ms until all delays and faults so far are over. */
  get #disturbance(): number {
    return Math.max(0, this.#run.quietAt - this.#run.now);
  }

  /**
   * Waits until PostgreSQL's tables have stopped changing, and returns all rows. External rows do
   * not prolong the wait, since keys expire and heartbeats never end.
   */
  async #settle(current: readonly FlatRow[] | null): Promise<readonly FlatRow[] | null> {
    const run = this.#run;
    const { quiet } = this.settings;
    let rows = current;
    const tablesText = () => JSON.stringify(rows?.filter(({ origin }) => origin === undefined));

    for (let waits = 0; waits < MAX_WAITS; waits++) {
      const before = tablesText();
      await this.#wait(quiet, "have waited for background work");
      // Delays of a job that polls would never end, so the rest of this wait has none.
      const { isQuiet } = run.choices;
      run.choices.isQuiet = true;
      const rest = run.quietAt + quiet - run.now;
      if (rest > 0) await this.#wait(rest, "have waited for delayed work");
      run.choices.isQuiet = isQuiet;

      rows = await this.#read();
      if (rows !== null && tablesText() === before) return rows;
    }
    run.assume({ kind: "changing-tables" });
    return rows;
  }

  #read(): Promise<readonly FlatRow[] | null> {
    return this.#reader.read(this.#process);
  }

  #wait(ms: number, label: string): Promise<void> {
    return new Promise((resolve) => void this.#process.setTimer(ms, () => label, resolve));
  }
}
