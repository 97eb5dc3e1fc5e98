/** A timed exhaustive search, for benchmarks that run on the resulting state graph. */
import { host } from "../checks/base/host/host.ts";
import { instanceOf } from "../checks/model/instance.ts";
import { propertiesOf } from "../checks/model/properties/checked-property.ts";
import { CheckingSearch } from "../checks/engine/search/checking-search.ts";
import type { Model } from "../models/language/protocol.ts";
import { cpuSeconds } from "./usage.ts";

const NO_LIMITS = {
  maxStates: Infinity,
  maxDepth: Infinity,
  maxMemory: Infinity,
  timeout: Infinity,
};

/** Explores a scenario with its safety properties. Returns the search and its CPU seconds. */
export const timedSearch = async (
  model: Model,
  scenario: string,
): Promise<{ readonly search: CheckingSearch; readonly searching: number }> => {
  const since = cpuSeconds();
  const instance = instanceOf(model, { scenario });
  const search = new CheckingSearch(
    instance,
    propertiesOf(instance, undefined, false),
    NO_LIMITS,
    host,
  );
  await search.run({});
  return { search, searching: cpuSeconds() - since };
};
