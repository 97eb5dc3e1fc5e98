/** Tests where `linearize` and `transactions` take histories from: gzip and folders of runs. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { call, folderOfHistories, reads, writes } from "../cli/histories.ts";
import { strategosHere, write } from "../cli/strategos.ts";
import { edn, jsonLines } from "../histories/formats/read.ts";

const { folder, run } = folderOfHistories();
const stale = readFileSync(join(folder, "stale.jsonl"));

const save = (name: string, content: string | Buffer): string => {
  mkdirSync(join(folder, name, ".."), { recursive: true });
  writeFileSync(join(folder, name), content);
  return name;
};

describe("linearize", () => {
  it("reads gzip, whatever the name of the file", async () => {
    const { status, out } = await run(save("packed", gzipSync(stale)));
    expect([status, out]).toEqual([
      1,
      (await run("stale.jsonl")).out.replace("stale.jsonl", "packed"),
    ]);
  });

  it("reads characters that span two chunks, and notices Latin-1 late in a file", async () => {
    const value = "表".repeat(50_000);
    write(folder, "wide.jsonl", ...writes("ann", value), ...reads("bob", value));
    expect(await run("wide.jsonl")).toMatchObject({ status: 0, err: "" });
    const late = [
      ...writes("ann", "x".repeat(100_000)),
      ...writes("ann", "é"),
      ...reads("ann", "è"),
    ];
    expect(await run(save("late", Buffer.from(late.join("\n"), "latin1")))).toMatchObject({
      status: 1,
      err: "strategos: late: not UTF-8, so it is read as Latin-1\n",
    });
  });

  const bomb = Buffer.concat(Array<Buffer>(100).fill(gzipSync(" ".repeat(2 ** 20))));

  it.each([
    ["cut.gz", gzipSync(stale).subarray(0, -9), "damaged gzip"],
    ["bomb.gz", bomb, "gzip that expands more than 200 times, which is the limit"],
    ["binary/test.jepsen", "JEPSEN\0\0\0\x01", "Jepsen's binary test.jepsen is not supported"],
    ["run.zip", "PK\x03\x04", "zip is not supported: unpack it first"],
    ["zeros.gz", gzipSync(Buffer.alloc(100)), "binary data is not supported"],
  ])("refuses %s", async (name, content, message) => {
    expect(await run(save(name, content))).toEqual({
      status: 2,
      out: "",
      err: expect.stringContaining(`${name}: ${message}`),
    });
  });

  it("finds the most exact history in the folder of a run", async () => {
    save("store/latest/jepsen.log", "INFO nothing");
    save("store/latest/history.edn.gz", gzipSync(edn(["write", "1"])));
    expect(JSON.parse((await run("store/latest", "--json")).out).histories).toMatchObject([
      { file: join("store", "latest", "history.edn.gz"), verdict: "yes" },
    ]);
    expect((await run("store")).err).toMatch(
      /store: a folder without history.jsonl, .* did you mean store.latest/,
    );
  });

  it("checks in the folder of a test what that test checked", async () => {
    const lagging = [
      ...call("a", { do: "add", amount: 1 }, null),
      ...reads("b", 0),
      ...call("b", { do: "read", final: true }, 1),
    ];
    save("run/history.jsonl", lagging.join("\n"));
    save(
      "run/test.json",
      JSON.stringify({ history: { object: "counter", guarantee: "eventual" } }),
    );
    expect((await run("run")).status).toBe(0);
    expect((await run("run", "--consistency", "linearizable")).status).toBe(1);
  });

  it("shows what it leaves out, and fails if that is everything", async () => {
    save(
      "none.edn",
      edn(["write", "1", "1", "fail"]) + "{:process :nemesis :type :info :f :start}",
    );
    expect(await run("none.edn")).toMatchObject({
      status: 1,
      out: expect.stringMatching(
        /vacuous.*\n {2}no call succeeded.*\n {2}left out: 1 failed call, 1 nemesis event\n {2}next .*\n$/,
      ),
    });
    expect(JSON.parse((await run("none.edn", "--json")).out).histories[0].ignored).toEqual({
      "failed call": 1,
      "nemesis event": 1,
    });
  });

  it("warns of time that runs backwards", async () => {
    save(
      "times.jsonl",
      jsonLines({ client: 0, do: "read", time: 2 }, { client: 0, answer: null, time: 1 }),
    );
    expect((await run("times.jsonl")).err).toContain("times.jsonl:2: time runs backwards");
  });

  it("has a mutex without an owner, and a bank with overdrafts", async () => {
    write(
      folder,
      "mutex.jsonl",
      ...call("a", { do: "acquire" }, null),
      ...call("b", { do: "release" }, null),
    );
    const transfer = call("a", { do: "transfer", from: 0, to: 1, amount: 6 }, null);
    write(folder, "bank.jsonl", ...transfer, ...reads("a", { 0: -1, 1: 11 }));
    const statusOf = async (...args: readonly string[]) => (await run(...args)).status;
    expect(await statusOf("mutex.jsonl")).toBe(1);
    expect(await statusOf("mutex.jsonl", "--object", "mutex")).toBe(0);
    expect(await statusOf("bank.jsonl")).toBe(1);
    expect(await statusOf("bank.jsonl", "--negative-balances", "--initial", "10")).toBe(0);
    expect(await statusOf("bank.jsonl", "--negative-balances", "--initial", "9")).toBe(1);
    expect(await statusOf("good.jsonl", "--negative-balances")).toBe(2);
  });
});

describe("transactions", () => {
  const resultOf = async (argument: string) =>
    JSON.parse((await strategosHere(["transactions", argument, "--json"], { cwd: folder })).out)
      .histories[0];
  const appended = (element: string, read: string) =>
    edn(["txn", `[[:append :x ${element}]]`], ["txn", "[[:r :x nil]]", `[[:r :x [${read}]]]`]);

  it("compares values as Clojure does", async () => {
    expect(
      await resultOf(save("same.edn", appended("{:a 1 :b #{2 3}}", "{:b #{3 2} :a 1}"))),
    ).toMatchObject({ verdict: "possible" });
    expect(await resultOf(save("other.edn", appended(":a", '"a"')))).toMatchObject({
      verdict: "excluded",
    });
  });

  it("checks in the folder of a test the level that decided it", async () => {
    save("txn/history.edn.gz", gzipSync(appended("1", "")));
    expect(await resultOf("txn")).toMatchObject({ level: "serializable", verdict: "possible" });
    const transactions = [
      { level: "read-committed" },
      { level: "strict-serializable", isExcluded: true },
    ];
    save("txn/test.json", JSON.stringify({ transactions }));
    expect(await resultOf("txn")).toMatchObject({
      level: "strict-serializable",
      verdict: "excluded",
    });
  });
});
