/**
 * Builds what the playground displays: the run that the user's moves have produced so far, and the
 * result of searching from its last state for a violation or a witness.
 */
import type { Game, GamePosition } from "../../analyses/play/game.ts";
import type { PlayMove } from "../../analyses/play/moves.ts";
import type { Outlook } from "../../analyses/play/outlook.ts";
import { counted, listed, sanitize } from "../../base/text.ts";
import { print } from "../../model/schema/print.ts";
import { boundsOf, parametersText } from "../check/bounds-text.ts";
import { assumingText, type Caveats } from "../check/caveats.ts";
import { instanceTitle } from "../check/titles.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { withPlainSpaces } from "../render/terminal.ts";
import { sendTexts } from "../trace/phrases.ts";
import { traceView } from "../trace/trace-view.ts";
import type { MoveView, OutlookView, PositionView } from "./document.ts";

export const positionView = (
  { instance, goals, seeks, notChecked }: Game,
  { moves, run, end, isFinal, refusal }: GamePosition,
): PositionView => {
  const { model, parameters, scenarioName: scenario, bug } = instance;
  const view = traceView(end?.trace ?? run.trace, instance, {
    title: "run",
    end: end === null ? "" : `${seeks ? "meets" : "violates"} ${end.property.name}`,
    isBad: end !== null && !seeks,
    commands: [],
  });
  const bounds = [...parametersText(parameters), ...boundsOf(model, { scenario, parameters })];
  const inputText = (value: unknown): string => (typeof value === "string" ? value : print(value));

  return {
    title: sanitize(instanceTitle(instance)),
    scenario,
    parameters: Object.fromEntries(
      Object.entries(parameters).map(([name, value]) => [name, inputText(value)]),
    ),
    bounds: bounds.map(sanitize),
    goals: goals.map(({ name }) => sanitize(name)),
    seeks,
    notChecked: notChecked.map(sanitize),
    hasScenes: model.scenes !== undefined && instance.inRounds && bug === null,
    played: moves,
    refusal: refusal && sanitize(refusal),
    view: { ...view, heading: "run" },
    lastSends: sendTexts(view.trace.steps.at(-1)?.sends ?? []).map(withPlainSpaces),
    isOver: end !== null,
    moves: isFinal ? [] : run.moves.map(moveView).toSorted(repeatsLast),
  };
};

const repeatsLast = (a: PlayMove, b: PlayMove): number =>
  Number(a.isRepeat ?? 0) - Number(b.isRepeat ?? 0);

/** Text to append to a move's name on its button, where the name alone would be unclear. */
const LABEL_SUFFIXES: Partial<Record<PlayMove["kind"], string>> = {
  partition: " from the others",
  "one-way": ": block their messages to the others",
  elapse: " (let time pass)",
};

const moveView = ({ head, choices, ...move }: PlayMove): MoveView => ({
  ...sanitizeReport(move),
  head,
  label: `${sanitize(head)}${move.isRepeat ? " again" : (LABEL_SUFFIXES[move.kind] ?? "")}`,
  choices: choices.map(({ label, options }) => ({
    label: sanitize(label),
    options: options.map((option) => ({ ...option, label: sanitize(option.label) })),
  })),
});

export const outlookView = (game: Game, outlook: Outlook): OutlookView => ({
  verdict: outlook.verdict,
  sentence: sanitize(sentenceOf(game, outlook)),
  details: outlook.verdict === "unreachable" ? sanitize(checkedText(game, outlook)) : "",
  property: outlook.verdict === "reachable" ? sanitize(outlook.property) : null,
  moves: outlook.verdict === "reachable" ? outlook.moves : null,
  isCut: outlook.verdict === "unknown" && outlook.isCut === true,
});

const sentenceOf = ({ goals, seeks }: Game, outlook: Outlook): string => {
  const verb = seeks ? "met" : "violated";
  switch (outlook.verdict) {
    case "reachable": {
      const { property, moves } = outlook;
      if (moves === null)
        return `${property} can be ${verb}, by steps that the scenario's reductions hide.`;
      return moves.length === 0
        ? `${property} is violated: from here, no run without further faults reaches its goal.`
        : `${property} can be ${verb} in ${counted(moves.length, "step")}.`;
    }
    case "unreachable":
      return goals.length === 1
        ? `${goals[0]!.name} cannot be ${verb} from here, within the bounds.`
        : "No violation is reachable from here, within the bounds.";
    case "unknown":
      return `Unknown: ${outlook.reason}.`;
  }
};

const checkedText = ({ goals, notChecked }: Game, caveats: Caveats): string => {
  if (goals.length === 1 && caveats.assumptions === undefined) return "";
  const checked = `Checked: ${listed(goals.map(({ name }) => name))}${assumingText(caveats)}.`;
  return notChecked.length === 0 ? checked : `${checked} Not checked: ${listed(notChecked)}.`;
};
