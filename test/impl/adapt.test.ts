import { describe, expect, it } from "vitest";
import { adapt, type NodeEvent } from "../../impl/adapter.ts";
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
