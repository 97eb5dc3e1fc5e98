/**
 * The environment variables that the sources of a model or world name. Unlike recorded reads, these
 * are known before the module runs, but they need not be all.
 */
import { digestOf } from "../../base/host/host.ts";
import type { Sources } from "./source-digest.ts";

/** By name, a digest of the value of each that is set: a value may be a secret. */
export type Variables = Readonly<Record<string, string>>;

/** Matches `env.NAME`, `env["NAME"]` and `{ NAME } = process.env`. */
export const READ = /(?<=\benv(?:\??\.|\[["'`]))\w+|\{[^{}]*\}(?=\s*=\s*process\.env\b)/g;

/** Packages are left out, since they read what differs between machines, such as `TERM`. */
export const namedVariables = ({ roots, files }: Sources): readonly string[] => {
  const own = [...files].filter(([file]) => roots.includes(file) || !file.includes("node_modules"));
  return own.flatMap(([, { text }]) => text.match(READ)?.join().match(/\w+/g) ?? []);
};

export const variablesOf = (names: readonly string[]): Variables =>
  Object.fromEntries(
    names.flatMap((name) => {
      const value = process.env[name];
      return typeof value === "string" ? [[name, digestOf(value)]] : [];
    }),
  );

export const variablesIn = (sources: Sources): Variables => variablesOf(namedVariables(sources));

/** The first name under which two records differ. */
export const firstDifference = (one: Variables = {}, other: Variables = {}): string | undefined =>
  Object.keys({ ...one, ...other }).find((name) => one[name] !== other[name]);
