/**
 * Fills in the parts that an author may leave out, so that readers of a model need not handle their
 * absence. A malformed part is kept as it is, for the checker to report.
 */
import { isRecord } from "./arguments.ts";
import type { Scenario } from "./protocol-scenarios.ts";
import type { Model } from "./protocol-types.ts";
import type { Vocabulary, WrittenVocabulary } from "./protocol-vocabulary.ts";
import { Schema as S } from "./schema.ts";

export const completeVocabulary = (written: WrittenVocabulary): Vocabulary => {
  const { parameters = S.Struct({}) } = { ...written };
  return { ...written, parameters };
};

const completeScenario = (scenario: Scenario): Scenario =>
  isRecord(scenario) && scenario.parameters === undefined
    ? { ...scenario, parameters: {} }
    : scenario;

type WrittenModel = Omit<Model, "source"> & Partial<Pick<Model, "source">>;

export const completeModel = (model: WrittenModel): Model => {
  const { source = "", scenarios } = model;
  if (!isRecord(scenarios)) return { ...model, source };
  const completed = Object.entries(scenarios).map(([name, one]) => [name, completeScenario(one)]);
  return { ...model, source, scenarios: Object.fromEntries(completed) };
};
