// These tests use Debian's packages of etcd 3.4 and of hashicorp/raft, which have known bugs.
import { describe, expect, it } from "vitest";
import { GoProject } from "./project.ts";

const PASS = { problem: null, reason: null, verdict: "nothing-found" };
const RUNS = "--runs 60";
const CLEAN = { text: "", status: 0 };

describe.runIf(process.platform === "linux")("etcd's Raft", { timeout: 600_000 }, () => {
  const init = async () => {
    const project = await GoProject.init({ library: "go.etcd.io/etcd v3.4.23" });
    project.edit("sim/raft.world.js", 'clients: "any"', 'clients: "leader"');
    return project;
  };

  it("passes, and names what the glue and the starter avoid", async () => {
    const project = await init();
    expect(await project.run("go vet -trimpath ./...")).toEqual(CLEAN);
    const report = await project.simulate(RUNS);
    expect(report).toMatchObject(PASS);
    expect(report.assumptions.filter((text) => text.startsWith("no violation involves"))).toEqual([
      "no violation involves joint changes, which no run has reported",
    ]);
    expect(report.assumptions).toContain(
      "no client requests remove_member, which the program disables",
    );
    expect(report.assumptions.join()).not.toContain("no run has sent one");
  });

  it("shows the bug of version 3.4 in joint changes", async () => {
    const project = await init();
    project.edit("sim/main.go", /node.Disable.*/, "");
    const { failures } = await project.simulate("--runs 100 --failures 2");
    expect(failures!.map(({ reason }) => reason)).toContainEqual(
      expect.stringMatching(/panic: can't leave a non-joint config \(raft.go:\d+\)/),
    );
  });

  it("shows a removed leader that drops all proposals, and each node's voters", async () => {
    const project = await init();
    project.edit("sim/main.go", "stepped.RemoveMember, ", "");
    const { reason, counterexample } = await project.violation();
    expect(reason).toMatch(/raft proposal dropped/);
    const leader = counterexample!.cluster!.nodes.find(({ isLeader }) => isLeader)!;
    expect(leader.voters).not.toContain(leader.name);
  });

  it("shows the state machine's bug that the starter suggests", async () => {
    const project = await init();
    project.edit("sim/main.go", /stepped.Message\(snapshot\).*/, "");
    expect((await project.violation()).reason).toMatch(/the state machines diverge/);
  });
});

describe.runIf(process.platform === "linux")("HashiCorp's Raft", { timeout: 600_000 }, () => {
  const unchanged = () => GoProject.init({ library: "github.com/hashicorp/raft v1.1.2" });
  const init = async () => {
    const project = await unchanged();
    project.edit("sim/main.go", "QueuedHeartbeats: false", "QueuedHeartbeats: true");
    return project;
  };

  it("shows that a heartbeat's fast path races with the main loop", async () => {
    const { schedule, reason } = await (await unchanged()).violation();
    expect(reason).toMatch(/at index|both elected|machines diverge/);
    expect(schedule!.token).toContain("; stall ");
  });

  it("passes, with reads, snapshots, transfers and membership changes", async () => {
    const project = await init();
    project.edit("sim/main.go", "node.Disable(stepped.TransferLeadership)", "");
    expect(await project.run("go vet -trimpath ./...")).toEqual(CLEAN);
    const report = await project.simulate(RUNS);
    expect(report).toMatchObject(PASS);
    expect(report.assumptions.filter((text) => text.startsWith("no violation involves"))).toEqual([
      "no violation involves joint changes, which no run has reported",
    ]);
    expect(report.assumptions.join()).toMatch(
      /no heartbeat takes the fast path[^]*no run has sent one/,
    );
  });

  it("shows a follower that installs the same snapshot for ever", async () => {
    const project = await init();
    project.edit("sim/main.go", "config.CommitTimeout =", "config.TrailingLogs = 1; $&");
    project.edit("sim/raft.world.js", /spares: \d+/, "spares: 0");
    expect((await project.violation()).reason).toMatch(/keep answering each other/);
  });

  it.for<[string, string, string, RegExp]>([
    ["shares its snapshot", "maps.Clone(s.values)", "s.values", /machines diverge/],
    ["keeps its state in Restore", "clear(s.values)", "", /machines diverge/],
    ["fails in Persist", "return sink.Close()", "return io.ErrNoProgress", /multiple Read calls/],
    ["hangs in Persist", "return sink.Close()", "select {}", /Persist does not return/],
    [
      "has a wrong ApplyBatch",
      "type snapshot map",
      'func (s *store) ApplyBatch([]*raft.Log) []any { panic("no batches") }\n$&',
      /no batches/,
    ],
  ])("shows an FSM that %s", async ([, from, to, reason]) => {
    const project = await init();
    project.edit("sim/main.go", from, to);
    project.edit("sim/main.go", "func main", "var _ = maps.Clone[snapshot]\n$&");
    expect((await project.simulate("--runs 300")).reason).toMatch(reason);
  });
});
