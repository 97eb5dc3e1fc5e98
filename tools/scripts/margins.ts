/** Computes the margin of the playground's editor: what `--mutate` finds in each line of a showpiece. */
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isTriedForHarm } from "../../checks/analyses/play/edit-harm.ts";
import { digestOf } from "../../checks/base/host/host.ts";
import { editorTextOf, type Margin, storedMutantsOf } from "../../checks/cli/playground/margins.ts";
import { loadModel } from "../../checks/io/loaders/load-model.ts";
import { mutantTextsOf } from "../../checks/io/mutants/mutable-source.ts";
import { checkAndMutate } from "../../checks/mutate.ts";
import { patchOf } from "../../checks/reports/explore/patch.ts";
import type { CheckOptions } from "../../checks/results/check-options.ts";
import type { MutantReport } from "../../checks/results/mutation-report.ts";

const FILE = fileURLToPath(new URL("../../checks/cli/playground/margins.json", import.meta.url));

/** The models with a margin, and the options with which their mutants are checked. */
export const SHOWPIECES = new Map<string, CheckOptions>([
  ["oral-messages", { scenario: "four-generals-one-traitor" }],
  ["paxos", {}],
  ["pbft-one-slot", {}],
  ["raft", { scenario: "two-commands", maxStates: 70_000 }],
]);

export const isStale = (name: string): boolean =>
  storedMutantsOf(name, editorTextOf(name)).length === 0;

export const marginOf = async (name: string): Promise<Margin> => {
  const { model } = await loadModel(name);
  const { mutation } = await checkAndMutate(model, { ...SHOWPIECES.get(name), mutate: true });
  if (mutation === undefined || mutation.skipped !== undefined)
    throw new Error(`${name} has no mutants: ${mutation?.skipped ?? "it does not pass"}`);

  const text = editorTextOf(name);
  const texts = mutantTextsOf(model, text);
  const mutants = mutation.mutants.flatMap((mutant) => {
    const { id, change, outcome, scenario } = mutant;
    const mutated = texts.get(id);
    // The editor does not show the files that the model imports.
    if (mutated === undefined) return [];
    const isViolated = outcome === "violated";
    return {
      id,
      line: Number.parseInt(id),
      change,
      isViolated,
      ...(isViolated && !isTriedForHarm(model, scenario) && { isBeyondEditor: true }),
      finding: findingOf(mutant) + (mutant.accepted === undefined ? "" : ` (${mutant.accepted})`),
      patch: patchOf(text, mutated),
    };
  });
  return { digest: digestOf(text), mutants };
};

const findingOf = ({ outcome, scenario, property, beyond, reason }: MutantReport): string => {
  const bounds = beyond === undefined ? scenario : `${scenario} with ${beyond}`;
  switch (outcome) {
    case "violated":
    case "violated-beyond":
      return `violates ${property} in ${bounds}`;
    case "vacuous":
      return `lets too little happen in ${bounds}`;
    case "invalid":
      return `throws or leaves a schema in ${bounds}`;
    case "unneeded":
      return `reaches the same states in ${bounds}`;
    case "progress":
      return `reaches nothing new in ${bounds}, but a run may get stuck`;
    case "unnoticed":
      return `changes what happens in ${bounds}, but no property notices`;
    case "proved":
      return `violates no property in ${bounds}, by a checked proof`;
    case "survived":
      return reason === undefined
        ? "was not found to violate a property, but not every scenario was searched whole"
        : `changes what happens in ${bounds}, but no property was found to notice`;
    case "undecided":
      return "is undecided, since a search has reached its limit";
  }
};

export const writeMargin = async (name: string): Promise<void> => {
  const margin = await marginOf(name);
  const margins = { ...JSON.parse(readFileSync(FILE, "utf8")), [name]: margin };
  writeFileSync(FILE, `${JSON.stringify(margins, null, 2)}\n`);
};
