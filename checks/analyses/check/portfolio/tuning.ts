/** When the methods of a check run. Decision 33 has the reasons and the measurements. */
import type { MethodRequest } from "../method-request.ts";

export type RivalMethod = MethodRequest["method"];

/** The seconds that a rival gets on the search's thread, for each second of the search. */
export const SHARES = { probe: 3, favourite: 0.9, other: 0.15 };
/** A rival may run without a pause for its share of the search's time, as if the search had run this much longer. */
export const ADVANCE_SECONDS = 2;
/** The time limit of a short turn. */
export const MAX_TURN_SECONDS = 30;

/** What tests scale down, so that rivals join the search of a tiny model. */
export interface PortfolioTuning {
  /** The methods that join the search, in the order of their turns. */
  readonly methods: readonly RivalMethod[];
  /** The seconds that the search runs alone. A search that ends sooner loads no other method. */
  readonly headStart: number;
  /** The *probe* is a brief simulation in the search's process, which ends at either of these limits. */
  readonly probe: { readonly seconds: number; readonly work: number };
  /**
   * Simulation is treated as the favourite until it has run for these seconds. Until then it also stays
   * in the search's process, since it would have to start again in another.
   */
  readonly opening: number;
  /** The seconds of search after which a plain check gives lemmas their short turn. */
  readonly shortTurnAfter: number;
  /** The units of work of a short turn. */
  readonly shortTurnWork: Readonly<Record<RivalMethod, number>>;
  /** If the option `maxStates` is below this, the search ends soon, so no other method joins it. */
  readonly minStateLimit: Readonly<Record<"race" | "shortTurn", number>>;
  /** The states of a Byzantine design's search after which lemmas on symbolic graphs may end it; null for never. */
  readonly statesBeforeProof: number | null;
  /** Converts the option `maxStates` into a limit on the work of each method in a race. */
  readonly workPerState: number;
}

export const PORTFOLIO_TUNING: PortfolioTuning = {
  methods: ["simulation", "lemmas"],
  headStart: 0.15,
  probe: { seconds: 0.8, work: 64 },
  opening: 1,
  shortTurnAfter: 3,
  shortTurnWork: { simulation: 800, lemmas: 1_500 },
  minStateLimit: { race: 1_000, shortTurn: 2 ** 20 },
  statesBeforeProof: 200_000,
  workPerState: 1 / 32,
};

/** The option for a caller that needs the search of a large Byzantine design, and not just its verdict. */
export const WITHOUT_EARLY_PROOF = { tuning: { portfolio: { statesBeforeProof: null } } };
