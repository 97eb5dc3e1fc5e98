/**
 * Evaluates a property on all states that lead to an outcome. An outcome says only how many loyal
 * lieutenants decide on each order. A property can also see which ones do, and that they decide one
 * after the other. So "one attacks and one retreats" has five states: no decision, two with the
 * first decision, and two with both.
 */
import type { Observed } from "../../../models/language/protocol.ts";
import { InvalidModel, attempt } from "../../base/errors.ts";
import { ignoresListOrder, withoutShortCircuits } from "../../model/functions/syntax/list-order.ts";
import { Sources } from "../../model/functions/syntax/sources.ts";
import { KINDS } from "../../model/kinds.ts";
import { evaluatePredicate } from "../../model/observed.ts";
import { type CheckedProperty, propertyScope } from "../../model/properties/checked-property.ts";
import type { RecursiveCall } from "./outcomes.ts";
import type { Roles } from "./recursion.ts";
import type { ShownValues } from "./shown-values.ts";

/** With more loyal lieutenants, only a predicate that ignores their order can be shown to hold. */
const MAX_LOYAL = 10;
/** The most states on which one property is evaluated before it is left open. */
const MAX_STATES = 200_000;

/** A run that violates a property, or meets a witness. */
export interface SettlingRun {
  /** The decision of each loyal lieutenant. */
  readonly outcome: readonly number[];
  /** Whether the property is settled before the last lieutenant has decided. */
  readonly isEarly: boolean;
}

export class LastRound {
  readonly property: CheckedProperty;
  /** Whether every arrangement of the outcomes so far was considered. */
  isExhaustive = true;
  readonly #roles: Roles;
  readonly #values: ShownValues;
  #states = 0;
  #hasSkipped = false;
  #ignoresOrder: boolean | undefined;

  constructor(roles: Roles, property: CheckedProperty, values: ShownValues) {
    this.#roles = roles;
    this.property = property;
    this.#values = values;
  }

  findSettling(call: RecursiveCall, outcome: readonly number[]): SettlingRun | null {
    this.#hasSkipped = false;
    const run = this.#searchArrangements(call, outcome);
    if (run !== null || !this.#hasSkipped) return run;

    const { definition } = this.property;
    const lists = new Map(
      Object.keys(definition.observation).map((role) => [
        role,
        role === this.#roles.recursion.lieutenants ? this.#values.lieutenant : null,
      ]),
    );
    this.#ignoresOrder ??= ignoresListOrder(new Sources(), Reflect.get(definition, "holds"), lists);
    if (this.#ignoresOrder && this.#states <= MAX_STATES) {
      const sorted = attempt(() =>
        withoutShortCircuits(() => this.#searchArrangements(call, outcome, true)),
      );
      // The predicate may throw for only some orders, which no run need have.
      if (!(sorted instanceof InvalidModel)) return sorted;
    }
    this.isExhaustive = false;
    return null;
  }

  /**
   * Searches the arrangements of `pending` after `decided`, beginning with the given one.
   * @param isSorted tries only ascending decisions, which suffices if the predicate ignores order.
   */
  #searchArrangements(
    call: RecursiveCall,
    pending: readonly number[],
    isSorted = false,
    decided: readonly number[] = [],
  ): SettlingRun | null {
    this.#states++;
    const isEarly = pending.length > 0;
    const isChecked = !isEarly || propertyScope(this.property) === "state";
    if (isChecked && this.#settles(call, decided))
      return { outcome: [...decided, ...pending], isEarly };

    for (const order of new Set(pending)) {
      const at = pending.indexOf(order);
      if (isSorted && order < (decided.at(-1) ?? 0)) continue;
      if (!isSorted && at > 0 && (call.loyal > MAX_LOYAL || this.#states > MAX_STATES)) {
        this.#hasSkipped = true;
        break;
      }
      const run = this.#searchArrangements(call, pending.toSpliced(at, 1), isSorted, [
        ...decided,
        order,
      ]);
      if (run !== null) return run;
    }
    return null;
  }

  #settles(call: RecursiveCall, decided: readonly number[]): boolean {
    const { name, definition } = this.property;
    const { recursion } = this.#roles;
    const { commander, lieutenant } = this.#values;
    const valuesOf = (role: string): readonly Observed[] => {
      if (role === recursion.lieutenants)
        return Array.from({ length: call.loyal }, (_, at) => lieutenant.at(decided[at] ?? -1)!);
      return role === recursion.commander && call.commander === "loyal"
        ? [commander[call.order]!]
        : [];
    };

    const seen = Object.fromEntries(
      Object.keys(definition.observation).map((role) => [role, valuesOf(role)]),
    );
    const holds = evaluatePredicate(
      (...inputs) => definition.holds(...inputs),
      [seen],
      `property ${name}`,
    );
    return holds === KINDS[definition.kind].isWitness;
  }
}
