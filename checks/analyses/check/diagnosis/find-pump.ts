/**
 * Looks for a *pump*: a cycle of steps that can be repeated, and increases something each time.
 *
 * As in a coverability tree (Karp and Miller, 1969), each state of a run is compared with the
 * states before it. If it has the same skeleton as one of them, and at least its messages, the
 * steps between the two are a candidate. Rules are opaque, and may read what the skeleton omits, so
 * a candidate counts only once it has been repeated many times. A breadth-first search finds short
 * pumps near the start, and seeded random runs find those that lie deeper.
 */
import { increase } from "../../../base/collections.ts";
import { InvalidModel } from "../../../base/errors.ts";
import type { Pacer } from "../../../base/pacer.ts";
import { Random } from "../../../base/random.ts";
import { type Action, isFault } from "../../../semantics/actions.ts";
import { type GlobalState, globalStateKey } from "../../../semantics/interpreter/world.ts";
import { eventOf } from "../../../semantics/traces/counterexample.ts";
import type { GrowthMeter, MeasuredRun } from "./growth-meter.ts";
import { MIN_ITERATIONS } from "./quantities.ts";
import { type Increase, repeatCycle, type CycleRepetition } from "./repeat-cycle.ts";

export interface Pump {
  /** The run that leads to the cycle. */
  readonly prefix: MeasuredRun;
  readonly cycle: readonly Action[];
  readonly repetition: CycleRepetition;
}

/** A run to a state in which a rule throws or leaves its schema. */
export interface FailingRun {
  readonly run: MeasuredRun;
  readonly error: InvalidModel;
}

interface PumpSearchLimits {
  /** The search looks for no further cycle once the interpreter has taken this many steps. */
  readonly steps: number;
  /** How often a short cycle is repeated to confirm it. */
  readonly iterations: number;
  /** Selects the increases to look for. A cycle counts only if it causes one of them. */
  readonly matters: (increase: Increase) => boolean;
  readonly pacer: Pacer;
}

/** A state in the tree of runs. */
interface Visit {
  readonly start: MeasuredRun;
  readonly world: GlobalState;
  readonly skeleton: string;
  /** The number of messages in flight, by their labels. */
  readonly messages: ReadonlyMap<string, number>;
  readonly from: { readonly visit: Visit; readonly action: Action } | null;
}

/** The share of `PumpSearchLimits.steps` that the breadth-first search may use. */
const BREADTH_FIRST_SHARE = 0.3;
/** The length of the first random run. Each further run is a quarter longer. */
const FIRST_RUN = 40;
const MAX_RUN = 600;
/** How often the same steps are tried as a cycle, from different states. */
const MAX_ATTEMPTS = 3;
/** How many cycles that end in one state are tried. */
const MAX_CANDIDATES = 4;
/** A long cycle is repeated less often, so that a confirmation takes about this many steps. */
const CONFIRMATION_STEPS = 5_000;
/**
 * Steps are removed from a cycle only if the rest still causes growth for this many repetitions.
 */
const TRIAL_ITERATIONS = 4;
/** A fault mostly ends a run's progress, so random runs choose it less often than other steps. */
const FAULT_WEIGHT = 0.1;

/** Whether a scenario's `limits` can bound an action. */
export const isLimitable = ({ kind }: Action): boolean =>
  kind === "timer" || kind === "request" || kind === "joint";

export class PumpFinder {
  /** The first run that has met an error of the model, such as a counter beyond its range. */
  failure: FailingRun | null = null;
  readonly #meter: GrowthMeter;
  readonly #limits: PumpSearchLimits;
  readonly #attempts = new Map<string, number>();
  /** For each rule of a timer, request or joint step, the first state in which it was enabled. */
  readonly #firstEnabled = new Map<string, NonNullable<Visit["from"]>>();

  constructor(meter: GrowthMeter, limits: PumpSearchLimits) {
    this.#meter = meter;
    this.#limits = limits;
  }

  /** Returns a confirmed pump; null if none was found within the limits. */
  async find(): Promise<Pump | null> {
    const roots = this.#meter.starts().map((start) => this.#visit(start, start.world, null));
    if (roots.length === 0) return null;
    const pump = (await this.#searchBreadthFirst(roots)) ?? (await this.#searchRandomly(roots));
    if (pump === null) await this.#repeatEachInput();
    return pump;
  }

  /**
   * Repeats each timer, request and joint step alone, until a rule fails. Random runs spread their
   * steps over all actions, so they rarely drive a counter such as a term beyond its range.
   */
  async #repeatEachInput(): Promise<void> {
    for (const { visit, action } of this.#firstEnabled.values()) {
      if (this.failure !== null || (await this.#limits.pacer.yieldAndCheckStop())) return;
      const prefix = runTo(visit);
      const actions = [...prefix.actions];
      let { world } = prefix;
      for (let iteration = 0; iteration <= MIN_ITERATIONS; iteration++) {
        const next = this.#meter.take(world, action);
        if (next === null) break;
        actions.push(action);
        world = next;
      }
      const error = this.#meter.actionsIn(world);
      if (error instanceof InvalidModel)
        this.failure = { run: { ...prefix, actions, world }, error };
    }
  }

  async #mustStop(share: number): Promise<boolean> {
    const { steps, pacer } = this.#limits;
    return this.#meter.steps >= share * steps || pacer.yieldAndCheckStop();
  }

  async #searchBreadthFirst(roots: readonly Visit[]): Promise<Pump | null> {
    const meter = this.#meter;
    const seen = new Set<string>();
    const queue = [...roots];
    for (const visit of queue)
      for (const action of this.#actionsAt(visit)) {
        if (await this.#mustStop(BREADTH_FIRST_SHARE)) return null;
        const next = this.#follow(visit, action);
        const key =
          next && `${next.world.traitors.join()} ${globalStateKey(meter.instance, next.world)}`;
        if (next === null || key === null || seen.has(key)) continue;

        seen.add(key);
        queue.push(next);
        const pump = this.#pumpEndingAt(next);
        if (pump !== null) return pump;
      }
    return null;
  }

  /** Takes random runs, which prefer the actions that have been taken least. */
  async #searchRandomly(roots: readonly Visit[]): Promise<Pump | null> {
    const meter = this.#meter;
    const random = new Random(0);
    const uses = new Map<string, number>();
    const weightOf = (action: Action): number =>
      (isFault(action) ? FAULT_WEIGHT : 1) / (1 + (uses.get(meter.actionLabel(action)) ?? 0));

    for (let length = FIRST_RUN; ; length = Math.min(MAX_RUN, 1.25 * length)) {
      let visit = roots[random.below(roots.length)]!;
      for (let taken = 0; taken < length; taken++) {
        if (await this.#mustStop(1)) return null;
        const actions = this.#actionsAt(visit);
        if (actions.length === 0) break;

        const action = actions[random.weighted(actions.map(weightOf))]!;
        increase(uses, meter.actionLabel(action));
        const next = this.#follow(visit, action);
        const pump = next && this.#pumpEndingAt(next);
        if (pump !== null) return pump;
        visit = next ?? visit;
      }
    }
  }

  #actionsAt(visit: Visit): readonly Action[] {
    const actions = this.#meter.actionsIn(visit.world);
    if (actions instanceof InvalidModel) {
      this.failure ??= { run: runTo(visit), error: actions };
      return [];
    }

    for (const action of actions.filter(isLimitable)) {
      const rule = eventOf(this.#meter.interpreter, action)?.name;
      if (rule !== undefined)
        this.#firstEnabled.getOrInsertComputed(rule, () => ({ visit, action }));
    }
    return actions;
  }

  #follow(visit: Visit, action: Action): Visit | null {
    const world = this.#meter.take(visit.world, action);
    return world && this.#visit(visit.start, world, { visit, action });
  }

  #visit(start: MeasuredRun, world: GlobalState, from: Visit["from"]): Visit {
    const meter = this.#meter;
    const messages = new Map<string, number>();
    for (const [envelope, copies] of meter.copiesIn(world))
      increase(messages, meter.messageLabel(envelope), copies);
    return { start, world, skeleton: meter.skeletonOf(world), messages, from };
  }

  /** Tries the shortest cycles that end in a state. */
  #pumpEndingAt(end: Visit): Pump | null {
    const cycle: Action[] = [];
    let candidates = 0;
    for (let link = end.from; link !== null; link = link.visit.from) {
      cycle.unshift(link.action);
      if (!covers(end, link.visit)) continue;

      const pump = this.#hasGrown(link.visit, end) ? this.#tryCycle(link.visit, cycle) : null;
      if (pump !== null || ++candidates === MAX_CANDIDATES) return pump;
    }
    return null;
  }

  #hasGrown(start: Visit, end: Visit): boolean {
    const before = this.#meter.measuresOf(start.world);
    return [...this.#meter.measuresOf(end.world)].some(
      ([key, { amount }]) => amount > (before.get(key)?.amount ?? 0),
    );
  }

  #tryCycle(start: Visit, cycle: readonly Action[]): Pump | null {
    const signature = cycle
      .map((action) => this.#meter.actionLabel(action))
      .toSorted()
      .join();
    increase(this.#attempts, signature);
    if (this.#attempts.get(signature)! > MAX_ATTEMPTS) return null;

    const pump = this.#confirm(start, cycle);
    if (pump === null) return null;
    const shortened = this.#shorten(start.world, cycle);
    return (shortened.length < cycle.length ? this.#confirm(start, shortened) : null) ?? pump;
  }

  #confirm(start: Visit, cycle: readonly Action[]): Pump | null {
    const { iterations, matters } = this.#limits;
    const wanted = Math.max(
      MIN_ITERATIONS,
      Math.min(iterations, CONFIRMATION_STEPS / cycle.length),
    );
    const repetition = repeatCycle(this.#meter, start.world, cycle, wanted);
    if (repetition.hasEnded && repetition.iterations < MIN_ITERATIONS) return null;
    return repetition.increases.some(matters) ? { prefix: runTo(start), cycle, repetition } : null;
  }

  /** Removes from a cycle the stretches of up to three steps that its growth does not need. */
  #shorten(start: GlobalState, cycle: readonly Action[]): readonly Action[] {
    let kept = cycle;
    for (const length of [1, 2, 3, 1])
      for (let at = kept.length - length; at >= 0; at--) {
        const shorter = kept.toSpliced(at, length);
        if (!repeatCycle(this.#meter, start, shorter, TRIAL_ITERATIONS).hasEnded) kept = shorter;
      }
    return kept;
  }
}

/** Whether a state has the skeleton of an earlier one, and at least its messages. */
const covers = (later: Visit, earlier: Visit): boolean =>
  later.skeleton === earlier.skeleton &&
  [...earlier.messages].every(([label, count]) => (later.messages.get(label) ?? 0) >= count);

const runTo = (end: Visit): MeasuredRun => {
  const actions: Action[] = [];
  for (let link = end.from; link !== null; link = link.visit.from) actions.unshift(link.action);
  return { ...end.start, actions: [...end.start.actions, ...actions], world: end.world };
};
