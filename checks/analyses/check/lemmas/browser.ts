/** Replaces `method.ts` in the browser bundle, which leaves the prover out to stay small. */
import { UsageError } from "../../../base/errors.ts";
import type * as node from "./method.ts";

const searchAlone: typeof node.raceWithLemmas = (options, check) => check(options);
const refuse: typeof node.checkByLemmas = () =>
  Promise.reject(new UsageError("method lemmas: it needs Node"));

export { searchAlone as raceWithLemmas, refuse as checkByLemmas };
