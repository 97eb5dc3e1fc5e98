/** Tests the doctest runner that executes the documentation's pages. */
import { describe, expect, it } from "vitest";
import { executePage } from "./page.ts";
import { Project } from "./project.ts";

describe("command output on a page", () => {
  const project = new Project();
  const shown = (...lines: readonly string[]): string =>
    ["```console", "$ printf 'one\\ntwo\\nthree in 0.12 s\\n'", ...lines, "```", ""].join("\n");

  it.each([
    [shown("one", "two", "three in 4 s")],
    [shown("...", "two", "...")],
    [shown("one", "...", "three in 0.01 s (1,200 states/s)")],
    [shown("...")],
  ])("may omit lines and differ in timings: %j", async (page) => {
    expect(await executePage(page, project)).toBe(page);
  });

  it.each([
    [shown("one", "three in 0.12 s")],
    [shown("one", "two")],
    [shown("two", "...")],
    [shown("...", "one", "...", "one")],
    [shown("one", "two", "three in 0.12 s", "four")],
    [shown()],
  ])("must otherwise match the actual output: %j", async (page) => {
    expect(await executePage(page, project)).not.toBe(page);
  });

  it("reflects the file changes made earlier on the page", async () => {
    const block = (info: string, ...lines: readonly string[]): string =>
      ["```" + info, ...lines, "```", ""].join("\n");
    const page = [
      block("txt a.txt", "one", "two"),
      block("diff a.txt taken back", "-two", "+three", "+four"),
      block("console", "$ cat a.txt", "one", "three", "four", "$ false; echo $?", "1"),
      block("console", "$ cat a.txt", "one", "two"),
      block("diff a.txt", " one", "-two"),
      block("console", "$ cat a.txt", "one"),
      block("diff a.txt", "@@ where it begins @@", "-one", "+five", "+six", "@@", "-six"),
      block("console", "$ cat a.txt", "five"),
    ].join("");
    expect(await executePage(page, project)).toBe(page);
    await expect(executePage(block("diff a.txt", "@@", "-seven"), project)).rejects.toThrow(
      "expected once",
    );
  });
});
