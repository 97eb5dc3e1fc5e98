/** Tests logs as containers and logging libraries save them, and what a pass says it left out. */
import { describe, expect, it } from "vitest";
import { validate } from "../../checks/validate/validate.ts";
import twoPhase from "../../models/commit/two-phase-commit.ts";
import {
  become,
  logMapping,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import lock from "../../checks/templates/models/lock.ts";
import { put, register, write } from "./logs.ts";

const json = (value: unknown): string => JSON.stringify(value);
const TIME = "2026-01-02T10:00:00.123456789Z";

/** The last line alone decides: the store has the value 1, and no other. */
const linesWith = (value: number) => [
  { node: "writer", ...write },
  { node: "store", ...put(1, { state: { value } }) },
];

const each = (format: (line: object) => unknown) => (lines: readonly object[]) =>
  lines
    .flatMap(format)
    .map((line) => `${typeof line === "string" ? line : json(line)}\n`)
    .join("");

const parts = (text: string) => text.match(/[^]{1,7}/g)!;
const docker = (log: string, stream = "stdout") => ({ log, stream, time: TIME });
const journal = (MESSAGE: unknown, more = {}) => ({ __CURSOR: "s=1", _PID: "7", MESSAGE, ...more });

const FORMATS = Object.entries<(lines: readonly object[]) => string>({
  Docker: each((line) => docker(`${json(line)}\n`)),
  "Docker, split and interleaved": each((line) =>
    parts(`${json(line)}\n`).flatMap((part) => [docker(part), docker("noise\n", "stderr")]),
  ),
  "Docker, split at 16 kB": each((line) =>
    `${json({ msg: "é{".repeat(20_000), ...line })}\n`
      .match(/[^]{1,16384}/g)!
      .map((part) => docker(part)),
  ),
  "Docker without line breaks": each((line) => docker(json(line))),
  "Docker around pino": each((line) => docker(`${json({ level: 30, msg: json(line) })}\n`)),
  "Docker around pretty JSON": each((line) =>
    JSON.stringify(line, null, 2)
      .split("\n")
      .map((text) => docker(`${text}\n`)),
  ),
  "docker compose": each((line) => `web-1  | ${TIME} ${json(line)}`),
  CRI: each((line) =>
    parts(`INFO ${json(line)}`).map(
      (part, at, all) => `${TIME} stdout ${at === all.length - 1 ? "F" : "P"} ${part}`,
    ),
  ),
  journald: each((line) => journal(json(line))),
  "journald, as bytes": each((line) => journal([...Buffer.from(`\u001b[32m${json(line)}`)])),
  "journald, split": each((line) => [
    ...parts(json(line)).map((part) => journal(part, { CONTAINER_PARTIAL_MESSAGE: "true" })),
    journal(""),
  ]),
  "journald, pretty": each((line) => JSON.stringify(journal(json(line)), null, "\t")),
  bunyan: each((line) => ({ name: "a", pid: 1, level: 30, ...line, msg: "", time: TIME, v: 0 })),
  "winston, nested": each((message) => ({ level: "info", message })),
  "zap, nested": each((event) => ({ level: "info", ts: 1.5, msg: "step", data: { event } })),
  "zap's console": each((line) => `${TIME}\tINFO\t${json(line)}\t{"trace": "a"}`),
  "logrus, as text": each((line) => `time="${TIME}" level=info msg=${json(json(line))}`),
  "a child logger": each((line) => {
    const { node, ...step } = line as { node: string };
    return { node, seq: 1, msg: `step ${json(step)}` };
  }),
  "a context before": each((line) => `10:00:00 INFO {"trace":"a"} ${json(line)}`),
  "an array": json,
  "a pretty array": (lines) => JSON.stringify(lines, null, 2),
  "an array of lines": (lines) => `[${lines.map(json).join(",\n")}]\n`,
  "an array with joined braces": (lines) =>
    `[${lines.map((line) => JSON.stringify(line, null, 1)).join(", ")}]`,
});

describe("a saved log", () => {
  it.each(FORMATS)("is read to its last line: %s", async (_, format) => {
    const [right, wrong] = [format(linesWith(1)), format(linesWith(2))];
    expect(await validate(register, right)).toMatchObject({
      verdict: "explained",
      lines: { explained: 2 },
      warnings: [],
    });
    expect((await validate(register, wrong)).verdict).toBe("not-explained");
    expect((await validate(register, wrong.trimEnd().split("\n"))).verdict).toBe("not-explained");
  });

  it.each([docker("step\n"), journal("step")])(
    "skips no step that has the fields %j",
    async (own) => {
      const log = each((line) => ({ ...own, ...line }))(linesWith(2));
      await expect(validate(register, log)).rejects.toThrow("needs a mapping");
    },
  );

  it.each(FORMATS.filter(([name]) => /Docker|CRI|journald|winston|logrus|context/.test(name)))(
    "reaches a mapping as the program wrote it: %s",
    async (_, format) => {
      const mapping = logMapping(register, {
        node: (line: { readonly by: { readonly id: string } }) => line.by.id,
        steps: () => [write],
      });
      const report = await validate(register, format([{ by: { id: "writer" } }]), { mapping });
      expect(report.lines.explained).toBe(1);
    },
  );

  it("reaches a mapping in its record, if that reads the record", async () => {
    const mapping = logMapping(register, {
      node: ({ log }: { readonly log: string }) => JSON.parse(log).node,
      steps: ({ log }) => [{ on: JSON.parse(log).on }],
    });
    const text = FORMATS[0]![1](linesWith(1));
    expect((await validate(register, text, { mapping })).lines.explained).toBe(2);
  });

  const [first, last] = linesWith(2).map(json) as [string, string];

  it.each([
    [json(docker(`${last.slice(0, 30)}\n`)), "log:2: a damaged line"],
    [json({ level: 30, msg: last.slice(0, 30) }), "log:2: a damaged line"],
    [[last.slice(0, 30), last].map((log) => json(docker(log))).join("\n"), "log:2: a damaged line"],
    [json(journal(null)), "log:2: journalctl has left out this long MESSAGE"],
    [`${last} ${last}`, "log:2: two objects of nodes"],
    [`{\n"node": "store",\n${last}`, "log:3: a damaged line"],
    [`[\n{\n"node": "store",`, "log:4: a damaged line"],
  ])("is refused if a line is not whole: %s", async (text, message) => {
    await expect(validate(register, `${first}\n${text}\n`)).rejects.toThrow(message);
  });

  it.each([
    [json(docker(last.slice(0, 30))), "log:2: the last line is cut off"],
    [`${TIME} stdout P ${last.slice(0, 30)}`, "log:2: the last line is cut off"],
    ["[", "the log ends inside an array"],
  ])("has a warning if its end is cut off: %s", async (text, warning) => {
    const { warnings } = await validate(register, `${first}\n${text}\n`);
    expect(warnings).toEqual([expect.stringContaining(warning)]);
  });

  it("may have other loggers' nested and pretty-printed objects", async () => {
    const others = `{"peer":{"node":"store","state":"up"}}\n{\n "a": [\n1\n]\n}\n[\n 1\n]\n{\n a: 1\n}`;
    const { verdict, assumptions } = await validate(register, `${first}\n${others}\n`);
    expect([verdict, assumptions.join()]).toEqual(["explained", expect.not.stringMatching("skip")]);
  });
});

describe("a pass names", () => {
  const assumed = async (...args: Parameters<typeof validate>) => {
    const { verdict, assumptions } = await validate(...args);
    expect(verdict).toBe("explained");
    return assumptions.join("; ");
  };
  const begin = { node: "coordinator", on: "Begin" };

  it("skipped lines that look like steps", async () => {
    const lines = [begin, "level=info node=participant1 on=Commit"];
    expect(await assumed(twoPhase, lines)).toContain("in 1 line of them, first at log:2");
  });

  it("liveness, and lines without seq, only if there are any", async () => {
    expect(await assumed(twoPhase, [begin])).toMatch(/not checked \(learns-the-decision\).*seq/);
    expect(await assumed(register, [{ node: "writer", seq: 1, ...write }])).not.toMatch(/live|seq/);
  });

  it("a failure detector, only if it has expired", async () => {
    const { model, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: { peer: { state: S.Struct({}), timers: { Tick: {}, Down: { peer: NodeId } } } },
    });
    const watching = model({
      name: "watching",
      source: "a test",
      population: () => ({ peer: 2 }),
      initial: { peer: () => [become({})] },
      rules: { peer: rules.peer({ Tick: () => become({}), Down: () => become({}) }) },
      properties: {},
      scenarios: { one: { parameters: {}, perfect: ["Down"] } },
    });
    const after = (on: string) => assumed(watching, [{ node: "peer1", on }]);
    expect(await after("Down")).toContain("Down may expire at any time");
    expect(await after("Tick")).not.toContain("may expire");
  });

  it("what a mapping leaves out or undefined", async () => {
    const mapping = logMapping(twoPhase, {
      unchecked: ["reads"],
      steps: ({ on }) => (on === "Begin" ? [{ on, state: { vote: undefined } }] : []),
    });
    expect(await assumed(twoPhase, [begin, { ...begin, on: "Read" }], { mapping })).toMatch(
      /vote is not compared.*gives no step for 1 line; the mapping does not check reads/,
    );
  });
});

it("the model of init explains more leases than its scenario has", async () => {
  const lines = Array.from({ length: 8 }, (_, at) => [
    { node: "client1", on: "Lock" },
    { node: "server", on: "Acquire", state: { lease: at + 1 } },
    { node: "client1", on: "Granted" },
    { node: "server", on: "LeaseEnd" },
  ]);
  expect((await validate(lock, lines.flat())).verdict).toBe("explained");
});
