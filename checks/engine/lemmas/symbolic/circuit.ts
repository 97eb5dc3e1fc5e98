/**
 * A monotone circuit of threshold gates, which all coalitions share. Its inputs are the atoms that
 * nodes emit, and for each node whether it is a traitor.
 */
import { ListInterner } from "../../../base/memory/list-interner.ts";

/** The number of an input or a gate, or one of the two constants. */
export type Wire = number;

export const TRUE_WIRE: Wire = 0;
export const FALSE_WIRE: Wire = -1;

export type WireSource =
  | { readonly kind: "emitted" | "traitor"; readonly node: number; readonly name?: string }
  | { readonly kind: "gate"; readonly count: number; readonly among: readonly Wire[] };

export class GateCircuit {
  /** A gate comes after its inputs. */
  readonly sources: WireSource[] = [{ kind: "gate", count: 0, among: [] }];
  readonly #inputs = new Map<string, Wire>();
  readonly #gateIds = new ListInterner();
  readonly #gates: Wire[] = [];

  /** Returns the input for something that a node does, and adds it if it is new. */
  emitted(node: number, name: string): Wire {
    return this.#inputs.getOrInsertComputed(
      `${node} ${name}`,
      () => this.sources.push({ kind: "emitted", node, name }) - 1,
    );
  }

  /** Like `emitted`, but an input that has not been added is false. */
  find(node: number, name: string): Wire {
    return this.#inputs.get(`${node} ${name}`) ?? FALSE_WIRE;
  }

  traitor(node: number): Wire {
    return this.#inputs.getOrInsertComputed(
      `${node}`,
      () => this.sources.push({ kind: "traitor", node }) - 1,
    );
  }

  all(inputs: readonly Wire[]): Wire {
    return this.atLeast(inputs.length, inputs);
  }

  any(inputs: readonly Wire[]): Wire {
    return this.atLeast(1, inputs);
  }

  atLeast(needed: number, inputs: readonly Wire[]): Wire {
    let among = inputs.filter((input) => input > TRUE_WIRE).toSorted((a, b) => a - b);
    let count = needed - inputs.filter((input) => input === TRUE_WIRE).length;
    if (count <= 0) return TRUE_WIRE;
    if (count > among.length) return FALSE_WIRE;
    // A repeated input adds nothing to a conjunction or a disjunction.
    if (count === 1 || count === among.length) {
      among = among.filter((input, at, all) => input !== all[at - 1]);
      count = Math.min(count, among.length);
    }
    if (among.length === 1) return among[0]!;
    return (this.#gates[this.#gateIds.intern([count, ...among])] ??=
      this.sources.push({ kind: "gate", count, among }) - 1);
  }
}

/** Finds the wires that are true while more and more inputs become so, even if the circuit grows. */
export class Propagation {
  readonly #sources: readonly WireSource[];
  readonly #traitors: ReadonlySet<number>;
  /** For each wire that has been asked for, the number of further true inputs that it needs. */
  readonly #lacking: number[] = [];
  readonly #readers: Wire[][] = [];

  constructor({ sources }: GateCircuit, traitors: ReadonlySet<number>) {
    this.#sources = sources;
    this.#traitors = traitors;
  }

  isTrue(wire: Wire): boolean {
    if (wire === FALSE_WIRE) return false;
    while (this.#lacking.length <= wire) this.#add(this.#lacking.length);
    return this.#lacking[wire]! <= 0;
  }

  /** Makes an input true, and returns the wires that have become true by that. */
  set(input: Wire): readonly Wire[] {
    if (this.isTrue(input)) return [];
    this.#lacking[input] = 0;
    const risen = [input];
    for (const wire of risen)
      for (const reader of this.#readers[wire]!)
        if (--this.#lacking[reader]! === 0) risen.push(reader);
    return risen;
  }

  #add(wire: Wire): void {
    const source = this.#sources[wire]!;
    this.#readers.push([]);
    if (source.kind !== "gate")
      return void this.#lacking.push(
        source.kind === "traitor" && this.#traitors.has(source.node) ? 0 : 1,
      );

    const open = source.among.filter((input) => this.#lacking[input]! > 0);
    const lacking = source.count - (source.among.length - open.length);
    if (lacking > 0) for (const input of open) this.#readers[input]!.push(wire);
    this.#lacking.push(lacking);
  }
}
