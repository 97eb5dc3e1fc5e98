/**
 * `stored/COMMIT` is a user's project with the files that a release wrote for it. Never write them
 * again. Its modules end in `.txt`, so that this repository's tools leave them alone. The checkpoints
 * of formats 1 to 3 are in `test/jobs/checkpoint/derived`.
 */
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { filesBelow } from "../../checks/base/host/paths.ts";
import { root, strategos } from "../cli/strategos.ts";
import { Project } from "../docs/project.ts";

describe("the files of commit 1d6136cc", () => {
  const project = new Project();
  const run = (command: string) => strategos(command.split(" "), { cwd: project.folder });
  /** Reads a document without the fields that depend on the machine or on a model's source text. */
  const read = (file: string): object =>
    JSON.parse(project.read(file), (key, value) =>
      ["$schema", "seconds", "digest", "source"].includes(key) ? undefined : value,
    );

  beforeAll(() => {
    const stored = join(root, "test/released/stored/1d6136cc");
    for (const file of filesBelow(stored))
      project.write(file.replace(/\.txt$/, ""), readFileSync(join(stored, file), "utf8"));
    symlinkSync(join(root, "node_modules/pg"), join(project.folder, "node_modules/pg"));
  });

  it.for([
    ["a model's trace", "trace/trace.json", "violates refunded"],
    ["a trace of Oral Messages", "catalogue/oral-messages.json", "violates ic1"],
    ["a trace of Paxos", "catalogue/paxos.json", "violates agreement"],
    ["a trace of Raft", "catalogue/raft.json", "violates election-safety"],
    ["a trace of PBFT", "catalogue/pbft.json", "violates window"],
    ["a token of version 3", "world/trace.json", 'still violates "early"'],
  ])("%s replays", async ([, file, text]) => {
    expect(await run(`replay ${file}`)).toMatchObject({
      status: 0,
      out: expect.stringContaining(text!),
    });
  });

  it("scripted and exported tests keep their results", async () => {
    const [scripted, exported] = await project.run([
      "npx vitest run saga.test",
      "npx vitest run trace.test",
    ]);
    expect(scripted?.text).toMatch(/saga.GiveUp declines it[^]*Tests +1 failed \| 1 passed/);
    expect(exported?.text).toMatch(/Tests +2 failed/);
    expect(exported?.text).toMatch(/violates refunded/);
    expect(exported?.text).toMatch(/violates "?early/);
  });

  it("cover's runs keep every field", async () => {
    expect((await run("cover saga.ts --property cancels --out new-runs")).status).toBe(0);
    for (const file of ["cover.json", "cover.001.itf.json", "cover.002.itf.json"])
      expect(read(`new-runs/${file}`)).toMatchObject(read(`runs/${file}`));
  });

  it("a proof and its flow automaton keep every field", async () => {
    const command = "prove paxos --scenario three-ballots --param ballots=2 --bounded";
    expect((await run(`${command} --out new-proof`)).status).toBe(0);
    // The model has gained two properties, which its proof leaves out too.
    const leftOut = [
      "learns-what-is-chosen",
      "promises-last",
      "accepting-promises",
      "ballots-differ",
    ];
    expect(read("new-proof/proof.json")).toMatchObject({ ...read("proof/proof.json"), leftOut });
    expect(read("new-proof/proof.automaton.json")).toMatchObject(
      read("proof/proof.automaton.json"),
    );
  });
});
