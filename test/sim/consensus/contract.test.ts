import { describe, expect, it } from "vitest";
import {
  consensus,
  type ConsensusNode,
  type ConsensusOptions,
  assertViolates,
} from "../../../checks/sim.ts";
import { type Change, primary, searchPrimary } from "./primary.ts";
import { runs } from "../../support/tiers.ts";

type Options = Partial<ConsensusOptions>;
const ONE_RUN = { replay: "1" };
const SAMPLE = { runs: runs({ usual: 16, nightly: 60 }) };
const same: Change = () => ({});
const withNode = (change: (node: ConsensusNode) => Partial<ConsensusNode>): Options => ({
  start: (node) => primary({ ...node, ...change(node) }),
});
const deafN3: Change = (node) => (node.id === "n3" ? { receive: () => {} } : {});
const twice: Change = (_, base) => ({
  propose: (c) => base.propose(c).then(() => base.propose(c)),
});

describe("a correct log passes, and names what was not checked", () => {
  it.for<[Options, Change, string]>([
    [{}, same, "no violation involves restored snapshots or membership changes,"],
    [{ clients: "all", links: "ordered" }, same, "links never duplicate or reorder"],
    [{ clients: "any", links: "reliable" }, same, "links never lose,"],
    [
      { storage: "state" },
      (node) => ({ read: () => node.applied().at(-1) ?? null }),
      "loses no applied command",
    ],
    [{ storage: "none", progress: "none" }, same, "a crashed node never restarts"],
    [{ progress: "some" }, deafN3, "need not catch up"],
    [{}, same, "need not serve while a node is lost for good"],
    [{}, same, "a write to node.storage takes no time"],
    [{ atMostOnce: true }, same, "no client sends a command again"],
    [
      {},
      () => ({ compact: () => Promise.reject(new Error("corrupt")) }),
      "`compact` threw are refusals",
    ],
    [{}, () => ({ removeMember: () => {} }), "once its removal is requested"],
    [
      {},
      (node, base) => ({ ...twice(node, base), read: () => node.applied().at(-1) }),
      "may enter the log twice",
    ],
    [{}, twice, "may enter the log twice"],
    [
      {},
      (node) => ({ status: () => ({ isLeader: node.id === "n1" }) }),
      "may lead at the same time",
    ],
    [
      {},
      (_, base) => ({ propose: (c) => (c !== "c2" && base.propose(c), true) }),
      "replies to clients",
    ],
  ])("%j", async ([options, change, assumption]) => {
    const report = await searchPrimary(change, options, SAMPLE);

    expect(report).toMatchObject({
      verdict: "nothing-found",
      reason: null,
      vacuity: [],
      warnings: [],
    });
    expect(report.assumptions.join("\n")).toContain(assumption);
  });

  it("lists no property of an operation that the code lacks", async () => {
    const start = (node: ConsensusNode) => {
      const { receive, propose } = primary(node);
      return { receive, propose };
    };
    const { properties, assumptions } = await searchPrimary(same, { start }, ONE_RUN);

    expect(properties.map(({ name }) => name).join()).not.toMatch(/leader|reads/);
    expect(assumptions.join()).toContain("involves leaders, reads,");
  });
});

it.for<[string, RegExp, Change, Options?]>([
  [
    "agreement",
    /^n1 acknowledged c1 at index 1, and n1 applied c\d+ there$/,
    same,
    {
      ...withNode(({ storage }) => ({ storage: { ...storage, set: () => {} } })),
      clients: "leader",
      progress: "none",
    },
  ],
  [
    "agreement",
    /c1 at index 1, and n\d restored c\d+ there/,
    (node) => ({ receive: (_, log) => node.restore(log.slice(1)) }),
  ],
  [
    "agreement",
    /c1 at index 1, and n1 read c\d+ there/,
    (node) => ({ read: () => node.applied().toReversed() }),
  ],
  ["agreement", /^n1 read c0, which no node has applied$/, () => ({ read: () => "c0" })],
  [
    "only proposed commands",
    /^n1 applied "C1" at index 1, which no client/,
    (_, base) => ({ propose: (c) => base.propose(c.toUpperCase()) }),
  ],
  [
    "acknowledged commands last",
    /^n1 acknowledged c2 before c3 was proposed, but n1 applied c3 at index 2 without it$/,
    (_, base) => ({ propose: async (c) => c === "c2" || base.propose(c) }),
  ],
  ["at most once", /^n1 applied c1 at index 1, and again at 2$/, twice, { atMostOnce: true }],
  [
    "one leader in a term",
    /^n1 and n2 were both elected in term 7$/,
    () => ({ status: () => ({ term: 7n, isLeader: true }) }),
  ],
  [
    "one leader at a time",
    /^n1 and n2 lead at the same time$/,
    ({ id }) => ({ status: () => ({ term: id, leader: id }) }),
    { exclusiveLeader: true },
  ],
  [
    "linearizable reads",
    /^n1 acknowledged c\d+, but a read that began later at n[23] missed it/,
    (node) => ({ read: node.applied }),
    { clients: "any" },
  ],
  [
    "linearizable reads",
    /at n1 missed it, and returned an empty log$/,
    (node) => ({ propose: async () => true, read: node.applied }),
  ],
  [
    "linearizable reads",
    /returned the log up to c1 at index 2$/,
    (node, base) => ({ ...twice(node, base), read: () => node.applied()[1] }),
  ],
  [
    "progress",
    /the `start` of n2 has not returned/,
    same,
    {
      contract: "election",
      start: ({ id, host }) =>
        id === "n2" && host.life > 0 ? new Promise(() => {}) : { status: () => ({ leader: "n1" }) },
    },
  ],
  ["progress", /n3 has applied only 0 of \d+ commands/, deafN3],
  [
    "progress",
    /no new command is committed/,
    (node) => (node.host.life > 0 ? { propose: () => {} } : {}),
  ],
  [
    "progress",
    /no new command/,
    (node, base) => ({ propose: (command) => node.applied().length > 0 || base.propose(command) }),
  ],
  [
    "progress",
    /n2 has exited/,
    ({ host }) => ({ receive: async () => (await host.import("node:process")).exit(0) }),
  ],
])("finds a violation of %s: %s", async ([property, reason, change, options]) => {
  const report = await searchPrimary(change, options, { runs: 300, properties: [property] });

  expect(report).toMatchObject({
    verdict: "violated",
    property,
    reason: expect.stringMatching(reason),
  });
});

it.for<[string, Change]>([
  ["linearizable reads", (node) => ({ read: () => node.applied().toReversed() })],
  ["at most once", (node) => ({ receive: (_, log) => node.apply(log[0]) })],
  ["acknowledged commands last", (node) => ({ receive: (_, log) => node.restore(log.slice(1)) })],
])("checks agreement too if only %s is selected", async ([name, change]) => {
  const { property } = await searchPrimary(
    change,
    { atMostOnce: true },
    { runs: 60, properties: [name] },
  );
  expect(property).toBe("agreement");
});

it("takes a TypeError for a defect, and not for a refusal", async () => {
  const { reason } = await searchPrimary(() => ({ propose: async () => JSON.parse("null").log }));
  expect(reason).toMatch(/^n1 throws TypeError/);
});

it("does not take diverging logs for the violation that a test expects", async () => {
  const start = (node: ConsensusNode) => ({ ...primary(node), receive: () => node.apply("c2") });
  const subject = consensus({ electionTimeout: 100, start });

  await expect(assertViolates(subject, "linearizable reads")).rejects.toThrow('"agreement"');
});

it("is vacuous if the applying node differs between runs, but is alone in each", async () => {
  let applier = "";
  const setup = () => void (applier = Math.random() < 0.5 ? "n1" : "n2");
  const start = ({ id, apply }: ConsensusNode) => ({
    propose: (command: string) => id === applier && apply(command),
  });
  const { vacuity } = await searchPrimary(same, {
    start,
    setup,
    progress: "none",
    storage: "state",
  });

  expect(vacuity.join()).toContain("no two correct nodes");
});

it("crashes a node between two writes of one step", async () => {
  const { reason } = await searchPrimary(({ storage }) => {
    if (storage.get("a") !== storage.get("b")) throw new Error("torn");
    setInterval(() => ["a", "b"].forEach((key) => storage.set(key, Date.now())), 50);
    return {};
  });
  expect(reason).toContain("torn");
});

it("copies messages and stored values, and answers calls", async () => {
  const value = () => ({
    list: [1],
    map: new Map([[2n, new Set([Buffer.from("a")])]]),
    chain: Array.from({ length: 20 }).reduce((parent) => ({ parent }), Buffer.from("a")),
  });
  const seen = new Map<string, unknown>();
  const change: Change = ({ id, call, storage }, base) => {
    const sent = value();
    storage.set("value", sent);
    for (const kind of id === "n2" ? ["echo", "refuse", "hang"] : [])
      void call("n3", { kind, sent })
        .catch(String)
        .then((reply) => seen.set(kind, reply));
    sent.list.push(2);
    seen.set("stored", storage.get("value"));
    return {
      receive(from, message) {
        if (message.kind === "refuse") throw new Error("busy");
        if (message.kind === "hang") return new Promise(() => {});
        return message.sent ?? base.receive(from, message);
      },
    };
  };
  await searchPrimary(change, {}, ONE_RUN);

  expect(Object.fromEntries(seen)).toStrictEqual({
    stored: value(),
    echo: value(),
    refuse: "Error: busy",
    hang: "Error: the call to n3 times out",
  });
});

it("requires progress of a node whose addition was confirmed", async () => {
  const adding = (answer: boolean) =>
    searchPrimary(() => ({ addMember: async () => answer }), { spares: 1 });

  expect((await adding(true)).reason).toContain("n4 has applied only 0");
  expect((await adding(false)).verdict).toBe("nothing-found");
});

it("stops a twin that throws, and names that", async () => {
  const throwing = (name: string, greeted = "n1") => {
    const change: Change = ({ host, send }) => {
      if (host.name === "n3") send(greeted, []);
      return host.name === name
        ? { propose: () => void setTimeout(() => JSON.parse("{"), 200) }
        : {};
    };
    return searchPrimary(change, { twins: 1, clients: "all" }, ONE_RUN);
  };

  const { verdict, assumptions } = await throwing("n1-twin");
  expect(verdict).toBe("nothing-found");
  expect(assumptions.join()).toContain("errors that stopped twins");
  expect((await throwing("n2")).reason).toMatch(/^n2 throws/);
  expect((await throwing("n1-twin", "n2")).reason).toMatch(/^n1-twin throws/);
});

it("prints what the glue declares that it avoids", async () => {
  const change: Change = ({ assume }) => {
    assume("no snapshot arrives during a write");
    return {};
  };
  const { assumptions, refused } = await searchPrimary(change, {}, ONE_RUN);
  expect(assumptions).toContain("no snapshot arrives during a write");
  expect(refused).toBeUndefined();
});

it("removes no member that is needed to tolerate a twin", async () => {
  const removed = new Set<string>();
  const change: Change = () => ({ removeMember: (id) => removed.add(id) });
  const search = { runs: 30, properties: ["only proposed commands"] };

  await searchPrimary(change, { twins: 1 }, search);
  expect(removed.size).toBe(0);
  await searchPrimary(change, { twins: 1, nodes: 5 }, search);
  expect(removed.size).toBeGreaterThan(0);
});

it("lets twins of the leader equivocate, and blames only correct nodes", async () => {
  const { reason } = await searchPrimary(same, { twins: 1 }, { properties: ["agreement"] });
  expect(reason).toMatch(/^n[234] applied c\d+ at index \d+, and n[234] applied/);
});

it.for<[string, Change, Options?]>([
  ["no node called node.apply", () => ({ propose: () => {} })],
  ["no node called node.apply", () => ({ propose: () => {} }), { progress: "none" }],
  ["`propose` failed with Error: no", () => ({ propose: () => Promise.reject(new Error("no")) })],
  ["no `status` ever reported", () => ({ status: () => ({ isLeader: false }) })],
  [
    "no `status` ever reported",
    () => ({ status: () => ({ term: 1, isLeader: false }) }),
    { clients: "any" },
  ],
  ["the `start` of n1 never returned", same, { start: () => new Promise(() => {}) }],
  ["returns no `propose`", same, { start: () => ({}) }],
  ['"linearizable reads" had nothing to check', () => ({ read: () => undefined })],
  ["no two correct nodes applied", () => ({ receive: () => {} }), { progress: "some" }],
  [
    "the twin n1-twin never sent",
    same,
    { twins: 1, start: (node) => (node.host.name === "n1-twin" ? {} : primary(node)) },
  ],
  [
    "the election has no property",
    () => ({ status: () => ({ term: null, isLeader: true }) }),
    { contract: "election", progress: "none" },
  ],
  [
    "the election has no property",
    () => ({ status: () => ({ isLeader: true }) }),
    { contract: "election", progress: "none" },
  ],
])("is vacuous: %s", async ([reason, change, options]) => {
  expect(await searchPrimary(change, options, SAMPLE)).toMatchObject({
    verdict: "vacuous",
    properties: expect.not.arrayContaining([expect.objectContaining({ status: "holds" })]),
    vacuity: [expect.stringContaining(reason)],
  });
});

it.for<[string | null, (id: string) => object]>([
  [null, () => ({ leader: "n3" })],
  ["n1, n2 and n3 lead at the same time", (id) => ({ leader: id })],
  ["n3 leads, but n1 follows nobody", (id) => ({ leader: id === "n1" ? undefined : "n3" })],
  ["no node leads", () => ({ leader: performance.now() < 500 ? "n3" : null })],
  ["elections go on", () => ({ leader: "n3", term: Math.floor(Date.now() / 100) })],
])("an election must settle: %s", async ([stall, statusOf]) => {
  const start = ({ id }: ConsensusNode) => ({ status: () => statusOf(id) });
  const report = await searchPrimary(same, { contract: "election", start }, ONE_RUN);

  expect(report).toMatchObject(
    stall === null ? { verdict: "nothing-found" } : { reason: expect.stringContaining(stall) },
  );
});

it.for<[RegExp, unknown]>([
  [/must return an object/, undefined],
  [/"raed"/, { raed: () => [] }],
  [/status must be a function/, { status: {} }],
  [/status: .*"leads"/, { status: () => ({ leads: true }) }],
  [/status: isLeader: expected a boolean/, { status: () => ({ isLeader: "follower" }) }],
  [/voters: expected a list/, { status: () => ({ voters: [1, 2] }) }],
  [/no promise/, { status: async () => ({}) }],
  [/read: expected/, { read: () => 3 }],
])("refuses a replica: %s", async ([message, replica]) => {
  const { problem } = await searchPrimary(same, { start: () => replica as never });
  expect(problem?.message).toMatch(message);
});

it.for<[RegExp, object]>([
  [/needs the option electionTimeout/, { electionTimeout: undefined }],
  [/exactly one of the options start, program and go/, { start: undefined }],
  [/"node".*nodes/, { node: 3 }],
  [/needs `spares`/, { nodes: 1 }],
  [/below `nodes`/, { tolerance: 3 }],
  [/some of crash, partition/, { lastingFaults: ["pause"] }],
  [/at most 32/, { nodes: 1e6 }],
  [/two nodes must be correct/, { twins: 3 }],
  [/liars: at least two nodes/, { liars: 3 }],
  [/sockets do not/, { twins: 1, links: "tcp" }],
])("refuses options: %s", ([message, options]) => {
  expect(() => consensus({ electionTimeout: 100, start: primary, ...options })).toThrow(message);
});
