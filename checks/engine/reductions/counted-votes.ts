/** Verifies after a search with counted votes that it has missed no run with single deliveries. */
import { Interrupted, InvalidModel } from "../../base/errors.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { kindOfNetwork } from "../../model/network-kinds.ts";
import { NotReducible } from "../../model/reductions.ts";
import type { IsOver } from "../liveness/sweeps.ts";
import type { Claim } from "../../model/properties/claims.ts";
import type { Search } from "../search/search.ts";
import { needProgress, type Pair, VoteSimulation } from "./vote-simulation.ts";
import { ExclusiveVotes } from "./exclusive-votes.ts";

/** The inputs that are tried: so many, or one for so many transitions of the search. */
const MIN_WORK = 2 ** 17;
const TRANSITIONS_EACH = 16;

/**
 * Returns whether all orders of votes were verified. The pairs with the fewest votes come first.
 * @param isExhaustive whether to go on however many orders there are.
 * @throws NotReducible if a node does more than count.
 * @throws Interrupted if `isOver` returns true.
 */
export const verifyCountedVotes = async (
  { tables, found, generated }: Search,
  claims: readonly Claim[],
  isExhaustive: boolean,
  isOver: IsOver,
): Promise<boolean> => {
  const { instance, cells } = tables;
  const counting = instance.nodes.filter(({ receives }) =>
    receives.some(({ votes }) => votes !== null),
  );
  for (const node of counting) {
    const obstacle = obstacleAt(instance, node, needProgress(claims));
    if (obstacle !== null) throw new NotReducible("countsVotes", obstacle);
  }
  const exclusive = new ExclusiveVotes(tables, found.starts);
  const simulations = counting.map((node) => new VoteSimulation(tables, node, claims, exclusive));
  /** By the number of votes received. */
  const buckets: { readonly at: number; readonly pair: Pair }[][] = [];
  const seen = new Set<string>();
  const add = (at: number, pair: Pair): void => {
    const key = [at, pair.coalition, pair.counted, pair.single, ...pair.received].join();
    if (!seen.has(key)) (buckets[pair.received.length] ??= []).push({ at, pair });
    seen.add(key);
  };
  for (const { columns } of found.starts)
    for (const [at, { index }] of counting.entries()) {
      const [table, cell] = [cells[index]!, columns[index]!];
      const local = table.local(cell);
      if (table.isLoyal(cell))
        add(at, { coalition: table.coalition(cell), counted: local, single: local, received: [] });
    }
  const most = isExhaustive ? Infinity : Math.max(MIN_WORK, generated / TRANSITIONS_EACH);
  for (;;) {
    const votes = buckets.findIndex((bucket) => bucket?.length > 0);
    if (votes < 0) return true;
    if (simulations.reduce((sum, { work }) => sum + work, 0) > most) return false;
    if (await isOver()) throw new Interrupted("verifying counted votes");
    const { at, pair } = buckets[votes]!.pop()!;
    for (const next of successorsOf(simulations[at]!, pair)) add(at, next);
  }
};

/** Whether a rule that fails on single votes is ever run so, the plain search has to tell. */
const successorsOf = (simulation: VoteSimulation, pair: Pair): readonly Pair[] => {
  try {
    return simulation.successors(pair);
  } catch (error) {
    if (!(error instanceof InvalidModel)) throw error;
    throw new NotReducible("countsVotes", `${error.rule} fails on votes that arrive one by one`);
  }
};

/** Names a part of the scenario that notices single votes; null if there is none. */
const obstacleAt = (
  { scenario, joint }: Instance,
  node: Node,
  needsProgress: boolean,
): string | null => {
  const { role, inputs, faults, receives } = node;
  const detector = inputs.find(({ detects }) => detects !== null);
  const ordered = receives.find(
    ({ votes, tag }) => votes !== null && !["bag", "set"].includes(kindOfNetwork(scenario, tag)),
  );
  if (detector !== undefined) return `${detector.name} waits for votes in flight`;
  if (joint[0] !== undefined) return `${joint[0].name} may read or send votes`;
  if (faults.crashMidStep >= 0) return `a ${role} may crash at any single vote`;
  if (scenario.resetsLinks === true && faults.restart >= 0) return "a crash loses votes in flight";
  if (ordered !== undefined && needsProgress)
    return `the network ${kindOfNetwork(scenario, ordered.tag)} can lose or hold up ${ordered.tag}`;
  return null;
};
