/** The one-slot PBFT is a lesson: deleting a commented guard shows the harm that its comment names. */
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, inject, it } from "vitest";
import { check } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { root } from "../cli/strategos.ts";

const TEXT = readFileSync(join(root, "models/traitors/pbft-one-slot.ts"), "utf8");
const LANGUAGE = '"../language/protocol.ts"';

const HARMS = [
  ["if (proposal.by !== primaryOf(node.view, context)) return null;", "progress", "one-view", 1],
  ["if (node.accepted !== null) return null;", "agreement", "one-view", 12],
  ["if (!isPrepared) return become(next, ...sends);", "agreement", "faulty-new-primary", 11],
  ["if (proposal.view > 0) return null;", "agreement", "faulty-new-primary", 15],
  [
    "if (view !== node.view || request !== node.accepted) return null;",
    "agreement",
    "no-traitor",
    8,
  ],
  [
    "if (!atLeast(parameters.quorum, commits)) return become({ ...node, commits });",
    "agreement",
    "faulty-new-primary",
    10,
  ],
  ["if (self !== primaryOf(node.view, context)) return null;", "progress", "no-traitor", 6],
  ['if (node.phase !== "waiting") return null;', "agreement", "no-traitor", 14],
  [
    "if (latest !== null && proposal.request !== latest) return null;",
    "agreement",
    "faulty-new-primary",
    15,
  ],
] as const;

/** Loads the model with one piece of its text replaced. */
const edited = async (piece: string, replacement: string): Promise<Model> => {
  expect(TEXT.split(piece)).toHaveLength(2);
  const file = join(mkdtempSync(join(inject("folders"), "pbft-")), "edited.ts");
  const language = JSON.stringify(join(root, "models/language/protocol.ts"));
  writeFileSync(file, TEXT.replace(piece, replacement).replace(LANGUAGE, language));
  const loaded: { default: Model } = await import(file);
  return loaded.default;
};

it("imports only the modelling language", () => {
  expect(TEXT.match(/(?<= from )".*"(?=;)/g)).toEqual([LANGUAGE]);
});

it.each(HARMS)("without `%s`, violates %s in %s", async (line, property, scenario, length) => {
  const report = await check(await edited(line, ""), { scenario });
  expect(report).toMatchObject({ verdict: "violated", property, counterexample: { length } });
});

it("violates agreement if a new view takes the earliest certificate", async () => {
  const model = await edited("({ view }) => view,", "({ view }) => -view,");
  const report = await check(model, { scenario: "three-views" });
  expect(report).toMatchObject({ verdict: "violated", property: "agreement" });
});
