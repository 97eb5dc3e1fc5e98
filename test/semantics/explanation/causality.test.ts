import { describe, expect, it } from "vitest";
import { Causes, predecessorsOf } from "../../../checks/semantics/explanation/causality.ts";
import { finalClocks, causalPastOf } from "../../../checks/semantics/explanation/causal-past.ts";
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

const abc = ["a", "b", "c"];

describe("a relay of three nodes", () => {
  const relay = traceWith(abc, [
    requests("a", "b Ping"),
    requests("c"),
    receives("b", "a", "Ping", "c Ping"),
    receives("c", "b", "Ping"),
    requests("a"),
  ]);
  const predecessors = predecessorsOf(relay);

  it("links each step to the sender of its message and to the previous step of its node", () => {
    expect(predecessors).toEqual([[], [], [1], [2, 3], [1]]);
  });

  it("leaves irrelevant steps out of the causal past", () => {
    expect(causalPastOf([3], predecessors)).toEqual([1, 3]);
    expect(causalPastOf([4], predecessors)).toEqual([1, 2, 3, 4]);
    expect(causalPastOf([], predecessors)).toEqual([]);
  });

  it("advances a node's vector clock only through messages", () => {
    expect(finalClocks(relay, predecessors)).toEqual({
      a: { b: 0, c: 0 },
      b: { a: 1, c: 0 },
      c: { a: 1, b: 3 },
    });
  });
});

describe("a traitor's message", () => {
  const relayed = [requests("a", "b Vote"), requests("c"), receives("c", "b", "Vote")];
  const past = (areSigned: boolean): readonly number[] | undefined =>
    predecessorsOf(
      { ...traceWith(abc, relayed), traitors: ["b"] },
      circumstancesWith({ areSigned }),
    ).at(-1);

  it("causally follows the steps that sent signatures to a traitor", () => {
    expect(past(true)).toEqual([1, 2]);
  });

  it("has no cause at another node if nothing is signed", () => {
    expect(past(false)).toEqual([2]);
  });
});

describe("equal messages", () => {
  const twice = [requests("a", "b Ping"), requests("a", "b Ping")];

  it("are delivered in the order in which they were sent", () => {
    const trace = traceWith(abc, [
      ...twice,
      receives("b", "a", "Ping"),
      receives("b", "a", "Ping"),
    ]);
    expect(predecessorsOf(trace).slice(2)).toEqual([[1], [2, 3]]);
  });

  it("have no cause if they were in flight initially", () => {
    const trace = traceWith(
      abc,
      [...twice, receives("b", "a", "Ping"), receives("b", "a", "Ping")],
      ["a b Ping"],
    );
    expect(predecessorsOf(trace).slice(2)).toEqual([[], [1, 3]]);
  });

  it("are no longer in flight once they are lost or discarded", () => {
    const after = (action: "drop" | "discard") => {
      const lost = messageEvent(action, "b", "a", "Ping");
      return predecessorsOf(traceWith(abc, [...twice, lost, receives("b", "a", "Ping")])).slice(2);
    };
    expect(after("discard")).toEqual([[1], [2, 3]]);
    // A message loss belongs to no node.
    expect(after("drop")).toEqual([[1], [2]]);
  });

  it("gain one copy from a duplication", () => {
    const copied = messageEvent("duplicate", "b", "a", "Ping");
    const read = receives("b", "a", "Ping");
    const trace = traceWith(abc, [requests("a", "b Ping"), copied, requests("c"), read, read]);
    expect(predecessorsOf(trace)).toEqual([[], [1], [], [1], [2, 4]]);
  });

  it("stay in a set network after any number of deliveries", () => {
    const read = receives("b", "a", "Ping");
    const trace = traceWith(abc, [requests("a", "b Ping"), read, requests("a", "b Ping"), read]);
    expect(predecessorsOf(trace, circumstancesWith({ network: () => "set" }))[3]).toEqual([1, 2]);
    expect(predecessorsOf(trace)[3]).toEqual([2, 3]);
  });

  it("overwrite older copies in a latest network", () => {
    const sends = [requests("a", "b Ping"), requests("a", "b Ping"), receives("b", "a", "Ping")];
    expect(
      predecessorsOf(traceWith(abc, sends), circumstancesWith({ network: () => "latest" }))[2],
    ).toEqual([2]);
  });

  it("are lost with a crash that resets links, and while the node is down", () => {
    const trace = traceWith(abc, [
      requests("a", "b Ping"),
      nodeEvent("crash", "b"),
      requests("a", "b Ping"),
      nodeEvent("restart", "b"),
      requests("a", "b Ping"),
      receives("b", "a", "Ping"),
    ]);
    expect(predecessorsOf(trace, circumstancesWith({ resetsLinks: true }))[5]).toEqual([4, 5]);
    expect(predecessorsOf(trace)[5]).toEqual([1, 4]);
  });

  it("may come from any participant of the joint step that sent them", () => {
    const together = (node: string, partner: string) =>
      step({
        action: "joint",
        node,
        partners: [{ node: partner, state: null }],
        sends: [{ to: "c", tag: "Ping", payload: {} }],
      });
    const trace = traceWith(abc, [
      together("a", "b"),
      together("b", "a"),
      receives("c", "b", "Ping"),
    ]);
    expect(predecessorsOf(trace)).toEqual([[], [1], [1, 2]]);
  });
});

describe("losses and duplications", () => {
  const lost = messageEvent("drop", "b", "a", "Ping");
  const sends = [requests("a", "b Ping"), requests("a", "b Pong")];

  it("do not advance the receiver's vector clock", () => {
    const heardAfter = (action: "drop" | "duplicate") => {
      const trace = traceWith(abc, [
        requests("a", "b Ping"),
        messageEvent(action, "b", "a", "Ping"),
        requests("b"),
      ]);
      return finalClocks(trace, predecessorsOf(trace))["b"];
    };
    expect(heardAfter("drop")).toEqual({ a: 0, c: 0 });
    expect(heardAfter("duplicate")).toEqual({ a: 0, c: 0 });
  });

  it("precede the delivery of later messages in a queue", () => {
    const trace = traceWith(abc, [...sends, lost, receives("b", "a", "Pong")]);
    expect(predecessorsOf(trace, circumstancesWith({ network: () => "fifo" }))[3]).toEqual([2, 3]);
    expect(predecessorsOf(trace)[3]).toEqual([2]);
  });

  it("precede a failure detector that waits until no message from its peer is in flight", () => {
    const waits = [null, null, null, { peer: "a", detectsPartitions: false }];
    const silent = [
      requests("a", "b Ping"),
      nodeEvent("crash", "a"),
      lost,
      nodeEvent("timer", "b"),
    ];
    expect(predecessorsOf(traceWith(abc, silent), circumstancesWith({ waits }))[3]).toEqual([2, 3]);
  });

  it("follow the restart of the receiver, which must be up", () => {
    const trace = traceWith(abc, [requests("a", "b Ping"), nodeEvent("restart", "b"), lost]);
    expect(predecessorsOf(trace)[2]).toEqual([1, 2]);
  });

  it("count as causes for properties that look at the inbox", () => {
    const { waitingFor } = new Causes(traceWith(abc, [...sends, lost]), circumstancesWith());
    expect(waitingFor("b")).toEqual([2, 3]);
  });
});

describe("crashes", () => {
  const waits = [null, null, null, { peer: "a", detectsPartitions: false }];

  it("precede the failure detector that reports them", () => {
    const steps = [requests("a"), nodeEvent("crash", "a"), requests("c"), nodeEvent("timer", "b")];
    const trace = traceWith(abc, steps);
    expect(predecessorsOf(trace, circumstancesWith({ waits }))[3]).toEqual([2]);
    expect(predecessorsOf(trace)[3]).toEqual([]);
  });

  it("do not precede the failure detector if the peer was initially down", () => {
    const trace = {
      ...traceWith(abc, [requests("c"), requests("c"), requests("c"), nodeEvent("timer", "b")]),
    };
    expect(predecessorsOf({ ...trace, down: ["a"] }, circumstancesWith({ waits }))[3]).toEqual([]);
  });

  it("precede the failure detector even if they happen mid-step", () => {
    const stops = step({ node: "a", unsent: [] });
    const trace = traceWith(abc, [requests("c"), requests("c"), stops, nodeEvent("timer", "b")]);
    expect(predecessorsOf(trace, circumstancesWith({ waits }))[3]).toEqual([3]);
  });

  it("precede the restart, and are not a cause of timeouts after the restart", () => {
    const trace = traceWith(abc, [
      nodeEvent("power-loss", "a"),
      nodeEvent("restart", "a"),
      step({ action: "one-way", side: ["a"] }),
      nodeEvent("timer", "b"),
    ]);
    const detectsPartitions = [null, null, null, { peer: "a", detectsPartitions: true }];
    expect(predecessorsOf(trace, circumstancesWith({ waits: detectsPartitions }))).toEqual([
      [],
      [1],
      [],
      [3],
    ]);
  });
});

describe("partitions", () => {
  const cut = step({ action: "partition", side: ["a"] });
  const heal = step({ action: "heal" });

  it("make only the deliveries over partitioned links follow the heal", () => {
    const trace = traceWith(abc, [
      cut,
      requests("b", "a Ping", "c Ping"),
      heal,
      receives("a", "b", "Ping"),
      receives("c", "b", "Ping"),
    ]);
    expect(predecessorsOf(trace)).toEqual([[], [], [1], [2, 3], [2]]);
  });

  it("in one direction do not affect the opposite direction", () => {
    const oneWay = step({ action: "one-way", side: ["a"] });
    const sends = [requests("a", "b Ping"), requests("b", "a Ping")];
    const reads = [receives("b", "a", "Ping"), receives("a", "b", "Ping")];
    const trace = traceWith(abc, [oneWay, ...sends, heal, ...reads]);
    expect(predecessorsOf(trace).slice(4)).toEqual([
      [2, 3, 4],
      [2, 3],
    ]);
  });

  it("in the initial state have no cause, and end with the heal", () => {
    const waits = [{ peer: "a", detectsPartitions: true }, null, null, null];
    const steps = [
      nodeEvent("timer", "b"),
      heal,
      receives("b", "a", "Ping"),
      receives("b", "c", "Ping"),
    ];
    const trace = { ...traceWith(abc, steps, ["a b Ping", "c b Ping"]), apart: ["a"] };
    expect(predecessorsOf(trace, circumstancesWith({ waits }))).toEqual([[], [], [1, 2], [3]]);
  });

  it("follow the previous heal of the same links", () => {
    expect(predecessorsOf(traceWith(abc, [cut, heal, cut, heal]))).toEqual([[], [1], [2], [3]]);
  });
});

describe("synchronous rounds", () => {
  const trace = traceWith(
    ["t", "a", "b"],
    [
      turns("a", 0, ["t Order"], "b Order"),
      turns("b", 0, ["t Order"], "a Order"),
      turns("a", 1, ["t", "b Order"]),
      turns("b", 1, ["t Order", "a Order"]),
    ],
  );

  it("link a turn to the turns that sent the messages it receives", () => {
    expect(predecessorsOf(trace)).toEqual([[], [], [1, 2], [1, 2]]);
  });

  it("leave a traitor's vector clock entries at zero", () => {
    expect(finalClocks(trace, predecessorsOf(trace))).toEqual({
      t: { a: 0, b: 0 },
      a: { t: 0, b: 2 },
      b: { t: 0, a: 1 },
    });
  });
});

describe("a message in flight at the end", () => {
  it("is traced to the step that sent it", () => {
    const steps = [requests("a", "b Ping"), requests("a", "b Ping"), receives("b", "a", "Ping")];
    const { waitingFor } = new Causes(traceWith(abc, steps, ["c b Ping"]), circumstancesWith());
    expect(waitingFor("b")).toEqual([2]);
    expect(waitingFor("c")).toEqual([]);
  });
});
