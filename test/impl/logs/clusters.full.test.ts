/** Tests that models explain the traces of the clusters other than Raft, but not their defects. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { mappingOf, MAPPINGS } from "../../../impl/logs/index.ts";
import type { TraceLine } from "../../../impl/trace.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { runs } from "../../support/tiers.ts";
import { copyImplementations, mutate, type Mutation } from "../defects/defect.ts";
import { runOf, SUBJECTS } from "./clusters.ts";

type Name = keyof typeof SUBJECTS;

describe("under random faults, a model explains the traces of", () => {
  it.each(Object.keys(SUBJECTS) as Name[])("%s", async (name) => {
    for (let seed = 0; seed < runs({ usual: name === "pbft" ? 1 : 3, nightly: 100 }); seed++) {
      const { lines, failure, validate } = await runOf(SUBJECTS[name], seed);
      const { verdict, refused, rejection, lines: counts } = await validate();
      expect({ seed, failure, verdict, refused, rejection, lines: counts.explained }).toEqual({
        seed,
        failure: null,
        verdict: "explained",
        rejection: null,
        lines: lines.length,
      });
    }
  });
});

it("multi-paxos-open explains a restart with chosen slots after a lost snapshot", async () => {
  const { validate } = await runOf(SUBJECTS["multi-paxos"], 14);
  expect((await validate()).verdict).toBe("explained");
});

it("pbft explains a replica with signed values both within and beyond its schemas", async () => {
  const { validate } = await runOf(SUBJECTS.pbft, 53);
  expect((await validate()).verdict).toBe("explained");
});

it("a trace's first line chooses the model, and its number of nodes", async () => {
  const first = { input: { kind: "start", protocol: "zab", peers: [0, 1, 2, 3, 4] } };
  const { model, load } = MAPPINGS[mappingOf(first)!]!;
  expect([model, (await load(first)).default.parameters]).toEqual(["zab-open", { servers: 5 }]);
});

interface Defect extends Mutation {
  readonly of: Name;
  /** The file in `impl`. */
  readonly part: string;
  readonly reason: { readonly kind: string; readonly rule: string };
}

const DEFECTS: readonly Defect[] = [
  {
    of: "multi-paxos",
    name: "proposes-no-ops-over-what-it-has-found",
    part: "consensus/multi-paxos/campaign.ts",
    find: "this.#found.get(slot)?.batch ?? NO_OP",
    replace: "NO_OP",
    reason: { kind: "guard", rule: "server.Propose" },
  },
  {
    of: "multi-paxos",
    name: "counts-its-vote-before-the-sync",
    part: "consensus/multi-paxos/leadership.ts",
    find: "sites: new Set() }",
    replace: "sites: new Set([-1]) }",
    reason: { kind: "guard", rule: "server.Choose" },
  },
  {
    of: "zab",
    name: "commits-what-only-the-leader-has",
    part: "consensus/zab/leadership.ts",
    find: "this.#reached(this.#durable, countOf)",
    replace: "this.#durable",
    reason: { kind: "guard", rule: "server.Commit" },
  },
  {
    of: "zab",
    name: "enters-an-epoch-without-a-quorum",
    part: "consensus/zab/leadership.ts",
    find: "this.#isQuorum((learner) => learner.isCounted)",
    replace: "this.#epoch !== null",
    reason: { kind: "guard", rule: "server.Enter" },
  },
  {
    of: "pbft",
    name: "commits-with-one-prepare-too-few",
    part: "traitors/pbft/agreement.ts",
    find: "isQuorum(votes.length,",
    replace: "isQuorum(votes.length + 1,",
    reason: { kind: "state", rule: "replica.Prepare" },
  },
  {
    of: "pbft",
    name: "executes-with-one-commit-too-few",
    part: "traitors/pbft/agreement.ts",
    find: "this.commits.for(this.#digest).length",
    replace: "this.commits.for(this.#digest).length + 1",
    reason: { kind: "state", rule: "replica.Commit" },
  },
  {
    of: "presumed-abort",
    name: "commits-at-the-first-yes",
    part: "commit/presumed-abort/roles.ts",
    find: 'size > 0) return NOTHING;\n    this.#settle("committed");',
    replace: 'size > 1) return NOTHING;\n    this.#settle("committed");',
    reason: { kind: "guard", rule: "coordinator.Decide" },
  },
  {
    of: "presumed-abort",
    name: "raises-its-floor-past-a-commit",
    part: "services/bank/coordinator.ts",
    find: "const [oldest] = this.#transactions.values();",
    replace: 'const oldest = this.#open.find(({ site }) => site.phase === "collecting");',
    reason: { kind: "guard", rule: "coordinator.Finish" },
  },
];

const folder = temporaryFolder();

/** Returns the path of a copy of `impl` with the defect. */
const planted = (defect: Defect): string => {
  const copy = join(folder, defect.name);
  copyImplementations(copy);
  writeFileSync(
    join(copy, defect.part),
    mutate(readFileSync(join(copy, defect.part), "utf8"), defect),
  );
  return copy;
};

/** A PBFT request has a random nonce, on which these fields depend. */
const RANDOM = new Set(["operation", "signature", "digest", "result"]);

const textOf = (line: TraceLine | undefined): string =>
  JSON.stringify(line, (key, value: unknown) => (RANDOM.has(key) ? undefined : value));

describe("validate rejects the first line that differs from the correct core's, if", () => {
  it.each(DEFECTS)("$of $name", async (defect) => {
    const [subject, linesMax] = [SUBJECTS[defect.of], defect.of === "pbft" ? 600 : 3_000];
    const correct = await runOf(subject, 0, { linesMax });
    const { lines, validate } = await runOf(subject, 0, { linesMax, impl: planted(defect) });
    const differs = (line: TraceLine, at: number) => textOf(line) !== textOf(correct.lines[at]);
    const line = lines.findIndex(differs) + 1;
    expect(await validate(line)).toMatchObject({
      verdict: "not-explained",
      rejection: { line, reasons: [defect.reason] },
    });
  });
});
