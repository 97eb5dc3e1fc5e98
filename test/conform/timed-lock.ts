/** A lock that expires by the clock: its model, and an implementation with bugs to switch on. */
import type { Adapter, RunningNode, StartNode } from "../../impl/adapter.ts";
import {
  always,
  become,
  countdown,
  int,
  type Model,
  type Scenario,
  Schema as S,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ ttl: int(1, 999), margin: int(0, 999) }),
  roles: {
    server: {
      state: S.Struct({ key: countdown("ttl") }),
      durable: ["key"],
      receives: { Set: {} },
    },
    client: {
      state: S.Struct({
        phase: S.Literal("idle", "asked", "holding"),
        left: countdown("ttl"),
      }),
      receives: { Ok: {} },
      timers: { Expire: {} },
      requests: { Lock: {} },
    },
  },
});

const holds = observe({ client: ({ phase }) => phase === "holding" });

export const timedLock = (scenario: Partial<Scenario> = {}, clients = 2): Model =>
  model({
    name: "timed-lock",
    source: "a toy",
    population: () => ({ server: 1, client: clients }),
    initial: {
      server: () => [become({ key: 0 })],
      client: () => [become({ phase: "idle", left: 0 })],
    },
    rules: {
      server: rules.server({
        Set: ({ key }, { from }, { parameters: { ttl } }) =>
          key === 0 ? become({ key: ttl }, to(from, "Ok")) : null,
      }),
      client: rules.client({
        Lock: ({ phase }, _, { nodes, parameters: { ttl, margin } }) =>
          phase === "idle"
            ? become({ phase: "asked", left: ttl - margin }, to(nodes.server, "Set"))
            : null,
        Ok: ({ left }) => become({ phase: left > 0 ? "holding" : "idle", left }),
        Expire: timeout(
          ({ left }) => left,
          ({ phase }) => (phase === "holding" ? become({ phase: "idle", left: 0 }) : null),
        ),
      }),
    },
    properties: { exclusive: always(holds, ({ client }) => client.filter(Boolean).length <= 1) },
    scenarios: { only: { parameters: { ttl: 5, margin: 1 }, ...scenario } } as never,
    bugs: {
      "never-expires": {
        breaks: "exclusive",
        in: "only",
        length: 8,
        rules: { client: { Expire: () => null } },
      },
      "grants-twice": {
        breaks: "exclusive",
        in: "only",
        length: 6,
        rules: {
          server: {
            Set: (_, { from }, { parameters: { ttl } }) => become({ key: ttl }, to(from, "Ok")),
          },
        },
      },
    },
  });

export type LockBug =
  | "long key"
  | "short key"
  | "grants early"
  | "grants twice"
  | "grants late"
  | "counts from 0"
  | "stores the time left"
  | "counts calls"
  | "expires early"
  | "expires only on the instant";

export type LockParameters = Readonly<Record<"ttl" | "margin", number>>;

/** Keeps the instant at which the key expires, on a clock that outlives the process. */
const server =
  (bug: LockBug | null): StartNode<LockParameters> =>
  ({ parameters: { ttl } }) => {
    const run = (now: number, until: number): RunningNode => {
      let since = now;
      const life = ttl - Number(bug === "short key");
      const slack = { "grants early": 1, "grants twice": ttl, "grants late": -1 }[String(bug)] ?? 0;
      return {
        take: ({ tag, from }) => {
          if (tag !== "Set" || until - now > slack) return [];
          since = now;
          until = (bug === "counts from 0" ? 0 : now) + life + Number(bug === "long key");
          return [{ to: [from!], tag: "Ok", payload: {} }];
        },
        elapse: (duration) => void (now += bug === "counts calls" ? 1 : duration),
        state: () => ({ key: Math.min(ttl, Math.max(0, until - now)) }),
        restarted: () => run(now, bug === "stores the time left" ? now + until - since : until),
      };
    };
    return run(0, -1);
  };

const client =
  (bug: LockBug | null): StartNode<LockParameters> =>
  ({ nodes, parameters: { ttl, margin } }) => {
    let [phase, now, until] = ["idle", 0, 0];
    const hasExpired = (): boolean => {
      if (bug === "expires only on the instant") return now === until;
      return until - now <= (bug === "expires early" ? 2 : 0);
    };
    return {
      take: ({ tag }) => {
        if (tag === "Ok") phase = now < until ? "holding" : "idle";
        if (tag === "Expire" && phase === "holding" && hasExpired()) [phase, until] = ["idle", now];
        if (tag !== "Lock" || phase !== "idle") return [];
        [phase, until] = ["asked", now + ttl - margin];
        return [{ to: nodes["server"]!, tag: "Set", payload: {} }];
      },
      elapse: (duration) => void (now += duration),
      state: () => ({ phase, left: Math.max(0, until - now) }),
    };
  };

export const lockNodes = (bug: LockBug | null = null): Adapter => ({
  roles: { server: server(bug), client: client(bug) },
});
