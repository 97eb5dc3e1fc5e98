/** Generates `docs/generated/warnings.md`. Each example is worded by the table that reports use. */
import { fileURLToPath } from "node:url";
import { escapeMarkdown } from "../../../checks/reports/render/markdown.ts";
import type { CaveatClass } from "../../../checks/results/caveats.ts";
import {
  caveatOfWarning,
  modelWarning,
  modelWarningText,
} from "../../../checks/results/warnings.ts";
import { worldCaveatText } from "../../../checks/sim/kernel/caveats.ts";
import { GENERATED } from "../protocol-page/page.ts";
import { EXPLAINED_MODEL_WARNINGS } from "./model-warnings.ts";
import { EXPLAINED_WORLD_WARNINGS } from "./world-warnings.ts";

export const WARNINGS_PAGE: string = fileURLToPath(
  new URL("../../../docs/generated/warnings.md", import.meta.url),
);

const INTRODUCTION =
  "This page lists the warnings about [models](#models) and about [worlds](#worlds) of the simulator. " +
  "The names and numbers in the quoted texts are examples, so search for the words between them. " +
  "A report also shows some [notes](../reference/warnings.md#notes) and " +
  "[trials](../reference/warnings.md#trials-beyond-a-pass) as warnings. Those are not listed here, " +
  "and neither are warnings about logs, histories, the harness, or the files of a project.";

const WEAKER_EVIDENCE =
  "If a warning rests on less than a search of all runs, such as a sample of schedules, " +
  "its text may end by saying so in parentheses.";

const EFFECTS: Readonly<Record<CaveatClass, string>> = {
  bound: "A pass stands.",
  detail: "A pass stands.",
  open: "It leaves a pass [open](../reference/warnings.md#warnings).",
  vacuous: "It makes a pass [vacuous](../reference/warnings.md#warnings).",
  refuted: "It turns a pass into a failure.",
  mistake: "It turns a pass into an [error](../reference/warnings.md#warnings).",
};

export const warningsPage = (): string =>
  [
    "# List of warnings",
    INTRODUCTION,
    "## Models",
    WEAKER_EVIDENCE,
    ...Object.entries(EXPLAINED_MODEL_WARNINGS).map(([name, entry]) => {
      const kind = name as keyof typeof EXPLAINED_MODEL_WARNINGS;
      const warning = modelWarning(kind, ...entry.example);
      const effect = EFFECTS[caveatOfWarning(warning).class];
      return `${section(entry, modelWarningText(warning))}\n\nIts kind is \`${kind}\`. ${effect}`;
    }),
    "## Worlds",
    ...Object.values(EXPLAINED_WORLD_WARNINGS).map((entry) =>
      section(entry, worldCaveatText(entry.example)),
    ),
    `---\n\n${GENERATED}\n`,
  ].join("\n\n");

const section = (
  { title, meaning, remedy }: Readonly<Record<"title" | "meaning" | "remedy", string>>,
  text: string,
): string => [`### ${title}`, quotation(text), meaning, remedy].join("\n\n");

/** Also escapes the parenthesis in a formula such as `[](p)`, which a link checker takes for a link. */
const quotation = (text: string): string => `> ${escapeMarkdown(text).replaceAll("](", "]\\(")}`;
