import { describe, expect, it } from "vitest";
import {
  adapt,
  type Adapter,
  digits,
  field,
  list,
  map,
  nodeId,
  type NodeEvent,
  set,
  struct,
  words,
} from "../../impl/adapter.ts";
import { codecOf, Natural, Schema as S, variant } from "../../impl/codec.ts";
import { type Boot, type Input, type Output, output, type Protocol } from "../../impl/core.ts";
import type { Context, NodeId } from "../../models/language/protocol.ts";

const Message = variant("prepare-ok", { ballot: Natural });

interface Scripted {
  readonly message: typeof Message.Type;
  readonly record: number;
  readonly request: typeof Message.Type;
  readonly result: never;
}

const codecs = { message: codecOf(Message), record: codecOf(S.Int), request: codecOf(Message) };

/** Starts the second of three nodes. It notes its inputs, and gives the next output at each timer. */
const nodeOf = (...outputs: Partial<Output<Scripted>>[]) => {
  const start = (boot: Boot<Scripted>) => {
    const inputs: Input<Scripted>[] = [];
    const take = (input: Input<Scripted>): Output<Scripted> => {
      inputs.push(input);
      return output(input.kind === "timer" ? outputs.shift() : {});
    };
    return { core: { take, view: () => ({ ...boot, inputs }) }, output: output<Scripted>() };
  };
  const protocol: Protocol<Scripted> = { name: "scripted", codecs, links: "lossy", start };
  const { roles } = adapt(() => protocol, { roles: { node: { state: (core) => core.view() } } });
  return started(roles);
};

const started = (roles: Adapter["roles"]) => {
  const context = { self: "b", nodes: { node: ["a", "b", "c"] }, parameters: {} };
  if (typeof roles["node"] !== "function") throw new TypeError("the role has no implementation");
  return roles["node"](context as unknown as Context<string, never>, {});
};

const eventOf = (kind: NodeEvent["kind"], tag: string, fields = {}): NodeEvent => ({
  kind,
  tag,
  from: kind === "message" ? ("c" as NodeId) : null,
  round: 0,
  fields,
});
const TICK = eventOf("timer", "Tick");

describe("adapt", () => {
  it("brings up the links, translates events by name, and ends each turn with a flush", () => {
    const node = nodeOf({ messages: [{ to: [0, 2], kind: "prepare-ok", ballot: 4 }] });
    const message = { kind: "prepare-ok", ballot: 3 };
    node.take(eventOf("message", "PrepareOk", { ballot: 3 }));
    node.take(eventOf("request", "PrepareOk", { ballot: 3 }));
    expect(node.take(eventOf("timer", "VoteTimeout", { peer: "a", term: 7 }))).toEqual([
      { to: ["a", "c"], tag: "PrepareOk", payload: { ballot: 4 } },
    ]);
    const turns = [
      [0, 2].map((peer) => ({ kind: "link", peer, up: true })),
      [{ kind: "message", from: 2, message }],
      [{ kind: "request", id: 1, request: message }],
      [{ kind: "timer", name: "vote-timeout:0:7" }],
    ];
    const inputs = turns.flatMap((turn): object[] => [...turn, { kind: "flush" }]);
    expect(node.state()).toMatchObject({ self: 1, peers: [0, 1, 2], inputs });
  });

  it.each<[string, Partial<Output<Scripted>>[], number[]]>([
    ["loses the `later` records", [{ records: [1], later: [2, 3] }], [1]],
    ["keeps `later` records before others", [{ later: [1] }, { records: [2], later: [3] }], [1, 2]],
    ["keeps the records up to a mark", [{ later: [1, 2], mark: 1 }, { later: [3] }], [1, 2]],
  ])("%s in a power failure", (_, outputs, records) => {
    const node = nodeOf(...outputs);
    for (let count = 0; count < outputs.length; count++) node.take(TICK);
    expect(node.restarted!("nothing").state()).toMatchObject({ records: [1, 2, 3] });
    const twice = node.restarted!("nothing").restarted!("unsynced");
    expect(twice.state()).toMatchObject({ incarnation: 3, records });
  });

  it("replaces the log with a checkpoint", () => {
    const node = nodeOf({ records: [1, 2], checkpoint: [3] });
    node.take(TICK);
    expect(node.restarted!("unsynced").state()).toMatchObject({ records: [3] });
  });

  it.each<[string, Partial<Output<Scripted>>]>([
    ["message", { messages: [{ to: [0], kind: "prepare-ok", ballot: -1 }] }],
    ["record", { records: [0.5] }],
  ])("reports a %s that is outside its schema", (what, wrong) => {
    expect(() => nodeOf(wrong).take(TICK)).toThrow(`a ${what} does not pass its codec`);
  });
});

/** Delivers an event to a core that sends back what it takes, and has codecs that check nothing. */
const echoed = (translation: object, event: NodeEvent) => {
  type Echo = Record<"message" | "record" | "request" | "result", { readonly kind: string }>;
  const taken: unknown[] = [];
  const take = (input: Input<Echo>): Output<Echo> => {
    if (input.kind === "request") taken.push(input.request);
    if (input.kind !== "message") return output();
    taken.push(input.message);
    return output({ messages: [{ ...input.message, to: [0] }] });
  };
  const codec = {
    encode: (value: object) => ({ ...value, to: undefined }),
    decode: (json: unknown) => json as never,
  };
  const protocol: Protocol<Echo> = {
    name: "echo",
    links: "lossy",
    codecs: { message: codec, record: codec, request: codec },
    start: () => ({ core: { take, view: () => ({}) }, output: output() }),
  };
  const { roles } = adapt(() => protocol, {
    ...translation,
    roles: { node: (core) => core.view() },
  });
  const sends = started(roles).take(event);
  return { taken, payloads: sends.map(({ payload }) => payload) };
};

describe("a pattern", () => {
  it.each<[string, object, object, object]>([
    ["renames a field", { last: field("index") }, { index: 1, term: 2 }, { last: 1, term: 2 }],
    [
      "nests fields",
      { last: { at: field("index"), of: "" } },
      { index: 1 },
      { last: { at: 1, of: "" } },
    ],
    ["supplies constants", { round: 0, voters: [1] }, {}, { round: 0, voters: [1] }],
    [
      "derives a field",
      { by: nodeId, next: ({ by }: { by: number }) => by + 1 },
      { by: "c" },
      { by: 2, next: 3 },
    ],
    [
      "keeps null",
      { by: nodeId, vote: struct({ by: nodeId }) },
      { by: null, vote: null },
      { by: null, vote: null },
    ],
    ["translates words", { by: words({ A: "x", B: "y" }) }, { by: "B" }, { by: "y" }],
    ["converts a list", { path: list(nodeId) }, { path: ["c", "a"] }, { path: [2, 0] }],
    [
      "orders a set",
      { of: set(nodeId, (one, other) => one - other) },
      { of: new Set(["c", "a"]) },
      { of: [0, 2] },
    ],
    [
      "lists a map",
      { log: map("slot", struct({ slot: undefined, value: digits })) },
      { log: new Map([[4, { value: 7 }]]) },
      { log: [{ slot: 4, value: "7" }] },
    ],
    ["unwraps a message", field("vote", struct({ by: nodeId })), { vote: { by: "a" } }, { by: 0 }],
  ])("%s, in both directions", (_, pattern, model, core) => {
    expect(
      echoed({ messages: { note: pattern } }, eventOf("message", "Note", model)),
    ).toStrictEqual({
      taken: [{ kind: "note", ...core }],
      payloads: [model],
    });
  });

  it("adds to that of every message, which converts only the fields that are there", () => {
    const everyMessage = { by: nodeId, leader: nodeId, round: 0, epoch: 1 };
    const event = eventOf("message", "Note", { by: "c" });
    expect(echoed({ everyMessage, messages: { note: { round: 5 } } }, event)).toStrictEqual({
      taken: [{ kind: "note", by: 2, round: 5, epoch: 1 }],
      payloads: [{ by: "c" }],
    });
  });

  it("gives a request its kind, which a field of the model does not", () => {
    const requests = { Submit: { kind: "propose", command: digits } };
    const takenOf = (tag: string, fields: object) =>
      echoed({ requests }, eventOf("request", tag, fields)).taken;
    expect(takenOf("Submit", { command: 3 })).toEqual([{ kind: "propose", command: "3" }]);
    expect(takenOf("Read", { kind: "stale" })).toEqual([{ kind: "read" }]);
  });
});
