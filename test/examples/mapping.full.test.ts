/** Runs the example of a mapping file as its header says, with the built package. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { ended, start } from "../support/processes.ts";

const LINES = readFileSync("examples/logs/two-phase.ndjson", "utf8").trimEnd().split("\n");

const validate = async (lines: readonly string[], ...flags: string[]) => {
  const mapping = ["--mapping", "examples/logs/two-phase-mapping.ts"];
  const args = ["validate", "two-phase-commit", "-", ...mapping, "--json", ...flags];
  const child = start(process.execPath, ["dist/checks/cli/main.js", ...args]);
  child.stdin!.end(`${lines.join("\n")}\n`);
  const { status, out } = await ended(child);
  const { verdict, rejection } = JSON.parse(out);
  return [status, verdict, rejection?.line];
};

const prepare = (at: number) => `{"event":"RMPrepare","event_args":["rm-${at}"]}`;
const [RECEIVE, COMMIT] = ['{"event":"TMRcvPrepared"}', '{"event":"TMCommit"}'];

describe("the mapping of a two-phase commit in other words", () => {
  it("explains its log", async () => {
    expect(await validate(LINES)).toEqual([0, "explained", undefined]);
  });

  it("rejects the commit of a coordinator that counts a vote twice", async () => {
    expect(await validate(LINES.toSpliced(9, 1))).toEqual([1, "not-explained", 10]);
  });

  it("finds the senders of many repeated votes, by trying new messages first", async () => {
    const votes = Array.from({ length: 12 }, (_, at) => [prepare(at), RECEIVE, RECEIVE]).flat();
    const flags = ["--param", "participants=12", "--max-rule-calls", "1000"];
    expect(await validate([...votes, COMMIT], ...flags)).toEqual([0, "explained", undefined]);
  });

  it("rejects a commit that precedes the last vote in the file", async () => {
    const lines = [prepare(0), RECEIVE, RECEIVE, COMMIT, prepare(1)];
    expect(await validate(lines, "--param", "participants=2")).toEqual([1, "not-explained", 4]);
  });
});
