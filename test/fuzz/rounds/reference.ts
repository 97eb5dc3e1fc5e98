/**
 * The reference explorer for synchronous rounds: exhaustive recursion over all Byzantine messages.
 */
import type { Model, Property, Scenario, Within } from "../../../models/language/protocol.ts";
import { arenaOf, nameOf, see, type Arena } from "./arena.ts";
import { isCheaper, type Cost, type MessageKind } from "./lies.ts";
import { readingsOf, type Limits } from "./turns.ts";
import { after, loyalTo, nextRound, startsOf, type World } from "./worlds.ts";
import { canWait, isOver, roundsWithoutTraitors } from "./termination.ts";

export interface ReferenceResult {
  readonly coalitions: number;
  readonly loyal: number;
  /**
   * The fewest Byzantine lies, then messages, that violate or witness each property; absent if no
   * run does.
   */
  readonly costs: ReadonlyMap<string, Cost>;
  /** The reachable states of the correct nodes, recorded after each node's step in a round. */
  readonly reached: ReadonlySet<string>;
  /** The states outside the state constraint (`within`), where only invariants are checked. */
  readonly outside: ReadonlySet<string>;
  /** The states in which a run terminates. */
  readonly ended: ReadonlySet<string>;
  /** The number of rounds of the longest run. */
  readonly rounds: number;
  /** What traitors do in the cheapest way to some result of a node's step. */
  readonly seen: ReadonlySet<MessageKind>;
  /** Whether the bound on copies of a forwarded message has excluded runs. */
  readonly isCut: boolean;
}

interface Findings {
  readonly costs: Map<string, Cost>;
  readonly reached: Set<string>;
  readonly outside: Set<string>;
  readonly ended: Set<string>;
  readonly seen: Set<MessageKind>;
  rounds: number;
}

interface Enumeration {
  readonly limits: Limits;
  readonly arena: Arena;
  readonly checked: Model["properties"];
  readonly within: Within | undefined;
  readonly findings: Findings;
  /** The length in rounds of the longest all-correct run: a lower bound for Byzantine runs. */
  readonly minRounds: number;
  /**
   * Cache of the properties violated and `sometimes` goals reached in each state of the correct
   * nodes.
   */
  readonly verdicts: Map<string, readonly string[]>;
}

/** Explores all runs of a synchronous model; null if the work limit is exceeded. */
export const enumerate = (
  model: Model,
  { parameters, within }: Pick<Scenario, "parameters" | "within">,
  checked: Model["properties"],
  limits: Limits,
): ReferenceResult | null => {
  const arena = arenaOf(model, parameters);
  const { coalitions } = arena;
  const loyal = arena.nodes.length - arena.traitors;
  const findings: Findings = {
    costs: new Map(),
    reached: new Set(),
    outside: new Set(),
    ended: new Set(),
    seen: new Set(),
    rounds: 0,
  };
  const minRounds = roundsWithoutTraitors(arena, limits);
  if (minRounds === null) return null;
  const verdicts = new Map<string, readonly string[]>();
  const search: Enumeration = { limits, arena, checked, within, findings, minRounds, verdicts };
  const isComplete = coalitions.every((coalition) =>
    startsOf(arena, coalition).every((world) => arrive(search, world)),
  );
  const isCut = limits.isCut === true;
  return isComplete ? { ...findings, coalitions: coalitions.length, loyal, isCut } : null;
};

/** Checks a state and recurses into its successors. Returns false if the work limit is exceeded. */
const arrive = (search: Enumeration, world: World): boolean => {
  const { arena, within, findings } = search;
  const loyal = loyalTo(arena, world.coalition);
  const state = loyal.map((at) => nameOf(arena.nodes[at]!, world.states[at]!)).join("\n");
  const isInside = within?.holds(see(arena, loyal, within.observation, world.states)) ?? true;
  (isInside ? findings.reached : findings.outside).add(state);
  recordCosts(search, world, state, isInside ? ["always", "sometimes"] : ["always"]);
  return !isInside || explore(search, world, state);
};

const explore = (search: Enumeration, world: World, state: string): boolean => {
  const [at, ...waiting] = world.waiting;
  if (at === undefined) {
    if (!isOver(search.arena, world, search.minRounds))
      return explore(search, nextRound(search.arena, world), state);
    search.findings.ended.add(state);
    recordCosts(search, world, state, ["atQuiescence"]);
    search.findings.rounds = Math.max(search.findings.rounds, world.round + 1);
    return !canWait(search.arena, world) || explore(search, nextRound(search.arena, world), state);
  }
  const turn = { ...world, at, state: world.states[at]! };
  const readings = readingsOf(search.arena, turn, search.limits);
  if (readings === null) return false;
  search.limits.left -= readings.length;
  return readings.every((reading) => {
    for (const talk of reading.talk) search.findings.seen.add(talk);
    return arrive(search, { ...after(world, at, reading), waiting });
  });
};

const recordCosts = (
  search: Enumeration,
  world: World,
  state: string,
  kinds: readonly Property["kind"][],
): void => {
  const { checked, findings, verdicts } = search;
  const { lies, length } = world;
  if (!verdicts.has(state)) verdicts.set(state, shownIn(search, world));
  for (const name of verdicts.get(state)!) {
    if (!kinds.includes(checked[name]!.kind)) continue;
    if (isCheaper(world, findings.costs.get(name))) findings.costs.set(name, { lies, length });
  }
};

/** Lists the safety properties that this state violates and the reachability goals it satisfies. */
const shownIn = (
  { arena, checked }: Enumeration,
  { states, coalition }: World,
): readonly string[] => {
  const loyal = loyalTo(arena, coalition);
  const isShown = ([, property]: [string, Property]): boolean =>
    property.holds(see(arena, loyal, property.observation, states)) ===
    (property.kind === "sometimes");
  return Object.entries(checked)
    .filter(isShown)
    .map(([name]) => name);
};
