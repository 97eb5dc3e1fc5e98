/** Draws a model of a family and some questions about it, and runs a few trials for each question. */
import { isDeepStrictEqual } from "node:util";
import type { Model } from "../../../models/language/protocol.ts";
import { type Prng, prngOf } from "../../fuzz/prng.ts";
import type { ModelFamily } from "./families.ts";
import {
  ALL_KINDS,
  type Atom,
  atomsOf,
  type DrawnProperty,
  randomProperties,
} from "./properties.ts";
import { trialsOfSweep, trialsOfVariant } from "./sweeps.ts";
import {
  type Trial,
  type TrialOutcome,
  TrialRunner,
  unlessRefused,
  withVariants,
} from "./trial.ts";
import { canCombine, type VariantName, VARIANTS } from "./variants.ts";

const MAX_STATES = 300;

type Kinds = readonly DrawnProperty["kind"][];
/** The kinds that need some run, without which the verdict is vacuous. */
const NEEDING_RUNS: Kinds = ["leadsTo", "refines", "atQuiescence", "temporal", "budget"];

export const appliesTo = (model: Model, name: VariantName): boolean =>
  (name !== "obsolete" || model.obsolete !== undefined) &&
  (name !== "countsVotes" || model.votes !== undefined);

/**
 * Returns the lists from which a question takes its atoms: all that the plain search sees, and those
 * on which a variant and its baseline differ. Properties over the latter expose added or omitted runs.
 */
const atomPoolsOf = async (model: Model, name: VariantName, maxStates: number) => {
  const plain = withVariants(model, []);
  const seen = await unlessRefused(atomsOf(plain, maxStates));
  if (seen === null || seen.length === 0) return [];

  const other = VARIANTS[name].baseline?.(plain) ?? withVariants(model, [name]);
  const added = ((await unlessRefused(atomsOf(other, 4 * maxStates))) ?? []).filter(
    (atom) => !seen.some((known) => isDeepStrictEqual(known, atom)),
  );
  return added.length === 0 ? [seen] : [seen, added, added];
};

const randomTrial = (prng: Prng, name: VariantName, atoms: readonly Atom[]): Trial => {
  const { kinds } = VARIANTS[name];
  const likely = kinds ? [kinds, kinds, kinds] : [ALL_KINDS, NEEDING_RUNS, NEEDING_RUNS];
  const among = prng.pick<Kinds>([...likely, ALL_KINDS, ["sometimes"], ["always", "sometimes"]]);
  const drawn = Array.from({ length: prng.pick([1, 1, 2, 2, 3]) }, () => prng.pick(among));
  const flag = prng.pick([null, null, null, null, null, "up", "inboxEmpty", "inboxEmpty"] as const);
  return {
    variants: [name],
    properties: randomProperties(prng, atoms, drawn, flag),
    // Only `check` has the option to probe properties.
    options: {
      goOn: prng.chance(0.8),
      probeProperties: prng.chance(0.2) && !VARIANTS[name].command,
    },
  };
};

/** Draws a question, and returns its trials with one variant and with a pair. */
const randomTrials = async (
  prng: Prng,
  runner: TrialRunner,
  name: VariantName,
  partners: readonly VariantName[],
  pools: readonly (readonly Atom[])[],
): Promise<readonly Trial[]> => {
  let single = randomTrial(prng, name, prng.pick(pools));
  // Most random properties are false, but a pass has the most to lose.
  for (let redraws = prng.pick([0, 2]); redraws > 0; redraws--)
    if ((await runner.searchPlainly(single))?.verdict === "violated")
      single = randomTrial(prng, name, prng.pick(pools));

  return partners.length === 0
    ? [single]
    : [single, { ...single, variants: [name, prng.pick(partners)] }];
};

/** Runs a trial. If it meets a witness, runs it again with a limit that stops it before its end. */
async function* outcomesOf(
  runner: TrialRunner,
  trial: Trial,
): AsyncGenerator<Trial & TrialOutcome> {
  const outcome = await runner.run(trial);
  if (outcome === null) return;
  yield { ...trial, ...outcome };

  const { states = 0, properties } = outcome.result;
  const hasWitness = properties.some(({ status }) => status === "met");
  if (hasWitness && states > 2 && trial.options.maxStates === undefined)
    yield* outcomesOf(runner, { ...trial, options: { ...trial.options, maxStates: states - 1 } });
}

/** Yields nothing if the model is too large. Each question has its own random numbers. */
export async function* runTrials(
  family: ModelFamily,
  seed: number,
): AsyncGenerator<Trial & TrialOutcome> {
  const { variants, partners = [], sweeps = [], maxStates = MAX_STATES } = family;
  const model = family.draw(prngOf(seed, 0));
  const names = variants.filter((name) => appliesTo(model, name));
  const partnersOf = (name: VariantName): readonly VariantName[] =>
    [...names, ...partners].filter((other) => appliesTo(model, other) && canCombine(name, other));

  const pools = await atomPoolsOf(model, names[0]!, maxStates);
  if (pools.length === 0) return;

  const runner = new TrialRunner(model, 4 * maxStates);
  const trials = sweeps.flatMap((sweep) => trialsOfSweep(sweep, pools.at(-1)!));
  if (family.isSystematic)
    trials.push(...names.flatMap((name) => trialsOfVariant(name, partnersOf(name), pools[0]![0]!)));
  for (let question = 1; question <= family.questions; question++) {
    const name = names[(seed + question) % names.length]!;
    trials.push(
      ...(await randomTrials(prngOf(seed, question), runner, name, partnersOf(name), pools)),
    );
  }

  for (const trial of trials) yield* outcomesOf(runner, trial);
}
