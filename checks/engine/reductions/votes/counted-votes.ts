/**
 * Verifies after a search that the `countsVotes` reduction has missed no run of the full model.
 *
 * The reduction delivers a quorum of equal votes in one step, instead of each subset in each order.
 * That is sound if nodes only count votes. A rule that commits at the third "yes" qualifies; a rule
 * that replies to the third voter does not.
 *
 * Rules are opaque, so this is verified for each node separately, by a stuttering simulation
 * (`vote-simulation.ts`). It explores pairs of the node's local states with and without the
 * reduction, and delivers the votes singly, in every order. Invariant: both states of a pair are
 * equal but for the votes that they hold, look the same to properties, and were reached with the
 * same sends. So neither another node nor a property can tell the difference.
 *
 * The reduction can also add runs. `confirm-path.ts` keeps those out of reports.
 */
import { attempt, Interrupted, InvalidModel } from "../../../base/errors.ts";
import { ListInterner } from "../../../base/memory/list-interner.ts";
import { isInterruptible } from "../../../model/faults/file-crashes.ts";
import { messageFaultObstacle, nodeFaultObstacle } from "../../../model/faults/soundness.ts";
import type { Instance, Node } from "../../../model/instance.ts";
import { kindOfNetwork } from "../../../model/instance/network-kinds.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import type { IsOver } from "../../search/budget.ts";
import type { Search } from "../../search/search.ts";
import { workOfSearch } from "../../search/search-work.ts";
import { findExclusiveVotes } from "./exclusive-votes.ts";
import { type VotePair, VoteSimulation } from "./vote-simulation.ts";

/**
 * Verifying the `countsVotes` reduction may try this many rule inputs, or one for each unit of the
 * search's work if that is more. Most inputs are memoised, so one costs about as much as a transition.
 */
const MIN_WORK = 2 ** 17;
/** If the scenario accepts the assumption, the limit grows by one input for this many transitions. */
const TRANSITIONS_PER_WORK = 16;
/**
 * A verification that has explored most of the pairs that it knows is likely to finish soon, and
 * gets this many times the work. In one that is far from its end, most pairs are still open.
 */
const FACTOR_NEAR_END = 8;

interface VerificationDepth {
  /**
   * The `countsVotes` reduction delivers a whole quorum of votes in one step. If this is true, also
   * verify that the node cannot miss the quorum when the same votes arrive one by one.
   */
  readonly needsProgress: boolean;
  /** Whether to verify all delivery orders of votes, however much work that takes. */
  readonly isExhaustive: boolean;
  /**
   * A factor for the work limit of the verification: the number of node permutations under symmetry
   * reduction, and otherwise 1. The limit grows with the search's number of transitions,
   * which symmetry reduction lowers, and this factor makes up for that.
   */
  readonly orbit: number;
}

/**
 * Verifies the `countsVotes` reduction by comparing each node's states with and without it. States
 * with fewer received votes are compared first. Returns true if all delivery orders were covered,
 * and false if the work limit was reached before that.
 * @throws NotReducible if a node's behaviour depends on more than vote counts.
 * @throws Interrupted if `isOver` returns true.
 */
export const verifyCountedVotes = async (
  { tables, found, fullTransitions }: Search,
  properties: readonly CheckedProperty[],
  { needsProgress, isExhaustive, orbit }: VerificationDepth,
  isOver: IsOver,
): Promise<boolean> => {
  const { instance, cells } = tables;
  const countingNodes = instance.nodes.filter(({ receives }) =>
    receives.some(({ votes }) => votes !== null),
  );
  for (const node of countingNodes) {
    const obstacle = obstacleAt(instance, node, needsProgress);
    if (obstacle !== null) throw new NotReducible("countsVotes", obstacle);
  }

  const transitions = orbit * fullTransitions;
  const affordable =
    instance.scenario.accepts?.includes("only-counting") === true
      ? transitions / TRANSITIONS_PER_WORK
      : workOfSearch(transitions, tables);
  const maxWork = isExhaustive ? Infinity : Math.max(MIN_WORK, affordable);

  // Verifying `countsVotes` needs every inbox that a node can have. Symmetry reduction has skipped
  // inboxes that differ only by a renaming of nodes, so generate those now.
  tables.symmetry?.closeComponents();
  const excludes = findExclusiveVotes(tables, found.starts);
  const simulations = countingNodes.map(
    (node) => new VoteSimulation(tables, node, properties, excludes, needsProgress),
  );

  /**
   * The pairs of states still to explore; `buckets[k]` holds those after k received votes. A pair
   * is one node's state if a quorum of votes arrives in one step, and its state if the votes arrive
   * one by one. `at` is that node's index in `simulations`.
   */
  const buckets: { readonly at: number; readonly pair: VotePair }[][] = [];
  const seen = new ListInterner();
  const enqueue = (at: number, pair: VotePair): void => {
    const { size } = seen;
    if (seen.intern([at, pair.coalition, pair.counted, pair.single, ...pair.received]) < size)
      return;

    const voteCount = pair.received.length;
    buckets[voteCount] ??= [];
    buckets[voteCount].push({ at, pair });
  };

  for (const { columns } of found.starts)
    for (const [at, { index }] of countingNodes.entries()) {
      const table = cells[index]!;
      const cell = columns[index]!;
      const local = table.local(cell);
      if (table.isLoyal(cell))
        enqueue(at, {
          coalition: table.coalition(cell),
          counted: local,
          single: local,
          received: [],
        });
    }

  for (let explored = 0; ; explored++) {
    const votes = buckets.findIndex((bucket) => bucket?.length > 0);
    if (votes < 0) return true;
    const allowed = 2 * explored > seen.size ? FACTOR_NEAR_END * maxWork : maxWork;
    if (simulations.reduce((sum, { work }) => sum + work, 0) > allowed) return false;
    if (await isOver()) throw new Interrupted("verifying counted votes");

    const { at, pair } = buckets[votes]!.pop()!;
    const next = attempt(() => simulations[at]!.successors(pair));
    // A rule has thrown, or returned an invalid result, when given votes one by one. That input may
    // occur in no real run, so let a search without `countsVotes` decide whether the model is
    // invalid.
    if (next instanceof InvalidModel)
      throw new NotReducible("countsVotes", `${next.rule} fails on votes that arrive one by one`);
    for (const successor of next) enqueue(at, successor);
  }
};

/** Describes a scenario feature that makes the `countsVotes` reduction unsound; null if none. */
const obstacleAt = (
  { scenario, joint, nodes, budgets }: Instance,
  node: Node,
  needsProgress: boolean,
): string | null => {
  const { inputs, faults, receives } = node;
  const detector = inputs.find(({ detects }) => detects !== null);
  const ordered = receives.find(
    ({ votes, tag }) => votes !== null && !["bag", "set"].includes(kindOfNetwork(scenario, tag)),
  );
  if (detector !== undefined) return `${detector.name} waits for votes in flight`;
  if (joint[0] !== undefined) return `${joint[0].name} may read or send votes`;

  const faultObstacle = [
    nodeFaultObstacle("countsVotes", budgets, node),
    ...receives.map(({ tag }) => messageFaultObstacle("countsVotes", budgets, node, tag)),
  ].find((reason) => reason !== null);
  if (faultObstacle !== undefined) return faultObstacle;

  const withFiles = nodes.find(isInterruptible);
  if (withFiles !== undefined) return `a ${withFiles.role} may crash between file calls`;
  if (scenario.resetsLinks === true && faults.restart >= 0) return "a crash loses votes in flight";
  if (ordered !== undefined && needsProgress)
    return `the network ${kindOfNetwork(scenario, ordered.tag)} can lose or hold up ${ordered.tag}`;
  return null;
};
