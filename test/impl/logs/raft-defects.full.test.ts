/**
 * Defects in node 0 of a Raft cluster, which `validate` must reject at the right line: the first
 * at which the run departs from that of the correct core under the same schedule.
 */
import { describe, expect, it } from "vitest";
import raft, { type RaftOptions } from "../../../impl/consensus/raft.ts";
import type { Reason } from "../../../checks/results/validate-report.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { copyOf, type Mutation } from "../defects/defect.ts";
import { PARTITIONS_ONLY, type Probabilities, SMALL } from "../random-schedule.ts";
import { type Line, parsed, type Raft, runOf, validated } from "./raft-traces.ts";

interface Defect extends Mutation {
  /** A seed whose run shows it. If the core or the schedule changes, later ones are tried. */
  readonly seed?: number;
  readonly rule: string;
  readonly kind: Reason["kind"];
  readonly options?: Partial<RaftOptions>;
  readonly probabilities?: Partial<Probabilities>;
  /** Whether a departure breaks this rule. Others are safe, or break another rule first. */
  readonly when?: (line: Line, correct: Line, lines: readonly Line[]) => boolean;
}

const ELECTIONS = {
  ...PARTITIONS_ONLY,
  partitionProbability: 0.1,
  packetDelayProbability: 0.3,
  writeProbability: 0.3,
};
const SNAPSHOTS = {
  ...ELECTIONS,
  writeProbability: 0.6,
  compactionProbability: 0.3,
  packetReplayProbability: 0.1,
};
const CHANGES = { ...PARTITIONS_ONLY, reconfigurationProbability: 0.5, transferProbability: 0.02 };
const CRASHES = {
  ...PARTITIONS_ONLY,
  crashProbability: 0.1,
  diskStallProbability: 0.5,
  writeProbability: 0.6,
};

/** The messages of node 0 that another node has received. */
const receivedIn = (lines: readonly Line[]) =>
  lines.flatMap(({ input }) => (input.kind === "message" && input.from === 0 ? input.message : []));

const DEFECTS: readonly Defect[] = [
  {
    name: "votes-twice",
    find: " && (this.#votedFor ?? from) === from",
    replace: "",
    rule: "RequestVote",
    kind: "guard",
    options: { preVote: false, checkQuorum: false },
    probabilities: ELECTIONS,
  },
  {
    name: "votes-for-a-stale-log",
    find: "const isGranted = isUpToDate && ",
    replace: "const isGranted = ",
    rule: "RequestVote",
    kind: "guard",
    options: { preVote: false },
    probabilities: ELECTIONS,
  },
  {
    name: "counts-a-pre-vote-as-a-vote",
    seed: 10,
    find: "campaign?.campaignType !== campaignType ||",
    replace: "campaign === null ||",
    rule: "Lead",
    kind: "guard",
    probabilities: ELECTIONS,
  },
  {
    name: "appends-after-a-conflict",
    seed: 35,
    find: "if (!log.agreesAt(after))",
    replace: "if (after.index > log.lastIndex)",
    rule: "AppendEntries",
    kind: "state",
    probabilities: { ...ELECTIONS, packetDelayProbability: 0, writeProbability: 0.6 },
    when: ({ view }, correct) =>
      view.commit !== correct.view.commit || view.last !== correct.view.last,
  },
  {
    name: "truncates-at-a-late-message",
    seed: 8,
    find: "if (first === -1) return;",
    replace: `const end = entries.at(-1)?.index ?? 0;
      if (first === -1) return end > this.#commit ? this.#replaceAfter(end, []) : undefined;`,
    rule: "AppendEntries",
    kind: "state",
    probabilities: SNAPSHOTS,
  },
  {
    name: "commits-unchecked-entries",
    seed: 7,
    find: "log.commitTo(Math.min(commit, index));",
    replace: "log.commitTo(Math.min(commit, log.lastIndex));",
    rule: "AppendEntries",
    kind: "state",
    probabilities: SNAPSHOTS,
  },
  {
    name: "commits-an-earlier-term",
    seed: 80,
    find: "this.#log.termAt(index) !== this.#term || ",
    replace: "",
    rule: "Commit",
    kind: "guard",
    probabilities: ELECTIONS,
  },
  {
    name: "installs-half-a-snapshot",
    seed: 3,
    part: "../snapshot-transfer.ts",
    find: "if (++this.#received < count)",
    replace: "if (++this.#received < count - 1)",
    rule: "Notice",
    kind: "state",
    probabilities: SNAPSHOTS,
    when: ({ input }) => input.kind === "message",
  },
  {
    name: "gives-a-snapshot-its-own-term",
    seed: 17,
    find: "const { term: lastTerm, membership } = snapshot;",
    replace: "const [lastTerm, { membership }] = [this.#term, snapshot];",
    rule: "SendSnapshot",
    kind: "sends",
    probabilities: { ...SNAPSHOTS, transferProbability: 0.05 },
    when: ({ sends = [] }) =>
      sends.some(({ message }) => message.kind === "install" && message.piece.count <= 2),
  },
  {
    name: "changes-members-twice-at-once",
    find: "isMembershipCommitted && !isJoint(membership)",
    replace: "!isJoint(membership)",
    rule: "Reconfigure",
    kind: "guard",
    probabilities: CHANGES,
    when: ({ later }) => later !== undefined,
  },
  {
    name: "ignores-the-outgoing-voters",
    seed: 49,
    find: "return outgoing.length === 0 ? reached",
    replace: "return true ? reached",
    rule: "Commit",
    kind: "guard",
    probabilities: CHANGES,
    when: ({ view }, correct) => view.commit > correct.view.commit,
  },
  {
    name: "counts-itself-before-the-sync",
    seed: 4,
    find: 'this.#reachedBy("match", this.#log.synced)',
    replace: 'this.#reachedBy("match", this.#log.lastIndex)',
    rule: "Commit",
    kind: "guard",
    probabilities: CRASHES,
  },
  {
    name: "acknowledges-without-a-sync",
    find: '  log.write();\n  return { to, term, kind: "appended", index, round };',
    replace: '  return { to, term, kind: "appended", index, round };',
    rule: "Acknowledge",
    kind: "guard",
    probabilities: CRASHES,
  },
  {
    name: "forgets-its-vote",
    seed: 1,
    find: "this.#votedFor = record.votedFor;",
    replace: "this.#votedFor = null;",
    rule: "Recover",
    kind: "state",
    probabilities: CRASHES,
    when: ({ view }, _, lines) =>
      receivedIn(lines).some(
        (message) =>
          message.kind === "vote" && message.campaignType === "vote" && message.term === view.term,
      ),
  },
  {
    name: "forgets-its-term",
    seed: 1,
    find: "this.#votedFor = record.votedFor;",
    replace: "this.#term = 0; this.#votedFor = null;",
    rule: "Recover",
    kind: "state",
    probabilities: CRASHES,
    when: ({ view }) => view.last > 0,
  },
  {
    name: "counts-learners",
    seed: 13,
    find: "reachedByQuorum(this.#log.membership, (site) =>",
    replace: `reachedByQuorum({
      ...this.#log.membership,
      voters: [...new Set([...this.#log.membership.voters, ...this.#log.membership.learners])],
    }, (site) =>`,
    rule: "Commit",
    kind: "guard",
    probabilities: CHANGES,
    when: ({ view }, correct) => view.commit > correct.view.commit,
  },
  {
    name: "loads-a-stale-snapshot",
    find: "this.#begin({ index, term, membership, chunks }, base);",
    replace: `this.#installed = this.#snapshot;
      this.#begin({ index, term, membership, chunks }, base);`,
    rule: "LoadSnapshot",
    kind: "guard",
    probabilities: SNAPSHOTS,
  },
  {
    name: "applies-beyond-its-commit-index",
    find: "slice(this.#applied, this.#commit);\n    this.#applied = this.#commit;",
    replace: "slice(this.#applied, this.lastIndex);\n    this.#applied = this.lastIndex;",
    rule: "Execute",
    kind: "guard",
  },
  {
    name: "skips-an-entry",
    find: "slice(this.#applied, this.#commit);",
    replace: "slice(Math.max(this.#applied, this.#commit - 2), this.#commit);",
    rule: "Execute",
    kind: "guard",
  },
];

const folder = temporaryFolder();
const [TICKS, LINES_MAX, SEEDS_MAX] = [150, 1_500, 2_000];

/** Checks the first run that shows the defect. `at` is the position of the line that does. */
const expectRejection = async (
  { seed: first = 0, rule, kind }: Pick<Defect, "seed" | "rule" | "kind">,
  runOfSeed: (seed: number) => { readonly lines: readonly Line[]; readonly at: number } | null,
) => {
  for (let seed = first; seed < SEEDS_MAX; seed++) {
    const run = runOfSeed(seed);
    if (run === null) continue;
    const { verdict, rejection } = await validated(run.lines);
    return expect({ seed, verdict, ...rejection }).toMatchObject({
      verdict: "not-explained",
      file: "n0",
      line: run.at + 1,
      reasons: expect.arrayContaining([expect.objectContaining({ kind, rule: `server.${rule}` })]),
    });
  }
  throw new Error("no run shows the defect");
};

/** The correct Raft, and one whose node 0 has the defect. */
const raftsWith = async (defect: Mutation & Pick<Defect, "options">) => {
  const options = { ...SMALL, ...defect.options };
  const file = copyOf(folder, "raft", defect).replace("/adapters/", "/");
  const [correct, mutant]: [Raft, Raft] = [raft(options), (await import(file)).default(options)];
  const start: Raft["start"] = (boot) => (boot.self === 0 ? mutant : correct).start(boot);
  return { correct, log: { ...correct, start } };
};

describe("validate rejects, at the line that shows it, a Raft that", () => {
  it.each(DEFECTS)("$name", async (defect) => {
    const { correct, log } = await raftsWith(defect);
    const schedule = { size: 3, ticks: TICKS, probabilities: defect.probabilities };
    await expectRejection(defect, (seed) => {
      const [{ texts }, expected] = [
        runOf(log, seed, schedule, LINES_MAX),
        runOf(correct, seed, schedule, LINES_MAX),
      ];
      const at = texts.findIndex((text, index) => text !== expected.texts[index]);
      if (at === -1 || at === expected.texts.length || !texts[at]!.startsWith('{"node":0'))
        return null;
      const [lines, line] = [parsed(texts), JSON.parse(expected.texts[at]!) as Line];
      return (defect.when?.(lines[at]!, line, lines) ?? true) ? { lines, at } : null;
    });
  });

  it("applies other commands than the leader has", async () => {
    const { log } = await raftsWith({
      name: "applies-other-commands",
      find: "committed: log.takeCommitted(),",
      replace: `committed: log.takeCommitted().map((entry) =>
        server.leadership === null ? { ...entry, command: "another" } : entry),`,
    });
    for (let seed = 3; seed < SEEDS_MAX; seed++) {
      const lines = parsed(runOf(log, seed, { size: 3, ticks: TICKS }, LINES_MAX).texts);
      const at = lines.findIndex(
        ({ node, view, events = [] }) =>
          node === 0 &&
          view.role !== "leader" &&
          events.some((event) => event.kind === "apply" && event.commands.length > 0),
      );
      if (at === -1) continue;
      return expect((await validated(lines)).violation).toMatchObject({
        property: "same-commands",
        at: { file: "n0", line: at + 1 },
      });
    }
    throw new Error("no run shows the defect");
  });

  /** No message shows the loss, since the node is alone. */
  it("loses an entry that it has fsynced and applied", async () => {
    const { log } = await raftsWith({
      name: "loses-its-entries",
      find: 'if (record.kind === "entries") this.#restoreEntries(record);',
      replace: "",
    });
    const schedule = { size: 1, ticks: TICKS, probabilities: CRASHES };
    await expectRejection({ seed: 1, rule: "Recover", kind: "guard" }, (seed) => {
      const lines = parsed(runOf(log, seed, schedule, LINES_MAX).texts);
      const at = lines.findIndex(({ seq }, index) => seq === 1 && index > 0);
      return lines[at - 1]?.view.commit ? { lines: lines.slice(0, at + 1), at } : null;
    });
  });

  /** The core is correct, so that the line is the first restart that loses anything. */
  it("answers before the sync, in its host", async () => {
    const file = copyOf(folder, "raft", {
      name: "answers-before-the-sync",
      part: "../../runtime/host.ts",
      find: "if (records.length > 0) this.#barrier = write;",
      replace: "if (records.length > 0 && this.#self !== 0) this.#barrier = write;",
    }).replace("adapters/consensus/raft.ts", "runtime/host.ts");
    const schedule = {
      size: 3,
      ticks: TICKS,
      probabilities: CRASHES,
      host: (await import(file)).Host,
    };
    await expectRejection({ seed: 12, rule: "Restart", kind: "undone" }, (seed) => {
      const lines = parsed(runOf(raft(), seed, schedule, LINES_MAX).texts);
      const own = lines.filter(({ node }) => node === 0);
      const durable = ({ view }: Line) =>
        [view.term, view.votedFor, view.last, view.lastTerm].join();
      const restart = own.find(
        (line, at) => at > 0 && line.seq === 1 && durable(line) !== durable(own[at - 1]!),
      );
      if (restart === undefined) return null;
      const { term, last } = restart.view;
      const at = lines.indexOf(restart);
      const isLost = receivedIn(lines.slice(0, at)).some(
        (message) => message.kind === "appended" && message.term === term && message.index > last,
      );
      return isLost ? { lines, at } : null;
    });
  });
});
