/** Tests that `cluster --chaos` passes the real protocols, and fails those with a defect. */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { conclusionOfReport } from "../../checks/results/conclusion.ts";
import { faultNames } from "../../checks/results/faults.ts";
import type { ProgramReport } from "../../checks/harness/maelstrom/report.ts";
import type { ValidateReport } from "../../checks/results/validate-report.ts";
import { main, root, strategos, temporaryFolder, write } from "../cli/strategos.ts";
import { mutate } from "../impl/defects/defect.ts";
import { SEEDED_DEFECTS } from "../impl/defects/seeded.ts";
import { runNode } from "../support/processes.ts";
import { IS_NIGHTLY, runs } from "../support/tiers.ts";

const chaos = async (protocol: string, flags: string, program = main) => {
  const out = temporaryFolder();
  const args = ["cluster", protocol, "--chaos", "1", "--out", out, ...flags.split(" ")];
  const { status, out: text, err } = await runNode([program, ...args]);
  const report = JSON.parse(readFileSync(join(out, "test.json"), "utf8")) as ProgramReport;
  return { status, text: text + err, report, out };
};

/** A slow machine may take long to recover. */
const PATIENT = "--recovery 120";

/** Repeats a vacuous run for longer, since a slow machine may get too little done. */
const conclusive = async (protocol: string, seconds: number, flags: string) => {
  for (let limit = seconds; ; limit *= 3) {
    const run = await chaos(protocol, `--time-limit ${limit} ${flags} ${PATIENT}`);
    if (conclusionOfReport(run.report) !== "vacuous" || limit > 60) return run;
  }
};

describe("cluster --chaos", () => {
  const protocols = [
    "raft",
    "presumed-abort",
    ...runs({ usual: [], nightly: ["multi-paxos", "zab", "pbft"] }),
  ];

  it.concurrent.for(protocols)("finds nothing in %s", async (protocol, { expect }) => {
    const flags = `--rate ${runs({ usual: 50, nightly: 200 })}`;
    const { status, text, report, out } = await conclusive(
      protocol,
      runs({ usual: 10, nightly: 120 }),
      flags,
    );
    expect(status, text).toBe(0);
    expect(report.bounds.faults).toEqual(
      faultNames("cluster").slice(0, protocol === "raft" ? 9 : 7),
    );
    expect(report.finalReads.ok).toBeGreaterThanOrEqual(report.bounds.nodes.length);
    expect(readdirSync(out)).toContain("test.html");
    expect((await strategos(["linearize", out])).status).toBe(0);
    if (protocol !== "raft") return;
    expect(text).toContain(`strategos validate raft-open ${join(out, "traces")}`);
    const validated = await runNode([main, "validate", "raft-open", out]);
    expect(validated.status, validated.out + validated.err).toBe(0);
  });

  it.concurrent.for([
    ["membership", "n3.log", /"leader":\d/],
    ["transfer", "n0.log", /"leader":(\d)[^]*"leader":(?!\1)\d/],
  ] as const)("carries out the fault %s", async ([fault, log, change], { expect }) => {
    const { status, text, out } = await conclusive("raft", 3, `--nemesis ${fault} --rate 30`);
    expect(status, text).toBe(0);
    expect(readFileSync(join(out, "node-logs", log), "utf8")).toMatch(change);
  });

  it.concurrent("is vacuous if the protocol refuses a fault", async ({ expect }) => {
    const module = 'export { default } from "strategos/impl/multi-paxos";';
    const fixed = write(temporaryFolder(), "fixed.ts", module);
    const flags = `--nodes 2 --nemesis transfer --time-limit 3 --rate 30 ${PATIENT}`;
    const { status, text, report } = await chaos(fixed, flags);
    expect([status, report.verdict], text).toEqual([1, "vacuous"]);
    expect(text).toContain("No fault of the kind transfer was carried out");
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

describe("the traces of cluster --chaos", () => {
  it("show where a follower first acknowledges entries without a sync", async () => {
    const hasty = raftWith(`{
      const started = raft().start(boot);
      const take = started.core.take.bind(started.core);
      started.core.take = (input, now) => {
        const output = take(input, now);
        const isAppend = input.message?.kind === "append";
        return isAppend ? { ...output, records: [], later: output.records } : output;
      };
      return started;
    }`);
    const { out } = await chaos(hasty, `--nemesis pause --time-limit 1 --rate 30 ${PATIENT}`);
    const validated = await runNode([main, "validate", "raft-open", out, "--json"]);
    const { file, line, reasons } = (JSON.parse(validated.out) as ValidateReport).rejection!;
    const lines = readFileSync(file, "utf8").split("\n");
    const first = lines.findIndex((text) => /"later":.*"entries".*"appended"/.test(text)) + 1;
    expect([validated.status, line, reasons[0]!.rule]).toEqual([1, first, "server.Acknowledge"]);
  });
});

describe.concurrent("after the last restart, cluster --chaos", () => {
  const short = "--nodes 1 --nemesis pause --nemesis-interval 99 --time-limit 2 --rate 30";

  it("finds that everything is lost", async ({ expect }) => {
    const amnesiac = raftWith("raft().start({ ...boot, records: [] })");
    const { status, text } = await chaos(amnesiac, `${short} ${PATIENT}`);
    expect([status, text]).toEqual([1, expect.stringContaining("the history is not linearizable")]);
    expect(text).toMatch(/same faults:\s+npx strategos cluster \S+defect.ts --chaos 1 --nodes 1 /);
  });

  it("fails a node that exits by itself", async ({ expect }) => {
    const fragile = raftWith("(boot.incarnation > 1 ? process.exit(7) : raft().start(boot))");
    const { status, report } = await chaos(fragile, `${short} ${PATIENT}`);
    expect([status, report.problem?.node]).toEqual([2, "n0"]);
    expect(report.problem?.message).toContain("defect.ts:2 ended the process");
  });

  it("knows why a node failed that is killed before it has stopped", async ({ expect }) => {
    const take = `() => {
      queueMicrotask(() => process.kill(process.pid, "SIGKILL"));
      throw new Error("broken");
    }`;
    const broken = raftWith(`{
      const started = raft().start(boot);
      if (boot.incarnation > 1) started.core.take = ${take};
      return started;
    }`);
    const { status, report } = await chaos(broken, `${short} ${PATIENT}`);
    expect([status, report.problem?.message]).toEqual([2, expect.stringMatching(/KILL.*broken/)]);
  });

  it("fails a cluster that does not recover", async ({ expect }) => {
    const lonely = "{ ...boot, peers: [0, 1, 2], records: [] }";
    const stuck = raftWith(`raft().start(boot.incarnation > 1 ? ${lonely} : boot)`);
    const { status, text } = await chaos(stuck, `${short} --recovery 0`);
    expect([status, text]).toEqual([1, expect.stringContaining("got no response from n0")]);
    expect(text).toContain("the system violates availability");
  });
});

describe.each(SEEDED_DEFECTS)("the seeded defect of $name", (defect) => {
  // Real processes are not deterministic, so further seeds may follow the first minute.
  it.runIf(IS_NIGHTLY)("is found with the default faults", async () => {
    const copy = temporaryFolder();
    for (const part of ["checks", "impl", "models", "tools/scripts", "dist/pages", "package.json"])
      cpSync(join(root, part), join(copy, part), { recursive: true });
    symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
    const file = join(copy, "impl", defect.part);
    writeFileSync(file, mutate(readFileSync(file, "utf8"), defect));
    expect((await runNode([join(copy, "tools/scripts/bundle.mjs")])).status).toBe(0);
    const program = join(copy, "dist/checks/cli/main.js");
    const { report, text } = await chaos("raft", "--time-limit 50 --test-count 4", program);
    expect(report.history?.verdict === "no" || report.problem !== null, text).toBe(true);
  });
});
