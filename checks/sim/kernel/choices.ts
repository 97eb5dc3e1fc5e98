/**
 * The nondeterministic choices of a run. Each has a name that survives the removal of other
 * deviations, such as `net a>b #4`, and a default: the fault-free run takes all defaults. A
 * schedule lists the exceptions, so replay, shrinking and all searches share one format.
 */

import { getOrCreate } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import type { Random } from "../../base/random.ts";

/** A choice that differs from the fault-free run: the `index`-th at its point, from 1. */
export interface Deviation {
  /** The name of the choice point. Queued results store it under this key. */
  readonly site: string;
  readonly index: number;
  readonly value: string;
}

/** Determines a run: the seed of the hosts' randomness, and the deviations in their order. */
export interface RunSchedule {
  readonly seed: number;
  readonly deviations: readonly Deviation[];
  /** In version 1, events ran in the order of their due times, without the event loop's phases. */
  readonly version: 1 | 2;
}

/**
 * - `timing`: a latency, or a late timer;
 * - `order`: a delay or a stall that makes an event meet another one;
 * - `cut`: where a TCP stream is cut;
 * - `outcome`: the effect of a fault that has occurred, such as which unsynced data is lost;
 * - `before`, `after`, `io`: a fault before a step, after a step, or in a disk call.
 */
export type ChoiceKind = "timing" | "order" | "cut" | "outcome" | "before" | "after" | "io";

/** The alternatives to the default, in groups: a random search first draws a group. */
export type ChoiceMenu = readonly (readonly string[])[];

/** The sources of the I/O that is about to complete, and the delays that let each go first. */
export interface Rivals {
  readonly own: string;
  readonly others: readonly { readonly source: string; readonly delay: number }[];
}

/** What can be chosen at a choice point. */
export interface ChoiceOptions {
  readonly kind: ChoiceKind;
  /** The alternatives at this moment. */
  readonly menu: () => ChoiceMenu;
  /** Whether a replayed value can be taken. It need not be on the menu. */
  readonly allows: (value: string) => boolean;
  /** Draws a value that need not be on the menu. */
  readonly draw?: ((random: Random) => string | null) | undefined;
  readonly rivals?: (() => Rivals) | undefined;
}

/** A place where the same choice recurs, such as the delays on one link. */
export interface ChoicePoint extends ChoiceOptions {
  readonly name: string;
  /** The number of choices made here so far. */
  count: number;
}

export interface ChoiceStrategy {
  /** Decides the latest choice at a point: returns a deviation's value, or null for the default. */
  (point: ChoicePoint): string | null;
  /** Promises the default for every choice of order, so that the run need not offer them. */
  readonly keepsOrders?: boolean;
}

export const FAULT_FREE: ChoiceStrategy = () => null;

/** Takes the given deviations, as far as they occur and are allowed. */
export const following = (deviations: readonly Deviation[]): ChoiceStrategy => {
  const byPoint = new Map<string, Map<number, string>>();
  for (const { site, index, value } of deviations)
    byPoint.set(site, (byPoint.get(site) ?? new Map<number, string>()).set(index, value));
  return (point) => {
    const value = byPoint.get(point.name)?.get(point.count);
    return value !== undefined && point.allows(value) ? value : null;
  };
};

export class RunChoices {
  /** The deviations taken so far. */
  readonly taken: Deviation[] = [];
  /** Cleared when faults stop: all later choices take the default. */
  isOpen = true;
  readonly variesOrders: boolean;
  readonly #points = new Map<string, ChoicePoint>();
  readonly #strategy: ChoiceStrategy;
  readonly #onDeviation: (deviation: Deviation) => void;

  constructor(strategy: ChoiceStrategy, onDeviation: (deviation: Deviation) => void) {
    this.#strategy = strategy;
    this.variesOrders = strategy.keepsOrders !== true;
    this.#onDeviation = onDeviation;
  }

  /** The choice point of a name. It keeps the options of its first use. */
  point(name: string, { kind, menu, allows, draw, rivals }: ChoiceOptions): ChoicePoint {
    const create = (): ChoicePoint => ({ name, kind, menu, allows, draw, rivals, count: 0 });
    return getOrCreate(this.#points, name, create);
  }

  /** The number of choices that were made at a choice point. */
  countAt(name: string): number {
    return this.#points.get(name)?.count ?? 0;
  }

  /** Makes the next choice at a choice point. Returns null for the default. */
  choose(point: ChoicePoint): string | null {
    if (!this.isOpen) return null;
    point.count++;
    const value = this.#strategy(point);
    if (value === null) return null;
    const deviation = { site: point.name, index: point.count, value };
    this.taken.push(deviation);
    this.#onDeviation(deviation);
    return value;
  }
}

// Replay tokens: a seed, then each deviation, as in `1; disk a #4=5; before b #2=pause 110`. A
// token of version 2 starts with `v2; `. A seed alone is the fault-free run of the latest version.

export const deviationToken = ({ site, index, value }: Deviation): string =>
  `${site} #${index}=${value}`;

export const tokenOf = ({ seed, deviations, version }: RunSchedule): string => {
  const prefix = version > 1 && deviations.length > 0 ? [`v${version}`] : [];
  return [...prefix, seed, ...deviations.map(deviationToken)].join("; ");
};

/** @throws UsageError if the token is malformed. */
export const scheduleOf = (token: string): RunSchedule => {
  const words = token.split(";").map((part) => part.trim().replaceAll(/\s+/g, " "));
  const prefix = /^v\d+$/i.test(words[0]!) ? words.shift()!.toLowerCase() : null;
  if (prefix !== null && prefix !== "v1" && prefix !== "v2")
    throw new UsageError(`replay: a token that starts with ${prefix} needs a later Strategos`);
  const [seed = "", ...parts] = words;
  if (!/^\d+$/.test(seed) || Number(seed) >= 2 ** 32)
    throw new UsageError(`replay: a token starts with its seed, as in "1; disk a #4=5"`);
  const deviations = parts.filter((part) => part !== "").map(deviationOf);
  const version = prefix === "v2" || deviations.length === 0 ? 2 : 1;
  return { seed: Number(seed), deviations, version };
};

const deviationOf = (part: string): Deviation => {
  const [, site, index, value] = /^(\S+ .+?) ?#([1-9]\d*) ?= ?(.+)$/.exec(part) ?? [];
  if (site === undefined || value === undefined)
    throw new UsageError(`replay: "${part}" is no deviation: expected one like "disk a #4=5"`);
  return { site, index: Number(index), value };
};
