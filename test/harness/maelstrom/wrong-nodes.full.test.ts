/** A wrong node for each error code and each kind of answer of every workload, and legal ones. */
import { describe, expect, it } from "vitest";
import { WORKLOAD_NAMES, type WorkloadName } from "../../../checks/harness/maelstrom/names.ts";
import { assumptionsOfCheck } from "../../../checks/harness/run/assumptions.ts";
import { broker, byKey, error, type Fields, runOn, type Server, SERVERS } from "./servers.ts";

/** Handles a request in place of the correct server, to which `apply` passes it on. */
type Handler = (request: Fields, apply: (request?: Fields) => Fields, node: string) => Fields;
type Change = (server: Server) => Server;

/** Changes every `period`th request of a type. */
const on =
  (type: string, handler: Handler, period = 1): Change =>
  (server) => {
    let count = 0;
    return (request, node) =>
      request.type === type && ++count % period === 0
        ? handler(request, (other = request) => server(other, node), node)
        : server(request, node);
  };

const replying = (type: string, alter: (reply: Fields, request: Fields) => Fields, period = 1) =>
  on(type, (request, apply) => alter(apply(), request), period);
/** Alters one reply, long before the final reads. */
const once = (type: string, alter: (reply: Fields) => Fields): Change => {
  let count = 0;
  return replying(type, (reply) => (++count === 20 ? alter(reply) : reply));
};
const recoded = (type: string, from: number, to: Fields): Change =>
  replying(type, (reply) => (reply.code === from ? to : reply));
const ignoring = (type: string, period = 3): Change => on(type, () => ({}), period);
const twice = (type: string): Change => on(type, (_, apply) => (apply(), apply()), 3);
const stale = (type: string): Change => {
  const first = new Map<unknown, Fields>();
  return replying(type, (reply, { key }) => first.get(key) ?? (first.set(key, reply), reply));
};
const unreplicated =
  (name: WorkloadName, ...types: string[]): Change =>
  (server) => {
    const other = SERVERS[name]();
    return (request, node) =>
      (node === "n1" && types.includes(request.type) ? other : server)(request, node);
  };
const eachKey = (type: string, field: string, alter: (value: Fields & number) => unknown) =>
  replying(type, (reply) => ({
    [field]: byKey(Object.keys(reply[field]), (key) => alter(reply[field][key])),
  }));
const polling = (alter: (messages: [number, number][]) => unknown) =>
  eachKey("poll", "msgs", (messages) => alter(messages as never));
const listing = (alter: (offset: number | undefined) => unknown) =>
  eachKey("list_committed_offsets", "offsets", alter);
const reading = (alter: (value: never) => unknown): Change =>
  replying(
    "txn",
    ({ txn }) => ({
      txn: txn.map(([kind, key, value]: [string, number, never]) =>
        kind === "r" ? [kind, key, alter(value)] : [kind, key, value],
      ),
    }),
    3,
  );

const verdictOf = async (name: WorkloadName, change: Change) =>
  (await runOn(name, change(SERVERS[name]()))).verdict;

const WRITES: readonly (readonly [WorkloadName, string])[] = [
  ["broadcast", "broadcast"],
  ["g-set", "add"],
  ["g-counter", "add"],
  ["pn-counter", "add"],
  ["lin-kv", "write"],
  ["lin-kv", "cas"],
  ["txn-list-append", "txn"],
  ["txn-rw-register", "txn"],
  ["kafka", "send"],
  ["kafka", "commit_offsets"],
];
const READS: readonly (readonly [WorkloadName, string])[] = [
  ["echo", "echo"],
  ["unique-ids", "generate"],
  ["broadcast", "read"],
  ["g-set", "read"],
  ["g-counter", "read"],
  ["pn-counter", "read"],
  ["lin-kv", "read"],
  ["kafka", "poll"],
  ["kafka", "list_committed_offsets"],
];
const [DEFINITE, INDEFINITE] = [
  [1, 10, 11, 12, 14, 20, 21, 22, 30],
  [0, 13, 1000],
];

/** Returns each of the errors in turn. */
const inTurn = (codes: readonly number[]): (() => Fields) => {
  let count = 0;
  return () => error(codes[count++ % codes.length]!);
};

describe("an error", () => {
  it.each(WRITES)(
    "that is definite is wrong if the call took effect: %s %s",
    async (name, type) => {
      for (const code of DEFINITE)
        expect([
          code,
          await verdictOf(
            name,
            replying(type, () => error(code), 2),
          ),
        ]).toEqual([code, "violated"]);
    },
  );

  it.each(WRITES)("that is indefinite allows the effect: %s %s", async (name, type) => {
    expect(await verdictOf(name, replying(type, inTurn(INDEFINITE), 5))).toBe("nothing-found");
  });

  it.each([...WRITES, ...READS])(
    "without an effect is legal, unless it is a false observation: %s %s",
    async (name, type) => {
      const observed = (name === "lin-kv" && { read: [20], cas: [20, 22] }[type]) || [];
      const others = [...DEFINITE, ...INDEFINITE].filter((code) => !observed.includes(code));
      expect(await verdictOf(name, on(type, inTurn(others), 2))).toBe("nothing-found");
      for (const code of observed)
        expect(
          await verdictOf(
            name,
            on(type, () => error(code), 3),
          ),
        ).toBe("violated");
    },
  );
});

it("an error about a key that the workload does not define is an assumption", async () => {
  const wrong = await runOn("lin-kv", on("write", () => error(20), 3)(SERVERS["lin-kv"]()));
  expect(wrong.ofErrors).toEqual([
    "the error key-does-not-exist (20) of put says nothing about the key",
  ]);
  expect((await runOn("lin-kv", missingKeys(SERVERS["lin-kv"]()))).ofErrors).toEqual([]);
});

const ofSets = (name: WorkloadName, add: string, field: string) =>
  Object.entries({
    "loses an add": ignoring(add),
    "has an element twice": twice(add),
    "invents an element": once("read", (reply) => ({ [field]: [...reply[field], -1] })),
    "returns strings": replying("read", (reply) => ({ [field]: reply[field].map(String) })),
    "stays stale": stale("read"),
    "does not replicate": unreplicated(name, add, "read"),
  }).map(([title, change]) => [name, title, change] as const);

const ofCounters = (name: WorkloadName) =>
  Object.entries({
    "loses an add": ignoring("add"),
    "adds twice": twice("add"),
    "is off by one": replying("read", ({ value }) => ({ value: value - 1 })),
    "once returns too much": once("read", () => ({ value: 1000 })),
    "once returns too little": once("read", () => ({ value: name === "g-counter" ? -1 : -1000 })),
    "stays stale": stale("read"),
    "does not replicate": unreplicated(name, "add", "read"),
  }).map(([title, change]) => [name, title, change] as const);

describe("a wrong answer is caught", () => {
  it.each<readonly [WorkloadName, string, Change]>([
    ["echo", "alters its value", once("echo", ({ echo }) => ({ echo: `${echo} ` }))],
    ["echo", "returns null", once("echo", () => ({ echo: null }))],
    ["unique-ids", "repeats an id", once("generate", () => ({ id: 1 }))],
    ["unique-ids", "counts on each node", unreplicated("unique-ids", "generate")],
    ...ofSets("broadcast", "broadcast", "messages"),
    ...ofSets("g-set", "add", "value"),
    ...ofCounters("g-counter"),
    ...ofCounters("pn-counter"),
    ["lin-kv", "answers 20 to a cas of another value", recoded("cas", 22, error(20))],
    [
      "lin-kv",
      "answers 22 to a cas of no value",
      (server) => missingKeys(recoded("cas", 20, error(22))(server)),
    ],
    ["lin-kv", "acknowledges a cas of another value", recoded("cas", 22, {})],
    [
      "lin-kv",
      "acknowledges a cas of no value",
      (server) => missingKeys(recoded("cas", 20, {})(server)),
    ],
    [
      "lin-kv",
      "reads 0 for no value",
      (server) => missingKeys(recoded("read", 20, { value: 0 })(server)),
    ],
    ["lin-kv", "reads null for a value", replying("read", () => ({ value: null }), 5)],
    ["lin-kv", "reads a string", once("read", ({ value }) => ({ value: String(value) }))],
    ["lin-kv", "stays stale", stale("read")],
    ["lin-kv", "loses a write", ignoring("write")],
    ["lin-kv", "loses a cas", ignoring("cas")],
    [
      "lin-kv",
      "does not compare",
      on("cas", ({ key, to }, apply) => apply({ type: "write", key, value: to })),
    ],
    ["txn-list-append", "loses a transaction", on("txn", ({ txn }) => ({ txn }), 5)],
    ["txn-list-append", "appends twice", twice("txn")],
    ["txn-list-append", "reads nothing", reading(() => null)],
    [
      "txn-list-append",
      "reads a prefix",
      reading((list: number[] | null) => list?.slice(0, -1) ?? null),
    ],
    [
      "txn-list-append",
      "reads backwards",
      reading((list: number[] | null) => list?.toReversed() ?? null),
    ],
    [
      "txn-list-append",
      "invents an element",
      reading((list: number[] | null) => [...(list ?? []), -7]),
    ],
    ["txn-list-append", "does not replicate", unreplicated("txn-list-append", "txn")],
    ["txn-rw-register", "loses a transaction", on("txn", ({ txn }) => ({ txn }), 5)],
    ["txn-rw-register", "reads nothing", reading(() => null)],
    ["txn-rw-register", "invents a value", reading(() => -7)],
    ["txn-rw-register", "does not replicate", unreplicated("txn-rw-register", "txn")],
    [
      "kafka",
      "returns the next offset",
      replying("send", ({ offset }) => ({ offset: offset + 1 })),
    ],
    ["kafka", "loses a send", on("send", ({ msg }) => ({ offset: 1000 + msg }), 9)],
    ["kafka", "appends twice", twice("send")],
    ["kafka", "skips the first message", polling((some) => some.slice(1))],
    ["kafka", "skips a later message", polling((some) => some.toSpliced(1, 1))],
    ["kafka", "polls backwards", polling((some) => some.toReversed())],
    ["kafka", "polls a message twice", polling((some) => [...some, ...some.slice(-1)])],
    ["kafka", "polls other values", polling((some) => some.map(([at, msg]) => [at, -msg]))],
    ["kafka", "hides the end of a log", polling((some) => some.filter(([at]) => at < 10))],
    [
      "kafka",
      "polls from the start",
      on("poll", ({ offsets }, apply) =>
        apply({ type: "poll", offsets: byKey(Object.keys(offsets), () => 0) }),
      ),
    ],
    ["kafka", "ignores all commits", ignoring("commit_offsets", 1)],
    ["kafka", "keeps the lowest commit", () => broker(Math.min)],
    ["kafka", "lists nothing", listing(() => undefined)],
    ["kafka", "lists 0", listing(() => 0)],
    ["kafka", "lists too much", listing((offset) => offset && offset + 2)],
    ["kafka", "lists too little", listing((offset) => offset && offset - 1)],
  ])("%s: a node that %s", async (name, _, change) => {
    expect(await verdictOf(name, change)).toBe("violated");
  });

  it("kafka: a single node that loses a commit", async () => {
    const { history } = await runOn("kafka", ignoring("commit_offsets", 2)(broker()), ["n0"]);
    expect(history?.anomalies?.map(({ name }) => name)).toContain("lost-commit");
  });
});

/** Refuses most writes, so that keys stay absent for long. */
function missingKeys(server: Server): Server {
  let count = 0;
  return (request, node) =>
    request.type === "write" && ++count < 20 ? error(11) : server(request, node);
}

describe("a legal node passes", () => {
  it.each(WORKLOAD_NAMES)("and the check assumes nothing: %s", async (name) => {
    const report = await runOn(name, SERVERS[name]());
    expect([report.verdict, assumptionsOfCheck(report)]).toEqual(["nothing-found", []]);
  });

  it.each<readonly [WorkloadName, string, Change]>([
    ["unique-ids", "has ids of any type", replying("generate", ({ id }) => ({ id: ["n", id] }), 2)],
    ["g-set", "is stale once", once("read", () => ({ value: null }))],
    [
      "broadcast",
      "reads in any order",
      replying("read", ({ messages }) => ({ messages: messages.toReversed() })),
    ],
    ["pn-counter", "is stale once", once("read", () => ({ value: 0 }))],
    ["lin-kv", "has absent keys", missingKeys],
    [
      "lin-kv",
      "reads null for no value",
      (server) => missingKeys(recoded("read", 20, { value: null })(server)),
    ],
    ["txn-list-append", "reads an empty list", reading((list) => list ?? [])],
    ["kafka", "polls one message", polling((some) => some.slice(0, 1))],
    ["kafka", "lets a commit overwrite", () => broker((_, offset) => offset)],
    [
      "kafka",
      "lists the next offset",
      listing((offset) => (offset === undefined ? offset : offset + 1)),
    ],
    ["kafka", "lists 0 without a commit", listing((offset) => offset ?? 0)],
    ["kafka", "lists -1 without a commit", listing((offset) => offset ?? -1)],
  ])("%s: one that %s", async (name, _, change) => {
    expect(await verdictOf(name, change)).toBe("nothing-found");
  });

  it("assuming that it lists the offset after the committed one", async () => {
    const report = await runOn("kafka", listing((offset) => offset && offset + 1)(broker()));
    expect(assumptionsOfCheck(report)).toContain(
      "a list may give the offset after the committed one",
    );
  });

  it.each<readonly [string, Change]>([
    ["final polls", on("poll", (_, apply, node) => (node === "n1" ? { msgs: {} } : apply()))],
    ["committed offsets", unreplicated("kafka", "commit_offsets", "list_committed_offsets")],
    // On two nodes, this looks like an earlier commit that was replicated late.
    ["committed offsets", ignoring("commit_offsets", 2)],
  ])("but not if the replicas' %s differ at the end", async (what, change) => {
    const { verdict, refused } = await runOn("kafka", change(broker()));
    expect([verdict, refused]).toMatchObject([
      "nothing-found",
      [{ kind: "replicas-differ", text: expect.stringContaining(what) }],
    ]);
  });
});
