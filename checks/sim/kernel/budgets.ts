/** The fault budgets that remain in a run. */
import { increase } from "../../base/collections.ts";
import { isCompound } from "../../base/values.ts";
import type { WorldFault } from "../../results/constants.ts";
import type { HostSides, WorldFaults } from "../../results/world-report.ts";

/** The role of a host: its name without trailing digits, as `server` for `server1`. */
export const roleOf = (host: string): string => host.replace(/[-_]?\d+$/, "");

export const isSides = (budget: unknown): budget is HostSides =>
  isCompound(budget) && Array.isArray(Reflect.get(budget, "sides"));

export class RunBudgets {
  /** How often each fault has occurred. */
  readonly used = new Map<WorldFault, number>();
  readonly #faults: WorldFaults;
  /** How much of each budget is spent. Several hosts may share one. */
  readonly #spent = new Map<string, number>();

  constructor(faults: WorldFaults) {
    this.#faults = faults;
  }

  /** Whether a fault could strike a host at the start of the run. */
  covers(fault: WorldFault, host: string): boolean {
    return this.#entry(fault, host)[1] > 0;
  }

  allows(fault: WorldFault, host: string): boolean {
    const [key, size] = this.#entry(fault, host);
    return (this.#spent.get(`${fault} ${key}`) ?? 0) < size;
  }

  spend(fault: WorldFault, host: string): void {
    const [key] = this.#entry(fault, host);
    increase(this.#spent, `${fault} ${key}`);
    increase(this.used, fault);
  }

  /** The sides that a partition may cut off; null if the budget does not list them. */
  sides(fault: WorldFault): HostSides["sides"] | null {
    const budget = this.#faults[fault];
    return isSides(budget) ? budget.sides : null;
  }

  /** The key and the size of the budget that applies to a host. */
  #entry(fault: WorldFault, host: string): readonly [string, number] {
    const unnamed = fault === "restart" ? Infinity : 0;
    const budget = this.#faults[fault] ?? unnamed;
    if (typeof budget === "number") return ["", budget];
    if (isSides(budget))
      return ["", budget.sides.some((side) => side.includes(host)) ? budget.times : 0];
    const key = Object.hasOwn(budget, host) ? host : roleOf(host);
    return [key, Object.hasOwn(budget, key) ? budget[key]! : unnamed];
  }
}
