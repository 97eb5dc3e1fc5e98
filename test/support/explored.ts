/**
 * What the checker finds in a model of the catalogue. Many tests look at the same answers from
 * different sides, and each question is asked once: answers are kept beside what else tests write.
 * Where several processes run tests, one that needs an answer which another is about to find looks
 * for a later one in the meantime.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { inject } from "vitest";
import { check, type CheckOptions, type CheckReport } from "../../checks/index.ts";
import { catalogue } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { isAskedNow } from "./night.ts";

const PAUSE_MS = 20;

/** Throws for what is nightly by day: tests have to leave it out with `isAskedNow`. */
export const explored = async (model: Model, asked: CheckOptions = {}): Promise<CheckReport> => {
  if (!isAskedNow(model, asked))
    throw new Error(`${model.name} ${asked.bug ?? asked.scenario} is nightly, and it is day`);
  const file = fileOf(model, asked);
  while (!existsSync(file))
    if (!(await isAnswered(model, asked)) && !(await helps(model, asked)))
      await setTimeout(PAUSE_MS);
  return JSON.parse(readFileSync(file, "utf8"));
};

const fileOf = (model: Model, asked: CheckOptions): string => {
  const home = asked.bug === undefined ? {} : { scenario: model.bugs[asked.bug]!.in };
  const question = Object.entries({ ...home, ...asked }).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const name = createHash("sha256")
    .update(JSON.stringify([model.name, question]))
    .digest("hex");
  return join(inject("folders"), `${name}.json`);
};

/** Looks for an answer, unless there is one or somebody looks for it already: then it is false. */
const isAnswered = async (model: Model, asked: CheckOptions): Promise<boolean> => {
  const file = fileOf(model, asked);
  const mark = `${file}.asked`;
  if (existsSync(file) || !isFirst(mark)) return false;
  try {
    writeFileSync(`${file}.draft`, JSON.stringify(await check(model, asked)));
    // Whole at once: others may look for it at any time.
    renameSync(`${file}.draft`, file);
    return true;
  } finally {
    rmSync(mark);
  }
};

const isFirst = (mark: string): boolean => {
  try {
    writeFileSync(mark, "", { flag: "wx" });
    return true;
  } catch {
    return false;
  }
};

/**
 * Answers the next question that tests of the whole catalogue will ask after this one: about a bug
 * if this one is, and otherwise about a scenario.
 */
const helps = async (model: Model, { bug }: CheckOptions): Promise<boolean> => {
  for (const later of catalogue.slice(catalogue.indexOf(model))) {
    const asked: readonly CheckOptions[] =
      bug === undefined
        ? Object.keys(later.scenarios).map((scenario) => ({ scenario }))
        : Object.keys(later.bugs).map((name) => ({ bug: name }));
    for (const one of asked)
      if (isAskedNow(later, one) && (await isAnswered(later, one))) return true;
  }
  return false;
};
