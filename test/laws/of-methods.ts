/**
 * The law of methods: no method, reduction or pair of them claims more than the plain search.
 *
 * It takes a model from a family, replaces its properties by random ones, and decides them through
 * the library's commands with each variant. `claims.ts` compares the results. For example, if the
 * search calls a random `leadsTo` vacuous, a pass with `countsVotes` and `reduce` violates the law.
 */
import { strict as assert } from "node:assert";
import { decides } from "./claims.ts";
import { law, type Law } from "./law.ts";
import { FAMILIES, type ModelFamily } from "./methods/families.ts";
import { ALL_KINDS } from "./methods/properties.ts";
import { runTrials } from "./methods/sample.ts";
import type { Trial, TrialOutcome } from "./methods/trial.ts";
import { COMBINATIONS, NAMES, type VariantName, VARIANTS } from "./methods/variants.ts";

const labelOf = (variants: readonly VariantName[]): string => variants.toSorted().join(" + ");

/**
 * A combination counts as tested only if all its variants have contributed to a result, and a kind
 * of property only if the result decides a property of that kind.
 */
const labelsOf = ({
  variants,
  properties,
  result,
  plain,
}: Trial & TrialOutcome): readonly string[] => {
  const decided = properties.filter(({ kind }, at) =>
    // A budget has no status: only these verdicts say whether it was used.
    kind === "budget"
      ? ["holds-within-bounds", "vacuous"].includes(result.verdict)
      : decides(result, `p${at}`),
  );
  if (decided.length === 0 || !variants.every((name) => VARIANTS[name].wasUsed(result, plain)))
    return [];
  return [
    labelOf(variants),
    ...variants.flatMap((name) => [
      `${name}: ${result.verdict}`,
      ...decided.map(({ kind }) => `${name}: ${kind}`),
    ]),
  ];
};

/** Runs that a limit cuts short cannot show that a condition holds forever, nor can random runs. */
const UNDECIDED = new Set(["timerLimits: eventuallyAlways", "simulation: holds-within-bounds"]);

/** What the families must cover together: each combination, and each variant's passes and kinds. */
export const REQUIRED_LABELS = [
  ...COMBINATIONS.map(labelOf),
  ...NAMES.flatMap((name) =>
    ["holds-within-bounds", ...(VARIANTS[name].kinds ?? ALL_KINDS)].map(
      (label) => `${name}: ${label}`,
    ),
  ),
].filter((label) => !UNDECIDED.has(label));

const lawOf = (name: string, family: ModelFamily): Law =>
  law({
    name: `methods-${name}`,
    statement: `no method or reduction claims more than the plain search: ${name}`,
    draw: (prng) => prng.below(2 ** 30),
    test: async (seed) => {
      const labels: string[] = [];
      for await (const trial of runTrials(family, seed)) {
        const { variants, properties, options, discrepancies } = trial;
        const question = JSON.stringify({ properties, options });
        assert.ok(
          discrepancies.length === 0,
          `${labelOf(variants)}: ${discrepancies.join("; ")}\n${question}`,
        );
        labels.push(...labelsOf(trial));
      }
      return labels.length === 0 ? null : labels;
    },
    // Only all families together cover `REQUIRED_LABELS`.
    covers: [],
    quickModels: family.models,
    cost: Math.ceil(500 / family.models),
  });

export const OF_METHODS = Object.entries(FAMILIES).map(([name, family]) => lawOf(name, family));
