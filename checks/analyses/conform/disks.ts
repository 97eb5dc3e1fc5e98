/**
 * Restart semantics of the model: which fields of a crashed node are durable, and its state after
 * recovery.
 */
import { type AnyRule, applyRule, insideSchema } from "../../model/apply.ts";
import { restartsOf } from "../../model/faults/restarts.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { Input } from "../../model/instance/inputs.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { ModelMemos } from "./sources.ts";

export const durableOf = ({ model }: Instance, role: string): readonly string[] =>
  model.vocabulary.roles[role]!.durable ?? [];

/**
 * Returns a role's `Restart` rule, or null for the default: keep the durable fields and send
 * nothing.
 */
const ruleOf = ({ model }: Instance, role: string): AnyRule | null =>
  (model.rules[role] as Readonly<Record<string, AnyRule>>)["Restart"] ?? null;

/**
 * Returns a node's possible restarts; empty if it has neither a `Restart` rule nor a restart
 * budget.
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

/** Computes the model's state after a restart, memoised by local state. */
export class Disks {
  readonly #sources: ModelMemos;
  /** Per node, the model's `Restart` handler (null if it has none), and a memo of its results. */
  readonly #restarts: readonly (Input | null)[];
  readonly #after: readonly Map<number, number>[];

  constructor(sources: ModelMemos) {
    const { instance } = sources;
    this.#sources = sources;
    this.#restarts = instance.nodes.map((node) =>
      ruleOf(instance, node.role) === null ? null : (restartsIn(instance, node)[0] ?? null),
    );
    this.#after = instance.nodes.map(() => new Map());
  }

  /**
   * Returns a local state whose durable fields are those after a restart, or `NONE` if the
   * `Restart` rule is disabled.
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
