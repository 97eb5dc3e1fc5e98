import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { conform } from "../../checks/index.ts";
import adapter from "../../impl/adapters/elections/fast-leader-election.ts";
import { after } from "../../impl/core.ts";
import fastLeaderElection, {
  Elector,
  type LogEnd,
  type Notification,
  Quorums,
} from "../../impl/elections/fast-leader-election.ts";
import type { Reaction } from "../../impl/elections/fast-leader-election/elector.ts";
import { NO_VOTE } from "../../impl/elections/fast-leader-election/values.ts";
import model from "../../models/elections/fast-leader-election.ts";
import { runs } from "../support/tiers.ts";
import { Cluster } from "./cluster.ts";

/** Builds quorums of voters 1, 2, ... with the given weights, in groups of `size` servers. */
const voting = (weights: readonly number[], size = weights.length): Quorums =>
  new Quorums(
    new Map(weights.map((weight, at) => [at + 1, { weight, group: Math.floor(at / size) }])),
  );

describe("a hierarchical quorum", () => {
  it.each([
    ["needs more than half of four servers", [1, 1, 1, 1], 4, [1, 2, 3], [1, 2]],
    ["needs more than half of the weight", [3, 1, 1], 3, [1], [2, 3]],
    ["ignores servers of zero weight", [1, 1, 0, 0, 0], 5, [1, 2], [1, 3, 4, 5]],
    ["needs two of three groups", [1, 1, 1, 1, 1, 1, 1, 1, 1], 3, [1, 2, 4, 5], [1, 2, 3, 4, 7]],
    ["ignores groups of zero weight", [1, 1, 1, 0, 0, 0], 3, [1, 2], [1, 4, 5, 6]],
    ["counts each server once", [1, 1, 1], 3, [1, 2], [1, 1]],
    ["ignores unknown servers", [1, 1, 1], 3, [1, 3, 9], [1, 8, 9]],
  ])("%s", (_, weights, size, enough, few) => {
    const quorums = voting(weights, size);
    expect([quorums.isQuorum(enough), quorums.isQuorum(few)]).toEqual([true, false]);
  });
});

const log: LogEnd = { epoch: 1, zxid: 7n };
const looking = (round: number, leader: number, end = log): Notification => ({
  kind: "notification",
  state: "looking",
  round,
  vote: { leader, ...end },
});

describe("a server that is looking for a leader", () => {
  it("doubles its timeout each time it expires, up to a minute", () => {
    const elector = new Elector(1, voting([1, 1, 1]));
    const waits = Array.from({ length: 10 }, (_, at) => {
      const { messages, timers } = at === 0 ? elector.look(log) : elector.elapse();
      expect(messages).toEqual([{ to: [2, 3], ...looking(1, 1) }]);
      return timers[0]?.after?.[0];
    });
    expect(waits.slice(0, 3)).toEqual([200, 400, 800]);
    expect(waits.slice(-2)).toEqual([51_200, 60_000]);
    const { timers } = elector.receive(2, looking(1, 2));
    expect([elector.isFinal, timers]).toEqual([true, [after("election", 200)]]);
  });

  it("elects itself in a single-server ensemble", () => {
    const elector = new Elector(1, voting([1]));
    expect(elector.look(log).messages).toEqual([{ to: [], ...looking(1, 1) }]);
    expect(elector.elapse().messages).toEqual([]);
    expect(elector.state).toBe("leading");
  });

  it("ignores notifications before it starts, and votes for unknown servers", () => {
    const elector = new Elector(1, voting([1, 1, 1]));
    expect(elector.receive(2, looking(1, 2)).messages).toEqual([]);
    elector.look(log);
    elector.receive(2, looking(1, 9));
    expect([elector.vote.leader, elector.receivedVotes.size]).toEqual([1, 1]);
  });
});

it("a late server joins the existing leader, although the notifications differ in zxid", () => {
  const elector = new Elector(5, voting([1, 1, 1, 1, 1]));
  const follows = (sid: number, zxid: number) =>
    ({
      kind: "notification",
      state: sid === 1 ? "leading" : "following",
      round: 4,
      vote: { leader: 1, epoch: 1, zxid: BigInt(zxid) },
    }) as const;
  elector.look({ epoch: 0, zxid: 9n });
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
    random: { runs: runs({ usual: 50, nightly: 2_000 }) },
  });
  expect(verdict).toBe("no-difference-found");
});

it("an observer learns the leader, and its vote is not counted", () => {
  const quorums = voting([1, 1, 1]);
  const [observer, voter] = [new Elector(4, quorums), new Elector(3, quorums)];
  voter.look(log);
  const notification = { ...looking(1, 0), vote: NO_VOTE };
  expect(observer.look(log).messages).toEqual([{ to: [1, 2, 3], ...notification }]);
  expect(voter.receive(4, notification).messages).toEqual([{ to: [4], ...looking(1, 3) }]);
  expect([...voter.receivedVotes.keys()]).toEqual([3]);
  for (const sid of [2, 3]) observer.receive(sid, looking(1, 3));
  observer.elapse();
  expect([observer.state, observer.vote.leader]).toEqual(["observing", 3]);
});

describe("an ensemble of any size", () => {
  /** Builds servers connected by links, each of which holds only the newest notification. */
  const ensembleOf = (quorums: Quorums, logs: readonly LogEnd[]) => {
    const servers = logs.map((_, at) => new Elector(at + 1, quorums));
    const links = new Map<string, () => void>();
    const post = (from: number, { messages }: Reaction): void => {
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

  /** Whether a server must restart the election: its leader is not leading or has no quorum. */
  const isDeserted = ({ servers }: Ensemble, quorums: Quorums, at: number): boolean => {
    const { state, vote } = servers[at]!;
    if (state === "looking") return false;
    const followers = servers.flatMap((one, other) =>
      one.state !== "looking" && one.vote.leader === vote.leader ? [other + 1] : [],
    );
    return servers[vote.leader - 1]?.state !== "leading" || !quorums.isQuorum(followers);
  };

  const settle = (ensemble: Ensemble, quorums: Quorums): void => {
    const { servers, links, deliver, look, elapse } = ensemble;
    for (let turn = 0; turn < 100; turn++) {
      // A ZooKeeper observer that has a leader and a voter in state LOOKING keep replying to each
      // other until the voter leaves that state, so the links may never drain.
      for (let left = 10 * servers.length ** 2; left > 0 && links.size > 0; left--)
        deliver([...links.keys()][0]!);
      const isLooking = servers.map(({ state }) => state === "looking");
      isLooking.forEach((looks, at) => looks && elapse(at));
      if (isLooking.includes(true)) continue;
      const deserted = servers.flatMap((_, at) => (isDeserted(ensemble, quorums, at) ? [at] : []));
      if (deserted.length === 0) return;
      deserted.forEach(look);
    }
    throw new Error("the election did not converge");
  };

  const ends = fc.record({ epoch: fc.nat(2), zxid: fc.bigInt(0n, 2n) });

  it("converges on one leader whose log is as new as a quorum's, after any schedule", async () => {
    const sizes = fc.record({
      logs: fc.array(ends, { minLength: 1, maxLength: 7 }),
      observers: fc.nat(2),
      chaos: fc.array(fc.nat(), { maxLength: 60 }),
    });
    await fc.assert(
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
        expect(quorums.isQuorum(notNewer)).toBe(true);
      }),
      { seed: 1805, numRuns: 500 },
    );
  });
});

describe("the election as a protocol", () => {
  /** Builds three voters, of which node 1 has the newest log, and an observer. */
  const start = () =>
    new Cluster((self) => fastLeaderElection({ zxid: self === 1 ? 2n ** 60n + 1n : 2n ** 60n }), {
      size: 4,
      peers: [0, 1, 2],
    });
  const leadersOf = ({ nodes }: ReturnType<typeof start>) =>
    nodes.map(({ core }) => core.view().leader);

  it("elects the newest log, tells those who ask, and then keeps its leader", () => {
    const cluster = start();
    const answer = cluster.node(3).request({ kind: "leader" });
    cluster.run(5_000);
    expect(answer()).toMatchObject({ outcome: "done", result: 1 });
    expect(leadersOf(cluster)).toEqual([1, 1, 1, 1]);
    expect(cluster.nodes.map(({ core }) => core.view().round)).toEqual([1, 1, 1, 1]);
  });

  it("replaces a silent leader, which steps down and later joins its successor", () => {
    const cluster = start();
    cluster.run(1_000);
    cluster.passes = ({ from, to }) => from !== 1 && to !== 1;
    cluster.run(3_000);
    expect(leadersOf(cluster)).toEqual([2, null, 2, 2]);
    cluster.heal();
    cluster.run(5_000);
    expect(leadersOf(cluster)).toEqual([2, 2, 2, 2]);
  });

  it("does not wait for its backoff when a link opens", () => {
    const cluster = start();
    for (const self of [0, 1, 2]) cluster.isolate(self);
    cluster.run(30_000);
    cluster.heal();
    cluster.run(200);
    expect(leadersOf(cluster).slice(0, 3)).toEqual([1, 1, 1]);
  });

  it("refuses weights with which nobody can lead", () => {
    const protocol = fastLeaderElection({ weights: [0, 0, 0] });
    expect(() => new Cluster(protocol)).toThrow("a voter must have a weight");
  });
});
