/** What a report says about `w.races`: the pairs that were tried, and what was not compared. */
import { grouped, nonEmptyTexts } from "../../base/text.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { serviceLogOf } from "../app/service.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { RaceTrial } from "../kernel/trial.ts";
import { imitatedRedisHostsOf } from "../redis/imitation/hosts.ts";
import { trialText } from "../serial/trials.ts";
import type { RunCounts } from "./counts.ts";
import type { RunResult } from "./play.ts";

/** With fewer runs, a pair's statements may never overlap: one request must first connect. */
const MIN_RUNS = 10;
const ADVISED_RUNS = 50;

/** @param run the violating run if there is one, or else any run. */
export const racesOf = (
  totals: RunCounts,
  { stage, race }: RunResult,
  isReplay: boolean,
): WorldReport["races"] => {
  if (stage.races === null || !stage.checksRaces) return undefined;
  const { trial, trials, settings } = stage.races;
  const { nearest = null, differences = [], ignorable = [] } = race?.violation ?? {};
  return {
    trials: (isReplay ? [trial] : trials).map(({ key: name }) => ({
      name,
      runs: totals.trials.get(name) ?? 0,
      serial: totals.serialStatuses.get(name) ?? [],
    })),
    ignored: [...new Set([...settings.ignore, ...totals.ignored])].toSorted(),
    renamed: [...totals.renamed].toSorted(),
    nearest,
    differences,
    ...(ignorable.length > 0 && { ignorable }),
  };
};

/** What a pass depends on. */
export const raceAssumptions = (
  { faults, generated }: RunCounts,
  { stage, run }: RunResult,
  races: WorldReport["races"],
): readonly WorldAssumption[] => {
  if (races === undefined) return [];
  const { bodies = true, conflicts, ignore, pairs, quiet, retries } = stage.races!.settings;
  const { servers, databases, redisServers } = stage;
  const others = servers.filter((server) => ![...databases, ...redisServers].includes(server));
  const { hostnames } = serviceLogOf(run);
  const hosts = [...redisServers.map(({ name }) => name), ...hostnames];
  const candidates: readonly (WorldAssumption | false)[] = [
    hosts.length > 0
      ? { kind: "visible-external-race", bodies, hosts }
      : { kind: "visible-race", bodies },
    hostnames.length > 0 && { kind: "idempotent-calls" },
    hostnames.length > 0 && retries.length === 0 && { kind: "no-retries" },
    redisServers.length > 0 && { kind: "unordered-redis" },
    redisServers.length > 0 && faults.size > 0 && { kind: "external-after-fault" },
    others.length > 0 && { kind: "ignored-servers", servers: others.map(({ name }) => name) },
    ...[...imitatedRedisHostsOf(run)].map((host) => ({ kind: "imitated-redis", host }) as const),
    ignore.length > 0 && { kind: "ignored-columns", columns: ignore.toSorted() },
    generated.size > 0 && { kind: "generated-values", columns: [...generated].toSorted() },
    races.renamed.length > 0 && { kind: "renamed-ids" },
    pairs.length > 0 &&
      conflicts.length > 0 && { kind: "conflict-statuses", statuses: conflicts.map(String) },
    retries.length > 0 && { kind: "ignored-retry-reply" },
    { kind: "quiet-tables", ms: quiet },
  ];
  return candidates.filter((assumption) => assumption !== false);
};

export const raceDoubts = (
  { doubts }: RunCounts,
  trials: readonly RaceTrial[],
): readonly string[] =>
  [...Map.groupBy(trials, ({ key }) => doubts.get(key))].flatMap(([doubt, group]) =>
    doubt === undefined ? [] : `not checked: ${group.map(trialText).join(", ")}; ${doubt}`,
  );

/** The reasons why a search of `w.races` is vacuous, although it has found no violation. */
export const raceVacuity = (totals: RunCounts, { stage }: RunResult): readonly string[] => {
  if (stage.races === null || !stage.checksRaces) return [];
  const { trials } = stage.races;
  const untried = trials.filter((trial) => !totals.trials.has(trial.key));
  const reasons = nonEmptyTexts([
    ...raceDoubts(totals, trials),
    untried.length > 0 && `not tried: ${untried.map(trialText).join(", ")}; raise \`runs\``,
    totals.doubts.size === 0 &&
      totals.writing === 0 &&
      "no request changed a table of w.postgres()",
    totals.doubts.size === 0 &&
      totals.admitted === 0 &&
      "every request was turned away in every serial order: log in or create its data in `prepare`",
  ]);
  const isTooShort = ({ kind, key }: RaceTrial): boolean =>
    kind === "race" && totals.trials.get(key)! < MIN_RUNS;
  if (reasons.length > 0 || !trials.some(isTooShort)) return reasons;

  const advice = `raise \`runs\` to ${grouped(ADVISED_RUNS * trials.length)}`;
  return [`a pair had fewer than ${MIN_RUNS} runs, so it may never have overlapped: ${advice}`];
};
