/**
 * Keeps a folder of `--out` from showing a failure that the model or world no longer has. Only what was drawn
 * from an outdated trace is deleted. Its JSON file and its test stay, since they check the fix.
 */
import { existsSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { equal } from "../../../models/language/protocol.ts";
import { listed } from "../../base/text.ts";
import { orNull, picked } from "../../base/values.ts";
import { textAt } from "../../io/files/text.ts";
import { isPassVerdict } from "../../results/conclusion.ts";
import type { CheckReport } from "../../results/report.ts";

const DRAWN = ["html", "mmd", "states.mmd", "itf.json", "shiviz.log"];

/** A file that is this much younger than its trace has been edited since. */
const EDITED_AFTER_MS = 10_000;

/** A document of any command; those about a model or a world have some of these fields. */
type Result = Partial<CheckReport> & { readonly world?: string };

const subjectOf = (result: Result) =>
  picked(result, "model", "world", "scenario", "bug", "slip", "parameters", "faults");

/** Whether a trace is of the same check as a new result, but of other rules, or no longer found. */
const isOutdatedBy = (saved: Result, latest: Result): boolean => {
  if (!equal(subjectOf(saved), subjectOf(latest))) return false;
  if (latest.world !== undefined) return isPassVerdict(latest.verdict!);
  if (latest.digest === undefined) return false;

  // A digest does not cover the helpers that rules call.
  const holds = ({ name, status }: CheckReport["properties"][number]): boolean =>
    name === saved.property && status === "holds";
  return saved.digest !== latest.digest || (latest.properties?.some(holds) ?? false);
};

/** Deletes the pages and diagrams of the traces that a result outdates, and says so. */
export const removeStalePages = (folder: string, latest: object): string =>
  (existsSync(folder) ? readdirSync(folder) : [])
    .flatMap((name) => /^(trace(?:-\d+)?)\.json$/.exec(name)?.[1] ?? [])
    .map((stem) => {
      const path = join(folder, stem);
      const saved: Result = Object(orNull(() => JSON.parse(textAt(`${path}.json`) ?? "")));
      const drawn = DRAWN.map((extension) => `${path}.${extension}`).filter(existsSync);
      if (drawn.length === 0 || !isOutdatedBy(saved, latest)) return "";

      const written = statSync(`${path}.json`).mtimeMs;
      const edited = drawn.filter((file) => statSync(file).mtimeMs > written + EDITED_AFTER_MS);
      for (const file of drawn) if (!edited.includes(file)) rmSync(file);
      const kept = edited.length === 0 ? "" : `, except for the edited ${listed(edited)}`;
      return `${path}.json is of an earlier result, so its page and diagrams were deleted${kept}\n`;
    })
    .join("");
