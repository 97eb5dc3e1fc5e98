/**
 * Counts the faults of a run against their budgets. A budget is a number for all hosts together, as
 * in `crash: 1`, or a number for each host or role, as in `crash: { server: 1 }`.
 */
import { increase } from "../../base/collections.ts";
import { isCompound } from "../../base/values.ts";
import { WORLD_FAULTS, type WorldFault } from "../../results/constants.ts";
import type { HostSides, WorldFaults } from "../../results/world-report.ts";

/** The role of a host: its name without trailing digits, as `server` for `server1`. */
export const roleOf = (host: string): string => host.replace(/[-_]?\d+$/, "");

/** Whether a budget has the form `{ times, sides }`, which lists the partitions to try. */
export const isSides = (budget: unknown): budget is HostSides =>
  isCompound(budget) && Array.isArray(Reflect.get(budget, "sides"));

/** Names one budget by its fault and its key, as in `crash server`. */
export const accountOf = (fault: WorldFault, key: string): string => `${fault} ${key}`;

export class RunBudgets {
  /** How often each fault has occurred. */
  readonly used = new Map<WorldFault, number>();
  /** The hosts that belong to the test, and so have no part in a budget that all hosts share. */
  readonly spared = new Set<string>();
  /** The number of faults injected so far, keyed by a budget's name, such as `crash server`. */
  readonly spent = new Map<string, number>();
  readonly #faults: WorldFaults;

  constructor(faults: WorldFaults) {
    this.#faults = faults;
  }

  /** Whether a host has a budget above 0 for a fault, however much of it is spent. */
  covers(fault: WorldFault, host: string): boolean {
    return this.#budgetFor(fault, host)[1] > 0;
  }

  /** Whether any of a host's budget for a fault is left. */
  allows(fault: WorldFault, host: string): boolean {
    const [key, size] = this.#budgetFor(fault, host);
    return (this.spent.get(accountOf(fault, key)) ?? 0) < size;
  }

  /** Whether the budgets allow a fault once for each item of `hosts`. */
  allowsAll(fault: WorldFault, hosts: readonly string[]): boolean {
    const spent = new Map(this.spent);
    return hosts.every((host) => {
      const [key, size] = this.#budgetFor(fault, host);
      increase(spent, accountOf(fault, key));
      return spent.get(accountOf(fault, key))! <= size;
    });
  }

  spend(fault: WorldFault, host: string): void {
    const [key] = this.#budgetFor(fault, host);
    increase(this.spent, accountOf(fault, key));
    increase(this.used, fault);
  }

  /** The budgets above 0 of some hosts, except for restarts, which the search does not choose. */
  applyingTo(hosts: readonly string[]) {
    return WORLD_FAULTS.filter((fault) => fault !== "restart").flatMap((fault) => {
      const budgets = hosts.map((host) => this.#budgetFor(fault, host));
      const sizes = new Map(budgets.filter(([, size]) => size > 0));
      return [...sizes].map(([key, size]) => ({ fault, key, size }));
    });
  }

  /** The groups of hosts that a partition may isolate; null if the budget does not list them. */
  sides(fault: WorldFault): HostSides["sides"] | null {
    const budget = this.#faults[fault];
    return isSides(budget) ? budget.sides : null;
  }

  /**
   * The key and the size of the budget that applies to a host. The key is the host's name, its
   * role, or "" for a budget that all hosts share.
   */
  #budgetFor(fault: WorldFault, host: string): readonly [string, number] {
    const defaultSize = fault === "restart" ? Infinity : 0;
    const budget = this.#faults[fault] ?? defaultSize;
    if (typeof budget === "number")
      return ["", this.spared.has(host) && fault !== "restart" ? 0 : budget];
    if (isSides(budget))
      return ["", budget.sides.some((side) => side.includes(host)) ? budget.times : 0];

    const key = Object.hasOwn(budget, host) ? host : roleOf(host);
    return [key, Object.hasOwn(budget, key) ? budget[key]! : defaultSize];
  }
}
