/**
 * The nondeterministic choices of a run, such as the latency of a message or whether a host
 * crashes.
 *
 * Every choice has a default, and the *fault-free run* takes all defaults. Any other run is
 * described by its *deviations*: the choices at which it takes another value. A choice is named by
 * its choice point and a count, as `net a>b #4` for the fourth message from `a` to `b`. Unlike a
 * position in the whole run, that name usually survives the removal of other deviations, so replay,
 * shrinking and all searches share one format. `token.ts` writes it as text.
 */
import type { Random } from "../../base/random.ts";
import type { TokenVersion } from "./compatibility.ts";
import type { RaceTrial } from "./trial.ts";

/** A choice at which a run does not take the default: an injected delay, reordering or fault. */
export interface Deviation {
  /**
   * The name of the choice point, such as `net a>b` for the latency of messages from `a` to `b`. Do
   * not rename `site`: the key appears in stored results.
   */
  readonly site: string;
  /**
   * Which occurrence of the choice at `site` is changed, counted from 1. For the site `net a>b`, 4
   * means the fourth message from `a` to `b`.
   */
  readonly index: number;
  /** What happens instead of the default, such as `40` for a latency or `pause 110` for a fault. */
  readonly value: string;
  /** Describes what only the run knows, such as the values of a lie. Only a traced run sets it. */
  text?: string;
}

/** Determines a run: the seed of the hosts' randomness, and the deviations in their order. */
export interface RunSchedule {
  readonly seed: number;
  readonly deviations: readonly Deviation[];
  readonly version: TokenVersion;
  /** In a world with `w.races`, the requests that the run sends, such as `race pay+cancel`. */
  readonly trial?: RaceTrial;
  /** The number of distinct failures past which the run goes on. Default: 0. */
  readonly past?: number | undefined;
  /** The virtual time up to which the run is prolonged after its usual end, without any choice. */
  readonly until?: number | undefined;
}

/**
 * What a choice decides:
 * - `timing`: a latency, or a late timer;
 * - `order`: delaying I/O or keeping a host busy, just long enough that two events race;
 * - `cut`: how the bytes of a TCP stream are divided into reads;
 * - `reply`: the same for a real server's reply, which only some random runs try;
 * - `outcome`: the effect of a fault that has occurred, such as which unsynced data is lost;
 * - `before`, `after`, `io`: a fault before a step, after a step, or in an I/O operation.
 */
export type ChoiceKind =
  | "timing"
  | "order"
  | "cut"
  | "reply"
  | "outcome"
  | "before"
  | "after"
  | "io";

/**
 * The alternatives to the default of a choice, in groups. A random search draws a group and then a
 * value, so that a fault with many variants does not crowd out the other faults.
 */
export type ChoiceMenu = readonly (readonly string[])[];

/**
 * An I/O event that is about to run, and the pending I/O events that could overtake it. Random runs
 * use this to order I/O by priority.
 */
export interface Rivals {
  /**
   * Names the origin of the I/O event that is about to run: `arrive a>b` for network data from host
   * `a` to host `b`, or `pool a` for the thread pool of `a`.
   */
  readonly source: string;
  /**
   * The other pending I/O events that could run before the current event. For each, `delay` is how
   * many ms the current event must wait to let that event go first.
   */
  readonly others: readonly { readonly source: string; readonly delay: number }[];
}

/** What can be chosen at a choice point. */
export interface ChoiceOptions {
  readonly kind: ChoiceKind;
  /** Computes the alternatives to the default in the current state of the run. */
  readonly menu: () => ChoiceMenu;
  /** Whether a value from a replay token is valid here. `menu` need not list the value. */
  readonly allows: (value: string) => boolean;
  /**
   * Draws a random alternative to the default, such as an arbitrary delay, which `menu` need not
   * list. Returns null to leave the random search to pick from `menu`.
   */
  readonly draw?: ((random: Random) => string | null) | undefined;
  readonly rivals?: (() => Rivals) | undefined;
}

/** A place where the same choice recurs, such as the delays on one link. */
export interface ChoicePoint extends ChoiceOptions {
  readonly name: string;
  /** The number of choices made here so far. */
  count: number;
}

/** Makes the choices of one run: at random, systematically, or as a replay token dictates. */
export interface ChoiceStrategy {
  /** Decides choice number `point.count`. Returns a deviation's value, or null for the default. */
  (point: ChoicePoint): string | null;
  /**
   * True if this strategy takes the default at every choice of the kind `order`. The run then skips
   * computing the possible reorderings.
   */
  readonly keepsOrders?: boolean;
  /** True if this strategy is to be offered aimed faults (`aimed-faults.ts`). */
  readonly aimsFaults?: boolean;
}

export const isAimedSite = (site: string): boolean => site.startsWith("aim ");
export const isLieSite = (site: string): boolean => site.startsWith("lie ");

export const FAULT_FREE: ChoiceStrategy = () => null;

/**
 * Returns a strategy that replays a run: it takes the values that `deviations` lists, and the
 * default at all other choices. It skips a deviation whose choice never comes up, or whose value is
 * invalid there.
 */
export const replayStrategy = (deviations: readonly Deviation[]): ChoiceStrategy => {
  const byPoint = new Map<string, Map<number, string>>();
  for (const { site, index, value } of deviations)
    byPoint.set(site, (byPoint.get(site) ?? new Map<number, string>()).set(index, value));

  const choose: ChoiceStrategy = (point) => {
    const value = byPoint.get(point.name)?.get(point.count);
    return value !== undefined && point.allows(value) ? value : null;
  };
  const aimsFaults = deviations.some(({ site }) => isAimedSite(site));
  return Object.assign(choose, { aimsFaults });
};

/** The choice points of one run. It passes each choice to the strategy, and records deviations. */
export class RunChoices {
  /** The choices so far at which this run did not take the default, with the values taken. */
  readonly taken: Deviation[] = [];
  /**
   * Whether delays and faults may still be injected. It is false once the run's `duration` has
   * passed, and all later choices take the default.
   */
  isOpen = true;
  /**
   * Whether applications are still being set up, so that choices take the default. They are not
   * counted either, so a token survives changes to an application's start-up.
   */
  isQuiet = false;
  readonly variesOrders: boolean;
  readonly aimsFaults: boolean;
  readonly #points = new Map<string, ChoicePoint>();
  readonly #strategy: ChoiceStrategy;
  readonly #onDeviation: (deviation: Deviation) => void;

  constructor(strategy: ChoiceStrategy, onDeviation: (deviation: Deviation) => void) {
    this.#strategy = strategy;
    this.variesOrders = strategy.keepsOrders !== true;
    this.aimsFaults = strategy.aimsFaults === true;
    this.#onDeviation = onDeviation;
  }

  /**
   * Returns the choice point with this name. The options count only in the call that creates it.
   */
  point(name: string, { kind, menu, allows, draw, rivals }: ChoiceOptions): ChoicePoint {
    const create = (): ChoicePoint => ({ name, kind, menu, allows, draw, rivals, count: 0 });
    return this.#points.getOrInsertComputed(name, create);
  }

  /** The number of choices that were made at a choice point. */
  countAt(name: string): number {
    return this.#points.get(name)?.count ?? 0;
  }

  /** Replaces a taken value by an exact one, once the run has shown its effect. */
  revise(deviation: Deviation, value: string): void {
    Object.assign(deviation, { value });
  }

  /** Forgets a deviation that has had no effect. */
  withdraw(deviation: Deviation): void {
    this.taken.splice(this.taken.indexOf(deviation), 1);
  }

  /** Takes the default at the next choice of a point, so that the later ones keep their numbers. */
  skip(point: ChoicePoint): null {
    point.count++;
    return null;
  }

  /** Whether a choice was made at any point whose name begins with this word. */
  hasOffered(word: string): boolean {
    return this.#points
      .values()
      .some(({ name, count }) => count > 0 && name.startsWith(`${word} `));
  }

  /** Makes the next choice at a choice point. Returns null for the default. */
  choose(point: ChoicePoint): string | null {
    if (!this.isOpen || this.isQuiet) return null;

    point.count++;
    const value = this.#strategy(point);
    if (value === null) return null;

    const deviation = { site: point.name, index: point.count, value };
    this.taken.push(deviation);
    this.#onDeviation(deviation);
    return value;
  }
}
