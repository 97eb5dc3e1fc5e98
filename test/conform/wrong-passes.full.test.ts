/** Code that is wrong must not pass for want of being tested, and correct code must not fail. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { check, conform, reproduce } from "../../checks/index.ts";
import { asyncAdapter } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import type { Adapter, RunningNode, StartNode } from "../../impl/adapter.ts";
import {
  always,
  become,
  countdown,
  int,
  type Model,
  Schema as S,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";
import { lockNodes, timedLock } from "./timed-lock.ts";
import { withBug } from "./toys.ts";

/** A client writes once, after two units of time. The store must refuse writes without a token. */
const writes = ({ hasToken = true, crash = 0 } = {}): Model => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      client: {
        state: S.Struct({ left: countdown(3), sent: S.Boolean }),
        timers: { Send: {} },
      },
      store: {
        state: S.Struct({ written: S.Boolean, armed: S.Boolean }),
        receives: { Write: hasToken ? { token: int(0, 1) } : {} },
        requests: { Arm: {} },
      },
    },
  });
  const Write = (node: { armed: boolean }) => become({ ...node, written: true });
  return model({
    name: "writes",
    source: "a toy",
    population: () => ({ client: 1, store: 1 }),
    initial: {
      client: () => [become({ left: 2, sent: false })],
      store: () => [become({ written: false, armed: false })],
    },
    rules: {
      client: rules.client({
        Send: timeout(
          ({ left }) => left,
          ({ sent }, _, { nodes }) => {
            const write = to(nodes.store, "Write", (hasToken ? { token: 0 } : {}) as never);
            return sent ? null : become({ left: 0, sent: true }, write);
          },
        ),
      }),
      store: rules.store({ Write: hasToken ? () => null : Write, Arm: () => null }),
    },
    properties: {
      unwritten: always(observe({ store: (state) => state.written }), ({ store }) => !store[0]),
      survives: always(
        observe({ client: ({ sent }, { up }) => up || !sent }),
        ({ client }) => client[0]!,
      ),
    },
    scenarios: { only: { parameters: {}, faults: { crash: { client: crash } } } },
    bugs: {
      "writes-if-armed": {
        breaks: "unwritten",
        in: "only",
        length: 4,
        rules: {
          store: {
            Arm: (node) => become({ ...node, armed: true }),
            Write: (node) => (node.armed ? Write(node) : null),
          },
        },
      },
    },
  });
};

/** @param accepts whether it takes a write, given whether it was armed, which it does not show. */
const store =
  (accepts: (isArmed: boolean) => boolean): StartNode =>
  () => {
    let [written, isArmed] = [false, false];
    return {
      take: ({ tag }) => {
        if (tag === "Arm") isArmed = true;
        else written ||= accepts(isArmed);
        return [];
      },
      state: () => ({ written, armed: false }),
    };
  };

const client: StartNode = ({ nodes }) => {
  let [left, sent] = [2, false];
  return {
    take: () => {
      if (sent || left > 0) return [];
      sent = true;
      return [{ to: nodes["store"]!, tag: "Write", payload: { token: 0 } }];
    },
    elapse: (duration) => void (left = Math.max(0, left - duration)),
    state: () => ({ left, sent }),
  };
};

const nodesWith = (accepts: (isArmed: boolean) => boolean): Adapter => ({
  roles: { client, store: store(accepts) },
});
const [careful, careless] = [nodesWith(() => false), nodesWith(() => true)];
const lock = timedLock({}, 1);

describe("a counterexample", () => {
  it("is reproduced although the fix has added a field to a message", async () => {
    const trace = await check(writes({ hasToken: false }));
    await expect(careless).toReproduce(writes(), { trace });
    await expect(careful).not.toReproduce(writes(), { trace });
  });

  it("is reproduced by code that remembers an event without showing it", async () => {
    const bug = "writes-if-armed";
    await expect(nodesWith((isArmed) => isArmed)).toReproduce(writes(), { bug });
    await expect(careful).not.toReproduce(writes(), { bug });
  });

  it("gives correct code no message that was not sent", async () => {
    const winners = new Set<unknown>();
    const start = lockNodes().roles["client"] as StartNode;
    const watched: StartNode = (context, initial) => {
      const node = start(context, initial);
      const take: RunningNode["take"] = (event) => {
        if (event.tag === "Ok") winners.add(context.self);
        return node.take(event);
      };
      return { ...node, take };
    };
    const adapter = { roles: { ...lockNodes().roles, client: watched } };
    await expect(adapter).not.toReproduce(timedLock(), { bug: "grants-twice" });
    expect(winners.size).toBe(1);
  });

  it("has no verdict if code sends while time passes", async () => {
    const early = asyncAdapter({
      roles: {
        store: store(() => false),
        client: ({ nodes }, _, host) => {
          const [until, write] = [Date.now() + 2000, { token: 0 }];
          let sent = false;
          setTimeout(() => host.send(nodes["store"]!, "Write", write), 500);
          return {
            take: () => {
              if (sent || Date.now() < until) return;
              sent = true;
              host.send(nodes["store"]!, "Write", write);
            },
            state: () => ({ left: Math.max(0, until - Date.now()) / 1000, sent }),
          };
        },
      },
    });
    const trace = await check(writes({ hasToken: false }));
    expect(await reproduce(writes(), early, { trace })).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("client sends Write by itself"),
    });
  });

  it("has no verdict if a later step is unknown to the model, or its fault to the scenario", async () => {
    const crashing = await check(writes({ hasToken: false, crash: 1 }), {
      properties: ["survives"],
    });
    expect((await reproduce(writes(), careful, { trace: crashing })).reason).toBe(
      "step 3 cannot happen in this scenario",
    );
    const found = JSON.stringify(await check(writes({ hasToken: false })));
    const trace = JSON.parse(found.replaceAll('"Write"', '"Put"'));
    expect((await reproduce(writes(), careless, { trace })).reason).toContain(
      "step 3 does not fit the model",
    );
  });

  it("has no verdict if the property is weakened, wherever the code departs", async () => {
    const model = timedLock({ parameters: { ttl: 2, margin: 0 } });
    const lax = { exclusive: { ...model.properties["exclusive"]!, holds: () => true } };
    const [trace, changed] = [await check(model), { ...model, properties: lax }];
    const { reason } = await reproduce(changed, lockNodes("short key"), { trace });
    expect(reason).toContain("the model follows all of it");
  });

  it.each([
    [{ trace: null }, "trace: expected a report"],
    [{ trace: { counterexample: {} } }, "trace: expected a report"],
    [{ trace: { model: "other", counterexample: null } }, "the trace is of other"],
    [{ path: 0 }, "path: expected"],
    [{ bugs: "grants-twice" }, 'unknown option "bugs"'],
    ["grants-twice", "must be an object"],
  ])("is refused for the options %j", async (options, message) => {
    await expect(reproduce(lock, lockNodes(), options as never)).rejects.toThrow(message);
    await expect(expect(lockNodes()).not.toReproduce(lock, options as never)).rejects.toThrow(
      message,
    );
  });
});

describe("a comparison", () => {
  it("sees the sends that elapse returns", async () => {
    const ticking = withBug(
      careful,
      "client",
      (good, event) => good.take(event),
      (good) => ({
        elapse: (duration: number) => {
          good.elapse!(duration);
          return [{ to: "store", tag: "Write", fields: { token: 1 } }];
        },
      }),
    );
    const { difference } = await conform(writes(), ticking);
    expect(difference).toMatchObject({ event: { kind: "elapse" }, fields: ["sends"] });
  });

  it("finds code that stays silent after a connection is back", async () => {
    const heeding = (...tags: readonly string[]): Adapter => {
      const muted: StartNode = (context, initial) => {
        const node = client(context, initial);
        let isConnected = true;
        const take: RunningNode["take"] = (event) => {
          if (event.kind !== "message") return node.take(event).filter(() => isConnected);
          if (tags.includes(event.tag)) isConnected = !isConnected;
          return [];
        };
        return { ...node, take };
      };
      return { roles: { client: muted, store: "model" } };
    };
    const scenarios = { only: { parameters: {}, faults: { disconnect: 1 } } };
    const model = { ...writes(), scenarios } as Model;
    await expect(heeding()).toConformTo(model);
    for (const tag of ["Disconnected", "Reconnected"]) {
      const { difference } = await conform(model, heeding(tag));
      expect(difference).toMatchObject({ event: { tag: "Send" }, fields: ["sends"] });
    }
  });

  it("takes the payload of a reply that also copies the fields of its request", async () => {
    const copying = withBug(careful, "client", (good, event) =>
      good.take(event).map((send) => ({ ...event, ...send })),
    );
    await expect(copying).toConformTo(writes());
  });

  it("names the roles that are not told of time, and the timers whose limits stop it", async () => {
    expect((await conform(writes(), careful)).unchecked).toContain(
      "time at the role store, which has no countdown",
    );
    const limited = timedLock({ limits: { Expire: 1 } }, 1);
    expect((await conform(limited, lockNodes())).unchecked).toContain(
      "the time after Expire is due beyond its limit",
    );
    const { unchecked = [] } = await conform(lock, lockNodes());
    expect(unchecked.filter((text) => !text.includes("buffers an early"))).toHaveLength(2);
  });
});

describe("toConformTo", () => {
  const late = lockNodes("expires only on the instant");

  it.each([
    [{ random: { runs: 0 } }, "runs: expected"],
    [{ random: { run: 5 } }, 'unknown option "run"'],
    [{ maxStates: 0 }, "maxStates: expected"],
  ])("refuses %j", async (options, message) => {
    await expect(expect(late).toConformTo(lock, options as never)).rejects.toThrow(message);
  });

  it("does not pass if only the model's nodes get events", async () => {
    const adapter = {
      roles: { server: "model", client: lockNodes("expires early").roles["client"]! },
    } as const;
    await expect(expect(adapter).toConformTo(timedLock({}, 0))).rejects.toThrow(
      "none of its nodes",
    );
  });

  it("warns of nightly scenarios, and includes them in random runs", async () => {
    const slow = { ...timedLock({ faults: { pause: 1 } }, 1).scenarios["only"]!, nightly: true };
    const model = { ...lock, scenarios: { ...lock.scenarios, slow } } as Model;
    const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => written.mockRestore());
    await expect(late).toConformTo(model);
    expect(written).toHaveBeenCalledWith("timed-lock: not compared, since nightly: slow\n");
    const random = expect(lockNodes()).not.toConformTo(model, { random: { runs: 2, steps: 20 } });
    await expect(random).rejects.toThrow("no-difference-found in 2 scenarios");
  });
});
