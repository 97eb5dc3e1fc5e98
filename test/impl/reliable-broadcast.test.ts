import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Content,
  type Message,
  ReliableBroadcast,
  type Value,
} from "../../impl/traitors/reliable-broadcast.ts";
import { sized } from "../support/night.ts";

const group = { sites: 4, source: 0, faulty: 1 };
const kindsOf = ({ messages }: { readonly messages: readonly Message[] }): readonly string[] =>
  messages.map(({ kind, value }) => `${kind} ${value}`);

describe("a site", () => {
  it("begins a broadcast once, and only at its source", () => {
    const [source, other] = [new ReliableBroadcast(0, group), new ReliableBroadcast(1, group)];
    expect(kindsOf(source.broadcast("a"))).toEqual(["initial a", "echo a"]);
    expect(kindsOf(source.broadcast("b"))).toEqual([]);
    expect(kindsOf(other.broadcast("a"))).toEqual([]);
  });

  it("is ready after three of four echoes, and delivers when three are ready", () => {
    const site = new ReliableBroadcast(1, group);
    expect(kindsOf(site.receive(0, { kind: "initial", value: "a" }))).toEqual(["echo a"]);
    expect(kindsOf(site.receive(0, { kind: "echo", value: "a" }))).toEqual([]);
    expect(kindsOf(site.receive(2, { kind: "echo", value: "a" }))).toEqual(["ready a"]);
    site.receive(2, { kind: "ready", value: "a" });
    expect(site.delivered).toBeNull();
    site.receive(3, { kind: "ready", value: "a" });
    expect(site.delivered).toBe("a");
  });

  it("delivers at once where it is alone", () => {
    const site = new ReliableBroadcast(0, { sites: 1, source: 0, faulty: 0 });
    site.broadcast("a");
    expect(site.delivered).toBe("a");
  });

  it("ignores strangers, and keeps two votes of a site that says a thousand things", () => {
    const site = new ReliableBroadcast(1, group);
    for (let time = 0; time < 1_000; time++)
      for (const kind of ["echo", "ready"] as const)
        for (const from of [3, 4, -1, 1]) site.receive(from, { kind, value: `${time}` });
    const { echoes, readies } = site.votes;
    expect([[...echoes], [...readies]]).toEqual([[[3, "0"]], [[3, "0"]]]);
  });
});

/** The liars are the last sites. They send these messages to anybody, each at some time. */
interface Run {
  readonly faulty: number;
  readonly isSourceLoyal: boolean;
  readonly lies: readonly (readonly [from: number, to: number, Content])[];
  readonly order: readonly number[];
}

/** Plays a run until nothing is on its way, and returns what each loyal site has delivered. */
const deliveredIn = ({ faulty, isSourceLoyal, lies, order }: Run): readonly (Value | null)[] => {
  const sites = 3 * faulty + 1;
  const loyal = sites - faulty;
  const shared = { sites, source: isSourceLoyal ? 0 : loyal, faulty };
  const cores = Array.from({ length: loyal }, (_, site) => new ReliableBroadcast(site, shared));
  const posted = lies.map(([from, to, said]) => ({
    from: loyal + (from % faulty),
    to: to % loyal,
    said,
  }));
  const post = (from: number, messages: readonly Message[]): void => {
    for (const { to, ...said } of messages)
      for (const site of to) if (site < loyal) posted.push({ from, to: site, said });
  };
  post(0, cores[0]!.broadcast("a").messages);
  for (let step = 0; posted.length > 0; step++) {
    const pick = (order[step % order.length] ?? 0) % posted.length;
    const [{ from, to, said }] = posted.splice(pick, 1) as [(typeof posted)[0]];
    post(to, cores[to]!.receive(from, said).messages);
  }
  return cores.map((core) => core.delivered);
};

describe("loyal sites", () => {
  const said = fc.record({
    kind: fc.constantFrom("initial", "echo", "ready"),
    value: fc.constantFrom("a", "b"),
  });
  const run = fc.record({
    faulty: fc.integer({ min: 1, max: 3 }),
    isSourceLoyal: fc.boolean(),
    lies: fc.array(fc.tuple(fc.nat(), fc.nat(), said), { maxLength: 80 }),
    order: fc.array(fc.nat(), { minLength: 1, maxLength: 50 }),
  });

  it("deliver the same value or none, and that of a loyal source, whatever others say", () => {
    const ends = new Set<string>();
    fc.assert(
      fc.property(run, (one) => {
        const values = new Set(deliveredIn(one));
        expect(values.size).toBe(1);
        if (one.isSourceLoyal) expect([...values]).toEqual(["a"]);
        ends.add([...values].join());
      }),
      { numRuns: sized(500, 20_000), seed: 1 },
    );
    // Not only because nothing was delivered.
    expect([...ends].toSorted()).toEqual(["", "a", "b"]);
  });
});
