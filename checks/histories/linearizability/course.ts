/** Arranges a history for the search: which operations may take effect next. */
import { groupedBy } from "../../base/grouped.ts";
import { isObservation, isPersonal } from "./calls.ts";
import type { Operation } from "./history.ts";
import { textOf } from "./values.ts";

/**
 * Operations are given by their index in the history. Those with an answer lie in lanes, each in
 * the order in which they took effect, so that a place in each lane tells what has taken effect.
 */
export interface Course {
  readonly lanes: readonly (readonly number[])[];
  /** Whether it never changes the object. */
  readonly observes: readonly boolean[];
  /** Whether it may be left out, although it has an answer. */
  readonly optional: readonly boolean[];
  /**
   * No operation that starts after the end of another takes effect before it. Where real time does
   * not matter, none ends.
   */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /** Operations without an answer. Equal ones are together, since the first of them will do. */
  readonly open: readonly (readonly Open[])[];
}

interface Open {
  readonly operation: number;
  /** It cannot take effect before this many operations of this lane have. */
  readonly lane: number;
  readonly place: number;
}

/** The most equal operations without an answer that are counted together: a byte holds it. */
const MOST_EQUAL = 255;

export type IsOptional = (operation: Operation) => boolean;

/** Operations in real time: what has ended comes before what starts later. */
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

/** Operations in the order of each client, whenever they took place. */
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

/** In the order of their calls. */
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
