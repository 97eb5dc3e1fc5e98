/**
 * The order of keys and members in the imitated Redis. A real server seeds its hash tables at random,
 * so here an item's *position* is a hash of the item and the run's seed.
 */
import { currentIncarnation } from "../../kernel/context.ts";
import { sha1 } from "./lua.ts";

/** Redis keeps up to this many integers in a sorted array, in place of a hash table. */
const MAX_INTEGER_SET = 512;

/**
 * Whether keys are in the order of their hashes. Old replay tokens expect the order of insertion,
 * and all keys in the first reply.
 */
export const hasHashTables = (): boolean => currentIncarnation()!.run.compatibility.scansByCursor;

/** Sorts items by their positions, which are above 0. */
export const withPositions = (items: Iterable<string>) => {
  const { seed } = currentIncarnation()!.run;
  const positionOf = (item: string): number =>
    Number.parseInt(sha1(`${seed} ${item}`).slice(0, 11), 16) + 1;
  return Array.from(items, (item) => ({ item, position: positionOf(item) })).toSorted(
    (left, right) => left.position - right.position,
  );
};

export const inHashOrder = (items: readonly string[]): string[] =>
  hasHashTables() ? withPositions(items).map(({ item }) => item) : [...items];

export const isIntegerSet = (members: readonly string[]): boolean =>
  members.length <= MAX_INTEGER_SET &&
  members.every((member) => /^(?:0|-?[1-9]\d{0,17})$/.test(member));

/** Lists the members of a set as Redis does: a small set of integers ascends. */
export const listMembers = ([...members]: Iterable<string>): string[] =>
  hasHashTables() && isIntegerSet(members)
    ? members.toSorted((left, right) => Number(BigInt(left) - BigInt(right)))
    : inHashOrder(members);
