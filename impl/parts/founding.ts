/** The first record of a log. With other members, for example, quorums would no longer intersect. */
import { Schema as S, variant } from "../codec.ts";
import type { Boot } from "../core.ts";

/** The version of the log's format, and what must not change at a restart, such as `node 2`. */
export const Founding = variant("founded", { version: S.Literal(1), settings: S.Array(S.String) });
export type Founding = typeof Founding.Type;

/**
 * Returns the record with which an empty log and every checkpoint must begin.
 *
 * @param own the protocol's settings, besides the node and the founders
 * @throws Error if the log was written with other settings
 */
export const foundingOf = ({ self, peers, records }: Boot, ...own: readonly string[]): Founding => {
  const settings = [`node ${self}`, `founders ${foundersOf(peers).join(" ")}`, ...own];
  const [first] = records as readonly Partial<Founding>[];
  const recorded = first?.settings ?? settings;
  const at = settings.findIndex((setting, index) => setting !== recorded[index]);
  if (at !== -1) throw new Error(`the log was written with ${recorded[at]}, not ${settings[at]}`);
  return { kind: "founded", version: 1, settings };
};

/** Returns the founders in ascending order, each once. */
export const foundersOf = (peers: readonly number[]): readonly number[] =>
  [...new Set(peers)].toSorted((one, other) => one - other);
