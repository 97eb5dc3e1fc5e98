/** Tests that traces of models show the calls and answers of clients. */
import { describe, expect, it } from "vitest";
import { check, replay, simulate, type Counterexample } from "../../checks/index.ts";
import { CounterexampleSchema as TraceSchema } from "../../checks/results/trace.ts";
import { withPlainSpaces, stripColours } from "../../checks/reports/render/terminal.ts";
import { traceText } from "../../checks/reports/trace/counterexample-text.ts";
import { mermaidText } from "../../checks/reports/trace/mermaid.ts";
import {
  always,
  become,
  int,
  linearizable,
  register,
  registerOf,
  Schema as S,
  session,
  vocabulary,
} from "../../models/language/protocol.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";
import capRegister from "../../models/replication/cap-register.ts";
import { viewOf } from "../pages/views.ts";

const calls = linearizable(register(0), registerOf(int(0, 1)));
const versions = session("monotonic-reads", int(0, 1));
const Ending = S.Literal("failed", "gaveUp", "nothing");

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ timeout: Ending, restart: Ending }),
  history: S.Struct({ ...calls.history.fields, ...versions.history.fields }),
  roles: {
    client: {
      state: S.Struct({ phase: S.Literal("new", "writing", "reading") }),
      durable: ["phase"],
      receives: { Found: { value: int(0, 1) } },
      timers: { Timeout: {} },
      requests: { Write: {} },
    },
    server: {
      state: S.Struct({ value: int(0, 1) }),
      receives: { Put: {} },
      requests: { Read: {} },
    },
  },
});

/** A client's write is never acknowledged. The server reads on its own, and tells the client. */
const lateWrite = model({
  name: "late-write",
  source: "a test",
  population: () => ({ client: 1, server: 1 }),
  initial: { client: () => [become({ phase: "new" })], server: () => [become({ value: 0 })] },
  rules: {
    client: rules.client({
      Write: ({ phase }, _, { nodes }) =>
        phase === "new" ? become({ phase: "writing" }, to(nodes.server, "Put")) : null,
      Timeout: ({ phase }) => (phase === "writing" ? become({ phase: "reading" }) : null),
      Found: (node) => become(node),
    }),
    server: rules.server({
      Put: () => become({ value: 1 }),
      Read: (node, _, { nodes }) => become(node, to(nodes.client, "Found", node)),
    }),
  },
  history: {
    initial: { ...calls.initial, ...versions.initial },
    record: {
      client: (history, event, { tag, self, parameters }) => {
        // All three are computed, but only the one that is returned has happened.
        const ends = {
          failed: calls.failed(history, self),
          gaveUp: calls.gaveUp(history, self),
          nothing: history,
        };
        if (tag === "Write") return calls.called(history, self, { do: "write", value: 1 });
        if ("value" in event) return versions.read(history, self, event.value);
        return ends[tag === "Timeout" ? parameters.timeout : parameters.restart];
      },
      server: {
        Read: (history, _, { self, after }) =>
          calls.answered(calls.called(history, self, { do: "read" }), self, after.value),
      },
    },
  },
  properties: {
    linearizable: calls.property,
    monotonic: versions.property,
    unread: always(
      observe({ history: ({ latest }) => latest.size }),
      ({ history }) => history === 0,
    ),
  },
  scenarios: {
    one: {
      parameters: { timeout: "nothing", restart: "nothing" },
      limits: { Read: 2 },
      faults: { crash: { client: 1 }, restart: 1 },
    },
  },
});

const traceOf = async (property: string, parameters = {}): Promise<Counterexample> =>
  (await check(lateWrite, { properties: [property], parameters })).counterexample!;

const textOf = (trace: Counterexample): string =>
  withPlainSpaces(
    stripColours(
      traceText(trace, { title: "trace", end: "violates" }, false, {
        verbose: true,
        width: 140,
      }).join("\n"),
    ),
  );

const eventsOf = ({ steps }: Counterexample) => steps.flatMap(({ clients = [] }) => clients);

const write = { client: "client", call: { do: "write", value: 1 } };
const read = { client: "server", call: { do: "read" } };

describe("a write that is in flight when its client times out", () => {
  it("is linearizable", async () => {
    const { verdict } = await check(lateWrite, { properties: ["linearizable"] });
    expect(verdict).toBe("holds-within-bounds");
  });

  it("is not strictly linearizable, and the trace has every call", async () => {
    const trace = await traceOf("linearizable", { timeout: "gaveUp" });
    expect(eventsOf(trace)).toEqual([
      { ...write, event: "call" },
      { ...write, event: "give-up" },
      { ...read, event: "call" },
      { ...read, event: "answer", answer: 0 },
      { ...read, event: "call" },
      { ...read, event: "answer", answer: 1, expected: [0] },
    ]);
    expect(decoderOf(TraceSchema)(JSON.parse(JSON.stringify(trace)))).toEqual(trace);
    expect(
      textOf(trace)
        .replaceAll(/\n +rules in \S+| +line \d+| \(test\/\S+/g, "")
        .split("\n\nproperties")[0],
    ).toMatchInlineSnapshot(`
      "trace: 5 steps
           client
           │   server
        1  ●   │    client on request Write, sends Put to server
           ┃   │      phase: new -> writing
           ┃   │      client invokes write {value: 1}
        2  ●   │    client on expiry of Timeout
           │   │      phase: writing -> reading
           │   │      client gives up its write {value: 1}: it has taken effect, or never will
        3  │   ●    server on request Read, sends Found {value: 0} to client
           │   │      server invokes read
           │   │      server's read returns 0
        4  ○──▶●    server receives Put from client
           │   │      value: 0 -> 1
        5  │   ●    server on request Read, sends Found {value: 1} to client
           │   │      server invokes read
           │   │      server's read returns 1 (a violation)
        ┃ marks a pending call.

      violates
        history variable  unexplained = {client: server, answer: 1, expected: [0]} (since step 5)
        no order of the calls explains that server's read returns 1 in step 5; it could return 0:
          client  ├ write 1 (given up) ┤
          server                         ├ read: 0 ┤ ├ read: 1 ┤"
    `);
  });

  it("is not strictly linearizable across a crash, recorded at the restart", async () => {
    const { steps } = await traceOf("linearizable", { restart: "gaveUp" });
    expect(steps.find(({ action }) => action === "restart")?.clients).toEqual([
      { ...write, event: "give-up" },
    ]);
  });

  it("has not failed", async () => {
    const text = textOf(await traceOf("linearizable", { timeout: "failed" }));
    expect(text).toContain("client's write {value: 1} fails without effect");
    expect(text).toContain("├ write 1 (failed) ");
  });
});

describe("the explanation of a violation", () => {
  it("names the version that a session must not read", async () => {
    const text = textOf(await traceOf("monotonic"));
    expect(text).toMatch(/no version below 1, but client reads version 0 in step 6:\n/);
    expect(text).toContain("client  ├ read 1 ┤ ├ read 0 ┤");
  });

  it("blames no call for another property", async () => {
    const text = textOf(await traceOf("unread"));
    expect(text).toContain("server's read returns 0");
    expect(text).not.toMatch(/violation|no order|├/);
  });
});

describe("the calls of a model of the catalogue", () => {
  const choice = { bug: "asks-nobody" };
  const violation = { event: "answer", call: { do: "read" }, expected: expect.any(Array) };

  it("are in a replayed trace that was stored without them", async () => {
    const report = await check(capRegister, choice);
    const { steps, ...rest } = report.counterexample!;
    const counterexample = { ...rest, steps: steps.map((step) => ({ ...step, clients: [] })) };
    const { story } = replay(capRegister, { ...report, counterexample });
    expect(story).toContain("node2 invokes read");
    expect(story).toContain("no order of the calls explains that node2's read returns null");
  });

  it("are in a simulated trace", async () => {
    const { counterexample } = await simulate(capRegister, { guided: false, ...choice, seed: 1 });
    expect(eventsOf(counterexample!).at(-1)).toMatchObject(violation);
  });

  it("are on the page, and in Mermaid", async () => {
    const { steps, conflict, trace } = await viewOf(capRegister, choice);
    expect(steps[2]?.details).toEqual(["node2 invokes read"]);
    expect(conflict?.sentence).toMatch(/^No order .* node2's read returns null in step 4/);
    expect(conflict?.axis.calls.map(({ text }) => text)).toEqual(["write node1", "read: null"]);
    expect(mermaidText(trace, null, "")).toContain("node2's read returns null (a violation)");
  });
});
