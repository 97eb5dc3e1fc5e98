/** The steps that are inferred from the states of three Raft nodes, as `raft-open` judges them. */
import { expect, it } from "vitest";
import type { LoggedLine } from "../../checks/sim/world/world.ts";
import { validateHosts } from "../../checks/validate/host-logs.ts";
import raft from "../../models/consensus/raft-open.ts";

const members = ["n1", "n2", "n3"];
const INITIAL = { term: 0, votedFor: null, isLeader: false, lastIndex: 0, lastTerm: 0, commit: 0 };

/** A host, and the fields of its state that change, a fault, or a printed text. */
type Change = readonly [host: string, change: object | string];

/** @param started the hosts that log their initial state. */
const checked = (changes: readonly Change[], started = members) => {
  const all = [...started.map((host): Change => [host, {}]), ...changes];
  const request = all.findIndex(([, change]) => change === "add n4");
  const stampAt = (order: number) => ({
    order,
    clocks: {},
    ...(request >= 0 && order >= request && { followsMembershipRequest: true as const }),
  });
  const logs = members.map((host) => {
    const own = [...all.entries()].filter(([, [name]]) => name === host);
    const raftState = { members, ...INITIAL };
    const lines = own.map(([, [, change]]): LoggedLine => {
      if (change === "Crash" || change === "Restart") return { fault: change };
      if (typeof change === "string") return change;
      return JSON.stringify({ raftState: Object.assign(raftState, change) });
    });
    return { host, lines, stamps: own.map(([order]) => stampAt(order)) };
  });
  return validateHosts(raft, logs, {});
};

const outcomeOf = async (...args: Parameters<typeof checked>) => {
  const { verdict, reason } = await checked(...args);
  return reason ?? verdict;
};

const votes = (host: string, term: number, votedFor: string): Change => [
  host,
  { term, votedFor, isLeader: false },
];
const leads = (host: string): Change => [host, { isLeader: true }];
const elects = (leader: string, term: number, voter: string) => [
  votes(leader, term, leader),
  votes(voter, term, leader),
  leads(leader),
];
const has = (host: string, lastIndex: number, lastTerm: number): Change => [
  host,
  { lastIndex, lastTerm },
];
const commits = (host: string, commit: number): Change => [host, { commit }];
const restarts = (host: string, state: object, torn: object = {}): Change[] => [
  [host, "Crash"],
  [host, torn],
  [host, "Restart"],
  [host, { isLeader: false, commit: 0, ...state }],
];

const elected = elects("n1", 1, "n2");
const replicated = [...elected, has("n1", 2, 1), has("n2", 2, 1)];
const committed = [...replicated, commits("n1", 2)];
const inherited = [...replicated, ...elects("n2", 2, "n1")];
const deposed = [
  ...elected,
  has("n1", 1, 1),
  ...elects("n2", 2, "n3"),
  has("n2", 2, 2),
  has("n3", 2, 2),
  commits("n2", 2),
  votes("n1", 2, "n2"),
];

it.each<[string, Change[]]>([
  ["a commit index beyond a matching log", [...committed, has("n3", 1, 1), commits("n3", 2)]],
  ["any state after a membership request", [...elected, ["n1", "add n4"], votes("n2", 2, "n4")]],
  ["a commit that followers learn", [...committed, commits("n2", 2), commits("n3", 2)]],
  [
    "a lost vote that no election needs",
    [votes("n3", 1, "n1"), ...elected, ...restarts("n2", INITIAL)],
  ],
  [
    "a leader that loses its own copy",
    [
      ...replicated,
      has("n3", 2, 1),
      commits("n1", 2),
      ...restarts("n1", { lastIndex: 1 }),
      ...elects("n2", 2, "n1"),
    ],
  ],
  [
    "overwritten entries",
    [
      ...elected,
      has("n1", 5, 1),
      ...elects("n2", 2, "n3"),
      has("n2", 1, 2),
      votes("n1", 2, "n2"),
      has("n1", 0, 0),
      has("n1", 1, 2),
      commits("n2", 1),
    ],
  ],
  [
    "a commit index that rises entry by entry",
    [...inherited, has("n2", 3, 2), has("n1", 3, 2), commits("n2", 1), commits("n2", 3)],
  ],
  ["a leader that takes a new term before it steps down", [...committed, ["n1", { term: 2 }]]],
  [
    "a vote and a later term in one step",
    [votes("n1", 1, "n1"), votes("n2", 2, "n2"), leads("n1")],
  ],
  [
    "a state that a crash has torn",
    [
      ...committed,
      ...restarts("n2", { lastIndex: 2, votedFor: "n1" }, { lastIndex: 0, votedFor: null }),
    ],
  ],
])("explains %s", async (_, changes) => {
  expect(await outcomeOf(changes)).toBe("yes");
});

it.each<[string, Change[]]>([
  [
    "n1 leads term 1 with the votes of n1:",
    [votes("n1", 1, "n1"), leads("n1"), votes("n2", 1, "n1")],
  ],
  ["in term 2 votes for n3, who has an empty log", [...replicated, ...elects("n3", 2, "n2")]],
  [
    "n2 restarts without the vote that elected n1",
    [...elected, ...restarts("n2", { votedFor: null })],
  ],
  ["n2 drops the vote that elected n1", [...elected, votes("n2", 1, "n3")]],
  ["n2 goes back to term 0", [...elected, ...restarts("n2", INITIAL)]],
  ["with the copies on n1:", [...elected, has("n1", 1, 1), commits("n1", 1), has("n2", 1, 1)]],
  [
    "leader of term 1, with the copies on n1:",
    [...elected, has("n1", 1, 1), votes("n2", 2, "n2"), has("n2", 1, 1), commits("n1", 1)],
  ],
  ["n2 commits index 2 of term 1 as the leader of term 2", [...inherited, commits("n2", 2)]],
  ["n2 commits index 2, which no leader has committed", [...replicated, commits("n2", 2)]],
  ["n1 commits index 1 of term 1, where a leader has", [...deposed, commits("n1", 1)]],
  ["n1 commits index 1 of term 1, where", [...deposed, commits("n1", 2)]],
  ["n1 drops index 2, but still leads term 1", [...replicated, has("n1", 1, 1)]],
  [
    "n1 restarts without index 2, but still leads",
    [...replicated, ...restarts("n1", { isLeader: true, lastIndex: 1 })],
  ],
  ["n2 drops index 2 of term 1", [...committed, has("n2", 1, 1)]],
  ["n1 restarts without index 2 of term 1", [...committed, ...restarts("n1", { lastIndex: 1 })]],
  ["n2 has index 3 of term 1, which no leader has appended", [...replicated, has("n2", 3, 1)]],
  [
    "n3 leads term 1",
    [...elected, ["n1", '{"on":"Campaign","node":"server1"}'], votes("n3", 1, "n3"), leads("n3")],
  ],
])("rejects a run and says: %s", async (text, changes) => {
  expect(await outcomeOf(changes)).toContain(text);
});

it("accepts entries in a node's first state only if others have started before", async () => {
  const late: Change = ["n3", { term: 1, lastIndex: 2, lastTerm: 1 }];
  expect(await outcomeOf([...replicated, late], ["n1", "n2"])).toBe("yes");
  await expect(outcomeOf([late], [])).rejects.toThrow("0 at the first start");
});

it("names the limit of states even if a host also prints a step", async () => {
  const { assumptions } = await checked([...elected, ["n1", '{"on":"Campaign","node":"server1"}']]);
  expect(assumptions?.join()).toContain("the model sees no messages");
});

it("is vacuous without an election", async () => {
  expect(await outcomeOf([votes("n1", 1, "n1")])).toBe("vacuous");
});

it.each([{ votedFor: 2 }, { commit: undefined }, { lastIndex: -1 }, { isLeader: "leader" }])(
  "refuses the state %o",
  async (state) => {
    await expect(outcomeOf([["n2", state]])).rejects.toThrow(
      `n2:2: ${Object.keys(state)[0]} of a Raft state`,
    );
  },
);
