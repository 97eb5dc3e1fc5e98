/**
 * Describes the parts of a model that a passing check never exercised, such as a message that no
 * node sends. Such a part often means that the check passed because of a mistake in the model.
 */
import type { Caveat } from "../../results/caveats.ts";
import { caveatsOfNotes } from "../../results/notes.ts";
import type { CheckReport } from "../../results/report.ts";
import type { Ending } from "../render/ending.ts";

type Noted = Pick<CheckReport, "unexercised" | "adversary">;

const caveatsOf = ({ unexercised = [], adversary }: Noted): readonly Caveat[] =>
  caveatsOfNotes(unexercised, adversary !== null);

const textsOf = (caveats: readonly Caveat[]): readonly string[] => caveats.map(({ text }) => text);

export const unexercisedNotes = (report: Noted): readonly string[] => textsOf(caveatsOf(report));

/**
 * Sorts what a check never exercised, such as an unsent message, into the rows of its ending. A note
 * with a remedy is a likely mistake, and is shown as a warning.
 */
export const unexercisedParts = (
  report: Noted,
): Required<Pick<Ending, "warnings" | "notes" | "assumed" | "next">> => {
  const caveats = caveatsOf(report);
  const waiting = caveats.filter(({ kind }) => kind === "waiting-message");
  const doubts = caveats.filter((note) => note.remedy !== undefined && !waiting.includes(note));

  const text = [...doubts, ...waiting][0]?.remedy;
  return {
    warnings: textsOf(doubts),
    notes: textsOf(caveats.filter(({ remedy }) => remedy === undefined)),
    assumed: textsOf(waiting),
    next: text === undefined ? undefined : { text },
  };
};
