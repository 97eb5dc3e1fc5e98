/** Runs an asynchronous implementation in the simulator, as far as a comparison asks for it. */
import type { Adapter, StartNode } from "../../../../impl/adapter.ts";
import type { Instance } from "../../../model/instance.ts";
import { print } from "../../../model/schema/print.ts";
import type { AsyncCoverage } from "../../../results/conform-report.ts";
import { inSession } from "../../../sim/session.ts";
import type { Implementation, Simulated } from "../implementation.ts";
import { InterruptionCounts } from "../interruptions.ts";
import { PlaybackNode, Position } from "../playback.ts";
import type { AsyncAdapter, StartAsyncNode } from "./async-adapter.ts";
import { playAgain, type Played, playMoves } from "./play-moves.ts";
import type { NodeSetup } from "./simulated-node.ts";

/** Above the pauses that stand for I/O in test code, and below common heartbeats. In ms. */
const SHORT_SLEEP = 20;
/** The first runs, and then every so many, are repeated under an audit. */
const AUDITS = { first: 12, every: 64 };
/**
 * The most restarts that check the disk in the middle of one history. Each needs a run of its own,
 * so one after every event would make a random run quadratic.
 */
const MAX_PROBES = 4;

/** Runs a comparison while the simulator has taken over the globals, and adds what it covered. */
export const simulating = async <T>(
  adapter: AsyncAdapter,
  { inRounds }: Instance,
  compare: (implementation: Implementation) => Promise<T>,
): Promise<T & { readonly async: AsyncCoverage }> => {
  const { shortSleep = SHORT_SLEEP, overlap = true, stepTimeout } = adapter;
  const simulation = new Simulation(adapter, shortSleep, overlap && !inRounds);
  const implementation = { adapter: simulation.playback, simulation };
  const result = await inSession(() => compare(implementation), stepTimeout);
  const { interleavings, crashes } = simulation.counts;
  const overlaps = simulation.overlaps ? simulation.counts.overlaps : null;
  return { ...result, async: { shortSleep, overlaps, interleavings, crashes } };
};

/** The histories of one node from one initial state. */
interface Trie {
  readonly setup: NodeSetup;
  readonly root: Position;
}

class Simulation implements Simulated {
  readonly playback: Adapter;
  readonly overlaps: boolean;
  readonly counts = new InterruptionCounts();
  readonly #file: string;
  readonly #shortSleep: number;
  /** What the current comparison has asked for. */
  readonly #tries = new Map<string, Trie>();
  /** The earliest runs: if they change, a node has left state behind. */
  readonly #earliest: Played[] = [];
  #runs = 0;

  constructor({ roles, file }: AsyncAdapter, shortSleep: number, overlaps: boolean) {
    this.overlaps = overlaps;
    this.#file = file;
    this.#shortSleep = shortSleep;
    const entries = Object.entries(roles).map(
      ([role, start]) => [role, start === "model" ? start : this.#playbackOf(start)] as const,
    );
    this.playback = { roles: Object.fromEntries(entries) };
  }

  async resolve<T>(compare: () => T, differs?: (result: T) => boolean): Promise<T> {
    this.#tries.clear();
    const runs: (readonly [Played, readonly Position[]])[] = [];
    let skipped: Set<Position> | null = new Set();
    for (;;) {
      const result = compare();
      const before = runs.length;
      for (const { setup, root } of this.#tries.values())
        for (const path of unobservedPaths(root, skipped))
          runs.push([observe(path, await this.#play(setup, path)), path]);
      if (runs.length > before) continue;
      if (differs?.(result) !== true) return result;
      // A restart that was left out may show an earlier difference.
      if (skipped !== null && skipped.size > 0) {
        skipped = null;
        continue;
      }
      for (const played of this.#earliest) await playAgain(played);
      // The audited runs also know where the node was suspended.
      for (const [played, path] of runs) observe(path, await playAgain(played));
      return compare();
    }
  }

  async #play(setup: NodeSetup, path: readonly Position[]): Promise<Played> {
    const moves = path.map(({ move }) => move);
    const played = await playMoves(setup, moves, false);
    if (this.#runs < AUDITS.first) this.#earliest.push(played);
    if (this.#runs < AUDITS.first || this.#runs % AUDITS.every === 0) await playAgain(played);
    this.#runs++;
    return played;
  }

  #playbackOf(start: StartAsyncNode): StartNode {
    return (context, initial) => {
      const key = `${context.self} ${print(initial)}`;
      if (!this.#tries.has(key)) {
        const setup: NodeSetup = {
          id: context.self,
          start: (host) => start(context, initial, host),
          file: this.#file,
          shortSleep: this.#shortSleep,
          search: this,
        };
        this.#tries.set(key, { setup, root: new Position({ kind: "start" }) });
      }
      return new PlaybackNode(this.#tries.get(key)!.root).succeeded();
    };
  }
}

/** Stores what a run has shown. After a failure, all later moves fail in the same way. */
const observe = (path: readonly Position[], played: Played): Played => {
  const { observations } = played;
  for (const [at, position] of path.entries())
    position.observation = observations[at] ?? observations.at(-1)!;
  return played;
};

/**
 * Lists the paths from the root to the leaves that have to be simulated.
 * @param skipped the restarts that are left out for `MAX_PROBES`; receives more. Null to leave
 * out none.
 */
const unobservedPaths = (
  root: Position,
  skipped: Set<Position> | null,
): (readonly Position[])[] => {
  const [paths, probes]: [Position[][], Position[][]] = [[], []];
  const path: Position[] = [];
  const stack: (readonly [Position, number])[] = [[root, 0]];
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const [position, depth] = top;
    path.splice(depth, Infinity, position);
    for (const child of [...position.children.values()].toReversed())
      stack.push([child, depth + 1]);
    if (position.children.size > 0 || position.observation !== null || skipped?.has(position))
      continue;
    const isProbe = position.move.kind === "restart" && path.at(-2)!.children.size > 1;
    (isProbe ? probes : paths).push([...path]);
  }
  const stride = Math.ceil(probes.length / MAX_PROBES);
  for (const [at, probe] of probes.entries())
    if (skipped === null || (probes.length - 1 - at) % stride === 0) paths.push(probe);
    else skipped.add(probe.at(-1)!);
  return paths;
};
