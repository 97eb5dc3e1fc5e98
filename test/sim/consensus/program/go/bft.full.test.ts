import { describe, expect, it } from "vitest";
import { GoProject } from "./project.ts";

const PASS = { problem: null, reason: null, verdict: "nothing-found" };

/** The starter, with a statement that runs for each decoded message `m`. */
const starterWith = async (statement = ""): Promise<GoProject> => {
  const project = await GoProject.init({ flags: ["--bft", "raft"] });
  project.edit(
    "sim/raft.world.js",
    "liars: 1,",
    '$& duration: 800, links: "reliable", faults: { pause: 0 },',
  );
  project.edit("sim/main.go", "	// A node that changes rounds", `${statement}\n$&`);
  project.edit("sim/main.go", '"regexp"', '"os"\n$&');
  project.edit("sim/main.go", "func main", "var _ = os.Exit\n$&");
  return project;
};

describe("the starter for BFT", { timeout: 600_000 }, () => {
  it("passes, although some lies do not fit its types", async () => {
    const project = await starterWith();
    expect(await project.run("go vet -trimpath ./...")).toEqual({ text: "", status: 0 });
    const report = await project.simulate("--runs 20");
    expect(report).toMatchObject(PASS);
    expect(report.assumptions.join()).not.toContain("ideal signatures");
  });

  it("applies any block with the bug that its comment suggests", async () => {
    const project = await starterWith();
    project.edit("sim/main.go", "vote.Block != m.Block", "vote.Block != m.Block && false");
    const faults = "aim n3 #30=partition 600 n1+n3; lie n1-twin>n3 #22=round next; aim n2 #50=heal";
    const token = `v5; 333045; ${faults}; lie n1-twin>n3 #44=block missing`;
    const { reason } = await project.simulate(`--replay '${token}'`);
    expect(reason).toBe('n3 applied "" at index 4, which no client proposed');
  });

  it("shows the stack of a panic that a lie causes", async () => {
    const project = await starterWith("_ = m.From[0]");
    const { reason, output, schedule } = await project.violation();
    expect(reason).toMatch(/^n[234] throws panic: .*index out of range.*\(main.go:\d+\)$/);
    expect(output!.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^ {2}main.\(\*bft\).Receive \(.*sim\/main.go:\d+\)$/),
    );
    expect(schedule!.deviations).toEqual([expect.stringMatching(/from is .* instead of 'n1'/)]);
  });

  it("goes on if the liar ends the process", async () => {
    const project = await starterWith('if b.node.ID == "n1" && m.Height == 5 { os.Exit(3) }');
    const report = await project.simulate("--runs 6");
    expect(report).toMatchObject(PASS);
    expect(report.assumptions.join()).toContain("a liar may stop");
  });

  it("has a counterexample if a lie hangs a correct node", async () => {
    const project = await starterWith('for m.Type == "" {}');
    const { reason, output } = await project.simulate(
      "--step-timeout 5 --replay 'v5; 1; lie n1>n2 #1=type missing'",
    );
    expect(reason).toMatch(/^n2 is in an endless loop/);
    expect(JSON.stringify(output)).toMatch(/a goroutine was busy in.*Receive \(.*main.go:\d+\)/);
  });
});
