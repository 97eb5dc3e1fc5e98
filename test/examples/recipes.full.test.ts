/** The default search finds the race of each wrong recipe, and nothing in the fixed ones. */
import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate, type World } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import { runs } from "../support/tiers.ts";
import { tableIn } from "./readme-table.ts";

const FOLDER = "examples/recipes";

/** What tells each bug from others, in the steps of its trace. */
const SHOWS: Readonly<Record<string, RegExp>> = {
  "balance.ts default": /(?:balance=100[^]*){2}(?:UPDATE accounts .*\[40\][^]*){2}/,
  "coupon.ts default": /(?:0 rows[^]*){2}(?:INSERT INTO redemptions[^]*){2}/,
  "coupon.ts withLock": /COMMIT[^]*gets its lock[^]*0 rows[^]*INSERT INTO redemptions/,
  "sign-up.ts default": /(?:0 rows[^]*){2}(?:INSERT INTO users[^]*){2}/,
  "sign-up.ts inOneStatement": /(?:NOT EXISTS[^]*){2}(?:commits[^]*){2}/,
  "job-queue.ts default": /gets its lock[^]*(?:id=1[^]*){2}/,
  "idempotency-key.ts default": /^app → .*COMMIT[^]*ECONNRESET[^]*^app → .*COMMIT/m,
  "idempotency-key.ts withSeparateKey": /INSERT INTO requests[^]*ECONNRESET[^]*INSERT 0/,
  "outbox.ts default": /^(?![^]*warehouse\.ship)[^]*shop crashes/,
  "outbox.ts withoutDeduplication": /shop crashes[^]*id=1[^]*warehouse\.ship\(1\)/,
  "try-confirm-cancel.ts default": /timer of 500 ms[^]*POST \S+cancel[^]*free = free \+/,
  // The cancel finds no row, since the try has not committed. The same database then freezes funds.
  "try-confirm-cancel.ts withoutFence":
    /timer of 500 ms[^]*^(\w+-db) → .* UPDATE 0$[^]*^\1 → .* UPDATE 1$/m,
};

const ROWS = tableIn(`${FOLDER}/README.md`).map((row, at, rows) => {
  const link = rows.slice(0, at + 1).findLast(({ file }) => file !== "")!["file"]!;
  const [, file = ""] = /\((.*)\)/.exec(link)!;
  const [, result, property = ""] = /^(violates|meets) "(.*)"$/.exec(row["the default search"]!)!;
  const name = row["world"]!.replaceAll("`", "");
  const faults = row["faults"]!.split(", ").filter(Boolean);
  return { title: `${file} ${name}`, file, name, faults, result, property };
});

const worldsIn = (file: string): Promise<Record<string, World>> => import(resolve(FOLDER, file));

const casesOf = (result: string) =>
  ROWS.filter((row) => row.result === result).map((row) => [row.title, row] as const);

describe("the table of recipes", () => {
  it("has every world, with its faults", async () => {
    const worlds: Record<string, string[]> = {};
    for (const file of readdirSync(FOLDER).filter((name) => /(?<!database)\.ts$/.test(name)))
      for (const [name, { bounds }] of Object.entries(await worldsIn(file)))
        worlds[`${file} ${name}`] = Object.keys(bounds.faults ?? {});
    expect(Object.fromEntries(ROWS.map(({ title, faults }) => [title, faults]))).toEqual(worlds);
  });
});

describe("the default search", () => {
  it.each(casesOf("violates"))("finds the race of %s", async (title, row) => {
    const { file, name, faults, property } = row;
    const world = (await worldsIn(file))[name]!;
    const report = await simulate(world);
    expect(report).toMatchObject({ verdict: "violated", property, warnings: [] });

    const { token } = report.schedule!;
    expect(token.match(/crash|disconnect/g) ?? []).toEqual(faults);
    const lines = report.counterexample!.steps.flatMap(({ text, notes }) => [text, ...notes]);
    expect(lines.join("\n")).toMatch(SHOWS[title]!);
    await expect(world).toViolate(property, { replay: token });
  });

  it.each(casesOf("meets"))("finds nothing in %s", async (_, row) => {
    const world = (await worldsIn(row.file))[row.name]!;
    const report = await simulate(world, { runs: runs({ usual: 200, nightly: 1_000 }) });
    expect(report.verdict).toMatch(/^(?:holds-within-bounds|nothing-found)$/);
    expect(report.warnings).toEqual([]);
    expect(report.properties).toContainEqual({
      name: row.property,
      kind: "sometimes",
      status: "met",
    });
  });
});
