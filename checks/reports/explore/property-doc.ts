/** Adds to a draft's page the comment of the violated property. */
import { sanitize } from "../../base/text.ts";
import type { TracePage } from "../trace/page-data.ts";
import type { DraftFile } from "./document.ts";
import { lineOfPart } from "./error-lines.ts";

/** A browser has no parser that finds a property's comment, so the text is searched for it. */
export const withPropertyDoc = (page: TracePage, draft: DraftFile): TracePage => {
  const [view] = page.traces;
  const property = view.trace.why?.property;
  const doc = property === undefined ? null : commentOfProperty(draft, property);
  return doc === null ? page : { ...page, traces: [{ ...view, propertyDoc: sanitize(doc) }] };
};

const commentOfProperty = (draft: DraftFile, name: string): string | null => {
  const lines = draft.text.split("\n").map((line) => line.trim());
  const at = (lineOfPart(draft, `property ${name}`) ?? 1) - 1;
  const isDeclaration = lines[at]?.replaceAll(/["']/g, "").startsWith(`${name}:`);
  const start = lines.slice(0, at).findLastIndex((line) => !line.startsWith("*"));
  const comment = lines.slice(start, at).join("\n");
  const body = /^\/\*\*([^]*)\*\/$/.exec(comment)?.[1];
  return isDeclaration && body ? body.replaceAll(/\n\*?\s*/g, " ").trim() : null;
};
