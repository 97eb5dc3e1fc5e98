/**
 * Reads what the slips in the showpieces do. That takes minutes to compute, so
 * `tools/scripts/margins.ts` stores it in `margins.json`.
 */
import { digestOf } from "../../base/host/host.ts";
import { modelSourceText } from "../../io/loaders/catalogue.ts";
import { withPackageImports } from "../../io/loaders/package-imports.ts";
import type { MutantView } from "../../reports/explore/document.ts";
import stored from "./margins.json" with { type: "json" };

export interface Margin {
  /** The digest of the text that was mutated. */
  readonly digest: string;
  /** The same without comments and spaces. While it stays, so do the findings. */
  readonly codeDigest: string;
  /** The names of the slips that were tried, and got no mark. */
  readonly unmarked: readonly string[];
  readonly mutants: readonly MutantView[];
}

export const MARGINS: Readonly<Record<string, Margin>> = stored;

/** The text with which a model of the catalogue opens in the editor. */
export const editorTextOf = (name: string): string =>
  withPackageImports(name, modelSourceText(name, null)).replaceAll(/\r\n?/g, "\n");

/** Returns no mutants for any other text than the one that was mutated. */
export const storedMutantsOf = (name: string, text: string): readonly MutantView[] => {
  const margin = MARGINS[name];
  return margin !== undefined && margin.digest === digestOf(text) ? margin.mutants : [];
};
