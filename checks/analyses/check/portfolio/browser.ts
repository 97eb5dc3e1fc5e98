/** Replaces `entry.ts` in the browser bundle, which leaves the other methods out to stay small. */
import { UsageError } from "../../../base/errors.ts";
import type * as node from "./entry.ts";

const searchAlone: typeof node.checkByPortfolio = (options, check) => check(options);
const refuse: typeof node.checkByLemmas = () =>
  Promise.reject(new UsageError("method lemmas: it needs Node"));

export { searchAlone as checkByPortfolio, refuse as checkByLemmas, refuse as checkBySimulation };
