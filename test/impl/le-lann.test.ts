import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import leLann, { Station } from "../../impl/elections/le-lann.ts";
import { Cluster } from "./cluster.ts";
import { deliverAtRandom } from "./random-delivery.ts";

describe("a station in Le Lann's election", () => {
  it("sends its own id first, then the ids buffered before it started", () => {
    const station = new Station(2);
    expect([station.receive(1), station.receive(3)]).toEqual([[], []]);
    expect([station.backlog, station.isAwake]).toEqual([[1, 3], false]);
    expect(station.start()).toEqual([2, 1, 3]);
    expect([station.backlog, station.isAwake, station.isBeaten]).toEqual([[], true, true]);
    expect(station.start()).toEqual([]);
  });

  it("forwards every id, even lower ones, and records having seen a higher one", () => {
    const station = new Station(2);
    station.start();
    expect([station.receive(1), station.isBeaten]).toEqual([[1], false]);
    expect([station.receive(3), station.isBeaten]).toEqual([[3], true]);
    expect([station.receive(1), station.isBeaten]).toEqual([[1], true]);
  });

  it("finishes when its own id returns, and drops later ids", () => {
    const station = new Station(2);
    station.start();
    expect([station.receive(2), station.isDone, station.isBeaten]).toEqual([[], true, false]);
    expect([station.receive(3), station.isBeaten]).toEqual([[], false]);
  });
});

describe("a ring with arbitrary ids", () => {
  it("elects the highest id in n² messages, and all other stations lose", async () => {
    const rings = fc.uniqueArray(fc.integer({ min: 1 }), { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(
        rings,
        fc.func(fc.boolean()),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (ids, isEarly, rolls) => {
          const protocolOf = (self: number) => leLann({ ids, startsAtOnce: isEarly(self) });
          const cluster = new Cluster(protocolOf, { size: ids.length });
          const deliver = () =>
            deliverAtRandom(cluster, () => rolls.next().value as number, "fifo");
          const early = deliver();
          const answers = cluster.nodes.map((node) => node.request({ kind: "start" }));
          // A node's messages to itself do not pass the network.
          expect(early + deliver()).toBe(ids.length === 1 ? 0 : ids.length ** 2);
          expect(answers.map((answer) => answer())).toMatchObject(
            ids.map((id) => ({ result: id === Math.max(...ids) })),
          );
        },
      ),
      { seed: 1977, numRuns: 50 },
    );
  });
});
