/** The public types of `scenes`: options and report. */
import type { Adversary, AskedLimits, CheckOptions, Json, Read, Stop, Verdict } from "./report.ts";

export type ScenesOptions = Pick<
  CheckOptions,
  keyof AskedLimits | "parameters" | "maxStrategies" | "signal" | "onProgress"
>;

export interface ScenesReport extends Stop {
  readonly version: 1;
  readonly model: string;
  readonly parameters: Readonly<Record<string, Json>>;
  readonly adversary: Adversary | null;
  /** `chain`: no decision rule can work. `no-chain`: some rule does. */
  readonly outcome: "chain" | "no-chain" | "vacuous" | "budget-exceeded";
  /** The verdict of `check` on the model's own decision rule. */
  readonly verdict: Verdict;
  /** Properties that the model's own rule violates, or witnesses that it does not meet. */
  readonly failing: readonly string[];
  /** Properties that the verdict does not cover, as rounds do not support them. Absent if none. */
  readonly notChecked?: readonly string[];
  /** `givers` give the orders that the others have to obey; `readers` read and decide. */
  readonly givers: readonly string[];
  readonly readers: readonly string[];
  /** Distinct final situations: who the traitors are, which order was given, who has read what. */
  readonly scenes: number;
  /** Distinct pairs of a loyal node and what it has read. */
  readonly views: number;
  readonly chain: readonly Scene[] | null;
  /** Whether it is proved that no chain of this length has fewer lies per scene. */
  readonly minimal: boolean;
  /**
   * All that traitors can do, as the cases that differ, if the model's own rule holds and the model
   * says how its nodes vote; otherwise null.
   */
  readonly cases: readonly Case[] | null;
  /** Whether `cases` is null because they are too many to be told. */
  readonly tooManyCases: boolean;
  /** Distinct global states. */
  readonly states: number;
  /** States that the scenario's `within` leaves out. */
  readonly cut: number;
  readonly seconds: number;
}

export interface Scene {
  readonly traitors: readonly string[];
  /** Null if a node that gives an order is a traitor. */
  readonly order: string | null;
  readonly lies: number;
  readonly told: readonly Told[];
  /** Everything that each loyal node has read. */
  readonly views: Readonly<Record<string, Json>>;
  /** A loyal node that has read the same in the next scene; null for the last. */
  readonly shared: string | null;
}

/**
 * One run, and the number of runs that are like it: they become equal to it when nodes are
 * exchanged for one another, or orders.
 */
export interface Case extends Pick<Scene, "traitors" | "order"> {
  readonly runs: number;
  /** The vote of each loyal node. */
  readonly votes: Readonly<Record<string, Ballot>>;
}

export interface Ballot {
  /** The votes that the node has counted, by the node that each is from. */
  readonly counts: Readonly<Record<string, Json>>;
  readonly decides: Json;
}

/** A lie. */
export interface Told extends Pick<Read, "from" | "message" | "truth"> {
  readonly round: number;
  readonly to: string;
}
