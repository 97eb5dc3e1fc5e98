/** Reference semantics of network partitions and heals. */
import type { NodeId } from "../../../models/language/protocol.ts";
import { keyOf } from "../values.ts";
import { NOTHING, subsets, type Action, type Arena, type World } from "./arena.ts";
import { poolsOf, chargeFault } from "./budgets.ts";
import { linkOf } from "./network.ts";

/** Lists the links that are partitioned in the initial state. */
export const initialPartition = ({ scenario: { apart = [] }, setting }: Arena): World["cut"] =>
  linksAround(apart as readonly NodeId[], setting.everyone).toSorted();

export const links = (arena: Arena, world: World): readonly Action[] => [
  ...partitions(arena, world, "partition"),
  ...partitions(arena, world, "oneWay"),
  ...(world.cut.length === 0 || !mayHeal(arena)
    ? []
    : [{ ...NOTHING, kind: "heal" as const, next: { ...world, cut: [] } }]),
];

/**
 * Whether partitions can heal. An initial partition is permanent unless there is a partition
 * budget.
 */
const mayHeal = ({ scenario }: Arena): boolean =>
  poolsOf(scenario).some(
    ({ name, amount }) => (name === "partition" || name === "oneWay") && amount > 0,
  );

const linksAround = (side: readonly NodeId[], everyone: readonly NodeId[]): readonly string[] => [
  ...linksFrom(side, everyone),
  ...linksFrom(
    everyone.filter((node) => !side.includes(node)),
    everyone,
  ),
];

const linksFrom = (side: readonly NodeId[], everyone: readonly NodeId[]): readonly string[] =>
  side.flatMap((from) =>
    everyone.filter((node) => !side.includes(node)).map((to) => linkOf(from, to)),
  );

/** Lists the partition actions that block at least one more link. */
const partitions = (
  arena: Arena,
  world: World,
  fault: "partition" | "oneWay",
): readonly Action[] => {
  const left = chargeFault(arena.scenario, world.left, fault, "");
  if (left === null) return [];
  return sidesOf(arena, fault).flatMap((side): readonly Action[] => {
    const gone = (fault === "partition" ? linksAround : linksFrom)(side, arena.setting.everyone);
    const cut = [...new Set([...world.cut, ...gone])].toSorted();
    if (keyOf(cut) === keyOf(world.cut)) return [];
    const kind = fault === "partition" ? "partition" : "one-way";
    return [{ ...NOTHING, kind, side, next: { ...world, left, cut } }];
  });
};

/** Lists the node sets that a partition can cut off; for a two-way one, only one of its halves. */
const sidesOf = (
  { scenario: { faults = {} }, setting: { everyone } }: Arena,
  fault: "partition" | "oneWay",
): readonly (readonly NodeId[])[] => {
  const given = faults[fault];
  if (typeof given === "object") return given.sides as readonly (readonly NodeId[])[];
  const last = everyone.at(-1);
  const isOther = (side: readonly NodeId[]): boolean =>
    fault === "partition" && side.some((node) => node === last);
  return subsets(everyone).filter((side) => !isOther(side));
};
