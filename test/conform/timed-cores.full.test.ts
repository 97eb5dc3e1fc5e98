/** `adapt` for a core with a timer and links, against a model with time and connections. */
import { expect, it } from "vitest";
import { conform } from "../../checks/index.ts";
import { adapt } from "../../impl/adapter.ts";
import { codecOf, NO_VALUES, variant } from "../../impl/codec.ts";
import { after, type Core, output, type Protocol } from "../../impl/core.ts";
import {
  become,
  countdown,
  Schema as S,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";
import { differenceIn } from "./toys.ts";

const { model, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    server: { state: S.Struct({}), receives: { Hello: {} } },
    client: {
      state: S.Struct({ isOrphan: S.Boolean, grace: countdown(3) }),
      durable: [],
      timers: { Quit: {} },
    },
  },
});

/** A client greets on each connection, and is an orphan for 3 units after one breaks. */
const greeting = model({
  name: "greeting",
  source: "a toy",
  population: () => ({ server: 1, client: 1 }),
  initial: {
    server: () => [become({})],
    client: ({ nodes }) => [become({ isOrphan: false, grace: 0 }, to(nodes.server, "Hello"))],
  },
  rules: {
    server: rules.server({ Hello: (node) => become(node) }),
    client: rules.client({
      Disconnected: () => become({ isOrphan: true, grace: 3 }),
      Reconnected: (_, { from }) => become({ isOrphan: false, grace: 0 }, to(from, "Hello")),
      Quit: timeout(
        ({ grace }) => grace,
        ({ isOrphan }) => (isOrphan ? become({ isOrphan: false, grace: 0 }) : null),
      ),
    }),
  },
  properties: {},
  scenarios: {
    only: {
      parameters: {},
      faults: { disconnect: 1, crash: { client: 1 }, restart: { client: 1 } },
    },
  },
  bugs: {},
});

const Message = variant("hello", {});
type Types = { message: typeof Message.Type; record: never; request: never; result: null };
type Client = Core<Types> & { isOrphan: boolean };

const protocolOf = (grace: number, isGreeting: boolean): Protocol<Types, Client> => ({
  name: "greeting",
  links: "ordered",
  codecs: { message: codecOf(Message), record: NO_VALUES, request: NO_VALUES },
  start: () => {
    let greets = true;
    const core: Client = {
      isOrphan: false,
      view: () => ({}),
      take: (input) => {
        if (input.kind === "timer") core.isOrphan = false;
        if (input.kind !== "link") return output();
        core.isOrphan = !input.up;
        if (!input.up) return output({ timers: [after("quit", grace)] });
        const messages = greets ? [{ to: [input.peer], kind: "hello" as const }] : [];
        greets = isGreeting;
        return output({ messages, timers: [{ name: "quit", after: null }] });
      },
    };
    return { core, output: output() };
  },
});

const adapterOf = (grace: number, isGreeting = true, timing: { unit?: number } = { unit: 100 }) =>
  adapt(() => protocolOf(grace, isGreeting), {
    ...timing,
    roles: {
      server: "model",
      client: ({ isOrphan }, _, { left }) => ({ isOrphan, grace: left("quit") }),
    },
  });

it("a core gets notices as links and its timer when it is due, also after a restart", async () => {
  expect(await conform(greeting, adapterOf(300))).toMatchObject({
    verdict: "conforms-within-bounds",
  });
  expect(
    await differenceIn(greeting, adapterOf(300), { random: { runs: 10, steps: 20 } }),
  ).toBeNull();
});

it("a core differs with a shorter timer, or if it does not greet again", async () => {
  expect(await differenceIn(greeting, adapterOf(200))).toMatchObject({
    event: { tag: "Disconnected", from: "server" },
    fields: ["state.grace"],
  });
  const difference = await differenceIn(greeting, adapterOf(300, false), { random: { runs: 30 } });
  expect(difference).toMatchObject({ event: { tag: "Reconnected" }, fields: ["sends"] });
});

it("a role with countdowns needs a unit", async () => {
  await expect(conform(greeting, adapterOf(300, true, {}))).rejects.toThrow(
    "with adapt(), set unit",
  );
});
