/**
 * Runs an asynchronous implementation in the simulator, on demand.
 *
 * The code that compares an implementation with its model is synchronous. It is given playback
 * nodes (`playback.ts`), which record in a trie the sequences of moves that it asks for. This file
 * simulates the sequences whose results are missing, and repeats the comparison until no result is
 * missing. Before a difference is reported, its runs are repeated to show that they are
 * deterministic.
 */
import type { Adapter, StartNode } from "../../../impl/adapter.ts";
import { UsageError } from "../../base/errors.ts";
import type { Instance } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import type { AsyncCoverage } from "../../results/conform-report.ts";
import { loadFetchImitation } from "../../sim/modules/fetch.ts";
import { inSession } from "../../sim/session.ts";
import { hasClock } from "../clocks.ts";
import type { Implementation } from "../implementation.ts";
import { InterruptionCounts } from "../interruptions.ts";
import { MoveHistory, PlaybackNode } from "../playback.ts";
import type { AsyncAdapter, StartAsyncNode } from "./async-adapter.ts";
import { type NodeRun, repeatAndAudit, playMoves } from "./node-runs.ts";
import type { NodeSetup } from "./simulated-node.ts";

/**
 * The default of the `shortSleep` option, in ms. It is longer than the sleeps that imitate I/O in
 * test code, and shorter than common heartbeat intervals.
 */
const SHORT_SLEEP = 20;
/** The default of the `unit` option: the milliseconds in one unit of the model's time. */
const UNIT = 1000;
/**
 * Which simulated runs are repeated to check that they are deterministic and use no real resources:
 * the first 12, and then every 64th.
 */
const AUDITS = { first: 12, every: 64 };
/**
 * To test what an implementation has persisted, `conform` also restarts it partway through a
 * sequence of events and compares its durable fields. This is the most such restarts for one
 * sequence. Each needs its own simulated run, so a restart after every event would take quadratic
 * time.
 */
const MAX_RESTART_TESTS = 4;

/**
 * Wraps an asynchronous adapter so that it runs in the simulator, and passes it to `compare`.
 * Timers and other globals stay patched until `compare` ends. Returns its result with the extra
 * field `async`: the time settings, and how many overlapping events and mid-event crashes were
 * tested.
 */
export const withSimulator = async <T>(
  adapter: AsyncAdapter,
  instance: Instance,
  compare: (implementation: Implementation) => Promise<T>,
): Promise<T & { readonly async: AsyncCoverage }> => {
  const { roles, shortSleep = SHORT_SLEEP, unit = UNIT, overlap = true, stepTimeout } = adapter;
  const timedNodes = instance.nodes.filter(
    (node) => hasClock(node) && roles[node.role] !== "model",
  );
  const shortest = unit * (instance.time?.resolution ?? 1);
  if (timedNodes.length > 0 && shortest <= shortSleep)
    throw new UsageError(
      `time passes in steps of ${shortest} ms, but a timer of up to ${shortSleep} ms is part of an ` +
        "event: raise unit, or lower shortSleep",
    );

  const units = new Map(timedNodes.map(({ role }) => [role, unit]));
  const simulation = new Simulation(adapter, shortSleep, units, overlap && !instance.inRounds);
  await loadFetchImitation();
  const result = await inSession(() => compare(simulation), stepTimeout);

  const { interleavings, crashes } = simulation.counts;
  const overlaps = simulation.overlaps ? simulation.counts.overlaps : null;
  const clock = timedNodes.length > 0 && { unit };
  return { ...result, async: { shortSleep, ...clock, overlaps, interleavings, crashes } };
};

/**
 * A prefix tree of the sequences of events and restarts to run on one node of the implementation,
 * from one initial state. The results are stored in the tree, to be compared with the model.
 */
interface Trie {
  readonly setup: NodeSetup;
  readonly root: MoveHistory;
}

class Simulation implements Implementation {
  readonly adapter: Adapter;
  readonly isSimulated = true;
  readonly overlaps: boolean;
  readonly counts = new InterruptionCounts();
  /**
   * The sequences of events and restarts for which the current comparison with the model needs the
   * implementation's results, by node and initial state.
   */
  readonly #tries = new Map<string, Trie>();
  /**
   * The first simulated runs. They are repeated before a difference is reported: if their results
   * have changed, some state of the implementation leaks from one run to the next.
   */
  readonly #earliestRuns: NodeRun[] = [];
  #runCount = 0;

  /**
   * @param units how many simulated ms one unit of the model's time lasts, for each role whose
   * state has countdowns.
   */
  constructor(
    { roles, file }: AsyncAdapter,
    shortSleep: number,
    units: ReadonlyMap<string, number>,
    overlaps: boolean,
  ) {
    this.overlaps = overlaps;
    const setupOf = (role: string) => ({ file, shortSleep, unit: units.get(role), search: this });
    const entries = Object.entries(roles).map(
      ([role, start]) =>
        [role, start === "model" ? start : this.#playbackOf(start, setupOf(role))] as const,
    );
    this.adapter = { roles: Object.fromEntries(entries) };
  }

  async resolve<T>(compare: () => T, differs?: (result: T) => boolean): Promise<T> {
    this.#tries.clear();
    const runs: (readonly [NodeRun, readonly MoveHistory[]])[] = [];
    let skipped: Set<MoveHistory> | null = new Set();
    for (;;) {
      const result = compare();
      const before = runs.length;
      for (const { setup, root } of this.#tries.values())
        for (const path of unobservedPaths(root, skipped))
          runs.push([storeObservations(path, await this.#play(setup, path)), path]);
      if (runs.length > before) continue;

      if (differs?.(result) !== true) return result;
      // The implementation differs from the model. To save time, restarting it was tested at only a
      // few points of each run (`MAX_RESTART_TESTS`). Now test the other points, which may show an earlier
      // difference.
      if (skipped !== null && skipped.size > 0) {
        skipped = null;
        continue;
      }

      for (const run of this.#earliestRuns) await repeatAndAudit(run);
      // Repeat each run to check that it is deterministic. Store the repeat's results, because they
      // also include source locations.
      for (const [run, path] of runs) storeObservations(path, await repeatAndAudit(run));
      return compare();
    }
  }

  async #play(setup: NodeSetup, path: readonly MoveHistory[]): Promise<NodeRun> {
    const moves = path.map(({ move }) => move);
    const run = await playMoves(setup, moves, false);
    if (this.#runCount < AUDITS.first) this.#earliestRuns.push(run);
    if (this.#runCount < AUDITS.first || this.#runCount % AUDITS.every === 0)
      await repeatAndAudit(run);
    this.#runCount++;
    return run;
  }

  #playbackOf(start: StartAsyncNode, common: Omit<NodeSetup, "id" | "start">): StartNode {
    return (context, initial) => {
      const { root } = this.#tries.getOrInsertComputed(`${context.self} ${print(initial)}`, () => ({
        setup: { ...common, id: context.self, start: (host) => start(context, initial, host) },
        root: new MoveHistory({ kind: "start" }),
      }));
      return new PlaybackNode(root).throwIfFailed();
    };
  }
}

/**
 * Stores what the implementation did at each move of a simulated run (such as an event or a
 * restart) in the matching entry of `path`. A run stops at the first move that fails, so all later
 * entries get that failure.
 */
const storeObservations = (path: readonly MoveHistory[], run: NodeRun): NodeRun => {
  const { observations } = run;
  for (const [at, position] of path.entries())
    position.observation = observations[at] ?? observations.at(-1)!;
  return run;
};

/**
 * Lists the sequences of events and restarts that the implementation has yet to run. Each is a path
 * from `root` to a leaf that has no result.
 * @param skipped receives the restart tests that are left out to save time (see `MAX_RESTART_TESTS`). Pass
 * null to leave none out.
 */
const unobservedPaths = (
  root: MoveHistory,
  skipped: Set<MoveHistory> | null,
): (readonly MoveHistory[])[] => {
  const paths: MoveHistory[][] = [];
  const restartTests: MoveHistory[][] = [];
  const path: MoveHistory[] = [];
  const stack: (readonly [MoveHistory, number])[] = [[root, 0]];
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const [position, depth] = top;
    path.splice(depth, Infinity, position);
    for (const child of [...position.children.values()].toReversed())
      stack.push([child, depth + 1]);

    if (position.children.size > 0 || position.observation !== null || skipped?.has(position))
      continue;
    const isRestartTest = position.move.kind === "restart" && path.at(-2)!.children.size > 1;
    (isRestartTest ? restartTests : paths).push([...path]);
  }

  const stride = Math.ceil(restartTests.length / MAX_RESTART_TESTS);
  for (const [at, restartTest] of restartTests.entries())
    if (skipped === null || (restartTests.length - 1 - at) % stride === 0) paths.push(restartTest);
    else skipped.add(restartTest.at(-1)!);
  return paths;
};
