import { describe, expect, it } from "vitest";
import { ValidateDocument } from "../../checks/reports/documents/documents.ts";
import { withEnding } from "../../checks/reports/render/ending.ts";
import { jsonText } from "../../checks/reports/render/json-text.ts";
import { stripColours } from "../../checks/reports/render/terminal.ts";
import { validateEnding } from "../../checks/reports/validate/validate-ending.ts";
import { validateBody } from "../../checks/reports/validate/validate-text.ts";
import type { LimitOptions } from "../../checks/results/check-options.ts";
import { conclusionOf } from "../../checks/results/conclusion.ts";
import type { ValidateOptions, ValidateReport } from "../../checks/results/validate-report.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";
import { put, register, restart, rounds, validateNodes, write } from "../validate/logs.ts";

const validateText = (report: ValidateReport, limits?: LimitOptions): string =>
  withEnding(validateBody(report), conclusionOf(report.verdict), validateEnding(report, limits));

/** Also checks that the report is a document of its schema. */
const textOf = async (
  logs: Record<string, object[]>,
  options: ValidateOptions & LimitOptions = {},
) => {
  const report = await validateNodes(register, logs, options);
  decoderOf(ValidateDocument, { onExcessProperty: "error" })(JSON.parse(jsonText(report)));
  const text = stripColours(validateText(report, options));
  return text.replaceAll(/logs\.ts:\d+/g, "logs.ts:LINE");
};

const unwrapped = async (...given: Parameters<typeof textOf>) =>
  (await textOf(...given)).replaceAll(/\s+/g, " ");

describe("the text of validate", () => {
  it("says on success what was exercised, checked and assumed", async () => {
    const { writer, store } = rounds(2);
    const logs = { writer: [...writer, write], store: [...store, put(3), restart(2)] };
    expect(await textOf(logs, { unlogged: ["Read"] })).toMatchInlineSnapshot(`
      "register, scenario bag
      bounds     at most 3 unlogged steps between two lines of a node: Read; a window of 10,000 lines
      allowed    any message may be lost or reordered; fault budgets, limits and the bounds of schemas do
                 not apply
      undone     1 line, by restarts
      unused     writer.Restart, writer.Resend, writer.Skip, store.Read

      PASS  the logs: the model register allows all 9 lines
        covered      4 of 8 rules; the field value; stored and rising after every step
        not covered  other executions; invariants in other runs of the model that fit the logs
        assumed      no line is missing
        next         number each node's lines in a field "seq", so that a gap is noticed
      "
    `);
  });

  it("counts the lines and the uses of each rule if it is verbose", async () => {
    expect(validateBody(await validateNodes(register, rounds(2)), true)).toMatch(
      /6 read \(writer 4, store 2\).*\nexercised +3 of 8 rules: writer.Stored 2,/,
    );
  });

  it("quotes the guard that refuses, and draws the steps that matter", async () => {
    const { writer, store } = rounds(9);
    expect(await textOf({ writer: [...writer, { on: "Resend" }], store })).toMatchInlineSnapshot(`
      "register, scenario bag
      bounds     no unlogged steps; a window of 10,000 lines
      allowed    any message may be lost or reordered; fault budgets, limits and the bounds of schemas do
                 not apply

      the first unexplained line
        {"node":"writer","on":"Resend"}
        rule writer.Resend, test/validate/logs.ts:LINE:
          Resend is not enabled: its guard last read sent = 9, acked = 9
          test/validate/logs.ts:LINE  node.sent > node.acked ? become(node, to(nodes.store, "Put", { value:
            node.sent })) : null,

      excerpt: the 4 steps that matter
           writer
           │   store
        1  ●   │    writer on request Write, sends Put {value: 9} to store
           │   │      sent: 8 -> 9  writer:17
        2  ○──▶●    store receives Put {value: 9} from writer, sends Stored {value: 9} to writer
           │   │      value: 8 -> 9  store:9
        3  ●◀──○    writer receives Stored {value: 9} from store
           │   │      acked: 8 -> 9  writer:18
        4  ●   │    writer on request Resend  writer:19
           │   │      ^ not explained

      FAIL  the logs: the model register does not allow the line of writer at writer:19
        Resend is not enabled: its guard last read sent = 9, acked = 9
        One unlogged step of writer.Write or writer.Skip would explain the line. If the program takes it
          without logging it, give --unlogged writer.Skip
        next  correct the code, or else its logging or the model
      "
    `);
  });

  it("draws a restart that loses a received message", async () => {
    const { writer, store } = rounds(2);
    expect(await textOf({ writer, store: [...store, restart(1)] })).toMatchInlineSnapshot(`
      "register, scenario bag
      bounds     no unlogged steps; a window of 10,000 lines
      allowed    any message may be lost or reordered; fault budgets, limits and the bounds of schemas do
                 not apply
      undone     1 line, by restarts

      the first unexplained line
        {"node":"store","on":"Restart","state":{"value":1}}
        rule store.Restart:
          value is 1 in the log, 2 in the model
          the restart loses the step at store:2, which sent Stored {value: 2}; writer received that at
          writer:4, so the step had to be durable

      excerpt: the 4 steps that matter
           writer
           │   store
        1  ●   │    writer on request Write, sends Put {value: 2} to store
           │   │      sent: 1 -> 2  writer:3
        2  ○──▶●    store receives Put {value: 2} from writer, sends Stored {value: 2} to writer
           │   │      value: 1 -> 2  store:2
           │   │      ^ undone by the restart
        3  ●◀──○    writer receives Stored {value: 2} from store  writer:4
        4  │   ▲    store restarts  store:3
           │   │      ^ not explained

      FAIL  the logs: the model register does not allow the line of store at store:3
        value is 1 in the log, 2 in the model
        next  correct the code, or else its logging or the model
      "
    `);
  });

  it("shows what a violated invariant observes", async () => {
    const logs = { writer: [write, write], store: [put(2), put(1)] };
    expect(await unwrapped(logs, { bug: "takes-old-values" })).toMatch(
      /value: 2 -> 1 .* violates rising \(.*\), involving store: store value = 1 .*FAIL the logs: store at store:2 violates rising /,
    );
  });

  it("does not advise to allow unlogged steps that the program logs", async () => {
    const text = await unwrapped({ writer: [write], store: [put(2)] });
    expect(text).toContain("writer.Write would explain the line, but other lines log such steps");
    expect(text).not.toContain("--unlogged");
  });

  it("says what to do about logs that check nothing", async () => {
    expect(await unwrapped({})).toMatch(/vacuous The logs have no line .* or a --mapping/);
    expect(await unwrapped({ store: [{ state: { value: 0 } }] })).toMatch(
      /vacuous No line made a rule .* in its field "on"/,
    );
  });

  it("shows where the best run ended at a limit, without rejecting the line", async () => {
    const writer = [...Array.from({ length: 8 }, () => ({ on: "Skip" })), write];
    const text = await unwrapped({ writer, store: [put(99)] }, { maxStates: 400 });
    expect(text).toMatch(
      /INCOMPLETE .* Stopped by --max-rule-calls 400: .* The best run ended before the line of store at store:1.* run it again with a higher --max-rule-calls/,
    );
    expect(text).not.toContain("not explained");
  });

  it("is short and harmless, whatever a log contains", async () => {
    const evil = "\u001b[2J\u202e\n";
    const deep = JSON.parse(`${"[".repeat(20_000)}${"]".repeat(20_000)}`) as unknown;
    const state = { [evil]: evil.repeat(10_000), value: deep };
    const options = { mapping: { view: (own: object) => own } };
    const report = await validateNodes(register, { store: [{ on: "Read", state }] }, options);
    const text = validateText({ ...report, rejection: { ...report.rejection!, file: evil } });
    expect(text).toContain("store at \\u{1b}[2J\\u{202e}\\u{a}:1");
    expect(["\u001b[2J", "\u202e"].filter((part) => text.includes(part))).toEqual([]);
    expect(text.length).toBeLessThan(2_000);
  });
});
