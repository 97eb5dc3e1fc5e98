/**
 * Keeps a folder of `--out` from showing a failure that the model no longer has. Only what was drawn
 * from an outdated trace is deleted. Its JSON file and its test stay, since they check the fix.
 */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { equal } from "../../../models/language/protocol.ts";
import { orNull, picked } from "../../base/values.ts";
import { textAt } from "../../io/files/text.ts";
import type { CheckReport } from "../../results/report.ts";

const DRAWN = ["html", "mmd", "states.mmd", "itf.json", "shiviz.log"];

/** A document of any command; those about a model have these fields. */
type Result = Partial<CheckReport>;

const subjectOf = (result: Result) =>
  picked(result, "model", "scenario", "bug", "slip", "parameters", "faults");

/** Whether a trace is of the same check as a new result, but of other rules, or is now refuted. */
const isOutdatedBy = (saved: Result, latest: Result): boolean => {
  if (latest.digest === undefined || !equal(subjectOf(saved), subjectOf(latest))) return false;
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

      for (const file of drawn) rmSync(file);
      return `${path}.json is of an earlier version of the model, so its page and diagrams were deleted\n`;
    })
    .join("");
