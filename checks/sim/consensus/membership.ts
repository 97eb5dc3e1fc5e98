/** Chooses membership changes, and knows which nodes are certainly in the configuration. */
import type { Random } from "../../base/random.ts";
import type { Replica } from "./options.ts";
import type { ContractSettings } from "./settings.ts";

export interface MemberChange {
  readonly operation: "addMember" | "removeMember";
  readonly id: string;
}

/** This many initial members are never removed, so that progress can be required of them. */
const PERMANENT_MEMBERS = 2;

export class MemberChanges {
  readonly initial: readonly string[];
  hasChanged = false;
  readonly #minSize: number;
  readonly #ids: readonly string[];
  /** The configuration according to the confirmed changes. */
  readonly #confirmed: Set<string>;
  /** The nodes whose removal was ever requested. Such a request may take effect at any time. */
  readonly #dismissed = new Set<string>();

  constructor(ids: readonly string[], { nodes, twins }: ContractSettings) {
    // A smaller configuration could not tolerate its Byzantine nodes.
    this.#minSize = Math.max(PERMANENT_MEMBERS, 3 * twins + 1);
    this.#ids = ids;
    this.initial = ids.slice(0, nodes);
    this.#confirmed = new Set(this.initial);
  }

  isCertainMember(id: string): boolean {
    return this.#confirmed.has(id) && !this.#dismissed.has(id);
  }

  /** Draws a change that the replica supports, which the caller must request; null if there is none. */
  draw(random: Random, replica: Pick<Replica, MemberChange["operation"]>): MemberChange | null {
    const permanent = this.initial.filter((id) => !this.#dismissed.has(id));
    const changes = this.#ids
      .filter((id) => permanent.length > this.#minSize || !permanent.includes(id))
      .map((id): MemberChange => ({
        id,
        operation: this.#confirmed.has(id) ? "removeMember" : "addMember",
      }))
      .filter(({ operation }) => replica[operation] !== undefined);

    const change = changes[random.below(changes.length)] ?? null;
    if (change !== null) this.hasChanged = true;
    if (change?.operation === "removeMember") this.#dismissed.add(change.id);
    return change;
  }

  confirm({ operation, id }: MemberChange): void {
    if (operation === "addMember") this.#confirmed.add(id);
    else this.#confirmed.delete(id);
  }
}
