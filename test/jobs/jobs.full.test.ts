/** Tests that a run on several processes (`--jobs`) gives the same results as a sequential run. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { timeless } from "../cli/reporter-fixtures.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";
import { texts } from "../cli/texts.ts";

/**
 * A model with three checks. The first blocks until the file `told` exists, which forces a worker
 * to run the second, whose rule executes the code in `duty`.
 */
const shared = (duty: string): readonly string[] => [
  'import { existsSync, readFileSync, writeFileSync } from "node:fs";',
  'import { always, become, int, Schema as S, vocabulary } from "strategos/model";',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({ nodes: int(1, 3), traitors: int(0, 0) }),",
  "  roles: { one: { state: S.Struct({ n: int(0, 1e9) }), requests: { Add: {} } } },",
  "});",
  "const wait = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);",
  "const tell = () => writeFileSync('told', '');",
  "const endAfter = (n) => {",
  "  if (!existsSync('end')) {",
  "    wait();",
  "    if (!existsSync('told')) return Infinity;",
  "    writeFileSync('end', `${n + 1}`);",
  "  }",
  "  return Number(readFileSync('end', 'utf8'));",
  "};",
  "const Add = ({ n }, _, { parameters: { nodes } }) => {",
  `  if (nodes === 2 && n === 1) { ${duty} }`,
  "  return n < (nodes === 1 ? endAfter(n) : 3) ? become({ n: n + 1 }) : null;",
  "};",
  "const seen = observe({ one: ({ n }, { parameters }) => [parameters.nodes, n] });",
  "const scenarioOf = (nodes) => ({ parameters: { nodes, traitors: 0 }, accepts: ['always-true'] });",
  "export default model({",
  '  name: "shared", source: "none", traitors: "traitors", population: () => ({ one: 1 }),',
  "  initial: { one: () => [become({ n: 0 })] },",
  "  rules: { one: rules.one({ Add }) },",
  "  properties: { low: always(seen, ({ one: [[nodes, n]] }) => nodes !== 2 || n < 3) },",
  "  scenarios: { first: scenarioOf(1), second: scenarioOf(2), third: scenarioOf(3) },",
  "  bugs: {},",
  "});",
];

const folderWith = (duty: string): string => {
  const folder = temporaryFolder();
  write(folder, "shared.ts", ...shared(duty));
  return folder;
};

/** Extracts the source excerpts from the HTML page of `bounds`. */
const excerptsIn = (folder: string): object => {
  const page = readFileSync(join(folder, "bounds.html"), "utf8");
  return JSON.parse(/<script id="document"[^>]*>(.*)<\/script>/.exec(page)![1]!).excerpts;
};

const all = ["check", "--all", "shared.ts", "--jobs", "2"];

describe.concurrent("a run with worker processes", () => {
  it("prints the same output as a sequential run", async () => {
    const cwd = folderWith("tell();");
    const several = await strategos(all, { cwd });
    expect(several).toMatchObject({ status: 1, err: "" });
    expect(several.out).toContain("violates low (shared.ts:27)");
    const alone = await strategos([...all.slice(0, -1), "1"], { cwd });
    expect(timeless(several.out)).toBe(timeless(alone.out));
  });

  it("writes the same page as a sequential run", async () => {
    const cwd = folderWith("tell();");
    const bounds = ["bounds", "shared.ts", "--traitors", "0"];
    await strategos([...bounds, "--jobs", "2", "--out", "several"], { cwd });
    await strategos([...bounds, "--jobs", "1", "--out", "alone"], { cwd });
    const [several, alone] = ["several", "alone"].map((name) => excerptsIn(join(cwd, name)));
    expect(several).toHaveProperty(
      ["shared.ts:17", "text"],
      expect.stringContaining("endAfter(n)"),
    );
    expect(several).toEqual(alone);
  });

  it("loses only one result if a worker is killed, and names that check", async () => {
    const cwd = folderWith('tell(); process.kill(process.pid, "SIGKILL");');
    const { status, out, err } = await strategos([...all, "--json"], { cwd });
    expect(err).toBe(
      "strategos: shared second: no result: its worker process was killed by SIGKILL; " +
        "--jobs 1 needs less memory\n",
    );
    expect(status).toBe(3);
    expect(JSON.parse(out).results).toMatchObject([
      { scenario: "first", verdict: "holds-within-bounds" },
      { scenario: "second", verdict: "budget-exceeded", states: 0, stopped: "interrupt" },
      { scenario: "third", verdict: "holds-within-bounds", states: 4 },
    ]);
  });

  it("reruns a failed worker's check in the main process, and reports the error", async () => {
    const { status, err } = await strategos(all, { cwd: folderWith("tell(); process.exit(0);") });
    expect(status).toBe(2);
    expect(err).toBe("strategos: shared.ts:18 ended the process, so there is no result\n");
  });

  it("ends its workers when the main process dies, even if a rule never returns", async () => {
    const cwd = folderWith('process.kill(process.ppid, "SIGKILL"); for (;;);');
    // Both processes write to the same pipe, so it closes only once both have exited.
    expect(await strategos(all, { cwd })).toMatchObject({ status: null, err: "" });
  });

  it("prints the results so far after Ctrl-C", async () => {
    const cwd = temporaryFolder();
    // Send SIGINT only once, though the rule runs twice: a second Ctrl-C would end the process.
    const once = 'if (!globalThis.sent) globalThis.sent = process.kill(process.ppid, "SIGINT");';
    const endless = shared(once).map((line) =>
      line.replace(": 3)", ": 1e9)").replace("nodes !== 2 || n < 3", "true"),
    );
    write(cwd, "shared.ts", ...endless);
    const { status, out, err } = await strategos([...all, "--json"], { cwd });
    expect({ status, err }).toEqual({ status: 3, err: "" });
    const document = JSON.parse(out);
    expect(document.interrupted).toBe(true);
    expect(document.results).toMatchObject([
      { scenario: "first", stopped: "interrupt" },
      { scenario: "second", stopped: "interrupt" },
    ]);
  });

  it("reruns a check with all the memory if its share is too small", async () => {
    const cwd = temporaryFolder();
    write(cwd, "texts.ts", ...texts);
    const args = ["check", "--all", "texts.ts", "--json", "--jobs", "8"];
    const { status, out } = await strategos(args, { cwd, freeMemory: 400 });
    expect(status).toBe(0);
    expect(JSON.parse(out).results[0]).toMatchObject({ stopped: null, states: 76 });
    const limited = await strategos([...args, "--max-memory", "130"], { cwd });
    expect(JSON.parse(limited.out).results[0]).toMatchObject({ stopped: "memory" });
  });
});
