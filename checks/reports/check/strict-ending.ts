/** Words why `--strict` refuses a pass, and what to do about it. */
import type { StrictRefusal } from "../../results/report.ts";
import type { Ending } from "../render/ending.ts";

export const refusalText = ({ text, remedy }: StrictRefusal): string =>
  `strict refuses a pass that rests on ${text}: ${remedy}`;

/** Turns the ending of a pass into that of a refused one. Without refusals, it stays unchanged. */
export const withRefusals = (ending: Ending, refused: readonly StrictRefusal[] = []): Ending => {
  const [first, ...others] = refused;
  if (first === undefined) return ending;
  return {
    ...ending,
    result: `--strict refuses this result, since it rests on ${first.text}`,
    details: [
      `Without --strict: ${ending.result}.`,
      ...(ending.details ?? []),
      ...others.map(refusalText),
    ],
    next: { text: first.remedy },
  };
};
