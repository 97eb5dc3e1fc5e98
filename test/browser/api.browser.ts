/**
 * Tests the API reference, and the doc comments from which it is generated. It opens no browser, but
 * runs with the site's tests, since it needs the site's packages.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { compileExamples, examplesIn, findGaps } from "../../tools/site/api/check.ts";
import { ENTRY_POINTS } from "../../tools/site/api/entry-points.ts";
import { renderPages } from "../../tools/site/api/pages.ts";
import { readModules, type Item } from "../../tools/site/api/read.ts";
import { root } from "../cli/strategos.ts";
import { pageAt } from "../docs/page.ts";

const modules = await readModules(ENTRY_POINTS);
const pages = await renderPages(modules);

describe("the API reference", () => {
  it("matches the declarations", () => {
    expect(readdirSync(join(root, "docs/api")).toSorted()).toEqual([...pages.keys()].toSorted());
    for (const [name, text] of pages)
      expect(pageAt(`docs/api/${name}`), `${name} is out of date: run \`npm run docs:api\``).toBe(
        text,
      );
  });

  it("has a page for every entry point of the package", () => {
    const paths = Object.keys(JSON.parse(pageAt("package.json")).exports);
    const names = paths
      .filter((path) => !/\*|json$/.test(path))
      .map((path) => path.replace(".", "strategos"));
    expect(modules.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
  });

  it("has a heading for every value of the language", async () => {
    const names = Object.keys(await import("../../models/language/protocol.ts"));
    expect(names.filter((name) => !pages.get("model.md")!.includes(`\n### \`${name}\`\n`))).toEqual(
      [],
    );
  });

  it("shows the parameters of a function that is declared by an alias, and cuts inferred types", () => {
    expect(pages.get("model.md")).toMatch(/^always<O>\(\s*of: O,\s*holds: /m);
    expect(pages.get("model.md")).toContain("call: S.Union<readonly […, …, …]>");
  });

  it("shows the fields of a report by their values' types, not by their schemas", () => {
    expect(pages.get("strategos.md")).toContain("- `states: number`");
    expect(pages.get("strategos.md")).toMatch(/^type Verdict =[^;]*"vacuous"/m);
    expect(pages.get("strategos.md")!.match(/^- `\w+\??: (?:typeof )?S\..*/gm)).toBeNull();
  });

  it("links a name that two modules use to the type that is meant", () => {
    expect(pages.get("impl-runtime.md")).toContain("[`Disk`](#disk)");
    expect(pages.get("impl-runtime.md")).not.toContain("sim.md");
  });
});

describe("the doc comments", () => {
  it("have a summary for every export, and an example for the language and the simulator", () => {
    expect(modules.flatMap(findGaps)).toEqual([]);
  });

  it("are reported if they are missing", () => {
    const strip = (item: Item): Item => ({
      ...item,
      summary: "",
      tags: [],
      members: item.members.map(strip),
    });
    const gaps = modules.flatMap((module) =>
      findGaps({ ...module, items: module.items.map(strip) }),
    );
    expect(gaps).toEqual(
      expect.arrayContaining([
        "strategos: CheckOptions has no summary",
        "strategos/model: always has no @example",
        "strategos/model: Language.observe has no @example",
        "strategos/sim: WorldBuilder.host has no @example",
      ]),
    );
  });

  it("have examples that compile, while planted mistakes do not", async () => {
    const examples = new Map([
      ...examplesIn(modules),
      ["unfenced.ts", "int(0, 3)"],
      ["wrong.ts", '```ts\nimport { int } from "strategos/model";\nint(0);\n```'],
    ]);
    expect(examples.size).toBeGreaterThan(80);
    expect(await compileExamples(examples)).toEqual([
      "unfenced.ts: an @example must be one fenced ts block",
      "wrong.ts(2,1): error TS2554: Expected 2 arguments, but got 1.",
    ]);
  });
});
