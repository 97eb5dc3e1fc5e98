import { describe, expect, it } from "vitest";
import { validateSources } from "../../checks/validate/validate.ts";
import { follow } from "../../checks/index.ts";
import raftOpen from "../../models/consensus/raft-open.ts";
import { NONE_EXECUTED, withExecution } from "../../models/consensus/shared/executed-commands.ts";
import * as encoded from "../../models/consensus/shared/run-length-log.ts";
import { appendAfter, logsMatch, termAt } from "../../models/language/protocol.ts";

type Plain = readonly number[];

/** All logs of up to three entries and three terms. */
const LOGS = [1, 2, 3]
  .reduce<readonly Plain[]>(
    (logs) => [[], ...[1, 2, 3].flatMap((term) => logs.map((log) => [term, ...log]))],
    [[]],
  )
  .filter((log) => log.every((term, at) => term >= (log[at - 1] ?? 0)));
const PAIRS = LOGS.flatMap((log) => LOGS.map((other) => [log, other] as const));

const upTo = (last: number): readonly number[] => Array.from({ length: last + 1 }, (_, at) => at);

const encode = (log: Plain, snapshot = 0): encoded.Log => {
  const whole = { ...encoded.NO_ENTRIES, configs: [] };
  for (const term of log) Object.assign(whole, encoded.extend(whole, term));
  return encoded.compact(whole, snapshot);
};

describe("a run-length log", () => {
  it("merges any entries as a list does, wherever it is compacted", () => {
    for (const [own, leaders] of PAIRS.filter(([one, other]) => logsMatch(one, other)))
      for (const snapshot of upTo(Math.min(own.length, leaders.length)))
        for (const after of upTo(leaders.length)) {
          if (termAt(own, snapshot) !== termAt(leaders, snapshot)) continue;
          const [log, entries] = [encode(own, snapshot), encode(leaders, after)];
          const agrees = after <= own.length && termAt(own, after) === termAt(leaders, after);
          expect(encoded.hasEntry(log, after, termAt(leaders, after))).toBe(agrees);
          if (!agrees) continue;
          const common = encoded.commonIndex(log, entries);
          const { last } = entries;
          expect(common === last ? log : encoded.copy(log, common, entries, last)).toEqual(
            encode(appendAfter(own, after, leaders.slice(after)), snapshot),
          );
        }
  });
});

describe("the history of executed commands", () => {
  const withCommand = (executed: typeof NONE_EXECUTED, index: number, command = index) =>
    withExecution(executed, index, String(command) as never);

  it("finds another command at any of the latest 65,536 indexes, and forgets older ones", () => {
    let executed = NONE_EXECUTED;
    for (let index = 1; index <= 70_000; index++) executed = withCommand(executed, index);
    for (const index of [70_000 - 65_535, 64 * 100, 64 * 100 + 1, 70_000]) {
      expect(withCommand(executed, index)).toBe(executed);
      expect(withCommand(executed, index, 0).conflict).toEqual({ index, first: String(index) });
    }
    expect(withCommand(executed, 4_000, 0)).toBe(executed);
  });

  it("continues after a gap", () => {
    const executed = withCommand(withCommand(NONE_EXECUTED, 1), 9);
    expect(withCommand(executed, 9, 0).conflict).toEqual({ index: 9, first: "9" });
  });
});

describe("the invariants of raft-open", () => {
  const holds = (property: string, seen: object): unknown =>
    (raftOpen.properties[property]!.holds as (seen: object) => unknown)(seen);

  it("reject every pair of lists that violates log matching", () => {
    const violating = PAIRS.filter(([one, other]) => !logsMatch(one, other));
    const missed = violating.filter((logs) =>
      holds("log-matching", { server: logs.map((log) => encode(log)), history: encode([]) }),
    );
    expect([violating.length > 0, missed]).toEqual([true, []]);
  });

  it("reject every committed prefix that differs from the committed log", () => {
    for (const [own, committed] of PAIRS)
      for (const commit of upTo(Math.min(own.length, committed.length))) {
        const seen = { server: [{ ...encode(own), commit }], history: encode(committed) };
        const isSame = own.slice(0, commit).join() === committed.slice(0, commit).join();
        const isSafe = holds("log-matching", seen) && holds("state-machine-safety", seen);
        if (!isSame) expect(isSafe).toBe(false);
      }
  });

  it("are violated by the run of figure 8, whose search runs only nightly", () => {
    const path = "0.0.1.0.2.3.1.10.12.10.12.0.0.7.0.2.6.5.2.2.4.6.4.1.1.0.1.2";
    expect(follow(raftOpen, path, { bug: "figure-8" })).toMatchObject({
      outcome: "violates",
      property: "leader-completeness",
    });
  });
});

const [A, B, C] = ["server1", "server2", "server3"];
const step = (node: string, on: string, fields = {}) => ({ node, on, fields });
type Line = ReturnType<typeof step>;

const elect = (leader: string, voter: string, term: number): readonly Line[] => [
  step(leader, "Campaign"),
  step(voter, "RequestVote", { term }),
  step(leader, "Vote", { term }),
  step(leader, "Lead"),
];

/** The leader's last entry reaches a follower, which acknowledges it. */
const replicate = (leader: string, peer: string, index: number): readonly Line[] => [
  step(leader, "Replicate", { peer, prevIndex: index - 1, count: 1, commit: 0 }),
  step(peer, "AppendEntries", { prevIndex: index - 1 }),
  step(peer, "Sync", { index }),
  step(peer, "Acknowledge", { peer: leader, index }),
  step(leader, "Appended", { index }),
];

const commit = (leader: string, peer: string, index: number): readonly Line[] => [
  ...replicate(leader, peer, index),
  step(leader, "Sync", { index }),
  step(leader, "Commit", { index }),
];

const change = (voters: readonly string[], joint = false) =>
  step(A, "Reconfigure", { voters, joint });

const validate = (lines: readonly Line[], parameters = {}) => {
  const batch = lines.map((value, at) => ({ number: at + 1, value }));
  return validateSources(raftOpen, [{ name: "log", batches: [batch] }], { parameters });
};

const appended = [...elect(A, B, 1), step(A, "Append")];
const committed = [...appended, ...commit(A, B, 1)];
const joint = [...committed, change([C], true)];
const restarted = [...committed, step(A, "Append"), ...replicate(A, B, 2), step(A, "Restart")];

describe("raft-open explains a log", () => {
  it("with terms and indexes beyond its schemas, and a snapshot for a lagging server", async () => {
    const lines = upTo(29).flatMap((at) => {
      const [leader, peer] = at % 2 === 0 ? [A, B] : [B, A];
      const index = at + 1;
      return [
        ...elect(leader, peer, index),
        step(leader, "Append"),
        ...commit(leader, peer, index),
      ];
    });
    const state = { snapshot: { index: 30, term: 30 }, runs: [], commit: 30 };
    const ending = [
      { ...step(B, "Compact", { index: 30 }), state },
      step(B, "SendSnapshot", { peer: C, index: 30 }),
      { ...step(C, "InstallSnapshot"), state },
    ];
    expect((await validate([...lines, ...ending])).verdict).toBe("explained");
  });

  it.each([
    [
      "replaces all voters",
      [
        ...joint,
        ...replicate(A, B, 2),
        step(A, "Sync", { index: 2 }),
        step(A, "Replicate", { peer: C, prevIndex: 0, count: 2, commit: 0 }),
        step(C, "AppendEntries"),
        step(C, "Sync", { index: 2 }),
        step(C, "Acknowledge", { peer: A, index: 2 }),
        step(A, "Appended", { index: 2 }),
        step(A, "Commit", { index: 2 }),
        change([C]),
      ],
    ],
    [
      "loses an entry that it has sent but not fsynced",
      [...restarted, step(A, "Recover", { last: 1, commit: 0 })],
    ],
  ])("in which a leader %s", async (_, lines) => {
    expect((await validate(lines)).verdict).toBe("explained");
  });
});

describe("raft-open rejects the last line of a log in which a server", () => {
  const applied = { effective: "applied" };
  it.each<[string, readonly Line[], object?]>([
    ["leads without a quorum", [step(A, "Campaign"), step(A, "Lead")]],
    ["counts the vote of a removed server", [...committed, change([A, B]), ...elect(A, C, 2)]],
    [
      "counts itself before its fsync",
      [...appended, ...replicate(A, B, 1), step(A, "Commit", { index: 1 })],
    ],
    ["commits an entry of an earlier term", [...appended, ...elect(A, B, 2), ...commit(A, B, 1)]],
    ["commits with the outgoing voters alone", [...joint, ...commit(A, B, 2)]],
    [
      "acknowledges a former leader's entry",
      [
        ...committed,
        step(B, "StepDown", { term: 2 }),
        step(B, "Acknowledge", { peer: C, index: 1 }),
      ],
    ],
    [
      "sends a commit index that it does not have",
      [...appended, step(A, "Replicate", { peer: B, prevIndex: 0, count: 1, commit: 1 })],
    ],
    [
      "loads a snapshot of an uncommitted entry",
      [...appended, step(A, "LoadSnapshot", { index: 1 })],
    ],
    [
      "loads a snapshot that is older than its state",
      [...committed, step(A, "Execute", { index: 1 }), step(A, "LoadSnapshot", { index: 0 })],
    ],
    ["compacts an uncommitted entry", [...appended, step(A, "Compact", { index: 1 })]],
    [
      "sends a snapshot of an uncommitted entry",
      [...appended, step(A, "SendSnapshot", { peer: B, index: 1 })],
    ],
    ["changes members before its term has committed", [...appended, change([A, B])]],
    ["changes members during a change", [...committed, change([A, B]), change([A])]],
    ["removes two of three voters at once", [...committed, change([A])]],
    [
      "applies an uncommitted configuration",
      [...elect(A, B, 1), change([A, B]), step(A, "Apply")],
      applied,
    ],
    [
      "changes members before it has applied the last change",
      [...elect(A, B, 1), change([A, B]), ...commit(A, B, 1), change([A])],
      applied,
    ],
  ])("%s", async (_, lines, parameters) => {
    const before = await validate(lines.slice(0, -1), parameters);
    const whole = await validate(lines, parameters);
    expect([before.verdict, whole.verdict]).toEqual(["explained", "not-explained"]);
  });
});
