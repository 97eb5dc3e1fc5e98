/**
 * The environment, or shared state: the part of a global state that belongs to no node. It holds
 * the remaining budgets, the partitioned links, the paused and crashed nodes (if another node's
 * rule can depend on them), and the signatures that traitors know. Actions test and update it only
 * through gates (guarded updates), so a node's transition list does not depend on it.
 */
import type { InvalidModel } from "../../base/errors.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { FORBIDDEN, GateMemo, OPEN, UNKNOWN } from "./gate-memo.ts";

/**
 * The gate id of an action that has no gate. A gate is an action's test and update of what nodes
 * share: budgets, links and crashes.
 */
export const NO_GATE = -1;

/**
 * An action's guard on the shared state (budgets, links, crashes), and its update of that state.
 */
export interface Gate {
  /** The indices of the budgets that the action decrements; each must be positive. */
  readonly spends?: readonly number[];
  /** Links that must not be partitioned, encoded as `from * nodes + to`. */
  readonly open?: readonly number[];
  /** A node that must be down for the action to be enabled. */
  readonly isDown?: number;
  readonly isUp?: number;
  /** A link that must be partitioned. If `isDown` is set too, either condition suffices. */
  readonly isCut?: number;
  readonly goesDown?: number;
  readonly comesUp?: number;
  /** Nodes that must not be paused. */
  readonly running?: readonly number[];
  readonly pauses?: number;
  /** A node that must be paused, and that the action resumes. */
  readonly resumes?: number;
  /** Links that the action partitions. At least one of them must still be connected. */
  readonly cuts?: readonly number[];
  /** Heals the network partition. At least one link must be partitioned. */
  readonly heals?: true;
  /** Signed values that traitors learn from the action's messages. */
  readonly learns?: readonly number[];
}

interface EnvironmentState {
  /** The remaining amount of each budget. */
  readonly left: readonly number[];
  /** Bit sets of the crashed nodes, the paused nodes and the partitioned links. */
  readonly down: bigint;
  readonly paused: bigint;
  readonly cut: bigint;
  /** The ids of the values, signed by loyal nodes, that traitors have learnt and can replay. */
  readonly known: readonly number[];
}

/** Adds a signed value to the traitors' knowledge. */
type Learn = (known: readonly number[], value: number) => readonly number[];

export class Environment {
  readonly #states: EnvironmentState[] = [];
  readonly #stateIds = new Map<string, number>();
  readonly #gates: Gate[] = [];
  /**
   * Errors that rules have thrown, indexed by the id of the action's gate: its precondition on the
   * shared state, such as "a restart is left in the budget". The engine runs a rule before it tests
   * the gate, so it may make a call that no real run makes. The error is therefore kept here, and
   * thrown only once the gate's precondition holds.
   */
  readonly #errors: (InvalidModel | undefined)[] = [];
  readonly #gateIds = new Map<string, number>();
  passes: GateMemo = new GateMemo();
  /** Memoises the combination of two guarded updates: (gate id, gate id) -> id of their union. */
  readonly #combined = new PairMap();
  /** The indices of the budgets that some action has consumed at least once. */
  readonly spent = new Set<number>();
  readonly #learn: Learn;

  constructor(start: EnvironmentState, learn: Learn) {
    this.#learn = learn;
    this.intern(start);
  }

  /** The number of distinct shared states (budgets, links, crashes); id 0 is the initial one. */
  get size(): number {
    return this.#states.length;
  }

  value(environment: number): EnvironmentState {
    return this.#states[environment]!;
  }

  /** The indices of the budgets that a gate decrements. */
  spendsOf(gate: number): readonly number[] | undefined {
    return this.#gates[gate]!.spends;
  }

  /** Interns a guarded update of the shared state (budgets, links, crashes), and returns its id. */
  gate(gate: Gate): number {
    return this.#gateIds.getOrInsertComputed(JSON.stringify(gate), () =>
      this.#addGate(gate, undefined),
    );
  }

  /**
   * Combines two gates (guarded updates) into a gate that tests both guards and makes both updates.
   * Either may be `NO_GATE`. The two must have no field in common except `spends`.
   */
  combineGates(firstGate: number, secondGate: number): number {
    if (firstGate === NO_GATE) return secondGate;
    if (secondGate === NO_GATE) return firstGate;
    const known = this.#combined.get(firstGate, secondGate);
    if (known >= 0) return known;

    const first = this.#gates[firstGate]!;
    const second = this.#gates[secondGate]!;
    const spends = [...(first.spends ?? []), ...(second.spends ?? [])];
    const id = this.gate({ ...first, ...second, spends });
    this.#combined.set(firstGate, secondGate, id);
    return id;
  }

  /**
   * Defers an error that a rule has thrown. Returns the id of a copy of the action's guard (`gate`)
   * that throws `error` as soon as it holds. The engine evaluates rules before it checks budgets,
   * so the error may come from a call that no real run can make.
   */
  failingGate(gate: number, error: InvalidModel): number {
    return this.#addGate(this.#gates[gate]!, error);
  }

  #addGate(gate: Gate, error: InvalidModel | undefined): number {
    this.#errors.push(error);
    return this.#gates.push(gate) - 1;
  }

  /**
   * Applies an action's guarded update to the shared state (budgets, links, crashes). Returns the
   * id of the next shared state, or `FORBIDDEN` if the guard is false.
   * @throws InvalidModel if the guard holds, and the action's rule threw when it was evaluated.
   */
  pass(environment: number, gate: number): number {
    const known = this.#lookUp(environment, gate);
    return known === OPEN ? this.#update(environment, gate) : known;
  }

  #update(environment: number, gate: number): number {
    for (const pool of this.#gates[gate]!.spends ?? []) this.spent.add(pool);
    const { learns = [] } = this.#gates[gate]!;
    const updated = applyGate(this.#states[environment]!, this.#gates[gate]!)!;
    const next = this.intern({ ...updated, known: learns.reduce(this.#learn, updated.known) });
    this.passes.set(environment, gate, next);
    return next;
  }

  /**
   * Empties `spent`, the record of which budgets were ever used, before another search. Also clears
   * the memo `passes`: `spent` is updated only on a memo miss, so hits would go unrecorded.
   */
  forgetSpending(): void {
    this.passes = new GateMemo();
    this.spent.clear();
  }

  /** Adds signed values to the traitors' knowledge, and returns the id of the new shared state. */
  learn(environment: number, learns: readonly number[]): number {
    return learns.length === 0 ? environment : this.pass(environment, this.gate({ learns }));
  }

  /** Whether an action's guard holds. Consumes no budget. @throws InvalidModel */
  isOpen(environment: number, gate: number): boolean {
    return this.#lookUp(environment, gate) !== FORBIDDEN;
  }

  /** Whether an action's guard is false only because one of the given budgets is exhausted. */
  isBlockedByBudgets(environment: number, gate: number, pools: ReadonlySet<number>): boolean {
    if (this.isOpen(environment, gate)) return false;

    const state = this.#states[environment]!;
    const left = state.left.map((amount, pool) => (pools.has(pool) ? amount + 1 : amount));
    return applyGate({ ...state, left }, this.#gates[gate]!) !== null;
  }

  #lookUp(environment: number, gate: number): number {
    const known = this.passes.get(environment, gate);
    return known === UNKNOWN ? this.#evaluateGuard(environment, gate) : known;
  }

  #evaluateGuard(environment: number, gate: number): number {
    const isForbidden = applyGate(this.#states[environment]!, this.#gates[gate]!) === null;
    const error = this.#errors[gate];
    if (!isForbidden && error !== undefined) throw error;

    const next = isForbidden ? FORBIDDEN : OPEN;
    this.passes.set(environment, gate, next);
    return next;
  }

  intern(state: EnvironmentState): number {
    const { left, down, paused, cut, known: signed } = state;
    const key = `${left.join()} ${down} ${paused} ${cut} ${signed.join()}`;
    return this.#stateIds.getOrInsertComputed(key, () => this.#states.push(state) - 1);
  }
}

/** Applies a guarded update to budgets, links and crashes; returns null if its guard is false. */
const applyGate = (state: EnvironmentState, gate: Gate): EnvironmentState | null => {
  const { spends = [], open = [], isUp, goesDown, comesUp, cuts, heals } = gate;
  const paused = pausedAfter(state.paused, gate);
  if (paused === null || !isSuspicionJustified(state, gate)) return null;
  if (isUp !== undefined && (state.down & bit(isUp)) !== 0n) return null;
  if ((state.cut & bits(open)) !== 0n) return null;
  if (cuts !== undefined && (state.cut | bits(cuts)) === state.cut) return null;
  if (heals === true && state.cut === 0n) return null;
  const left = spends.reduce((amounts, pool) => amounts.with(pool, amounts[pool]! - 1), state.left);
  if (left.some((amount) => amount < 0)) return null;

  let { down } = state;
  if (goesDown !== undefined) down |= bit(goesDown);
  if (comesUp !== undefined) down &= ~bit(comesUp);
  return { ...state, left, down, paused, cut: heals === true ? 0n : state.cut | bits(cuts ?? []) };
};

/**
 * Returns the set of paused nodes after an action, or null if the action needs a paused node to be
 * running, or the reverse. A crash also ends a pause.
 */
const pausedAfter = (
  paused: bigint,
  { running = [], pauses, resumes, goesDown }: Gate,
): bigint | null => {
  if ((paused & bits(running)) !== 0n) return null;
  if (resumes !== undefined && (paused & bit(resumes)) === 0n) return null;
  const unpaused = resumes ?? goesDown;
  if (unpaused !== undefined) return paused & ~bit(unpaused);
  return pauses === undefined ? paused : paused | bit(pauses);
};

/**
 * Tests a failure detector's guard: its peer is down, or the link from the peer is partitioned.
 * True for a gate that has neither condition.
 */
const isSuspicionJustified = (
  { down, cut }: EnvironmentState,
  { isDown, isCut }: Gate,
): boolean => {
  if (isDown === undefined && isCut === undefined) return true;
  if (isDown !== undefined && (down & bit(isDown)) !== 0n) return true;
  return isCut !== undefined && (cut & bit(isCut)) !== 0n;
};

const bit = (at: number): bigint => 1n << BigInt(at);
/** Builds a bit set from node or link indices. */
export const bits = (members: readonly number[]): bigint =>
  members.reduce((set, at) => set | bit(at), 0n);

/** Returns the members of a bit set, ascending. */
export const membersOf = (set: bigint): readonly number[] => {
  const members: number[] = [];
  for (let at = 0; set >> BigInt(at) !== 0n; at++)
    if (((set >> BigInt(at)) & 1n) === 1n) members.push(at);
  return members;
};
