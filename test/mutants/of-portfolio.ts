/** Mutants in the choice among the reports of the search, simulation and lemmas. */
import type { Mutant } from "./mutant.ts";

const inPortfolio = (file: string) =>
  ({
    class: "unsound verdict",
    file: `checks/analyses/check/portfolio/${file}.ts`,
    tests: ["test/analyses/check/portfolio.test.ts"],
  }) as const;

export const PORTFOLIO: readonly Mutant[] = [
  {
    name: "late-proof-replaces-the-violation-of-the-search",
    ...inPortfolio("race"),
    find: 'verdict === "violated" ? searched',
    replace: "false ? searched",
  },
  {
    name: "interrupted-check-passes-by-an-early-proof",
    ...inPortfolio("short-turn"),
    find: 'answer.verdict === "violated"',
    replace: "true",
  },
  {
    name: "verdict-at-max-states-depends-on-the-head-start",
    ...inPortfolio("entry"),
    find: 'fastest && report.stopped === "states"',
    replace: "false",
  },
];
