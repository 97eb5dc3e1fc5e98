/**
 * Lists the caveats of a trace-validation verdict for the report: what the verdict assumes about
 * the network, the nodes and time, and what was not checked.
 */
import { counted, listed } from "../../base/text.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { MessageType, Node } from "../../model/instance.ts";
import { isLiveness, isWitnessKind } from "../../model/kinds.ts";
import { holdsCountdown, runningCountdownsIn } from "../../model/schema/countdowns.ts";
import { type LogCaveat, logCaveat } from "../../results/log-caveats.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import type { Feed } from "../lines/feed.ts";
import type { NodeLines } from "../lines/line.ts";
import type { LogSetup } from "../lines/setup.ts";
import type { SearchParts } from "../search/run.ts";

const networkFaultsText = ({ network, duplicate }: MessageType): string => {
  const isRepeated = network === "set" || duplicate >= 0;
  if (network === "bag" || network === "set")
    return isRepeated ? "lost, reordered or duplicated" : "lost or reordered";
  return isRepeated ? "lost or duplicated" : "lost";
};

/** Lists the assumptions about the network and the logs that apply to every verdict. */
export const assumptionsOf = (
  { setup: { instance, mapping }, network }: SearchParts,
  { logs, doubtful, unassigned }: Feed,
): readonly LogCaveat[] => {
  const withoutNotices = instance.nodes
    .filter(({ index }) => logs.some((_, peer) => network.endAt(index, peer)?.seesOpen === false))
    .map(({ id }) => id);
  // Empty logs are not mentioned if the mapping sets the parameters, since it may give the model
  // more nodes than the real system has.
  const emptyLogs = mapping.parameters ? [] : logs.filter(({ length }) => length === 0);
  const fields = logs.flatMap(({ stateFields, stepFields }) => [
    ...stateFields.paths,
    ...stepFields.paths,
  ]);
  const unsetFields = [...new Set(fields.map(([name]) => name))].filter(
    (name) => !fields.some(([other, isGiven]) => other === name && isGiven),
  );
  const messages = instance.nodes.flatMap(({ receives }) => receives);
  const kinds = Map.groupBy(messages, networkFaultsText);
  const tagsOf = (types: readonly MessageType[]) =>
    [...new Set(types.map(({ tag }) => tag))].join(", ");

  return [
    ...[...kinds].map(([faults, types]) =>
      logCaveat("network", kinds.size === 1 ? "any message" : tagsOf(types), faults),
    ),
    logCaveat("unbounded"),
    instance.connections.length > 0 && logCaveat("broken-connections"),
    withoutNotices.length > 0 && logCaveat("unchecked-connections", listed(withoutNotices)),
    instance.scenario.resetsLinks === true && logCaveat("crash-keeps-messages"),
    logs.some((log) => log.isStartGiven) && logCaveat("given-start"),
    ...unsetFields.map((name) => logCaveat("unset-field", name)),
    emptyLogs.length > 0 &&
      logCaveat("empty-logs", emptyLogs.map(({ node }) => node.id).join(", ")),
    ...(doubtful
      ? [logCaveat("skipped-events", counted(doubtful.count, "line"), doubtful.first)]
      : []),
    unassigned !== null &&
      logCaveat("unassigned-lines", counted(unassigned.count, "line"), unassigned.first),
  ].filter((caveat) => caveat !== false);
};

/**
 * Lists the verdict's assumptions about time, as clauses that follow "assuming that". They name no
 * node, since the simulator merges the assumptions of many runs.
 */
export const assumptionsOfTime = (
  { instance, time }: LogSetup,
  logs: readonly NodeLines[],
  { verdict, properties }: Pick<ValidateReport, "verdict" | "properties">,
): readonly LogCaveat[] => {
  if (time === null) return [];

  const { nodes, scenario } = instance;
  const withCountdowns = logs.filter(({ node }) => holdsCountdown(node.shape));
  const timed = withCountdowns.filter((log) => log.timed > 0);
  const remedy = time.unit === null ? "at and unit" : "at";
  const withDeadlines = nodes.filter(({ inputs }) => inputs.some(({ left }) => left !== undefined));
  const pausing = withDeadlines.filter(({ faults }) => faults.pause >= 0).map(({ role }) => role);
  const unordered = properties
    .filter((property) => property.needsCommonClock)
    .map(({ name }) => name);
  const startsRunning = ({ index, shape }: Node) =>
    initialOutcomes(instance)[index]!.some(
      ({ state }) => runningCountdownsIn(shape, state).length > 0,
    );

  const passAssumptions = [
    timed.some(({ node, lastRestart }) => startsRunning(node) || lastRestart >= 0) &&
      logCaveat("time-before-start"),
    withDeadlines.length > 0 && logCaveat("punctual-timers"),
    pausing.length > 0 && logCaveat("paused-nodes", listed([...new Set(pausing)], "or")),
    scenario.delay !== undefined && logCaveat("punctual-messages"),
    withCountdowns.length > 1 && logCaveat("bounded-drift"),
    unordered.length > 0 && logCaveat("no-common-clock", ...unordered),
  ];
  return [
    timed.length > 0 && logCaveat("jitter", String(time.jitter)),
    withCountdowns.some(({ untimed }) => untimed > 0) && logCaveat("untimed-lines", remedy),
    verdict === "violated" && logCaveat("late-events"),
    ...(verdict === "explained" ? passAssumptions : []),
  ].filter((caveat) => caveat !== false);
};

/**
 * Lists what a passing validation has not checked. Only omissions that could hide a violation in
 * these logs are included.
 */
export const omissionsOf = (
  { instance: { scenario }, mapping: { unchecked = [] } }: LogSetup,
  logs: readonly NodeLines[],
  { rules, properties }: Pick<ValidateReport, "rules" | "properties">,
): readonly LogCaveat[] => {
  const undecidedProperties = properties.filter(
    ({ status, kind, needsCommonClock }) =>
      status !== "holds" && !isWitnessKind(kind) && !needsCommonClock,
  );
  const namesOf = (isLive: boolean) =>
    undecidedProperties.filter(({ kind }) => isLiveness(kind) === isLive).map(({ name }) => name);
  const detectors = [...(scenario.perfect ?? []), ...(scenario.silence ?? [])].filter((tag) =>
    rules.some(({ name, logged, unlogged }) => name.endsWith(`.${tag}`) && logged + unlogged > 0),
  );
  const nonEmptyLogs = logs.filter(({ length }) => length > 0);
  const unnumbered = nonEmptyLogs.filter(({ hasSeq }) => !hasSeq).map(({ node }) => node.id);
  const whose = unnumbered.length === nonEmptyLogs.length ? [] : unnumbered;
  const unmapped = logs.reduce((sum, log) => sum + log.unmapped, 0);
  const live = namesOf(true);
  const undecided = namesOf(false);

  return [
    live.length > 0 && logCaveat("liveness", listed(live)),
    undecided.length > 0 && logCaveat("undecidable", listed(undecided)),
    detectors.length > 0 && logCaveat("false-suspicions", listed(detectors)),
    properties.some(({ status }) => status === "holds") && logCaveat("one-explanation"),
    unnumbered.length > 0 && logCaveat("unnumbered", ...whose),
    unmapped > 0 && logCaveat("unmapped-lines", counted(unmapped, "line")),
    unchecked.length > 0 && logCaveat("unchecked-by-mapping", listed(unchecked)),
  ].filter((caveat) => caveat !== false);
};
