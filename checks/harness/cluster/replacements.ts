/**
 * The record of `cluster --replace`, from which an interrupted replacement goes on. A node that has
 * forgotten its votes must never vote again, so its successor has a new number and a new key (Raft
 * thesis, 3.8).
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Schema as S } from "@effect/schema";
import { decodedAs, readJson } from "../../io/files/json-file.ts";
import { writeJson } from "./folders.ts";

const Replacement = S.Struct({
  node: S.Int,
  by: S.Int,
  /**
   * `planned`: only the successor's number is taken. `begun`: the others have served without the
   * node, so it never starts again. `done`: the change of members is committed.
   */
  stage: S.Literal("planned", "begun", "done"),
});
export type Replacement = typeof Replacement.Type;

const Replacements = S.Struct({ version: S.Literal(1), replacements: S.Array(Replacement) });

const fileIn = (root: string): string => join(root, "replaced.json");

/** @throws UsageError */
export const readReplacements = (root: string): readonly Replacement[] =>
  existsSync(fileIn(root)) ? decodedAs(Replacements, readJson(fileIn(root))).replacements : [];

export const saveReplacement = (root: string, replacement: Replacement): Promise<void> => {
  const others = readReplacements(root).filter(({ node }) => node !== replacement.node);
  return writeJson(fileIn(root), { version: 1, replacements: [...others, replacement] });
};
