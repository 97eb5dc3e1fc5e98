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

/** These are checked against the agreed log, which says nothing about a node that departs from it. */
const NEED_AGREEMENT = [DURABILITY, AT_MOST_ONCE, LINEARIZABLE_READS];

export class Violations {
  readonly #properties: Properties;
  readonly #declared = new Map<string, boolean>();
  readonly #reasons = new Map<string, string>();

  constructor(properties: Properties) {
    this.#properties = properties;
  }

  /**
   * Declares a property, unless it is declared already. The property of an optional operation is
   * declared when a node first offers it, so that no report lists what nothing could violate.
   */
  declare(name: string, kind: Property["kind"] = "always"): void {
    if (this.#declared.has(name)) return;

    const holds = kind === "always" ? () => !this.#reasons.has(name) : null;
    const neededBy = name === AGREEMENT ? NEED_AGREEMENT : [];
    this.#declared.set(
      name,
      this.#properties.add({ name, kind, holds, neededBy, isBuiltIn: true }),
    );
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
