/**
 * The environment: the part of a global state that belongs to no node. It holds remaining budgets,
 * cut links, which nodes are down if a rule of another node can depend on it, and the signatures
 * that traitors have. Actions test and change it only through gates, so the transition list of a
 * cell does not depend on it.
 */
import type { InvalidModel } from "../../base/errors.ts";
import { grown } from "../../base/memory/byte-table.ts";

/** In place of an environment id: the gate is shut. */
export const FORBIDDEN = -1;
/** Table entry: not computed yet. */
const UNKNOWN = -2;
/** Table entry: the gate is open, but the next environment is not interned yet. */
const OPEN = -3;

/** An action's precondition on the environment, and its effect on it. */
export interface Gate {
  /** Budgets that are charged, as indices of pools; each must have something left. */
  readonly spends?: readonly number[];
  /** Links that must not be cut: `from * nodes + to`. */
  readonly open?: readonly number[];
  /** A node that must be down. */
  readonly isDown?: number;
  readonly isUp?: number;
  /** A link that must be cut. With `isDown`, one of the two conditions is enough. */
  readonly isCut?: number;
  readonly goesDown?: number;
  readonly comesUp?: number;
  /** Links to cut. At least one of them must not be cut yet. */
  readonly cuts?: readonly number[];
  /** Restores all links. At least one must be cut. */
  readonly heals?: true;
  /** Signed values that traitors read. */
  readonly learns?: readonly number[];
}

export interface EnvironmentState {
  readonly left: readonly number[];
  /** Bit sets of nodes and of links. */
  readonly down: bigint;
  readonly cut: bigint;
  /** The signed values of others that traitors have, as `Knowledge` lists them. */
  readonly known: readonly number[];
}

/** Adds a signed value to those that traitors have. */
type Learn = (known: readonly number[], value: number) => readonly number[];

export class Environment {
  readonly #known: EnvironmentState[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #gates: Gate[] = [];
  /** For each gate, the error that `pass` throws if it is open. */
  readonly #errors: (InvalidModel | undefined)[] = [];
  readonly #gateNumbers = new Map<string, number>();
  /** For each gate: environment id -> next environment id, `FORBIDDEN`, `OPEN` or `UNKNOWN`. */
  readonly #next: Int32Array[] = [];
  readonly #spent = new Set<number>();
  readonly #learn: Learn;

  constructor(start: EnvironmentState, learn: Learn) {
    this.#learn = learn;
    this.intern(start);
  }

  /** The number of environments seen; id 0 is the initial one. */
  get size(): number {
    return this.#known.length;
  }

  /** Budgets that were charged at least once, as indices of pools. */
  get spent(): ReadonlySet<number> {
    return this.#spent;
  }

  value(environment: number): EnvironmentState {
    return this.#known[environment]!;
  }

  /**
   * The id of a gate, new or known.
   * @param error of the rule behind the gate, thrown when the gate is open. A rule that fails only
   * where its budget is spent never runs, so it does not make the model invalid.
   */
  gate(gate: Gate, error?: InvalidModel): number {
    const key = JSON.stringify(gate) + (error === undefined ? "" : ` ${this.#gates.length}`);
    const known = this.#gateNumbers.get(key);
    if (known !== undefined) return known;
    this.#gateNumbers.set(key, this.#gates.length);
    this.#errors.push(error);
    this.#next.push(new Int32Array(4).fill(UNKNOWN));
    return this.#gates.push(gate) - 1;
  }

  /** The environment id after passing a gate, or `FORBIDDEN`. @throws InvalidModel */
  pass(environment: number, gate: number): number {
    const known = this.#ask(environment, gate);
    if (known !== OPEN) return known;
    for (const pool of this.#gates[gate]!.spends ?? []) this.#spent.add(pool);
    const { learns = [] } = this.#gates[gate]!;
    const through = throughGate(this.#known[environment]!, this.#gates[gate]!)!;
    const next = this.intern({ ...through, known: learns.reduce(this.#learn, through.known) });
    this.#next[gate]![environment] = next;
    return next;
  }

  /** The environment after traitors have read signed values. */
  learn(environment: number, learns: readonly number[]): number {
    return learns.length === 0 ? environment : this.pass(environment, this.gate({ learns }));
  }

  /** Whether a gate is open. Charges no budget. @throws InvalidModel */
  isOpen(environment: number, gate: number): boolean {
    return this.#ask(environment, gate) !== FORBIDDEN;
  }

  /** Whether a gate is shut, and would be open if more were left of these budgets. */
  isShutBy(environment: number, gate: number, pools: ReadonlySet<number>): boolean {
    if (this.isOpen(environment, gate)) return false;
    const now = this.#known[environment]!;
    const left = now.left.map((amount, pool) => (pools.has(pool) ? amount + 1 : amount));
    return throughGate({ ...now, left }, this.#gates[gate]!) !== null;
  }

  #ask(environment: number, gate: number): number {
    const table = this.#next[gate]!;
    const known = environment < table.length ? table[environment]! : UNKNOWN;
    return known === UNKNOWN ? this.#derive(environment, gate) : known;
  }

  #derive(environment: number, gate: number): number {
    const isShut = throughGate(this.#known[environment]!, this.#gates[gate]!) === null;
    const error = this.#errors[gate];
    if (!isShut && error !== undefined) throw error;
    const table = this.#next[gate]!;
    if (environment >= table.length) this.#next[gate] = grown(table, environment + 1, UNKNOWN);
    return (this.#next[gate]![environment] = isShut ? FORBIDDEN : OPEN);
  }

  intern(state: EnvironmentState): number {
    const { left, down, cut, known: signed } = state;
    const key = `${left.join()} ${down} ${cut} ${signed.join()}`;
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    this.#numbers.set(key, this.#known.length);
    return this.#known.push(state) - 1;
  }
}

/** The environment after passing a gate; null if the gate is shut. */
const throughGate = (now: EnvironmentState, gate: Gate): EnvironmentState | null => {
  const { spends = [], open = [], isUp, goesDown, comesUp, cuts, heals } = gate;
  if (!hasReason(now, gate)) return null;
  if (isUp !== undefined && (now.down & bit(isUp)) !== 0n) return null;
  if ((now.cut & bits(open)) !== 0n) return null;
  if (cuts !== undefined && (now.cut | bits(cuts)) === now.cut) return null;
  if (heals === true && now.cut === 0n) return null;
  const left = spends.reduce((amounts, pool) => amounts.with(pool, amounts[pool]! - 1), now.left);
  if (left.some((amount) => amount < 0)) return null;
  let { down } = now;
  if (goesDown !== undefined) down |= bit(goesDown);
  if (comesUp !== undefined) down &= ~bit(comesUp);
  return { ...now, left, down, cut: heals === true ? 0n : now.cut | bits(cuts ?? []) };
};

const hasReason = ({ down, cut }: EnvironmentState, { isDown, isCut }: Gate): boolean => {
  if (isDown === undefined && isCut === undefined) return true;
  if (isDown !== undefined && (down & bit(isDown)) !== 0n) return true;
  return isCut !== undefined && (cut & bit(isCut)) !== 0n;
};

const bit = (at: number): bigint => 1n << BigInt(at);
/** A bit set of nodes or links. */
export const bits = (places: readonly number[]): bigint =>
  places.reduce((set, at) => set | bit(at), 0n);

/** A bit set whose members have moved. */
export const moved = (set: bigint, to: (member: number) => number): bigint => {
  const members: number[] = [];
  for (let at = 0; set >> BigInt(at) !== 0n; at++)
    if (((set >> BigInt(at)) & 1n) === 1n) members.push(to(at));
  return bits(members);
};
