/** The precedence order of a history, which determines the operations that may linearize next. */
import { groupedBy } from "../../base/grouped.ts";
import { isObservation, isPersonal } from "./calls.ts";
import type { Operation } from "./history.ts";
import { textOf } from "./values.ts";

/**
 * A history's precedence order, over operation indices. Completed operations are partitioned into
 * totally ordered chains, so one position per chain identifies the set already linearized.
 */
export interface Course {
  readonly lanes: readonly (readonly number[])[];
  /** For each operation, whether it is read-only. */
  readonly observes: readonly boolean[];
  /** For each operation, whether the search may omit it even though it completed. */
  readonly optional: readonly boolean[];
  /**
   * Invocation and completion times: an operation precedes all that start after it ends. For
   * sequential consistency, which ignores real time, every end is infinite.
   */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /** Pending operations (no response), grouped if identical: only the first unused one is tried. */
  readonly open: readonly (readonly Open[])[];
}

interface Open {
  readonly operation: number;
  /** Program order: the first `position` operations of this chain must be linearized first. */
  readonly lane: number;
  readonly place: number;
}

/** The maximum size of a group of identical pending operations, so that counts fit in a byte. */
const MOST_EQUAL = 255;

export type IsOptional = (operation: Operation) => boolean;

/** Real-time order, for linearizability: an operation precedes all invoked after it completes. */
export const byTime = (operations: readonly Operation[], isOptional: IsOptional): Course => {
  const { answered, unanswered } = partsOf(operations);
  const lanes: number[][] = [];
  const ends: number[] = [];
  for (const index of answered) {
    const { start, end } = operations[index]!;
    const free = ends.findIndex((last) => last < start);
    const lane = free === -1 ? lanes.length : free;
    (lanes[lane] ??= []).push(index);
    ends[lane] = end!;
  }
  return {
    lanes,
    observes: operations.map(isObservation),
    optional: operations.map(isOptional),
    starts: operations.map(({ start }) => start),
    ends: operations.map(({ end }) => end ?? Infinity),
    open: equalOnes(unanswered, (index) => {
      const operation = operations[index]!;
      const { client, call } = operation;
      return textOf([isPersonal(operation) ? client : null, call]);
    }).map((equal) => equal.map((operation) => ({ operation, lane: 0, place: 0 }))),
  };
};

/** Program order, for sequential consistency: one chain per client, ignoring real time. */
export const byClient = (operations: readonly Operation[], isOptional: IsOptional): Course => {
  const { answered, unanswered } = partsOf(operations);
  const clients = [...new Set(operations.map(({ client }) => client))];
  const lanes = clients.map((client) =>
    answered.filter((index) => operations[index]!.client === client),
  );
  const openOf = (operation: number): Open => {
    const { client, start } = operations[operation]!;
    const lane = clients.indexOf(client);
    const later = lanes[lane]!.findIndex((index) => operations[index]!.start > start);
    const place = later === -1 ? lanes[lane]!.length : later;
    return { operation, lane, place };
  };
  return {
    lanes,
    observes: operations.map(isObservation),
    optional: operations.map(isOptional),
    starts: operations.map(() => 0),
    ends: operations.map(() => Infinity),
    open: equalOnes(unanswered, (index) => {
      const { client, key, call } = operations[index]!;
      return textOf([client, key, call]);
    }).map((equal) => equal.map(openOf)),
  };
};

/** Splits operations into completed and pending, each in invocation order. */
const partsOf = (operations: readonly Operation[]) => {
  const indexes = operations.map((_, index) => index);
  const ordered = indexes.toSorted(
    (one, other) => operations[one]!.start - operations[other]!.start,
  );
  const isOpen = (index: number): boolean => operations[index]!.end === null;
  return {
    answered: ordered.filter((index) => !isOpen(index)),
    unanswered: ordered.filter(isOpen),
  };
};

const equalOnes = (indexes: readonly number[], textOfCall: (index: number) => string): number[][] =>
  [...groupedBy(indexes, textOfCall).values()].flatMap((equal) =>
    Array.from({ length: Math.ceil(equal.length / MOST_EQUAL) }, (_, part) =>
      equal.slice(part * MOST_EQUAL, (part + 1) * MOST_EQUAL),
    ),
  );
