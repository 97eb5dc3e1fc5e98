/** Rewrites the cryptic error that transpiled code throws when it calls a missing export. */
import * as language from "../../models/language/protocol.ts";
import { misspelt } from "../base/names.ts";

const MISSING = /^\(0\s?,\s?_\w+\.(\w+)\) is not a function$/;

/** An error's message; for a missing export, one that names it and suggests a correction. */
export const messageOf = ({ message }: Error): string => {
  const [, name] = MISSING.exec(message) ?? [];
  if (name === undefined) return message;
  const known = Object.keys(language);
  if (known.includes(name)) return `${name} is an export of "strategos/model", not of this module`;
  const meant = misspelt(name, known);
  return `no module exports ${name}${meant === null ? "" : `; did you mean ${meant}?`}`;
};
