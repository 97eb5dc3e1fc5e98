/** Whatever sockets do, on loopback or in the simulator, the semantics of connections must allow. */
import { describe, expect, it } from "vitest";
import { instanceOf } from "../../../checks/model/instance.ts";
import type { Action } from "../../../checks/semantics/actions.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { globalStateKey, type GlobalState } from "../../../checks/semantics/interpreter/world.ts";
import { eventOf } from "../../../checks/semantics/traces/counterexample.ts";
import { always, become, int, Schema as S, vocabulary } from "../../../models/language/protocol.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { onLoopback, simulated } from "../../sim/net/both.ts";
import { runs } from "../../support/tiers.ts";
import { eventsOn, MOVES, type Move } from "./sockets.ts";

const LENGTH = 16;
const numbered = { number: int(1, LENGTH) };
const role = { state: S.Struct({}), durable: [], requests: { Send: numbered } };
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: { ...role, receives: { Data: numbered, Ack: numbered } },
    server: { ...role, receives: { Data: numbered } },
  },
});

const echo = model({
  name: "echo",
  source: "none",
  population: () => ({ client: 1, server: 1 }),
  initial: { client: () => [become({})], server: () => [become({})] },
  rules: {
    client: rules.client({
      Send: (node, { number }, { nodes }) => become(node, to(nodes.server, "Data", { number })),
      Data: (node) => become(node),
      Ack: (node) => become(node),
    }),
    server: rules.server({
      Send: (node, { number }, { nodes }) => become(node, to(nodes.client, "Data", { number })),
      Data: (node, { from, number }) => become(node, to(from, "Ack", { number })),
    }),
  },
  properties: { any: always(observe({ client: () => true }), () => true) },
  scenarios: {
    only: {
      parameters: {},
      network: "fifo",
      faults: { disconnect: LENGTH, crash: { server: LENGTH }, restart: LENGTH },
      connections: { closesFirst: ["client"] },
    },
  },
});

const instance = instanceOf(echo, {});
const interpreter = new Interpreter(instance, false);

const nameOf = (action: Action): string => {
  if (action.kind === "disconnect") return action.kind;
  const event = action.kind === "restart" ? null : eventOf(interpreter, action);
  const what = event === null ? [action.kind] : [event.tag, ...Object.values(event.payload)];
  return [instance.nodes[action.node]!.id, ...what].join(" ");
};

const after = (worlds: readonly GlobalState[], name: string): readonly GlobalState[] =>
  worlds.flatMap((world) =>
    interpreter.enabled
      .all(world)
      .filter((action) => nameOf(action) === name)
      .map((action) => interpreter.take(world, action).world),
  );

/** Returns the events up to the first that no run allows, or null. No end sees the break itself. */
const refused = (events: readonly string[]): readonly string[] | null => {
  let worlds: readonly GlobalState[] = [interpreter.start([become({}), become({})])];
  for (const [at, event] of events.entries()) {
    const next = after([...worlds, ...after(worlds, "disconnect")], event);
    worlds = [
      ...new Map(
        next.map((state) => [globalStateKey(instance, { ...state, left: [] }), state]),
      ).values(),
    ];
    if (worlds.length === 0) return events.slice(0, at + 1);
  }
  return null;
};

const until = (...events: readonly string[]): readonly Move[] =>
  events.map((event) => ({ until: event }));

/** Each ends only if the sockets show the behaviour that it is named for. */
const SCRIPTS: Readonly<Record<string, readonly Move[]>> = {
  "a message is overtaken by one on the next connection": [
    "server stops reading",
    "client sends",
    "client closes",
    ...until("client Reconnected"),
    "client sends",
    ...until("client Ack 2"),
    "server reads on",
    ...until("server Data 1", "server Disconnected"),
  ],
  "a server writes to a connection that the client has closed": [
    "client closes",
    "server sends",
    ...until("server Reconnected"),
    "server sends",
    ...until("client Data 2"),
  ],
  "a crash breaks the connection": [
    "client sends",
    "server crashes",
    ...until("client Disconnected"),
    "server restarts",
    ...until("client Reconnected"),
    "client sends",
    ...until("client Ack 2"),
  ],
};

describe.each([
  ["real sockets", onLoopback],
  ["simulated sockets", simulated],
] as const)("the semantics allow what %s do", (_, play) => {
  const refusedOf = async (script: readonly Move[]) =>
    refused((await play((kit) => eventsOn(kit, script))) as readonly string[]);

  it.each(Object.entries(SCRIPTS))("%s", async (_, script) => {
    expect(await refusedOf(script)).toBeNull();
  });

  it("in random scripts", async () => {
    const prng = prngOf(1, 1);
    const weighted: readonly Move[] = [...MOVES, "client sends", "server sends", "server restarts"];
    for (let run = 0; run < runs({ usual: 30, nightly: 600 }); run++) {
      const script = Array.from({ length: LENGTH }, (): readonly Move[] => [
        prng.pick(weighted),
        ...(prng.chance(0.5) ? (["time passes"] as const) : []),
      ]).flat();
      expect(await refusedOf(script)).toBeNull();
    }
  });
});

const REDIAL = ["client Disconnected", "client Reconnected"];

it("allows a connection that the client writes on, but that the server never accepts", () => {
  const sending = (number: number) => [...REDIAL, `client Send ${number}`];
  expect(refused([...sending(1), ...sending(2), "server Reconnected", "server Data 2"])).toBeNull();
});

it.each([
  ["a gap on one connection", ["client Send 1", "client Send 2", "server Data 2"]],
  ["data after the close", ["client Send 1", "server Disconnected", "server Data 1"]],
  [
    "data from before a crash",
    ["client Send 1", "server crash", "server restart", "server Data 1"],
  ],
  // One connection may have opened before the crash.
  ["connections to a dead server", ["server crash", ...REDIAL, ...REDIAL]],
  ["a client with two connections", ["client Reconnected"]],
])("does not allow %s", (_, events) => {
  expect(refused(events)).toEqual(events);
});
