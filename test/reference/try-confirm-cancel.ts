/**
 * Try-Confirm-Cancel with one branch and numbered duplicates of calls. It reproduces the state
 * counts of a separate search written for this protocol.
 *
 * Source    Zhu Jinjun, "Alibaba Seata Resolves Idempotence, Dangling, and Empty Rollback Issues in
 *           TCC Mode" (2022).
 * Network   a set of messages. Each is delivered once, in any order; some calls are duplicated.
 * Left out  Accounts: reserved and spent amounts follow from the fence row.
 */
import {
  add,
  always,
  become,
  empty,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const Call = S.Literal("try", "confirm", "cancel");
/** A message in flight. `copy` is 0 for the original, and numbers its duplicates from 1. */
const Message = S.Struct({
  kind: S.Union(Call, S.Literal("reserved", "confirmed", "cancelled")),
  copy: int(0, "copies"),
});
type Message = typeof Message.Type;

const World = S.Struct({
  manager: S.Literal("trying", "confirming", "cancelling", "done"),
  fence: S.Literal("none", "tried", "committed", "rollbacked", "suspended"),
  messages: S.ReadonlySet(Message),
  copied: int(0, "copies"),
});
type World = typeof World.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ copies: int(0, 2) }),
  roles: {
    world: {
      state: World,
      requests: { TryTimeout: {}, Copy: { kind: Call }, Deliver: { message: Message } },
    },
  },
});

const send = (world: World, kind: Message["kind"]): World => ({
  ...world,
  messages: add(world.messages, { kind, copy: 0 }),
});

const decide = (world: World, decision: "confirm" | "cancel"): World =>
  world.manager === "trying"
    ? send({ ...world, manager: decision === "confirm" ? "confirming" : "cancelling" }, decision)
    : world;

/** The handler of each message kind, called after the message is removed from the network. */
const HANDLERS: Readonly<Record<Message["kind"], (world: World) => World>> = {
  try: (world) => (world.fence === "none" ? send({ ...world, fence: "tried" }, "reserved") : world),
  confirm: (world) =>
    world.fence === "tried" || world.fence === "committed"
      ? send({ ...world, fence: "committed" }, "confirmed")
      : world,
  cancel: (world) => {
    if (world.fence === "committed") return world;
    const isEmpty = world.fence === "none" || world.fence === "suspended";
    return send({ ...world, fence: isEmpty ? "suspended" : "rollbacked" }, "cancelled");
  },
  reserved: (world) => decide(world, "confirm"),
  confirmed: (world) => ({ ...world, manager: "done" }),
  cancelled: (world) => ({ ...world, manager: "done" }),
};

const world = rules.world({
  TryTimeout: (node) => (node.manager === "trying" ? become(decide(node, "cancel")) : null),
  Copy: (node, { kind }, { parameters }) => {
    const numbers = [...node.messages].flatMap((it) => (it.kind === kind ? [it.copy] : []));
    if (numbers.length === 0 || node.copied === parameters.copies) return null;
    const copy = [1, 2].find((number) => !numbers.includes(number))!;
    const messages = add(node.messages, { kind, copy });
    return become({ ...node, messages, copied: node.copied + 1 });
  },
  Deliver: (node, { message: { kind, copy } }) => {
    const left = [...node.messages].filter((it) => it.kind !== kind || it.copy !== copy);
    if (left.length === node.messages.size) return null;
    return become(HANDLERS[kind]({ ...node, messages: new Set(left) }));
  },
});

const ends = observe({ world: ({ manager, fence }) => (manager === "done" ? fence : null) });

export default model({
  name: "try-confirm-cancel",
  source: "Zhu Jinjun 2022",
  population: () => ({ world: 1 }),
  initial: {
    world: () => [
      become(send({ manager: "trying", fence: "none", messages: empty, copied: 0 }, "try")),
    ],
  },
  rules: { world },
  properties: {
    "nothing-stays-reserved": always(ends, ({ world: [fence] }) => fence !== "tried"),
    confirms: sometimes(ends, ({ world: [fence] }) => fence === "committed"),
    cancels: sometimes(ends, ({ world: [fence] }) => fence === "rollbacked"),
  },
  scenarios: { copies: { parameters: { copies: 1 } } },
  bugs: {},
});
