import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { proveQuorums } from "../../../checks/proofs/quorums/quorums.ts";
import { range } from "../../../checks/base/collections.ts";
import { combinations, subsetsOfSize } from "../../../checks/base/combinatorics.ts";
import { parametersOf, withDefaults } from "../../../checks/model/instance/parameters.ts";
import { QuorumsDocument } from "../../../checks/reports/documents/documents.ts";
import type { QuorumClaim, QuorumFailure } from "../../../checks/results/quorums-report.ts";
import fastPaxos from "../../../models/consensus/fast-paxos.ts";
import paxos from "../../../models/consensus/paxos.ts";
import { catalogue } from "../../../models/index.ts";
import { type Model } from "../../../models/language/protocol.ts";
import { decoderOf } from "../../../models/language/schema-codec.ts";
import pbft from "../../../models/traitors/pbft.ts";
import { strategosHere, temporaryFolder } from "../../cli/strategos.ts";

const run = (name: string, ...words: readonly string[]) =>
  strategosHere(["prove", name, "--quorums", ...words]);

describe("prove --quorums", () => {
  it("proves a lemma, and says that the protocol is not proved", async () => {
    const folder = temporaryFolder();
    const { status, out } = await run("paxos", "--out", folder);
    expect(status).toBe(0);
    expect(out).toMatch(
      /lemma about quorums holds whenever n > 2t\n +not covered +the protocol itself/,
    );
    const read = (extension: string) => readFileSync(join(folder, `quorums.${extension}`), "utf8");
    const { verdict } = decoderOf(QuorumsDocument)(JSON.parse(read("json")));
    expect(verdict).toBe("lemma-holds");
    expect(read("smt2").match(/(?<=:status )\w+/g)).toEqual(["sat", "unsat", "unsat", "unsat"]);
  });

  it("shows the least quorums that miss each other", async () => {
    const { status, out } = await run("paxos", "--assume", "prepare + accept >= n");
    expect(status).toBe(1);
    expect(out).toMatch(/n = 2, prepare = 1, accept = 1\n +prepare +\{1\}\n +accept +\{2\}\n/);
  });

  it.each([
    ["paxos", "--assume=n < 0", 1, "vacuous"],
    ["paxos", "--timeout=0.001ms", 3, "could not decide the lemma about quorums\n  the time limit"],
    ["paxos", "--assume=prepare * accept > n", 2, "not linear"],
    ["paxos", "--scenario=duel", 2, "cannot be combined with --scenario"],
    ["raft", "--assume=n > 2t", 2, "none are declared"],
  ])("does not pass %s %s", async (name, option, expected, text) => {
    const { status, out, err } = await run(name, option);
    expect([status, out + err]).toEqual([expected, expect.stringContaining(text)]);
  });

  it("is suggested where a proof is refused", async () => {
    const { status, out, err } = await strategosHere(["prove", "quorum-register"]);
    expect([status, out + err]).toEqual([2, expect.stringContaining("--quorums")]);
  });

  it.each([
    [{ any: [["prepare", "acept"]] }, 'did you mean "accept"'],
    [{ any: [["nodes"]] }, "unknown quorum size"],
    [{ any: [[]] }, "1 to 5 parameters"],
    [{ loyal: [["accept"]] }, "no traitors"],
  ])("refuses %j", async (quorums, why) => {
    await expect(proveQuorums({ ...paxos, quorums })).rejects.toThrow(why);
  });
});

describe("thresholds", () => {
  it("are the released defaults, in their order", () => {
    for (const nodes of range(32).map((at) => at + 1)) {
      const half = Math.floor(nodes / 2);
      const fast = Math.floor((2 * nodes - half - 1) / 2) + 1;
      expect(withDefaults(fastPaxos, { nodes })).toMatchObject({ fast, classic: half + 1 });
    }
    expect(Object.keys(parametersOf(paxos, { proposers: 2, nodes: 3 }, {})).join(" ")).toBe(
      "proposers nodes clients ballots prepare accept learners distinguished",
    );
  });

  it("follow the one that they name", () => {
    const given = { nodes: 7, traitors: 2, quorum: 4, prepare: 3 };
    expect(withDefaults(pbft, given)).toMatchObject({ commit: 4, proof: 3, replies: 3 });
  });
});

describe("the lemma", () => {
  it.each(catalogue.filter(({ quorums }) => quorums))("holds for $name", async (model) => {
    expect((await proveQuorums(model)).verdict).toBe("lemma-holds");
  });

  it("fails for every bug of pbft that changes a quorum", async () => {
    const changes = Object.values(pbft.bugs).flatMap((bug) => Object.entries(bug.parameters ?? {}));
    expect(changes).toHaveLength(6);
    for (const [name, size] of changes) {
      const assume = `n = 4, t = 1, ${name} = ${String(size)}`;
      expect((await proveQuorums(pbft, { assume })).verdict, assume).toBe("violated");
    }
  });

  it("fails at sizes where check finds a violation", async () => {
    const { claims } = await proveQuorums(paxos, { assume: "prepare + accept >= n" });
    const { n, sizes } = claims[0]!.failure!;
    const options = { scenario: "two-ballots", parameters: { nodes: n, ...sizes } };
    expect((await check(paxos, options)).verdict).toBe("violated");
  });

  it("does not hold vacuously for quorums of more than n nodes", async () => {
    const model = { ...paxos, thresholds: { prepare: "1", accept: "n + 1" } };
    expect((await proveQuorums(model, { assume: "n > 0" })).verdict).toBe("violated");
  });

  const sharedBy = (sets: readonly (readonly number[])[]): readonly number[] =>
    sets.reduce((shared, set) => shared.filter((node) => set.includes(node)));

  /** Tries all sets of nodes, with the sizes that `check` would use. */
  const fails = (parameters: Record<string, unknown>, { kind, quorums }: QuorumClaim): boolean => {
    const [n, t] = [Number(parameters["nodes"]), Number(parameters["traitors"])];
    const sets = quorums.map((name) => subsetsOfSize(range(n), Number(parameters[name])));
    if (kind === "available") return !sets[0]!.some((set) => set.every((node) => node >= t));
    return [...combinations(sets)].some(
      (combination) => sharedBy(combination).length <= (kind === "any" ? 0 : t),
    );
  };

  const nodesOf = (ranges: QuorumFailure["faulty"]): readonly number[] =>
    ranges.flatMap(({ first, last }) => range(last - first + 1).map((at) => first + at));

  type Sizes = (n: number, t: number) => object | false;
  it.each<[Model, string, Sizes]>([
    [pbft, "n >= 3t", (n, t) => n >= 3 * t && {}],
    [pbft, "n > 3t, quorum = 2t + 1", (n, t) => n > 3 * t && { quorum: 2 * t + 1 }],
    [pbft, "t > 0, n > 3t, change = 2t + 1", (n, t) => t > 0 && n > 3 * t && { change: 2 * t + 1 }],
    [paxos, "n >= 2t", (n, t) => n >= 2 * t && {}],
    [fastPaxos, "n > 3t, n > 2, fast = n - t", (n, t) => n > 3 * t && n > 2 && { fast: n - t }],
  ])("agrees with brute force under condition %#", async (model, assume, sizesAt) => {
    const { claims, least, verdict } = await proveQuorums(model, { assume });
    expect(verdict).toBe("violated");
    const cells = range(8).flatMap((n) => (n < least ? [] : range(n).map((t) => ({ n, t }))));
    for (const claim of claims) {
      const first = cells.find(({ n, t }) => {
        const sizes = sizesAt(n, t);
        return sizes && fails(withDefaults(model, { nodes: n, traitors: t, ...sizes }), claim);
      });
      const { failure, quorums, kind } = claim;
      expect(failure && { n: failure.n, t: failure.t }, quorums.join()).toEqual(first ?? null);
      if (failure === null || kind === "available") continue;
      const members = failure.members.map(nodesOf);
      expect(members.map(({ length }) => length)).toEqual(
        quorums.map((quorum) => failure.sizes[quorum]),
      );
      expect(sharedBy(members)).toEqual(nodesOf(failure.faulty));
      expect(sharedBy(members).length).toBeLessThanOrEqual(kind === "any" ? 0 : failure.t);
    }
  });
});
