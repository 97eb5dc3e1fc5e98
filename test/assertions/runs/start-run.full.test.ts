/** Runs that are written as tests: their steps, their errors, and checks that continue them. */
import { runInThisContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { InvalidModel } from "../../../checks/base/errors.ts";
import { PropertyViolated, StepNotEnabled } from "../../../checks/assertions/runs/errors.ts";
import { startRun } from "../../../checks/assertions/runs/start-run.ts";
import type { ScriptedRun, ScriptedRunOptions } from "../../../checks/assertions/runs/types.ts";
import "../../../checks/vitest.ts";
import { alwaysPossible, eventually, type Model } from "../../../models/language/protocol.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import { isIn, seen, walkOn } from "../../fuzz/liveness/graphs.ts";
import { FILES, modelOf, PEERS, PODS, SAGA } from "./fixtures.ts";

const saga = modelOf(SAGA);
const peers = modelOf(PEERS);
const execute = (run: ScriptedRun, code: string): unknown =>
  runInThisContext(`(run) => ${code}`)(run);

const placed = (options: ScriptedRunOptions = {}, model = saga): ScriptedRun => {
  const run = startRun(model, options);
  run.request("saga", "Place", { order: 1 });
  return run;
};

describe("a scripted run", () => {
  it("shows states, messages, the history and its trace between steps", () => {
    const run = placed();
    expect(run.inFlight).toEqual([
      { tag: "Charge", from: "saga", to: "bank", fields: { order: 1 } },
    ]);
    run.deliver("Charge", { outcome: "accepted" });
    run.crash("bank");
    expect(run.isUp("bank")).toBe(false);
    run.restart("bank");
    expect(run.state("bank")).toEqual({ charged: new Set([1]) });
    expect(run.history).toEqual({ placed: 1 });
    expect(run.story).toContain("run: 4 steps, including 1 fault");
    expect(run.violated).toEqual([]);
  });

  it("lists the candidates of an ambiguous step, and takes none", () => {
    const run = placed();
    expect(() => run.deliver("Charge")).toThrow(
      'step 2, run.deliver("Charge"), is ambiguous; write one of:\n' +
        '  run.deliver("Charge", { from: "saga", to: "bank", outcome: "accepted" });\n' +
        '  run.deliver("Charge", { from: "saga", to: "bank", outcome: "declined" });',
    );
    expect(run.counterexample.length).toBe(1);
  });

  it.each([
    ["one", 'run.expire("saga", "GiveUp", { order: 2 })', "the rule saga.GiveUp declines it"],
    ["one", 'run.deliver("Done")', "no such Done is in flight"],
    ["one", 'run.deliver("Charge", { outcome: "lost" })', "only accepted, declined"],
    ["one", '[run.crash("bank"), run.deliver("Charge")]', "bank is down"],
    ["one", '[run.crash("bank"), run.crash("saga")]', "is used up"],
    ["one", 'run.restart("bank")', "bank is up"],
    ["one", 'run.drop("Charge")', "no budget for drop of Charge"],
    ["one", 'run.discard("Charge")', "the rule bank.Charge accepts it"],
    ["one", 'run.forge("Charge")', "the run has no traitors"],
    ["one", 'run.partition(["bank"])', "the scenario has no such partition"],
    ["one", 'run.deliver("Charge", { crashAfterSending: [] })', "no budget left for this fault"],
    [
      "ordered",
      '[run.request("saga", "Place", { order: 2 }), run.deliver("Charge", { fields: { order: 2 } })]',
      "waits behind another message",
    ],
  ])("in %s, says why %s is not enabled, and lists what is", (scenario, code, reason) => {
    const take = () => execute(placed({ scenario }), code);
    expect(take).toThrow(StepNotEnabled);
    expect(take).toThrow(reason);
    expect(take).toThrow('\n  run.expire("saga", "GiveUp", { order: 1 });');
  });

  it.each([
    ['run.deliver("Charg")', 'unknown message "Charg" of orders; did you mean "Charge"?'],
    ['run.deliver("Charge", { too: "bank" })', 'unknown option "too"'],
    ['run.deliver("Charge", { fields: { ordre: 1 } })', 'unknown field "ordre" of Charge'],
    ['run.request("saga", "Place", { order: 3 })', "Place.order: expected"],
    ['run.request("saga", "GiveUp")', 'unknown request "GiveUp" of saga'],
    ['run.crash("bnak")', 'unknown node "bnak"'],
    ['run.partition("bank")', "expected a list of nodes"],
    ['run.restart("bank", { state: { open: 1 } })', 'unknown field "open" of state'],
  ])("rejects %s as an error of the test", (code, message) => {
    const take = () => execute(placed(), code);
    expect(take).toThrow(message);
    expect(take).not.toThrow(StepNotEnabled);
  });

  it("throws at the step that violates a property, or records it with goOn", () => {
    const violate = (run: ScriptedRun): void => {
      run.expire("saga", "GiveUp");
      run.deliver("Charge", { outcome: "accepted" });
    };
    expect(() => violate(placed())).toThrow(PropertyViolated);
    expect(() => violate(placed())).toThrow(/^refunded is violated after 3 steps\n\ncounterex/);

    const run = placed({ goOn: true });
    violate(run);
    run.deliver("Done");
    expect(run.violated).toEqual(["refunded"]);
  });

  it("shows the run to a rule that fails", () => {
    const run = placed({}, modelOf(SAGA, ["add(node.charged, order)", "add(node.charged, 7)"]));
    expect(() => run.deliver("Charge")).toThrow(InvalidModel);
    expect(() => run.deliver("Charge")).toThrow("bank.Charge fails in step 2");
  });

  it("needs its start to be named if there are several", () => {
    const initial = { peer1: { bit: 0 }, peer2: { bit: 1 } };
    expect(() => startRun(peers, { initial })).toThrow("initiallySent: { peer2: [] }");
    expect(
      startRun(peers, { initial, initiallySent: { peer2: [{ tag: "Bit" }] } }).inFlight,
    ).toHaveLength(1);
    expect(() => startRun(peers, { initial: { peer1: { left: 0 } } })).toThrow("no such start");
  });

  it.each([
    [{ without: ["losy"] }, 'did you mean "lossy"?'],
    [{ properties: "refunded" }, "properties: expected a list"],
    [{ timing: { unit: 2 } }, 'timing: unknown option "unit"'],
  ])("rejects the options %j", (options, message) => {
    expect(() => startRun(saga, Object(options))).toThrow(message);
  });

  it("keeps its reductions and unit of time for a check that continues it", async () => {
    const lossy = modelOf(SAGA, ["faults: { crash: 1, restart: 1 }", "lossy: true"]);
    const run = placed({ without: ["lossy"] }, lossy);
    run.drop("Charge");
    const { counterexample } = await check(lossy, { from: run });
    expect(counterexample).toMatchObject({ without: ["lossy"], length: 5 });

    const initial = { peer1: { bit: 0 }, peer2: { bit: 0 } };
    const timed = startRun(peers, { initial, scenario: "timely", timing: { resolution: 0.5 } });
    timed.elapse(0.5);
    expect(timed.counterexample.timing).toEqual({ resolution: 0.5 });
  });

  it("refuses synchronous rounds", () => {
    expect(() => startRun(oralMessages)).toThrow("synchronous rounds");
  });
});

describe("the end of a scripted run", () => {
  const cycling = walkOn({
    edges: { Walk: { 0: 1, 1: 2, 2: 1 } },
    properties: { arrives: eventually(seen, isIn(3)), possible: alwaysPossible(seen, isIn(0)) },
  });
  const walk = (run: ScriptedRun): unknown => execute(run, run.enabled[0]!);

  it("repeats a cycle until a state recurs, and checks liveness on it", () => {
    const run = startRun(cycling, { goOn: true });
    run.forever(() => walk(run));
    expect([run.violated, run.counterexample.length]).toEqual([["arrives"], 3]);
    expect(() => walk(run)).toThrow("the run has ended");
  });

  it("refuses an unfair cycle", () => {
    expect(() => startRun(cycling).forever()).toThrow("is unfair");
  });

  it("checks that a goal is still possible", () => {
    const run = startRun(cycling);
    run.assertPossible();
    walk(run);
    expect(() => run.assertPossible()).toThrow("possible is violated after 1 step");
  });
});

describe("a check from a run", () => {
  it("takes over the run's scenario and parameters, and starts at its end", async () => {
    const run = placed({ scenario: "ordered" });
    const report = await check(saga, { from: run });
    expect(report).toMatchObject({ scenario: "ordered", counterexample: { length: 3 } });
    await expect(saga).toViolate("refunded", { from: run });

    run.request("saga", "Place", { order: 2 });
    run.deliver("Charge", { outcome: "declined" });
    run.deliver("Charge", { outcome: "declined" });
    await expect(saga).toHold({ from: run, properties: ["refunded"] });
    await expect(saga).toHold({ from: placed({ parameters: { patience: 1 } }) });
  });

  it("checks only the properties that the run has checked", async () => {
    const { properties } = await check(saga, { from: placed({ properties: ["charges"] }) });
    expect(properties.map(({ name }) => name)).toEqual(["charges"]);
    const more = { from: placed({ properties: ["charges"] }), properties: ["refunded"] };
    await expect(check(saga, more)).rejects.toThrow("the run has not checked refunded");
  });

  it.each([
    "within: within(observe({ saga: ({ open }) => open.size }), (all) => !all.saga[0])",
    "caps: { inFlight: 1 }",
  ])("is vacuous after a run or trace that ends outside %s", async (bound) => {
    const bounded = modelOf(SAGA, ["faults: { crash: 1, restart: 1 }", bound]);
    const run = placed({}, bounded);
    run.request("saga", "Place", { order: 2 });
    for (const from of [run, { counterexample: run.counterexample }])
      expect(await check(bounded, { from })).toMatchObject({
        verdict: "vacuous",
        vacuity: ["the trace ends outside the bounds, so no step follows it"],
      });
  });

  it("refuses another scenario, and a run that has already violated a property", async () => {
    const run = placed({ goOn: true });
    await expect(check(saga, { from: run, scenario: "ordered" })).rejects.toThrow(
      "another scenario",
    );
    await expect(check(peers, { from: run })).rejects.toThrow("the run is of orders");
    run.expire("saga", "GiveUp");
    run.deliver("Charge", { outcome: "accepted" });
    await expect(check(saga, { from: run })).rejects.toThrow("already violated refunded");
  });
});

describe("the enabled steps of a run", () => {
  const start = { initial: { peer1: { bit: 0 }, peer2: { bit: 1 } }, initiallySent: { peer2: [] } };
  // Joint steps cannot be combined with connections.
  const connected = modelOf(PEERS, [/joint: \{[^]*?\n {2}\},/.exec(PEERS)![0], ""]);
  const cases: readonly (readonly [string, Model, ScriptedRunOptions])[] = [
    [
      "crash( crashAfterSending restart pause resume drift elapse joint",
      peers,
      { ...start, scenario: "nodes" },
    ],
    [
      "drop duplicate discard partition( partitionOneWay heal",
      peers,
      { ...start, scenario: "links" },
    ],
    ["disconnect Disconnected Reconnected", connected, { ...start, scenario: "sockets" }],
    ["stabilise elapse deliver", peers, { ...start, scenario: "timely" }],
    ["losePower interrupted WriteBack", modelOf(FILES), {}],
    ["brokenWatch lostReply staleList PodsListed", modelOf(PODS), {}],
  ];

  it.each(cases)("can be pasted as code: %s", (words, model, options) => {
    const taken: string[] = [];
    // Each walk prefers the steps that have been taken least often.
    const timesTaken = (code: string): number => taken.filter((other) => other === code).length;
    for (let walk = 0; walk < 12; walk++) {
      const run = startRun(model, { ...options, goOn: true });
      for (let length = 0; length < 8; length++) {
        const { enabled } = run;
        expect(new Set(enabled).size).toBe(enabled.length);
        const [code] = enabled.toSorted((a, b) => timesTaken(a) - timesTaken(b));
        if (code === undefined) break;
        execute(run, code);
        taken.push(code);
      }
    }
    expect(words.split(" ").filter((word) => !taken.join().includes(word))).toEqual([]);
  });

  it("include a message that arrives after its connection has broken", () => {
    const run = startRun(connected, { ...start, scenario: "sockets" });
    run.request("peer2", "Tell");
    run.disconnect("peer2", "peer1");
    expect(run.enabled).toContain('run.deliver("Bit", { from: "peer2", to: "peer1", late: 1 })');
    run.deliver("Bit", { late: 1 });
  });

  it("tell equal messages apart by their age, and by the restarts of a store's client", () => {
    const run = startRun(peers, { ...start, scenario: "timely" });
    run.stabilise();
    run.request("peer2", "Tell");
    run.elapse(1);
    run.request("peer2", "Tell");
    run.deliver("Bit", { age: 0 });
    expect(() => run.deliver("Bit", { age: 0 })).toThrow(StepNotEnabled);
    run.deliver("Bit", { age: 1 });

    const pods = startRun(modelOf(PODS));
    pods.crash("controller");
    pods.restart("controller");
    pods.deliver("List", { restarts: 0 });
    pods.deliver("PodsListed");
    expect(pods.state("controller")).toEqual({ cache: new Set() });
    pods.deliver("List", { restarts: 1 });
    pods.deliver("PodsListed");
    expect(pods.state("controller")).toEqual({ cache: new Set(["a"]) });
  });

  it("include each subset of the messages that leave before a crash in mid-step", () => {
    const run = startRun(peers, start);
    const sending = (fields: object) => () =>
      run.request(
        "peer1",
        "Tell",
        {},
        { crashAfterSending: [{ tag: "Bit", fields: { ...fields } }] },
      );
    expect(sending({})).toThrow("fields: { bits: new Set([0]) }");
    sending({ bits: new Set([1]) })();
    expect(run.inFlight).toMatchObject([{ fields: { bits: new Set([1]) } }]);
    expect(run.isUp("peer1")).toBe(false);
  });
});
