import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  ATTACK as A,
  Commander,
  Lieutenant,
  RETREAT as R,
} from "../../impl/traitors/oral-messages/generals.ts";
import { type Campaign, decisionsOf, referenceOm } from "./oral-messages-reference.ts";

/** Builds the generals' behaviour: those in the table are traitors, all others relay correctly. */
const liars =
  (table: Readonly<Record<number, Campaign["says"]>>): Campaign["says"] =>
  (from, to, path, order) =>
    table[from] === undefined ? order : table[from](from, to, path, order);

const loyal = liars({});

describe("OM(0)", () => {
  it("obeys the order received, and defaults to retreat without one", () => {
    const says = liars({ 0: (_, to) => (to === 1 ? A : to === 2 ? R : null) });
    expect(decisionsOf({ lieutenants: 3, relays: 0, order: A, says })).toEqual([A, R, R]);
  });
});

describe("OM(1)", () => {
  it.each([A, R])("obeys a loyal commander among three loyal lieutenants", (order) => {
    expect(decisionsOf({ lieutenants: 3, relays: 1, order, says: loyal })).toEqual([
      order,
      order,
      order,
    ]);
  });

  it("outvotes a traitorous lieutenant, as in figure 3 of the paper", () => {
    const says = liars({ 3: () => R });
    const decisions = decisionsOf({ lieutenants: 3, relays: 1, order: A, says });
    expect(decisions.slice(0, 2)).toEqual([A, A]);
  });

  it("reaches agreement despite a traitorous commander, as in figure 4 of the paper", () => {
    const says = liars({ 0: (_, to) => (to === 2 ? R : A) });
    expect(decisionsOf({ lieutenants: 3, relays: 1, order: R, says })).toEqual([A, A, A]);
  });

  it("retreats on a tie, so one traitor among three generals defeats an order", () => {
    const says = liars({ 2: () => R });
    expect(decisionsOf({ lieutenants: 2, relays: 1, order: A, says })[0]).toBe(R);
  });

  it("treats a missing order as retreat", () => {
    const says = liars({ 0: () => null });
    expect(decisionsOf({ lieutenants: 3, relays: 1, order: A, says })).toEqual([R, R, R]);
  });
});

describe("OM(2)", () => {
  /** A traitorous commander splits six lieutenants evenly; traitor 6 decides the outcome. */
  const divided = (sixth: Campaign["says"]): Campaign => ({
    lieutenants: 6,
    relays: 2,
    order: A,
    says: liars({ 0: (_, to) => (to <= 3 ? A : R), 6: sixth }),
  });

  it("obeys a loyal commander despite two traitors", () => {
    const says = liars({ 5: () => R, 6: (_, to) => (to % 2 === 0 ? R : null) });
    const decisions = decisionsOf({ lieutenants: 6, relays: 2, order: A, says });
    expect(decisions.slice(0, 4)).toEqual([A, A, A, A]);
  });

  it("retreats on a 3-3 tie when the sixth lieutenant relays retreat", () => {
    expect(decisionsOf(divided(() => R)).slice(0, 5)).toEqual([R, R, R, R, R]);
  });

  it("attacks by 4 to 2 when the sixth lieutenant relays attack to most others", () => {
    const sixth: Campaign["says"] = (_, to) => (to <= 3 ? A : R);
    expect(decisionsOf(divided(sixth)).slice(0, 5)).toEqual([A, A, A, A, A]);
  });
});

describe("an OM(m) commander", () => {
  it("sends its order once", () => {
    const commander = new Commander(2, A);
    expect(commander.endRound(0)).toEqual([{ to: [1, 2], path: [], order: A }]);
    expect(commander.endRound(1)).toEqual([]);
  });
});

describe("an OM(m) lieutenant", () => {
  const heardBy = (lieutenant: Lieutenant) => [...lieutenant.heard()];

  it("relays each order of a round to the lieutenants not on its path", () => {
    const lieutenant = new Lieutenant(2, 4, 2);
    lieutenant.receive(1, 0, [], A);
    expect(lieutenant.endRound(1)).toEqual([{ to: [1, 3, 4], path: [2], order: A }]);
    lieutenant.receive(2, 3, [3], A);
    expect(lieutenant.endRound(2)).toEqual([
      { to: [3, 4], path: [1, 2], order: R },
      { to: [1, 4], path: [3, 2], order: A },
      { to: [1, 3], path: [4, 2], order: R },
    ]);
    expect(lieutenant.endRound(3)).toEqual([]);
    expect([lieutenant.decision, lieutenant.endRound(4)]).toEqual([R, []]);
  });

  it.each<[string, ...Parameters<Lieutenant["receive"]>]>([
    ["is early", 1, 3, [3], A],
    ["is late", 3, 3, [3], A],
    ["is a duplicate", 2, 1, [1], A],
    ["has a sender that does not match its path", 2, 4, [3], A],
    ["is relayed by its receiver", 2, 2, [2], A],
    ["is relayed by the commander", 2, 0, [0], A],
    ["is relayed by an unknown general", 2, 5, [5], A],
    ["has a general twice in its path", 3, 3, [3, 3], A],
    ["has its receiver in its path", 3, 3, [2, 3], A],
    ["was relayed too often", 4, 4, [1, 3, 4], A],
    ["is a direct order from a lieutenant", 1, 3, [], A],
  ])("ignores a report that %s", (_, ...report) => {
    const lieutenant = new Lieutenant(2, 4, 2);
    lieutenant.receive(2, 1, [1], R);
    lieutenant.receive(...report);
    expect(heardBy(lieutenant)).toEqual([{ path: [1], order: R }]);
  });

  it("ignores reports after it has decided", () => {
    const lieutenant = new Lieutenant(1, 2, 0);
    lieutenant.endRound(1);
    lieutenant.receive(1, 0, [], A);
    expect([lieutenant.decision, heardBy(lieutenant)]).toEqual([R, [{ path: [], order: R }]]);
  });

  it("stores every possible relay path separately", () => {
    const lieutenant = new Lieutenant(3, 5, 4);
    const peers = [1, 2, 4, 5];
    const paths: number[][] = [[]];
    for (const path of paths)
      paths.push(...peers.filter((peer) => !path.includes(peer)).map((peer) => [...path, peer]));
    const reports = paths.map((path, at) => ({ path, order: at % 3 === 0 ? A : R }));
    for (const { path, order } of reports.toReversed())
      lieutenant.receive(path.length + 1, path.at(-1) ?? 0, path, order);
    expect(heardBy(lieutenant)).toEqual(reports);
    expect(reports).toHaveLength(1 + 4 + 12 + 24 + 24);
  });
});

describe("the OM(m) implementation with any number of lieutenants", () => {
  const campaigns = fc.record({
    lieutenants: fc.integer({ min: 1, max: 6 }),
    relays: fc.integer({ min: 0, max: 7 }),
    order: fc.constantFrom(A, R),
    traitors: fc.uniqueArray(fc.integer({ min: 0, max: 6 }), { maxLength: 4 }),
    lies: fc.func(fc.constantFrom(A, R, null)),
  });

  it("decides like the paper's recursive algorithm, for arbitrary traitors", async () => {
    await fc.assert(
      fc.property(campaigns, ({ lieutenants, relays, order, traitors, lies }) => {
        const says = liars(Object.fromEntries(traitors.map((traitor) => [traitor, lies])));
        const everyone = Array.from({ length: lieutenants }, (_, at) => at + 1);
        const expected = referenceOm(says, 0, everyone, { order, relays });
        const decisions = decisionsOf({ lieutenants, relays, order, says });
        expect(decisions).toEqual(everyone.map((lieutenant) => expected.get(lieutenant)));
      }),
      { seed: 1982, numRuns: 300 },
    );
  });
});
