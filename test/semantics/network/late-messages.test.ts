/** What TCP does around a break, and what a pass assumes of it. */
import { describe, expect, it } from "vitest";
import { followLink } from "../../../checks/analyses/play/follow-link.ts";
import { check, replay } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { circumstancesOf } from "../../../checks/semantics/explanation/circumstances.ts";
import { flightsOf } from "../../../checks/semantics/explanation/flights.ts";
import {
  always,
  become,
  Schema as S,
  vocabulary,
  type Connections,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";
import retry from "../../reference/late-retry.ts";

const under = (bounds: Partial<Scenario>): Model => ({
  ...retry,
  scenarios: { only: { ...retry.scenarios["only"]!, ...bounds } },
});
const BUG = { bug: "applies-old-writes" };
const SAFETY = { properties: ["last-write-stays"] };
const HOLDS = "holds-within-bounds";
const CRASH = { crash: { server: 1 }, restart: 1 };

describe("a request that was sent before a break", () => {
  it("may be handled after those of the next connection", async () => {
    const report = await check(retry, BUG);
    const trace = report.counterexample!;
    expect(trace.length).toBe(9);
    const at = trace.steps.findIndex(({ late }) => late === 1);
    expect(trace.steps[at]).toMatchObject({
      message: { payload: { value: 1 } },
      state: { value: 1 },
    });
    expect(replay(retry, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
    const flights = flightsOf(trace, circumstancesOf(instanceOf(retry, BUG), trace.steps));
    expect(flights.find(({ ended }) => ended === at + 1)).toMatchObject({ tag: "Put", sent: 0 });
  });

  it.each(["bag", "set", "latest", "queue"] as const)("is late in a %s too", async (network) => {
    expect((await check(under({ network }), { ...BUG, ...SAFETY })).verdict).toBe("violated");
  });

  it("is late whatever the delay, the caps and the budget", async () => {
    const endless = under({ delay: 1, caps: { inFlight: 1 }, faults: { disconnect: Infinity } });
    expect((await check(endless, { ...BUG, ...SAFETY })).verdict).toBe("violated");
  });

  it("is harmless if the server closes first, or ignores old writes", async () => {
    const closing = under({
      connections: { closesFirst: ["client", "server"], readsAfterClose: [] },
    });
    for (const report of [await check(closing, { ...BUG, ...SAFETY }), await check(retry, SAFETY)])
      expect([report.verdict, report.assumptions]).toEqual([HOLDS, undefined]);
  });

  it("may be handled after the close, which a pass names if it depends on it", async () => {
    const closesFirst = ["client", "server"];
    const checked = (connections: Connections) =>
      check(under({ connections, accepts: ["no-read-after-close"] }), { ...BUG, ...SAFETY });
    expect(await checked({ closesFirst })).toMatchObject({
      verdict: HOLDS,
      assumptions: [expect.stringContaining("connections.readsAfterClose")],
    });
    expect((await checked({ closesFirst, readsAfterClose: ["server"] })).verdict).toBe("violated");
  });

  it("is found by a link that names no connection", () => {
    const moves = ["disconnect server, client", "deliver Put {value: 1} from client to server"];
    expect(followLink(retry, { model: retry.name, moves }).trace.steps.at(-1)!.late).toBe(1);
  });
});

describe("a half-open connection", () => {
  it.each(["finishes", "ends-done"])("is an assumption of %s, or breaks it", async (property) => {
    const verdictOf = async (stated: Connections) => {
      const connections = { closesFirst: ["client"], readsAfterClose: [], ...stated };
      const { verdict, assumptions } = await check(
        under({ connections, accepts: ["no-half-open"] }),
        {
          properties: [property],
        },
      );
      return [verdict, assumptions];
    };
    expect(await verdictOf({})).toEqual([HOLDS, [expect.stringContaining("eventually notice")]]);
    expect(await verdictOf({ halfOpen: ["server"] })).toEqual([HOLDS, undefined]);
    expect((await verdictOf({ halfOpen: ["client"] }))[0]).toBe("violated");
  });
});

describe("a crash", () => {
  const connections = {
    of: ["server"],
    halfOpen: [],
    closesFirst: ["client"],
    readsAfterClose: [],
  };

  it("breaks the node's connections, which are restored only after a restart", async () => {
    expect(await check(under({ faults: CRASH, connections }))).toMatchObject({ verdict: HOLDS });
    const dead = await check(under({ faults: { crash: { server: 1 } }, connections }));
    expect(dead.counterexample!.steps.map(({ action, message }) => message?.tag ?? action)).toEqual(
      ["crash", "Disconnected"],
    );
  });

  it("is also tried without losing messages, so that a budget for breaks hides no violation", async () => {
    const role = { state: S.Struct({ is: S.Literal("new", "restarted", "greeted") }), durable: [] };
    const { model, observe, rules, to } = vocabulary({
      parameters: S.Struct({}),
      roles: { client: { state: S.Struct({}) }, server: { ...role, receives: { Hello: {} } } },
    });
    const checked = (disconnect: number) =>
      check(
        model({
          name: "greeting",
          source: "none",
          population: () => ({ client: 1, server: 1 }),
          initial: {
            client: ({ nodes }) => [become({}, to(nodes.server, "Hello"))],
            server: () => [become({ is: "new" })],
          },
          rules: {
            client: rules.client({}),
            server: rules.server({
              Restart: () => become({ is: "restarted" }),
              Hello: ({ is }) => (is === "restarted" ? become({ is: "greeted" }) : null),
            }),
          },
          properties: {
            fresh: always(
              observe({ server: ({ is }) => is }),
              ({ server }) => server[0] !== "greeted",
            ),
          },
          scenarios: { only: { parameters: {}, faults: { ...CRASH, disconnect } } },
        }),
      );
    expect((await checked(0)).verdict).toBe("violated");
    expect((await checked(1)).counterexample!.relaxed!.at(-1)).toEqual({
      kind: "crash-resets-links",
    });
  });

  it("is said to break none, if a pass depends on that", async () => {
    const { Ok } = retry.rules["client"]!;
    const gives = { Ok, Disconnected: () => ({ state: { writing: 3 }, sends: [] }) };
    const hasty = {
      ...under({ faults: CRASH, accepts: ["unnoticed-crash"] }),
      rules: { ...retry.rules, client: gives },
    } as Model;
    expect(await check(hasty, SAFETY)).toMatchObject({
      verdict: HOLDS,
      assumptions: [expect.stringContaining("a crash of server breaks no connection")],
    });
    expect((await check(under({ faults: CRASH }), SAFETY)).assumptions).toBeUndefined();
  });

  it("is said to break none, if links that it resets stay in order", async () => {
    const { Ok } = retry.rules["client"]!;
    const faults = { crash: { client: 1 }, restart: 1 };
    const { client, server } = retry.vocabulary.roles;
    const Restart = ({ writing }: { writing: number }) => ({
      state: { writing },
      sends: writing === 3 ? [] : [{ to: ["server"], tag: "Put", payload: { value: writing } }],
    });
    const restarting = {
      ...under({ faults, resetsLinks: true, accepts: ["unnoticed-crash"] }),
      vocabulary: {
        ...retry.vocabulary,
        roles: { server, client: { ...client, durable: ["writing"] } },
      },
      rules: { ...retry.rules, client: { Ok, Restart } },
    } as unknown as Model;
    expect(await check(restarting, { ...BUG, ...SAFETY })).toMatchObject({
      verdict: HOLDS,
      assumptions: [expect.stringContaining("without it last-write-stays is violated")],
    });
    expect((await check(restarting, SAFETY)).assumptions).toBeUndefined();
  });
});

it("names the bound on broken connections only if breaks are unlimited", async () => {
  const endless = { faults: { disconnect: Infinity }, connections: { reroutesReplies: false } };
  const { assumptions } = await check(under(endless), SAFETY);
  expect(assumptions).toEqual([expect.stringContaining("more than 2 broken connections")]);
});

it("names what inboxEmpty makes of a broken connection", async () => {
  const observation = {
    server: (_: object, { inboxEmpty }: { inboxEmpty: boolean }) => inboxEmpty,
  };
  const properties = { any: always(observation, () => true) };
  const { assumptions } = await check({ ...retry, properties, bugs: {} });
  expect(assumptions).toEqual([expect.stringContaining("inboxEmpty is false")]);
});

it("refuses an unknown role", async () => {
  await expect(check(under({ connections: { halfOpen: ["sever"] } }))).rejects.toThrow(
    "scenario only: connections.halfOpen:",
  );
});
