/** The report of a run with marks: its timeline, its nodes side by side, and the counts of a pass. */
import { expect, it } from "vitest";
import { stripColours } from "../../checks/reports/render/terminal.ts";
import { assertHolds, consensus, simulate, world, type WorldReport } from "../../checks/sim.ts";
import { forgetful } from "../sim/consensus/forgetful.ts";
import { searchPrimary } from "../sim/consensus/primary.ts";
import { worldText, worldWords } from "./world-report-text.ts";

const ONE_RUN = { replay: "1" };

const textOf = (report: WorldReport): string => stripColours(worldText(report));

it("shows the fault, the two commands and the diverging logs in a failing test", async () => {
  const message = await assertHolds(forgetful, { properties: ["agreement"] }).catch(String);

  const text = stripColours(message!);
  expect(text).toMatch(/"agreement" in run \d+: n1 acknowledged c\d+ at\s+index/);
  expect(text).toMatch(/n1 commits c\d+ at index 1.*! n1 crashes.*\+ n1 restarts/s);
  expect(text).toMatch(/≠ index 1 +(c\d+) .* (?!\1,)c\d+, first at n1\n/);
  expect(text).toContain('violates "agreement"\n');
  expect(text.split("\n").length).toBeLessThan(45);
});

it("loses no mark of a long run, and shows the node that lags", async () => {
  const report = await searchPrimary(
    (node) => (node.id === "n3" ? { receive: () => {} } : {}),
    { settle: 30_000 },
    ONE_RUN,
  );

  const { steps, cluster } = report.counterexample!;
  const commits = steps.flatMap(({ marks = [] }) => marks).filter(({ kind }) => kind === "commit");
  expect(steps.some(({ skipped }) => skipped)).toBe(true);
  expect(commits).toHaveLength(cluster!.log.length);
  expect(worldWords(report)).toMatch(/\(last of \d+ commits\).* n1 → n3: .* index 1 c1 c1 - c1,/);
  expect(textOf(report).split("\n").length).toBeLessThan(40);
});

it("quotes a message that arrives twice", async () => {
  const replay = "v4; 1; datagram n1>n2 #1=duplicate 300";

  const report = await searchPrimary(undefined, {}, { replay });

  expect(worldWords(report)).toContain("the copy takes 300 ms: from n1, [");
});

it("shows a stale read, and not the history that encodes it", async () => {
  const report = await searchPrimary(() => ({ read: () => [] }));

  expect(report.counterexample!.conflict).toBeNull();
  expect(worldWords(report)).toMatch(
    /n1 reads an empty log.*a read that began later at n1 missed it/,
  );
});

it("shows the data on a socket that leads to an error, without the handshake", async () => {
  const subject = consensus({
    electionTimeout: 100,
    links: "tcp",
    start: async ({ id, host }) => {
      const { connect, createServer } = await host.import<typeof import("node:net")>("node:net");
      createServer((socket) => socket.resume().on("end", () => JSON.parse("hello"))).listen(7000);
      if (id === "n1") setTimeout(() => connect(7000, "n2").end("hello"), 10);
      return {};
    },
  });

  const words = worldWords(await simulate(subject, ONE_RUN));

  expect(words).toMatch(/> n1 → n2: \S*hello.* state up up up .* n2 throws SyntaxError/);
  expect(words.match(/→/g)).toHaveLength(2);
});

it("shows an election without logs, and names only the first node in a term", async () => {
  const subject = consensus({
    contract: "election",
    electionTimeout: 100,
    start: ({ id }) => {
      const status = { term: 0, isLeader: false };
      setTimeout(() => status.term++, 10);
      setTimeout(() => (status.isLeader = id !== "n2"), 20);
      return { status: () => status };
    },
  });

  const words = worldWords(await simulate(subject, ONE_RUN));

  expect(words).toMatch(/n1 enters term 1; n1 leads term 1 .* n3 leads term 1/);
  expect(words).toContain("n1 n2 n3 state leader not leader leader term 1 1 1 violates");
});

it("folds and counts the marks of any world", async () => {
  const shipping = (limit: number) =>
    world((w) => {
      let shipped = 0;
      w.host("a", async (host) => {
        while (shipped < 5) {
          await host.sleep(10);
          host.mark("shipment", `ships \u001B[2J${++shipped}`);
        }
      });
      w.always("few", () => shipped <= limit);
    });

  const passed = await simulate(shipping(5), ONE_RUN);
  const failed = await simulate(shipping(4), ONE_RUN);

  expect(passed.coverage.marks).toEqual([{ kind: "shipment", times: 5 }]);
  expect(worldWords(passed)).toContain("saw shipment 5 times");
  expect(worldWords(failed)).toMatch(/a ships \S+4 \(last of 4 shipments\).* shipped 5/);
  expect(worldText(failed)).not.toContain("\u001B[2J");
});

it("says what a pass of a consensus test saw, zeros included", async () => {
  const report = await searchPrimary();

  const crashes = report.coverage.faults.find(({ fault }) => fault === "crash")!.times;
  expect(report.coverage.consensus!.restarts).toBe(crashes);
  expect(worldWords(report)).toMatch(
    /saw \S+ elections, \S+ commits, \S+ restarts, 0 snapshots, \S+ reads/,
  );
  expect(worldWords(report)).not.toContain("w.sometimes");
});

it("shows the proposal and the acknowledgement of a lost command", async () => {
  const report = await searchPrimary((_, base) => ({
    propose: async (command) => command === "c2" || base.propose(command),
  }));

  expect(report.counterexample!.cluster!.missing).toEqual(["c2"]);
  expect(worldWords(report)).toMatch(/a client proposes c2.*acknowledges c2/);
});

it("shows the stale snapshot after which a node skips commands", async () => {
  const report = await searchPrimary((node) => {
    let count = 0;
    const receive = (_: string, log: string[]) => {
      while (count < log.length) node.apply(log[count++]);
      if (count > 1 && node.applied().length === count) node.restore(log.slice(0, 1));
    };
    return { receive };
  });

  expect(worldWords(report)).toMatch(
    /> (n\d) restores a snapshot at index 1, back from .*\1 has skipped to/,
  );
});
