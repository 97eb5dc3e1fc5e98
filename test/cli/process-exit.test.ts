/** Whatever ends the process before there is an answer is no success, and is told in one line. */
import { describe, expect, it } from "vitest";
import { sized } from "../support/night.ts";
import { counter } from "./counter.ts";
import { strategos, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();
write(folder, "counter.ts", ...counter());

describe("a module that", () => {
  it.each([
    ["ends the process", "process.exit(0);", "odd.ts:2 ended the process, so there is no answer"],
    [
      "awaits a promise that never settles",
      "await new Promise(() => {});",
      "a module waits for what never comes, so there is no answer",
    ],
    [
      "leaves a rejected promise unhandled",
      'Promise.reject(new Error("later"));',
      "odd.ts:2: Error: later, which nobody waits for",
    ],
    [
      "throws in a timer",
      'setImmediate(() => { throw new TypeError("late"); }); await new Promise(() => {});',
      "odd.ts:2: TypeError: late, which nobody waits for",
    ],
  ])("%s", async (_, line, message) => {
    write(folder, "odd.ts", 'import model from "./counter.ts";', line, "export default model;");
    const { status, out, err } = await strategos(["check", "odd.ts"], { cwd: folder });
    expect({ status, out, err }).toEqual({ status: 2, out: "", err: `strategos: ${message}\n` });
  });

  it("ends the process inside a rule", async () => {
    const lines = counter().map((line) =>
      line.replace("count < c.", "process.exit(0) || count < c."),
    );
    write(folder, "rule.ts", ...lines);
    const { status, err } = await strategos(["check", "rule.ts"], { cwd: folder });
    expect([status, err]).toEqual([
      2,
      "strategos: rule.ts:8 ended the process, so there is no answer\n",
    ]);
  });
});

describe.concurrent("a rule that never returns", () => {
  /**
   * Writes a model whose rule presses Ctrl-C again and again, so that no test depends on how soon
   * the program is ready for it.
   */
  const pressing = (periodMs: number): string => {
    const wait = (ms: number) =>
      `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${ms})`;
    const press = 'process.kill(process.pid, "SIGINT")';
    const loop = `${wait(400)}; for (;;) { ${press}; ${wait(periodMs)}; }`;
    const lines = counter().map((line) =>
      line.replace("count < c.", `(count === 1 && (() => { ${loop} })()) || count < c.`),
    );
    return write(temporaryFolder(), "endless.ts", ...lines);
  };

  it.each(["check", "check --all", "simulate"])("is ended by Ctrl-C twice: %s", async (command) => {
    const ended = await strategos([...command.split(" "), pressing(400)]);
    expect(ended).toEqual({ status: null, out: "", err: "" });
  });

  it.runIf(sized(false, true))("is ended ten seconds after one Ctrl-C", async () => {
    expect(await strategos(["check", pressing(60_000)])).toEqual({
      status: null,
      out: "",
      err: "strategos: no reaction to Ctrl-C in 10 s; a rule may never return\n",
    });
  });
});
