/** The versions of a store's keys, and the revisions of a store. */
import { Schema as S } from "./schema.ts";

/** The schema annotation that identifies `StoreVersion`. */
export const StoreVersionId: unique symbol = Symbol.for("strategos/store-version");

/**
 * The schema of a version or revision that a store has issued. Use it to keep one in a state or a
 * message, and only compare such values, for equality or order.
 * @category Stores
 */
export const StoreVersion: S.Schema<number> = S.Int.annotations({ [StoreVersionId]: true });

/**
 * The distance between the first versions of two stores. Thus a version tells which store has issued
 * it, and the checker can normalise the versions of each store on their own.
 */
export const VERSIONS_APART = 1000;

/** The first version of the store at a position among a model's stores that issue versions. */
export const firstVersionOf = (position: number): number => position * VERSIONS_APART + 1;

/** Allocates the version after `last`, or the first. No other code computes with versions. */
export const nextVersion = (last = 0): number => last + 1;
