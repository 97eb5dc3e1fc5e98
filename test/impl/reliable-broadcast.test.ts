import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import reliableBroadcast, {
  type Content,
  type Message,
  ReliableBroadcast,
  type Value,
} from "../../impl/traitors/reliable-broadcast.ts";
import { runs } from "../support/tiers.ts";
import { Cluster } from "./cluster.ts";
import { deliverAtRandom } from "./random-delivery.ts";

const group = { sites: 4, source: 0, faulty: 1 };
const kindsOf = ({ messages }: { readonly messages: readonly Message[] }): readonly string[] =>
  messages.map(({ kind, value }) => `${kind} ${value}`);

describe("a site in Bracha's reliable broadcast", () => {
  it("starts a broadcast only once, and only at the source", () => {
    const [source, other] = [new ReliableBroadcast(0, group), new ReliableBroadcast(1, group)];
    expect(kindsOf(source.broadcast("a"))).toEqual(["initial a", "echo a"]);
    expect(kindsOf(source.broadcast("b"))).toEqual([]);
    expect(kindsOf(other.broadcast("a"))).toEqual([]);
  });

  it("sends ready after three of four echoes, and delivers after three readies", () => {
    const site = new ReliableBroadcast(1, group);
    expect(kindsOf(site.receive(0, { kind: "initial", value: "a" }))).toEqual(["echo a"]);
    expect(kindsOf(site.receive(0, { kind: "echo", value: "a" }))).toEqual([]);
    expect(kindsOf(site.receive(2, { kind: "echo", value: "a" }))).toEqual(["ready a"]);
    site.receive(2, { kind: "ready", value: "a" });
    expect(site.delivered).toBeNull();
    site.receive(3, { kind: "ready", value: "a" });
    expect(site.delivered).toBe("a");
  });

  it("delivers immediately in a group of one", () => {
    const site = new ReliableBroadcast(0, { sites: 1, source: 0, faulty: 0 });
    site.broadcast("a");
    expect(site.delivered).toBe("a");
  });

  it("ignores unknown sites, and stores only two votes of a flooding site", () => {
    const site = new ReliableBroadcast(1, group);
    for (let time = 0; time < 1_000; time++)
      for (const kind of ["echo", "ready"] as const)
        for (const from of [3, 4, -1, 1]) site.receive(from, { kind, value: `${time}` });
    const { echoes, readies } = site.votes;
    expect([[...echoes], [...readies]]).toEqual([[[3, "0"]], [[3, "0"]]]);
  });
});

/** A random run. The highest-numbered sites are Byzantine, and send the forged messages `lies`. */
interface Run {
  readonly faulty: number;
  readonly isSourceLoyal: boolean;
  readonly lies: readonly (readonly [from: number, to: number, Content])[];
  readonly order: readonly number[];
}

/** Runs a broadcast until quiescence, and returns the value that each correct site delivered. */
const deliveredIn = ({ faulty, isSourceLoyal, lies, order }: Run): readonly (Value | null)[] => {
  const sites = 3 * faulty + 1;
  const loyal = sites - faulty;
  const cluster = new Cluster(reliableBroadcast({ source: isSourceLoyal ? 0 : loyal }), {
    size: sites,
  });
  cluster.passes = ({ to }) => to < loyal;
  for (const [from, to, message] of lies)
    cluster.inFlight.push({ from: loyal + (from % faulty), to: to % loyal, message });
  cluster.node(0).request({ kind: "broadcast", value: "a" });
  let step = 0;
  deliverAtRandom(cluster, () => order[step++ % order.length]!);
  return cluster.nodes.slice(0, loyal).map(({ core }) => core.broadcast.delivered);
};

describe("correct sites", () => {
  const said = fc.record({
    kind: fc.constantFrom("initial", "echo", "ready"),
    value: fc.constantFrom("a", "b"),
  });
  const run = fc.record({
    faulty: fc.integer({ min: 1, max: runs({ usual: 1, nightly: 3 }) }),
    isSourceLoyal: fc.boolean(),
    lies: fc.array(fc.tuple(fc.nat(), fc.nat(), said), { maxLength: 80 }),
    order: fc.array(fc.nat(), { minLength: 1, maxLength: 50 }),
  });

  it("all deliver the same value or none, and always the value of a correct source", async () => {
    const ends = new Set<string>();
    await fc.assert(
      fc.property(run, (outcome) => {
        const values = new Set(deliveredIn(outcome));
        expect(values.size).toBe(1);
        if (outcome.isSourceLoyal) expect([...values]).toEqual(["a"]);
        ends.add([...values].join());
      }),
      { numRuns: runs({ usual: 120, nightly: 20_000 }), seed: 1 },
    );
    // Guard against a vacuous pass: some runs deliver each value, and some deliver none.
    expect([...ends].toSorted()).toEqual(["", "a", "b"]);
  });
});
