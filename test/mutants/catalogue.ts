/** All mutants, in the order of the engine's data flow. */
import type { Mutant } from "./mutant.ts";
import { ALL_ROUNDS } from "./of-all-rounds.ts";
import { ANALYSES } from "./of-analyses.ts";
import { APPLICATIONS } from "./of-applications.ts";
import { CHOICES } from "./of-choices.ts";
import { CONSENSUS } from "./of-consensus.ts";
import { COUNTEREXAMPLES } from "./of-counterexamples.ts";
import { EVIDENCE } from "./of-evidence.ts";
import { EXPLORATION } from "./of-exploration.ts";
import { FAULTS } from "./of-faults.ts";
import { FLOWS } from "./of-flows.ts";
import { FORMULAS } from "./of-formulas.ts";
import { COMPOSITION } from "./of-composition.ts";
import { FUNCTIONS } from "./of-functions.ts";
import { HISTORIES } from "./of-histories.ts";
import { LEMMAS } from "./of-lemmas.ts";
import { LIMITS } from "./of-limits.ts";
import { LIVENESS } from "./of-liveness.ts";
import { METHODS } from "./of-methods.ts";
import { PORTFOLIO } from "./of-portfolio.ts";
import { PROGRAMS } from "./of-programs.ts";
import { PROOFS } from "./of-proofs.ts";
import { LOGS } from "./of-logs.ts";
import { RACES } from "./of-races.ts";
import { REFINEMENT } from "./of-refinement.ts";
import { REPORTS } from "./of-reports.ts";
import { LARGE_ROUNDS } from "./of-large-rounds.ts";
import { ROUNDS } from "./of-rounds.ts";
import { SAMPLING } from "./of-sampling.ts";
import { SYMBOLIC_GRAPHS } from "./of-symbolic-graphs.ts";
import { TABLES } from "./of-tables.ts";
import { TIME } from "./of-time.ts";
import { TRAITORS } from "./of-traitors.ts";
import { DEFERRAL } from "./of-deferral.ts";
import { PARTIAL_ORDER } from "./of-partial-order.ts";
import { SOUNDNESS } from "./of-soundness.ts";
import { VERSIONS } from "./of-versions.ts";
import { STORES } from "./of-stores.ts";

export const MUTANTS: readonly Mutant[] = [
  ...TABLES,
  ...EXPLORATION,
  ...CHOICES,
  ...FAULTS,
  ...STORES,
  ...TIME,
  ...LIMITS,
  ...ROUNDS,
  ...LARGE_ROUNDS,
  ...TRAITORS,
  ...ANALYSES,
  ...APPLICATIONS,
  ...CONSENSUS,
  ...PORTFOLIO,
  ...PROGRAMS,
  ...SAMPLING,
  ...LOGS,
  ...HISTORIES,
  ...RACES,
  ...COUNTEREXAMPLES,
  ...LIVENESS,
  ...FORMULAS,
  ...SOUNDNESS,
  ...EVIDENCE,
  ...VERSIONS,
  ...PARTIAL_ORDER,
  ...DEFERRAL,
  ...REFINEMENT,
  ...FUNCTIONS,
  ...PROOFS,
  ...FLOWS,
  ...ALL_ROUNDS,
  ...LEMMAS,
  ...SYMBOLIC_GRAPHS,
  ...METHODS,
  ...COMPOSITION,
  ...REPORTS,
];
