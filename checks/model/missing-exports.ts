/** Explains the errors of compiled modules that call a name which their import does not export. */
import * as language from "../../models/language/protocol.ts";
import { misspelt } from "../base/names.ts";

const MISSING = /^\(0\s?,\s?_\w+\.(\w+)\) is not a function$/;

/** The message of an error. For a missing export it names the export and a likely correction. */
export const messageOf = ({ message }: Error): string => {
  const [, name] = MISSING.exec(message) ?? [];
  if (name === undefined) return message;
  const known = Object.keys(language);
  if (known.includes(name)) return `${name} is an export of "strategos/model", not of this module`;
  const meant = misspelt(name, known);
  return `no module exports ${name}${meant === null ? "" : `; did you mean ${meant}?`}`;
};
