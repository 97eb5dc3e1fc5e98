import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { locateRules } from "../../checks/base/host/locate.ts";
import { commandLine } from "../../checks/base/text.ts";
import { syntaxErrorPosition, lineOfValue } from "../../checks/io/files/json-positions.ts";
import { replayCommands } from "../../checks/reports/render/command-lines.ts";
import { secondsText } from "../../checks/reports/render/numbers.ts";
import { progressLine, progressText } from "../../checks/reports/render/progress.ts";
import { alignColumns, wrapText } from "../../checks/reports/render/terminal.ts";
import { sanitizeDeep } from "../../checks/reports/render/sanitize-report.ts";
import { jsonText } from "../../checks/reports/render/json-text.ts";
import commit from "../../models/commit/presumed-abort.ts";

describe("text for terminals", () => {
  it("escapes control characters in names", () => {
    const hostile = { "a\u001b[2J": ["\u202eb\n", "é ∀"] };
    expect(sanitizeDeep(hostile)).toEqual({ "a\\u{1b}[2J": ["\\u{202e}b\\u{a}", "é ∀"] });
  });

  it("escapes control characters in JSON so that it parses to the same strings", () => {
    const hostile = "\u001b\u009b31m\u202e";
    expect(jsonText(hostile)).toBe('"\\u001b\\u009b31m\\u202e"\n');
    expect(JSON.parse(jsonText(hostile))).toBe(hostile);
  });

  it("wraps at spaces, within 100 columns, and indents to the start of the text", () => {
    const lines = wrapText("  1  ", "word ".repeat(40).trim()).split("\n");
    expect(lines.map((line) => line.length <= 100)).toEqual([true, true, true]);
    expect(lines[1]).toMatch(/^ {5}word/);
  });

  it("aligns all cells of a row but the last", () => {
    expect(
      alignColumns([
        ["a", "b", "c"],
        ["long", "", "d"],
      ]),
    ).toEqual(["a     b  c", "long     d"]);
  });

  it("shows progress on terminals only, at most ten times a second", () => {
    const written: string[] = [];
    const stream = (isTTY: boolean) =>
      ({
        isTTY,
        columns: 60,
        write: (text: string) => written.push(text),
      }) as unknown as NodeJS.WriteStream;
    const progress = {
      states: 2_000,
      generated: 9,
      depth: 3,
      frontier: 10,
      memory: 2 ** 20,
      seconds: 0.5,
    };
    expect(progressLine("m", stream(false)).show).toBeUndefined();
    expect(progressText(progress)).toBe(
      "2,000 states, 4,000 states/s, depth 3, frontier 10, 1 MiB, 0.50 s",
    );
    expect(progressText({ ...progress, states: 0, phase: "sampling, run 7" })).toBe(
      "sampling, run 7, 1 MiB, 0.50 s",
    );
    expect(
      (["pinned", "about", "lower-bound"] as const).map(
        (precision) =>
          progressText({ ...progress, estimate: { states: 9_000, precision } }).split(", ")[0],
      ),
    ).toEqual([
      "2,000 of 9,000 states",
      "2,000 of about 9,000 states",
      "2,000 of probably over 9,000 states",
    ]);
    const line = progressLine("m", stream(true));
    for (const seconds of [0.05, 0.5, 0.55, 0.7]) line.show?.({ ...progress, seconds });
    line.clear();
    expect(written).toHaveLength(3);
    expect(Math.max(...written.map((text) => text.length))).toBeLessThan(60 + "\r\u001b[K".length);
  });

  it("quotes words that a shell would split or interpret", () => {
    expect(commandLine("check", "it's mine.ts", "--param=a=1")).toBe(
      "npx strategos check 'it'\\''s mine.ts' --param=a=1",
    );
  });

  it("gives a replay command for each trace that has a path", () => {
    const traces = [{ path: "0.3.1" }, { path: null }, { path: "0" }];
    expect(replayCommands("ring.ts", traces, ["--bug", "hasty"])).toEqual([
      "npx strategos replay ring.ts --path 0.3.1 --bug hasty",
      "npx strategos replay ring.ts --path 0 --bug hasty",
    ]);
  });

  it("gives long times in minutes", () => {
    expect([0.123, 45.6, 125].map(secondsText)).toEqual(["0.12 s", "46 s", "2 min 5 s"]);
    expect(secondsText(5e6)).toBe("1,389 h");
  });
});

describe("positions in JSON", () => {
  it("are found for the first syntax error", () => {
    expect(syntaxErrorPosition('{"a": [1, {}, [], "\\u00e9x", -1.5e3, null]}')).toBeNull();
    expect(syntaxErrorPosition('{"a":\n [1,]}')).toBe("2:5");
    expect(syntaxErrorPosition("")).toBe("1:1");
  });

  it("are found by path, or by the longest part of it that exists", () => {
    const text = '{"z": {"b": 0},\n"a": [1,\n{"b":\n3}]}';
    expect(lineOfValue(text, ["a", 1, "b"])).toBe(4);
    expect(lineOfValue(text, ["a", 1, "missing"])).toBe(3);
    expect(lineOfValue(text, [])).toBe(1);
  });
});

describe("the source locations of rules", () => {
  it("are relative to the current folder", () => {
    const rule = (): null => null;
    const line = new Error("here").stack?.match(/text\.test\.ts:(\d+)/)?.[1];
    expect(locateRules([rule, {}])).toEqual([
      `test/reports/text.test.ts:${Number(line) - 1}`,
      null,
    ]);
    expect(locateRules([])).toEqual([]);
  });

  it("fall back to the first parameter if the source map has no earlier mapping", () => {
    const rule: { readonly holds: (...seen: never[]) => boolean } =
      commit.properties["validity-commit"]!;
    const source = readFileSync("models/commit/presumed-abort.ts", "utf8").split("\n");
    const line = source.indexOf("      ({ coordinator, participant, history }) =>") + 1;
    expect(locateRules([rule.holds])).toEqual([`models/commit/presumed-abort.ts:${line}`]);
  });
});
