/** Tests `strategos test --model`, and `validate` on the folder that it leaves. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { TestDocument } from "../../checks/reports/documents/history-documents.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";
import { strategosHere, temporaryFolder, write } from "./strategos.ts";

/** An echo node. The first is a coordinator, and the others log the event of the argument. */
const NODE = `
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    node, body = message["dest"], message["body"]
    if body["type"] == "init" and len(sys.argv) > 1:
        on = "Begin" if node == body["node_ids"][0] else sys.argv[1]
        print("starting", json.dumps({"node": node, "on": on}), sep="\\n", file=sys.stderr, flush=True)
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    print(json.dumps({"src": node, "dest": message["src"], "body": reply}), flush=True)`;

const MODEL = "two-phase-commit";

const tested = async (...more: readonly string[]) => {
  const cwd = temporaryFolder();
  const program = ["--bin", "python3", write(cwd, "node.py", NODE)];
  const flags = `-w echo --nodes nb,na --time-limit 0.5 --out run --model ${MODEL}`.split(" ");
  const ended = await strategosHere(["test", ...flags, ...program, ...more], { cwd });
  const saved = (name: string): string => readFileSync(join(cwd, "run", name), "utf8");
  const report = decoderOf(TestDocument, { onExcessProperty: "error" })(
    JSON.parse(saved("test.json")),
  );
  const again = (...args: string[]) => strategosHere(["validate", MODEL, "run", ...args], { cwd });
  return { ...ended, report, page: saved("test.html"), again };
};

describe("test --model", () => {
  it("fits the model to the nodes, as validate does afterwards", async () => {
    const { status, out, report, again } = await tested("Prepare");
    expect(status, out).toBe(0);
    expect(report.validation).toMatchObject({
      verdict: "explained",
      parameters: { participants: 1 },
    });
    expect((await again()).status).toBe(0);
  });

  it("fails a run with a valid history, in text, page and JSON", async () => {
    const { status, out, report, page, again } = await tested(
      "VoteYes",
      "--param",
      "participants=2",
    );
    expect([status, report.verdict, report.conflict]).toEqual([1, "violated", []]);
    for (const text of [out, page]) {
      expect(text).toContain(`the model ${MODEL} does not allow`);
      expect(text).toContain("na.log:2");
    }
    expect(page).toContain(`FAIL: the model ${MODEL} does not allow the line of`);
    expect(out).toContain(`strategos validate ${MODEL} run --param participants=2\n`);
    expect((await again()).status).toBe(1);
    expect((await again("--unlogged", "Prepare")).status).toBe(0);
  });

  it("is vacuous if the nodes log nothing", async () => {
    const { status, report } = await tested();
    expect([status, report.verdict]).toEqual([1, "vacuous"]);
  });

  it("keeps the result of the history if a log is malformed", async () => {
    const { status, report } = await tested("Prepared");
    expect([status, report.verdict, report.calls.ok > 0]).toEqual([2, "invalid-model", true]);
    expect(report.reasons).toEqual([expect.stringContaining('na.log:2: unknown event "Prepared"')]);
  });
});
