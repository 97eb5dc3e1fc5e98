/**
 * Supplies the rule calls for the warning that a rule builds a message or outcome, but never
 * returns it. Watching for that mistake would slow the search down, so `discarded.ts` repeats some
 * calls afterwards. This file rebuilds those calls from the inputs that the search has memoised.
 *
 * Calls in which the rule is *not enabled* (it returns null) are included, since a rule with a
 * forgotten `return` may fall through to `return null`.
 */
import { alternativesOf } from "../../../../models/language/one-of.ts";
import type { Outcome } from "../../../../models/language/protocol.ts";
import type { CallBranch } from "../../../engine/lemmas/graphs/rule-branches.ts";
import { EvenSample } from "../../../engine/memos/sample.ts";
import type { FoundStates } from "../../../engine/search/found.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { uncheckedOf } from "../../../model/apply.ts";
import { jointOutcomesOf } from "../../../model/joint-rule.ts";
import { NONE } from "../../../semantics/network/events.ts";

export interface RuleCall {
  /** The rule's name, such as `server.Vote`, `initial.server` or `joint.Transfer`. */
  readonly rule: string;
  /** Decodes the rule's state and event; absent for `initial` and for joint steps. */
  readonly inputOf?: () => RuleInput;
  /** Calls the rule again, by default with the same input. Returns no outcome if it is not enabled. */
  readonly run: (input?: RuleInput) => readonly Outcome<object>[];
}

type RuleInput = readonly [state: object, event: object];

/**
 * After a search, some calls of each rule are run again and inspected. The calls are grouped by
 * their effect, such as the number of messages sent, and the calls in which the rule is not enabled
 * form one more group. At most this many calls are taken from each group.
 */
const SAMPLE_SIZE = 64;
/**
 * Limits the work of collecting rule calls to inspect. At most this many (local state, event) pairs
 * are scanned for each node, and this many (global state, joint step) pairs in total.
 */
const MAX_INPUTS = 20_000;

const callOf = ({ instance, steps }: Tables, index: number, local: number, event: number) => {
  const node = instance.nodes[index]!;
  const { name, rule } = steps.handler(node, event);
  const inputOf = (): RuleInput => [steps.state(index, local), steps.value(node, event)];
  const run = (input = inputOf()): readonly Outcome<object>[] => {
    const result = uncheckedOf(rule)(...input, node.context);
    return alternativesOf(result).map(({ outcome }) => outcome);
  };
  return { rule: name, inputOf, run };
};

const callOfStep = (tables: Tables, step: number): RuleCall => {
  const { steps } = tables;
  return callOf(tables, steps.node(step), steps.before(step), steps.event(step));
};

/** Takes at most `SAMPLE_SIZE` items, at equal distances. */
const spreadOver = <T>(items: readonly T[]): readonly T[] => {
  const stride = Math.ceil(items.length / SAMPLE_SIZE);
  return items.filter((_, at) => at % stride === 0);
};

/**
 * Returns all calls of `initial`, and a sample of each rule's calls. A rule's calls are grouped by
 * how many messages they send and whether they change the state. Each group is sampled separately,
 * so that rare branches are included.
 */
export const sampledCalls = (tables: Tables): readonly RuleCall[] => {
  const { instance, steps } = tables;
  const initial = instance.nodes.map(({ role, context }) => ({
    rule: `initial.${role}`,
    run: () => instance.model.initial[role]!(context),
  }));

  const branches = new Map<number, EvenSample<number>>();
  for (let step = 0; step < steps.size; step++) {
    const changes = steps.after(step) === steps.before(step) ? 0 : 1;
    const branch = 16 * steps.rule(step) + 2 * Math.min(steps.sends(step).length, 7) + changes;
    const sample = branches.getOrInsertComputed(branch, () => new EvenSample());
    if (sample.advance()) sample.keep(step);
  }
  const enabled = [...branches.values()].flatMap(({ kept }) => spreadOver(kept));

  return [...initial, ...enabled.map((step) => callOfStep(tables, step)), ...rejectedCalls(tables)];
};

/** Returns, for each rule, a sample of the calls in which the rule is not enabled. */
const rejectedCalls = (tables: Tables): readonly RuleCall[] => {
  const { instance, steps } = tables;
  const byRule = new Map<string, (readonly [node: number, local: number, event: number])[]>();
  for (const node of instance.nodes) {
    let left = MAX_INPUTS;
    for (const [local, event] of steps.inputs(node.index)) {
      if (left-- === 0) break;
      if (steps.cachedStep(node.index, local, event) !== NONE) continue;
      const { name } = steps.handler(node, event);
      byRule.getOrInsertComputed(name, () => []).push([node.index, local, event]);
    }
  }
  return [...byRule.values()].flatMap(spreadOver).map((input) => callOf(tables, ...input));
};

/**
 * Yields the calls of the named rule, as memoised during the search, that sent a message of every
 * type in `tags`.
 */
export function* callsSending(
  tables: Tables,
  rule: string,
  tags: readonly string[],
): Generator<RuleCall> {
  const { steps, envelopes } = tables;
  const id = steps.coverage.rules.findIndex((counted) => counted.rule === rule);
  for (let step = 0; step < steps.size; step++) {
    if (steps.rule(step) !== id) continue;
    const sent = new Set(steps.sends(step).map((envelope) => envelopes.type(envelope).tag));
    if (tags.every((tag) => sent.has(tag))) yield callOfStep(tables, step);
  }
}

/** Lists the calls in which a rule sends a message of every type in `tags`. */
export type CallFinder = (rule: string, tags: readonly string[]) => Iterable<RuleCall>;

/** Like `sampledCalls` and `callsSending`, but for the rule calls that have built the local graphs. */
export const callsOfBranches = (
  tables: Tables,
  branches: readonly CallBranch[],
): { readonly sample: readonly RuleCall[]; readonly sending: CallFinder } => ({
  sample: branches
    .flatMap(({ calls }) => spreadOver(calls))
    .map((input) => callOf(tables, ...input)),
  *sending(rule, tags) {
    for (const branch of branches)
      if (
        branch.rule === rule &&
        branch.isEnabled &&
        tags.every((tag) => branch.tags.includes(tag))
      )
        for (const input of branch.calls) yield callOf(tables, ...input);
  },
});

/**
 * Returns repeatable calls of the model's joint steps, the rules that change several nodes at once.
 * There is one call for each combination of those nodes' states that the search has found. The list
 * is empty if the number of found states times the number of joint steps exceeds `MAX_INPUTS`.
 */
export const jointCalls = (tables: Tables, found: FoundStates): readonly RuleCall[] => {
  const { instance, steps, joint } = tables;
  if (instance.joint.length === 0 || found.size * instance.joint.length > MAX_INPUTS) return [];

  const calls = new Map<string, RuleCall>();
  for (let row = 0; row < found.size; row++) {
    if (found.isOutside(row)) continue;
    const columns = found.columns(row);
    for (const [number, step] of instance.joint.entries()) {
      const locals = step.nodes.map((node) => joint.localOf(node, columns[node]!));
      if (locals.includes(-1)) continue;
      const statesOf = () => step.nodes.map((node, at) => steps.state(node, locals[at]!));
      const run = () => jointOutcomesOf(instance, step, statesOf()) ?? [];
      calls.set(`${number} ${locals.join()}`, { rule: step.name, run });
    }
  }
  return [...calls.values()];
};
