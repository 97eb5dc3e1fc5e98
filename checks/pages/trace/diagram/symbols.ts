/** Chooses the symbol and the label that stand for a step in a sequence diagram. */
import {
  type FaultAction,
  FAULTS,
  faultStep,
  isFaultAction,
  isFaultOn,
} from "../../../results/faults.ts";
import { isWorldStep } from "../../../results/narrowing.ts";
import { storeFaultName } from "../../../results/store-faults.ts";
import type { Step } from "../../../results/trace.ts";
import { stepLabelOf } from "./label.ts";

export type FaultGlyph = "cross" | "bolt" | "triangle" | "question" | "bars" | "hands" | "plus";

export type StepSymbol = { readonly text: string } & (
  | { readonly shape: "none" | "dot" | "square" | "clock" }
  | { readonly shape: "fault"; readonly glyph: FaultGlyph }
  /** `joint` and `break` connect the step's nodes. `cut` and `heal` cross all lanes. */
  | { readonly shape: "joint" | "break" | "cut" | "heal" }
);

export const symbolOf = (step: Step): StepSymbol => {
  const symbol = actionSymbolOf(step);
  const text = [
    step.duration === undefined ? "" : `time +${step.duration}`,
    symbol.text,
    step.unsent === null ? "" : "crashes",
  ]
    .filter((part) => part !== "")
    .join(", ");
  const isCrash = step.unsent !== null && symbol.shape !== "joint";
  return isCrash ? { shape: "fault", glyph: "cross", text } : { ...symbol, text };
};

/** Whether a symbol is a horizontal line, so that nothing else can share its height. */
export const spansLanes = ({ shape }: StepSymbol): boolean =>
  ["joint", "break", "cut", "heal"].includes(shape);

const actionSymbolOf = (step: Step): StepSymbol => {
  const { action, outcome, storeFault } = step;
  const text = stepLabelOf(step) ?? "";
  if (step.notice) return { shape: "square", text };
  if (storeFault) return { shape: "fault", glyph: "bolt", text: storeFaultName(storeFault) };
  if (action === "deliver" && outcome !== undefined) return { shape: "square", text: outcome };
  if (isFaultAction(action)) return faultSymbolOf(action, step);

  switch (action) {
    case "deliver":
    case "turn":
      return { shape: "dot", text: "" };
    case "timer":
      return { shape: "clock", text };
    case "request":
      return { shape: "square", text };
    case "discard":
    case "elapse":
      return { shape: "none", text: "" };
    case "resume":
      return { shape: "fault", glyph: "triangle", text: "resume" };
    case "joint":
      return { shape: step.partners.length === 0 ? "square" : "joint", text };
    case "heal":
      return { shape: "heal", text: "heal" };
    case "stabilise":
      return { shape: "heal", text: "timely from here on" };
  }
};

const faultSymbolOf = (fault: FaultAction, step: Step): StepSymbol => {
  const { glyph, label } = faultStep(fault);
  const text = label?.(step.message?.tag ?? "") ?? FAULTS[fault].noun[0];
  if (isFaultOn(fault, "sides")) return { shape: "cut", text };
  if (isFaultOn(fault, "connection")) return { shape: "break", text };
  if (glyph === undefined) return { shape: "none", text: "" };

  // In a simulator trace, `fault` is only a rough category: `crash` includes a process exit, and
  // `suspect` means a pause or a wrong clock. So label the icon with the more exact `step.event`.
  const event = isWorldStep(step) && (fault === "crash" || fault === "suspect") ? step.event : null;
  return {
    shape: "fault",
    glyph: event === "pause" ? "bars" : glyph,
    text: (isFaultOn(fault, "clock") ? stepLabelOf(step) : event) ?? text,
  };
};
