/** Logs whose receipts omit fields or the sender, and that have too many interleavings to try. */
import { expect, it } from "vitest";
import type { ValidateOptions } from "../../checks/results/validate-report.ts";
import { validateSources } from "../../checks/validate/validate.ts";
import commit from "../../models/commit/two-phase-commit.ts";
import raft from "../../models/consensus/raft-open.ts";
import type { Model } from "../../models/language/protocol.ts";
import { sourceOf } from "./logs.ts";

const LEADER = "server1";
const FOLLOWERS = ["server2", "server3", "server4", "server5"];

const outcomeOf = async (model: Model, lines: readonly object[], options: ValidateOptions) => {
  const sources = [sourceOf("log", lines)];
  const report = await validateSources(model, sources, { maxStates: 50_000, ...options });
  return [report.verdict, report.rejection?.line];
};
const ofRaft = (lines: readonly object[]) => outcomeOf(raft, lines, { parameters: { servers: 5 } });

/** An election, and the replication of some entries. No receipt has `runs` or `configs`. */
const replication = (entries: number, omitted: readonly string[] = [], hasReplies = false) => {
  const lines: object[] = [];
  const without = (fields: object) =>
    Object.fromEntries(Object.entries(fields).filter(([name]) => !omitted.includes(name)));
  const step = (node: string, on: string, fields = {}) => lines.push({ node, on, fields });
  const receive = (node: string, on: string, from: string, fields: object) =>
    lines.push(without({ node, on, from, fields: without(fields) }));

  step(LEADER, "Campaign");
  for (const peer of FOLLOWERS) {
    receive(peer, "RequestVote", LEADER, { term: 1, lastIndex: 0, lastTerm: 0 });
    receive(LEADER, "Vote", peer, { term: 1 });
  }
  step(LEADER, "Lead");
  for (let index = 1; index <= entries; index++) {
    const fields = { prevIndex: index - 1, count: 1, commit: 0 };
    step(LEADER, "Append");
    for (const peer of FOLLOWERS) {
      step(LEADER, "Replicate", { peer, ...fields });
      receive(peer, "AppendEntries", LEADER, { term: 1, ...fields });
      if (!hasReplies) continue;
      step(peer, "Sync", { index });
      step(peer, "Acknowledge", { peer: LEADER, index });
      receive(LEADER, "Appended", peer, { term: 1, index });
    }
  }
  return lines;
};

const sync = (index: number) => ({ node: "server2", on: "Sync", fields: { index } });

it.each([
  ["the entries", [], false],
  ["the term", ["term"], true],
  ["the index", ["prevIndex"], false],
  ["the sender", ["from"], false],
  ["all fields and the sender", ["fields", "from"], false],
])("decides a log whose receipts omit %s", async (_, omitted, hasReplies) => {
  const lines = replication(20, omitted, hasReplies);
  expect(await ofRaft([...lines, sync(20)])).toEqual(["explained", undefined]);
  expect(await ofRaft([...lines, sync(21)])).toEqual(["not-explained", lines.length + 1]);
});

it("names an early wrong line of a log that is not read at once", async () => {
  expect(await ofRaft(replication(300).toSpliced(200, 0, sync(99)))).toEqual([
    "not-explained",
    201,
  ]);
});

it("rejects a receipt that no message fits", async () => {
  const wrong = { node: "server3", on: "AppendEntries", fields: { prevIndex: 77 } };
  expect(await ofRaft(replication(20, ["from"]).with(150, wrong))).toEqual(["not-explained", 151]);
});

const participants = Array.from({ length: 8 }, (_, at) => `participant${at + 1}`);
const voting = [
  { node: "coordinator", on: "Begin" },
  ...participants.flatMap((node) => ["Prepare", "VoteYes"].map((on) => ({ node, on }))),
];
const ofCommit = (lines: readonly object[]) =>
  outcomeOf(commit, lines, { parameters: { participants: 8 } });

it("rejects a commit after too few votes without senders", async () => {
  const votes = participants.map(() => ({ node: "coordinator", on: "Yes" }));
  const end = { node: "coordinator", state: { phase: "committed" } };
  expect(await ofCommit([...voting, ...votes, end])).toEqual(["explained", undefined]);
  expect(await ofCommit([...voting, ...votes.slice(1), end])).toEqual(["not-explained", 25]);
});

it("rejects a second receipt of one message, if the network does not duplicate", async () => {
  const once = { ...raft, scenarios: { bag: { parameters: { servers: 5 }, network: "bag" } } };
  const lines = replication(20);
  const outcome = await outcomeOf(once as Model, [...lines, lines.at(-1)!], {});
  expect(outcome).toEqual(["not-explained", lines.length + 1]);
});
