/** Simulates a history of moves, and turns what the simulator cannot control into a usage error. */
import { UsageError } from "../../../base/errors.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import { audit } from "../../../sim/guards/audit.ts";
import { isLoop } from "../../../sim/guards/watchdog.ts";
import { drive } from "../../../sim/kernel/driver.ts";
import { Log } from "../../../sim/kernel/log.ts";
import { placeOf } from "../../../sim/trace/places.ts";
import type { Move, Observation } from "../playback.ts";
import { type NodeSetup, SimulatedNode } from "./simulated-node.ts";

export interface Played {
  readonly setup: NodeSetup;
  readonly moves: readonly Move[];
  /** One for each move, up to the first in which the node throws. */
  readonly observations: readonly Observation[];
  readonly digest: number;
}

/**
 * @param isAudited whether to watch for real resources, and to record places in the user's code.
 * @throws UsageError
 */
export const playMoves = async (
  setup: NodeSetup,
  moves: readonly Move[],
  isAudited: boolean,
): Promise<Played> => {
  const node = new SimulatedNode(setup, isAudited ? new Log() : null);
  const { run, observations } = node;
  const steps = node.play(moves);
  let endAudit: (() => void) | undefined;
  try {
    await drive(run, () => {
      if (isAudited) endAudit ??= audit(run);
      // A step in an infinite loop is terminated, after which the generator cannot be resumed.
      return run.problem === null && steps.next().done !== true;
    });
  } finally {
    for (const { life } of run.machines.values()) if (life !== null) life.isAlive = false;
    endAudit?.();
  }
  const played = { setup, moves, observations, digest: run.digest };
  if (run.problem === null) return played;
  // An audited run may know the place. It throws here, unless the problem does not recur.
  if (!isAudited && run.problem.stack === null && !isLoop(run.problem))
    await playMoves(setup, moves, true);
  throw problemIn(played, observations.length, run.problem.message, placeOf(run.problem.stack));
};

/**
 * Plays the same moves again under an audit, and returns that run.
 * @throws UsageError if the two runs differ.
 */
export const playAgain = async (first: Played): Promise<Played> => {
  const again = await playMoves(first.setup, first.moves, true);
  const [ones, others] = [first.observations.map(textOf), again.observations.map(textOf)];
  const at = ones.findIndex((text, index) => text !== others[index]);
  if (at < 0 && first.digest === again.digest) return again;
  const results = at < 0 ? "in their timing" : `(${ones[at]}, then ${others[at]})`;
  const causes = "state that outlives a node, such as that of a module outside host.import";
  const message = `two runs of the same events differ ${results}: look for ${causes}`;
  throw problemIn(first, at < 0 ? ones.length : at + 1, message, null);
};

const textOf = ({ state, sends, failure }: Observation): string => {
  if (failure !== null) return `throws ${String(failure.error)}`;
  try {
    return JSON.stringify(toJson({ state, sends }));
  } catch {
    // The comparer reports a result that is not data.
    return "an invalid result";
  }
};

/** Names at most this many of the moves that lead to a problem. */
const MAX_NAMED = 5;

const problemIn = (
  { setup, moves }: Played,
  count: number,
  message: string,
  place: string | null,
): UsageError => {
  const names = moves.slice(1, count).map(nameOf);
  const last = [...(names.length > MAX_NAMED ? ["..."] : []), ...names.slice(-MAX_NAMED)];
  const when = names.length === 0 ? "at its start" : `given ${last.join(", ")}`;
  return new UsageError(`${place === null ? "" : `${place}: `}${setup.id}, ${when}: ${message}`);
};

const nameOf = (move: Move): string => {
  if (move.kind === "overlap") return `${move.event.tag} and meanwhile ${move.second.tag}`;
  if (move.kind === "crash") return `${move.event.tag} and a restart at its first send`;
  return "event" in move ? move.event.tag : `a ${move.kind}`;
};
