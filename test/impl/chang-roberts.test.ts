import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import changRoberts, { Station } from "../../impl/elections/chang-roberts.ts";
import { Cluster } from "./cluster.ts";
import { deliverAtRandom } from "./random-delivery.ts";

const awake = (own: number, initiates = true): Station => {
  const station = new Station(own, initiates);
  station.start();
  return station;
};

describe("a Chang-Roberts station", () => {
  it("sends its id once, if it is an initiator", () => {
    const [initiator, idle] = [new Station(7, true), new Station(7, false)];
    expect([initiator.start(), initiator.start()]).toEqual([7, null]);
    expect(idle.start()).toBeNull();
    expect([initiator.isCandidate, idle.isCandidate]).toEqual([true, false]);
  });

  it("ignores messages before it has started", () => {
    const station = new Station(7, true);
    expect([station.receive(3), station.receive(7)]).toEqual([null, null]);
    expect([station.isAwake, station.isElected]).toEqual([false, false]);
  });

  it("drops higher ids, and withdraws on the first lower one", () => {
    const station = awake(7);
    expect([station.receive(9), station.isCandidate]).toEqual([null, true]);
    expect([station.receive(3), station.isCandidate]).toEqual([3, false]);
  });

  it("forwards every id if it has withdrawn or is not an initiator", () => {
    const beaten = awake(7);
    beaten.receive(3);
    for (const station of [beaten, awake(7, false)])
      expect([9, 1, 8].map((id) => station.receive(id))).toEqual([9, 1, 8]);
  });

  it("is elected when its own id returns, and drops all later ids", () => {
    const station = awake(7);
    expect([station.receive(7), station.isElected]).toEqual([null, true]);
    expect([9, 7].map((id) => station.receive(id))).toEqual([null, null]);
    expect(station.isElected).toBe(true);
  });
});

describe("a ring with arbitrary ids", () => {
  /** Runs an election: starts all stations, then delivers the messages in random order. */
  const elected = (ids: readonly number[], initiates: readonly boolean[], prng: () => number) => {
    const protocolOf = (self: number) => changRoberts({ ids, initiates: initiates[self]! });
    const cluster = new Cluster(protocolOf, { size: ids.length });
    const messages = deliverAtRandom(cluster, prng);
    return { messages, leaders: ids.filter((_, at) => cluster.node(at).core.station.isElected) };
  };

  it("elects the lowest initiator in at most n(n+1)/2 messages", async () => {
    const rings = fc.uniqueArray(fc.integer({ min: 1 }), { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(
        rings,
        fc.func(fc.boolean()),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (ids, who, rolls) => {
          const initiates = ids.map((id) => who(id));
          const candidates = ids.filter((_, at) => initiates[at]);
          const prng = (): number => rolls.next().value as number;
          const { messages, leaders } = elected(ids, initiates, prng);
          expect(leaders).toEqual(candidates.length === 0 ? [] : [Math.min(...candidates)]);
          expect(messages).toBeLessThanOrEqual((ids.length * (ids.length + 1)) / 2);
        },
      ),
      { seed: 1979, numRuns: 50 },
    );
  });

  it.each([
    [Array.from({ length: 20 }, (_, at) => at + 1), 210],
    [Array.from({ length: 20 }, (_, at) => 20 - at), 39],
  ])("sends the most messages if ids ascend, and the fewest if they descend", (ids, most) => {
    const initiates = ids.map(() => true);
    expect(elected(ids, initiates, () => 0).messages).toBe(most);
  });
});
