/** Scales the portfolio of methods down, so that it joins the search of a tiny model. */
import type {
  InternalCheckOptions,
  PortfolioServices,
} from "../../../checks/analyses/check/options.ts";
import type { PortfolioTuning } from "../../../checks/analyses/check/portfolio/tuning.ts";

const AT_ONCE = 1e-9;

export const scaledPortfolio = (
  tuning: Partial<PortfolioTuning>,
  services: PortfolioServices = {},
): InternalCheckOptions => ({
  portfolioTuning: {
    headStart: { race: AT_ONCE, shortTurn: AT_ONCE },
    workPerState: 64_000,
    ...tuning,
  },
  loadServices: async () => services,
});

export const earlyLemmas = (services: PortfolioServices = {}): InternalCheckOptions =>
  scaledPortfolio({ methods: ["lemmas"] }, services);
