import type { Law } from "./law.ts";
import { OF_ADVERSARY } from "./of-adversary.ts";
import { OF_ALL_ROUNDS } from "./of-all-rounds.ts";
import { OF_CHOICES } from "./of-choices.ts";
import { OF_CLIENTS } from "./of-clients.ts";
import { OF_DEFERRAL } from "./of-deferral.ts";
import { OF_FLOWS } from "./of-flows.ts";
import { OF_FORMULAS } from "./of-formulas.ts";
import { OF_LANGUAGE } from "./of-language.ts";
import { OF_LEMMAS } from "./of-lemmas.ts";
import { OF_LIVENESS } from "./of-liveness.ts";
import { OF_METHODS } from "./of-methods.ts";
import { OF_MUTANTS } from "./of-mutants.ts";
import { OF_PROOFS } from "./of-proofs.ts";
import { OF_REDUCTIONS } from "./of-reductions.ts";
import { OF_REFINEMENT } from "./of-refinement.ts";
import { OF_REPORTS } from "./of-reports.ts";
import { OF_ROUNDS } from "./of-rounds.ts";
import { OF_RUNS } from "./of-runs.ts";
import { OF_SPELLING } from "./of-spelling.ts";
import { OF_SYMBOLIC_GRAPHS } from "./of-symbolic-graphs.ts";
import { OF_THREADS } from "./of-threads.ts";
import { OF_TIME } from "./of-time.ts";
import { OF_COMMANDS } from "./of-commands.ts";
import { OF_TRAITORS } from "./of-traitors.ts";

export const LAWS: readonly Law[] = [
  ...OF_METHODS,
  ...OF_MUTANTS,
  ...OF_REDUCTIONS,
  ...OF_DEFERRAL,
  ...OF_CHOICES,
  ...OF_RUNS,
  ...OF_REPORTS,
  ...OF_LIVENESS,
  ...OF_FORMULAS,
  ...OF_LANGUAGE,
  ...OF_COMMANDS,
  ...OF_TRAITORS,
  ...OF_ROUNDS,
  ...OF_ADVERSARY,
  ...OF_CLIENTS,
  ...OF_TIME,
  ...OF_REFINEMENT,
  ...OF_SPELLING,
  ...OF_THREADS,
  ...OF_PROOFS,
  ...OF_FLOWS,
  ...OF_ALL_ROUNDS,
  ...OF_LEMMAS,
  ...OF_SYMBOLIC_GRAPHS,
];
