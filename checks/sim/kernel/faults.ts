/**
 * The simulator's fault injection: offers the search the faults that a host's budget allows, and
 * applies the chosen fault. The chosen value describes the fault completely, as `pause 2000` does,
 * so a replay does not depend on which durations the search has offered.
 *
 * A `Machine` is one simulated host, and an `Incarnation` is its process from a start to a crash.
 */
import { range } from "../../base/collections.ts";
import { Random } from "../../base/random.ts";
import { QUICK_RESTART, type WorldFault } from "../../results/constants.ts";
import { RunBudgets } from "./budgets.ts";
import type { ChoiceKind, ChoicePoint } from "./choices.ts";
import { hashPrefix } from "./hash.ts";
import { boot, hold, kill, Killed } from "./lifecycle.ts";
import { type Link, partition } from "./link.ts";
import type { Incarnation, Machine, Run } from "./interfaces.ts";

/**
 * The faults that can be injected at each moment: `before` or `after` a step, in a disk call
 * (`io`), as data arrives on a `link`, or in a `statement` of a real server. Crashes come after a
 * step, so that a host can also crash after its last step. `idle-connections.ts` also offers
 * `disconnect` between steps.
 */
export const FAULTS_AT = {
  before: ["pause", "partition", "oneWay", "clockJump", "clockDrift"],
  after: ["crash", "powerLoss"],
  io: ["slowDisk", "diskError"],
  link: ["disconnect"],
  statement: ["slowStatement"],
  message: ["drop", "duplicate"],
} as const satisfies Record<string, readonly WorldFault[]>;

export type FaultMoment = keyof typeof FAULTS_AT;

/**
 * Maps the place of a fault to one of the three kinds of choice that the search counts: `before` a
 * step, `after` a step, or `io`. Disk calls, network links and server statements all map to `io`.
 */
export const kindOfMoment = (moment: FaultMoment): ChoiceKind =>
  moment === "before" || moment === "after" ? moment : "io";

/** `messages.ts` injects the faults of a `message`. */
type HostMoment = Exclude<FaultMoment, "message">;
type InjectedFault = (typeof FAULTS_AT)[HostMoment][number];

/**
 * How much of the arriving data a `disconnect` lets through before the reset: nothing (`RST`), or a
 * real server's reply up to its middle (`half`) or its `last` byte.
 */
const RESETS = ["RST", "half", "last"] as const;

/**
 * The syntax of each fault's arguments in a replay token. A number is a time in ms or, for
 * `clockDrift`, the clock's speed. Two faults have an optional suffix:
 * - `powerLoss 5 data` loses only the unsynced contents of files, and keeps unsynced directory
 *   entries, which `powerLoss 5` loses too;
 * - after `pause 2000 io` the host polls for I/O first, and after `pause 2000` it runs its timers
 *   first.
 */
const SYNTAX: Readonly<Record<InjectedFault, RegExp>> = {
  crash: /^[\d.]+$/,
  powerLoss: /^[\d.]+(?: data)?$/,
  pause: /^[\d.]+(?: io)?$/,
  partition: /^[\d.]+ \S+$/,
  oneWay: /^[\d.]+ (?:from|to) \S+$/,
  clockJump: /^-?[\d.]+$/,
  clockDrift: /^[\d.]*[1-9][\d.]*$/,
  slowDisk: /^[\d.]+$/,
  diskError: /^(?:EIO|ENOSPC)$/,
  disconnect: /^(?:RST|half|last)$/,
  slowStatement: /^[\d.]+$/,
};

/** The first argument of a chosen fault, which is usually its duration: `2000` in `pause 2000 io`. */
export const amountOfFault = (value: string): string => value.split(" ")[1]!;

/**
 * Up to this many hosts, partitions are tried for all groups of hosts. In a larger world the
 * groups are sampled, unless the budget lists its `sides`.
 */
const MAX_HOSTS_FOR_ALL_SIDES = 7;

const NO_FAULT: readonly string[] = [];

/** A fault in a disk call: an extra delay in ms, or the code of its error. */
export type DiskFault = { readonly delay: number } | { readonly code: "EIO" | "ENOSPC" };

export class Faults {
  budgets = new RunBudgets({});
  /**
   * The values that the search tries for faults: `outages` are their durations in ms, and `drift`
   * is the fraction by which a clock may run fast or slow.
   */
  menus: { readonly outages: readonly number[]; readonly drift: number } = {
    outages: [],
    drift: 0,
  };
  /**
   * Whether the run belongs to a random search of a world with marks. The storms of such a search
   * cut off any group of hosts.
   */
  hasStorms = false;
  /** The calls of `w.restart` in the current step. */
  readonly requestedRestarts: { readonly machine: Machine; readonly downtime: number }[] = [];
  readonly #run: Run;
  /** The variants of `disconnect` for the data that is arriving. */
  #resets: readonly (typeof RESETS)[number][] = RESETS;
  /**
   * Caches the choice point that offers faults to the search, for each moment (such as before a
   * step) and each host id. An entry is null if the host can have no fault at that moment.
   */
  readonly #points: Record<HostMoment, (ChoicePoint | null)[]> = {
    before: [],
    after: [],
    io: [],
    link: [],
    statement: [],
  };

  constructor(run: Run) {
    this.#run = run;
  }

  /**
   * Lets the search pause a host, partition it or disturb its clock, before the host's next step.
   * Returns whether a fault was injected.
   */
  injectBeforeStep(machine: Machine): boolean {
    const [fault, amount, ...words] = this.#choose("before", machine);
    if (fault === undefined) return false;

    if (fault === "pause") this.#pause(machine, Number(amount), words[0] === "io");
    else if (fault === "clockJump") this.#jumpClock(machine, Number(amount));
    else if (fault === "clockDrift") this.#setClockRate(machine, Number(amount));
    else this.partition(Number(amount), words);
    return true;
  }

  /** Lets the search crash a host or cut its power, after a step of the host. */
  injectAfterStep(machine: Machine): void {
    const [fault, downtime, lost] = this.#choose("after", machine);
    if (fault === "crash") this.crash(machine, "crash", Number(downtime));
    else if (fault !== undefined) this.#losePower(machine, Number(downtime), lost === "data");
  }

  /**
   * Lets the search crash a live host between two synchronous calls.
   * @throws Killed after a crash, since only an exception can stop the code of the current step.
   */
  injectMidStep(incarnation: Incarnation): void {
    const { machine } = incarnation;
    this.injectAfterStep(machine);
    if (incarnation.isAlive) return;

    this.#run.onMidStepCrash(machine.name);
    throw new Killed(`${machine.name} has crashed`);
  }

  /** Lets the search delay or fail a disk call. The caller applies the returned fault. */
  chooseDiskFault(machine: Machine): DiskFault | null {
    const [fault, value] = this.#choose("io", machine);
    if (fault === undefined) return null;
    if (fault === "diskError") return { code: value === "EIO" ? "EIO" : "ENOSPC" };

    this.#run.noteDisturbance(Number(value));
    return { delay: Number(value) };
  }

  /**
   * Lets the search inject the fault `disconnect` as data arrives on a link. Unless this returns
   * null, the caller must break the connection.
   * @param mayCut whether a part of the data may still arrive.
   */
  chooseDisconnect(link: Link, mayCut: boolean): (typeof RESETS)[number] | null {
    const charged = this.hostChargedFor(link);
    if (charged === null) return null;

    this.#resets = mayCut ? RESETS : ["RST"];
    const [, variant] = this.#choose("link", charged);
    return variant === undefined
      ? null
      : (this.#resets.find((reset) => reset === variant) ?? "RST");
  }

  /**
   * The host whose budget pays for a `disconnect` on a link: the receiver, or the sender if the
   * receiver has no budget. Null if the link cannot break.
   */
  hostChargedFor({ from, to, isLocal }: Link): Machine | null {
    if (isLocal) return null;
    if (this.#point("link", to) !== null) return to;
    return this.#point("link", from) === null ? null : from;
  }

  /**
   * Lets the search slow down a statement of a real server, such as PostgreSQL. Returns the virtual
   * time that the statement takes, in ms; 0 if it is not slowed down.
   */
  chooseStatementDelay(machine: Machine): number {
    const [fault, duration] = this.#choose("statement", machine);
    if (fault === undefined) return 0;

    this.#run.noteDisturbance(Number(duration));
    return Number(duration);
  }

  /** Kills a host's process, and restarts it after `downtime` ms if the `restart` budget allows. */
  crash(machine: Machine, death: "crash" | "power-loss", downtime: number): void {
    // Ignore the crash of a host that has not started yet. It has no process to kill, and a restart
    // could start it ahead of its time.
    if (!machine.hasStarted) return;
    kill(machine, death, death === "crash" ? "crashes" : "loses power");

    if (!this.budgets.allows("restart", machine.name)) return;
    this.budgets.spend("restart", machine.name);
    this.#run.noteDisturbance(downtime);
    this.#bootAfter(machine, downtime);
  }

  /** Performs the restarts that the world has asked for. Returns whether there were any. */
  restartRequested(): boolean {
    if (this.requestedRestarts.length === 0) return false;

    for (const { machine, downtime } of this.requestedRestarts.splice(0)) {
      if (!machine.hasStarted) continue;
      if (machine.incarnation !== null) kill(machine, "crash", "is killed by w.restart");
      // A world that restarts hosts for ever must not keep its run from ending.
      if (this.#run.choices.isOpen) this.#run.noteDisturbance(downtime);
      this.#bootAfter(machine, downtime);
    }
    return true;
  }

  #bootAfter(machine: Machine, downtime: number): void {
    const { incarnations } = machine;
    this.#run.scheduleInternal(downtime, () => {
      if (machine.incarnations !== incarnations) return;
      boot(machine, 0);

      const { backlog } = machine;
      machine.backlog = null;
      // Messages that were held back while the host had no power arrive after the first step of its
      // new process, as TCP's retransmissions would.
      this.#run.scheduleInternal(1, () => {
        for (const event of backlog ?? []) this.#run.queue.push(event);
      });
    });
  }

  /**
   * Offers the search a fault, and charges it to the budget. Returns the fault's name and
   * arguments, such as `["pause", "2000"]`, or `NO_FAULT`.
   */
  #choose(moment: HostMoment, machine: Machine): readonly string[] {
    const point = this.#point(moment, machine);
    const value = point ? this.#run.choices.choose(point) : null;
    if (value === null) return NO_FAULT;

    const words = value.split(" ");
    this.budgets.spend(words[0] as InjectedFault, machine.name);
    return words;
  }

  #point(moment: HostMoment, machine: Machine): ChoicePoint | null {
    const known = this.#points[moment][machine.id];
    if (known !== undefined) return known;

    const point = this.#newPoint(moment, machine);
    this.#points[moment][machine.id] = point;
    return point;
  }

  #newPoint(moment: HostMoment, machine: Machine): ChoicePoint | null {
    const { name, main } = machine;
    const faults = FAULTS_AT[moment].filter((fault) => this.budgets.covers(fault, name));
    // The simulator's helper machines, which have no `main`, never fail. They serve the objects
    // passed to `host.remote`, or evaluate the properties.
    if (main === null || faults.length === 0) return null;

    const allowed = (): readonly InjectedFault[] =>
      faults.filter((fault) => this.budgets.allows(fault, name));
    const menu = () =>
      allowed()
        .map((fault) => this.#variants(fault, name).map((variant) => `${fault} ${variant}`))
        .filter((group) => group.length > 0);
    const allows = (value: string): boolean =>
      allowed().some(
        (fault) =>
          value.startsWith(`${fault} `) && SYNTAX[fault].test(value.slice(fault.length + 1)),
      );

    return this.#run.choices.point(`${moment} ${name}`, {
      kind: kindOfMoment(moment),
      menu,
      allows,
    });
  }

  /**
   * Lists the variants of a fault that the search tries, as they appear in a replay token. For
   * `pause`, `2000` stops the host for 2,000 ms and resumes with its timers, while `2000 io`
   * resumes with its I/O. `SYNTAX` has the forms for all faults.
   */
  #variants(fault: InjectedFault, host: string): readonly (string | number)[] {
    const { outages, drift } = this.menus;
    const downtimes = [...new Set([QUICK_RESTART, ...outages.slice(-1)])];
    const combine = (values: readonly number[], suffixes: readonly string[]): readonly string[] =>
      values.flatMap((value) => suffixes.map((suffix) => `${value} ${suffix}`.trim()));
    const sides = (): readonly string[] => this.#sides(fault, host);
    const directed = (side: string): string[] => [`from ${side}`, `to ${side}`];

    const variants = {
      crash: () => downtimes,
      powerLoss: () => combine(downtimes, ["", "data"]),
      pause: () => combine(outages, ["", "io"]),
      partition: () => combine(outages, sides()),
      oneWay: () => combine(outages, sides().flatMap(directed)),
      clockJump: () => outages.flatMap((outage) => [outage, -outage]),
      clockDrift: () => [1 + drift, 1 - drift].map((rate) => Number(rate.toFixed(9))),
      slowDisk: () => outages,
      diskError: () => ["EIO", "ENOSPC"],
      disconnect: () => this.#resets,
      slowStatement: () => outages,
    };
    return variants[fault]();
  }

  /**
   * Lists the ways to partition the network with `host` on the isolated side. Each is written as
   * the hosts on that side, as in `a+b`. They are the sides that the budget lists, or else all
   * groups of up to half the hosts.
   */
  #sides(fault: InjectedFault, host: string): readonly string[] {
    const listed = this.budgets.sides(fault)?.filter((side) => side.includes(host));
    if (listed !== undefined) return listed.map((side) => side.join("+"));

    // Leave out the simulator's helper machines, which have no `main`. They serve the objects
    // passed to `host.remote`, or evaluate the properties.
    const hosts = [...this.#run.machines.values()].filter(({ main }) => main !== null);
    const others = hosts.filter(({ name }) => name !== host && this.budgets.covers(fault, name));
    if (hosts.length > MAX_HOSTS_FOR_ALL_SIDES && others.length > 0) {
      this.#run.assume({ kind: "sampled-sides" }, "pass");
      if (this.hasStorms) return [host];

      // Each random run has its own seed, and so its own group around each host.
      const random = new Random(this.#run.seed, hashPrefix(host));
      const size = 1 + random.below(Math.min(others.length, Math.floor(hosts.length / 2) - 1));
      const group = range(size).map(() => others.splice(random.below(others.length), 1)[0]!.name);
      return [host, [host, ...group].join("+")];
    }

    const sides = [[host]];
    for (const { name } of others) {
      const extensible = sides.filter((side) => side.length + 1 <= hosts.length / 2);
      for (const side of extensible) sides.push([...side, name]);
    }
    return sides.map((side) => side.join("+"));
  }

  /**
   * Cuts the power of a host and of all hosts that share its disk, since they stand for processes
   * of one computer. The disk loses changes that were not fsynced.
   * @param keepsNames whether unsynced directory entries survive, so that only file contents are
   * lost.
   */
  #losePower(machine: Machine, downtime: number, keepsNames: boolean): void {
    for (const other of machine.colocated())
      if (other.incarnation !== null) this.crash(other, "power-loss", downtime);
    machine.disk?.losePower(keepsNames ? "data" : "all");
  }

  #pause(machine: Machine, duration: number, isIoFirst: boolean): void {
    this.#log("pause", machine, `pauses for ${duration} ms`);
    const label = `resumes, and ${isIoFirst ? "polls for I/O" : "runs its timers"} first`;
    hold(machine, duration, isIoFirst ? "poll" : "timers", () =>
      this.#log("resume", machine, label),
    );
  }

  #jumpClock(machine: Machine, offset: number): void {
    const direction = offset > 0 ? "forward" : "back";
    this.#log("clock", machine, `has its clock set ${direction} by ${Math.abs(offset)} ms`);
    machine.clockOffset += offset;
    // If the clock is set back, a deadline on the wall clock is reached that much later. So keep
    // the run going for the size of the jump.
    this.#run.noteDisturbance(Math.abs(offset));
  }

  #setClockRate(machine: Machine, rate: number): void {
    const { now, queue } = this.#run;
    const oldRate = machine.clockRate;
    this.#log("clock", machine, `has its clock run at ${rate} times the true speed`);

    machine.clockBase += now * (oldRate - rate);
    machine.clockRate = rate;

    queue.retime(({ due, task, incarnation }) =>
      task.kind === "timer" && incarnation?.machine === machine && due > now
        ? now + ((due - now) * oldRate) / rate
        : due,
    );
  }

  /**
   * Starts a partition, and schedules its end. Returns a function that ends it earlier.
   * @param words the isolated hosts, as `a+b`, preceded by `from` or `to` for a one-way partition.
   */
  partition(duration: number, words: readonly string[], lasting = "for"): () => void {
    const run = this.#run;
    const side = words.at(-1)!.split("+");
    const direction = words.length > 1 ? words[0] : null;
    const heal = partition(run, (from, to) => {
      const leaves = side.includes(from.name);
      if (leaves === side.includes(to.name)) return false;
      return direction === null || leaves === (direction === "from");
    });

    const [kind, label] =
      direction === null
        ? (["partition", `partitions ${side.join(", ")} from all others`] as const)
        : (["one-way", `blocks messages ${direction} ${side.join(", ")}`] as const);
    run.log?.add({
      time: run.now,
      kind,
      host: null,
      side,
      label: `${label} ${lasting} ${duration} ms`,
    });

    run.noteDisturbance(duration);
    const end = run.scheduleInternal(duration, () => {
      if (end.isCancelled) return;
      end.isCancelled = true;
      run.log?.add({ time: run.now, kind: "heal", host: null, side, label: "heals" });
      heal();
    });
    return end.task.run;
  }

  #log(kind: "pause" | "resume" | "clock", { name }: Machine, label: string): void {
    this.#run.log?.add({ time: this.#run.now, kind, host: name, label });
  }
}

const createFaults = (run: Run): Faults => new Faults(run);

export const faultsOf = (run: Run): Faults => run.extension(createFaults);
