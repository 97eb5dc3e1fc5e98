/** The orders of the Byzantine generals problem, and its conditions IC1 and IC2. */
import { Schema as S } from "../../language/protocol.ts";

export const Order = S.Literal("attack", "retreat");
export type Order = typeof Order.Type;

/** The commander's order, if the commander is loyal, and the decisions of the loyal lieutenants. */
interface Decisions {
  readonly commander: readonly Order[];
  readonly lieutenant: readonly (Order | null)[];
}

const haveDecided = ({ lieutenant }: Decisions): boolean => !lieutenant.includes(null);

/** IC1 (agreement): once all loyal lieutenants have decided, they obey the same order. */
export const agree = (seen: Decisions): boolean =>
  !haveDecided(seen) || new Set(seen.lieutenant).size <= 1;

/** IC2 (validity): once all loyal lieutenants have decided, they obey a loyal commander's order. */
export const obey = (seen: Decisions): boolean =>
  !haveDecided(seen) ||
  seen.commander.every((order) => seen.lieutenant.every((decision) => decision === order));

export const allDecide =
  (order: Order) =>
  ({ lieutenant }: Decisions): boolean =>
    lieutenant.every((decision) => decision === order);
