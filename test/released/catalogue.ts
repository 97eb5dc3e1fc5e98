/** The members of the catalogue's models, their pinned results, and the values of their defaults. */
import { parameterNamesOf } from "../../checks/model/instance/parameters.ts";
import type { Model } from "../../models/language/protocol.ts";
import { loadCatalogue } from "./checkout.ts";
import { type Fact, factsAbout } from "./surface.ts";

/** The numbers of nodes and of traitors at which each default is evaluated. */
const SIZES = [
  [2, 2],
  [3, 0],
  [4, 1],
  [5, 1],
  [7, 2],
  [10, 2],
] as const;

export const catalogueFacts = (root: string): readonly Fact[] =>
  loadCatalogue(root).flatMap((model) =>
    Object.entries(partsOf(model)).flatMap(([part, words]) =>
      factsAbout(`model ${model.name}, ${part}`, words),
    ),
  );

const partsOf = (model: Model): Readonly<Record<string, readonly string[]>> => ({
  parameters: parameterNamesOf(model),
  defaults: Object.entries(model.defaults ?? {}).map(
    ([name, compute]) => `${name}=${valuesOf(compute).join()}`,
  ),
  thresholds: Object.keys(model.thresholds ?? {}),
  rules: Object.entries(model.rules).flatMap(([role, rules]) =>
    Object.keys(rules).map((tag) => `${role}.${tag}`),
  ),
  properties: Object.keys(model.properties),
  scenarios: Object.keys(model.scenarios),
  bugs: Object.keys(model.bugs),
  "pinned scenarios": Object.entries(model.scenarios).flatMap(([name, { expect }]) => {
    if (expect === undefined) return [];
    if (expect.verdict === "violated") return pinned(name, [expect.property, expect.length]);
    return pinned(name, [expect.states, expect.generated, expect.depth]);
  }),
  "pinned bugs": Object.entries(model.bugs).flatMap(([name, bug]) =>
    pinned(name, [bug.breaks, bug.length]),
  ),
});

const pinned = (name: string, results: readonly (string | number | undefined)[]): string =>
  `${name}=${results.join()}`;

/** Every other parameter has a value of its own, which follows from the length of its name. */
const valuesOf = (compute: (given: object) => unknown): readonly string[] => {
  const values = SIZES.map(([nodes, traitors]) => {
    const given: Readonly<Record<string, number>> = { nodes, traitors };
    const get = (_: object, name: string): number => given[name] ?? nodes + name.length;
    return JSON.stringify(compute(new Proxy({}, { get })));
  });
  return new Set(values).size === 1 ? values.slice(0, 1) : values;
};
