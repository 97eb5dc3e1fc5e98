/** A command that rewrites a user's file changes only the bytes that it means to change. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { counter } from "../cli/counter.ts";
import { strategosHere, temporaryFolder } from "../cli/strategos.ts";

const sourceWith = (states: number): string =>
  counter().join("\r\n").replace("states: 5", `states: ${states}`).replace("most: 5", "most: 1");

it.each([
  ["Windows-1252", "// caf\xe9 \x80\x85\x81\r\n"],
  ["Shift JIS", "/* \x95\x5c\x8e\xa6 */\n"],
  ["UTF-8 with a mark", "\xef\xbb\xbf// caf\xc3\xa9 \xf0\x9f\x94\x92\n"],
  ["UTF-8 with a mark and a stray byte", "\xef\xbb\xbf// caf\xc3\xa9 caf\xe9\n"],
])("--update changes only the count of a model in %s", async (_, head) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, "a.ts"), head + sourceWith(9), "latin1");

  const args = ["check", "--all", "a.ts", "--update", "--jobs", "1"];
  expect((await strategosHere(args, { cwd })).status).toBe(0);
  expect(readFileSync(join(cwd, "a.ts"), "latin1")).toBe(head + sourceWith(4));
});

it.each<[string, (text: string) => Buffer]>([
  ["UTF-8 with a mark", (text) => Buffer.from(`\ufeff${text}`)],
  ["UTF-16LE", (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["UTF-16BE", (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
  ["UTF-16LE without a mark", (text) => Buffer.from(text, "utf16le")],
])("init keeps a package.json in %s", async (_, encode) => {
  const bytesOf = (fields: object) => encode(`${JSON.stringify(fields, null, 2)}\n`);
  const cwd = temporaryFolder();
  const author = "Zoë 🔒";
  writeFileSync(join(cwd, "package.json"), bytesOf({ author }));

  expect((await strategosHere(["init"], { cwd })).status).toBe(0);
  expect(readFileSync(join(cwd, "package.json"))).toEqual(
    bytesOf({ author, scripts: { check: "strategos check" } }),
  );
});
