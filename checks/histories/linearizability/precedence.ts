/** The precedence order of a history, which determines the operations that may linearize next. */
import { chunks, firstIndex } from "../../base/collections.ts";
import type { Operation } from "./history.ts";
import { isReadOnly } from "./validate.ts";
import { sortedJson } from "./values.ts";

/**
 * A history's precedence order, over operation indices. Completed operations are partitioned into
 * totally ordered chains, so one position per chain identifies the set already linearized.
 */
export interface PrecedenceOrder {
  readonly chains: readonly (readonly number[])[];
  /** For each operation, whether it is read-only. */
  readonly readOnly: readonly boolean[];
  /**
   * For each completed operation, whether a valid order may leave it out. This serves to shrink a
   * violation: only the suspected operations are required, and the others may be used to explain
   * their results.
   */
  readonly optional: readonly boolean[];
  /**
   * Invocation and completion times: an operation precedes all that start after it ends. For
   * sequential consistency, which ignores real time, every end is infinite.
   */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /**
   * The operations without a response, in groups of interchangeable operations. From each group,
   * the search tries only the first operation that it has not yet linearized.
   */
  readonly pending: readonly (readonly PendingOperation[])[];
}

interface PendingOperation {
  readonly operation: number;
  /**
   * This operation has no response, but must still follow its client's earlier operations. Those
   * are the first `position` entries of `chains[chain]`.
   */
  readonly chain: number;
  readonly position: number;
}

/** The maximum size of a group of identical pending operations, so that counts fit in a byte. */
const MAX_GROUP_SIZE = 255;

export type IsOptional = (operation: Operation) => boolean;

/**
 * Real-time order, for linearizability: an operation precedes all invoked after it completes.
 * @param effectOf returns the same key for pending operations that are interchangeable.
 */
export const realTimeOrder = (
  operations: readonly Operation[],
  isOptional: IsOptional,
  effectOf: (index: number) => string,
): PrecedenceOrder => {
  const { completed, incomplete } = splitByCompletion(operations);
  const chains: number[][] = [];
  const ends: number[] = [];
  for (const index of completed) {
    const { start, end } = operations[index]!;
    let chain = 0;
    while (chain < ends.length && ends[chain]! >= start) chain++;
    (chains[chain] ??= []).push(index);
    ends[chain] = end!;
  }

  return {
    chains,
    ...columnsOf(operations, isOptional),
    pending: groupIdentical(incomplete, effectOf).map((group) =>
      group.map((operation) => ({ operation, chain: 0, position: 0 })),
    ),
  };
};

/** Program order, for sequential consistency: one chain per client, ignoring real time. */
export const programOrder = (
  operations: readonly Operation[],
  isOptional: IsOptional,
): PrecedenceOrder => {
  const { completed, incomplete } = splitByCompletion(operations);
  const clients = [...new Set(operations.map(({ client }) => client))];
  const chains = clients.map((client) =>
    completed.filter((index) => operations[index]!.client === client),
  );
  const pendingOf = (operation: number): PendingOperation => {
    const { client, start } = operations[operation]!;
    const chain = clients.indexOf(client);
    const position = firstIndex(chains[chain]!, (index) => operations[index]!.start > start);
    return { operation, chain, position };
  };

  return {
    chains,
    ...columnsOf(operations, isOptional),
    starts: operations.map(() => 0),
    ends: operations.map(() => Infinity),
    pending: groupIdentical(incomplete, (index) => {
      const { client, key, call } = operations[index]!;
      return sortedJson([client, key, call]);
    }).map((group) => group.map(pendingOf)),
  };
};

/**
 * Copies the operations' attributes into parallel arrays. It avoids `map`, whose result changes its
 * internal array kind once V8 optimises the call, which would slow the search.
 */
const columnsOf = (operations: readonly Operation[], isOptional: IsOptional) => {
  const readOnly: boolean[] = [];
  const optional: boolean[] = [];
  const starts: number[] = [];
  const ends: number[] = [];
  for (const operation of operations) {
    readOnly.push(isReadOnly(operation));
    optional.push(isOptional(operation));
    starts.push(operation.start);
    ends.push(operation.end ?? Infinity);
  }
  return { readOnly, optional, starts, ends };
};

/**
 * Splits operations into completed and pending (no response), each in invocation order. Pending
 * reads are left out, since they change nothing and have no result to check.
 */
const splitByCompletion = (operations: readonly Operation[]) => {
  const completed: number[] = [];
  const incomplete: number[] = [];
  operations.forEach((operation, index) => {
    if (operation.end !== null) completed.push(index);
    else if (!isReadOnly(operation)) incomplete.push(index);
  });
  const byStart = (left: number, right: number) =>
    operations[left]!.start - operations[right]!.start;
  return { completed: completed.toSorted(byStart), incomplete: incomplete.toSorted(byStart) };
};

const groupIdentical = (indexes: readonly number[], textOfCall: (index: number) => string) =>
  [...Map.groupBy(indexes, textOfCall).values()].flatMap((group) => chunks(group, MAX_GROUP_SIZE));
