/** Replays published examples of ZooKeeper elections vote by vote, and checks the quorum sizes. */
import { describe, expect, it } from "vitest";
import { bounds, check, type Trace } from "../../checks/index.ts";
import { replayTrace } from "../../checks/semantics/traces/replay.ts";
import fastLeaderElection from "../../models/elections/fast-leader-election.ts";
import { statusOf } from "../support/toys.ts";
import { runs } from "../support/tiers.ts";

type Step = Trace["counterexample"]["steps"][number];

/** A vote in the articles' notation: the id of the proposed server, and its last zxid. */
type Vote = readonly [leader: number, zxid: number];

interface Logs {
  readonly epoch: number;
  readonly zxids: readonly number[];
}

const server = (id: number): string => `server${id}`;
const starts = (id: number): Step => ({
  action: "request",
  node: server(id),
  message: { tag: "Start" },
});
const decides = (id: number): Step => ({
  action: "timer",
  node: server(id),
  message: { tag: "FinalizeWait" },
});
const crashes = (id: number): Step => ({ action: "crash", node: server(id) });
const losesLeader = (id: number, leader: number): Step => ({
  action: "timer",
  node: server(id),
  message: { tag: "LeaderLost", payload: { leader: server(leader) } },
});

/** Replays steps on three servers; returns the acting server's phase and vote after each step. */
const votesAfter = ({ epoch, zxids }: Logs, steps: readonly Step[]) => {
  const asleep = { phase: "asleep", clock: 0, vote: null, received: [], settled: [] };
  const initial = [1, 2, 3].map((id) => [server(id), { ...asleep, isDeciding: false }]);
  const { outcome, show } = replayTrace(fastLeaderElection, {
    scenario: "server-crashes",
    parameters: { nodes: 3, epochs: zxids.map(() => epoch), zxids },
    property: "one-leader-has-a-quorum",
    counterexample: { initial: Object.fromEntries(initial), steps },
  });
  expect(outcome).toBe("holds");
  return show().steps.map(({ node, state }) => {
    const { phase, vote } = state as { phase: string; vote: { leader: string; zxid: number } };
    return [node, phase, Number(vote.leader.at(-1)), vote.zxid] as const;
  });
};

/** Builds the step that delivers a notification from a server in state LOOKING. */
const deliveriesIn =
  ({ epoch }: Logs, clock: number) =>
  (id: number, from: number, [leader, zxid]: Vote): Step => ({
    action: "deliver",
    node: server(id),
    from: server(from),
    message: {
      tag: "Notification",
      payload: { phase: "looking", clock, vote: { leader: server(leader), epoch, zxid } },
    },
  });

describe("three servers without transactions", () => {
  const logs = { epoch: 0, zxids: [0, 0, 0] };
  const receives = deliveriesIn(logs, 1);

  it("elect server 2 as soon as two are running: server 1 adopts the vote (2, 0)", () => {
    const votes = votesAfter(logs, [
      starts(1),
      starts(2),
      receives(2, 1, [1, 0]),
      receives(1, 2, [2, 0]),
      receives(2, 1, [2, 0]),
      decides(1),
      decides(2),
    ]);
    expect(votes).toEqual([
      ["server1", "looking", 1, 0],
      ["server2", "looking", 2, 0],
      ["server2", "looking", 2, 0],
      ["server1", "looking", 2, 0],
      ["server2", "looking", 2, 0],
      ["server1", "following", 2, 0],
      ["server2", "leading", 2, 0],
    ]);
  });
});

describe("a crashed leader", () => {
  /** The steps in which all servers elect `leader` in round 1, and the leader then crashes. */
  const electing = (logs: Logs, leader: number, others: readonly [number, number]): Step[] => {
    const receives = deliveriesIn(logs, 1);
    const vote: Vote = [leader, logs.zxids[leader - 1]!];
    return [
      ...[leader, ...others].map(starts),
      ...others.map((id) => receives(id, leader, vote)),
      ...others.map((id) => receives(leader, id, vote)),
      ...[leader, ...others].map(decides),
      crashes(leader),
    ];
  };

  it.each([
    {
      article: "the second leads, and the first has one transaction more than the third",
      logs: { epoch: 0, zxids: [123, 123, 122] },
      leader: 2,
      next: [1, 123],
      last: [3, 122],
    },
    {
      article: "A leads in epoch 1, and C has one transaction more than B",
      logs: { epoch: 1, zxids: [103, 101, 102] },
      leader: 1,
      next: [3, 102],
      last: [2, 101],
    },
  ] satisfies (Record<"next" | "last", Vote> & {
    article: string;
    logs: Logs;
    leader: number;
  })[])(
    "is succeeded by the server with the highest zxid: $article",
    ({ logs, leader, next, last }) => {
      const [winner, loser] = [next[0], last[0]];
      const receives = deliveriesIn(logs, 2);
      const before = electing(logs, leader, [winner, loser]);
      const votes = votesAfter(logs, [
        ...before,
        losesLeader(winner, leader),
        losesLeader(loser, leader),
        receives(winner, loser, last),
        receives(loser, winner, next),
        receives(winner, loser, next),
        decides(winner),
        decides(loser),
      ]);
      expect(votes.slice(before.length)).toEqual([
        [server(winner), "looking", ...next],
        [server(loser), "looking", ...last],
        [server(winner), "looking", ...next],
        [server(loser), "looking", ...next],
        [server(winner), "looking", ...next],
        [server(winner), "leading", ...next],
        [server(loser), "following", ...next],
      ]);
    },
  );
});

describe("an election", () => {
  it("needs exactly nine steps before two servers believe that they lead", async () => {
    const report = await check(fastLeaderElection, {
      properties: ["two-believe-they-lead", "elects"],
    });
    // Nine steps are BFS level 10, because the initial state is level 1.
    expect(statusOf(report)).toEqual({ elects: "holds", "two-believe-they-lead": "met at 10" });
    // Fewer states than the scenario expects: these two properties do not read the history variable
    // of votes, so it is left out of the state.
    expect(report.states).toBe(3_732);
  });

  it("needs a strict majority of the servers, whether their number is odd or even", async () => {
    const { cells } = await bounds(fastLeaderElection, {
      nodes: "3..6",
      axes: { running: `2..${runs({ usual: 3, nightly: 4 })}` },
    });
    const electing = cells.filter(({ verdict }) => verdict === "holds-within-bounds");
    const enough = electing.map(({ nodes, parameters }) => [nodes, parameters["running"]]);
    expect(enough).toEqual(
      runs({
        usual: [
          [3, 2],
          [3, 3],
          [4, 3],
          [5, 3],
        ],
        nightly: [
          [3, 2],
          [3, 3],
          [4, 3],
          [4, 4],
          [5, 3],
          [5, 4],
          [6, 4],
        ],
      }),
    );
  });

  it("elects a leader with all committed transactions, whichever logs are ahead", async () => {
    const lengths = [0, 1, 2];
    const logs = lengths.flatMap((first) =>
      lengths.flatMap((two) => lengths.map((three) => [first, two, three])),
    );
    // Only the relative order of the logs matters, so skip zxid combinations with gaps.
    const different = logs.filter((zxids) => new Set(zxids).size === Math.max(...zxids) + 1);
    expect(different).toHaveLength(13);
    for (const zxids of different) {
      const report = await check(fastLeaderElection, {
        parameters: { zxids },
        properties: ["is-up-to-date", "elects", "two-believe-they-lead"],
      });
      expect(report, String(zxids)).toMatchObject({ verdict: "holds-within-bounds" });
    }
  });
});
