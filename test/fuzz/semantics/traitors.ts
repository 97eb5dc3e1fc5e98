/** Traitors (Byzantine nodes) in the reference semantics: they have no state and run no rules. */
import type { NodeId } from "../../../models/language/protocol.ts";
import { cellOf, type Cell, type World } from "./arena.ts";

/** The placeholder for a Byzantine node's state and inbox. */
export const ABSENT: Cell = cellOf({}, [], true);

/** Returns all subsets of the given size. */
export const setsOf = <T>(size: number, of: readonly T[]): readonly (readonly T[])[] =>
  size === 0
    ? [[]]
    : of.flatMap((first, at) =>
        setsOf(size - 1, of.slice(at + 1)).map((others) => [first, ...others]),
      );

export const isTraitor = ({ traitors }: Pick<World, "traitors">, node: NodeId): boolean =>
  traitors.includes(node);
