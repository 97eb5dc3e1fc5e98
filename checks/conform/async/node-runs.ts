/**
 * Simulates one node of an implementation on a sequence of *moves* (start, event, wait, restart),
 * and repeats such a run to check that it is deterministic. Problems that the simulator detects
 * become usage errors that name the moves.
 */
import { match } from "ts-pattern";
import { UsageError } from "../../base/errors.ts";
import { orNull } from "../../base/values.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { audit } from "../../sim/guards/audit.ts";
import { drive } from "../../sim/kernel/driver.ts";
import { RunLog } from "../../sim/kernel/log.ts";
import { placeOf } from "../../sim/kernel/places.ts";
import type { NodeMove, Observation } from "../playback.ts";
import { type NodeSetup, SimulatedNode } from "./simulated-node.ts";

/** The result of simulating one node on a sequence of moves. */
export interface NodeRun {
  readonly setup: NodeSetup;
  readonly moves: readonly NodeMove[];
  /**
   * The node's state and sent messages after each move (start, event, wait or restart), up to and
   * including the first move in which it throws.
   */
  readonly observations: readonly Observation[];
  /** A hash of the simulator's events, which is equal for identical runs. */
  readonly digest: number;
}

/**
 * Starts a node in a fresh simulated run, and performs the given moves.
 * @param isAudited whether to detect the use of real resources, and to record source locations in
 * the user's code.
 * @throws UsageError if the code does something that the simulator cannot control.
 */
export const playMoves = async (
  setup: NodeSetup,
  moves: readonly NodeMove[],
  isAudited: boolean,
): Promise<NodeRun> => {
  const node = new SimulatedNode(setup, isAudited ? new RunLog() : null);
  const { run, observations } = node;
  const steps = node.play(moves);

  let endAudit: (() => void) | undefined;
  try {
    await drive(run, () => {
      if (isAudited) endAudit ??= audit(run);
      // Test for a problem first: if the watchdog has terminated an infinite loop in the user's
      // code, the generator `steps` cannot be resumed.
      return run.problem === null && steps.next().done !== true;
    });
  } finally {
    for (const { incarnation } of run.machines.values())
      if (incarnation !== null) incarnation.isAlive = false;
    endAudit?.();
  }

  const played = { setup, moves, observations, digest: run.digest };
  if (run.problem === null) return played;
  // The problem has no stack trace, so repeat the run with stack traces on. If the problem recurs,
  // the repetition throws an error that names the line of the user's code.
  if (!isAudited && run.problem.stack === null && !run.problem.isEndlessStep)
    await playMoves(setup, moves, true);
  throw errorAfterMoves(
    played,
    observations.length,
    run.problem.message,
    placeOf(run.problem.stack),
  );
};

/**
 * Repeats a run to check that it is deterministic and uses no real resources. Returns the second
 * run, which also has source locations.
 * @throws UsageError if the two runs differ.
 */
export const repeatAndAudit = async (first: NodeRun): Promise<NodeRun> => {
  const second = await playMoves(first.setup, first.moves, true);
  const firstResults = first.observations.map(textOf);
  const secondResults = second.observations.map(textOf);
  const at = firstResults.findIndex((text, index) => text !== secondResults[index]);
  if (at < 0 && first.digest === second.digest) return second;

  const results = at < 0 ? "in their timing" : `(${firstResults[at]}, then ${secondResults[at]})`;
  const causes = "state that outlives a node, such as that of a module outside host.import";
  const message = `two runs of the same events differ ${results}: look for ${causes}`;
  throw errorAfterMoves(first, at < 0 ? firstResults.length : at + 1, message, null);
};

const textOf = ({ state, sends, failure }: Observation): string => {
  if (failure !== null) return `throws ${String(failure.error)}`;
  // A result that cannot be converted to JSON is reported later, by the comparer.
  return orNull(() => JSON.stringify(toJson({ state, sends }))) ?? "an invalid result";
};

/** The maximum number of preceding moves that an error message lists. */
const MAX_NAMED = 5;

const errorAfterMoves = (
  { setup, moves }: NodeRun,
  count: number,
  message: string,
  place: string | null,
): UsageError => {
  const names = moves.slice(1, count).map(nameOf);
  const last = [...(names.length > MAX_NAMED ? ["..."] : []), ...names.slice(-MAX_NAMED)];
  const when = names.length === 0 ? "at its start" : `given ${last.join(", ")}`;
  return new UsageError(`${place === null ? "" : `${place}: `}${setup.id}, ${when}: ${message}`);
};

const nameOf = (move: NodeMove): string =>
  match(move)
    .with({ kind: "start" }, { kind: "restart" }, ({ kind }) => `a ${kind}`)
    .with({ kind: "elapse" }, ({ duration }) => `a wait of ${duration}`)
    .with({ kind: "crash" }, ({ event }) => `${event.tag} and a restart at its first send`)
    .with({ kind: "take" }, { kind: "survey" }, ({ event }) => event.tag)
    .with({ kind: "overlap" }, ({ event, second }) => `${event.tag} and meanwhile ${second.tag}`)
    .exhaustive();
