/** Tests `validate` on connections that break. The client dials, so it closes one before the next. */
import { expect, it } from "vitest";
import { become, int, Schema as S, vocabulary } from "../../models/language/protocol.ts";
import { validateNodes } from "./logs.ts";

const [state, Note] = [S.Struct({}), { n: int(1, 2) }];
const { model, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: { state, durable: [], receives: { Note }, requests: { Say: Note } },
    server: { state, receives: { Note }, timers: { Say: Note } },
  },
});
const stay = () => become({});
const common = { Note: stay, Disconnected: stay, Reconnected: stay };
const chat = model({
  name: "chat",
  source: "a test",
  population: () => ({ client: 1, server: 1 }),
  initial: { client: () => [stay()], server: () => [stay()] },
  rules: {
    client: rules.client({
      ...common,
      Say: (node, { n }, { nodes }) => become(node, to(nodes.server, "Note", { n })),
    }),
    server: rules.server({
      ...common,
      Say: (node, { n }, { nodes }) => become(node, to(nodes.client, "Note", { n })),
    }),
  },
  properties: {},
  scenarios: {
    breaks: { parameters: {}, network: "fifo", faults: { disconnect: 1 } },
    whole: { parameters: {} },
  },
});

/** `Say1 Note2 Disconnected` as lines. */
const linesOf = (text: string) =>
  (text.match(/\w+/g) ?? []).map((word) => {
    const [, on, n] = /(\D+)(\d)?/.exec(word)!;
    return { on, fields: { n: n && Number(n) } };
  });

it.each([
  ["Say1 Disconnected Reconnected Say2", "Reconnected Note2 Note1 Disconnected", "explained"],
  ["Disconnected Reconnected Disconnected Reconnected", "Reconnected Reconnected", "explained"],
  ["Say1 Say2", "Reconnected Note2 Note1", "a later message has overtaken it"],
  ["Say1", "Disconnected Reconnected Note1", "on a connection that server has closed since"],
  ["Disconnected Say1 Reconnected", "Reconnected Note1", "while it had no connection"],
  ["Disconnected Reconnected Say1", "Note1", "server has not taken Reconnected"],
  ["Restart Reconnected Note1", "Say1", "on a connection that client has closed since"],
  ["Reconnected", "", "client has not taken Disconnected"],
  ["Disconnected Disconnected", "", "client has no open connection"],
])("a client with %s, and a server with %s: %s", async (client, server, expected) => {
  const { verdict, rejection } = await validateNodes(chat, {
    client: linesOf(client),
    server: linesOf(server),
  });
  expect(rejection?.reasons[0]?.text ?? verdict).toContain(expected);
});

it("names the nodes whose connections are not checked", async () => {
  const logs = { client: linesOf("Say1 Say2"), server: linesOf("Note2 Note1") };
  const { verdict, assumptions } = await validateNodes(chat, logs, { unlogged: ["Reconnected"] });
  expect(verdict).toBe("explained");
  expect(assumptions).toContain(
    "the connections of client and server are not checked, since Reconnected need not be logged",
  );
  const { assumptions: ofChecked } = await validateNodes(chat, { client: logs.client });
  expect(ofChecked.join()).not.toContain("are not checked");
});

it("needs no notices that are unlogged, and refuses any where no connection breaks", async () => {
  const logs = { client: linesOf("Disconnected Say1 Disconnected"), server: linesOf("Note1") };
  expect((await validateNodes(chat, logs, { unlogged: ["Reconnected"] })).verdict).toBe(
    "explained",
  );
  await expect(validateNodes(chat, logs, { scenario: "whole" })).rejects.toThrow(
    "client:1: Disconnected: no connection breaks in scenario whole",
  );
});
