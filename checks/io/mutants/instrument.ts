/**
 * Rewrites a module so that one compilation serves all its mutants. Each expression that has a slip
 * becomes a call of the function that `SWITCH_MODULE` exports, on the same line:
 *
 *     if (held) return null;
 *     if (__site(7, CORRECT_FUNCTION, MUTATED_FUNCTION, held)) return null;
 */
import type { BabelNode } from "../../base/host/syntax.ts";
import { type Slip, STATE_ARGUMENT } from "./slips.ts";

export const SWITCH_MODULE = "strategos:mutation";

type Evaluation = (left: unknown, right: unknown) => unknown;

/**
 * Gives the value of a rewritten expression: it calls `mutated` if the slip `index` is on, else `correct`.
 * @param left the original expression's value, or the first of its two operands.
 */
export type SiteSwitch = (
  index: number,
  correct: Evaluation,
  mutated: Evaluation,
  left: unknown,
  right?: unknown,
) => unknown;

/** Text to put before and after a node. */
type Wrapping = readonly [node: BabelNode, before: string, after: string];

/** @param firstIndex the index of the first slip among those of all the model's files. */
export const instrumented = (text: string, slips: readonly Slip[], firstIndex: number): string => {
  const callOf = ({ correct = "(value) => value", mutated }: Slip, at: number): string =>
    `__site(${firstIndex + at}, (${correct}), (${mutated}), `;
  return `import { site as __site } from "${SWITCH_MODULE}"; ${rewritten(text, slips, callOf)}`;
};

/** Returns the text of one mutant, which has the module's lines and needs no switch. */
export const textWithSlip = (text: string, slip: Slip): string => {
  const { node, written, isShorthand } = slip;
  if (written === undefined) return rewritten(text, [slip], ({ mutated }) => `(${mutated})(`);

  const lineCountOf = (code: string): number => code.split("\n").length;
  const lost = lineCountOf(text.slice(node.start, node.end)) - lineCountOf(written);
  const key = isShorthand === true ? `${node.name}: ` : "";
  return text.slice(0, node.start) + key + written + "\n".repeat(lost) + text.slice(node.end);
};

/** @param callOf opens the call that gets a slip's expression, or its operands, as last arguments. */
const rewritten = (
  text: string,
  slips: readonly Slip[],
  callOf: (slip: Slip, at: number) => string,
): string => {
  const arrows = new Set(slips.flatMap(({ needsStateOf }) => needsStateOf ?? []));
  const wrappings = [
    ...Array.from(arrows, withNamedState),
    ...slips.map((slip, at) => withinCall(slip, callOf(slip, at))),
  ];

  // An enclosing node must be wrapped around its parts. The sort is stable, so the wrappings of one
  // node nest in the order of their slips.
  const outerFirst = wrappings.toSorted(([a], [b]) => a.start - b.start || b.end - a.end);
  // Each character has a slot, so that an edit moves no other.
  const slots = [...text.replace(/^#!/, "//").split(""), ""];
  for (const { node } of slips.filter(({ takesOperands }) => takesOperands)) {
    const at = text.indexOf(node.operator, node.left.end);
    slots.fill("", at, at + node.operator.length)[at] = ",";
  }
  for (const [{ start, end }, before, after] of outerFirst.toReversed()) {
    slots[start] = before + slots[start]!;
    slots[end - 1] += after;
  }
  return slots.join("");
};

const withNamedState = (arrow: BabelNode): Wrapping => [
  arrow,
  `(${STATE_ARGUMENT}, ...__rest) => (`,
  `)(${STATE_ARGUMENT}, ...__rest)`,
];

const withinCall = ({ node, isShorthand }: Slip, opening: string): Wrapping => [
  node,
  isShorthand === true ? `${node.name}: ${opening}` : ` ${opening}`,
  ")",
];
