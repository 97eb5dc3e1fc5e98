/**
 * Checks the runs of a search against their serial orders, each of which it runs when first needed.
 * A run is compared once its requests count as finished, and again after their late work, if any.
 */
import { range } from "../../base/collections.ts";
import { listed } from "../../base/text.ts";
import { createTrial, type RaceTrial } from "../kernel/trial.ts";
import { BackgroundWork, hasJobWrites, type WatchedRun } from "./background.ts";
import {
  findFailedRetry,
  findRepeatedCalls,
  type FurtherComparison,
  furtherComparisonsOf,
  type OpenDifference,
  openDifferenceOf,
} from "./further-comparisons.ts";
import type { Omission } from "./omissions.ts";
import type { CacheReadBack, RaceSender, TrialOutcome } from "./sender.ts";
import { type RaceViolation, SerialOrders, type SerialRuns } from "./serial-orders.ts";
import { findSharedValues } from "./shared-values.ts";
import { SERIAL_REPEATS } from "./trials.ts";

const UNREAD = "a run ended before its tables could be read";

/** How often each serial order is run to find a rare event, such as a sampled log entry. */
const CHANCE_REPEATS = 24;

export interface RaceJudgement {
  readonly orders: SerialOrders | null;
  /** The tables and columns with values that were not compared, each with the reason. */
  readonly ignored: readonly (readonly [string, Omission])[];
  /** Why the run neither passes nor fails; otherwise null. */
  readonly doubt: string | null;
  readonly violation: RaceViolation | null;
  /** What the further comparisons have found in a run without a violation. */
  readonly open?: readonly OpenDifference[];
}

/** A finished run, with functions that make runs to compare it with. A failed run yields null. */
interface JudgedRun {
  readonly sender: RaceSender;
  readonly seed: number;
  /** Runs requests in a serial order, such as `serial a+b`. */
  readonly runSerial: (trial: RaceTrial, seed: number) => Promise<TrialOutcome | null>;
  /** Like `runSerial`, but the sequences first skip so many values that no id equals a count. */
  readonly runWithLargeIds: (trial: RaceTrial) => Promise<TrialOutcome | null>;
  /** Runs the same schedule again, with the random numbers of `seed`. */
  readonly repeat: (seed: number, readBack?: CacheReadBack) => Promise<TrialOutcome | null>;
  readonly further?: FurtherComparison;
}

type Watch = (trial: RaceTrial, seed: number) => Promise<WatchedRun | null>;

const seedsUpTo = (last: number): readonly number[] => range(last).map((at) => at + 1);

const reseed = (run: JudgedRun) => run.repeat(run.seed === 1 ? 2 : 1);

const requestsKey = ({ names }: RaceTrial): string => [...new Set(names)].toSorted().join("+");

/** The serial orders of a pair or retry, as indices of its requests. */
const permutationsOf = ({ names }: RaceTrial): readonly (readonly number[])[] =>
  [range(names.length), range(names.length).toReversed()].slice(0, names.length);

/**
 * Compares an outcome with those of the serial orders. The comparison may have to guess that a
 * number in a text, such as the 7 in "order 7", is a generated id. To check that guess, the serial
 * orders run again with the database's sequences advanced: ids then become large, and other numbers
 * do not.
 */
const compareWithIds = async (run: JudgedRun, orders: SerialOrders, outcome: TrialOutcome) => {
  const violation = orders.violationIn(outcome);
  if (!orders.needsLargeIds) return violation;

  const { trial } = run.sender;
  const serial: SerialRuns[] = [];
  for (const order of permutationsOf(trial)) {
    const names = order.map((at) => trial.names[at]!);
    const large = await run.runWithLargeIds(createTrial("serial", names));
    if (large !== null) serial.push({ order, outcomes: [large, atEnd(large)] });
  }
  orders.learnLargeIds(serial);
  return orders.violationIn(outcome);
};

/**
 * Returns the race of a run, if any. An outdated entry of a cache is none if the application knows
 * that it is outdated, as by a version. To see that, the run is repeated, and ends with the requests
 * that fill the cache.
 */
const findViolation = async (
  run: JudgedRun,
  orders: SerialOrders,
  outcome: TrialOutcome,
  isLate: boolean,
) => {
  const view = (of: TrialOutcome) => (isLate ? atEnd(of) : of);
  const violation = await compareWithIds(run, orders, view(outcome));
  if (!violation?.isStale || orders.readers.length === 0) return violation;

  const afterReadBack = await run.repeat(outcome.seed, { names: orders.readers, isLate });
  return afterReadBack === null ? violation : compareWithIds(run, orders, view(afterReadBack));
};

class Oracle {
  readonly #outcomes = new Map<string, TrialOutcome>();
  readonly #orders = new Map<string, SerialOrders>();
  readonly #watched = new Map<string, WatchedRun | null>();
  readonly #backgrounds = new Map<string, BackgroundWork>();
  /** The violations that have recurred with other random numbers. */
  readonly #confirmed = new Set<string>();

  /** The background work of a trial; undefined before `learnBackground`. */
  backgroundOf(trial: RaceTrial): BackgroundWork | undefined {
    return this.#backgrounds.get(requestsKey(trial));
  }

  async learnBackground(trial: RaceTrial, watch: Watch): Promise<BackgroundWork> {
    const known = this.backgroundOf(trial);
    if (known !== undefined) return known;

    const watchOnce = async (names: readonly string[], seed: number) => {
      const watched = createTrial("patient", names);
      const key = `${seed}; ${watched.key}`;
      if (!this.#watched.has(key)) this.#watched.set(key, await watch(watched, seed));
      return [this.#watched.get(key)!].filter((run) => run !== null);
    };
    const idle = await watchOnce([], 1);
    if (idle.some(hasJobWrites)) idle.push(...(await watchOnce([], 2)));
    const patient: WatchedRun[] = [];
    for (const name of new Set(trial.names)) patient.push(...(await watchOnce([name], 1)));

    const background = new BackgroundWork(idle, patient);
    this.#backgrounds.set(requestsKey(trial), background);
    return background;
  }

  async judge(run: JudgedRun): Promise<RaceJudgement> {
    const judgement = await this.#judgeOnce(run);
    const { outcome, trial, settings } = run.sender;
    if (judgement.violation !== null || judgement.doubt !== null || outcome === null)
      return judgement;

    const runs = await this.#serialRunsOf(run, seedsUpTo(SERIAL_REPEATS[0]), false);
    const serial = runs!.flatMap(({ outcomes }) => outcomes);
    const ignored = [...judgement.ignored];
    const open = [
      ...findRepeatedCalls(outcome, serial),
      ...(trial.kind === "retry" ? findFailedRetry(outcome) : []),
    ];
    for (const further of furtherComparisonsOf([outcome, ...serial], settings)) {
      const closer = await this.#judgeOnce({ ...run, further });
      // The nearest order may differ in a table, although the comparison has added a key or a call.
      const { differences = [], ignorable = [] } = closer.violation ?? {};
      const isExternal = further !== "bodies" && ignorable.length > 0;
      const difference = isExternal ? listed(ignorable) : (differences[0] ?? closer.doubt);
      if (difference !== null) open.push(openDifferenceOf(further, difference));
      ignored.push(...closer.ignored.filter(([part]) => !ignored.some(([own]) => own === part)));
    }
    if (!open.some(({ kind }) => kind === "unexplained-body"))
      open.push(...(await findSharedValues(run.sender, runs!, () => reseed(run))));
    return { ...judgement, ignored, open };
  }

  async #judgeOnce(run: JudgedRun): Promise<RaceJudgement> {
    const { outcome, trial } = run.sender;
    const first = seedsUpTo(SERIAL_REPEATS[0]);
    const all = seedsUpTo(SERIAL_REPEATS[1]);
    const suspicion = await this.#compare(run, outcome, first);
    if (suspicion.violation === null) return suspicion;

    const judgement = await this.#compare(run, outcome, all);
    const key = `${run.seed}; ${trial.key}; ${run.further}; ${judgement.violation?.sentence}`;
    if (judgement.violation === null || this.#confirmed.has(key)) return judgement;

    const reseeded = await this.#compare(run, await reseed(run), all);
    if (reseeded.violation !== null) {
      this.#confirmed.add(key);
      return judgement;
    }

    // The difference depends on random numbers, so a serial run may show it too.
    const withOwnSeed = await this.#compare(run, outcome, [...all, run.seed]);
    if (withOwnSeed.violation === null && withOwnSeed.doubt === null) return withOwnSeed;
    return this.#compare(run, outcome, [...seedsUpTo(CHANCE_REPEATS), run.seed]);
  }

  /** Compares an outcome with the serial runs that have certain seeds. */
  async #compare(
    run: JudgedRun,
    outcome: TrialOutcome | null,
    seeds: readonly number[],
  ): Promise<RaceJudgement> {
    const background = this.backgroundOf(run.sender.trial)!;
    const { wait, imminent, endless } = background;
    const orders = await this.#ordersOf(run, seeds, false);
    const late = orders && wait > 0 ? await this.#ordersOf(run, seeds, true) : undefined;
    if (orders === null || late === null || outcome === null)
      return { orders, ignored: [], doubt: UNREAD, violation: null };

    const conclude = (doubt: string | null, violation: RaceViolation | null): RaceJudgement => {
      const ignored = [...orders.ignored, ...(late?.ignored ?? [])];
      return { orders, ignored, doubt, violation };
    };
    const violation = await findViolation(run, orders, outcome, false);
    const isRareEvent = seeds.length > SERIAL_REPEATS[1] && violation === null;
    if (orders.doubt !== null && !isRareEvent) return conclude(orders.doubt, null);

    // A serial run lasts longer than a concurrent one, so late work may finish in only one of them.
    const { tables = [] } = violation ?? {};
    const isUnfinished = tables.length > 0 && tables.every((table) => imminent.has(table));
    if (violation !== null && !isUnfinished) return conclude(null, violation);

    const lateViolation = late ? await findViolation(run, late, outcome, true) : null;
    if (
      lateViolation === null &&
      tables.some((table) => endless.has(table) || late?.ignored.has(table))
    )
      return conclude(
        `work on ${listed(tables)} goes on after it counts as finished: raise \`quiet\``,
        null,
      );
    return conclude(null, lateViolation);
  }

  /**
   * Returns the outcome of a serial run.
   * @param isLate whether each state includes the late work of the requests so far. The state
   * between two requests then comes from a run of the first alone.
   */
  async #outcomeOf(
    run: JudgedRun,
    names: readonly string[],
    seed: number,
    isLate: boolean,
  ): Promise<TrialOutcome | null> {
    const trial = createTrial("serial", names);
    const key = `${seed}; ${trial.key}`;
    const outcome = this.#outcomes.get(key) ?? (await run.runSerial(trial, seed));
    if (outcome === null) return null;
    this.#outcomes.set(key, outcome);
    if (!isLate) return outcome;

    const final = atEnd(outcome);
    if (names.length === 1) return final;
    const alone = await this.#outcomeOf(run, names.slice(0, 1), seed, true);
    return alone && { ...final, states: final.states.with(1, alone.states[1]!) };
  }

  async #serialRunsOf(run: JudgedRun, seeds: readonly number[], isLate: boolean) {
    const { trial } = run.sender;
    const serial: SerialRuns[] = [];

    for (const order of permutationsOf(trial)) {
      const names = order.map((at) => trial.names[at]!);
      const outcomes: TrialOutcome[] = [];
      for (const seed of seeds) {
        const outcome = await this.#outcomeOf(run, names, seed, isLate);
        if (outcome === null) return null;
        outcomes.push(outcome);
      }
      serial.push({ order, outcomes });
    }
    return serial;
  }

  async #ordersOf(run: JudgedRun, seeds: readonly number[], isLate: boolean) {
    const { further, sender } = run;
    const { trial, settings } = sender;
    const serial = await this.#serialRunsOf(run, seeds, isLate);
    if (serial === null) return null;

    const key = `${seeds.join()}; ${isLate}; ${further}; ${trial.key}`;
    const create = () =>
      new SerialOrders(trial, settings, serial, this.backgroundOf(trial)!, isLate, further);
    return this.#orders.getOrInsertComputed(key, create);
  }
}

/** Replaces the last state of an outcome by the state after its late work. */
const atEnd = (outcome: TrialOutcome): TrialOutcome => {
  const { late, states } = outcome;
  if (late === undefined) return outcome;

  const readKeys = outcome.readKeys.map((keys) => [...keys, ...late.readKeys]);
  return { ...outcome, states: [...states.slice(0, -1), late.rows], readKeys, clock: late.clock };
};

const bySearch = new WeakMap<object, Oracle>();

export const serialOracleOf = (search: object): Oracle =>
  bySearch.getOrInsertComputed(search, () => new Oracle());
