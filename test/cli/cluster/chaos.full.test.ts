/** Tests that `cluster --chaos` passes the real protocols, and fails those with a defect. */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { CHAOS_FAULTS } from "../../../checks/cli/cluster/chaos/names.ts";
import type { ProgramReport } from "../../../checks/harness/maelstrom/report.ts";
import { runNode } from "../../support/processes.ts";
import { sized } from "../../support/tiers.ts";
import { main, root, strategos, temporaryFolder, write } from "../strategos.ts";

const chaos = async (protocol: string, flags: string, program = main) => {
  const out = temporaryFolder();
  const args = ["cluster", protocol, "--chaos", "1", "--out", out, ...flags.split(" ")];
  const { status, out: text, err } = await runNode([program, ...args]);
  const report = JSON.parse(readFileSync(join(out, "test.json"), "utf8")) as ProgramReport;
  return { status, text: text + err, report, out };
};

/** A slow machine may take long to recover. */
const PATIENT = "--recovery 120";

describe("cluster --chaos", () => {
  const protocols = ["raft", "presumed-abort", ...sized([], ["multi-paxos", "zab", "pbft"])];

  it.concurrent.for(protocols)("finds nothing in %s", async (protocol, { expect }) => {
    const flags = `--time-limit ${sized(10, 120)} --rate ${sized(50, 200)} ${PATIENT}`;
    const { status, text, report, out } = await chaos(protocol, flags);
    expect(status, text).toBe(0);
    expect(report.bounds.faults).toEqual(CHAOS_FAULTS.slice(0, protocol === "raft" ? 9 : 7));
    expect(report.finalReads.ok).toBeGreaterThanOrEqual(report.bounds.nodes.length);
    expect(readdirSync(out)).toContain("test.html");
    expect((await strategos(["linearize", out])).status).toBe(0);
  });

  it("carries out changes of membership and leader", async () => {
    const flags = `--nemesis membership,transfer --time-limit 4 --rate 30 ${PATIENT}`;
    const { status, text, out } = await chaos("raft", flags);
    expect(status, text).toBe(0);
    expect(readFileSync(join(out, "node-logs/n3.log"), "utf8")).toMatch(/"leader":\d/);
  });
});

/** A module with Raft, but with another `start`. */
const raftWith = (start: string): string =>
  write(
    temporaryFolder(),
    "defect.ts",
    'import raft from "strategos/impl/raft";',
    `export default { ...raft(), start: (boot) => ${start} };`,
  );

describe.concurrent("after the last restart, cluster --chaos", () => {
  const short = "--nodes 1 --nemesis pause --nemesis-interval 99 --time-limit 2 --rate 30";

  it("finds that everything is lost", async ({ expect }) => {
    const amnesiac = raftWith("raft().start({ ...boot, records: [] })");
    const { status, text } = await chaos(amnesiac, `${short} ${PATIENT}`);
    expect([status, text]).toEqual([1, expect.stringContaining("violated: not linearizable")]);
    expect(text).toMatch(/again: npx strategos cluster \S+defect.ts --chaos 1 --nodes 1 /);
  });

  it("fails a node that exits by itself", async ({ expect }) => {
    const fragile = raftWith("(boot.incarnation > 1 ? process.exit(7) : raft().start(boot))");
    const { status, report } = await chaos(fragile, short);
    expect([status, report.problem?.node]).toEqual([2, "n0"]);
    expect(report.problem?.message).toContain("defect.ts:2 ended the process");
  });

  it("fails a cluster that does not recover", async ({ expect }) => {
    const lonely = "{ ...boot, peers: [0, 1, 2], records: [] }";
    const stuck = raftWith(`raft().start(boot.incarnation > 1 ? ${lonely} : boot)`);
    const { status, text } = await chaos(stuck, `${short} --recovery 0`);
    expect([status, text]).toEqual([1, expect.stringContaining("got no response from n0")]);
    expect(text).toContain("violated: availability");
  });
});

const DEFECTS = [
  {
    name: "an answer before the sync",
    file: "impl/runtime/storage/log.ts",
    right: "this.#enqueue({ records, synced });",
    wrong: "this.#enqueue({ records, synced: () => {} }); synced();",
  },
  {
    name: "a missing folder sync",
    file: "impl/runtime/storage/log.ts",
    right: "return this.#options.disk.syncFolder(this.#options.folder);",
    wrong: "",
  },
  {
    name: "a repeated forwarded write",
    file: "impl/services/replica-state.ts",
    right: " || this.#batches.has(batch)",
    wrong: "",
  },
];

describe.each(DEFECTS)("the seeded defect of $name", ({ file, right, wrong }) => {
  const source = readFileSync(join(root, file), "utf8");

  it("quotes the source", () => {
    expect(source.split(right)).toHaveLength(2);
  });

  // Real processes are not deterministic, so further seeds may follow the first minute.
  it.runIf(sized(false, true))("is found with the default faults", async () => {
    const copy = temporaryFolder();
    for (const part of ["checks", "impl", "models", "scripts", "dist/pages", "package.json"])
      cpSync(join(root, part), join(copy, part), { recursive: true });
    symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
    writeFileSync(join(copy, file), source.replace(right, wrong));
    expect((await runNode([join(copy, "scripts/bundle.mjs")])).status).toBe(0);
    const program = join(copy, "dist/checks/cli/main.js");
    const { report, text } = await chaos("raft", "--time-limit 50 --test-count 4", program);
    expect(report.history?.verdict === "no" || report.problem !== null, text).toBe(true);
  });
});
