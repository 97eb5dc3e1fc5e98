/**
 * Measures liveness checking after a search: `liveness.js` prints JSON; `--smoke` uses tiny models.
 * Search and liveness check are timed in one process, so that their ratio is comparable between
 * machines.
 */
import { checkLivenessProperty } from "../checks/engine/liveness/check.ts";
import { alwaysPossible, eventually, type Model } from "../models/language/protocol.ts";
import twoPhase from "../test/reference/two-phase.ts";
import { MIDDLE, TINY, TINY_RAFT } from "./cases.ts";
import { RAFT } from "./protocol-cases.ts";
import { timedSearch } from "./timed-search.ts";
import { unreducedRaft } from "./unreduced.ts";
import { cpuSeconds } from "./usage.ts";

export interface LivenessTiming {
  readonly model: string;
  readonly states: number;
  /** CPU seconds of the search with its safety properties, and of each liveness property. */
  readonly searching: number;
  readonly judging: Readonly<Record<string, number>>;
  /** Extra memory per state that checking one liveness property needs, in bytes. */
  readonly bytesPerState: number;
}

/** Times two liveness properties whose goal is that a node of `role` reaches a given phase. */
const measure = async (
  name: string,
  model: Model,
  scenario: string,
  [role, ...goal]: readonly [string, ...string[]],
): Promise<LivenessTiming> => {
  const observation = { [role]: (node: object) => ("phase" in node ? String(node.phase) : "") };
  const isGoal = (seen: object): boolean =>
    (Object.values(seen)[0] as readonly string[]).some((phase) => goal.includes(phase));
  const properties = {
    alwaysPossible: alwaysPossible(observation, isGoal),
    eventually: eventually(observation, isGoal),
  };
  const { search, searching } = await timedSearch(model, scenario);
  const before = process.memoryUsage().arrayBuffers;
  const judging: Record<string, number> = {};
  for (const [kind, definition] of Object.entries(properties)) {
    const checked = { name: kind, definition, outOfReach: false, decides: true };
    const began = cpuSeconds();
    await checkLivenessProperty(search, checked, () => Promise.resolve(false));
    judging[kind] = cpuSeconds() - began;
  }
  const bytes = process.memoryUsage().arrayBuffers - before;
  const bytesPerState = Math.max(0, bytes / search.states / Object.keys(properties).length);
  return { model: name, states: search.states, searching, judging, bytesPerState };
};

const [commit, consensus] = process.argv.includes("--smoke")
  ? [TINY, TINY_RAFT]
  : [MIDDLE, RAFT.own];
console.log(
  JSON.stringify([
    await measure(commit.name, twoPhase, commit.scenario, ["rm", "committed", "aborted"]),
    await measure(consensus.name, unreducedRaft, consensus.scenario, ["server", "leader"]),
  ]),
);
