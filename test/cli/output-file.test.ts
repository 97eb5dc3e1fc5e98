/** Tests `--output-file`: the report goes to a file, and progress lines to standard output. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { strategosHere as strategos, write } from "./strategos.ts";
import { folder, run, timeless, reportLines } from "./reporter-fixtures.ts";

describe("--output-file", () => {
  const fileOf = (name: string): string => readFileSync(join(folder, name), "utf8");

  it("receives a document, while lines still go to standard output", async () => {
    const flags = ["--verbose", "--format", "junit", "--output-file", "a/j.xml"];
    const { status, out } = await run("counter", ...flags);
    const lines = await reportLines("counter", "text");
    expect(status).toBe(1);
    expect(timeless(out).split("\n")).toEqual(
      lines.toSpliced(lines.indexOf(""), 0, "wrote a/j.xml"),
    );
    expect(timeless(fileOf("a/j.xml")).split("\n")).toEqual(await reportLines("counter", "junit"));
    expect(readdirSync(join(folder, "a"))).toEqual(["j.xml"]);
  });

  it.each([["text"], ["dot"], ["github"]])(
    "receives JSON while the reporter %s prints its lines",
    async (reporter) => {
      const file = `${reporter}.json`;
      const flags = ["--verbose", "--format", reporter, "--output-file", file];
      const { out } = await run("counter", ...flags);
      const lines = await reportLines("counter", reporter);
      expect(out).toContain(`\nwrote ${file}\n\nFAIL  counter: `);
      expect(
        timeless(out)
          .replace(/\n+wrote .*/, "")
          .split("\n"),
      ).toEqual(lines);
      expect(JSON.parse(fileOf(file)).results).toHaveLength(4);
    },
  );

  it.each([["--json"], ["--format=json"]])(
    "receives the same JSON that %s prints, with no other output",
    async (flag) => {
      const file = `beside${flag}.json`;
      const { status, out } = await run("counter", flag, "--output-file", file);
      expect([status, out]).toEqual([1, fileOf(file)]);
      expect(JSON.parse(out).results).toHaveLength(4);
      const merged = await strategos(["merge", file, flag, "--output-file", `merged-${file}`], {
        cwd: folder,
      });
      expect([merged.status, JSON.parse(merged.out)]).toEqual([1, JSON.parse(out)]);
    },
  );

  it("leaves no folder behind if there is nothing to write", async () => {
    const into = ["--output-file", "absent/deep/x.json"];
    expect(await run("nosuch", ...into)).toMatchObject({ status: 2, out: "" });
    write(folder, "odd.ts", "export default 1;");
    expect(await run("odd", ...into)).toMatchObject({ status: 2 });
    expect(existsSync(join(folder, "absent"))).toBe(false);
  });

  it("replaces a file only with --force", async () => {
    write(folder, "kept.json", "mine");
    const args = ["--output-file", "kept.json"];
    expect(await run("counter", ...args)).toEqual({
      status: 2,
      out: "",
      err: "strategos: --output-file: kept.json exists; --force replaces it\n",
    });
    expect(fileOf("kept.json")).toBe("mine\n");
    expect((await run("counter", ...args, "--force")).status).toBe(1);
    expect(JSON.parse(fileOf("kept.json")).results).toHaveLength(4);
  });

  it.each([
    [["--json", "--format", "dot"], "--json is --format json; drop it, or --format dot"],
    [
      ["--format", "html"],
      "--format: expected one of text, json, dot, github, junit, junit-strict, markdown",
    ],
    [["--output-file", ""], "--output-file: expected a file, actual nothing"],
    [["--output-file", "."], "--output-file: . exists, and is not a file"],
    [["--output-file", "king.ts/x"], "is a file, not a folder"],
    [["--force"], "--force needs --output-file with check --all or merge"],
    [["--update", "--format", "dot"], "--update needs the format text or json, not"],
  ])("is rejected if misused: %j", async (args, message) => {
    const { status, out, err } = await run("counter", ...args);
    expect({ status, out, lines: err.split("\n").length }).toEqual({
      status: 2,
      out: "",
      lines: 2,
    });
    expect(err).toContain(message);
  });

  it("needs --all, as a format for suites does", async () => {
    for (const option of [["--output-file", "x"], ["--format=dot"], ["--shard", "1/2"]]) {
      const { status, err } = await strategos(["check", "king.ts", ...option], { cwd: folder });
      expect([status, err]).toEqual([
        2,
        `strategos: ${option[0]!.replace("=", " ")} is for a check of all scenarios; add --all\n`,
      ]);
    }
  });
});
