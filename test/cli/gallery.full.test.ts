/** Tests that the checker reproduces each famous bug of the gallery in its model. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { changesOf } from "../../checks/reports/gallery/changes.ts";
import { fixedModelOf } from "../../checks/reports/gallery/found-bug.ts";
import { gallery } from "../../models/gallery.ts";
import { catalogue } from "../../models/index.ts";
import { cachedCheck } from "../support/cached-check.ts";
import { root, strategosHere as strategos } from "./strategos.ts";

const modelOf = (name: string) => catalogue.find((model) => model.name === name)!;

/** Normalises source code for comparison: collapses whitespace and strips `cite` wrappers. */
const bare = (text: string): string =>
  text
    .replaceAll(/\s+/g, " ")
    .replaceAll(/\bcite\( ?"[^"]*", /g, "")
    .trim();

describe("the gallery", () => {
  it("has unique kebab-case names, sorted by year", () => {
    const names = gallery.map(({ name }) => name);
    expect(names.filter((name) => !/^[a-z0-9]+(-[a-z0-9]+)*$/.test(name))).toEqual([]);
    expect(new Set(names).size).toBe(names.length);
    const years = gallery.map(({ year }) => year);
    expect(years).toEqual(years.toSorted((one, other) => one - other));
  });

  it.for(gallery)("has a model that reproduces the bug: $name", async ({ model: name, shown }) => {
    const model = modelOf(name);
    if ("bug" in shown) {
      const { breaks, length } = model.bugs[shown.bug]!;
      const report = await cachedCheck(model, { bug: shown.bug });
      expect(report).toMatchObject({ property: breaks, counterexample: { length } });
    } else {
      const { counterexample, property } = await cachedCheck(model, { scenario: shown.fails });
      const length = counterexample?.length;
      expect(model.scenarios[shown.fails]!.expect).toMatchObject({ property, length });
      const { verdict } = await cachedCheck(modelOf(shown.of ?? name), { scenario: shown.holds });
      expect(verdict).toBe("holds-within-bounds");
    }
  });

  it.for(gallery)("shows the faulty and the fixed source: $name", (famous) => {
    const { model: name, shown } = famous;
    const changes = changesOf(modelOf(name), shown, modelOf(fixedModelOf(famous)));
    expect(changes.length).toBeGreaterThan(0);
    for (const { faulty, mended } of changes) {
      expect(faulty.text).not.toBe(mended.text);
      for (const { source, text } of [faulty, mended]) {
        expect(text).not.toBe("");
        const [file = ""] = source?.split(":") ?? [];
        if (source !== null)
          expect(bare(readFileSync(join(root, file), "utf8"))).toContain(bare(text).slice(0, -1));
      }
    }
  });
});

describe("strategos gallery", () => {
  it("lists the bugs, each with its year and where it was found", async () => {
    const { status, out } = await strategos(["gallery"]);
    expect(status).toBe(0);
    expect(out.split("\n\nDONE")[0]!.split("\n")).toHaveLength(gallery.length);
    expect(out).toMatch(/^figure-8 +2013 +LogCabin/m);
  });

  it("shows one bug: its report, its counterexample, and the faulty and fixed rule", async () => {
    const { status, out } = await strategos(["gallery", "figure-8"]);
    expect(status).toBe(0);
    expect(out).toContain("https://github.com/logcabin/logcabin/issues/44");
    expect(out).toMatch(
      /^property  keeps-what-is-committed: Leader Completeness: a leader has every entry/m,
    );
    expect(out).toContain("counterexample: 7 steps\n");
    expect(out).toMatch(/^Copy with the bug +│ Copy without it$/m);
    expect(out).toMatch(/^models\S+:\d+ +│ models\S+:\d+$/m);
    expect(out).toContain("npx strategos check figure-8 --bug commits-old-entries\n");
  });

  it("contrasts a flaw in a protocol's design with a protocol that avoids it", async () => {
    const { out } = await strategos(["gallery", "two-phase-blocking"]);
    expect(out).toMatch(/Three-phase commit does not block on a crashed coordinator/);
    expect(out).toMatch(
      /^two-phase-commit fails in this scenario +│ three-phase-commit holds in this one$/m,
    );
  });

  it("rejects an unknown name, and suggests the nearest", async () => {
    const { status, err } = await strategos(["gallery", "figure8"]);
    expect(status).toBe(2);
    expect(err).toContain('unknown bug "figure8" of the gallery; did you mean "figure-8"?');
  });
});

describe("check points to the gallery", () => {
  it("if a model holds because its famous bug is not enabled", async () => {
    const hint = "is not enabled; try: npx strategos check figure-8 --bug commits-old-entries\n";
    expect((await strategos(["check", "figure-8"])).out).toContain(hint);
    const found = await strategos(["check", "figure-8", "--bug", "commits-old-entries"]);
    expect(found.out).not.toContain("famous bug");
  });

  it.each([[["check", "etcd-stale-read"]], [["etcd-stale-read"]]])(
    "if a famous bug's name is given as a model: %j",
    async (args) => {
      const { status, err } = await strategos(args);
      expect(status).toBe(2);
      expect(err).toContain(
        "npx strategos gallery etcd-stale-read shows it, and npx strategos check",
      );
    },
  );
});
