/** What progress requires of followers with `clients: "any"`, and of membership changes. */
import { describe, expect, it } from "vitest";
import {
  consensus,
  type ConsensusNode,
  type ConsensusOptions,
  type Replica,
  simulate,
  type WorldOptions,
} from "../../../checks/sim.ts";

interface State {
  readonly version: number;
  readonly log: readonly string[];
  readonly voters: readonly string[];
}
interface Message {
  readonly state?: State;
  readonly command?: string;
  readonly added?: string[];
  readonly removed?: string[];
}

/** A log with the fixed primary n1, to which the other nodes forward their clients' requests. */
const forwarding = (node: ConsensusNode) => {
  let state: State = node.storage.get("state") ?? { version: 0, log: [], voters: node.members };
  const adopt = (next: State) => {
    node.storage.set("state", (state = next));
    next.log.slice(node.applied().length).forEach(node.apply);
  };
  const serve = ({ command, added, removed = [] }: Message) => {
    if (command === undefined && added === undefined) return state.log;
    const voters = new Set([...state.voters, ...(added ?? [])]).difference(new Set(removed));
    const log = command === undefined ? state.log : [...state.log, command];
    adopt({ version: state.version + 1, log, voters: [...voters] });
    return true;
  };
  const request = async (message: Message) =>
    node.id === "n1" ? serve(message) : node.call("n1", message);

  adopt(state);
  if (node.id === "n1")
    setInterval(() => ["n2", "n3", "n4"].forEach((to) => node.send(to, { state })), 100);
  return {
    receive: (_from: string, message: Message) =>
      message.state
        ? message.state.version > state.version && adopt(message.state)
        : serve(message),
    status: () => ({ term: 1, isLeader: node.id === "n1", voters: state.voters }),
    propose: (command: string) => request({ command }),
    read: () => request({}),
    changeMembers: async (added: string[], removed: string[]) =>
      !removed.includes("n1") && request({ added, removed }),
  };
};

type Change = (node: ConsensusNode, base: ReturnType<typeof forwarding>) => Replica;

const search = (change: Change, limits: WorldOptions, options: Partial<ConsensusOptions> = {}) => {
  const start = (node: ConsensusNode) => {
    const base = forwarding(node);
    return { ...base, ...change(node, base) };
  };
  const times = { electionTimeout: 100, duration: 600, settle: 1500 };
  const cluster = { spares: 1, clients: "any", tolerance: 0, faults: { duplicate: 0 } } as const;
  return simulate(consensus({ ...times, ...cluster, start, ...options }), limits);
};

const never = () => new Promise<never>(() => {});
const SAMPLE = { runs: 12 };
const RESTART = { replay: "v6; 1; after n2 #3=crash 5" };
const afterRestart =
  (change: Change): Change =>
  (node, base) =>
    node.host.life > 0 ? change(node, base) : {};

it("a correct log passes, with followers and joint changes tested", async () => {
  expect((await search(() => ({}), RESTART)).assumptions.join()).not.toContain("follower");

  const { verdict, refused, assumptions } = await search(() => ({}), SAMPLE);
  expect([verdict, refused]).toEqual(["nothing-found", undefined]);
  expect(assumptions.join()).not.toMatch(/follower|joint/);
});

describe("a restarted follower", () => {
  const deaf = afterRestart(() => ({ read: never }));

  it.for<[string, Change]>([
    ["n2 answers no read", () => ({ read: never })],
    ["n2 gets no command of its clients committed", () => ({ propose: never })],
    ["n2 acknowledges no command", (_, base) => ({ propose: (c) => base.propose(c).then(never) })],
  ])("violates progress if %s", async ([stall, change]) => {
    expect((await search(afterRestart(change), RESTART)).reason).toContain(stall);
  });

  it("must serve also if the nodes report no leader", async () => {
    const change: Change = (node, base) => ({ ...deaf(node, base), status: () => ({}) });
    expect((await search(change, RESTART)).reason).toContain("n2 answers no read");
  });

  it("need not serve in a token of version 5, or without the option", async () => {
    const replay = RESTART.replay.replace("v6", "v5");
    expect((await search(deaf, { replay })).verdict).toBe("nothing-found");
    expect((await search(deaf, RESTART, { clients: "leader" })).verdict).toBe("nothing-found");
  });
});

it("an added node must serve as all initial members do", async () => {
  const change: Change = ({ id }) => (id === "n4" ? { read: never } : {});
  expect((await search(change, SAMPLE)).reason).toContain("n4 answers no read");
});

it("a witness, which never serves a read, passes", async () => {
  const change: Change = ({ id }) => (id === "n3" ? { read: () => undefined } : {});
  const { verdict, refused, assumptions } = await search(change, SAMPLE);
  expect([verdict, refused]).toEqual(["nothing-found", undefined]);
  expect(assumptions.join()).toContain("n3 and n4 need not serve reads");
});

it.for<[string, Change]>([
  ["n3 need not serve reads", ({ id }) => (id === "n3" ? { read: never } : {})],
  ["n3 need not serve commands", ({ id }) => (id === "n3" ? { propose: never } : {})],
  ["n2 and n3 need not serve reads", ({ id }) => (id === "n1" ? {} : { read: never })],
])("requests that hang without faults leave open whether %s", async ([text, change]) => {
  expect((await search(change, SAMPLE)).refused).toMatchObject([
    { kind: "hanging-requests", text: expect.stringContaining(text) },
  ]);
});

describe("a confirmed change", () => {
  type Lists = [added: string[], removed: string[]];

  it.for<[string, (...lists: Lists) => Lists]>([
    ["changes nothing", () => [[], []]],
    ["removes nobody", (added) => [added, []]],
    ["adds nobody", (_, removed) => [[], removed]],
    ["is only half made", (added, removed) => [added, added.length > 0 ? [] : removed]],
  ])("violates progress if it %s", async ([, alter]) => {
    const change: Change = (_, base) => ({
      changeMembers: async (added, removed) =>
        !removed.includes("n1") && base.changeMembers(...alter(added, removed)),
    });
    expect((await search(change, SAMPLE)).reason).toMatch(/is confirmed, yet the voters at n1/);
  });

  it("may be undone by a forwarded request that the network repeats", async () => {
    const options = { faults: { duplicate: 100 }, accepts: ["repeated-commands"] } as const;
    expect((await search(() => ({}), SAMPLE, options)).verdict).toBe("nothing-found");
  });
});

it("followers that refuse all requests pass, and the pass says so", async () => {
  const change: Change = ({ id }) =>
    id === "n1" ? {} : { read: () => undefined, propose: async () => false };
  const { verdict, assumptions } = await search(change, SAMPLE, { retries: true });
  expect(verdict).toBe("nothing-found");
  expect(assumptions.join()).toContain("a follower need not serve commands or reads");
});

describe("a change of several members", () => {
  const answering =
    (answer: () => unknown): Change =>
    (_, base) => ({
      changeMembers: (added, removed) =>
        added.length + removed.length > 1 ? answer() : base.changeMembers(added, removed),
    });

  it("violates progress if it hangs", async () => {
    expect((await search(answering(never), SAMPLE)).reason).toContain("in one joint change");
  });

  it.for([() => false, async () => false, () => Promise.reject(new Error("one at a time"))])(
    "is listed as untested if it is always refused, as by %s",
    async (refuse) => {
      const { verdict, assumptions } = await search(answering(refuse), SAMPLE);
      expect(verdict).toBe("nothing-found");
      expect(assumptions.join()).toContain("joint changes, which no run has reported");
    },
  );
});
