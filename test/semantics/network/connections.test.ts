/** Connections that break, between a sender of numbered messages and their receiver. */
import { describe, expect, it } from "vitest";
import { check, replay } from "../../../checks/index.ts";
import {
  always,
  alwaysStep,
  become,
  eventually,
  int,
  list,
  NodeId,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";

const Link = S.Literal("first", "broken", "second");
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    sender: { state: S.Struct({ sent: int(0, 2), link: Link }), requests: { Send: {} } },
    receiver: {
      state: S.Struct({
        got: list(S.Struct({ number: int(1, 2), on: Link, at: Link }), 2),
        link: Link,
      }),
      receives: { Data: { number: int(1, 2), on: Link } },
    },
  },
});

const sender = rules.sender({
  Send: ({ sent, link }, _, { nodes }) =>
    sent < 2
      ? become({ sent: sent + 1, link }, to(nodes.receiver, "Data", { number: sent + 1, on: link }))
      : null,
  Disconnected: (node) => become({ ...node, link: "broken" }),
  Reconnected: (node) => become({ ...node, link: "second" }),
});
const receiver = rules.receiver({
  Data: ({ got, link }, { number, on }) =>
    become({ got: [...got, { number, on, at: link }], link }),
  Disconnected: (node) => become({ ...node, link: "broken" }),
  Reconnected: (node) => become({ ...node, link: "second" }),
});

const got = observe({ receiver: (node) => node.got });
const links = observe({ sender: ({ link }) => link, receiver: ({ link }) => link });
const streaming = model({
  name: "streaming",
  source: "none",
  population: () => ({ sender: 1, receiver: 1 }),
  initial: {
    sender: () => [become({ sent: 0, link: "first" })],
    receiver: () => [become({ got: [], link: "first" })],
  },
  rules: { sender, receiver },
  properties: {
    "no-gap": always(got, ({ receiver: [all = []] }) =>
      all.every(({ number }, at) => number === at + 1),
    ),
    "same-connection": always(got, ({ receiver: [all = []] }) =>
      all.every(({ on, at }) => on === at && on !== "broken"),
    ),
    "in-step": always(
      links,
      (seen) => !(seen.sender[0] === "second" && seen.receiver[0] === "first"),
    ),
    unbroken: always(links, (seen) => seen.sender[0] !== "broken"),
    "not-reconnected": always(links, (seen) => seen.sender[0] !== "second"),
    "both-arrive": eventually(got, ({ receiver: [all = []] }) => all.length === 2),
  },
  scenarios: { only: { parameters: {} } },
});

const under = (bounds: Partial<Scenario>, of: Model = streaming): Model => ({
  ...of,
  scenarios: { only: { parameters: {}, network: "fifo", faults: { disconnect: 1 }, ...bounds } },
});
const checked = (of: Model, property: string) => check(of, { properties: [property] });
const HOLDS = "holds-within-bounds";

describe("a connection that breaks", () => {
  it("may never deliver what is in flight, and a trace of that replays", async () => {
    const report = await checked(under({}), "no-gap");
    expect(report.counterexample!.pending).toMatchObject([{ tag: "Data", payload: { number: 1 } }]);
    expect(replay(under({}), JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
    expect((await checked(under({ faults: {} }), "no-gap")).verdict).toBe(HOLDS);
    expect((await checked(under({}), "both-arrive")).verdict).toBe("violated");
  });

  it.each(["fifo", "bag", "set", "latest"] as const)(
    "delivers a message only on its own connection, to an end that closes first: %s",
    async (network) => {
      const Data = ({ link }: { link: string }, { number, on }: { number: number; on: string }) =>
        become({ got: [{ number, on, at: link }], link });
      const latest = {
        ...streaming,
        rules: { sender, receiver: { ...receiver, Data } },
      } as unknown as Model;
      const closing = under(
        { network, connections: { closesFirst: ["sender", "receiver"], readsAfterClose: [] } },
        latest,
      );
      expect((await checked(closing, "same-connection")).verdict).toBe(HOLDS);
      expect((await checked(under({ network }, latest), "same-connection")).verdict).toBe(
        "violated",
      );
    },
  );

  it("lets one end reconnect before the other has noticed", async () => {
    const { counterexample } = await checked(under({}), "in-step");
    expect(counterexample!.steps.map(({ action, message }) => message?.tag ?? action)).toEqual([
      "disconnect",
      "Disconnected",
      "Reconnected",
    ]);
  });

  it("is closed first by the end that speaks first, and a pass says if it needs that", async () => {
    const inOrder = alwaysStep(
      links,
      (before, after) => before.sender[0] !== "second" || after.sender[0] !== "broken",
    );
    const ordered = { ...streaming, properties: { inOrder } } as Model;
    expect(await check(under({ accepts: ["closes-first"] }, ordered))).toMatchObject({
      verdict: HOLDS,
      assumptions: [
        expect.stringContaining(
          "sender closes a broken connection before it reconnects (without it inOrder",
        ),
      ],
    });
    const stating = (...closesFirst: string[]) =>
      check(under({ connections: { closesFirst } }, ordered));
    expect((await stating("sender")).assumptions).toBeUndefined();
    expect((await stating()).verdict).toBe("violated");
  });

  it("loses the reply to a late message, and a pass says if it needs that", async () => {
    const { roles } = streaming.vocabulary;
    const echoed = { ...roles["sender"]!, receives: { Echo: { on: Link } } };
    const Echo = ({ link }: { link: string }, { on }: { on: string }) =>
      on === link ? null : become({ sent: 2, link: "first" });
    const Data = (node: object, { from, on }: { from: string; on: string }) => ({
      state: node,
      sends: [{ to: [from], tag: "Echo", payload: { on } }],
    });
    const stays = alwaysStep(links, (_, after) => after.sender[0] !== "first");
    const echoing = {
      ...streaming,
      vocabulary: { ...streaming.vocabulary, roles: { ...roles, sender: echoed } },
      rules: { sender: { ...sender, Echo }, receiver: { Data } },
      properties: { stays },
    } as unknown as Model;
    const stated = { closesFirst: ["sender"], readsAfterClose: [] };
    expect(
      await check(under({ connections: stated, accepts: ["no-rerouted-reply"] }, echoing)),
    ).toMatchObject({
      verdict: HOLDS,
      assumptions: [expect.stringContaining("connections.reroutesReplies")],
    });
    const rerouting = under({ connections: { ...stated, reroutesReplies: true } }, echoing);
    expect((await check(rerouting)).verdict).toBe("violated");
  });

  it("is noticed behind a partition, but not restored there", async () => {
    const apart = under({ apart: ["receiver"] });
    expect((await checked(apart, "unbroken")).verdict).toBe("violated");
    expect((await checked(apart, "not-reconnected")).verdict).toBe(HOLDS);
  });

  it("is restored even if the rules of its notices decline, or are missing", async () => {
    const { Data } = receiver;
    const declining = { sender: { ...sender, Disconnected: () => null }, receiver: { Data } };
    const deaf = under({}, { ...streaming, rules: declining } as unknown as Model);
    expect((await checked(deaf, "no-gap")).verdict).toBe("violated");
  });

  it("leaves no message in flight that counts against a cap", async () => {
    const capped = under({ caps: { inFlight: 2 } });
    expect((await checked(capped, "no-gap")).verdict).toBe("violated");
  });

  it("does not keep a failure detector from suspecting a peer that is down", async () => {
    const { roles } = streaming.vocabulary;
    const watching = { ...roles["sender"]!, timers: { GiveUp: { peer: NodeId } } };
    const GiveUp = ({ link }: { link: string }) =>
      link === "broken" ? become({ sent: 0, link: "second" }) : null;
    const giving = {
      ...streaming,
      vocabulary: { ...streaming.vocabulary, roles: { ...roles, sender: watching } },
      rules: { sender: { ...sender, GiveUp }, receiver },
    } as unknown as Model;
    const away = under({ perfect: ["GiveUp"], down: ["receiver"], apart: ["receiver"] }, giving);
    const report = await checked(away, "not-reconnected");
    expect(report.counterexample!.steps.at(-1)!.rule).toBe("sender.GiveUp");
  });

  it("replays a trace in which it matters whose budget a break spends", async () => {
    const role = { state: S.Struct({ cut: S.Boolean }), receives: { Hello: {} } };
    const three = vocabulary({ parameters: S.Struct({}), roles: { a: role, b: role, c: role } });
    const each = <T>(part: T) => ({ a: part, b: part, c: part });
    const star = three.model({
      name: "star",
      source: "none",
      population: () => each(1),
      initial: each(() => [become({ cut: false })]),
      rules: each({
        Hello: () => null,
        Disconnected: (_: object, { from }: { from: string }) =>
          from === "a" ? become({ cut: true }) : null,
      }),
      properties: {
        reached: always(
          three.observe(each(({ cut }: { cut: boolean }) => cut)),
          ({ b, c }) => !(b[0] && c[0]),
        ),
      },
      scenarios: { only: { parameters: {}, faults: { disconnect: { a: 1, b: 1 } } } },
    });
    const report = await check(star);
    const [first, second, ...rest] = report.counterexample!.steps.toSorted(
      (one, other) =>
        other.action.localeCompare(one.action) || other.node!.localeCompare(one.node!),
    );
    expect([first!.node, second!.node]).toEqual(["b", "a"]);
    const counterexample = { ...report.counterexample!, steps: [first!, second!, ...rest] };
    expect(replay(star, { ...report, counterexample }).outcome).toBe("violates");
  });

  it("makes partial-order reduction step aside", async () => {
    const { fallbacks } = await checked(under({ reduce: true }), "same-connection");
    expect(fallbacks).toMatchObject([{ reason: expect.stringContaining("connection") }]);
  });

  it("is refused in a lossy network, and if the model has a message of a notice's name", async () => {
    await expect(check(under({ lossy: true }))).rejects.toThrow("leave out lossy");
    const { roles } = streaming.vocabulary;
    const declaring = { ...roles["sender"]!, receives: { Disconnected: {} } };
    const vocabulary = { ...streaming.vocabulary, roles: { ...roles, sender: declaring } };
    await expect(check(under({}, { ...streaming, vocabulary }))).rejects.toThrow(
      "role sender must not declare them",
    );
  });
});
