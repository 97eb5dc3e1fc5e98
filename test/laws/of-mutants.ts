/**
 * The law of methods on mutants of the catalogue. A mutant is a realistic wrong protocol, and keeps its
 * own properties here. It also keeps its hints for the engines, although the slip may have made them
 * false, since a check must notice that.
 */
import { strict as assert } from "node:assert";
import { cached } from "../../checks/base/collections.ts";
import { picked } from "../../checks/base/values.ts";
import { check } from "../../checks/analyses/check/check.ts";
import { sourceOfLoaded } from "../../checks/io/mutants/model-source.ts";
import { mutantOf, withRulesOf } from "../../checks/model/mutant.ts";
import type { Model } from "../../models/language/protocol.ts";
import { type Prng, prngOf } from "../fuzz/prng.ts";
import { law } from "./law.ts";
import { SMALL_SCENARIOS } from "./methods/families.ts";
import { appliesTo } from "./methods/sample.ts";
import { TrialRunner, unlessRefused } from "./methods/trial.ts";
import { canCombine, type VariantName, VARIANTS } from "./methods/variants.ts";

const MAX_STATES = 3_000;

const OF_ROUNDS = ["composition", "abstraction", "fastest"] as const;
const OF_MESSAGES = [
  "symmetric",
  "reduce",
  "countsVotes",
  "obsolete",
  "fastest",
  "lemmas",
  "race",
  "simulation",
] as const;

/** Returns a model's source, and those of its sites whose slip changes some rule call of the scenario. */
const sitesOf = cached(async (model: Model) => {
  const source = await sourceOfLoaded({ model, module: null });
  const sites = new Set<(typeof source.sites)[number]>();
  const instrumented = await source.withSiteListener(
    (site, differs) => void (differs && sites.add(site)),
  );
  // Loading the model has evaluated sites outside its rules.
  sites.clear();
  await unlessRefused(check(withRulesOf(model, instrumented), { maxStates: MAX_STATES }));
  return { source, sites: source.sites.filter((site) => sites.has(site)) };
});

/** Returns each variant that applies to a model, alone and in one random pair. */
const combinationsFor = (model: Model, prng: Prng): readonly (readonly VariantName[])[] => {
  const all: readonly VariantName[] = model.vocabulary.synchronous ? OF_ROUNDS : OF_MESSAGES;
  const names = all.filter((name) => appliesTo(model, name));
  return names.flatMap((name) => {
    const partners = names.filter((other) => canCombine(name, other));
    return partners.length === 0 ? [[name]] : [[name], [name, prng.pick(partners)]];
  });
};

export const OF_MUTANTS = [
  law({
    name: "methods-mutants",
    statement: "no method or reduction claims more than the plain search about a mutant",
    draw: (prng) => prng.below(2 ** 30),
    test: async (seed) => {
      const prng = prngOf(seed, 0);
      const model = prng.pick(SMALL_SCENARIOS);
      const { source, sites } = await sitesOf(model);
      if (sites.length === 0) return null;

      const site = prng.pick(sites);
      const mutant = {
        ...(await mutantOf(model, source, site)),
        ...picked(model, "obsolete", "votes", "recursion"),
      };
      const name = `${model.name} > ${Object.keys(model.scenarios)[0]}, mutant ${site.id}`;
      const runner = new TrialRunner(mutant, MAX_STATES);
      const question = { variants: [], properties: [], options: { goOn: true } };
      // Many mutants have no bound on their states, and other methods take long to give up on those.
      if ((await runner.searchPlainly(question)) === null) return null;

      const labels: string[] = [];
      for (const variants of combinationsFor(mutant, prng)) {
        const outcome = await runner.run({ ...question, variants });
        if (outcome === null) continue;

        const { result, plain, discrepancies } = outcome;
        assert.ok(
          discrepancies.length === 0,
          `${name}, ${variants.join(" + ")}: ${discrepancies.join("; ")}`,
        );
        const used = variants.filter((variant) => VARIANTS[variant].wasUsed(result, plain));
        labels.push(...used.map((variant) => `${variant}: ${plain.verdict}`));
      }
      return labels.length === 0 ? null : labels;
    },
    covers: ["symmetric", "reduce", "lemmas", "simulation"].flatMap((name) => [
      `${name}: violated`,
      `${name}: holds-within-bounds`,
    ]),
    quickModels: 12,
    cost: 25,
  }),
];
