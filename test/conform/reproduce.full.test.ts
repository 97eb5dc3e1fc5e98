/** Runs counterexamples of a model against implementations. */
import { describe, expect, it } from "vitest";
import { check, reproduce } from "../../checks/index.ts";
import { reproductionEnding } from "../../checks/reports/conform/reproduction-ending.ts";
import { recordedOf } from "../../checks/semantics/traces/recorded.ts";
import "../../checks/vitest.ts";
import type { Adapter } from "../../impl/adapter.ts";
import { atQuiescence, eventually, type Model } from "../../models/language/protocol.ts";
import { lockNodes, timedLock } from "./timed-lock.ts";
import { askers, questions, withBug } from "./toys.ts";

const model = timedLock();
const trace = await check(model, { bug: "grants-twice" });
const twice = lockNodes("grants twice");
const verdictOf = async (adapter: Adapter) => reproduce(model, adapter, { trace });

describe("an implementation with the bug", () => {
  it("reproduces the violation from a report, a recorded trace, a path and the bug's name", async () => {
    const bug = "grants-twice";
    const sources = [
      { trace },
      { trace: recordedOf(trace, [])! },
      { path: trace.counterexample!.path!, bug },
      { bug },
    ];
    for (const source of sources)
      expect(await reproduce(model, twice, source)).toMatchObject({
        verdict: "violated",
        property: "exclusive",
        departure: null,
        trace: { length: 6 },
      });
  });

  it("reproduces it with states of its own, which the trace shows", async () => {
    const hasty = withBug(twice, "client", (good, event) => {
      const sends = good.take(event);
      if (event.tag === "Lock") good.elapse!(1);
      return sends;
    });
    const reproduction = await verdictOf(hasty);
    expect(reproduction).toMatchObject({ verdict: "violated", departure: { step: 1 } });
    expect(reproduction.trace.steps[0]!.state).toEqual({ phase: "asked", left: 3 });
  });

  it("reproduces a trace that the model has been fixed against", async () => {
    const fixed = { ...model, bugs: {} };
    expect(await reproduce(fixed, twice, { trace: { ...trace, bug: null } })).toMatchObject({
      verdict: "violated",
    });
  });
});

describe("an implementation without the bug", () => {
  it("departs from the run, and the text says how and how little that shows", async () => {
    const reproduction = await verdictOf(lockNodes());
    expect(reproduction).toMatchObject({
      verdict: "nothing-found",
      departure: { node: "server", how: "ignores the event", actual: { sends: [] } },
    });
    expect(reproductionEnding("m", reproduction)).toMatchObject({
      kind: "sample",
      notCovered: [expect.stringContaining("may still violate exclusive")],
    });
  });

  it("stops time where its timer is due", async () => {
    expect(await reproduce(model, lockNodes(), { bug: "never-expires" })).toMatchObject({
      verdict: "nothing-found",
      departure: { how: "a timer is due, so time cannot pass" },
    });
  });
});

it("runs the implementation with sets that compare by identity, unlike a rule", async () => {
  const sizes = new Set<number>();
  const probing = withBug(twice, "server", (good, event) => {
    sizes.add(new Set([{}]).add({}).size);
    return good.take(event);
  });
  await reproduce(model, probing, { bug: "never-expires" });
  expect([...sizes]).toEqual([2]);
});

describe("no pass", () => {
  const throwing = withBug(lockNodes(), "server", () => JSON.parse("{"));
  const deaf = (role: string) => withBug(lockNodes(), role, () => []);

  it.each([
    ["throws", throwing, "server fails at step"],
    ["returns nonsense", withBug(lockNodes(), "server", () => 7), "expected a list"],
    ["leaves the run before the bug", deaf("client"), "it leaves the run at step 1, but"],
    [
      "has the bug, but leaves the run elsewhere",
      withBug(twice, "client", (good, event) => (event.tag === "Ok" ? [] : good.take(event))),
      "it leaves the run at step",
    ],
    [
      "leaves the role with the bug to the model",
      { roles: { ...twice.roles, server: "model" } },
      "which the model plays",
    ],
  ] as const)("for an adapter that %s", async (_, adapter, reason) => {
    expect(await verdictOf(adapter)).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining(reason),
    });
  });

  it("for an adapter that ignores everything, if the model still has the bug", async () => {
    const careless = timedLock({ parameters: { ttl: 2, margin: 0 } });
    const silent = withBug(deaf("client"), "server", () => []);
    expect((await reproduce(careless, lockNodes())).verdict).toBe("violated");
    expect((await reproduce(careless, silent)).reason).toBe("it ignores every event of the run");
  });

  it("if the property has changed, or there is no counterexample", async () => {
    const lax = { ...model.properties["exclusive"]!, holds: () => true };
    const changed = { ...model, properties: { exclusive: lax } };
    expect((await reproduce(changed, twice, { trace })).verdict).toBe("unknown");
    await expect(reproduce(model, twice)).rejects.toThrow("there is no counterexample to run");
    await expect(reproduce(model, twice, { trace, bug: "x" })).rejects.toThrow("its own bug");
  });
});

describe("a run that violates its property by ending", () => {
  const phases = { asker: ({ phase }: { phase: string }) => phase };
  const hasEnded = ({ asker }: { asker: readonly string[] }) => asker[0] !== "asking";

  it.each([atQuiescence, eventually])(
    "is reproduced only by code that is stuck too",
    async (kind) => {
      const base = questions(1, 1);
      const isOver = (seen: never) =>
        kind === eventually ? (seen as { asker: string[] }).asker[0] === "gave-up" : hasEnded(seen);
      const stuck = {
        ...base,
        scenarios: { only: { parameters: {}, faults: { crash: { answerer: 1 } } } },
        properties: { ends: kind(phases as never, isOver as never) },
        rules: {
          ...base.rules,
          asker: { ...base.rules["asker"], GiveUp: () => null, Answer: () => null },
        },
      } as Model;
      const ignoring = (...tags: readonly string[]) =>
        withBug(askers, "asker", (good, event) =>
          tags.includes(event.tag) ? [] : good.take(event),
        );
      expect((await reproduce(stuck, ignoring("GiveUp", "Answer"))).verdict).toBe("violated");
      expect(await reproduce(stuck, ignoring("Answer"))).toMatchObject({
        verdict: "nothing-found",
        departure: { node: "asker", how: "goes on with GiveUp, where the run ends" },
      });
    },
  );
});

describe("the matchers", () => {
  it("toReproduce needs evidence with and without not", async () => {
    await expect(twice).toReproduce(model, { trace });
    await expect(lockNodes()).not.toReproduce(model, { trace });
    await expect(expect(twice).not.toReproduce(model, { trace })).rejects.toThrow(
      "violates exclusive",
    );
    const throwing = withBug(twice, "server", () => JSON.parse("{"));
    await expect(expect(throwing).not.toReproduce(model, { trace })).rejects.toThrow("it throws");
    await expect(expect(throwing).toReproduce(model, { trace })).rejects.toThrow("it throws");
  });

  it("toConformTo compares every scenario, and fails on a limit or a misspelt option", async () => {
    const { scenarios } = timedLock({ faults: { pause: 1 } }, 1);
    const alone = timedLock({}, 1);
    const both = { ...alone, scenarios: { ...alone.scenarios, pauses: scenarios["only"]! } };
    const late = lockNodes("expires only on the instant");
    await expect(late).toConformTo(both, { scenario: "only" });
    await expect(expect(late).toConformTo(both)).rejects.toThrow(
      /differs in pauses[^]*then client/,
    );
    const limited = expect(lockNodes()).not.toConformTo(alone, { maxStates: 2 });
    await expect(limited).rejects.toThrow("budget-exceeded");
    await expect(expect(late).toConformTo(both, { runs: 1 } as object)).rejects.toThrow("runs");
  });
});
