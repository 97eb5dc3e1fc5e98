/** Puts a trace beside the abstract run that it maps to, as texts for terminals and pages. */
import { groupedBy } from "../../base/values.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { AbstractRun, AbstractStep, Step } from "../../results/trace.ts";
import { parametersText } from "../check/bounds-text.ts";
import type { RefinementView } from "../render/page-document.ts";
import { breakable, sanitize } from "../render/terminal.ts";
import { messageText } from "./message-text.ts";
import { changesText } from "./phrases.ts";
import { sentenceOf } from "./steps-text.ts";
import { rangesOf } from "./swimlane/lanes.ts";

/** Maximum printed length of the state of an abstract node. */
const MAX_STATE = 240;

/** Names a specification with its parameters: `consensus (values 2)`. */
export const specificationText = (of: Pick<AbstractRun, "model" | "parameters">): string => {
  const given = breakable(parametersText(of.parameters).join("; "));
  return given === "" ? of.model : `${of.model} (${given})`;
};

export const refinementView = (run: AbstractRun, steps: readonly Step[]): RefinementView => {
  const rows = run.steps.map((one, at) => {
    const before = run.steps[at - 1]?.state ?? null;
    const changes = changesOf(run, before, one.state);
    const isLast = at === run.steps.length - 1;
    const isUnmatched = isLast || (at > 0 && one.action === null && changes.length > 0);
    const idle = at === 0 ? "" : "stutters";
    const unmatched = at === 0 ? "no such initial state" : "no such step";
    const step = steps[one.step - 1];
    return {
      step: one.step,
      concrete: step === undefined ? "initially" : breakable(sentenceOf(step)),
      action: isUnmatched ? unmatched : (actionText(one) ?? idle),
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
      ...run.instead.map((one) =>
        [actionText(one) ?? [], changesOf(run, before, one.state).join("; ")].flat().join(": "),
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

/** Describes an action: `replica1 with log takes Commit {entries: [1]}`. */
const actionText = ({ action }: AbstractStep): string | null => {
  if (action === null) return null;
  const [node, ...partners] = action.nodes;
  const others = partners.length === 0 ? "" : ` with ${partners.join(", ")}`;
  return `${node} takes ${messageText(action)}${others}`;
};

/** Describes how the nodes differ from the state before; without one, their whole states. */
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
    return text === null ? [] : [{ node, text: breakable(text) }];
  });
  return [...groupedBy(texts, ({ text }) => text)].map(
    ([text, all]) => `${rangesOf(all.map(({ node }) => node))} ${text}`,
  );
};
