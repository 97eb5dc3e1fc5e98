/**
 * Random schedules. No single distribution finds all bugs, so successive runs use different styles:
 * - `few`: a few delays and cuts of TCP streams, at random places;
 * - `rate`: delays and cuts throughout, with a probability and a subset of the values that each run
 *   draws for itself (swarm testing; Groce et al., 2012);
 * - `orders`: a few reorderings of events;
 * - `dense`: like `rate`, with many reorderings in one stretch of the run;
 * - `priorities`: I/O completes by random priorities, as in probabilistic concurrency testing (PCT;
 *   Burckhardt et al., 2010).
 *
 * Every style also injects a few faults at planned places. If the budgets allow more, every second
 * run has a burst of faults instead (`fault-burst.ts`).
 */
import { cached } from "../../base/collections.ts";
import { fmix32, type Random } from "../../base/random.ts";
import { isSides } from "../kernel/budgets.ts";
import {
  type ChoiceKind,
  type ChoicePoint,
  type ChoiceStrategy,
  FAULT_FREE,
} from "../kernel/choices.ts";
import { type FaultMoment, FAULTS_AT, kindOfMoment } from "../kernel/faults.ts";
import { faultBurst } from "./fault-burst.ts";
import type { Subject } from "./play.ts";
import type { Settings } from "./settings.ts";

/** A number for each kind of choice, such as how often it comes up in the fault-free run. */
export type ChoiceCounts = Readonly<Record<ChoiceKind, number>>;

export const NO_CHOICES = {
  timing: 0,
  order: 0,
  cut: 0,
  reply: 0,
  outcome: 0,
  before: 0,
  after: 0,
  io: 0,
};

const RATES = [0.01, 0.05, 0.2, 0.5];
/**
 * Replies of real servers are split in one random run of this many, each with this probability. Their
 * clients are mostly well-tested libraries, so the races between requests get the other runs.
 */
const REPLY_SPLITS = { period: 14, phase: 10, rate: 0.5 };
const MAX_FEW = 4;
/**
 * The most faults that a random run plans for each kind in `FAULT_KINDS`. Changing it would change
 * the runs of recorded seeds.
 */
const MAX_PLANNED = 4;
const FAULT_KINDS = ["before", "after", "io"] as const;

/**
 * Adds up the fault budgets by when the faults can be injected: before a step, after a step, or
 * during an I/O operation.
 */
export const faultBudgetsOf = ({ faults }: Settings): ChoiceCounts => {
  const totals = { ...NO_CHOICES };
  for (const moment of Object.keys(FAULTS_AT) as FaultMoment[])
    for (const fault of FAULTS_AT[moment]) {
      const budget = faults[fault] ?? 0;
      const counts = isSides(budget) ? [budget.times] : Object.values(budget);
      for (const count of typeof budget === "number" ? [budget] : counts)
        totals[kindOfMoment(moment)] += count;
    }
  return totals;
};

export const hasLargeBudget = (budgets: ChoiceCounts): boolean =>
  FAULT_KINDS.some((kind) => budgets[kind] > MAX_PLANNED);

/** Whether most runs are storms. Under small budgets, delays and orders matter as much as marks. */
export const favoursStorms = ({ menus, settings }: Subject): boolean =>
  menus.marks !== undefined && hasLargeBudget(faultBudgetsOf(settings));

/**
 * Whether the `index`-th random run is a storm (`storm-plan.ts`), in a search that has storms. The
 * other runs still go through all styles, with and without bursts.
 */
export const isStormRun = (index: number, subject: Subject): boolean =>
  favoursStorms(subject) ? index % 9 !== 8 : [3, 5, 7].includes(index % 8);

/** The seed of the hosts' randomness in the `index`-th random run of a search. */
export const seedOfRun = (seed: number, index: number): number =>
  ((fmix32(seed) >>> 12) + index) >>> 0;

/**
 * The styles of random runs (see the top of this file), which successive runs use in rotation. A
 * style that is listed twice gets twice as many runs.
 */
const STYLES = ["rate", "few", "orders", "rate", "few", "priorities", "dense"] as const;

/**
 * Creates the strategy for the `index`-th random run of a search.
 * @param counts how many choices of each kind the fault-free run makes.
 * @param budgets how many faults the budgets allow at each kind of choice.
 */
export const randomStrategy = (
  random: Random,
  index: number,
  counts: ChoiceCounts,
  budgets: ChoiceCounts,
): ChoiceStrategy => {
  const style = STYLES[index % STYLES.length]!;
  const rate = style === "rate" || style === "dense" ? RATES[random.below(RATES.length)]! : 0;

  const faultsAt = (kind: ChoiceKind): Set<number> => {
    const limit = Math.min(budgets[kind], MAX_PLANNED);
    return drawPlaces(random, random.next() < 0.5 ? limit : random.below(limit + 1), counts[kind]);
  };
  const few = (kind: ChoiceKind, limit: number): Set<number> =>
    drawPlaces(random, rate > 0 ? 0 : random.below(limit + 1), counts[kind]);
  const places = {
    timing: few("timing", style === "few" ? MAX_FEW : 1),
    cut: few("cut", style === "few" ? MAX_FEW / 2 : 1),
    before: faultsAt("before"),
    after: faultsAt("after"),
    io: faultsAt("io"),
  };

  const seen = { ...NO_CHOICES };
  // A run that injects delays throughout (`rate > 0`) makes no progress if many are long. A
  // choice's menu lists the possible delays in groups. So three in four such runs pick two groups
  // at random and draw only from those, which often excludes the long delays. `palette` holds the
  // two picks, each as a fraction in [0, 1) of the way through the menu.
  const palette = rate > 0 && random.next() < 0.75 ? [random.next(), random.next()] : null;
  const keepsOrders = style === "rate" || style === "few";
  const order = keepsOrders ? FAULT_FREE : ORDER_STRATEGIES[style](random, counts.order);
  const hasBurst = index % 2 === 1 && hasLargeBudget(budgets);
  const bursts = new Map<ChoiceKind, ChoiceStrategy>(
    hasBurst
      ? FAULT_KINDS.map((kind) => [kind, faultBurst(random, budgets[kind], counts[kind])])
      : [],
  );

  const splitsReplies = index % REPLY_SPLITS.period === REPLY_SPLITS.phase;

  const choose: ChoiceStrategy = (point) => {
    const { kind } = point;
    if (kind === "reply")
      return splitsReplies && random.next() < REPLY_SPLITS.rate ? point.draw!(random) : null;
    if (kind === "order") return order(point);
    if (kind === "outcome") return random.next() < 0.5 ? drawValue(point, random) : null;
    const burst = bursts.get(kind);
    if (burst !== undefined) return burst(point);

    const needsNoBudget = kind === "timing" || kind === "cut";
    const isPlanned = places[kind].has(seen[kind]++);
    const deviates = isPlanned || (needsNoBudget && random.next() < rate);
    if (!deviates) return null;

    const groupFraction = needsNoBudget && palette ? palette[random.below(2)]! : random.next();
    return drawValue(point, random, groupFraction);
  };
  return Object.assign(choose, { keepsOrders });
};

/**
 * When a random run wants to reorder an event, there is usually no other event to swap it with. So
 * it tries again at the following events, up to this many times.
 */
const MAX_ATTEMPTS = 16;
/** The most reorderings of events in a random run, so that a failing run can still be shrunk. */
const MAX_CHANGES = 48;
const MAX_PRIORITY_CHANGES = 2;

/**
 * Runs in the style `priorities` give each source of I/O events a random priority. This maps a
 * source to the key under which its priority is stored. `arrive a>b` (messages from a to b) and
 * `arrive b>a` get the same key, so that a request and its response have the same priority.
 */
const chainOf = cached((source: string): string => source.split(/[ >]/).toSorted().join());

const ORDER_STRATEGIES = {
  /** Reorders a few events, at random places of the run. */
  orders: (random: Random, count: number): ChoiceStrategy => {
    const places = drawPlaces(random, 1 + random.below(MAX_FEW), count);
    let seen = 0;
    let attemptsLeft = 0;

    return (point) => {
      if (places.has(seen++)) attemptsLeft = MAX_ATTEMPTS;
      const value = attemptsLeft-- > 0 ? drawValue(point, random) : null;
      if (value !== null) attemptsLeft = 0;
      return value;
    };
  },
  /** Shuffles the events of one stretch of the run, mostly with their nearest neighbours. */
  dense: (random: Random, count: number): ChoiceStrategy => {
    const start = random.next() < 0.5 ? 0 : random.below(count);
    let seen = 0;
    let left = MAX_CHANGES;

    return (point) => {
      if (seen++ < start || left === 0 || random.next() < 0.6) return null;
      left--;
      return drawValue(point, random, random.next() ** 3);
    };
  },
  /**
   * Gives each source of I/O (a pair of hosts, or a thread pool) a random priority, and postpones
   * its I/O behind I/O of a higher priority. At a few random places in the run, the source of the
   * current event drops to the lowest priority.
   */
  priorities: (random: Random, count: number): ChoiceStrategy => {
    const start = random.next() < 0.5 ? 0 : random.below(count);
    const changes = drawPlaces(random, random.below(MAX_PRIORITY_CHANGES + 1), count);
    const priorities = new Map<string, number>();
    const priorityOf = (source: string): number =>
      priorities.getOrInsertComputed(chainOf(source), () => random.next());
    let seen = 0;
    let left = MAX_CHANGES;

    return ({ rivals }) => {
      if (seen++ < start || left === 0 || rivals === undefined) return null;

      const { source, others } = rivals();
      if (changes.has(seen - 1)) priorities.set(chainOf(source), -seen);
      const ahead = others.filter((rival) => priorityOf(rival.source) > priorityOf(source));
      if (ahead.length === 0) return null;

      left--;
      return String(Math.max(...ahead.map(({ delay }) => delay)));
    };
  },
};

/**
 * Picks a random alternative to the default of a choice, such as a longer delay; null if there is
 * none.
 * @param groupFraction a number in [0, 1) that selects which group of alternatives in `menu` to
 * pick from. For example, all crashes form one group, and all pauses another.
 */
const drawValue = (
  { menu, draw }: ChoicePoint,
  random: Random,
  groupFraction = random.next(),
): string | null => {
  const offMenu = draw !== undefined && random.next() < 0.5 ? draw(random) : null;
  if (offMenu !== null) return offMenu;

  const groups = menu();
  const group = groups[Math.floor(groupFraction * groups.length)];
  return group?.[random.below(group.length)] ?? null;
};

/**
 * Draws the indices of up to `count` choices at which a run departs from the default, given that it
 * makes about `choices` choices. Half of the indices are uniformly distributed. The rest lie
 * shortly after the start, where a long run does most of its work, or shortly after the index drawn
 * before, to produce cases such as a second crash during recovery.
 */
const drawPlaces = (random: Random, count: number, choices: number): Set<number> => {
  const places = new Set<number>();
  const drawGap = (): number => Math.floor((choices + 1) ** random.next());
  for (let place = -1, left = count; left > 0; left--) {
    place = random.next() < 0.5 ? random.below(choices) : place + drawGap();
    places.add(place);
  }
  return places;
};
