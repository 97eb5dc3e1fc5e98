/** The properties of the contract, and the reasons why one run violates them. */
import type { Properties, Property } from "../world/properties.ts";

export const AGREEMENT = "agreement";
export const ONLY_PROPOSED = "only proposed commands";
export const DURABILITY = "acknowledged commands last";
export const AT_MOST_ONCE = "at most once";
export const ELECTION_SAFETY = "one leader in a term";
export const EXCLUSIVE_LEADER = "one leader at a time";
export const LINEARIZABLE_READS = "linearizable reads";
export const PROGRESS = "progress";

export class Violations {
  readonly #properties: Properties;
  readonly #declared = new Map<string, boolean>();
  readonly #reasons = new Map<string, string>();

  constructor(properties: Properties) {
    this.#properties = properties;
  }

  /**
   * Declares a property, unless it is declared already. Returns whether the search checks it. The
   * property of an optional operation is declared when a node first offers that operation, so that
   * no report lists a property that nothing could violate.
   */
  declare(name: string, kind: Property["kind"] = "always"): boolean {
    if (!this.#declared.has(name)) {
      const holds = kind === "always" ? () => !this.#reasons.has(name) : null;
      this.#declared.set(name, this.#properties.add({ name, kind, holds, isBuiltIn: true }));
    }
    return this.isChecked(name);
  }

  isChecked(name: string): boolean {
    return this.#declared.get(name) === true;
  }

  /** Records a violation. Only the first reason for each property is kept. */
  add(name: string, reason: string): void {
    if (this.isChecked(name) && !this.#reasons.has(name)) this.#reasons.set(name, reason);
  }

  reasonFor(name: string): string | null {
    return this.#reasons.get(name) ?? null;
  }
}
