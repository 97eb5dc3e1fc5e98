/** Tests the JUnit reporter, by parsing its XML. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { describe, expect, it } from "vitest";
import { counter } from "./counter.ts";
import { change, fileOf, merge, saved } from "./merge-fixtures.ts";
import { strategosHere as strategos, temporaryFolder, write } from "./strategos.ts";
import { many, picture, run, SHOWN, three, timeless, reportLines } from "./reporter-fixtures.ts";

interface Case {
  readonly "@name": string;
  readonly "@classname": string;
  readonly failure?: { readonly "@message": string; readonly "#text": string };
}
interface Junit {
  readonly testsuites: Readonly<Record<string, string>> & {
    readonly testsuite: readonly {
      readonly "@name": string;
      readonly testcase: readonly Case[];
    }[];
  };
}

const parsedJunit = (text: string): Junit => {
  expect(XMLValidator.validate(text)).toBe(true);
  // Reject characters that XML 1.0 forbids, since not every validator does.
  expect(text).not.toMatch(/[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/u);
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: "@",
    parseAttributeValue: false,
    trimValues: false,
    isArray: (name) => name === "testsuite" || name === "testcase",
  });
  return parser.parse(text);
};

/** The attributes that we write, all allowed by `junit-10.xsd` of Jenkins' xUnit plugin. */
const KNOWN_TO_XUNIT = [
  ...["name", "tests", "failures", "errors", "time"].map((name) => `testsuites ${name}`),
  ...["name", "tests", "failures", "errors", "time", "skipped"].map((name) => `testsuite ${name}`),
  ...["classname", "name", "time"].map((name) => `testcase ${name}`),
  ...["message", "type"].map((name) => `failure ${name}`),
];

describe("the reporter junit", () => {
  it("prints a suite for the model, with failures, their source lines and diagrams", async () => {
    const text = (await reportLines("counter", "junit")).join("\n");
    expect(text).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="strategos check" tests="4" failures="2" errors="0" time="0.000">
  <testsuite name="counter" tests="4" failures="2" errors="0" time="0.000" skipped="0">
    <testcase classname="counter" name="few" time="0.000"/>
    <testcase classname="counter" name="three" time="0.000">
      <failure message="${three[0]}" type="holds-within-bounds">${three.join("\n")}</failure>
    </testcase>
    <testcase classname="counter" name="many" time="0.000" file="counter.ts" line="8">
      <failure message="${many[0]}; ${many[1]}" type="violated">${[
        ...many.slice(0, 2),
        "",
        ...picture,
        "",
        many[2],
      ]
        .join("\n")
        .replaceAll("->", "-&gt;")}</failure>
    </testcase>
    <testcase classname="counter" name="--bug leaps" time="0.000"/>
  </testsuite>
</testsuites>
`);
    const { testsuites } = parsedJunit(text);
    expect(testsuites).toMatchObject({ "@tests": "4", "@failures": "2", "@errors": "0" });
  });

  it("names files relative to the root of the repository", async () => {
    const repository = temporaryFolder();
    const inside = join(repository, "packages/one");
    mkdirSync(inside, { recursive: true });
    // `.git` is a file here, as in a Git submodule.
    write(repository, ".git", "gitdir: elsewhere");
    write(inside, "counter.ts", ...counter());
    const args = ["check", "--all", "counter.ts", "--format", "junit"];
    const { out } = await strategos(args, { cwd: inside });
    expect(out).toContain(' file="packages/one/counter.ts" line="8">');
  });

  it("writes only attributes that Jenkins' xUnit plugin allows, as junit-strict", async () => {
    const strict = await reportLines("counter", "junit-strict");
    const lines = await reportLines("counter", "junit");
    expect(strict).toEqual(lines.map((line) => line.replace(/ file="[^"]*" line="\d+"/, "")));
    expect(strict).not.toEqual(lines);
    const attributes = strict.flatMap((line) => {
      const [, element = "", rest = ""] = /^ *<(test\w+|failure|error)(.*?)\/?>/.exec(line) ?? [];
      return [...rest.matchAll(/ (\w+)="[^"]*"/g)].map(([, name]) => `${element} ${name}`);
    });
    expect(new Set(attributes)).toEqual(new Set(KNOWN_TO_XUNIT));
  });

  it("reports checks of an invalid model as errors, not failures", async () => {
    const { out } = await run("stray", "--format", "junit");
    expect(parsedJunit(out).testsuites).toMatchObject({ "@failures": "0", "@errors": "4" });
    expect(out.match(/<error message="verdict: [^"]*" type="invalid-model">/g)).toHaveLength(4);
    expect(out).toMatch(/stray\.\w+:\d+: one\.Add: /);
  });

  it("adds a failing case if the run was interrupted", async () => {
    const results = fileOf(await saved("counter", "few.json", "--shard", "1/4")).results;
    change("cut.json", { version: 1, results, interrupted: true });
    const { out } = await merge("cut.json", "--format", "junit");
    expect(timeless(out)).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="strategos check" tests="2" failures="0" errors="1" time="0.000">
  <testsuite name="counter" tests="1" failures="0" errors="0" time="0.000" skipped="0">
    <testcase classname="counter" name="few" time="0.000"/>
  </testsuite>
  <testsuite name="strategos check" tests="1" failures="0" errors="1" time="0.000" skipped="0">
    <testcase classname="strategos check" name="all checks" time="0.000">
      <error message="interrupted before the end" type="interrupted">checks may be missing</error>
    </testcase>
  </testsuite>
</testsuites>
`);
    expect(parsedJunit(out).testsuites).toMatchObject({ "@tests": "2", "@errors": "1" });
  });

  it("escapes any name in XML", async () => {
    const { testsuites } = parsedJunit((await reportLines("hostile", "junit")).join("\n"));
    const [suite] = testsuites.testsuite;
    const name = SHOWN.replace("\ufffe", "\\u{fffe}");
    expect(suite?.["@name"]).toBe(name);
    expect(suite?.testcase.map((testcase) => [testcase["@classname"], testcase["@name"]])).toEqual([
      [name, ":: ::warning::x|`"],
      [name, "three"],
      [name, "<!--]]>"],
    ]);
    expect(suite?.testcase[2]?.failure?.["#text"]).toContain("\nviolates low (hostile.ts:16)");
  });
});
