/** Replaces `entry.ts` in the browser bundle, which leaves the other methods out to stay small. */
import { UsageError } from "../../../base/errors.ts";
import type * as node from "./entry.ts";

const searchAlone: typeof node.checkByPortfolio = (options, check) => check(options);
const refusalOf = (method: string) => (): Promise<never> =>
  Promise.reject(new UsageError(`method ${method}: it needs Node`));
const refuseLemmas: typeof node.checkByLemmas = refusalOf("lemmas");
const refuseSimulation: typeof node.checkBySimulation = refusalOf("simulation");

export {
  searchAlone as checkByPortfolio,
  refuseLemmas as checkByLemmas,
  refuseSimulation as checkBySimulation,
};
