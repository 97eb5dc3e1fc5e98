import { describe, expect, it } from "vitest";
import type { Circumstances } from "../../../checks/semantics/explanation/causality.ts";
import { flightsOf } from "../../../checks/semantics/explanation/flights.ts";
import type { Message, Step } from "../../../checks/results/trace.ts";
import {
  requests,
  messageEvent,
  receives,
  step,
  nodeEvent,
  turns,
  circumstancesWith,
  traceWith,
} from "./steps.ts";

interface TraceOptions {
  readonly sent?: readonly string[];
  readonly pending?: readonly string[];
  readonly traitors?: readonly string[];
  readonly circumstances?: Partial<Circumstances>;
}

const messageOf = (text: string): Message => {
  const [from = "", to = "", tag = ""] = text.split(" ");
  return { from, to, tag, payload: {} };
};

/**
 * Formats each message as `a b Ping 1>2 delivered`: sender, receiver, tag, first and last step, and
 * fate.
 */
const flights = (steps: readonly Step[], others: TraceOptions = {}): readonly string[] => {
  const { sent = [], pending = [], traitors = [], circumstances = {} } = others;
  const trace = {
    ...traceWith(["a", "b", "c"], steps, sent),
    pending: pending.map(messageOf),
    traitors,
  };
  return flightsOf(trace, circumstancesWith(circumstances)).map(
    ({ from, to, tag, sent, ended, fate, lie, again }) =>
      `${from} ${to} ${tag} ${sent}>${ended} ${fate}${lie ? " lie" : ""}${again ? " again" : ""}`,
  );
};

describe("message tracking", () => {
  it("links the step that sends a message to the step that receives it", () => {
    const steps = [requests("a", "b Ping"), requests("c"), receives("b", "a", "Ping", "c Ping")];
    expect(flights([...steps, receives("c", "b", "Ping")])).toEqual([
      "a b Ping 1>3 delivered",
      "b c Ping 3>4 delivered",
    ]);
  });

  it("uses step 0 for a message that was initially in flight", () => {
    expect(flights([receives("b", "a", "Ping")], { sent: ["a b Ping"] })).toEqual([
      "a b Ping 0>1 delivered",
    ]);
  });

  it("matches equal messages in send order", () => {
    const twice = [requests("a", "b Ping"), requests("a", "b Ping"), receives("b", "a", "Ping")];
    expect(flights(twice, { pending: ["a b Ping"] })).toEqual([
      "a b Ping 1>3 delivered",
      "a b Ping 2>null pending",
    ]);
    expect(flights(twice.slice(0, 2), { pending: ["a b Ping", "a b Ping"] })).toEqual([
      "a b Ping 1>null pending",
      "a b Ping 2>null pending",
    ]);
  });

  it("marks a message as lost when a delivery overtakes it in a lossy queue", () => {
    const late = { ...receives("b", "a", "Pong"), lost: [{ tag: "Ping", payload: {} }] };
    expect(flights([requests("a", "b Ping", "b Pong"), late])).toEqual([
      "a b Ping 1>2 lost",
      "a b Pong 1>2 delivered",
    ]);
  });

  it("records the step at which a message is dropped or discarded", () => {
    expect(flights([requests("a", "b Ping"), messageEvent("drop", "b", "a", "Ping")])).toEqual([
      "a b Ping 1>2 lost",
    ]);
    expect(flights([requests("a", "b Ping"), messageEvent("discard", "b", "a", "Ping")])).toEqual([
      "a b Ping 1>2 discarded",
    ]);
  });

  it("traces a duplicate back to the step that sent the original", () => {
    const copied = [requests("a", "b Ping"), messageEvent("duplicate", "b", "a", "Ping")];
    expect(flights([...copied, receives("b", "a", "Ping"), receives("b", "a", "Ping")])).toEqual([
      "a b Ping 1>3 delivered",
      "a b Ping 1>4 delivered",
    ]);
  });

  it("lists a joint step's message once, although it has two possible senders", () => {
    const together = step({
      action: "joint",
      node: "a",
      partners: [{ node: "b", state: null }],
      sends: [{ to: "c", tag: "Ping", payload: {} }],
    });
    const circumstances = { resetsLinks: true };
    expect(flights([together, nodeEvent("crash", "c")], { circumstances })).toEqual([
      "a c Ping 1>2 lost",
    ]);
  });

  it("marks a message as replaced when a later one overwrites it in a latest network", () => {
    const circumstances: Partial<Circumstances> = { network: () => "latest" };
    expect(flights([requests("a", "b Ping"), requests("a", "b Ping")], { circumstances })).toEqual([
      "a b Ping 1>2 replaced",
    ]);
  });

  it("lists every redelivery by a set network", () => {
    const circumstances: Partial<Circumstances> = { network: () => "set" };
    const steps = [requests("a", "b Ping"), receives("b", "a", "Ping"), receives("b", "a", "Ping")];
    expect(flights(steps, { circumstances, pending: ["a b Ping"] })).toEqual([
      "a b Ping 1>2 delivered",
      "a b Ping 1>3 delivered again",
      "a b Ping 1>null pending",
    ]);
  });

  it("marks a message as lost when its receiver crashes, if crashes reset links", () => {
    const steps = [requests("a", "b Ping"), nodeEvent("crash", "b"), requests("c", "b Ping")];
    expect(flights(steps, { circumstances: { resetsLinks: true } })).toEqual([
      "a b Ping 1>2 lost",
      "c b Ping 3>3 lost",
    ]);
    expect(flights(steps, { pending: ["a b Ping", "c b Ping"] })).toEqual([
      "a b Ping 1>null pending",
      "c b Ping 3>null pending",
    ]);
  });
});

describe("message tracking in synchronous rounds", () => {
  it("a message without a sending step comes from a traitor", () => {
    const lie = step({ ...turns("b", 1, ["a Order", "c Order"]) });
    const reads = lie.reads.map((read) => ({ ...read, rule: "b.Order", lie: read.from === "c" }));
    const trace = [turns("a", 0, [], "b Order"), { ...lie, reads }];
    expect(flights(trace, { traitors: ["c"] })).toEqual([
      "a b Order 1>2 delivered",
      "c b Order null>2 delivered lie",
    ]);
  });

  it("an omitted message is reported as silence, and an unhandled one as discarded", () => {
    const turn = turns("b", 1, ["a Order", "c"]);
    const reads = turn.reads.map((read) => ({ ...read, lie: read.from === "c" }));
    expect(flights([turns("a", 0, [], "b Order"), { ...turn, reads }])).toEqual([
      "a b Order 1>2 discarded",
      "c b  null>2 silence lie",
    ]);
  });

  it("a traitor receives its messages when the next round begins", () => {
    const rounds = [turns("a", 0, [], "c Order"), turns("a", 1, []), turns("b", 1, [], "c Order")];
    expect(flights(rounds, { traitors: ["c"] })).toEqual(["a c Order 1>2 delivered"]);
  });
});
