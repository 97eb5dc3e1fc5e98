import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { conform } from "../../checks/index.ts";
import adapter from "../../impl/adapters/elections/fast-leader-election.ts";
import {
  Elector,
  type LogEnd,
  type Message,
  NOBODY,
  type Notification,
} from "../../impl/elections/fast-leader-election.ts";
import { Quorums } from "../../impl/elections/quorums.ts";
import { NOTHING, type Output, send } from "../../impl/output.ts";
import model from "../../models/elections/fast-leader-election.ts";
import { sized } from "../support/night.ts";

/** Voters 1, 2 and so on, each with its weight, in groups of so many. */
const voting = (weights: readonly number[], size = weights.length): Quorums =>
  new Quorums(
    new Map(weights.map((weight, at) => [at + 1, { weight, group: Math.floor(at / size) }])),
  );

describe("quorums", () => {
  it.each([
    ["more than half of four servers", [1, 1, 1, 1], 4, [1, 2, 3], [1, 2]],
    ["more than half of the weight", [3, 1, 1], 3, [1], [2, 3]],
    ["no servers without weight", [1, 1, 0, 0, 0], 5, [1, 2], [1, 3, 4, 5]],
    ["two of three groups", [1, 1, 1, 1, 1, 1, 1, 1, 1], 3, [1, 2, 4, 5], [1, 2, 3, 4, 7]],
    ["no groups without weight", [1, 1, 1, 0, 0, 0], 3, [1, 2], [1, 4, 5, 6]],
    ["nobody twice", [1, 1, 1], 3, [1, 2], [1, 1]],
    ["no strangers", [1, 1, 1], 3, [1, 3, 9], [1, 8, 9]],
  ])("need %s", (_, weights, size, enough, few) => {
    const quorums = voting(weights, size);
    expect([quorums.areEnough(enough), quorums.areEnough(few)]).toEqual([true, false]);
  });
});

const log: LogEnd = { epoch: 1, zxid: 7 };
const looking = (round: number, leader: number, end = log): Notification => ({
  state: "looking",
  round,
  vote: { leader, ...end },
});

describe("a server that looks for a leader", () => {
  it("waits twice as long each time that it hears nothing, up to a minute", () => {
    const elector = new Elector(1, voting([1, 1, 1]));
    elector.look(log);
    const waits = Array.from({ length: 10 }, () => {
      const { timeout_ms } = elector;
      expect(elector.elapse()).toEqual(send({ to: [2, 3], ...looking(1, 1) }));
      return timeout_ms;
    });
    expect(waits.slice(0, 3)).toEqual([200, 400, 800]);
    expect(waits.slice(-2)).toEqual([51_200, 60_000]);
    elector.receive(2, looking(1, 2));
    expect([elector.isFinal, elector.timeout_ms]).toEqual([true, 200]);
  });

  it("leads alone where it is the only one", () => {
    const elector = new Elector(1, voting([1]));
    expect(elector.look(log)).toEqual(send({ to: [], ...looking(1, 1) }));
    expect(elector.elapse()).toEqual(NOTHING);
    expect(elector.state).toBe("leading");
  });

  it("hears nothing before it starts, and no votes for strangers", () => {
    const elector = new Elector(1, voting([1, 1, 1]));
    expect(elector.receive(2, looking(1, 2))).toEqual(NOTHING);
    elector.look(log);
    elector.receive(2, looking(1, 9));
    expect([elector.vote.leader, elector.ballots.size]).toEqual([1, 1]);
  });
});

it("a late server joins the leader of others, though they tell different transactions", () => {
  const elector = new Elector(5, voting([1, 1, 1, 1, 1]));
  const follows = (sid: number, zxid: number) =>
    ({
      state: sid === 1 ? "leading" : "following",
      round: 4,
      vote: { leader: 1, epoch: 1, zxid },
    }) as const;
  elector.look({ epoch: 0, zxid: 9 });
  elector.receive(2, follows(2, 5));
  elector.receive(3, follows(3, 6));
  expect(elector.state).toBe("looking");
  elector.receive(1, follows(1, 7));
  expect([elector.state, elector.round, elector.vote.leader]).toEqual(["following", 4, 1]);
});

it("conforms to its model in random runs of five servers and two observers", async () => {
  const { verdict } = await conform(model, adapter, {
    scenario: "lost-leader",
    parameters: { nodes: 5, observers: 2 },
    random: { runs: sized(50, 2_000) },
  });
  expect(verdict).toBe("no-difference-found");
});

it("an observer finds out who leads, and nobody counts it", () => {
  const quorums = voting([1, 1, 1]);
  const [observer, voter] = [new Elector(4, quorums), new Elector(3, quorums)];
  voter.look(log);
  const question = { state: "looking", round: 1, vote: NOBODY } as const;
  expect(observer.look(log)).toEqual(send({ to: [1, 2, 3], ...question }));
  expect(voter.receive(4, question)).toEqual(send({ to: [4], ...looking(1, 3) }));
  expect([...voter.ballots.keys()]).toEqual([3]);
  for (const sid of [2, 3]) observer.receive(sid, looking(1, 3));
  observer.elapse();
  expect([observer.state, observer.vote.leader]).toEqual(["observing", 3]);
});

describe("an ensemble of any size", () => {
  /** Servers and their links, each with the newest notification. */
  const ensembleOf = (quorums: Quorums, logs: readonly LogEnd[]) => {
    const servers = logs.map((_, at) => new Elector(at + 1, quorums));
    const links = new Map<string, () => void>();
    const post = (from: number, { messages }: Output<Message>): void => {
      for (const { to, ...notification } of messages)
        for (const sid of to)
          links.set(`${from} ${sid}`, () =>
            post(sid, servers[sid - 1]!.receive(from, notification)),
          );
    };
    const deliver = (link: string): void => {
      const arrive = links.get(link);
      links.delete(link);
      arrive?.();
    };
    const look = (at: number) => post(at + 1, servers[at]!.look(logs[at]!));
    const elapse = (at: number) => post(at + 1, servers[at]!.elapse());
    return { servers, links, deliver, look, elapse };
  };
  type Ensemble = ReturnType<typeof ensembleOf>;

  /** Whether a server has reason to look again: its leader does not lead, or too few follow it. */
  const isDeserted = ({ servers }: Ensemble, quorums: Quorums, at: number): boolean => {
    const { state, vote } = servers[at]!;
    if (state === "looking") return false;
    const followers = servers.flatMap((one, other) =>
      one.state !== "looking" && one.vote.leader === vote.leader ? [other + 1] : [],
    );
    return servers[vote.leader - 1]?.state !== "leading" || !quorums.areEnough(followers);
  };

  const settle = (ensemble: Ensemble, quorums: Quorums): void => {
    const { servers, links, deliver, look, elapse } = ensemble;
    for (let turn = 0; turn < 100; turn++) {
      // An observer that has found a leader and a voter that looks for one answer each other as
      // long as the voter looks, so the links may never be empty.
      for (let left = 10 * servers.length ** 2; left > 0 && links.size > 0; left--)
        deliver([...links.keys()][0]!);
      const isLooking = servers.map(({ state }) => state === "looking");
      isLooking.forEach((looks, at) => looks && elapse(at));
      if (isLooking.includes(true)) continue;
      const deserted = servers.flatMap((_, at) => (isDeserted(ensemble, quorums, at) ? [at] : []));
      if (deserted.length === 0) return;
      deserted.forEach(look);
    }
    throw new Error("nobody is elected");
  };

  const ends = fc.record({ epoch: fc.nat(2), zxid: fc.nat(2) });

  it("agrees on one leader with all that a quorum has, whatever happened before", () => {
    const sizes = fc.record({
      logs: fc.array(ends, { minLength: 1, maxLength: 7 }),
      observers: fc.nat(2),
      chaos: fc.array(fc.nat(), { maxLength: 60 }),
    });
    fc.assert(
      fc.property(sizes, ({ logs, observers, chaos }) => {
        const quorums = voting(logs.map(() => 1));
        const all = [...logs, ...Array.from({ length: observers }, () => log)];
        const ensemble = ensembleOf(quorums, all);
        const { servers, links, deliver, look, elapse } = ensemble;
        servers.forEach((_, at) => look(at));
        for (const roll of chaos) {
          const at = roll % servers.length;
          if (roll % 7 === 0) elapse(at);
          else if (roll % 31 === 0 && servers[at]!.state !== "looking") look(at);
          else deliver([...links.keys()][roll % Math.max(links.size, 1)] ?? "");
        }
        settle(ensemble, quorums);
        const leaders = new Set(servers.map(({ vote }) => vote.leader));
        expect(leaders.size).toBe(1);
        const { epoch, zxid } = logs[[...leaders][0]! - 1]!;
        const notNewer = logs.flatMap((one, at) =>
          one.epoch < epoch || (one.epoch === epoch && one.zxid <= zxid) ? [at + 1] : [],
        );
        expect(quorums.areEnough(notNewer)).toBe(true);
      }),
      { seed: 1805, numRuns: 500 },
    );
  });
});
