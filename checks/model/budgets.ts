/** Budgets of faults and limits of inputs. Their remaining amounts are part of the global state. */
import type { Faults, Model, Scenario } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { amountOf, expectRecord, namesOf, refuseUnknown } from "./amounts.ts";
import { kindOfNetwork } from "./network-kinds.ts";

type Fault = keyof Faults;

/** All faults, in the order in which budgets are charged and reported. */
export const FAULTS: readonly Fault[] = [
  "drop",
  "duplicate",
  "crash",
  "crashMidStep",
  "powerLoss",
  "restart",
  "suspect",
  "partition",
  "oneWay",
];

/** One counter that faults or inputs are charged to. */
interface Pool {
  /** `the budget of crash for worker`, `the limit of Tick`. */
  readonly name: string;
  /** The name under which `unused` in a scenario accepts that the budget is never spent. */
  readonly excuse: string;
  readonly amount: number;
}

export interface Budgets {
  readonly pools: readonly Pool[];
  /** The pool that a timer, request or joint step is charged to; -1: unlimited. */
  readonly ofLimit: (name: string) => number;
  /**
   * The pool that a fault is charged to, for a role, a message or a timer; -1: it never happens.
   */
  readonly ofFault: (fault: Fault, name: string) => number;
}

interface Entry extends Pool {
  readonly key: string;
}

/** @throws UsageError for a budget that is not a whole number, or that names nothing. */
export const budgetsOf = (model: Model, scenario: Scenario): Budgets => {
  const { faults = {}, limits = {} } = scenario;
  expectRecord("limits", limits);
  const known = knownTo(model, scenario);
  // All names of the model, to tell "does not apply here" from "unknown".
  const names = Object.values(knownTo(model, { ...scenario, network: "bag" })).flat();
  const pools = FAULTS.flatMap((fault) => poolsOf(fault, faults[fault], known[fault], names));
  refuseUnknown("limits", Object.keys(limits), inputsOf(model));
  const limited = Object.entries(limits).map(([name, amount = 0]): Entry => {
    const pool = { name: `the limit of ${name}`, excuse: name };
    return { ...pool, key: `limit ${name}`, amount: amountOf(`limits.${name}`, amount) };
  });
  const all = [...pools, ...limited];
  const find = (key: string): number => all.findIndex((pool) => pool.key === key);
  return {
    pools: all,
    ofLimit: (name) => find(`limit ${name}`),
    ofFault: (fault, name) => {
      if (!known[fault].includes(name)) return -1;
      const own = find(`${fault} ${name}`);
      return own < 0 ? find(fault) : own;
    },
  };
};

/** A budget of 0 makes no pool, so that the engine derives no transitions for the fault. */
const poolsOf = (
  fault: Fault,
  budget: Faults[Fault],
  known: readonly string[],
  all: readonly string[],
): readonly Entry[] => {
  const of = { excuse: fault, name: `the budget of ${fault}` };
  const where = `faults.${fault}`;
  if (budget === undefined) return [];
  if (typeof budget !== "number") expectRecord(where, budget);
  if (typeof budget === "number" || PARTITION_FAULTS.has(fault)) {
    const amount =
      typeof budget === "number"
        ? amountOf(where, budget)
        : amountOf(`${where}.times`, budget.times);
    refuseEndless(fault, amount);
    if (amount > 0 && known.length === 0)
      throw new UsageError(
        `${where}: ${CANNOT[fault] ?? "there is nothing that it could happen to"}`,
      );
    return amount === 0 ? [] : [{ ...of, key: fault, amount }];
  }
  refuseUnknown(where, Object.keys(budget), known, all, CANNOT[fault]);
  return Object.entries(budget).flatMap(([name, given]): readonly Entry[] => {
    const amount = given === undefined ? 0 : amountOf(`${where}.${name}`, given);
    refuseEndless(fault, amount);
    const entry = { ...of, name: `${of.name} for ${name}`, key: `${fault} ${name}`, amount };
    return amount === 0 ? [] : [entry];
  });
};

/**
 * Power loss needs a finite budget: what is left of it tells states after it from states after a
 * crash.
 */
const refuseEndless = (fault: Fault, amount: number): void => {
  if (fault === "powerLoss" && amount === Infinity)
    throw new UsageError("faults.powerLoss: expected a whole number, actual Infinity");
};

/** Faults whose budget is given as `{ sides, times }`, not by role or tag. */
const PARTITION_FAULTS: ReadonlySet<Fault> = new Set(["partition", "oneWay"]);

/** Explains why a name that exists in the model cannot have the fault. */
const CANNOT: Partial<Readonly<Record<Fault, string>>> = {
  duplicate: "in a set every message may arrive again, and latest holds one of each",
  powerLoss: "only a role with unsynced fields has anything to lose",
  restart:
    "only a role that says which of its fields are durable starts again (durable: [] if none)",
  suspect: "only a timer that needs a reason can err",
};

/** The roles, messages or timers that each fault applies to in a scenario. */
const knownTo = (model: Model, scenario: Scenario): Readonly<Record<Fault, readonly string[]>> => {
  const { perfect = [], silence = [] } = scenario;
  const entries = Object.entries(model.vocabulary.roles);
  const roles = entries.map(([role]) => role);
  const messages = namesOf(entries.map(([, { receives }]) => receives));
  const copied = messages.filter((tag) =>
    ["bag", "fifo", "queue"].includes(kindOfNetwork(scenario, tag)),
  );
  return {
    drop: messages,
    duplicate: copied,
    crash: roles,
    crashMidStep: roles,
    powerLoss: entries
      .filter(([, { unsynced = {} }]) => Object.keys(unsynced).length > 0)
      .map(([role]) => role),
    restart: entries.filter(([, { durable }]) => durable).map(([role]) => role),
    suspect: [...perfect, ...silence],
    partition: roles,
    oneWay: roles,
  };
};

/** The tags that `limits` accepts: timers, requests and joint steps. */
export const inputsOf = ({ vocabulary, joint = {} }: Model): readonly string[] => [
  ...namesOf(Object.values(vocabulary.roles).flatMap(({ timers, requests }) => [timers, requests])),
  ...Object.keys(joint),
];
