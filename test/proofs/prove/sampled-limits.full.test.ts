/** Tests that the samples of a function find its limits, and take no other number for one. */
import { describe, expect, it } from "vitest";
import { prove } from "../../../checks/index.ts";
import { always, type Model, Schema as S } from "../../../models/language/protocol.ts";
import { finalityWith, finals, observe, onVote, to, type VoteContext } from "./quorum-vote.ts";

type Sender = VoteContext["self"];

/** The extraction does not depend on the condition, and this one needs no cross-check of note. */
const CHEAP = { assume: "n = 2, t = 0" };

const guardedBy = (guard: (from: Sender, value: string) => boolean): Model =>
  finalityWith((node, event, context) =>
    guard(event.from, event.value) ? onVote(node, event, context) : null,
  );

const sendingTo = (pick: (peers: readonly Sender[]) => readonly Sender[]): Model =>
  finalityWith(onVote, ({ peers }, value) => [to(pick([...peers]), "Vote", { value })]);

const SETTINGS = new Map([["peers", 20_000]]);
const BANNED = new Set(["validator500"]);
const GOSSIP = {
  fanout: 50_000,
  pick(peers: readonly Sender[]): readonly Sender[] {
    return peers.slice(0, this.fanout);
  },
};
const TIMEOUT_MS = 30_000;
const MAX_PEERS = 50_000;

const isFresh = (age: number): boolean => age < TIMEOUT_MS;
const isSeated = (seat: number): boolean => seat < MAX_PEERS;
const createCounter = () => ({
  count: 0,
  tick(): number {
    return ++this.count;
  },
});
const isKnown = (from: Sender, value: string): boolean =>
  from.startsWith("validator") && value.length < TIMEOUT_MS;

const fill = (peers: readonly Sender[], shards: number, seats: number): readonly Sender[] =>
  peers.slice(0, shards * seats);

describe("a rule that must be sampled", () => {
  it.each<[string, Model]>([
    ["in a map", sendingTo((peers) => peers.slice(0, SETTINGS.get("peers")))],
    ["in a set", guardedBy((from) => !BANNED.has(from))],
    ["in the receiver of a method", sendingTo((peers) => GOSSIP.pick(peers))],
    ["a product of arguments", sendingTo((peers) => fill(peers, 64, 128))],
    ["one large position", guardedBy((from) => from !== "validator5000")],
    ["behind a pattern", sendingTo((peers) => (/a/.test("a") ? peers.slice(0, MAX_PEERS) : []))],
    ["in a helper", sendingTo((peers) => peers.filter((_, seat) => isSeated(seat)))],
    ["on a part of an id", guardedBy((from) => Number(from.slice(9)) < MAX_PEERS)],
    [
      "on a counter",
      sendingTo((peers) => {
        let sent = 0;
        return peers.filter(() => sent++ < MAX_PEERS);
      }),
    ],
    [
      "on a list that is filled",
      sendingTo((peers) => {
        const chosen: Sender[] = [];
        for (const peer of peers) if (chosen.length < MAX_PEERS) chosen.push(peer);
        return chosen;
      }),
    ],
    [
      "on a counter that a helper has made",
      sendingTo((peers) => {
        const counter = createCounter();
        return peers.filter(() => counter.tick() > 0 && counter.count < MAX_PEERS);
      }),
    ],
    [
      "in local constants",
      sendingTo((peers) => {
        const most = Math.max(MAX_PEERS, 1);
        const { length } = peers;
        const isSmall = length < most;
        return isSmall ? peers : [];
      }),
    ],
  ])("is refused if its limit is %s", async (_, model) => {
    await expect(prove(model, CHEAP)).rejects.toThrow(
      /acts otherwise|nodes only|no sample reaches/,
    );
  });

  it.each<[string, Model]>([
    ["a timeout", guardedBy(isKnown)],
    [
      "in a helper and a local constant",
      guardedBy((from, value) => {
        const patience = Math.max(2 * TIMEOUT_MS, 1);
        isFresh(TIMEOUT_MS);
        if (!isFresh(value.length) || value.length > patience) return false;
        return from.startsWith("validator");
      }),
    ],
    ["in a library", guardedBy((_, value) => S.is(S.String)(value))],
  ])("passes if its large number is %s", async (_, model) => {
    const report = await prove(model, CHEAP);
    expect(report).toMatchObject({ verdict: "proved", sampled: [{ property: null }] });
  });
});

describe("a rule that prints, matches or clones plain data", () => {
  it("is proved without samples", async () => {
    const model = guardedBy((from, value) => {
      console.debug("a vote of", from, "for", value);
      return /^[ab]$/.test(structuredClone({ value }).value);
    });
    const report = await prove(model, CHEAP);
    expect([report.verdict, report.sampled]).toEqual(["proved", undefined]);
  });
});

type Finals = readonly (string | null)[];

const proveAlways = (holds: (nodes: Finals) => boolean, timeout = 300) => {
  const claim = always(finals, ({ validator }) => holds(validator));
  return prove({ ...finalityWith(), properties: { claim } }, { ...CHEAP, timeout });
};

const isTransitive = (nodes: Finals): boolean =>
  nodes.every((first, left) =>
    nodes.every((second, middle) =>
      nodes.every(
        (third, right) =>
          left === middle ||
          middle === right ||
          first !== second ||
          second !== third ||
          first === third,
      ),
    ),
  );

describe("a predicate that must be sampled", () => {
  it("passes on smaller samples if it has three nested loops", async () => {
    const { verdict, sampled } = await proveAlways(isTransitive);
    expect(verdict).toBe("proved");
    expect(sampled?.[0]?.reason).toMatch(/samples end at about \d+ nodes/);
  });

  it("is unknown if its limit is beyond those samples", async () => {
    const report = await proveAlways((nodes) => isTransitive(nodes) && nodes[600] === undefined);
    expect(report.properties[0]!.reason).toContain("600, which no sample reaches");
  });

  it("is unknown if its work cannot be counted, and would outlast the time limit", async () => {
    const bound = isTransitive.bind(null);
    const report = await proveAlways((nodes) => nodes.every(() => bound(nodes)), 3);
    expect(report.verdict).toBe("unknown");
  });

  it("passes if its large number meets only an observed value", async () => {
    const report = await proveAlways((nodes) =>
      nodes.every((final, seat) => seat >= 0 && (final ?? "").length < TIMEOUT_MS),
    );
    expect(report).toMatchObject({ verdict: "proved", sampled: [{ property: "claim" }] });
  });

  it("passes if its large numbers are the observed values", async () => {
    const prices = observe({ validator: ({ final }) => final && { a: 2000, b: 90_000 }[final] });
    const same = always(prices, ({ validator }) =>
      validator.filter(Boolean).every((price, _, all) => price === all[0]),
    );
    const report = await prove({ ...finalityWith(), properties: { same } }, CHEAP);
    expect(report).toMatchObject({ verdict: "proved", sampled: [{ property: "same" }] });
  });
});
