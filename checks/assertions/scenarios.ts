/** Chooses the scenarios that an assertion on a model checks. */
import type { Model } from "../../models/language/protocol.ts";
import { listed } from "../base/text.ts";
import { validateParts } from "../model/validation/parts.ts";
import type { CheckOptions } from "../results/check-options.ts";

/**
 * Returns the options of each check, at least one. A test that chooses no scenario is about each
 * that is meant to pass and is not `nightly`. If there is none, it is about the first.
 * @param seeksTrace whether the test expects a trace. The first scenario may supply that too,
 *   whatever it expects.
 */
export const selectionsOf = <Options extends CheckOptions>(
  model: Model,
  options: Options,
  seeksTrace: boolean,
): readonly Options[] => {
  if ((options.scenario ?? options.bug ?? options.from) !== undefined) return [options];
  validateParts(model);

  const selected = options.seek === undefined ? options.properties : [options.seek];
  const checks = Object.entries(model.scenarios).flatMap(([scenario, written], at): Options[] => {
    if (seeksTrace && at === 0) return [options];
    const { expect, nightly, skip = [] } = written;
    if (nightly || (expect !== undefined && expect.verdict !== "holds-within-bounds")) return [];

    // The scenario's method cannot decide a property that it skips.
    const properties = selected?.filter((name) => !skip.includes(name));
    if (properties?.length === 0) return [];
    return [{ ...options, ...(at > 0 && { scenario }), ...(options.properties && { properties }) }];
  });

  // The mutants of one scenario are tried in the others too.
  const [first = options, ...others] = checks;
  return [first, ...others.map((check) => ({ ...check, mutate: false }))];
};

/** Names the scenarios that a test leaves out: nightly ones, and those that violate its property. */
export const leftOutTexts = (model: Model, options: CheckOptions): readonly string[] => {
  if ((options.scenario ?? options.bug ?? options.from) !== undefined) return [];

  const [first] = Object.keys(model.scenarios);
  const checked = new Set(
    selectionsOf(model, options, false).map(({ scenario = first }) => scenario),
  );
  const others = Object.entries(model.scenarios).filter(([name]) => !checked.has(name));
  const nightly = others.flatMap(([name, scenario]) => (scenario.nightly ? name : []));
  return [
    ...(nightly.length > 0 ? [`not checked, since nightly: ${listed(nightly)}`] : []),
    ...others.flatMap(([name, { expect }]) =>
      expect?.verdict === "violated" && options.properties?.includes(expect.property)
        ? `not checked, since it is meant to violate ${expect.property}: ${name}`
        : [],
    ),
  ];
};
