/** Runs OM(m) both on the round-based implementation and as the paper's recursion, to compare. */
import {
  ATTACK,
  Commander,
  Lieutenant,
  type Order,
  type Report,
  RETREAT,
} from "../../impl/traitors/oral-messages/generals.ts";

export interface Campaign {
  readonly lieutenants: number;
  readonly relays: number;
  readonly order: Order;
  /** The order that a general delivers in place of the correct one; null if it sends nothing. */
  readonly says: (from: number, to: number, path: readonly number[], order: Order) => Order | null;
}

/** Runs the OM(m) implementation, and returns the decisions of lieutenants 1 to n in order. */
export const decisionsOf = (campaign: Campaign): readonly (Order | null)[] => {
  const { lieutenants, relays, order, says } = campaign;
  const generals = [
    new Commander(lieutenants, order),
    ...Array.from({ length: lieutenants }, (_, at) => new Lieutenant(at + 1, lieutenants, relays)),
  ];
  let inFlight: (readonly [from: number, report: Report])[] = [];
  for (let round = 0; round <= relays + 1; round++) {
    for (const [from, report] of inFlight)
      for (const to of report.to) {
        const said = says(from, to, report.path, report.order);
        const general = generals[to]!;
        if (said !== null && general instanceof Lieutenant)
          general.receive(round, from, report.path, said);
      }
    inFlight = generals.flatMap((general, from) =>
      general.endRound(round).map((report) => [from, report] as const),
    );
  }
  return generals.flatMap((general) => (general instanceof Lieutenant ? [general.decision] : []));
};

/** Reference OM(m), transcribed from section 3 of the paper: returns each lieutenant's value. */
export const referenceOm = (
  says: Campaign["says"],
  commander: number,
  lieutenants: readonly number[],
  { order, relays, path = [] }: { order: Order; relays: number; path?: readonly number[] },
): ReadonlyMap<number, Order> => {
  const received = new Map(
    lieutenants.map((i) => [i, says(commander, i, path, order) ?? RETREAT] as const),
  );
  if (relays === 0) return received;
  const relayed = new Map(
    lieutenants.map((j) => {
      const others = lieutenants.filter((i) => i !== j);
      const relay = { order: received.get(j)!, relays: relays - 1, path: [...path, j] };
      return [j, referenceOm(says, j, others, relay)] as const;
    }),
  );
  return new Map(
    lieutenants.map((i) => {
      const values = lieutenants.map((j) => (i === j ? received : relayed.get(j)!).get(i)!);
      return [i, majority(values)] as const;
    }),
  );
};

const majority = (values: readonly Order[]): Order =>
  values.filter((value) => value === ATTACK).length > values.length / 2 ? ATTACK : RETREAT;
