/** The model's side of restarts: which state a stopped node keeps, and how it starts again. */
import { NONE } from "../../semantics/network/events.ts";
import { applyRule, type AnyRule } from "../../model/apply.ts";
import type { Input } from "../../model/inputs.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { restartsOf } from "../../model/restarts.ts";
import { insideSchema } from "../../model/inside-schema.ts";
import type { Sources } from "./sources.ts";

export const durableOf = ({ model }: Instance, role: string): readonly string[] =>
  model.vocabulary.roles[role]!.durable ?? [];

/**
 * Returns the `Restart` rule of a role. Null: a restart sends nothing and keeps the durable fields.
 */
const ruleOf = ({ model }: Instance, role: string): AnyRule | null =>
  (model.rules[role] as Readonly<Record<string, AnyRule>>)["Restart"] ?? null;

/**
 * Returns the ways in which a node may restart; none if there is neither a rule nor a budget for
 * it.
 */
export const restartsIn = (instance: Instance, { role, state, context, faults }: Node) => {
  const rule = ruleOf(instance, role);
  if (rule === null && faults.restart < 0) return [];
  const durable = durableOf(instance, role);
  const ids = instance.setting.everyone;
  return restartsOf(instance.model, context, {
    role,
    state,
    durable,
    rule: rule ?? undefined,
    ids,
  });
};

/** Computes restarts of the model, memoised by local state. */
export class Disks {
  readonly #sources: Sources;
  /** For each node, its restart if there is a rule for it, and the memo of its results. */
  readonly #restarts: readonly (Input | null)[];
  readonly #after: readonly Map<number, number>[];

  constructor(sources: Sources) {
    const { instance } = sources;
    this.#sources = sources;
    this.#restarts = instance.nodes.map((node) =>
      ruleOf(instance, node.role) === null ? null : (restartsIn(instance, node)[0] ?? null),
    );
    this.#after = instance.nodes.map(() => new Map());
  }

  /**
   * Returns a local state with the durable fields after a restart, or `NONE` if the rule declines
   * it.
   */
  kept(node: Node, local: number): number {
    const restart = this.#restarts[node.index]!;
    if (restart === null) return local;
    const known = this.#after[node.index]!.get(local);
    if (known !== undefined) return known;
    const after = this.#restarted(node, restart, local);
    this.#after[node.index]!.set(local, after);
    return after;
  }

  #restarted(node: Node, { rule, name, payload }: Input, local: number): number {
    const { steps } = this.#sources;
    const state = steps.state(node.index, local);
    const place = { rule: name };
    const outcome = applyRule(rule, state, payload, node.context, place);
    if (outcome === null) return NONE;
    return insideSchema("state", place, () => steps.internState(node.index, outcome.state));
  }
}
