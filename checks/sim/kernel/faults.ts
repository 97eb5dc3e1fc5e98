/**
 * Fault injection: which faults a host may suffer at each point, and their effects. The value of a
 * deviation describes its fault completely (`pause 2000`), so a replay needs no menu.
 */
import type { WorldFault } from "../../results/constants.ts";
import { RunBudgets } from "./budgets.ts";
import type { ChoiceKind, ChoicePoint } from "./choices.ts";
import { boot, hold, kill, Killed } from "./lifecycle.ts";
import { type Link, partition } from "./link.ts";
import type { Incarnation, Machine, Run } from "./run.ts";

/** The faults of each moment. A crash follows a step, so it can also follow the last one. */
export const FAULTS_AT = {
  before: ["pause", "partition", "oneWay", "clockJump", "clockDrift"],
  after: ["crash", "powerLoss"],
  io: ["slowDisk", "diskError"],
  link: ["disconnect"],
  statement: ["slowStatement"],
} as const satisfies Record<string, readonly WorldFault[]>;

export type FaultMoment = keyof typeof FAULTS_AT;

export const kindOfMoment = (moment: FaultMoment): ChoiceKind =>
  moment === "link" || moment === "statement" ? "io" : moment;

type Injected = (typeof FAULTS_AT)[FaultMoment][number];

/** What follows the name of each fault in the value of a deviation. */
const SYNTAX: Readonly<Record<Injected, RegExp>> = {
  crash: /^[\d.]+$/,
  powerLoss: /^[\d.]+(?: data)?$/,
  pause: /^[\d.]+(?: io)?$/,
  partition: /^[\d.]+ \S+$/,
  oneWay: /^[\d.]+ (?:from|to) \S+$/,
  clockJump: /^-?[\d.]+$/,
  clockDrift: /^[\d.]*[1-9][\d.]*$/,
  slowDisk: /^[\d.]+$/,
  diskError: /^(?:EIO|ENOSPC)$/,
  disconnect: /^RST$/,
  slowStatement: /^[\d.]+$/,
};

/** The shortest downtime, in ms: the host is back before its peers notice. */
const QUICK_RESTART = 5;
/** With more hosts a partition cuts off only single ones, unless its budget lists sides. */
const MAX_HOSTS_FOR_ALL_SIDES = 7;

/** A fault in a disk call: an extra delay in ms, or the code of its error. */
export type DiskFault = { readonly delay: number } | { readonly code: "EIO" | "ENOSPC" };

export class Faults {
  budgets = new RunBudgets({});
  menus: { readonly outages: readonly number[]; readonly drift: number } = {
    outages: [],
    drift: 0,
  };
  readonly #run: Run;
  /** By machine id; null where no budget covers the host. */
  readonly #points: Record<FaultMoment, (ChoicePoint | null)[]> = {
    before: [],
    after: [],
    io: [],
    link: [],
    statement: [],
  };

  constructor(run: Run) {
    this.#run = run;
  }

  /** May pause a host, cut it off or disturb its clock, before its next event. */
  before(machine: Machine): void {
    const [fault, amount, ...words] = this.#choose("before", machine);
    if (fault === "pause") this.#pause(machine, Number(amount), words[0] === "io");
    else if (fault === "clockJump") this.#jump(machine, Number(amount));
    else if (fault === "clockDrift") this.#drift(machine, Number(amount));
    else if (fault !== undefined) this.#partition(Number(amount), words);
  }

  /** May crash a host after a step. */
  after(machine: Machine): void {
    const [fault, downtime, lost] = this.#choose("after", machine);
    if (fault === "crash") this.crash(machine, "crash", Number(downtime));
    else if (fault !== undefined) this.#losePower(machine, Number(downtime), lost === "data");
  }

  /**
   * May crash a live host between two synchronous calls. No more of its events run, but the current
   * step can only be stopped by an exception.
   */
  midStep(incarnation: Incarnation): void {
    const { machine } = incarnation;
    this.after(machine);
    if (incarnation.isAlive) return;
    this.#run.onMidStepCrash(machine.name);
    throw new Killed(`${machine.name} has crashed`);
  }

  /** May delay or fail a disk call. */
  disk(machine: Machine): DiskFault | null {
    const [fault, value] = this.#choose("io", machine);
    if (fault === undefined) return null;
    if (fault === "diskError") return { code: value === "EIO" ? "EIO" : "ENOSPC" };
    this.#run.disturb(Number(value));
    return { delay: Number(value) };
  }

  /** May break a connection as data arrives. The budget of either end can pay for it. */
  disconnects({ from, to, isLocal }: Link): boolean {
    if (isLocal) return false;
    return this.#choose("link", this.#point("link", to) === null ? from : to) !== NONE;
  }

  /** May make a statement of a real server slow. Returns the ms that it takes. */
  statement(machine: Machine): number {
    const [fault, duration] = this.#choose("statement", machine);
    if (fault === undefined) return 0;
    this.#run.disturb(Number(duration));
    return Number(duration);
  }

  /** Ends the incarnation of a host, which restarts after the downtime if the budget allows. */
  crash(machine: Machine, death: "crash" | "power-loss", downtime: number): void {
    // Before its first start a host has no process to lose, and a restart would come too early.
    if (!machine.hasStarted) return;
    kill(machine, death, death === "crash" ? "crashes" : "loses power");
    if (!this.budgets.allows("restart", machine.name)) return;
    this.budgets.spend("restart", machine.name);
    const { incarnations } = machine;
    this.#run.disturb(downtime);
    this.#run.after(downtime, () => {
      if (machine.incarnations !== incarnations) return;
      boot(machine, 0);
      const { backlog } = machine;
      machine.backlog = null;
      // The messages that waited for power arrive after the first step, as retransmissions would.
      this.#run.after(1, () => {
        for (const event of backlog ?? []) this.#run.queue.push(event);
      });
    });
  }

  #choose(moment: FaultMoment, machine: Machine): readonly string[] {
    const point = this.#point(moment, machine);
    const value = point ? this.#run.choices.choose(point) : null;
    if (value === null) return NONE;
    const words = value.split(" ");
    this.budgets.spend(words[0] as Injected, machine.name);
    return words;
  }

  #point(moment: FaultMoment, machine: Machine): ChoicePoint | null {
    const known = this.#points[moment][machine.id];
    if (known !== undefined) return known;
    return (this.#points[moment][machine.id] = this.#newPoint(moment, machine));
  }

  #newPoint(moment: FaultMoment, machine: Machine): ChoicePoint | null {
    const { name, main } = machine;
    const faults = FAULTS_AT[moment].filter((fault) => this.budgets.covers(fault, name));
    if (main === null || faults.length === 0) return null;
    const allowed = (): readonly Injected[] => faults.filter((f) => this.budgets.allows(f, name));
    const menu = () =>
      allowed()
        .map((fault) => this.#variants(fault, name).map((variant) => `${fault} ${variant}`))
        .filter((group) => group.length > 0);
    const allows = (value: string): boolean =>
      allowed().some((f) => value.startsWith(`${f} `) && SYNTAX[f].test(value.slice(f.length + 1)));
    return this.#run.choices.point(`${moment} ${name}`, {
      kind: kindOfMoment(moment),
      menu,
      allows,
    });
  }

  #variants(fault: Injected, host: string): readonly (string | number)[] {
    const { outages, drift } = this.menus;
    const downtimes = [...new Set([QUICK_RESTART, ...outages.slice(-1)])];
    const each = (values: readonly number[], ends: readonly string[]): readonly string[] =>
      values.flatMap((value) => ends.map((end) => `${value} ${end}`.trim()));
    const sides = (): readonly string[] => this.#sides(fault, host);
    const directed = (side: string): string[] => [`from ${side}`, `to ${side}`];
    const variants = {
      crash: () => downtimes,
      powerLoss: () => each(downtimes, ["", "data"]),
      pause: () => each(outages, ["", "io"]),
      partition: () => each(outages, sides()),
      oneWay: () => each(outages, sides().flatMap(directed)),
      clockJump: () => outages.flatMap((outage) => [outage, -outage]),
      clockDrift: () => [1 + drift, 1 - drift].map((rate) => Number(rate.toFixed(9))),
      slowDisk: () => outages,
      diskError: () => ["EIO", "ENOSPC"],
      disconnect: () => ["RST"],
      slowStatement: () => outages,
    };
    return variants[fault]();
  }

  /** The sides that contain a host, as `a+b`: those of the budget, or all up to half the hosts. */
  #sides(fault: Injected, host: string): readonly string[] {
    const listed = this.budgets.sides(fault)?.filter((side) => side.includes(host));
    if (listed !== undefined) return listed.map((side) => side.join("+"));
    const hosts = [...this.#run.machines.values()].filter(({ main }) => main !== null);
    const largest = hosts.length > MAX_HOSTS_FOR_ALL_SIDES ? 1 : hosts.length / 2;
    const sides = [[host]];
    for (const { name } of hosts) {
      if (name === host || !this.budgets.covers(fault, name)) continue;
      const open = sides.filter((side) => side.length + 1 <= largest);
      for (const side of open) sides.push([...side, name]);
    }
    return sides.map((side) => side.join("+"));
  }

  /** Hosts that share a disk are processes of one machine, so all of them lose power. */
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

  #jump(machine: Machine, offset: number): void {
    const direction = offset > 0 ? "forward" : "back";
    this.#log("clock", machine, `has its clock set ${direction} by ${Math.abs(offset)} ms`);
    machine.clockOffset += offset;
    // A deadline on the wall clock may now take that much longer to pass.
    this.#run.disturb(Math.abs(offset));
  }

  #drift(machine: Machine, rate: number): void {
    const { now, queue } = this.#run;
    const before = machine.clockRate;
    this.#log("clock", machine, `has its clock run at ${rate} times the true speed`);
    machine.clockBase += now * (before - rate);
    machine.clockRate = rate;
    queue.retime(({ due, task, incarnation }) =>
      task.kind === "timer" && incarnation?.machine === machine && due > now
        ? now + ((due - now) * before) / rate
        : due,
    );
  }

  #partition(duration: number, words: readonly string[]): void {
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
    run.log?.add({ time: run.now, kind, host: null, side, label: `${label} for ${duration} ms` });
    run.disturb(duration);
    run.after(duration, () => {
      run.log?.add({ time: run.now, kind: "heal", host: null, side, label: "heals" });
      heal();
    });
  }

  #log(kind: "pause" | "resume" | "clock", { name }: Machine, label: string): void {
    this.#run.log?.add({ time: this.#run.now, kind, host: name, label });
  }
}

const NONE: readonly string[] = [];

const createFaults = (run: Run): Faults => new Faults(run);

export const faultsOf = (run: Run): Faults => run.extension(createFaults);
