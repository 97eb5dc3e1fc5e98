/** Links from a page in `docs/protocols` to the source of its model. */
import type { Model } from "../../models/language/protocol.ts";
import { locateRules } from "../../checks/base/host/locate.ts";
import { locateProperty } from "../../checks/base/host/property.ts";
import { escaped, named } from "../../checks/reports/text/markdown.ts";
import { sanitize } from "../../checks/reports/text/terminal.ts";

const ROOT = "../../";

export const fileLink = (file: string): string =>
  `[${escaped(sanitize(file))}](${ROOT}${addressOf(file)})`;

/** Links to the source of a function: `line 88`, with the file name if that is not `file`. */
export const lineLink = (of: object, file: string): string => {
  const [place = null] = locateRules([of]);
  const [, other, line] = /^(.*):(\d+)$/.exec(place ?? "") ?? [];
  const shown = other === file ? `line ${line}` : `${other}, line ${line}`;
  return place === null ? "unknown" : linkTo(escaped(sanitize(shown)), place);
};

/** Links a text to the source of a function, if that is known. */
export const linked = (text: string, of: object): string => linkTo(text, locateRules([of])[0]);

/** Links the name of a property to its definition in the model. */
export const propertyLink = (model: Model, name: string): string =>
  linkTo(named(name), locateProperty(model, name));

/** @param place source location such as `models/commit/two-phase-commit.ts:88`; null if unknown. */
const linkTo = (text: string, place: string | null = null): string =>
  place === null ? text : `[${text}](${ROOT}${addressOf(place).replace(/:(\d+)$/, "#L$1")})`;

const addressOf = (file: string): string =>
  encodeURI(file).replaceAll(/[()]/g, (mark) => (mark === "(" ? "%28" : "%29"));
