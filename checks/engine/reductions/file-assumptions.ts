/** What a pass assumes of files. Each text completes the phrase "assuming that". */
import { attempt, InvalidModel } from "../../base/errors.ts";
import { outcomesOf } from "../../model/apply.ts";
import { callsTo, haveSameFiles, isInterruptible } from "../../model/faults/file-crashes.ts";
import type { Instance } from "../../model/instance.ts";
import { applyJointRule } from "../../model/joint-rule.ts";
import type { Tables } from "../states/tables.ts";

/** The changes that some file systems make in parts (Pillai et al., OSDI 2014). */
const SPLIT = ["rename", "unlink", "truncate"];

const atomicText = (calls: readonly string[]): string =>
  `${calls.join(" and ")} ${calls.length === 1 ? "is" : "are"} atomic in a power loss`;

const wholeText = (rule: string): string => `no crash falls between the file changes of ${rule}`;

/** For random runs, which do not keep what their rules did. */
export const assumptionsOfAnyFiles = ({ nodes }: Instance): readonly string[] =>
  nodes.some(({ interruptedBy }) => interruptedBy.includes("powerLoss"))
    ? ["each change to a file's name or size is atomic in a power loss"]
    : [];

export const assumptionsOfFiles = (tables: Tables): readonly string[] => {
  const { instance, steps, history } = tables;
  if (!instance.nodes.some(isInterruptible)) return [];
  const changes = new Set<string>();
  const whole = new Set([...initialRules(instance), ...jointRules(tables)]);
  const unrecorded = new Set<string>();
  for (let step = 0; step < steps.size; step++) {
    const node = instance.nodes[steps.node(step)]!;
    const use = attempt(() => steps.fileUse(step));
    // The search would have reported the error, had a crash been possible in this step.
    if (use instanceof InvalidModel) continue;
    const { name } = steps.handler(node, steps.event(step));
    if (node.interruptedBy.includes("powerLoss"))
      for (const one of use.changes) changes.add(one === "shorten" ? "truncate" : one);
    if (use.isOpaque) whole.add(name);
    if (use.crashes.length > 0 && history.records(step)) unrecorded.add(name);
  }
  const split = SPLIT.filter((one) => changes.has(one));
  return [
    ...(split.length === 0 ? [] : [atomicText(split)]),
    ...[...whole].toSorted().map(wholeText),
    ...[...unrecorded]
      .toSorted()
      .map((rule) => `the history records nothing of ${rule} if a crash interrupts it`),
  ];
};

const initialRules = ({ model, nodes }: Instance): readonly string[] =>
  nodes
    .filter(isInterruptible)
    .filter(({ role, context }) =>
      outcomesOf(model, role, context).some(({ state }) => callsTo(state).length > 0),
    )
    .map(({ role }) => `initial.${role}`);

const jointRules = ({ instance, steps, joint }: Tables): ReadonlySet<string> => {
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
