/** What commit 1fe86137 wrote, when it announced a store's faults by requests. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { followLink } from "../../../checks/analyses/play/follow-link.ts";
import { parsePlayLink } from "../../../checks/analyses/play/link.ts";
import {
  check,
  type Counterexample,
  follow,
  replay,
  reproduce,
  type Trace,
  validate,
} from "../../../checks/index.ts";
import { traceIn } from "../../../checks/io/files/trace-file.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { itfText } from "../../../checks/reports/trace/itf.ts";
import { finalStates } from "../../../checks/semantics/explanation/step-effects.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import type { LogLine } from "../../../models/language/protocol.ts";
import { saverAdapter } from "./released-store/adapter.ts";
import saver from "./released-store/saver.ts";

interface StoredRun {
  readonly name: string;
  readonly path: string;
  readonly link: string;
  /** The trace as an exported test has it, without states. */
  readonly test: Trace & { readonly property: string };
  /** The report of `check --json`. */
  readonly file?: object;
  /** The last states of the client and the store. */
  readonly end: { readonly phase: string; readonly values: unknown };
}

const runs: readonly StoredRun[] = readFileSync(
  new URL("released-store/runs.jsonl", import.meta.url),
  "utf8",
)
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line));
const files = runs.flatMap(({ name, file }) =>
  file ? [{ name, trace: traceIn({ file: name, text: "", value: file }) }] : [],
);

/** Each run's faults of the store, by the number of their step. */
const FAULTS: Readonly<Record<string, object>> = {
  "takes effect now": { 1: { lostReply: "now" } },
  "takes effect later": { 1: { lostReply: "later" } },
  "announced in vain": {},
  "stale read": { 5: { staleRead: 1 } },
  lasso: { 1: { lostReply: "later" }, 3: { lostReply: "never" } },
  restart: {},
  "stale read, announced early": { 5: { staleRead: 1 } },
  "a long run": { 1: { lostReply: "later" }, 13: { staleRead: 1 } },
};

const summaryOf = (trace: Counterexample) => ({
  states: finalStates(trace),
  faults: Object.fromEntries(
    trace.steps.flatMap(({ storeFault }, at) => (storeFault ? [[at + 1, storeFault]] : [])),
  ),
});

describe("a stored run of a model with a store", () => {
  it.for(runs)("is the same as a test, a path and a link: $name", ({ name, test, end, ...run }) => {
    const states = { client: { phase: end.phase }, store: { values: end.values } };
    const expected = { states, faults: FAULTS[name] };
    const outcome = name === "a long run" ? "holds" : "violates";

    const replayed = replayTrace(saver, test);
    const followed = follow(saver, run.path, {
      scenario: test.scenario,
      properties: [test.property],
    });
    const played = followLink(saver, parsePlayLink(run.link));

    expect([replayed, followed, played].map((result) => result.outcome)).toEqual([
      outcome,
      outcome,
      outcome,
    ]);
    for (const trace of [replayed.show(), followed.trace, played.trace])
      expect(summaryOf(trace)).toEqual(expected);
  });

  it.for(files)("replays from its file, and is exported again: $name", ({ trace }) => {
    const { outcome, story } = replay(saver, trace);
    const instance = instanceOf(saver, { scenario: trace.scenario });
    const exported = itfText(instance, replayTrace(saver, trace).show(), "");

    expect(outcome).toBe("violates");
    expect(story + exported).not.toMatch(/incarnation|LoseReply|StaleRead|~/);
  });

  it.for(files)("is reproduced by code: $name", async ({ trace }) => {
    expect(await reproduce(saver, saverAdapter(), { trace })).toMatchObject({
      verdict: "violated",
      departure: null,
    });
  });

  it("is continued by a check, with its budget spent", async () => {
    const { trace } = files.find(({ name }) => name === "takes effect now")!;
    const options = { scenario: "lost", properties: ["never-ends"], from: trace };
    const { counterexample } = await check(saver, options);

    expect(counterexample).toMatchObject({ length: 8, faults: 1 });
  });
});

it("numbers the actions of a path with a store's faults in a version of its own", async () => {
  const options = { scenario: "stale", properties: ["reads-own-write"] };
  const { counterexample } = await check(saver, options);

  expect(counterexample!.path).toMatch(/^v2\./);
  expect(follow(saver, counterexample!.path!, options).trace.steps).toEqual(counterexample!.steps);
});

it("keeps the number of states of a scenario with restarts", async () => {
  const { states } = await check(saver, { scenario: "restarts", properties: ["never-retries"] });
  expect(states).toBe(455);
});

it("explains a log with incarnations and announced faults", async () => {
  const own = { key: "own", incarnation: 1 };
  const lines: readonly LogLine[] = [
    { node: "client", on: "Restart", state: { phase: "writing", incarnation: 1 } },
    { node: "store", on: "LoseReply", fields: { effect: "now" } },
    {
      node: "store",
      on: "Write",
      fields: own,
      sends: [{ to: "client", tag: "Failed", fields: own }],
    },
    { node: "client", on: "Failed", fields: own, state: { phase: "retrying" } },
  ];
  const options = { scenario: "all", properties: ["reads-own-write"] };

  expect((await validate(saver, [lines], options)).verdict).toBe("explained");
});

it.for(["unfair", "unused"])("refuses the request of a fault in a scenario's %s", async (field) => {
  const lost = { ...saver.scenarios["lost"]!, [field]: ["LoseReply"] };

  await expect(check({ ...saver, scenarios: { lost } })).rejects.toThrow(
    `unknown name in ${field} "LoseReply"`,
  );
});
