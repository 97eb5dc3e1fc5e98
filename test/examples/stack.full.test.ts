/** The usual back-end packages run unchanged, and the table of `examples/stack` says what is so. */
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, it } from "vitest";
import { simulate } from "../../checks/sim.ts";
import {
  STACK,
  STACK_PAGE,
  stackPage,
  stackRows,
  withStackTable,
  worldsOf,
} from "../../tools/scripts/stack-page.ts";
import { runs } from "../support/tiers.ts";

it("Knex without a lock pays twice, and each statement has its line", async () => {
  const { withoutLock } = await worldsOf("knex");
  const { property, counterexample } = await simulate(withoutLock!);
  const statements = counterexample!.steps.filter(
    ({ text }) => /(?:select \*|update) /.test(text) && text.startsWith("api"),
  );
  const lines = readFileSync("examples/stack/knex.ts", "utf8").split("\n");
  expect(property).toBe("at most one is paid");
  expect(
    statements.map(({ source }) => lines[Number(source!.split(":")[1]) - 1]!.includes(".update(")),
  ).toEqual([false, false, true, true]);
});

it("the table has every world", () => {
  const files = readdirSync("examples/stack").filter((name) => /(?<!account)\.ts$/.test(name));
  expect(
    Object.keys(STACK)
      .map((name) => `${name}.ts`)
      .toSorted(),
  ).toEqual(files);
});

it("the table is that of a fresh search, which violates only the worlds without a lock", async () => {
  const rows = await stackRows(runs({ usual: 20, nightly: undefined }));
  const guide = resolve("docs/reference/simulator-limits.md");
  await expect(stackPage(rows)).toMatchFileSnapshot(STACK_PAGE);
  await expect(withStackTable(readFileSync(guide, "utf8"), rows)).toMatchFileSnapshot(guide);
  expect(
    rows.filter(([, , verdict]) => /^no violation(?:;.*: violated)?$/.test(verdict!)),
  ).toHaveLength(Object.keys(STACK).length);
});
