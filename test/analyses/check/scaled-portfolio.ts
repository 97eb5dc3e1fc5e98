/** Scales the portfolio of methods down, so that it joins the search of a tiny model. */
import type {
  InternalCheckOptions,
  PortfolioServices,
} from "../../../checks/analyses/check/options.ts";
import type { PortfolioTuning } from "../../../checks/analyses/check/portfolio/tuning.ts";

export const scaledPortfolio = (
  tuning: Partial<PortfolioTuning>,
  services: PortfolioServices = {},
): InternalCheckOptions => ({
  tuning: {
    portfolio: {
      headStart: 0,
      shortTurnAfter: 0,
      minStateLimit: { race: 0, shortTurn: 2 ** 20 },
      workPerState: 64_000,
      ...tuning,
    },
  },
  loadServices: async () => services,
});

export const earlyLemmas = (services: PortfolioServices = {}): InternalCheckOptions =>
  scaledPortfolio({ methods: ["lemmas"] }, services);

/** The option `fastest` without its race, whose winner depends on the machine's speed. */
export const FASTEST_SEARCH = { fastest: true, tuning: { portfolio: { methods: [] } } } as const;
