/**
 * Lets the search choose among the orders of events that Node does not guarantee. There are three
 * ways to reorder:
 * - postpone I/O that is about to complete;
 * - *stall* a host: keep it busy for a few ms, so that more events are due when its event loop
 *   continues;
 * - let the clock advance within a step, between the setting of two timers.
 *
 * The amounts to choose from (a *menu*) are computed from the pending events. For example, if a
 * reply arrives 98 ms before a timer of its host, it can be postponed to just before, exactly at,
 * or just after that timer. An event is moved only relative to events that it may depend on, which
 * are mostly those of its own host.
 */
import { range } from "../../base/collections.ts";
import type { Random } from "../../base/random.ts";
import { DEFAULT_WORLD_DURATION, MAX_STALL } from "../../results/constants.ts";
import type { ChoiceMenu, ChoiceOptions, ChoicePoint, Rivals } from "./choices.ts";
import { isReady } from "./event-loop.ts";
import { hold } from "./lifecycle.ts";
import { isDelay, JITTER } from "./time.ts";
import type { Machine, Run, SimEvent } from "./interfaces.ts";

/**
 * Limits how many delays the search tries for one I/O event. Each delay moves the event next to a
 * later event, to provoke a race. The targets are the next 16 queued events, and the next 4
 * messages that the host received in the fault-free run. Later targets are only sampled.
 */
const NEAREST = { pending: 16, arrivals: 4 };

/**
 * Samples a long list ever more sparsely. It keeps the `first` items, then the items whose index is
 * a power of two, and the last item.
 */
const thinOut = <T>(items: readonly T[], first: number): readonly T[] =>
  items.filter((_, at) => at < first || (at & (at - 1)) === 0 || at === items.length - 1);

/**
 * To provoke a race, the search delays I/O to the time of another event plus one of these offsets,
 * in ms:
 * - `before`: the I/O comes first, with time for one iteration of the event loop in between;
 * - `behind`: the I/O comes second, so closely that no `setImmediate` callback runs in between;
 * - `after`: the I/O comes a few ms later.
 */
const OFFSETS = { before: -0.01, behind: 0.001, after: MAX_STALL };
/** Computed delays are rounded to 1/1024 ms, so that floating-point sums of times are exact. */
const RESOLUTION = 1024;

const roundUp = (value: number, stepsPerUnit: number): number =>
  Math.ceil(value * stepsPerUnit - 1e-4) / stepsPerUnit;

/**
 * Whether the search should try delaying I/O until just before or after this event, to provoke a
 * race. True for I/O and for the timers of user code; false for the internal timeouts of TCP and
 * HTTP.
 */
const isRaceTarget = ({ task }: SimEvent): boolean =>
  task.duration !== undefined || task.source !== undefined;

/**
 * Code often detects a timeout by polling with `setInterval`, and may notice it only after several
 * firings. So if an interval is at least `period` ms long, the search tries delaying I/O until just
 * after its 2nd firing from now, its 3rd, and so on: `ticks` different delays in all.
 */
const SWEEPS = { period: 500, ticks: 9 };

const laterTicks = ({ due, task: { repeats, duration = 0 } }: SimEvent): readonly number[] =>
  repeats === true && duration >= SWEEPS.period
    ? range(SWEEPS.ticks).map((tick) => due + (tick + 1) * duration + OFFSETS.behind)
    : [];

const isTickValue = (value: string): boolean => /^[1-9]\d*(?: timers)?$/.test(value);
const isStallValue = (value: string): boolean => /^\d+(?:\.\d+)?(?: io)?$/.test(value);
const LATE_MENU = [[String(MAX_STALL)]];

const groupOf = (values: readonly string[]): ChoiceMenu =>
  values.length === 0 ? [] : [[...new Set(values)].toSorted()];

type HostPoints = Readonly<Record<"timer" | "loop" | "tick", ChoicePoint>>;

export class Orders {
  readonly #run: Run;
  /**
   * Tells the search how to list, validate and randomly draw the delays of an I/O event. All I/O
   * events share this object, since its callbacks read the event from `#event`.
   */
  readonly #postponeOptions: ChoiceOptions = {
    kind: "order",
    menu: () => this.#delayMenu(),
    allows: isDelay,
    draw: (random) => this.#drawDelay(random)?.toString() ?? null,
    rivals: () => this.#rivals(),
  };
  /** The choice points of each host, by machine id. */
  readonly #points: HostPoints[] = [];
  /**
   * The event that the search may currently delay. The possible delays are computed lazily, by
   * callbacks that read the event from here.
   */
  #event!: SimEvent;
  /**
   * When the timer that a host is now setting would fire. `maybeAdvanceClock` stores it here for
   * `#tickMenu`, which the search calls lazily.
   */
  #newTimerDue = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  /**
   * Lets the search postpone I/O that is about to complete. Returns true if the event was
   * postponed, and is queued again.
   */
  tryPostpone(event: SimEvent, source: string): boolean {
    const run = this.#run;
    if (!run.choices.variesOrders) return false;

    this.#event = event;
    // A replay token addresses a choice by name and count, such as "the third message from a to b".
    // A delayed message comes here a second time, and then gets the name `again HOST`. Under its
    // first name it would also count as the fourth message, and renumber all later messages.
    const name = event.isPostponed ? `again ${event.machine!.name}` : source;
    const value = run.choices.choose(run.choices.point(name, this.#postponeOptions));
    event.isOffered = value === null;
    if (value === null) return false;

    event.due = roundUp(run.now + Number(value), RESOLUTION);
    event.isPostponed = true;
    run.log?.affect(event.origin);
    run.noteDisturbance(Number(value));
    event.machine!.enqueue(event);
    return true;
  }

  /**
   * Lets the search keep a host busy for a few ms before an event, as slow synchronous code would.
   * A timer then fires late, or other events become due meanwhile and may run first.
   */
  maybeStall(event: SimEvent, machine: Machine): void {
    const { choices } = this.#run;
    const { loop } = machine;
    const isTimer = event.task.kind === "timer";
    if (!isTimer && !isReady(event)) return;

    const points = (this.#points[machine.id] ??= this.#pointsOf(machine));
    const lateness = isTimer ? choices.choose(points.timer) : null;
    if (lateness !== null) return hold(machine, Number(lateness), "timers");

    if (!choices.variesOrders || loop.positionOf(event) === loop.position) return;
    this.#event = event;
    const value = choices.choose(points.loop);
    if (value === null) return;

    const duration = roundUp(Number.parseFloat(value), RESOLUTION);
    hold(machine, duration, value.endsWith("io") ? "poll" : "timers");
  }

  /**
   * Lets the search advance the clock just before a timer is set. Real code takes time, and Node
   * counts whole milliseconds. So if one callback sets a timer of 2 ms and then a timer of 1 ms,
   * the shorter timer can fire last.
   */
  maybeAdvanceClock(machine: Machine, delay: number): void {
    const run = this.#run;
    if (!run.choices.variesOrders) return;

    this.#newTimerDue = run.now + delay;
    const points = (this.#points[machine.id] ??= this.#pointsOf(machine));
    const value = run.choices.choose(points.tick);
    if (value === null) return;

    run.now += Number.parseInt(value);
    if (value.endsWith("timers")) machine.loop.rereadClock();
  }

  /**
   * Lists how many ms may pass within a step, just before the code sets a timer, so that the new
   * timer changes places with a pending timer. For example, an old timer is due in 3 ms and the new
   * timer is for 1 ms, so by default the new timer fires first. The alternatives are:
   * - "2": both timers are due together;
   * - "3": the new timer is due 1 ms after the old timer.
   */
  #tickMenu(machine: Machine): ChoiceMenu {
    const isShort = (ms: number): boolean => ms > 0 && ms < MAX_STALL;

    const values: string[] = [];
    for (const other of this.#run.pending()) {
      if (other.machine !== machine || other.task.duration === undefined) continue;
      const gap = Math.ceil(other.due - this.#newTimerDue);
      if (isShort(gap)) values.push(`${gap}`);
      if (isShort(gap + 1)) values.push(`${gap + 1}`);
    }
    return groupOf(values);
  }

  #pointsOf(machine: Machine): HostPoints {
    const point = (word: string, options: ChoiceOptions): ChoicePoint =>
      this.#run.choices.point(`${word} ${machine.name}`, options);
    return {
      timer: point("timer", { kind: "timing", menu: () => LATE_MENU, allows: isDelay }),
      loop: point("loop", {
        kind: "order",
        menu: () => this.#stallMenu(machine),
        allows: isStallValue,
      }),
      tick: point("tick", {
        kind: "order",
        menu: () => this.#tickMenu(machine),
        allows: isTickValue,
      }),
    };
  }

  /**
   * Lists the delays, in ms, that the search may apply to the I/O event `#event`. Each group of
   * delays aims at one later event. For example, a reply may arrive just before, exactly at, or
   * just after its timeout.
   */
  #delayMenu(): ChoiceMenu {
    const { now } = this.#run;
    const { gate } = this.#event;
    const machine = this.#event.machine!;
    const pending = this.#run.pending();
    const neighbours = machine.colocated();

    const around = (time: number, at = 0): readonly number[] =>
      [OFFSETS.before, at, OFFSETS.after].map((offset) => time + offset);
    const timesOf = (other: SimEvent): readonly number[] => {
      const { kind, duration } = other.task;
      const due = Math.max(now, other.due);
      // An event on another computer yields a delay in one case only: `other` is a timer or a
      // host's start, and the event to delay is a network message. The search then tries letting
      // the message arrive a few ms after `other`.
      if (!neighbours.includes(other.machine!))
        return gate?.isLocal === false && (duration !== undefined || kind === "start")
          ? [due + OFFSETS.after]
          : [];
      if (isReady(other)) return [due];
      return isRaceTarget(other) ? around(due) : [];
    };

    const timesByTarget = new Map(pending.map(timesOf).map((times) => [times[0], times]));
    timesByTarget.delete(undefined);
    const ascending = [...timesByTarget.values()].toSorted((a, b) => a[0]! - b[0]!);
    const arrivals = thinOut(this.#arrivals(pending), NEAREST.arrivals);
    const groups = [
      ...thinOut(ascending, NEAREST.pending),
      ...arrivals.map((time) => around(time, OFFSETS.behind)),
      ...pending.filter((other) => other.machine === machine).map(laterTicks),
    ];

    return this.#menuOfTimes(groups);
  }

  /**
   * Converts the times at which the I/O event `#event` could complete to delays from now, for the
   * search to choose from. Each group of times, which aims at one later event, becomes one group of
   * the menu. Repeated and impossible delays are dropped.
   */
  #menuOfTimes(groups: readonly (readonly number[])[]): ChoiceMenu {
    const menu: string[][] = [];
    const seen = new Set<number>();

    for (const times of groups) {
      const delays: string[] = [];
      for (const time of times) {
        const delay = this.#delayTo(time);
        if (delay === null || seen.has(delay)) continue;
        seen.add(delay);
        delays.push(String(delay));
      }
      if (delays.length > 0) menu.push(delays);
    }
    return menu;
  }

  /**
   * Draws a random delay for the current event. In a quarter of the draws, the event is moved to
   * just after a random later event of its host. In another quarter, the delay is log-uniform, to
   * exceed deadlines that code checks by reading the clock instead of setting a timer. The other
   * draws return null.
   */
  #drawDelay(random: Random): number | null {
    const { kind, continues } = this.#event.task;
    const choice = random.below(4);
    if (choice === 0) {
      const pending = this.#run.pending();
      const targets = pending.filter(
        (other) => other.machine === this.#event.machine && isRaceTarget(other),
      );
      const times = [...this.#arrivals(pending), ...targets.map(({ due }) => due)];
      if (times.length === 0) return null;
      return this.#delayTo(times[random.below(times.length)]! + OFFSETS.behind);
    }

    // Never give a disk call a long random delay. That would amount to the fault `slowDisk`, and
    // bypass the limit on how often that fault may occur.
    if (choice !== 1 || kind === "disk" || continues === true) return null;
    return this.#delayTo(this.#run.now + Math.round(DEFAULT_WORLD_DURATION ** random.next()));
  }

  /** The future times at which the current event's host receives messages in the fault-free run. */
  #arrivals(pending: readonly SimEvent[]): readonly number[] {
    const { now, reach } = this.#run;
    // Skip arrival times up to the earliest queued event. No code runs before that event, so
    // nothing could send a message that arrives by then.
    const nextDue = pending.reduce((earliest, { due }) => Math.min(earliest, due), Infinity);
    const arrivals = reach.arrivals.get(this.#event.machine!.name) ?? [];
    return arrivals.filter((time) => time > Math.max(now, nextDue));
  }

  /**
   * Returns the delay in ms that makes the I/O event `#event` complete at `time`. Returns null if
   * that time has passed, or if the I/O would exceed its maximum latency.
   */
  #delayTo(time: number): number | null {
    const { now, reach } = this.#run;
    const { since, gate } = this.#event;
    const longest = gate?.longest ?? Math.max(reach.longest, JITTER[1]);
    return time < now || time > since + longest ? null : roundUp(time - now, 1000);
  }

  #rivals(): Rivals {
    const { now } = this.#run;
    const others = [];
    for (const { task, due } of this.#run.pending()) {
      const delay = due > now + JITTER[1] ? null : this.#delayTo(Math.max(now, due));
      if (task.source !== undefined && delay !== null) others.push({ source: task.source, delay });
    }
    return { source: this.#event.task.source!, others };
  }

  /**
   * Lists the durations, in ms, for which the search may keep a host busy before it handles the
   * current event. Each is just long enough for another of the host's events to become due, which
   * may then run first. After a value such as "2", the event loop resumes with its timers; after
   * "2 io", it handles I/O first.
   */
  #stallMenu(machine: Machine): ChoiceMenu {
    const { now } = this.#run;
    const { loop } = machine;
    const isTimer = ({ task }: SimEvent): boolean => task.phase === "timers";
    const event = this.#event;
    const canOvertake = (other: SimEvent): boolean =>
      other.machine === machine &&
      other.due <= now + MAX_STALL &&
      isRaceTarget(other) &&
      (isTimer(event) || loop.admits(other));
    const rivals = this.#run.pending().filter(canOvertake);
    const hasTimer = isTimer(event) || rivals.some(isTimer);

    const values = rivals.flatMap((other) => {
      const gap = Math.max(0, other.due - now);
      // Keep the host busy until `other` is due, rounded up to whole ms. A wait below 0.5 ms is
      // rounded only to µs, since a whole ms would also make unrelated timers due.
      const stall = roundUp(gap, gap < 0.5 ? 1000 : 1);
      return [
        ...(stall > 0 || !isTimer(event) ? [`${stall}`] : []),
        ...(hasTimer && !isTimer(other) ? [`${stall} io`] : []),
      ];
    });
    return groupOf(values);
  }
}

const createOrders = (run: Run): Orders => new Orders(run);

export const ordersOf = (run: Run): Orders => run.extension(createOrders);
