/** Moves the warnings that a scenario has accepted to the row `assumed`, where they ask for no remedy. */
import { acceptedFindingsOf, type ModelFindings } from "../../results/model-findings.ts";
import { modelWarningText } from "../../results/warnings.ts";

/** Returns a report without its accepted warnings and notes, and a phrase for each of them. */
export const splitAccepted = <
  Report extends ModelFindings & { readonly warnings?: readonly string[] },
>(
  report: Report,
): { readonly rest: Report; readonly assumed: readonly string[] } => {
  const accepted = acceptedFindingsOf(report);
  const isAccepted = ({ kind }: { readonly kind: string }): boolean =>
    accepted.some((caveat) => caveat.kind === kind);
  const { warned = [], warnings = [], unexercised = [] } = report;
  const texts = new Set(warned.filter(isAccepted).map(modelWarningText));
  return {
    rest: {
      ...report,
      warnings: warnings.filter((text) => !texts.has(text)),
      unexercised: unexercised.filter((note) => !isAccepted(note)),
    },
    assumed: accepted.map(({ kind, text }) => `${text} (accepted as ${kind})`),
  };
};
