/** Tests `strategos linearize` end to end, on history files. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { LinearizeDocument } from "../../checks/reports/documents/history-documents.ts";
import type { HistoriesPage } from "../../checks/reports/histories/page-data.ts";
import { Schema as S } from "../../models/language/protocol.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";
import { Project } from "../docs/project.ts";
import { jsonLinesOf, simulated } from "../histories/linearizability/simulated.ts";
import { pageIn } from "../pages/page-in.ts";
import { call, folderOfHistories, reads, writes } from "./histories.ts";
import { strategos, write } from "./strategos.ts";

const { folder, run } = folderOfHistories();

const demand =
  "cannot be ordered so that each takes effect between its invocation and its response:";

describe("linearize", () => {
  it("exits with 0 for a linearizable history", async () => {
    expect(await run("good.jsonl")).toEqual({
      status: 0,
      out: "PASS  good.jsonl: the history is linearizable (register, 2 calls of 2 clients)\n",
      err: "",
    });
  });

  it("draws the operations that cannot be linearized, with their line numbers", async () => {
    const { status, out, err } = await run("stale.jsonl");
    expect({ status, err }).toEqual({ status: 1, err: "" });
    expect(out.split("\n")).toEqual([
      `these 3 calls ${demand}`,
      "",
      "  ann   ├ write 1 ┤",
      "  bob               ├ write 2 ┤",
      "  carl                          ├ read: 1 ┤",
      "",
      "     line  client  call",
      "  1  3     ann     write 1",
      "  2  5     bob     write 2",
      "  3  7     carl    read: 1",
      "",
      "FAIL  stale.jsonl: the history is not linearizable (register, 5 calls of 3 clients)",
      "  no valid order explains the 3 calls above",
      expect.stringMatching(/^ {2}next /),
      "",
    ]);
  });

  it("cites Jepsen's :index where the file has one", async () => {
    const invoked = "{:index 40, :process 0, :type :invoke, :f :read}";
    write(folder, "indexed.edn", invoked, "{:index 44, :process 0, :type :ok, :f :read, :value 1}");
    expect((await run("indexed.edn")).out).toContain("  index  line  client  call\n  40     1 ");
  });

  it("honours --consistency, --object and --initial", async () => {
    expect((await run("stale.jsonl", "--consistency", "sequential")).out).toContain(
      "stale.jsonl: the history is sequentially consistent",
    );
    write(folder, "initial.jsonl", ...reads("ann", 5));
    expect((await run("initial.jsonl")).status).toBe(1);
    expect((await run("initial.jsonl", "--initial", "5", "--accepts", "no-writes")).status).toBe(0);
    expect((await run("initial.jsonl", "--object", "counter")).out).toContain("(counter, 1 call");
  });

  it("blames no file if the value of --initial is invalid", async () => {
    expect(await run("good.jsonl", "stale.jsonl", "--initial", '{"a')).toEqual({
      status: 2,
      out: "",
      err: 'strategos: --initial: expected JSON or an unquoted string, actual {"a\n',
    });
  });

  it("reports how many ambiguous responses it skipped", async () => {
    const failed = [
      '{"process": 0, "type": "invoke", "f": "write", "value": 1}',
      '{"process": 0, "type": "ok", "f": "write", "value": 1}',
      '{"process": 0, "type": "invoke", "f": "cas", "value": [1, 2]}',
      '{"process": 0, "type": "fail", "f": "cas", "value": [1, 2]}',
    ];
    write(folder, "failed.jsonl", ...failed);
    const skipped = "linearizable (register, 1 call of 1 client, 1 ambiguous response skipped)";
    expect((await run("failed.jsonl", "--accepts", "no-reads")).status).toBe(0);
    const skipping = ["--failed-cas", "skipped", "--accepts", "no-reads"];
    expect((await run("failed.jsonl", ...skipping)).out.replaceAll(/\s+/g, " ")).toBe(
      `PASS failed.jsonl: the history is ${skipped} ` +
        "assumed reads would have shown no anomaly (there are none); skipping 1 ambiguous response hides no violation ",
    );
    expect((await run("failed.jsonl", "good.jsonl", ...skipping)).out).toMatch(
      /PASS +2 histories: 2 passed\n +assumed +see above for failed.jsonl\n/,
    );
    expect(await run("failed.jsonl", "--failed-cas", "observed")).toMatchObject({
      status: 1,
      out: expect.stringContaining("(register, 2 calls of 1 client)"),
    });
  });

  it("exits with the worst status of several files, and counts the verdicts", async () => {
    const { status, out } = await run("good.jsonl", "stale.jsonl", "good.jsonl");
    expect(status).toBe(1);
    expect(out).toMatch(/\n\nFAIL {2}3 histories: 2 passed, 1 failed\n +stale.jsonl: .*\n.*\n$/);
  });

  it("suggests the option or command that the user may have meant", async () => {
    write(folder, "zero.jsonl", ...reads("ann", 0));
    expect((await run("zero.jsonl")).out).toMatch(/no other call has written 0; .* --initial/);
    write(
      folder,
      "nil.edn",
      "{:process 0 :type :invoke :f :read}",
      "{:process 0 :type :ok :f :read}",
    );
    expect((await run("nil.edn")).out).toContain("--reads-of-nil observed");
    write(folder, "txn.edn", "{:process 0 :type :invoke :f :txn :value [[:append 1 1]]}");
    expect((await run("txn.edn")).err).toContain("strategos transactions checks");
  });

  it("lists unreadable files in its JSON output", async () => {
    const { out } = await run("good.jsonl", "missing.edn", "--json");
    expect(decoderOf(LinearizeDocument)(JSON.parse(out)).unreadable).toEqual(["missing.edn"]);
  });

  it("shows the key of each operation if a conflict spans several keys", async () => {
    const writesAndReads = (client: string, own: string, other: string) => [
      ...call(client, { do: "put", key: own, value: 1 }, null),
      ...call(client, { do: "get", key: other }, null),
    ];
    write(
      folder,
      "keys.jsonl",
      ...writesAndReads("ann", "x", "y"),
      ...writesAndReads("bob", "y", "x"),
    );
    const { out } = await run("keys.jsonl", "--consistency", "sequential");
    expect(out).toContain("ann  ├ [x] put 1 ┤ ├ [y] get: null ┤");
  });

  it("truncates a long conflict to its end, but keeps the read", async () => {
    const added = Array.from({ length: 45 }, () => call("ann", { do: "add", amount: 1 }, null));
    write(folder, "sum.jsonl", ...added.flat(), ...reads("bob", 44));
    const { out } = await run("sum.jsonl");
    expect(out.replaceAll("\n", " ")).toMatch(/these 46 calls .* Here are 40 of them; --json/);
    expect(out).toMatch(/40 +91 +bob +read: 44\n\nFAIL/);
    const texts = added.map((_, at) => `<${at}>`);
    const appends = texts.flatMap((value) => call("ann", { do: "append", key: "k", value }, null));
    write(
      folder,
      "early.jsonl",
      ...call("bob", { do: "get", key: "k" }, texts.join("")),
      ...appends,
    );
    expect((await run("early.jsonl")).out).toMatch(/^ +1 +1 +bob +get: /m);
  });

  it("checks 10,000 operations with a heap of 24 MiB", async () => {
    write(
      folder,
      "long.jsonl",
      jsonLinesOf(simulated(1, { object: "store", clients: 8, calls: 10_000 })),
    );
    const env = { NODE_OPTIONS: "--max-old-space-size=24" };
    expect(await strategos(["linearize", "long.jsonl"], { cwd: folder, env })).toEqual({
      status: 0,
      out: "PASS  long.jsonl: the history is linearizable (store, 10,000 calls of 8 clients)\n",
      err: "",
    });
  });

  it("reports unknown if it times out", async () => {
    // Each pending add may take effect or not, so the search must try 2^40 subsets for the read.
    const open = Array.from({ length: 40 }, (_, at) =>
      JSON.stringify({ client: `w${at}`, do: "add", amount: 2 ** at }),
    );
    write(folder, "hard.jsonl", ...open, ...reads("ann", 2 ** 40 + 1));
    const { status, out } = await run("hard.jsonl", "--timeout", "0.1");
    expect({ status, out }).toEqual({
      status: 3,
      out: expect.stringContaining("unknown whether the history is linearizable"),
    });
    expect(out.replaceAll(/\s+/g, " ")).toContain(" 0.1 seconds were not enough");
  });

  it("does not check a file that takes longer to read than the timeout", async () => {
    write(folder, "slow-machine.cjs", "let ms = 0;", "performance.now = () => (ms += 60_000);");
    const env = { NODE_OPTIONS: "--require ./slow-machine.cjs" };

    const result = await strategos(["linearize", "good.jsonl", "--timeout", "1"], {
      cwd: folder,
      env,
    });

    expect(result).toEqual({
      status: 3,
      out: "",
      err: expect.stringContaining("good.jsonl: not checked, since reading it takes longer"),
    });
  });

  it("checks the readable files, and names the unreadable ones", async () => {
    write(folder, "cut.edn", "[", " {:process 1");
    const { status, out, err } = await run("good.jsonl", "cut.edn", "stale.jsonl", "lost.edn");
    expect(status).toBe(2);
    expect(out).toMatch(
      /^PASS {2}good.*\nFAIL {2}stale.*\nERROR {2}4 histories: 1 passed, 1 failed, 2 could not be read\n.* cut.edn, lost.edn\n$/s,
    );
    expect(err).toBe(
      "strategos: cut.edn:2:2: { is never closed\nstrategos: lost.edn: no such file\n",
    );
  });

  it.each([
    [["nowhere.edn"], "nowhere.edn: no such file"],
    [["broken.edn"], "broken.edn:2:2: { is never closed"],
    [["good.jsonl", "--object", "queue"], 'good.jsonl:1: a queue has no "write": expected enqueue'],
    [["good.jsonl", "--object", "tree"], "--object: expected one of register, store, queue"],
    [["queue.jsonl", "--initial", "3"], "--initial is for a register or a store"],
    [[], "missing required argument 'FILE'"],
  ])("exits with 2 and a one-line error for %j", async (args, message) => {
    write(folder, "broken.edn", "[", " {:process 1");
    write(folder, "queue.jsonl", ...call("ann", { do: "dequeue" }, null));
    const { status, out, err } = await run(...args, "--out", "never");
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(message);
    expect(err.trimEnd()).not.toContain("\n");
    expect(existsSync(join(folder, "never"))).toBe(false);
  });
});

describe("linearize --out", () => {
  it("writes JSON and an HTML page, with names and values escaped", async () => {
    const name = "</script><img src=x>\u{202e}";
    write(folder, "evil.jsonl", ...writes(name, name), ...reads(name, 2));
    const { out } = await run("evil.jsonl", "--out", "evil", "--json");
    const { $schema, ...document } = JSON.parse(
      readFileSync(join(folder, "evil/linearize.json"), "utf8"),
    );
    expect($schema).toBe("strategos/schemas/linearize.schema.json");
    expect(document).toEqual(JSON.parse(out));
    expect(S.is(LinearizeDocument)(document)).toBe(true);
    expect(document.histories[0].conflict.at(-1)).toMatchObject({ client: name, answer: 2 });
    expect(readFileSync(join(folder, "evil/linearize.html"), "utf8")).not.toContain("<img");
    expect(pageIn(join(folder, "evil/linearize.html"))).toMatchObject({
      kind: "linearize",
      histories: [{ conflict: { axis: { clients: ["</script><img src=x>\\u{202e}"] } } }],
    });
  });

  it("records the inferred initial value in the JSON, the page and the test", async () => {
    write(
      folder,
      "store.jsonl",
      ...call("ann", { do: "append", key: "a", value: "x" }, null),
      ...call("ann", { do: "get", key: "b" }, "y"),
    );
    const { out } = await run("store.jsonl", "--out", "store", "--json");
    expect(JSON.parse(out)).toMatchObject({ histories: [{ verdict: "no", initial: "" }] });
    const { histories } = pageIn(join(folder, "store/linearize.html")) as HistoriesPage;
    expect(histories[0]!.details).toContain('initially ""');
    const test = readFileSync(join(folder, "store/linearize.test.ts"), "utf8");
    expect(test).toContain('initial: ""');
  });

  it("writes no test for a linearizable history, and deletes a stale one", async () => {
    await run("stale.jsonl", "--out", "fine");
    expect(existsSync(join(folder, "fine/linearize.test.ts"))).toBe(true);
    await run("good.jsonl", "--out", "fine", "--force");
    expect(existsSync(join(folder, "fine/linearize.json"))).toBe(true);
    expect(existsSync(join(folder, "fine/linearize.test.ts"))).toBe(false);
  });

  it("writes a test that passes and type-checks", async () => {
    const project = new Project();
    project.write("stale.jsonl", readFileSync(join(folder, "stale.jsonl"), "utf8"));
    const [written, tested, compiled] = await project.run([
      "strategos linearize stale.jsonl --out kept",
      "vitest run kept",
      "tsc --noEmit --strict --skipLibCheck --module nodenext --types '' kept/linearize.test.ts",
    ]);
    expect(written?.text).toContain("wrote kept/linearize.test.ts");
    expect(tested).toMatchObject({ status: 0, text: expect.stringContaining("1 passed") });
    expect(compiled).toEqual({ status: 0, text: "" });
  });
});
