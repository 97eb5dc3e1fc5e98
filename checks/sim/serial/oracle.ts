/** Judges the runs of a search by their serial orders, each of which it runs when first needed. */
import { getOrCreate, range } from "../../base/collections.ts";
import { listed } from "../../base/text.ts";
import { createTrial, type RaceTrial } from "../kernel/trial.ts";
import type { RaceSender, TrialOutcome } from "./sender.ts";
import { type RaceViolation, SerialOrders, type SerialRuns } from "./serial-orders.ts";
import { SERIAL_REPEATS } from "./trials.ts";

const UNREAD = "a run ended before its tables could be read";

export interface RaceJudgement {
  readonly orders: SerialOrders | null;
  /** Why the run neither passes nor fails; otherwise null. */
  readonly doubt: string | null;
  readonly violation: RaceViolation | null;
}

/** Runs requests in a serial order, such as `serial a+b`. Returns null if that run fails. */
type RunSerial = (trial: RaceTrial, seed: number) => Promise<TrialOutcome | null>;

class Oracle {
  readonly #outcomes = new Map<string, TrialOutcome>();
  readonly #orders = new Map<string, SerialOrders>();

  async judge(sender: RaceSender, runSerial: RunSerial): Promise<RaceJudgement> {
    const { outcome } = sender;
    let judgement!: RaceJudgement;
    for (const repeats of SERIAL_REPEATS) {
      const orders = await this.#ordersOf(sender, repeats, runSerial);
      if (orders === null || outcome === null) return { orders, doubt: UNREAD, violation: null };

      const { doubt } = orders;
      judgement = { orders, doubt, violation: doubt === null ? orders.violationIn(outcome) : null };
      if (judgement.violation === null) return judgement;
    }
    const doubt = await this.#findLateWork(sender, judgement, runSerial);
    return doubt === null ? judgement : { ...judgement, doubt, violation: null };
  }

  /**
   * Returns advice if unfinished background work may explain a violation, and otherwise null. A
   * serial run lasts longer than a concurrent one, so such work may finish in only one of them.
   */
  async #findLateWork(
    { trial }: RaceSender,
    { orders, violation }: RaceJudgement,
    runSerial: RunSerial,
  ) {
    const { tables } = violation!;
    if (tables.length === 0) return null;

    const unusedSeed = SERIAL_REPEATS[1] + 1;
    const late: string[] = [];
    for (const [at, name] of trial.names.entries()) {
      const outcome = await this.#outcomeOf(createTrial("patient", [name]), unusedSeed, runSerial);
      if (outcome === null) return UNREAD;
      late.push(...orders!.lateTablesIn(outcome, at));
    }
    return tables.every((table) => late.includes(table))
      ? `work on ${listed(tables)} goes on after it counts as finished: raise \`quiet\``
      : null;
  }

  async #outcomeOf(trial: RaceTrial, seed: number, runSerial: RunSerial) {
    const key = `${seed}; ${trial.key}`;
    const outcome = this.#outcomes.get(key) ?? (await runSerial(trial, seed));
    if (outcome !== null) this.#outcomes.set(key, outcome);
    return outcome;
  }

  async #ordersOf({ trial, settings }: RaceSender, repeats: number, runSerial: RunSerial) {
    const { names } = trial;
    const forward = range(names.length);
    const serial: SerialRuns[] = [];

    for (const order of [forward, forward.toReversed()].slice(0, names.length)) {
      const serialTrial = createTrial(
        "serial",
        order.map((at) => names[at]!),
      );
      const outcomes: TrialOutcome[] = [];
      for (let seed = 1; seed <= repeats; seed++) {
        const outcome = await this.#outcomeOf(serialTrial, seed, runSerial);
        if (outcome === null) return null;
        outcomes.push(outcome);
      }
      serial.push({ order, outcomes });
    }
    const create = () => new SerialOrders(trial, settings, serial);
    return getOrCreate(this.#orders, `${repeats}; ${trial.key}`, create);
  }
}

const bySearch = new WeakMap<object, Oracle>();

export const serialOracleOf = (search: object): Oracle =>
  getOrCreate(bySearch, search, () => new Oracle());
