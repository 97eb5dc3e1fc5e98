/**
 * Lists what a pass assumes about crashes during file operations. The checker crashes a node
 * between the file calls of a rule, but treats each rename, unlink and truncate, and some whole
 * steps, as atomic. Each text completes the phrase "assuming that".
 */
import { attempt, InvalidModel } from "../../base/errors.ts";
import { initialOutcomesOfNode } from "../../model/apply.ts";
import { callsTo, haveSameFiles, isInterruptible } from "../../model/faults/file-crashes.ts";
import type { Instance } from "../../model/instance.ts";
import { applyJointRule } from "../../model/joint-rule.ts";
import { type Assumption, assume } from "../../results/assumptions.ts";
import type { Tables } from "../states/tables.ts";

/** The operations that some file systems do not persist atomically (Pillai et al., OSDI 2014). */
const NON_ATOMIC_CHANGES = ["rename", "unlink", "truncate"];

/** Lists what a pass assumes about crashes during the file operations that the search has run. */
export const assumptionsOfFiles = (tables: Tables): readonly Assumption[] => {
  const { instance, steps, history } = tables;
  if (!instance.nodes.some(isInterruptible)) return [];

  const changes = new Set<string>();
  const opaqueRules = new Set([
    ...initialRulesChangingFiles(instance),
    ...jointRulesChangingFiles(tables),
  ]);
  const recordedRules = new Set<string>();

  for (let step = 0; step < steps.size; step++) {
    const node = instance.nodes[steps.node(step)]!;
    const use = attempt(() => steps.fileUse(step));
    // Listing the crash points between this step's file calls has thrown. If a crash could
    // interrupt the step, the search would have failed with the same error. The search has passed,
    // so the step is safe to skip.
    if (use instanceof InvalidModel) continue;

    const { name } = steps.handler(node, steps.event(step));
    if (node.interruptedBy.includes("powerLoss"))
      for (const change of use.changes) changes.add(change === "shorten" ? "truncate" : change);
    if (use.isOpaque) opaqueRules.add(name);
    if (use.crashes.length > 0 && history.hasRecorder(step)) recordedRules.add(name);
  }

  const nonAtomic = NON_ATOMIC_CHANGES.filter((change) => changes.has(change));
  return [
    ...(nonAtomic.length === 0 ? [] : [assume("atomic-file-changes", ...nonAtomic)]),
    ...[...opaqueRules].toSorted().map((rule) => assume("uninterrupted-rule", rule)),
    ...[...recordedRules].toSorted().map((rule) => assume("unrecorded-interruption", rule)),
  ];
};

/**
 * Names the `initial` functions that make file calls. The checker never crashes a node within them.
 */
const initialRulesChangingFiles = ({ model, nodes }: Instance): readonly string[] =>
  nodes
    .filter(isInterruptible)
    .filter(({ role, context }) =>
      initialOutcomesOfNode(model, role, context).some(({ state }) => callsTo(state).length > 0),
    )
    .map(({ role }) => `initial.${role}`);

/**
 * Names the joint steps (atomic steps of several nodes) that change the files of a node that may
 * crash. The checker never crashes a node within such a step.
 */
const jointRulesChangingFiles = ({ instance, steps, joint }: Tables): ReadonlySet<string> => {
  const names = new Set<string>();
  for (const { step, before } of joint.withFiles) {
    if (names.has(step.name)) continue;
    const states = step.nodes.map((node, at) => steps.state(node, before[at]!));
    const changesFiles = applyJointRule(instance, step, states)!.some(
      ({ state }, at) =>
        isInterruptible(instance.nodes[step.nodes[at]!]!) &&
        (callsTo(state).length > 0 || !haveSameFiles(state, states[at]!)),
    );
    if (changesFiles) names.add(step.name);
  }
  return names;
};
