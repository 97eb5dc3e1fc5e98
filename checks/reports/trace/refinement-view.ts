/** Puts a trace beside the abstract run that it maps to, for terminals and pages. */
import { groupedBy } from "../../base/collections.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { AbstractRun, AbstractStep, Counterexample, Step } from "../../results/trace.ts";
import { parametersText } from "../check/bounds-text.ts";
import type { RefinementView } from "../render/page-document.ts";
import {
  aligned,
  breakable,
  folded,
  indented,
  paint,
  sanitize,
  transpose,
} from "../render/terminal.ts";
import { messageText } from "./message-text.ts";
import { changesText } from "./phrases.ts";
import { sentenceOf } from "./steps-text.ts";
import { nodeRanges } from "./swimlane/lanes.ts";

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
    ([text, all]) => `${nodeRanges(all.map(({ node }) => node))} ${text}`,
  );
};

// Renders a violated refinement for a terminal: both runs side by side, and the alternatives.

/** The most rows that are shown; the earliest steps of a longer trace are left out. */
const MAX_ROWS = 60;
/** The width of the indent, of the column of step numbers, and of the gaps. */
const MARGIN = 10;

/** Returns no lines unless the trace violates a refinement. */
export const refinementText = (
  { why, steps }: Pick<Counterexample, "why" | "steps">,
  width: number,
): readonly string[] => {
  if (why?.refinement === undefined) return [];
  const view = refinementView(why.refinement, steps);
  const rows = view.rows.slice(-MAX_ROWS);
  const longest = Math.max(...rows.map(({ concrete }) => concrete.length));
  const left = Math.min(Math.max(longest, 12), Math.floor((width - MARGIN) / 2));
  const omitted = view.rows.length - rows.length;
  const lines = aligned([
    ["step", "this model", "the specification"].map((head) => paint("faint", head)),
    ...(omitted > 0 ? [["…", `${omitted} more`, ""]] : []),
    ...rows.flatMap((row) => linesOf(row, left, width - MARGIN - left)),
  ]);
  return [
    "",
    ...folded(`side by side with ${view.specification}:`, 4, width),
    ...lines.map((line) => `  ${line}`),
    "",
    view.heading,
    ...view.instead.flatMap((text) => indented(text, 4, width)),
  ];
};

const linesOf = (
  { step, concrete, action, changes, isUnmatched }: RefinementView["rows"][number],
  leftWidth: number,
  rightWidth: number,
): readonly (readonly string[])[] => {
  const left = folded(concrete, 2, leftWidth);
  const indent = action === "" ? "" : "  ";
  const named = action === "" ? [] : folded(action, 4, rightWidth);
  const right = [
    ...named.map((line) => (isUnmatched ? paint("bad", line) : line)),
    ...changes.flatMap((text) => folded(text, 2, rightWidth - 2).map((line) => indent + line)),
  ];
  return transpose([step > 0 ? [`${step}`] : [], left, right]);
};
