/**
 * Explains a violated refinement, for the terminal and for HTML. Each step of the model's trace is
 * paired with the step of the specification that it maps to, up to the step that has no match.
 */
import { sanitize } from "../../base/text.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { AbstractRun, AbstractStep, Step } from "../../results/trace.ts";
import { parametersText } from "../check/bounds-text.ts";
import { nodeRanges } from "../render/node-ranges.ts";
import { withPlainSpaces } from "../render/terminal.ts";
import { messageText } from "./message-text.ts";
import type { RefinementView } from "./page-data.ts";
import { changesText } from "./phrases.ts";
import { sentenceOf } from "./steps-text.ts";

/**
 * The maximum printed length of one node's state in the specification, which is the model that the
 * checked model must refine.
 */
const MAX_STATE = 240;

/** Names a specification with its parameters: `consensus (values 2)`. */
export const specificationText = (
  specification: Pick<AbstractRun, "model" | "parameters">,
): string => {
  const given = withPlainSpaces(parametersText(specification.parameters).join("; "));
  return given === "" ? specification.model : `${specification.model} (${given})`;
};

export const refinementView = (run: AbstractRun, steps: readonly Step[]): RefinementView => {
  const rows = run.steps.map((abstractStep, index) => {
    const before = run.steps[index - 1]?.state ?? null;
    const changes = changesOf(run, before, abstractStep.state);
    const isLast = index === run.steps.length - 1;
    const isUnmatched = isLast || (index > 0 && abstractStep.action === null && changes.length > 0);
    const idle = index === 0 ? "" : "stutters";
    const unmatched = index === 0 ? "no such initial state" : "no such step";
    const step = steps[abstractStep.step - 1];
    return {
      step: abstractStep.step,
      concrete: step === undefined ? "initially" : withPlainSpaces(sentenceOf(step)),
      action: isUnmatched ? unmatched : (actionText(abstractStep) ?? idle),
      changes: isLast && run.outside !== null ? [`outside its schema: ${run.outside}`] : changes,
      isUnmatched,
    };
  });

  const before = run.steps.at(-2)?.state ?? null;
  return {
    specification: specificationText(run),
    rows,
    heading: headingOf(run),
    instead: [
      ...run.instead.map((abstractStep) =>
        [actionText(abstractStep) ?? [], changesOf(run, before, abstractStep.state).join("; ")]
          .flat()
          .join(": "),
      ),
      ...(run.unlisted > 0 ? [`… ${run.unlisted} more`] : []),
    ],
  };
};

const headingOf = ({ model, steps, instead }: AbstractRun): string => {
  if (steps.length === 1) return `${model} can start with:`;
  const where = `at step ${steps.at(-1)!.step}, ${model}`;
  return instead.length === 0 ? `${where} can only stutter` : `${where} can stutter, or take:`;
};

/** Describes an action of the specification: `replica1 takes Commit {entries: [1]} with log`. */
const actionText = ({ action }: AbstractStep): string | null => {
  if (action === null) return null;
  const [node, ...partners] = action.nodes;
  const others = partners.length === 0 ? "" : ` with ${partners.join(", ")}`;
  return `${node} takes ${messageText(action)}${others}`;
};

/**
 * Describes how a step changes the specification's nodes, grouping nodes with equal changes. If
 * `before` is null, describes their whole states.
 */
const changesOf = (
  { arrays }: AbstractRun,
  before: AbstractStep["state"],
  after: AbstractStep["state"],
): readonly string[] => {
  const texts = Object.entries(after ?? {}).flatMap(([id, state]) => {
    const node = sanitize(id);
    const text =
      before === null
        ? printShort(state, MAX_STATE)
        : changesText(before[id] ?? null, state, arrays[node]);
    return text === null ? [] : [{ node, text: withPlainSpaces(text) }];
  });
  return [...Map.groupBy(texts, ({ text }) => text)].map(
    ([text, group]) => `${nodeRanges(group.map(({ node }) => node))} ${text}`,
  );
};
