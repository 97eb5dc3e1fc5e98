/**
 * Uniform-cost search (Dijkstra's algorithm) for the violation with the fewest lies. A lie is a
 * traitor's message that differs from what a loyal node would have sent.
 *
 * The cost of a path is its number of lies, then its number of events at loyal nodes: one lie and
 * nine events is cheaper than two lies and three events. Costs never decrease along a path, so the
 * first violation taken from the queue is a cheapest one. Ties follow the order of actions.
 */
import { Interrupted } from "../../base/errors.ts";
import type { Action } from "../../semantics/actions.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { StateChecker, type StateStatus } from "../evaluation/state-checker.ts";
import { pathFrom, type NumberedAction, type Path } from "../states/path.ts";
import { mayEndIn } from "../states/quiescence.ts";
import { distinctStarts, type Starts } from "../states/start-table.ts";
import type { Start } from "../states/starts.ts";
import type { Tables } from "../states/tables.ts";
import { movesIn, type CostedMove } from "../states/moves.ts";
import { runMetered, type WorkMeter } from "../memos/work-meter.ts";

export interface CheapestViolation {
  readonly property: CheckedProperty;
  readonly path: Path;
}

/** A node of the search tree: a state, with the cost of the path that reached it. */
export interface SearchNode {
  readonly columns: readonly number[];
  readonly lies: number;
  readonly events: number;
  readonly start: Start;
  /** The action that leads from the parent to this search node; null at the root. */
  readonly action: Action | null;
  /** The action's index among the enabled actions; at the root, the index of the initial state. */
  readonly number: number;
  readonly parent: SearchNode | null;
  readonly depth: number;
}

/** The limits of a uniform-cost search. */
interface CostLimits {
  /** The maximum number of rounds, for models whose runs do not terminate. */
  readonly maxRounds?: number;
  /** A filter on the transitions that the search follows. */
  readonly allows?: (from: SearchNode, move: CostedMove) => boolean;
  readonly maxNodes?: number;
  /** Enforces time and memory limits within the expansion of one state. */
  readonly meter?: WorkMeter | null;
  /** Where the search begins. Default: the initial states. */
  readonly starts?: Starts;
}

/**
 * Returns a violation, of any of the properties, in which traitors lie least often; null if there
 * is no violation.
 * @param tables must count lies; see `countingTables`.
 * @param stop is polled; returns whether to give up.
 * @throws Interrupted if the search was stopped, or has visited too many nodes.
 */
export const findCheapestViolation = async (
  tables: Tables,
  properties: readonly CheckedProperty[],
  stop: () => Promise<boolean>,
  limits: CostLimits = {},
): Promise<CheapestViolation | null> => {
  const tied: { readonly node: SearchNode; readonly property: CheckedProperty }[] = [];
  const onChecked: ViolationListener = (node, property) => {
    if (tied[0] !== undefined && costsMore(node, tied[0].node)) return true;
    if (property !== null && tied.every((violation) => violation.property !== property))
      tied.push({ node, property });
    return false;
  };
  await checkByCost(tables, properties, onChecked, stop, limits);

  // Among violations of equal cost, prefer the property that the model declares first.
  const [best] = properties.flatMap((declared) =>
    tied.filter(({ property }) => property === declared),
  );
  return best === undefined ? null : { property: best.property, path: pathTo(best.node) };
};

/**
 * Passes a property's violations to `isEnough` until it returns true. Violations with fewer lies by
 * traitors come first, and on ties those with fewer events.
 */
export const visitViolationsByCost = async (
  tables: Tables,
  property: CheckedProperty,
  isEnough: (found: CheapestViolation) => boolean,
  stop: () => Promise<boolean>,
  limits: CostLimits = {},
): Promise<void> => {
  const onChecked: ViolationListener = (node, violated) =>
    violated !== null && isEnough({ property, path: pathTo(node) });
  await checkByCost(tables, [property], onChecked, stop, limits);
};

/**
 * Is called for each state and transition in order of cost, with the property that it violates, if
 * any. Returns true to end the search.
 */
type ViolationListener = (node: SearchNode, violated: CheckedProperty | null) => boolean;

const checkByCost = (
  tables: Tables,
  properties: readonly CheckedProperty[],
  onChecked: ViolationListener,
  stop: () => Promise<boolean>,
  limits: CostLimits,
): Promise<SearchNode | null> => {
  const checker = new StateChecker(tables, properties);
  const maxTurns = ((limits.maxRounds ?? Infinity) + 1) * tables.instance.nodes.length;
  const visitor: Visitor<SearchNode> = {
    isOutside: ({ columns, depth }) => depth >= maxTurns || checker.isOutside(columns),
    visit: (node, status) =>
      onChecked(node, checker.violatedByState(node.columns, status)) ? node : null,
    visitStep: (node) => {
      const violated = node.parent && checker.violatedByStep(node.parent.columns, node.columns);
      return onChecked(node, violated) ? node : null;
    },
  };
  return firstByCost(tables, visitor, stop, limits);
};

const costsMore = (a: SearchNode, b: SearchNode): boolean => a.lies > b.lies || a.events > b.events;

interface Visitor<T> {
  /** Whether to skip the successors of a search node. */
  readonly isOutside: (node: SearchNode) => boolean;
  /** Called for each distinct state. A non-null result ends the search. */
  readonly visit: (node: SearchNode, status: StateStatus) => T | null;
  /** Called for each transition, even to a visited state. A non-null result ends the search. */
  readonly visitStep?: (node: SearchNode) => T | null;
}

/**
 * Uniform-cost search: visits each distinct state once, by ascending cost. Returns the visitor's
 * first non-null result, or null.
 * @throws Interrupted if the search was stopped, or has visited too many nodes.
 */
export const firstByCost = async <T>(
  tables: Tables,
  { isOutside, visit, visitStep }: Visitor<T>,
  stop: () => Promise<boolean>,
  { allows = () => true, maxNodes = MAX_NODES, meter = null, starts }: CostLimits = {},
): Promise<T | null> => {
  const queue = new Queue();
  const seen = new Set<string>();
  const atRoot = { lies: 0, events: 0, action: null, parent: null, depth: 0 };
  for (const [number, start] of [...(starts ?? distinctStarts(tables))].entries())
    queue.add({ number, start, columns: start.columns, ...atRoot });

  const movesOf = (node: SearchNode) => runMetered(meter, () => movesIn(tables, node.columns));
  const childrenOf = (node: SearchNode, moves: readonly CostedMove[]): readonly SearchNode[] =>
    moves.filter((move) => allows(node, move)).map((move) => childOf(node, move));
  // Without rounds, a lie is delivered on the spot, which is one event if its receiver is loyal.
  const deferredEvents = tables.instance.inRounds ? [0] : [0, 1];
  const isDeferred = ({ lies, events }: CostedMove): boolean =>
    lies === 1 && deferredEvents.includes(events);

  let count = 0;
  for (const node of queue) {
    const bySteps = visitStep?.(node) ?? null;
    if (bySteps !== null) return bySteps;

    const key = (tables.symmetry?.canonical(node.columns) ?? node.columns).join();
    if (seen.has(key)) continue;
    seen.add(key);

    const isLeftOut = isOutside(node);
    const moves = isLeftOut ? [] : movesOf(node);
    const mayEnd = !isLeftOut && mayEndIn(tables, node.columns, moves);
    const result = visit(node, isLeftOut ? "outside" : mayEnd ? "end" : "inside");
    if (result !== null) return result;

    // A traitor may have hundreds of possible lies in each state, and the search usually ends
    // before it needs any of them. So queue one placeholder for all such successors of equal cost,
    // and recompute them only if the placeholder is dequeued.
    const immediate = moves.filter((move) => !isDeferred(move));
    for (const child of childrenOf(node, immediate)) queue.add(child);
    for (const events of deferredEvents) {
      const hasCost = (move: CostedMove): boolean => move.lies === 1 && move.events === events;
      if (!moves.some((move) => hasCost(move) && allows(node, move))) continue;
      const expand = () => childrenOf(node, movesOf(node).filter(hasCost));
      queue.add({ lies: node.lies + 1, events: node.events + events, expand });
    }

    const isOver = ++count >= maxNodes || isFlooded(tables, node.columns);
    if (isOver || (count % STATES_PER_POLL === 0 && (await stop())))
      throw new Interrupted("searching by cost");
  }
  return null;
};

/**
 * Whether an inbox is so large that the search for the fewest lies should give up. A traitor's
 * truthful messages count as no lie, so that search could keep adding them forever.
 */
const isFlooded = ({ instance, cells }: Tables, columns: readonly number[]): boolean =>
  !instance.inRounds &&
  cells.some((table, node) => table.messagesOf(columns[node]!).length > MAX_INBOX_SIZE);

const MAX_INBOX_SIZE = 64;

const childOf = (
  parent: SearchNode,
  { columns, lies, events, action, number }: CostedMove,
): SearchNode => ({
  columns,
  lies: parent.lies + lies,
  events: parent.events + events,
  start: parent.start,
  action,
  number,
  parent,
  depth: parent.depth + 1,
});

/** The number of states that the uniform-cost search visits between two polls of the limits. */
const STATES_PER_POLL = 1 << 6;
/**
 * The maximum number of states for the uniform-cost search. Beyond it, the report shows an
 * unminimised counterexample, with a note that fewer lies may suffice.
 */
const MAX_NODES = 1 << 22;

/** Returns the path from the root of the search tree to a node. */
export const pathTo = (node: SearchNode): Path => {
  const taken: NumberedAction[] = [];
  let ancestor = node;
  for (; ancestor.parent !== null; ancestor = ancestor.parent)
    taken.push({ number: ancestor.number, action: ancestor.action! });
  return pathFrom(ancestor.start, ancestor.number, taken.toReversed());
};

/** A queue entry for several search nodes of equal cost, which are built when it is dequeued. */
interface DeferredNodes extends Pick<SearchNode, "lies" | "events"> {
  readonly expand: () => readonly SearchNode[];
}

/** A bucket priority queue, ordered by number of lies, then number of events, then FIFO. */
class Queue {
  readonly #buckets: (SearchNode | DeferredNodes)[][][] = [];

  add(node: SearchNode | DeferredNodes): void {
    this.#buckets[node.lies] ??= [];
    const byEvents = this.#buckets[node.lies]!;
    byEvents[node.events] ??= [];
    byEvents[node.events]!.push(node);
  }

  /**
   * Removes and yields the nodes by ascending cost, including those that are added meanwhile. Costs
   * never decrease along a path, so emptied buckets stay empty.
   */
  *[Symbol.iterator](): Generator<SearchNode> {
    for (let lies = 0; lies < this.#buckets.length; lies++) {
      const byEvents = this.#buckets[lies] ?? [];
      for (let events = 0; events < byEvents.length; events++) {
        for (const entry of byEvents[events] ?? [])
          if ("expand" in entry) yield* entry.expand();
          else yield entry;
        byEvents[events] = [];
      }
    }
  }
}
