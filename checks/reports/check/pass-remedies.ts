/**
 * Says what to do about each bound and each assumption of a pass, so that a user can widen what the
 * verdict covers. `bounds-text.ts` prints the bounds themselves.
 */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { storesOf } from "../../../models/language/store-names.ts";
import { keySource } from "../../analyses/check/diagnosis/field-bounds.ts";
import { nonEmptyTexts } from "../../base/text.ts";
import { traitorRolesOf } from "../../model/byzantine/traitors.ts";
import { withUncappedEvents } from "../../model/default-event-cap.ts";
import { assumptionRemedy } from "../../results/assumptions.ts";
import type { CheckReport } from "../../results/report.ts";
import { rowLines } from "../render/summary-text.ts";
import { filledRows, type Row } from "../render/summary.ts";
import { limitsText, resolutionOf } from "./bounds-text.ts";
import { allowsFaults } from "./fault-budgets-text.ts";
import { storeRemedies } from "./store-bounds-text.ts";

export type PassedScenario = Pick<
  CheckReport,
  "scenario" | "parameters" | "assumed" | "normalisedVersions"
> &
  Partial<Pick<CheckReport, "method" | "uncappedEvents">>;

/** Returns a row for each kind of bound and for each assumption: its name, and what to do. */
export const passRemedies = (model: Model, pass: PassedScenario): readonly Row[] => {
  const scenario = model.scenarios[pass.scenario];
  if (scenario === undefined) return [];

  const { synchronous } = model.vocabulary;
  // A proof by lemmas already lets each message arrive in any order, repeatedly or never.
  const boundsNetwork = hasMessages(model) && pass.method !== "lemmas";
  return filledRows([
    ["parameters", parametersRemedy(pass.parameters)],
    ["network", !synchronous && boundsNetwork && networkRemedy(scenario)],
    ["faults", !synchronous && faultsRemedy(model, scenario, boundsNetwork)],
    ...timeRemedies(model, scenario),
    ...pruningRemedies(scenario),
    ...environmentRemedies(model, scenario),
    ...storeRemedies(model, pass.uncappedEvents ? withUncappedEvents(scenario) : scenario),
    ["normalisation", pass.normalisedVersions && WITH_REAL_VERSIONS],
    ...(pass.assumed ?? []).map((assumption): Row => ["assumption", assumptionRemedy(assumption)]),
  ]);
};

const WITH_REAL_VERSIONS =
  "to check with real version numbers too, add a scenario with limits on the loop that writes";

export const passRemedyLines = (remedies: readonly Row[] = []): readonly string[] =>
  remedies.length === 0
    ? []
    : ["to check more:", ...rowLines(remedies.map(([name, text]) => [`  ${name}`, text]))];

const hasMessages = ({ vocabulary }: Model): boolean =>
  Object.values(vocabulary.roles).some(({ receives = {} }) => Object.keys(receives).length > 0);

/** Proposes no value, since only the model's author knows which values make sense together. */
const parametersRemedy = (parameters: PassedScenario["parameters"]): string | null => {
  const [name] = Object.keys(parameters);
  return name === undefined ? null : `try other values, as with --param ${name}=VALUE`;
};

const networkRemedy = ({ network = "bag", faults = {}, countsVotes }: Scenario): string | null => {
  const kinds = typeof network === "string" ? [network] : Object.values({ "*": "bag", ...network });
  if (kinds.some((kind) => kind !== "bag" && kind !== "set"))
    return 'it keeps messages in order; network: "bag" in the scenario reorders them';
  return kinds.includes("bag") && faults.duplicate === undefined && !countsVotes
    ? "it repeats no message; faults: { duplicate: 1 } in the scenario does"
    : null;
};

const faultsRemedy = (
  model: Model,
  { faults = {}, lossy, countsVotes }: Scenario,
  boundsNetwork: boolean,
): string => {
  if (allowsFaults(faults)) {
    // A node that stays down violates most liveness properties.
    const restarts = faults.restart ? "; give each crash a restart" : "";
    return `raise a budget in the scenario's faults, or add another kind${restarts}`;
  }

  const { roles } = model.vocabulary;
  // A `lossy` scenario loses messages already, and `countsVotes` allows no faults of messages.
  const examples = nonEmptyTexts([
    boundsNetwork && !lossy && !countsVotes && "drop: 1",
    storesOf(model.vocabulary).length > 0 && "lostReply: 1",
    "crash: 1",
    Object.values(roles).some(({ durable }) => durable !== undefined) && "restart: 1",
  ]);
  return `add some to the scenario, as with faults: { ${examples.join(", ")} }`;
};

type Remedy = Parameters<typeof filledRows>[0][number];

const timeRemedies = (model: Model, scenario: Scenario): readonly Remedy[] => {
  const { delay, discrete, resolution = 1 } = scenario;
  const hasTime = resolutionOf(model, scenario).resolution !== undefined;
  return [
    ["delay", delay !== undefined && "raise it, or remove it so that messages take any time"],
    ["discrete", discrete && "remove it to cover the instants between two ticks"],
    ["resolution", hasTime && resolution > 1 && "lower it, so that time passes in smaller steps"],
  ];
};

const pruningRemedies = ({ limits = {}, caps, within }: Scenario): readonly Remedy[] => {
  const raised = Object.entries(limits).flatMap(([tag, limit = Infinity]) =>
    limit === Infinity ? [] : [`${keySource(tag)}: ${limit + 1}`],
  );
  return [
    ["limits", limitsText(limits).length > 0 && `raise them: limits: { ${raised.join(", ")} }`],
    ["caps", caps && "raise them; no run is followed beyond a cap"],
    ["within", within && "relax this state constraint; no run is followed beyond it"],
  ];
};

const environmentRemedies = (model: Model, scenario: Scenario): readonly Remedy[] => {
  const { perfect = [], silence = [], down = [], apart = [], resetsLinks, connections } = scenario;
  return [
    [
      "detectors",
      perfect.length + silence.length > 0 &&
        scenario.faults?.suspect === undefined &&
        "they are never wrong; faults: { suspect: 1 } allows a false suspicion",
    ],
    ["start", down.length + apart.length > 0 && "also check a scenario without down and apart"],
    ["resetsLinks", resetsLinks && "remove it, so that a message can outlive a crash"],
    ["connections", connections && "compare each field with how your nodes use their sockets"],
    ["traitors", traitorRolesOf(model) !== null && "name further roles in the model's traitors"],
  ];
};
