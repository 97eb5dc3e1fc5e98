/** Says what the method `lemmas` has decided or could decide, and what is in its way. */
import { listed } from "../../base/text.ts";
import { isWitnessKind } from "../../model/kinds.ts";
import { hasLemmaFindings } from "../../results/conclusion.ts";
import type { CheckReport } from "../../results/report.ts";
import { adviceItem } from "./diagnosis-text.ts";

/** Returns the command that checks these properties by lemmas; null keeps the selection. */
export type LemmaCommand = (properties: readonly string[] | null) => string;

const lemmaOptions: LemmaCommand = (properties) =>
  `method: "lemmas"${properties === null ? "" : `, properties: ${JSON.stringify(properties)}`}`;

/**
 * Returns the items about lemmas for the section "what may help".
 * @param trial the report of a short check by lemmas, if the check itself has not run them.
 */
export const lemmaAdvice = (
  report: CheckReport,
  trial: CheckReport | undefined,
  commandOf: LemmaCommand = lemmaOptions,
): readonly string[] => {
  const hasUsedLemmas = hasLemmaFindings(report);
  const source = hasUsedLemmas ? report : trial;
  if (source === undefined || source.problem !== null) return [];
  if (source.skipped !== undefined)
    return hasUsedLemmas ? [] : [adviceItem(`--method lemmas does not apply: ${source.skipped}`)];

  const { properties } = source;
  const obstacles = [...new Set(properties.map(({ reason }) => reason))].flatMap((reason) =>
    reason === undefined ? [] : [adviceItem(`not decided by lemmas: ${reason}`)],
  );
  const others = properties.filter(
    ({ status, reason }) => status !== "unknown" || (!hasUsedLemmas && reason === undefined),
  );
  const invariants = others.filter(({ kind }) => !isWitnessKind(kind)).map(({ name }) => name);
  if (invariants.length === 0) return obstacles;

  const text = hasUsedLemmas
    ? `local lemmas have decided ${listed(invariants)}; for a verdict, select only what was decided`
    : `local lemmas need no global states, and may decide ${listed(invariants)}`;
  const selected = others.length < properties.length ? others.map(({ name }) => name) : null;
  return [adviceItem(text, commandOf(selected)), ...obstacles];
};
