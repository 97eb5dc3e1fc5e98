/**
 * Trace validation: checks whether some run of a model explains the logs of a real system, and
 * whether that run satisfies the model's invariants.
 *
 * A run explains the logs if each node takes its logged steps in order, with the logged results,
 * and every received message was sent before. For example, a participant's line "received Commit"
 * is rejected unless the model's coordinator sends `Commit` in one of its steps. No common clock is
 * needed. The logs are streamed through four stages, each in a folder:
 *
 * 1. `input` parses text into JSON objects.
 * 2. `lines` assigns the objects to nodes, and translates them to steps of the model.
 * 3. `search` looks for a run that takes all these steps.
 * 4. `explanation` says why a line is rejected, or an invariant violated.
 */
import type { Model } from "../../models/language/protocol.ts";
import { Deadline } from "../base/deadline.ts";
import { host } from "../base/host/host.ts";
import { Pacer } from "../base/pacer.ts";
import { limitsOf, memoryLimitOf } from "../engine/search/limits.ts";
import { toJsonRecord } from "../model/schema/to-json.ts";
import { refusalsUnlessAccepted } from "../results/accepts-option.ts";
import { UNSTOPPED } from "../results/constants.ts";
import { classifiedLogCaveat, logCaveat, logCaveatText } from "../results/log-caveats.ts";
import type { Logs, LogSource } from "../results/log.ts";
import type { Stop } from "../results/report.ts";
import type { LineCounts, ValidateOptions, ValidateReport } from "../results/validate-report.ts";
import { catchModelDefects, reportIdentityOf } from "../analyses/check/identity.ts";
import { assumptionsOf, assumptionsOfTime, omissionsOf } from "./explanation/assumptions.ts";
import { rejectionOf } from "./explanation/rejection.ts";
import { violationExcerpt } from "./explanation/violation.ts";
import { validateOptions } from "./input/options.ts";
import { logSourcesOf } from "./input/sources.ts";
import { ReadingWarnings } from "./input/warnings.ts";
import { Feed } from "./lines/feed.ts";
import { logBoundsOf, logNameOf, type LogSetup, setupOf } from "./lines/setup.ts";
import { LogInvariants } from "./search/invariants.ts";
import { LoggedOrders } from "./search/logged-order.ts";
import type { RunPoint } from "./search/run.ts";
import { LogSearch } from "./search/search.ts";
import { RuleUsage } from "./rule-usage.ts";

/** The interval at which growing logs are polled while they have no new lines. */
const POLL_SECONDS = 0.02;

/**
 * Searches for a run of the model in which each node takes the steps that the logs record.
 * @param inWorld pass this only for logs of simulated hosts, whose lines carry the simulator's
 * timestamps. The callback receives the verdict's assumptions about time.
 * @throws UsageError for an unknown name or a malformed line.
 */
export const validateSources = async (
  model: Model,
  sources: readonly LogSource[],
  options: ValidateOptions = {},
  inWorld?: (assumptions: readonly string[]) => void,
): Promise<ValidateReport> => {
  const deadline = new Deadline(options.timeout);
  const { scenario = options.mapping?.scenario, bug } = options;
  const identity = reportIdentityOf(model, { ...(scenario && { scenario }), ...(bug && { bug }) });
  const header = { ...identity, bounds: logBoundsOf(options), warnings: [] };

  const runValidation = async (): Promise<ValidateReport> => {
    const setup = setupOf(model, identity.scenario, options, inWorld !== undefined);
    const parameters = toJsonRecord(setup.instance.parameters);
    const { ofTime: timeAssumptions, ...result } = await runSearch(
      setup,
      sources,
      options,
      deadline,
    );
    inWorld?.(timeAssumptions);
    return { ...header, parameters, ...result, problem: null, seconds: deadline.elapsedSeconds };
  };
  return catchModelDefects(model, options, runValidation, (defect) => ({
    ...header,
    parameters: {},
    assumptions: [],
    lines: { read: 0, explained: 0, undone: 0, skipped: 0 },
    nodes: [],
    rules: [],
    properties: [],
    violation: null,
    rejection: null,
    excerpt: null,
    ...UNSTOPPED,
    ...defect,
    seconds: deadline.elapsedSeconds,
  }));
};

/** Runs the search, and returns the parts of the report that depend on it. */
const runSearch = async (
  setup: LogSetup,
  sources: readonly LogSource[],
  options: ValidateOptions,
  deadline: Deadline,
) => {
  const invariants = new LogInvariants(setup, options.properties);
  const usage = new RuleUsage(setup);
  const feed = new Feed(setup, sources, options.follow !== undefined);
  const orders = new LoggedOrders(setup, feed, options.properties);
  const onSettled = (point: RunPoint): void => {
    usage.add(point);
    orders.add(point);
  };
  const search = new LogSearch(setup, feed.logs, invariants, {
    maxCalls: options.maxStates ?? 1_000_000,
    onSettled,
  });
  const { parts } = search;
  const { logs, run } = parts;
  const lineCounts = (): LineCounts => {
    const read = logs.reduce((sum, { length, repeated }) => sum + length - repeated, 0);
    return { read, explained: run.tip.position, undone: usage.undone, skipped: feed.skipped };
  };

  let stop: Stop;
  try {
    stop = await searchUntilStopped(search, feed, options, deadline, lineCounts);
  } finally {
    await feed.close();
  }

  const { outcome } = search;
  const hasFailed = outcome !== null && outcome !== "explained" && outcome !== "violated";
  const [obstacle] = hasFailed ? search.goToFailure() : [];
  for (const point of run.points.slice(1)) {
    usage.add(point);
    if (outcome === "explained") orders.add(point);
  }
  const inOrder = outcome === "explained" ? orders.finish() : undefined;
  const violation = inOrder?.isCertain ? inOrder.violation : run.tip.violation;
  const { node, line } = (violation ?? inOrder?.violation)?.move ?? {};
  const at = node && line ? { node: node.id, file: line.file, line: line.number } : null;

  const verdictOf = (): ValidateReport["verdict"] => {
    if (violation !== null) return "violated";
    if (outcome === "explained") return usage.isExercised ? "explained" : "vacuous";
    return outcome === "not-explained" && stop.stopped === null ? outcome : "budget-exceeded";
  };
  const verdict = verdictOf();
  const { rules } = usage;
  const doubt = verdict === "explained" ? inOrder : undefined;
  const properties = invariants.report(violation?.property ?? null, verdict === "explained");
  const timeAssumptions = assumptionsOfTime(setup, logs, { verdict, properties });
  const assumed = [
    ...assumptionsOf(parts, feed),
    ...timeAssumptions,
    ...(verdict === "explained" ? omissionsOf(setup, logs, { rules, properties }) : []),
    ...(doubt === undefined
      ? []
      : [
          logCaveat(
            "violated-in-order",
            doubt.violation.property,
            doubt.order,
            at === null ? "an unlogged step" : `${at.file}:${at.line}`,
          ),
        ]),
  ];
  return {
    verdict,
    ofTime: timeAssumptions.map(logCaveatText),
    assumptions: assumed.map(logCaveatText),
    assumed,
    ...(verdict === "explained" &&
      refusalsUnlessAccepted(assumed.map(classifiedLogCaveat), options.accepts)),
    lines: lineCounts(),
    nodes: logs
      .map(({ node, length, shared, stateFields }) => ({
        node: node.id,
        name: logNameOf(setup, node) ?? node.id,
        lines: length - shared + (usage.shared[node.index] ?? 0),
        compared: stateFields.given,
      }))
      .filter(({ lines }) => lines > 0),
    rules,
    properties: properties.map((property) =>
      property.name === doubt?.violation.property
        ? { ...property, status: "not-judged" as const }
        : property,
    ),
    violation: violation && { property: violation.property, at },
    rejection: null,
    excerpt: run.tip.violation && violationExcerpt(parts, run.tip.violation),
    ...(obstacle !== undefined && violation === null && rejectionOf(parts, obstacle)),
    ...(violation === null ? stop : UNSTOPPED),
  };
};

/** Feeds lines to the search until it has an outcome, or a limit is reached. */
const searchUntilStopped = async (
  search: LogSearch,
  feed: Feed,
  { signal, follow, onLines, maxMemory }: ValidateOptions,
  deadline: Deadline,
  lineCounts: () => LineCounts,
): Promise<Stop> => {
  const limits = limitsOf(
    { ...(maxMemory && { maxMemory }), timeout: deadline.remainingSeconds },
    host,
  );
  const pacer = new Pacer(host, { ...limits, signal });
  const cursorOf = (node: number) => search.parts.run.nodes[node]!.cursor;
  /**
   * True if the user stopped `--follow` while the search was waiting for more log lines. A
   * rejection is then uncertain, since a later line might have explained the failing line.
   */
  let isCutShort = false;
  while (search.outcome === null) {
    let isWaiting = !(await feed.read(cursorOf, search.needed)) && search.needed.length > 0;
    // `markEnds` tells the search that a log has no further lines. After the user has interrupted
    // `--follow`, that may be untrue: a rejected line might have been explained by a later one. So
    // first let the search use up the lines that it has. A rejection up to then is certain, and
    // only a rejection after `markEnds` is in doubt (`isCutShort`).
    if (follow?.aborted !== true) feed.markEnds();
    else if (isWaiting && feed.isDone) {
      search.decideEarly();
      isCutShort = search.outcome === null;
      isWaiting = false;
      feed.markEnds();
    }

    if (isWaiting) search.decideEarly();
    if (search.outcome === null) search.advance();
    if (search.outcome !== null || !(isWaiting || pacer.shouldYield)) continue;

    onLines?.(lineCounts(), pacer.seconds);
    const stopped = await pacer.pause(isWaiting ? POLL_SECONDS : undefined);
    if (stopped !== null) return { stopped, memoryLimit: memoryLimitOf(limits, stopped) };
  }

  if (search.outcome === "not-explained" && isCutShort)
    return { ...UNSTOPPED, stopped: "interrupt" };
  if (search.outcome === "undecided") return { ...UNSTOPPED, stopped: "depth" };
  return search.outcome === "over-budget" ? { ...UNSTOPPED, stopped: "states" } : UNSTOPPED;
};

/**
 * Checks that what a real system has logged is something its model can do, by searching for a run
 * of the model that explains every line.
 *
 * @throws UsageError for an invalid option, or for a malformed line, with its file and line number.
 * @example
 * ```ts
 * import { validate } from "strategos";
 * import commit from "strategos/models/two-phase-commit";
 *
 * const report = await validate(commit, [
 *   { node: "coordinator", on: "Begin" },
 *   { node: "participant1", on: "Prepare", from: "coordinator" },
 * ]);
 * report.verdict; // => "explained"
 * ```
 * @category Validating logs
 */
export const validate = async (
  model: Model,
  logs: Logs,
  options: ValidateOptions = {},
): Promise<ValidateReport> => {
  validateOptions(options);
  const warnings = new ReadingWarnings();
  const sources = logSourcesOf(logs, warnings.warn);
  return warnings.addTo(await validateSources(model, sources, options), options.accepts);
};
