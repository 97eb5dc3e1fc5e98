/**
 * Runs `compare` on a user's own model. The module's export `agreement` says what the nodes have
 * decided. This file validates that export, fills in its defaults, and rejects models that
 * `compare` cannot measure.
 */
import type { Agreement, Model, Scenario } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { exactly, FUNCTION, isListOf, TABLE, TEXT } from "../../base/options.ts";
import { instanceOf } from "../../model/instance.ts";
import { declaresCountdown } from "../../model/schema/countdowns.ts";
import { anything, each, maybe, record } from "../../model/validation/validators.ts";
import type { ComparedProtocol } from "../../results/compare-report.ts";
import { measureProtocol } from "./compare.ts";
import {
  defaultScenario,
  validateGivenScenario,
  type ComparedModule,
  withResultChecks,
} from "./own-model.ts";
import type { RunCheck } from "./run-check.ts";

type Given = Pick<Agreement, "decided"> & Partial<Omit<Agreement, "model">>;

const validateGiven = record<Given>({
  decided: each(FUNCTION),
  because: maybe(TEXT),
  scenario: maybe(anything),
  shared: maybe(exactly(true)),
  again: maybe(TABLE),
  lies: maybe(TABLE),
});

/**
 * Measures a user's own model for `compare`, as the module's export `agreement` describes it.
 * @throws UsageError if that export is missing or invalid, or the model cannot be measured.
 */
export const compareOwn = (
  { path, model, exports }: ComparedModule,
  runCheck: RunCheck,
): Promise<ComparedProtocol> => {
  if (exports["agreement"] === undefined)
    throw new UsageError(
      `${path} must say what its nodes have decided: ` +
        "export const agreement = { decided: { ROLE: (node) => [...] } }",
    );
  validateGiven(exports["agreement"], path, "agreement");
  const given = exports["agreement"] as Given;
  const scenario =
    given.scenario === undefined
      ? defaultScenario(withQuorums(model))
      : validateGivenScenario(model, given.scenario, `${path}: agreement`);
  const obstacle = obstacleIn(model, scenario);
  if (obstacle !== null) throw new UsageError(`${path} cannot be compared: ${obstacle}`);
  const decided = withResultChecks(model, given.decided, `${path}: agreement: decided`, [
    "a list of texts or numbers",
    (value) => isListOf(value, (item) => ["string", "number"].includes(typeof item)),
  ]);
  const { nodes } = instanceOf({ ...model, scenarios: { given: scenario }, bugs: {} }, {});
  if (nodes.filter(({ role }) => role in decided).length < 2)
    throw new UsageError(`${path}: agreement: decided must cover at least two nodes`);
  const because = [given.because ?? [], given.again === undefined ? NEXT : []].flat().join(" ");
  const agreement = { ...given, model: path, because, scenario, decided };
  return measureProtocol(model, agreement, runCheck, false);
};

/**
 * Returns a copy of the model that has only its first scenario, with all default parameters written
 * out. This freezes the quorum sizes: otherwise a default such as 2t + 1 would shrink when
 * `compare` sets the number of traitors t to 0.
 */
const withQuorums = (model: Model): Model => {
  const { scenario, parameters } = instanceOf(model, {});
  return { ...model, scenarios: { first: { ...scenario, parameters: { ...parameters } } } };
};

const NEXT = 'Without "again", the next decision is taken to cost as much as the first.';

/**
 * Says why `compare` cannot measure a model; null if it can. For example, `compare` starts searches
 * from the node states and messages at the end of a run, which is not enough for a model that also
 * depends on time or on the history variable.
 */
const obstacleIn = ({ vocabulary, joint, traitors }: Model, scenario: Scenario): string | null => {
  if (vocabulary.synchronous) return "it runs in synchronous rounds, in which no node crashes";
  if (joint !== undefined) return "it has joint steps, whose messages cannot be counted";
  if (typeof traitors === "object") return "it confines traitors to roles, but any server may lie";
  const isTimed = Object.values(vocabulary.roles).some(({ state }) => declaresCountdown(state));
  if (isTimed || scenario.delay !== undefined) return "it measures time";
  return scenario.within?.observation["history"] === undefined
    ? null
    : "its scenario is bounded by the history variable";
};
