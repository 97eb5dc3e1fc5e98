import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { unwrapped } from "../support/unwrapped.ts";
import { document, strategosHere as strategos, temporaryFolder } from "./strategos.ts";

describe("replay --path", () => {
  const generals = ["replay", "oral-messages", "--path"];

  it("shows the path and its outcome", async () => {
    const { status, out } = await strategos([...generals, "4.0.0.0.0.0.0.0.1"]);
    expect(status).toBe(0);
    expect(out).toContain("counterexample: 1 lie, 2 messages read; traitor: lieutenant2\n");
    expect(out).toContain("violates ic2 (models/traitors/oral-messages.ts:");
  });

  it("checks the same properties as the run that printed the path", async () => {
    const properties = ["--property", "validity-commit", "--property", "atomicity"];
    const choice = ["--bug", "decides-on-first-vote", ...properties];
    const { out } = await strategos(["check", "two-phase-commit", ...choice, "--verbose"]);
    const [, line = ""] = /^ {2}npx strategos (replay .*)$/m.exec(out)!;
    expect(line.endsWith(` ${choice.join(" ")}`)).toBe(true);
    const again = await strategos(line.split(" "));
    expect(again.status).toBe(0);
    expect(again.out).toContain("violates validity-commit (");
  });

  it("writes the files of a violation, which replay can read", async () => {
    const out = join(temporaryFolder(), "way");
    const result = await strategos([...generals, "4.0.0.0.0.0.0.0.1", "--out", out]);
    expect(result).toMatchObject({ status: 0, err: "" });
    expect(readdirSync(out)).toHaveLength(6);
    expect(await document(["replay", join(out, "trace.json")])).toMatchObject({
      outcome: "violates",
      property: "ic2",
      length: 2,
    });
  });

  it("writes no test if nothing is violated, and replay rejects that file", async () => {
    const out = join(temporaryFolder(), "way");
    await strategos(["replay", "two-phase-commit", "--path", "0.0", "--out", out]);
    const names = ["html", "itf.json", "json", "mmd", "shiviz.log"];
    expect(readdirSync(out).toSorted()).toEqual(names.map((name) => `trace.${name}`));
    expect(/"status":"(.*?)"/.exec(readFileSync(join(out, "trace.html"), "utf8"))?.[1]).toBe("");
    const { status, err } = await strategos(["replay", join(out, "trace.json")]);
    expect(status).toBe(2);
    expect(err).toMatch(/trace\.json: contains no counterexample \(its outcome is holds\)\n$/);
  });

  it("exits with 0 if the path meets a witness, and with 1 for an ordinary path", async () => {
    const witness = await strategos(["witness", "two-phase-commit", "aborts", "--json"]);
    const { path } = JSON.parse(witness.out).witness;
    const met = await strategos(["replay", "two-phase-commit", "--path", path]);
    expect(met.status).toBe(0);
    expect(met.out).toMatch(/^meets aborts \(/m);
    const { status, out } = await strategos(["replay", "two-phase-commit", "--path", "0"]);
    expect(status).toBe(1);
    expect(out).toContain("trace: 0 steps\n");
    expect(unwrapped(out)).toContain("with the nodes in these states: ");
    expect(await document(["replay", "two-phase-commit", "--path", "0"])).toMatchObject({
      outcome: "holds",
      property: null,
    });
  });

  it.each([
    [[...generals, "x"], '--path: expected numbers separated by dots, as in 0.2.1, actual "x"'],
    [
      [...generals, "6"],
      "--path: it begins in initial state 6, but there are only 6, numbered from 0",
    ],
    [[...generals, "4.0.2"], "--path: step 2 is action 2, but there is only 1, numbered from 0"],
    [
      [...generals, "0", "--model", "x"],
      "--model is for trace files; with --path, pass the model as argument",
    ],
    [
      ["replay", "trace.json", "--bug", "x"],
      "--bug is for --path only: a trace file already specifies it",
    ],
  ])("exits with 2 and a one-line error: %j", async (args, line) => {
    const { status, out, err } = await strategos(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(line);
    expect(err.trimEnd().split("\n")).toHaveLength(1);
  });
});
