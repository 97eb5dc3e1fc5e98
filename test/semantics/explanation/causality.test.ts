import { describe, expect, it } from "vitest";
import { causesOf, predecessorsOf } from "../../../checks/semantics/explanation/causality.ts";
import { heardIn, pastOf } from "../../../checks/semantics/explanation/past.ts";
import { asks, befalls, gets, step, suffers, turns, under, way } from "./steps.ts";

const abc = ["a", "b", "c"];

describe("a relay of three nodes", () => {
  const relay = way(abc, [
    asks("a", "b Ping"),
    asks("c"),
    gets("b", "a", "Ping", "c Ping"),
    gets("c", "b", "Ping"),
    asks("a"),
  ]);
  const predecessors = predecessorsOf(relay);

  it("links each step to the sender of its message and to the previous step of its node", () => {
    expect(predecessors).toEqual([[], [], [1], [2, 3], [1]]);
  });

  it("leaves irrelevant steps out of the causal past", () => {
    expect(pastOf([3], predecessors)).toEqual([1, 3]);
    expect(pastOf([4], predecessors)).toEqual([1, 2, 3, 4]);
    expect(pastOf([], predecessors)).toEqual([]);
  });

  it("advances a node's vector clock only through messages", () => {
    expect(heardIn(relay, predecessors)).toEqual({
      a: { b: 0, c: 0 },
      b: { a: 1, c: 0 },
      c: { a: 1, b: 3 },
    });
  });
});

describe("a traitor's message", () => {
  const told = [asks("a", "b Vote"), asks("c"), gets("c", "b", "Vote")];
  const past = (areSigned: boolean): readonly number[] | undefined =>
    predecessorsOf({ ...way(abc, told), traitors: ["b"] }, under({ areSigned })).at(-1);

  it("causally follows the steps that sent signatures to a traitor", () => {
    expect(past(true)).toEqual([1, 2]);
  });

  it("has no cause at another node if nothing is signed", () => {
    expect(past(false)).toEqual([2]);
  });
});

describe("equal messages", () => {
  const twice = [asks("a", "b Ping"), asks("a", "b Ping")];

  it("are delivered in the order in which they were sent", () => {
    const trace = way(abc, [...twice, gets("b", "a", "Ping"), gets("b", "a", "Ping")]);
    expect(predecessorsOf(trace).slice(2)).toEqual([[1], [2, 3]]);
  });

  it("have no cause if they were in flight initially", () => {
    const trace = way(
      abc,
      [...twice, gets("b", "a", "Ping"), gets("b", "a", "Ping")],
      ["a b Ping"],
    );
    expect(predecessorsOf(trace).slice(2)).toEqual([[], [1, 3]]);
  });

  it("are no longer in flight once they are lost or discarded", () => {
    const after = (action: "drop" | "discard") => {
      const lost = befalls(action, "b", "a", "Ping");
      return predecessorsOf(way(abc, [...twice, lost, gets("b", "a", "Ping")])).slice(2);
    };
    expect(after("discard")).toEqual([[1], [2, 3]]);
    // A message loss belongs to no node.
    expect(after("drop")).toEqual([[1], [2]]);
  });

  it("gain one copy from a duplication", () => {
    const copied = befalls("duplicate", "b", "a", "Ping");
    const read = gets("b", "a", "Ping");
    const trace = way(abc, [asks("a", "b Ping"), copied, asks("c"), read, read]);
    expect(predecessorsOf(trace)).toEqual([[], [1], [], [1], [2, 4]]);
  });

  it("stay in a set network after any number of deliveries", () => {
    const read = gets("b", "a", "Ping");
    const trace = way(abc, [asks("a", "b Ping"), read, asks("a", "b Ping"), read]);
    expect(predecessorsOf(trace, under({ network: () => "set" }))[3]).toEqual([1, 2]);
    expect(predecessorsOf(trace)[3]).toEqual([2, 3]);
  });

  it("overwrite older copies in a latest network", () => {
    const sends = [asks("a", "b Ping"), asks("a", "b Ping"), gets("b", "a", "Ping")];
    expect(predecessorsOf(way(abc, sends), under({ network: () => "latest" }))[2]).toEqual([2]);
  });

  it("are lost with a crash that resets links, and while the node is down", () => {
    const trace = way(abc, [
      asks("a", "b Ping"),
      suffers("crash", "b"),
      asks("a", "b Ping"),
      suffers("restart", "b"),
      asks("a", "b Ping"),
      gets("b", "a", "Ping"),
    ]);
    expect(predecessorsOf(trace, under({ resetsLinks: true }))[5]).toEqual([4, 5]);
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
    const trace = way(abc, [together("a", "b"), together("b", "a"), gets("c", "b", "Ping")]);
    expect(predecessorsOf(trace)).toEqual([[], [1], [1, 2]]);
  });
});

describe("losses and duplications", () => {
  const lost = befalls("drop", "b", "a", "Ping");
  const sends = [asks("a", "b Ping"), asks("a", "b Pong")];

  it("do not advance the receiver's vector clock", () => {
    const heardAfter = (action: "drop" | "duplicate") => {
      const trace = way(abc, [asks("a", "b Ping"), befalls(action, "b", "a", "Ping"), asks("b")]);
      return heardIn(trace, predecessorsOf(trace))["b"];
    };
    expect(heardAfter("drop")).toEqual({ a: 0, c: 0 });
    expect(heardAfter("duplicate")).toEqual({ a: 0, c: 0 });
  });

  it("precede the delivery of later messages in a queue", () => {
    const trace = way(abc, [...sends, lost, gets("b", "a", "Pong")]);
    expect(predecessorsOf(trace, under({ network: () => "fifo" }))[3]).toEqual([2, 3]);
    expect(predecessorsOf(trace)[3]).toEqual([2]);
  });

  it("precede a failure detector that waits until no message from its peer is in flight", () => {
    const waits = [null, null, null, { peer: "a", seesCuts: false }];
    const silent = [asks("a", "b Ping"), suffers("crash", "a"), lost, suffers("timer", "b")];
    expect(predecessorsOf(way(abc, silent), under({ waits }))[3]).toEqual([2, 3]);
  });

  it("follow the restart of the receiver, which must be up", () => {
    const trace = way(abc, [asks("a", "b Ping"), suffers("restart", "b"), lost]);
    expect(predecessorsOf(trace)[2]).toEqual([1, 2]);
  });

  it("count as causes for properties that look at the inbox", () => {
    const { waitingFor } = causesOf(way(abc, [...sends, lost]), under());
    expect(waitingFor("b")).toEqual([2, 3]);
  });
});

describe("crashes", () => {
  const waits = [null, null, null, { peer: "a", seesCuts: false }];

  it("precede the failure detector that reports them", () => {
    const steps = [asks("a"), suffers("crash", "a"), asks("c"), suffers("timer", "b")];
    const trace = way(abc, steps);
    expect(predecessorsOf(trace, under({ waits }))[3]).toEqual([2]);
    expect(predecessorsOf(trace)[3]).toEqual([]);
  });

  it("do not precede the failure detector if the peer was initially down", () => {
    const trace = { ...way(abc, [asks("c"), asks("c"), asks("c"), suffers("timer", "b")]) };
    expect(predecessorsOf({ ...trace, down: ["a"] }, under({ waits }))[3]).toEqual([]);
  });

  it("precede the failure detector even if they happen mid-step", () => {
    const stops = step({ node: "a", unsent: [] });
    const trace = way(abc, [asks("c"), asks("c"), stops, suffers("timer", "b")]);
    expect(predecessorsOf(trace, under({ waits }))[3]).toEqual([3]);
  });

  it("precede the restart, and are not a cause of timeouts after the restart", () => {
    const trace = way(abc, [
      suffers("power-loss", "a"),
      suffers("restart", "a"),
      step({ action: "one-way", side: ["a"] }),
      suffers("timer", "b"),
    ]);
    const seesCuts = [null, null, null, { peer: "a", seesCuts: true }];
    expect(predecessorsOf(trace, under({ waits: seesCuts }))).toEqual([[], [1], [], [3]]);
  });
});

describe("partitions", () => {
  const cut = step({ action: "partition", side: ["a"] });
  const heal = step({ action: "heal" });

  it("make only the deliveries over partitioned links follow the heal", () => {
    const trace = way(abc, [
      cut,
      asks("b", "a Ping", "c Ping"),
      heal,
      gets("a", "b", "Ping"),
      gets("c", "b", "Ping"),
    ]);
    expect(predecessorsOf(trace)).toEqual([[], [], [1], [2, 3], [2]]);
  });

  it("in one direction do not affect the opposite direction", () => {
    const oneWay = step({ action: "one-way", side: ["a"] });
    const sends = [asks("a", "b Ping"), asks("b", "a Ping")];
    const reads = [gets("b", "a", "Ping"), gets("a", "b", "Ping")];
    const trace = way(abc, [oneWay, ...sends, heal, ...reads]);
    expect(predecessorsOf(trace).slice(4)).toEqual([
      [2, 3, 4],
      [2, 3],
    ]);
  });

  it("in the initial state have no cause, and end with the heal", () => {
    const waits = [{ peer: "a", seesCuts: true }, null, null, null];
    const steps = [suffers("timer", "b"), heal, gets("b", "a", "Ping"), gets("b", "c", "Ping")];
    const trace = { ...way(abc, steps, ["a b Ping", "c b Ping"]), apart: ["a"] };
    expect(predecessorsOf(trace, under({ waits }))).toEqual([[], [], [1, 2], [3]]);
  });

  it("follow the previous heal of the same links", () => {
    expect(predecessorsOf(way(abc, [cut, heal, cut, heal]))).toEqual([[], [1], [2], [3]]);
  });
});

describe("synchronous rounds", () => {
  const trace = way(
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
    expect(heardIn(trace, predecessorsOf(trace))).toEqual({
      t: { a: 0, b: 0 },
      a: { t: 0, b: 2 },
      b: { t: 0, a: 1 },
    });
  });
});

describe("a message in flight at the end", () => {
  it("is traced to the step that sent it", () => {
    const steps = [asks("a", "b Ping"), asks("a", "b Ping"), gets("b", "a", "Ping")];
    const { waitingFor } = causesOf(way(abc, steps, ["c b Ping"]), under());
    expect(waitingFor("b")).toEqual([2]);
    expect(waitingFor("c")).toEqual([]);
  });
});
