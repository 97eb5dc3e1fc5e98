import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ScriptRunner } from "./raft/script.ts";

const folder = join(import.meta.dirname, "raft/scripts");
const scripts = readdirSync(folder).map((file) => join(folder, file));

describe("a Raft cluster", () => {
  // `npx vitest run test/impl/raft.test.ts -u` regenerates the expected outputs: review the diff.
  it.each(scripts)("produces the outputs recorded in the script %s", async (file) => {
    await expect(new ScriptRunner().play(readFileSync(file, "utf8"))).toMatchFileSnapshot(file);
  });
});
