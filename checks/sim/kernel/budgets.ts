/** The fault budgets that remain in a run. */
import type { WorldFault } from "../../results/constants.ts";
import type { HostSides, WorldFaults } from "../../results/world-report.ts";

/** The role of a host: its name without trailing digits, as `server` for `server1`. */
export const roleOf = (host: string): string => host.replace(/[-_]?\d+$/, "");

export const isSides = (budget: unknown): budget is HostSides =>
  typeof budget === "object" && budget !== null && Array.isArray(Reflect.get(budget, "sides"));

/** A budget that several hosts may share. */
interface Account {
  left: number;
}

export class RunBudgets {
  /** How often each fault has occurred. */
  readonly used = new Map<WorldFault, number>();
  readonly #faults: WorldFaults;
  readonly #accounts = new Map<string, Account>();

  constructor(faults: WorldFaults) {
    this.#faults = faults;
  }

  /** Whether a fault could strike a host at the start of the run. */
  covers(fault: WorldFault, host: string): boolean {
    return this.#entry(fault, host)[1] > 0;
  }

  allows(fault: WorldFault, host: string): boolean {
    return this.#account(fault, host).left > 0;
  }

  spend(fault: WorldFault, host: string): void {
    this.#account(fault, host).left--;
    this.used.set(fault, (this.used.get(fault) ?? 0) + 1);
  }

  /** The sides that a partition may cut off; null if the budget does not list them. */
  sides(fault: WorldFault): HostSides["sides"] | null {
    const budget = this.#faults[fault];
    return isSides(budget) ? budget.sides : null;
  }

  #account(fault: WorldFault, host: string): Account {
    const [key, left] = this.#entry(fault, host);
    const account = this.#accounts.get(`${fault} ${key}`) ?? { left };
    this.#accounts.set(`${fault} ${key}`, account);
    return account;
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
