/** Tests `check --watch` as a child process that keeps running while files change. */
import { once } from "node:events";
import { mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { start } from "../support/processes.ts";
import { main, strategosHere, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();

/** A model that counts up to a limit, which it imports from another module. */
const model = [
  'import { always, become, int, Schema as S, vocabulary } from "strategos/model";',
  'import { limit } from "./parts/limit.js";',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({}),",
  "  roles: { node: { state: S.Struct({ n: int(0, 9) }), requests: { Add: {} } } },",
  "});",
  "const node = rules.node({ Add: ({ n }) => (n < limit ? become({ n: n + 1 }) : null) });",
  "export default model({",
  '  name: "counter",',
  '  source: "none",',
  "  population: () => ({ node: 1 }),",
  "  initial: { node: () => [become({ n: 0 })] },",
  "  rules: { node },",
  "  properties: { few: always(observe({ node: ({ n }) => n }), ({ node: [n] }) => n < 4) },",
  "  scenarios: { one: { parameters: {} } },",
  "});",
];

class Watch {
  #text = "";
  readonly #child;
  readonly #ended;

  constructor(...args: readonly string[]) {
    // Merge standard error into standard output, to preserve the order of lines.
    const command = ["-c", 'exec "$@" 2>&1', "sh", process.execPath, main, "check", ...args];
    this.#child = start("sh", [...command, "--watch"], { cwd: folder });
    this.#ended = once(this.#child, "close");
    this.#child.stdout!.on("data", (chunk) => (this.#text += chunk));
    running.push(this);
  }

  /** Waits until the watcher is idle again, and returns its output since the last call. */
  nextOutput(): Promise<string> {
    return this.until(/^watching .*; press Ctrl-C to stop\n/m);
  }

  async until(pattern: RegExp): Promise<string> {
    while (!pattern.test(this.#text)) {
      if (this.#child.exitCode !== null) throw new Error(`it has ended: ${this.#text}`);
      await Promise.race([once(this.#child.stdout!, "data"), this.#ended]);
    }
    const text = this.#text;
    this.#text = "";
    return text;
  }

  async end(signal: NodeJS.Signals = "SIGINT"): Promise<number | null> {
    this.#child.kill(signal);
    const [status] = await this.#ended;
    return status;
  }
}

const running: Watch[] = [];
afterAll(() => Promise.all(running.map((watch) => watch.end("SIGTERM"))));

/** Saves a file by an atomic rename, as editors do. */
const save = (name: string, ...lines: readonly string[]): void =>
  renameSync(write(folder, "draft", ...lines), join(folder, name));

describe("check --watch", () => {
  it("checks again after each save, even after errors, until Ctrl-C", async () => {
    save("counter.ts", ...model);
    const watch = new Watch("counter.ts");
    expect(await watch.nextOutput()).toContain("Cannot find module './parts/limit.js'");
    mkdirSync(join(folder, "parts"));
    save("parts/limit.ts", "export const limit = 3;");
    const held = await watch.nextOutput();
    expect(held).toMatch(/^\nparts\/limit\.ts changed:\ncounter, scenario one\n/);
    expect(held).toMatch(/\nPASS[^]*watching counter\.ts, parts\/limit\.ts;/);
    save("parts/limit.ts", "export const limit = ;");
    expect(await watch.nextOutput()).toContain("ERROR  parts/limit.ts:1:");
    save("parts/limit.ts", "export const limit = 5;");
    expect(await watch.nextOutput()).toMatch(/^FAIL .*\bfew\b/m);
    rmSync(join(folder, "counter.ts"));
    expect(await watch.nextOutput()).toContain("strategos: counter.ts: no such file");
    save("counter.ts", ...model);
    expect(await watch.nextOutput()).toMatch(/^FAIL .*\bfew\b/m);
    expect(await watch.end()).toBe(1);
  });

  it("works with --all, and aborts a search when its model changes", async () => {
    const endless = model
      .map((line) => line.replace("node: 1", "node: 12").replace("n < 4", "n < 10"))
      .map((line) => line.replace("int(0, 9)", "int(0, 10)"))
      .map((line) => line.replace("./parts/limit.js", "./high.ts"))
      .map((line) => line.replace("(n < limit", "(console.error('asked'), n < limit"));
    save("high.ts", "export const limit = 9;");
    save("endless.ts", ...endless);
    const watch = new Watch("--all", "endless.ts");
    await watch.until(/asked/);
    save("high.ts", "export const limit = 1;");
    expect(await watch.nextOutput()).toMatch(/high\.ts changed:[^]*4,096 states/);
    save("high.ts", "export const limit = 8;");
    await watch.until(/high\.ts changed:[^]*asked/);
    // A Ctrl-C just after start-up ends the check without a result, with status 130.
    expect([3, 130]).toContain(await watch.end());
  });

  it.each([
    [["--all"], "--watch needs the path of a model file"],
    [["two-phase-commit"], "--watch needs the path of a model file"],
    [["nowhere.ts"], "nowhere.ts: no such file"],
    [
      ["--all", "nowhere.ts", "--update"],
      "--watch cannot be combined with --update, which would hide changes",
    ],
    [["nowhere.ts", "--dump", "a"], "--watch overwrites --dump on every run; add --force"],
  ])("rejects unsuitable arguments: %j", async (args, message) => {
    const { status, out, err } = await strategosHere(["check", ...args, "--watch"]);
    expect({ status, out, err }).toEqual({ status: 2, out: "", err: `strategos: ${message}\n` });
  });
});
