/** Generates the gallery of famous bugs from the checker's counterexamples. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { packageRoot, shownPath } from "../../checks/base/host/paths.ts";
import { check, type CheckReport } from "../../checks/index.ts";
import { choiceOf, foundBug, fixedModelOf } from "../../checks/reports/gallery/found-bug.ts";
import { pageOfGallery } from "../../checks/reports/gallery/gallery-page.ts";
import type { FamousBugView, GalleryPage } from "../../checks/reports/gallery/page-data.ts";
import { gallery } from "../../models/gallery.ts";
import { catalogue } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { fileOf } from "./without-lines.ts";

export const GALLERY: string = join(import.meta.dirname, "../../docs/gallery.html");

const modelOf = (name: string): Model => catalogue.find((model) => model.name === name)!;

/** @param runCheck `check`, or a memoised version of it. */
export const galleryPage = async (runCheck: typeof check = check): Promise<GalleryPage> => {
  const reports: CheckReport[] = [];
  for (const famous of gallery)
    reports.push(await runCheck(modelOf(famous.model), choiceOf(famous)));
  allowExcerpts();
  const found = gallery.map((famous, at) => {
    const [model, sound] = [modelOf(famous.model), modelOf(fixedModelOf(famous))];
    return foundBug({ model, sound }, famous, reports[at]!)!;
  });
  return withoutLineNumbers(pageOfGallery(found));
};

/**
 * Excerpts are read only from files whose path this process has shown, but a memoised report may
 * come from another process.
 */
const allowExcerpts = (): void => {
  const folder = join(packageRoot, "models");
  for (const file of readdirSync(folder, { encoding: "utf8", recursive: true }))
    shownPath(join(folder, file));
};

/**
 * Replaces every source location by its file and the name of its rule or property.
 * @throws Error if two different excerpts would get the same label.
 */
const withoutLineNumbers = (page: GalleryPage): GalleryPage => {
  const labels = new Map(page.bugs.flatMap(labelsOf));
  const relabelled: GalleryPage = JSON.parse(JSON.stringify(page), (_, value: unknown) =>
    typeof value === "string" ? (labels.get(value) ?? fileOf(value)) : value,
  );
  const excerpts = Object.entries(page.excerpts).map(
    ([location, { text }]) => [labels.get(location)!, { line: 0, text }] as const,
  );
  if (new Map(excerpts).size < excerpts.length) throw new Error("two excerpts have one label");
  return { ...relabelled, excerpts: Object.fromEntries(excerpts) };
};

/**
 * Labels the source locations in a bug's trace, so that a rule changed by the bug and its correct
 * version get different labels.
 */
const labelsOf = ({ name: bug, changes, counterexample }: FamousBugView) => {
  const { steps, why } = counterexample.trace;
  const faulty = new Set(changes.map(([{ source }]) => source));
  const named = [
    ...steps.flatMap((step) => [...step.reads, step]),
    { source: why?.source ?? null, rule: why?.property },
  ];
  return named.flatMap(({ source, rule }) => {
    if (source === null) return [];
    const version = faulty.has(source) ? `, with bug ${bug}` : "";
    return [[source, `${fileOf(source)}:${rule}${version}`] as const];
  });
};
