/** Each power of a traitor, and each limit on one, in the naive adversary and in every method. */
import { describe, expect, it } from "vitest";
import { check, type CheckReport, replay, simulate, UsageError } from "../../checks/index.ts";
import { become, type Joint, type Model } from "../../models/language/protocol.ts";
import { exploreNaively } from "./adversary.ts";
import { TooMuchWork } from "./closure.ts";
import { countsUpTo, hears, never, type Power } from "./power.ts";
import { MANY_COPIES, POWERS_IN_ROUNDS, THREE_COPIES } from "./powers-in-rounds.ts";
import { POWERS_OF_TRAITORS } from "./powers-of-traitors.ts";
import { BLANK, change, modelOfToy, type Toy } from "./toy.ts";

const VERDICTS = {
  holds: "holds-within-bounds",
  met: "holds-within-bounds",
  violated: "violated",
  "not-met": "vacuous",
};

const assumedBy = ({ assumed = [] }: CheckReport): string[] => assumed.map(({ kind }) => kind);

const replayed = (model: Model, report: object) =>
  replay(model, JSON.parse(JSON.stringify(report)) as Parameters<typeof replay>[1]).outcome;

const withoutTraitors = (toy: Toy): Toy => ({ ...toy, traitors: 0 });

const expectKnownAnswer = (power: Power, model: Model, report: CheckReport): void => {
  const { verdict, properties, problem } = report;
  expect({ problem, verdict, status: properties[0]?.status }).toEqual({
    problem: null,
    verdict: VERDICTS[power.status],
    status: power.status,
  });
  if (verdict === "violated") expect(replayed(model, report)).toBe("violates");
};

describe.each([true, false])("synchronous: %s", (inRounds) => {
  const powers = [...POWERS_OF_TRAITORS, ...POWERS_IN_ROUNDS].filter(
    ({ only }) => only !== (inRounds ? "without rounds" : "in rounds"),
  );

  describe.each(powers.map((power) => [power.claim, power] as const))("%s", (_, power) => {
    const { status, copies = 4, scenario: { inboxOrder } = {} } = power;
    const model = modelOfToy(power, inRounds);

    it("for the naive adversary", () => {
      expect(exploreNaively(model, { copies }).statuses).toEqual({ tested: status });
      if (status !== "violated") return;
      const { statuses } = exploreNaively(modelOfToy(withoutTraitors(power), inRounds));
      expect(statuses).toEqual({ tested: power.failsAnyway ? "violated" : "holds" });
    });

    it("for the search", async () => {
      const report = await check(model);
      expectKnownAnswer(power, model, report);

      const lies = typeof power.lies === "object" ? power.lies[inRounds ? 0 : 1] : power.lies;
      if (lies !== undefined) expect(report.counterexample?.lies).toBe(lies);
      if (status === "violated") return;

      const assumes: Record<string, boolean> = { "few-copies": false, ...power.assumes };
      if (inRounds && inboxOrder === undefined)
        assumes["inbox-order"] ??=
          exploreNaively(model, { copies, inboxOrder: "any" }).statuses["tested"] !== status;
      const named = Object.keys(assumes).map((kind) => [kind, assumedBy(report).includes(kind)]);
      expect(Object.fromEntries(named)).toEqual(assumes);
    });

    if (!inRounds) return;

    if (inboxOrder === "any") {
      if (status !== "violated") return;
      it("has no pass from a method that does not support any order", async () => {
        const verdict = await check(model, { method: "abstraction" }).then(
          (report) => report.verdict,
          (error: unknown) => (error instanceof UsageError ? "refused" : error),
        );
        expect(["refused", "violated"]).toContain(verdict);
      });
      return;
    }

    it("for the abstraction", async () => {
      const report = await check(model, { method: "abstraction" });
      expectKnownAnswer(power, model, report);
      for (const [kind, isNamed] of Object.entries(power.assumes ?? {}))
        if (isNamed) expect(assumedBy(report)).toContain(kind);
    });

    // Random runs decide neither witnesses nor what stays possible.
    if (["sometimes", "alwaysPossible"].includes(model.properties["tested"]!.kind)) return;
    if (power.isRare) return;

    it("for simulation", async () => {
      const isViolated = status === "violated";
      const report = await simulate(model, {
        guided: false,
        seed: 1,
        runs: isViolated ? 5_000 : 50,
      });
      const isBounded = report.assumed?.some(({ kind }) => kind === "few-copies") === true;
      if (isBounded && report.verdict === "nothing-found") return;
      expect(report.verdict).toBe(isViolated ? "violated" : "nothing-found");
      if (isViolated) expect(replayed(model, report)).toBe("violates");
    });
  });
});

describe("a relay that forwards every message", () => {
  it("violates a property that needs 20 copies", async () => {
    const model = modelOfToy(MANY_COPIES, true);
    expect(exploreNaively(model, { copies: 20 }).statuses).toEqual({ tested: "violated" });
    expect(exploreNaively(model, { copies: 19 })).toEqual({
      statuses: { tested: "holds" },
      isCut: true,
    });

    for (const method of ["search", "abstraction"] as const) {
      const report = await check(model, { method });
      expect(replayed(model, report)).toBe("violates");
    }
  });

  it("multiplies a traitor's message without rounds too", async () => {
    const model = modelOfToy(THREE_COPIES, false);
    expect(exploreNaively(model).statuses).toEqual({ tested: "violated" });
    expect((await check(model, { maxStates: 1_000 })).verdict).toBe("violated");
  });
});

// The naive adversary has no crashes and no joint steps, so the control is the loyal model.
describe("a traitor", () => {
  const toy: Toy = {
    roles: { sender: {}, receiver: hears(() => null) },
    traitors: { sender: 1 },
    properties: never(({ count }) => count === 1),
  };
  const reportsOf = async (more: Partial<Toy>) => ({
    loyal: await check(modelOfToy(withoutTraitors({ ...toy, ...more }), false)),
    traitor: await check(modelOfToy({ ...toy, ...more }, false)),
  });

  it("does not crash", async () => {
    const { loyal, traitor } = await reportsOf({ scenario: { faults: { crash: { sender: 1 } } } });
    expect([loyal.states, traitor.states]).toEqual([2, 1]);
  });

  it("takes no part in a joint step", async () => {
    const Meet: Joint = {
      role: "receiver",
      with: "sender",
      rule: (_, partners) => ({
        node: change(BLANK, { count: 1 }),
        partners: partners.map((partner) => become(partner)),
      }),
    };
    const { loyal, traitor } = await reportsOf({ more: { joint: { Meet } } });
    expect([loyal, traitor].map(({ properties }) => properties[0]!.status)).toEqual([
      "violated",
      "holds",
    ]);
  });
});

describe("the naive adversary", () => {
  const toy: Toy = {
    roles: { sender: {}, receiver: hears(countsUpTo(9)) },
    traitors: 1,
    properties: never(() => false),
  };

  it("gives no answer after its work is used up", () => {
    expect(() => exploreNaively(modelOfToy(toy, true), { work: 50 })).toThrow(TooMuchWork);
  });

  it("refuses a scenario that it would misread", () => {
    const model = modelOfToy({ ...toy, scenario: { network: "fifo" } }, false);
    expect(() => exploreNaively(model)).toThrow("network: not supported");
  });
});
