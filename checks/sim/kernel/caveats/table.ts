/**
 * The form of the tables of a world's caveats. Two rules decide the class of each kind:
 *
 * - If the simulator has seen the code do something that it treats differently from reality, the
 *   result is `open`. A `bound` is only what the user has written, or a fault that they did not ask for.
 * - If a default leaves out a comparison whose data is at hand, the comparison is made. A difference is
 *   `open` until the user states the option.
 *
 * A trigger must be exact, so that a correct system needs no `accepts`.
 */
import type { CaveatKind } from "../../../results/caveats.ts";

export type TextOf<Key extends string> = Readonly<Record<Key, string>>;
export type TextsOf<Key extends string> = Readonly<Record<Key, readonly string[]>>;
export type AmountOf<Key extends string> = Readonly<Record<Key, number>>;

export type WorldWording = string | readonly [text: string, remedy: string];
export type WorldCaveatTable = Readonly<
  Record<string, CaveatKind<(details: never) => WorldWording>>
>;
