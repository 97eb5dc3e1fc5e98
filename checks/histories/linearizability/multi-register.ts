/** Knossos's multi-register: registers that a transaction reads and writes atomically. */
import type { Json } from "../../results/trace.ts";
import type { AnyObject, Call, Operation } from "./history.ts";
import { keyText, sortedJson } from "./values.ts";

export type RegisterStep = readonly [kind: "r" | "w", register: Json, value: Json];

/** A register and a value, both as canonical JSON. */
type Access = readonly [register: string, value: string];

/** A transaction reduced to its reads of others' writes, and its last write to each register. */
export interface Footprint extends Call {
  readonly reads: readonly Access[];
  readonly writes: readonly Access[];
}

/**
 * Replaces the value of a read that contradicts its own transaction's write. It is not valid JSON,
 * so it matches no register's value and the transaction can never be linearized.
 */
const CONTRADICTION = "";
/**
 * Replaces each written value that no transaction reads. States that differ only in such values
 * become equal, which shrinks the search.
 */
const UNSEEN = "unseen";

/**
 * Prepares transactions for the linearizability search. Each keeps only its reads of other
 * transactions' writes, and its last write to each register.
 * Also sets `key` to split the history into groups that share no register, and so can be checked
 * separately. Transactions on {x, y} and {y, z} get the same key, and one on {w} gets another.
 */
export const withFootprints = (operations: readonly Operation[]): readonly Operation[] => {
  const footprints = operations.map(footprintOf);
  const seen = new Set(footprints.flatMap(({ reads }) => reads.map(accessKey)));
  const components = componentsOf(footprints);
  return operations.map((operation, at) => {
    const { reads, writes } = footprints[at]!;
    const call: Footprint = {
      do: writes.length === 0 ? "query" : "update",
      reads,
      writes: writes.map((write) => (seen.has(accessKey(write)) ? write : [write[0], UNSEEN])),
    };
    const answer = operation.end === null ? undefined : null;
    return { ...operation, key: components[at]!, call, answer };
  });
};

export const accessKey = ([register, value]: Access): string => `${register}=${value}`;

type Accesses = Pick<Footprint, "reads" | "writes">;

const footprintOf = ({ key, call, answer }: Operation): Accesses => {
  const reads: Access[] = [];
  const written = new Map<string, string>();
  for (const [kind, name, value] of (answer ?? call["value"]) as readonly RegisterStep[]) {
    const register = sortedJson(key === null ? keyText(name) : [key, keyText(name)]);
    if (kind === "w") written.set(register, sortedJson(value));
    else if (answer === undefined) continue;
    else if (!written.has(register)) reads.push([register, sortedJson(value)]);
    else if (written.get(register) !== sortedJson(value)) reads.push([register, CONTRADICTION]);
  }
  return { reads, writes: [...written] };
};

const registersOf = ({ reads, writes }: Accesses): readonly string[] =>
  [...reads, ...writes].map(([register]) => register);

/**
 * Groups the registers that transactions access together, by union-find with path halving. Returns
 * for each transaction the register that represents its group.
 */
const componentsOf = (footprints: readonly Accesses[]): readonly string[] => {
  const parents = new Map<string, string>();
  const rootOf = (register: string): string => {
    let at = register;
    for (let parent = parents.get(at); parent !== undefined; parent = parents.get(at)) {
      const grandparent = parents.get(parent) ?? parent;
      parents.set(at, grandparent);
      at = grandparent;
    }
    return at;
  };

  const firsts = footprints.map((footprint) => {
    const [first = "", ...others] = registersOf(footprint);
    for (const other of others)
      if (rootOf(other) !== rootOf(first)) parents.set(rootOf(other), rootOf(first));
    return first;
  });
  return firsts.map(rootOf);
};

/**
 * The sequential specification of a multi-register. Its state lists each register's value as JSON
 * text. Null means "any value", and occurs only where part of a history is skipped (`havoc.ts`).
 */
export const multiRegisterOf = (part: readonly Operation[], initial: Json): AnyObject => {
  const registers = new Set(
    part.flatMap(({ call }) => ("reads" in call ? registersOf(call as Footprint) : [])),
  );
  const slots = new Map([...registers].map((register, slot) => [register, slot]));
  return {
    initial: Array.from(registers, () => sortedJson(initial)),
    apply: (before, { call }) => {
      const { reads, writes } = call as Footprint;
      const values = before as readonly (string | null)[];
      let state = values;
      for (const [register, value] of reads) {
        const slot = slots.get(register)!;
        if (state[slot] === null) state = state.with(slot, value);
        else if (state[slot] !== value) return null;
      }

      if (writes.length === 0) return { state, answer: null };
      const after = [...state];
      for (const [register, value] of writes) after[slots.get(register)!] = value;
      return { state: after, answer: null };
    },
    isList: true,
  };
};

/**
 * Projects the transactions onto each register; every projection of a linearizable history is
 * linearizable. A transaction that reads and writes the register becomes a compare-and-set. Returns
 * one map per register, from the projected operations to their transactions.
 */
export const projectionsOf = (
  part: readonly Operation[],
): readonly ReadonlyMap<Operation, Operation>[] => {
  const projections = new Map<string, Map<Operation, Operation>>();
  for (const operation of part) {
    const footprint = operation.call as Footprint;
    const reads = new Map(footprint.reads);
    const writes = new Map(footprint.writes);
    for (const register of new Set(registersOf(footprint))) {
      const projected = {
        ...operation,
        ...registerCall(reads.get(register), writes.get(register)),
      };
      projections.getOrInsertComputed(register, () => new Map()).set(projected, operation);
    }
  }
  return [...projections.values()];
};

const registerCall = (from: string | undefined, to: string | undefined) => {
  if (to === undefined) return { call: { do: "read" }, answer: from };
  if (from === undefined) return { call: { do: "write", value: to } };
  return { call: { do: "compare-and-set", from, to }, answer: true };
};
