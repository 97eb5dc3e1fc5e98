/**
 * Maps a step to the targets that it covers. Targets name roles and not nodes, so a scenario with
 * more nodes has few more of them.
 */
import type { Starts } from "../../engine/states/start-table.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { CoverTarget } from "../../results/cover-report.ts";
import { isFaultAction } from "../../results/faults.ts";
import { storeFaultName } from "../../results/store-faults.ts";
import { type Action, isSlowDrift } from "../../semantics/actions.ts";
import { NONE } from "../../semantics/network/events.ts";
import { eventOf, storeFaultOf } from "../../semantics/traces/counterexample.ts";
import { effectText, keptFields, type LocalChange } from "./branches.ts";

/** Interns targets by name, so that equal targets are the same object. */
export class CoverTargets {
  readonly #tables: Tables;
  /** For each node, the ids of its initial local states. */
  readonly #initial: readonly (readonly number[])[];
  readonly #byName = new Map<string, CoverTarget>();
  /** Memoises the description of each effect, by the ids of its states and messages. */
  readonly #effects = new Map<string, string>();

  constructor(tables: Tables, starts: Starts) {
    this.#tables = tables;
    this.#initial = tables.cells.map((cells, node) => {
      const loyal = [...starts].filter(({ traitors }) => !traitors.includes(node));
      return [...new Set(loyal.map(({ columns }) => cells.local(columns[node]!)))];
    });
  }

  /**
   * Returns the targets of any action but a joint step.
   * @param step the id of the rule's memoised result; `NONE` if no rule runs.
   */
  ofAction(action: Action, step: number): readonly CoverTarget[] {
    const fault = this.#faultText(action);
    const others = fault === null ? [] : [this.#target("fault", fault)];
    // A step that a crash interrupts does not show the rule's whole effect.
    if (action.leaving !== undefined) return others;
    if (step !== NONE) return [this.#branchOf(action, step), ...others];
    return fault === null ? [this.#target("event", this.#actionText(action))] : others;
  }

  ofJointStep(
    action: Action,
    changes: readonly LocalChange[],
    sends: readonly number[],
  ): readonly CoverTarget[] {
    return [this.#branch(action, this.#effectText(changes, sends))];
  }

  #branchOf(action: Action, step: number): CoverTarget {
    const { steps } = this.#tables;
    const { kind, node } = action;
    const change = { node, before: steps.before(step), after: steps.after(step) };
    const effect = this.#effectText([change], steps.sends(step));
    const kept = kind === "restart" ? keptFields(this.#tables, change, this.#initial[node]!) : [];
    return this.#branch(action, kept.length === 0 ? effect : `${effect}; keeps ${kept.join(", ")}`);
  }

  #effectText(changes: readonly LocalChange[], sends: readonly number[]): string {
    const states = changes.map(({ node, before, after }) => `${node} ${before} ${after}`);
    return this.#effects.getOrInsertComputed(`${states.join()};${sends.join()}`, () =>
      effectText(this.#tables, changes, sends),
    );
  }

  #branch(action: Action, effect: string): CoverTarget {
    const rule = eventOf(this.#tables, action)!.name;
    const outcome = action.choice ?? null;
    const name = `${rule}${outcome === null ? "" : ` (${outcome})`}: ${effect}`;
    return this.#byName.getOrInsertComputed(name, () => ({ kind: "branch", name, rule, outcome }));
  }

  #target(kind: CoverTarget["kind"], name: string): CoverTarget {
    return this.#byName.getOrInsertComputed(name, () => ({
      kind,
      name,
      rule: null,
      outcome: null,
    }));
  }

  /** Names the fault that an action is or includes; null if there is none. */
  #faultText(action: Action): string | null {
    const rule = eventOf(this.#tables, action)?.name;
    const storeFault = storeFaultOf(this.#tables, action);
    if (action.fileCrash !== undefined) return `crash between the file calls of ${rule}`;
    if (action.leaving !== undefined) return `crash-mid-step of ${rule}`;
    if (storeFault !== undefined) return `${storeFaultName(storeFault)}, in ${rule}`;
    if (action.said === "lie") return `forgery of ${rule}`;
    return isFaultAction(action.kind) ? this.#actionText(action) : null;
  }

  /** Names an action by its kind and what it applies to, as in `drop of payments.Charge`. */
  #actionText(action: Action): string {
    const { kind, node, subject } = action;
    const { nodes, connections } = this.#tables.instance;
    if (kind === "disconnect")
      return `disconnect of ${connections[subject]!.ends.map((end) => nodes[end]!.role).join(" and ")}`;

    const role = nodes[node]?.role;
    if (kind === "drift") return `drift of ${role}, ${isSlowDrift(subject) ? "slow" : "fast"}`;
    const of = kind === "restart" ? role : (eventOf(this.#tables, action)?.name ?? role);
    return of === undefined ? kind : `${kind} of ${of}`;
  }
}
