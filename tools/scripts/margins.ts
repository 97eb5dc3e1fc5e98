/** Computes the margin of the playground's editor: the slips in each line of a showpiece. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { digestOf } from "../../checks/base/host/host.ts";
import {
  editorTextOf,
  type Margin,
  MARGINS,
  storedMutantsOf,
} from "../../checks/cli/playground/margins.ts";
import { loadModel } from "../../checks/io/loaders/load-model.ts";
import { mutantTextsOf } from "../../checks/io/mutants/mutable-source.ts";
import type { MutantView } from "../../checks/reports/explore/document.ts";
import { patchOf } from "../../checks/reports/explore/patch.ts";
import type { Model } from "../../models/language/protocol.ts";
import { ACCEPTED_SLIPS, entryOf } from "../../test/analyses/mutation/accepted-slips.ts";
import { findingOfSlip, NO_HARM, rankOfFinding, type SlipFinding } from "./slip-findings.ts";

const FILE = join(import.meta.dirname, "../../checks/cli/playground/margins.json");

export const SHOWPIECES = ["oral-messages", "paxos", "pbft-one-slot", "raft"];

export const isStale = (name: string): boolean =>
  storedMutantsOf(name, editorTextOf(name)).length === 0;

/** Lists the slips of the durable fields, and of the code between the headings Rules and Properties. */
const slipsOf = (model: Model, text: string) => {
  const lines = text.split("\n");
  const [first, end] = ["Rules", "Properties"].map(
    (heading) => 1 + lines.findIndex((line) => line.startsWith(`// ── ${heading} `)),
  ) as [number, number];
  const slips = mutantTextsOf(model, text)
    .map((slip) => ({ ...slip, line: Number.parseInt(slip.site.id) }))
    .filter(({ site, line }) => line < end && (line > first || site.kind === "durable"))
    .toSorted((a, b) => a.site.id.localeCompare(b.site.id, "en", { numeric: true }));

  const byName = Map.groupBy(slips, ({ site }) => `${site.within}: ${site.wholeChange}`);
  return [...byName].flatMap(([name, equals]) =>
    equals.map((slip, at) => ({ ...slip, name: at === 0 ? name : `${name} (${at + 1})` })),
  );
};

/** @param isThorough whether to search again even if only the model's comments have changed. */
const marginOf = async (name: string, isThorough: boolean): Promise<Margin> => {
  const { model } = await loadModel(name);
  const text = editorTextOf(name);
  const codeDigest = digestOf(text.replaceAll(/\/\/.*|\/\*[^]*?\*\/|\s+/g, ""));
  const earlier = isThorough || MARGINS[name]?.codeDigest !== codeDigest ? null : MARGINS[name];

  const mutants: MutantView[] = [];
  const unmarked: string[] = [];
  for (const slip of slipsOf(model, text)) {
    const { id, wholeChange: change } = slip.site;
    const known = earlier?.unmarked.includes(slip.name)
      ? null
      : earlier?.mutants.find((mutant) => mutant.name === slip.name);
    const found = known === undefined ? await findingOfSlip(model, slip.site, slip.text) : known;
    if (known === undefined) console.log(`${name} ${id}: if ${change}, ${found?.finding}`);
    if (found === null) {
      unmarked.push(slip.name);
      continue;
    }

    const isHarmless = found.finding.startsWith(NO_HARM);
    const reason = isHarmless ? entryOf(ACCEPTED_SLIPS, name, slip.site) : undefined;
    const finding = withReason(found, reason);
    const patch = patchOf(text, slip.text);
    const outcome = found.run ? { run: found.run } : isHarmless ? {} : { isNeeded: true };
    mutants.push({ id, name: slip.name, line: slip.line, change, finding, patch, ...outcome });
  }

  const rankOf = (mutant: MutantView): number => rankOfFinding(model, mutant);
  const sorted = mutants.toSorted((a, b) => a.line - b.line || rankOf(a) - rankOf(b));
  return { digest: digestOf(text), codeDigest, unmarked, mutants: sorted };
};

/** Appends a reason to a finding's first sentence, in place of any earlier reason. */
const withReason = ({ finding }: SlipFinding, reason: string | undefined): string =>
  [finding.split(/(?<=\.) /)[0], reason].filter(Boolean).join(" ");

export const writeMargin = async (name: string, isThorough = false): Promise<void> => {
  const margin = await marginOf(name, isThorough);
  const margins = { ...JSON.parse(readFileSync(FILE, "utf8")), [name]: margin };
  writeFileSync(FILE, `${JSON.stringify(margins, null, 2)}\n`);
};
