/**
 * Renders the steps of a model's run for a terminal. The diagram is read from the top, so it gives
 * the rules' file, each rule's reference and the fields of a long message only once.
 */
import { nonEmptyTexts } from "../../base/text.ts";
import type { Counterexample, Step } from "../../results/trace.ts";
import { paint, REPORT_WIDTH, wrapIndented, wrapText } from "../render/terminal.ts";
import { MessageReferences } from "./message-references.ts";
import { placesOf, placesOfRules } from "./phrases.ts";
import { foldingDescriber, openingTexts } from "./steps-text.ts";
import { type DrawnTrace, type StepDescriber, swimlane } from "./swimlane/swimlane.ts";
import { turnDescriber } from "./turns-text.ts";
import { isFaultyStep } from "./why-sentences.ts";

export const runDiagram = (
  trace: DrawnTrace & Pick<Counterexample, "chosen" | "sent">,
  inRounds: boolean,
  width: number = REPORT_WIDTH,
  messages: MessageReferences = new MessageReferences(),
): readonly string[] => {
  const opening = openingTexts(trace, messages.textOf);
  messages.record("the start", opening);

  const file = mainFileOf(trace.steps);
  const shortPlacesOf = placeShortener(file);
  // A synchronous trace prints every message in full, so that a lie can be compared with the truth.
  const describe = inRounds ? turnDescriber() : foldingDescriber(trace, messages.textOf);
  const describeBriefly: StepDescriber = (step, before, arrays) => {
    const description = describe(step, before, arrays);
    if (description === null) return null;

    const { sentence, details, places } = description;
    messages.record(`step ${trace.steps.indexOf(step) + 1}`, [sentence, ...details]);
    return {
      sentence: inRounds ? sentence : [...marksOf(step), sentence].join(" "),
      details,
      places: places.length === 0 ? [] : shortPlacesOf(step),
    };
  };

  return [
    ...opening.map((text) => wrapText("  ", text, 6, width)),
    ...(file === undefined ? [] : wrapIndented(`rules in ${file}`, 4, width)),
    ...swimlane(trace, describeBriefly, width),
  ];
};

/**
 * Marks faults and lies in words, not only in colour, so that the marks survive in a log. In rounds,
 * `turnDescriber` marks each false message instead.
 */
const marksOf = (step: Step): readonly string[] =>
  nonEmptyTexts([isFaultyStep(step) && "FAULT:", step.lie && "LIE:"]).map((mark) =>
    paint("bad", mark),
  );

const rulesOf = (step: Step) => [...step.reads, step];

const fileOf = (source: string): string => source.replace(/:[^:]*$/, "");

/** Returns the file that has most of the rules that the steps run; undefined if none is known. */
const mainFileOf = (steps: readonly Step[]): string | undefined => {
  const files = [...Map.groupBy(placesOfRules(steps.flatMap(rulesOf)), fileOf)];
  return files.toSorted(([, a], [, b]) => b.length - a.length)[0]?.[0];
};

/**
 * Returns a function that locates the rules of successive steps: `line 58 (ref. 5.2)` the first
 * time, and then `line 58`. A rule outside `file` keeps its path.
 */
const placeShortener = (file: string | undefined): ((step: Step) => readonly string[]) => {
  const shown = new Set<string>();
  const shorten = (source: string): string =>
    fileOf(source) === file ? source.slice(file.length + 1).replace(/^\d+$/, "line $&") : source;

  return (step) => {
    const rules = rulesOf(step);
    const shortened = rules.map(({ source, section }) => ({
      source: source && shorten(source),
      section: source !== null && shown.has(`${source} ${section}`) ? null : section,
    }));
    for (const { source, section } of rules) shown.add(`${source} ${section}`);
    return placesOf(shortened);
  };
};
