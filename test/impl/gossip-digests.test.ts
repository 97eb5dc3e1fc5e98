import { describe, expect, it } from "vitest";
import { NOTHING, type Step, send } from "../../impl/step.ts";
import {
  type Change,
  Gossip,
  HEARTBEAT,
  type Message,
  type Options,
} from "../../impl/replication/gossip-digests.ts";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { PacketSimulator, type PacketSimulatorOptions } from "./packet-simulator.ts";

const valuesIn = (site: Gossip): readonly string[] =>
  site.changes.map(({ site: by, key, value }) => `${by} ${key}=${value}`);

/** Delivers messages immediately until quiescence. Returns the number of messages. */
const talk = (sites: readonly Gossip[], from: number, { messages }: Step<Message>): number => {
  let count = 0;
  for (const message of messages)
    for (const to of message.to) count += 1 + talk(sites, to, sites[to]!.receive(from, message));
  return count;
};

const pair = (maxChanges: number): readonly [Gossip, Gossip] => {
  const options: Options = { maxChanges, suspectAfter: 2 };
  return [new Gossip(0, 2, options), new Gossip(1, 2, options)];
};

describe("two sites that exchange gossip digests", () => {
  it("learn each other's writes in one exchange", () => {
    const sites = pair(9);
    sites[0].write("load", "low");
    sites[1].write("load", "high");
    expect(talk(sites, 0, sites[0].gossipWith(1))).toBe(3);
    for (const site of sites) expect(valuesIn(site)).toEqual(["0 load=low", "1 load=high"]);
    expect(talk(sites, 1, sites[1].gossipWith(0))).toBe(1);
  });

  it("need more exchanges under a small message limit, and miss no change", () => {
    const sites = pair(2);
    for (const key of ["a", "b", "c", "a", "d"]) sites[0].write(key, "new");
    const known = [0, 1, 2].map(() => {
      talk(sites, 1, sites[1].gossipWith(0));
      return sites[1].changes.map(({ key, version }) => `${key}${version}`).join(" ");
    });
    expect(known).toEqual(["b2 c3", "b2 c3 a4 d5", "b2 c3 a4 d5"]);
  });
});

describe("a gossip site", () => {
  const change: Change = { site: 1, key: "load", value: "low", version: 2 };

  it("ignores stale changes, unknown sites, and changes to its own state", () => {
    const [site] = pair(9);
    site.receive(1, { kind: "news", changes: [change] });
    const old = { ...change, value: "high", version: 1 };
    const others = [0, 2, -1, Number.NaN].map((site) => ({ ...change, site }));
    expect(site.receive(1, { kind: "news", changes: [old, ...others] })).toEqual(NOTHING);
    for (const unknownSite of [0, 2, -1])
      expect(site.receive(unknownSite, { kind: "ask", digest: [] })).toEqual(NOTHING);
    expect(site.changes).toEqual([change]);
  });

  it("treats entries missing from a digest as version 0", () => {
    const [site] = pair(9);
    site.receive(1, { kind: "news", changes: [change] });
    const response = { to: [1], kind: "answer", digest: [0, 2], changes: [change] } as const;
    expect(site.receive(1, { kind: "ask", digest: [] })).toEqual(send(response));
  });

  it("suspects a silent site after the timeout, until its next update", () => {
    const [site] = pair(9);
    const suspicions = [1, 2, 3].map(() => (site.beat(), site.isSuspected(1)));
    expect(suspicions).toEqual([false, true, true]);
    expect(site.isSuspected(0)).toBe(false);
    site.receive(1, { kind: "news", changes: [change] });
    expect(site.isSuspected(1)).toBe(false);
  });
});

describe("gossip among many sites on a faulty network", () => {
  const SITES = 9;
  const STOPPED = 4;
  const networkOptions: PacketSimulatorOptions = {
    packetLossProbability: 0.3,
    packetDelayProbability: 0.2,
    packetReplayProbability: 0.2,
  };

  it.each(Array.from({ length: sized(12, 200) }, (_, run) => run))(
    "spreads all writes and detects the crashed site, in run %i",
    (run) => {
      const prng = prngOf(1, run);
      const network = new PacketSimulator<Message>(prng);
      const numbers = Array.from({ length: SITES }, (_, site) => site);
      const sites = numbers.map(
        (site) => new Gossip(site, SITES, { maxChanges: 3, suspectAfter: 40 }),
      );
      const running = numbers.filter((site) => site !== STOPPED);

      const pass = (now: number, awake: readonly number[], isOver: boolean): void => {
        for (const site of awake) {
          if (!isOver && prng.chance(0.2)) sites[site]!.write(prng.pick(["a", "b", "c"]), `${now}`);
          sites[site]!.beat();
          const peer = prng.pick(numbers.filter((other) => other !== site));
          for (const message of sites[site]!.gossipWith(peer).messages)
            network.post(site, message, now, networkOptions);
        }
        for (const { from, to, message, arrives } of network.takeReady(now))
          if (arrives && awake.includes(to))
            for (const response of sites[to]!.receive(from, message).messages)
              network.post(to, response, now, networkOptions);
      };
      for (let now = 0; now < 50; now++) pass(now, numbers, false);
      for (let now = 50; now < 200; now++) pass(now, running, true);

      const known = (site: number, of: number) =>
        sites[site]!.changes.filter((change) => change.site === of);
      const written = (site: number, of: number) =>
        known(site, of).filter(({ key }) => key !== HEARTBEAT);
      // The crashed site may never have sent its last changes.
      const heard = Math.max(...running.map((site) => known(site, STOPPED).at(-1)!.version));
      const spread = known(STOPPED, STOPPED).filter(({ version }) => version <= heard);
      const ofRunning = (site: number) =>
        valuesIn(sites[site]!).filter((value) => !value.startsWith(`${STOPPED} `));
      for (const site of running) {
        expect(ofRunning(site)).toEqual(ofRunning(0));
        for (const other of running) expect(written(site, other)).toEqual(written(other, other));
        expect(known(site, STOPPED).at(-1)!.version).toBe(heard);
        expect(known(site, STOPPED)).toEqual(expect.arrayContaining(spread));
        expect(numbers.filter((other) => sites[site]!.isSuspected(other))).toEqual([STOPPED]);
      }
    },
  );
});
