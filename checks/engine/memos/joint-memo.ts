/**
 * Memoises joint steps, in which one rule changes several nodes atomically: (step, local states) ->
 * (next states, sends). The effect depends on all participants, so no single node's transition list
 * can hold it, and it is looked up here for each global state.
 */
import { areEqual } from "../../base/collections.ts";
import { notDeterministic } from "../../base/errors.ts";
import type { MemoEntry, Journalled } from "../../base/journal.ts";
import { ProjectionMap } from "../../base/memory/projection-map.ts";
import { withSchemaErrors } from "../../model/apply.ts";
import { isInterruptible } from "../../model/faults/file-crashes.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { applyJointRule } from "../../model/joint-rule.ts";
import { envelopesOf } from "../../model/sends.ts";
import type { CellTable } from "./cells.ts";
import { JointGuards } from "./joint-guards.ts";
import type { ObsoleteMessages } from "./obsolete.ts";
import { EvenSample } from "./sample.ts";
import type { StepSources } from "./steps.ts";
import { charge, RULE_COST } from "./work-meter.ts";

/** The effect of a multi-node atomic step: the nodes' states before and after, and their sends. */
export interface JointEffect {
  /** A unique id, used as a memo key. */
  readonly id: number;
  readonly step: JointStep;
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly sends: readonly number[];
}

/** The memo of multi-node steps is cleared above this number of entries, to bound its memory. */
const MAX_ENTRIES = 2 ** 22;

export interface JointSources extends StepSources {
  /** The intern table of (state, inbox) cells for each node. */
  readonly cells: readonly CellTable[];
  readonly obsolete: ObsoleteMessages;
}

interface JointCall {
  readonly step: JointStep;
  readonly locals: readonly number[];
  readonly result: JointEffect | null;
}

export class JointMemo implements Journalled {
  /**
   * Receives each new memo entry, so that a checkpoint can save it. An entry is a list of numbers:
   * the index of the multi-node step, then its nodes' state ids. If the step is enabled, the id of
   * its effect, the nodes' next states and the sent messages follow.
   */
  onEntry: Journalled["onEntry"] = null;
  readonly #sources: JointSources;
  readonly guards: JointGuards;
  /**
   * The messages sent by multi-node steps that change no local state. If the search drops such a
   * message as `obsolete`, its step seems to do nothing, which the verdict may have to mention.
   */
  readonly bareSends = new Set<number>();
  /**
   * The effects of the multi-node steps in which a participant has files and may crash. Crashes
   * within such steps are not explored, so the verdict may have to name that as an assumption.
   */
  readonly withFiles: JointEffect[] = [];
  /**
   * Called whenever the result of a multi-node rule is added to the memo. `locals` has the state
   * ids of the participating nodes, and `effect` is null if the rule is disabled in these states.
   */
  onInput:
    | ((jointIndex: number, locals: readonly number[], effect: JointEffect | null) => void)
    | null = null;
  /**
   * One memo per number of participants: (step, local states) -> index into `#effects`, or 0 if the
   * step is disabled.
   */
  #memos: ProjectionMap[] = [];
  #size = 0;
  /**
   * All memoised calls of multi-node rules, if the model has time. They are rerun after the search,
   * to verify that the verdict also holds for dense time.
   */
  readonly timedRuns: JointCall[] = [];
  #effects: (JointEffect | null)[] = [null];
  #nextEffectId = 0;
  readonly #sample = new EvenSample<JointCall>();

  constructor(sources: JointSources) {
    this.#sources = sources;
    this.guards = new JointGuards(sources.instance, sources.steps);
  }

  /**
   * Returns a node's local state id, as input to multi-node steps; -1 if it is down or a traitor.
   */
  localOf(node: number, cell: number): number {
    const table = this.#sources.cells[node]!;
    return table.isUp(cell) && table.isLoyal(cell) ? table.local(cell) : -1;
  }

  /**
   * Returns the effect of a multi-node atomic step in a global state; null if it is not enabled.
   * @param jointIndex the index of the step in `instance.joint`.
   * @param locals the result of `localOf` for each node.
   */
  take(jointIndex: number, locals: Int32Array): JointEffect | null {
    const step = this.#sources.instance.joint[jointIndex]!;
    const { nodes } = step;
    for (const node of nodes) if (locals[node]! < 0) return null;
    if (this.guards.cannotInitiate(jointIndex, locals[step.node]!)) return null;

    const known = this.#memos[nodes.length]?.get(jointIndex, nodes, locals) ?? -1;
    if (known >= 0) return this.#effects[known]!;

    const states = nodes.map((node) => locals[node]!);
    const result = this.#derive(step, states);
    this.#memoise(jointIndex, locals, { step, locals: states, result });
    this.onInput?.(jointIndex, states, result);
    return result;
  }

  restore([jointIndex, ...rest]: MemoEntry): void {
    const step = this.#sources.instance.joint[jointIndex!]!;
    const before = rest.splice(0, step.nodes.length);
    const [id, ...after] = rest.splice(0, 1 + step.nodes.length);
    const result = id === undefined ? null : { id, step, before, after, sends: rest };

    const locals = new Int32Array(this.#sources.cells.length);
    for (const [at, node] of step.nodes.entries()) locals[node] = before[at]!;
    this.#nextEffectId = Math.max(this.#nextEffectId, (id ?? -1) + 1);
    this.#memoise(jointIndex!, locals, { step, locals: before, result });
  }

  /**
   * Adds the result of a multi-node rule to the memo.
   * @param allLocals the local state ids indexed by node, not by participant.
   */
  #memoise(jointIndex: number, allLocals: Int32Array, run: JointCall): void {
    const { step, locals, result } = run;
    const { nodes } = step;
    if (result !== null && areEqual(result.after, locals))
      for (const sent of result.sends) this.bareSends.add(sent);
    if (result !== null && nodes.some((at) => isInterruptible(this.#sources.instance.nodes[at]!)))
      this.withFiles.push(result);
    if (this.#sample.advance()) this.#sample.keep(run);
    if (this.#sources.instance.time !== null) this.timedRuns.push(run);

    const map = (this.#memos[nodes.length] ??= new ProjectionMap(nodes.length));
    map.add(jointIndex, nodes, allLocals, result === null ? 0 : this.#effects.push(result) - 1);
    if (++this.#size > MAX_ENTRIES) {
      this.#memos = [];
      this.#effects = [null];
      this.#size = 0;
    }

    if (result === null) this.onEntry?.([jointIndex, ...locals]);
    else this.onEntry?.([jointIndex, ...locals, result.id, ...result.after, ...result.sends]);
  }

  /** Reruns a sample of the memoised calls, to detect nondeterminism. @throws InvalidModel */
  rerunSample(): void {
    for (const { step, locals, result } of this.#sample.kept.toReversed())
      expectSame(step, result, this.#run(step, locals));
  }

  #derive(step: JointStep, locals: readonly number[]): JointEffect | null {
    const { steps, obsolete } = this.#sources;
    charge(RULE_COST);
    const result = this.#run(step, locals);
    if (steps.repeats.decideRepeat(step.rule)) expectSame(step, result, this.#run(step, locals));
    result?.after.forEach((after, at) =>
      obsolete.recordChange(step.nodes[at]!, { before: locals[at]!, after, rule: step.name }),
    );
    return result;
  }

  #run(step: JointStep, before: readonly number[]): JointEffect | null {
    const { instance, envelopes, steps } = this.#sources;
    const { nodes, name } = step;
    const states = nodes.map((node, at) => steps.state(node, before[at]!));
    const outcomes = applyJointRule(instance, step, states);
    if (outcomes === null) return null;

    const place = { rule: name };
    const after = nodes.map((node, at) => {
      const { state } = outcomes[at]!;
      if (state === steps.state(node, before[at]!)) return before[at]!;
      return withSchemaErrors("state", place, () => steps.internState(node, state));
    });
    const sends = nodes.flatMap((node, at) =>
      envelopesOf(instance, envelopes.intern, node, outcomes[at]!, place),
    );
    return { id: this.#nextEffectId++, step, before, after, sends };
  }
}

/** @throws InvalidModel if two calls of a multi-node rule on equal input have different effects. */
const expectSame = (
  { name }: JointStep,
  first: JointEffect | null,
  second: JointEffect | null,
): void => {
  const isSame =
    first === null || second === null
      ? first === second
      : areEqual(first.after, second.after) && areEqual(first.sends, second.sends);
  if (!isSame) throw notDeterministic({ rule: name }, "runs");
};
