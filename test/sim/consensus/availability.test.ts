/** What a cluster must serve once the faults are over, and while a minority is lost for good. */
import { describe, expect, it } from "vitest";
import { consensus, type ConsensusOptions, simulate } from "../../../checks/sim.ts";
import { createRaft } from "../../../checks/templates/sim/raft.ts";
import { type Change, searchPrimary } from "./primary.ts";

type Options = Partial<ConsensusOptions>;
const same: Change = () => ({});
const outage = (value: string) => ({ replay: `v5; 1; lasting outage #1=${value}` });
const FAULT_FREE = { replay: "v5; 1" };
const MAJORITY = { tolerance: undefined } as unknown as Options;

/** The starter's Raft, whose quorum is computed for `size` nodes. */
const raft = (options: Options = {}, size = options.nodes ?? 3) =>
  consensus({
    electionTimeout: 100,
    duration: 600,
    settle: 3000,
    ...options,
    async start(node) {
      const padding = Array.from({ length: size - node.members.length }, () => "nobody");
      const core = await createRaft({
        ...node,
        peers: [...node.peers, ...padding],
        send: (to, message) => to !== "nobody" && node.send(to, message),
        load: () => node.asyncStorage.get("state"),
        save: (state) => node.asyncStorage.set("state", state),
      });
      const status = () => ({ term: core.term(), isLeader: core.isLeader() });
      return { receive: core.receive, propose: core.propose, status };
    },
  });

describe("with no option", () => {
  it("refutes a leader that no node can replace, and says what each node waits for", async () => {
    const { property, reason, schedule } = await searchPrimary(same, MAJORITY);

    expect(property).toBe("progress");
    expect(schedule!.token).toMatch(/^v6; \d+; lasting outage #1=\w+ \w+$/);
    expect(reason).toMatch(
      /n1 is (down|cut off); n2 waits for a leader, and hears from nobody; n3/,
    );
  });

  it("passes a Raft, and counts its outages", async () => {
    const { verdict, coverage, assumptions } = await simulate(raft(), { runs: 30 });

    expect(verdict).toBe("nothing-found");
    expect(coverage.consensus!.outages!.map(({ fault }) => fault)).toEqual(["crash", "partition"]);
    expect(coverage.consensus!.outages![0]!.ofLeader).toBeGreaterThan(0);
    expect(assumptions.join()).toContain("no one-way partition or partial partition lasts");
  });

  it("counts no outage if progress is not checked", async () => {
    const options = { ...outage("crash leader"), properties: ["agreement"] };
    expect((await simulate(raft(), options)).coverage.consensus!.outages).toEqual([]);
  });
});

describe("the minority", () => {
  const downIn = async (options: Options, size?: number) => {
    const { run, counterexample } = await simulate(raft(options, size), outage("crash n1"));
    const { nodes } = (counterexample ?? run!.trace).cluster!;
    return [nodes.filter(({ isUp }) => !isUp).map(({ name }) => name), counterexample === null];
  };

  it.for<[Options, string[]]>([
    [{ nodes: 4 }, ["n1"]],
    [{ nodes: 5 }, ["n1", expect.any(String)]],
    [{ nodes: 5, tolerance: 1 }, ["n1"]],
    [{ nodes: 5, faults: { crash: 1 } }, ["n1"]],
  ])("of %j is %j", async ([options, down]) => {
    expect(await downIn(options)).toEqual([down, true]);
  });

  it("is too large for a quorum of four among five", async () => {
    expect(await downIn({ nodes: 5 }, 7)).toEqual([["n1", expect.any(String)], false]);
  });

  it("can be any pair of five nodes", async () => {
    const pairs = new Set<string>();
    for (let seed = 1; seed <= 8; seed++) {
      const replay = `v5; ${seed}; lasting outage #1=crash n5`;
      const { run, counterexample } = await searchPrimary(
        same,
        { ...MAJORITY, nodes: 5, settle: 200 },
        { replay },
      );
      const { nodes } = (counterexample ?? run!.trace).cluster!;
      pairs.add(nodes.flatMap(({ name, isUp }) => (isUp ? [] : name)).join());
    }
    expect(pairs.size).toBeGreaterThan(2);
  });

  it("is only the twin if that uses up the Byzantine bound", async () => {
    const change: Change = (node) => (node.id === "n1" ? { propose: () => {} } : {});
    const options = { ...MAJORITY, twins: 1, nodes: 6, progress: "all" } as const;
    const { counterexample } = await searchPrimary(change, options, {
      replay: "v5; 2; lasting outage #1=crash n3",
    });
    const down = counterexample!.cluster!.nodes.filter(({ isUp }) => !isUp);
    expect(down.map(({ name }) => name)).toEqual(["n1", "n1-twin"]);
  });

  it("grows with the voters that the leader reports", async () => {
    const voters = ["n1", "n2", "n3", "n4", "n5"];
    const change: Change = (node) => {
      if (node.id === "n1")
        setInterval(() => voters.slice(3).forEach((to) => node.send(to, node.applied())), 100);
      return {
        status: () => ({ term: 1, isLeader: node.id === "n1", voters }),
        addMember: () => {},
      };
    };
    const { run } = await searchPrimary(
      change,
      { ...MAJORITY, spares: 2 },
      {
        replay: "v5; 3; lasting outage #1=crash n2",
      },
    );
    const down = run!.trace.cluster!.nodes.filter(({ isUp }) => !isUp);
    expect(down.map(({ name }) => name)).toHaveLength(2);
  });
});

it.for([
  ["oneWay from leader", "nothing-found"],
  ["oneWay to leader", "violated"],
])("under a lasting %s, a Raft without CheckQuorum is %s", async ([value, verdict]) => {
  const report = await simulate(raft({ lastingFaults: ["oneWay"] }), outage(value!));
  expect(report.verdict).toBe(verdict);
});

it("a partial partition stops a leader that reaches one of four followers", async () => {
  const lastingFaults = ["partial"] as const;
  const report = await searchPrimary(
    (node, base) => {
      let heardAt = performance.now();
      if (node.id === "n3") setInterval(() => node.send("n1", []), 100);
      return node.id === "n1"
        ? {
            receive: () => (heardAt = performance.now()),
            propose: (command) => performance.now() < heardAt + 150 && base.propose(command),
          }
        : {};
    },
    { ...MAJORITY, nodes: 5, lastingFaults },
    outage("partial leader"),
  );
  const cut = report.counterexample!.steps.find(({ event }) => event === "partition");
  expect(cut!.text).toContain("partitions n1 from all others but n2 for good");
});

it("requires an election after the leader is lost", async () => {
  const start = () => ({ status: () => ({ term: 1, leader: "n3" }) });
  const options = { ...MAJORITY, contract: "election", start } as const;
  expect((await searchPrimary(same, options, outage("partition leader"))).reason).toContain(
    "no node leads",
  );
});

describe("after the faults", () => {
  it("requires a read, also under an outage", async () => {
    const change: Change = (node, base) => {
      let heardAt = 0;
      if (node.id === "n2") setInterval(() => node.send("n1", []), 20);
      const read = () => (performance.now() < heardAt + 25 ? base.read() : undefined);
      return node.id === "n1" ? { receive: () => (heardAt = performance.now()), read } : {};
    };
    expect((await searchPrimary(change, MAJORITY, outage("crash n3"))).reason).toBeNull();
    expect((await searchPrimary(change, MAJORITY, outage("crash n2"))).reason).toContain(
      "no read is answered",
    );
  });

  it("does not count a read that was answered before the faults ended", async () => {
    const change: Change = ({ host }, base) => ({
      read: () => (host.life === 0 ? base.read() : undefined),
    });
    const search = { replay: "v5; 1; after n1 #80=crash 5" };
    const { reason } = await searchPrimary(change, { duration: 5000 }, search);
    expect(reason).toContain("no read is answered");
  });

  it("requires a membership change of code that confirms one in the fault-free run", async () => {
    const change: Change = ({ host, id, send, applied }) => {
      if (id === "n1") setInterval(() => send("n4", applied()), 100);
      return { addMember: async () => host.life === 0, removeMember: async () => host.life === 0 };
    };
    const search = (replay: string) => searchPrimary(change, { spares: 1 }, { replay });

    expect((await search("v5; 1")).reason).toBeNull();
    expect((await search("v5; 1; after n1 #1=crash 5")).reason).toContain(
      "no membership change is confirmed",
    );
  });

  it.for<[string, (isDown: boolean, isRemoved: boolean) => object, string | null]>([
    ["refuses every change", (isDown) => ({ remove: !isDown }), "the removal of n2"],
    [
      "cannot remove a lost node",
      (isDown) => ({ add: true, remove: !isDown }),
      "the removal of n2",
    ],
    [
      "adds only after that removal",
      (isDown, isRemoved) => ({ add: !isDown || isRemoved, remove: true }),
      null,
    ],
    ["never shrinks below three", () => ({ add: true, remove: false }), null],
  ])("under an outage, judges code that %s", async ([, answersOf, stall]) => {
    const change: Change = ({ id, send, applied }) => {
      let [heardAt, isRemoved] = [0, false];
      const answers = () =>
        answersOf(performance.now() > heardAt + 100, isRemoved) as Record<string, boolean>;
      setInterval(() => (id === "n1" ? send("n4", applied()) : id === "n2" && send("n1", [])), 50);
      if (id !== "n1") return {};
      return {
        receive: () => (heardAt = performance.now()),
        addMember: async () => answers()["add"],
        removeMember: async () => (isRemoved = answers()["remove"]!),
      };
    };
    const spared = { ...MAJORITY, spares: 1 };
    const { reason } = await searchPrimary(change, spared, outage("crash n2"));
    expect(reason).toEqual(stall && expect.stringContaining(stall));
  });

  it("requires no addition beside a lost voter that `minVoters` keeps", async () => {
    const change: Change = ({ id, send, applied }) => {
      let heardAt = 0;
      setInterval(() => (id === "n1" ? send("n4", applied()) : id === "n2" && send("n1", [])), 50);
      const addMember = async () => performance.now() < heardAt + 100;
      const receive = () => (heardAt = performance.now());
      return id === "n1" ? { receive, addMember, removeMember: async () => true } : {};
    };
    const options = { ...MAJORITY, spares: 1, minVoters: 3 };
    expect((await searchPrimary(change, options, outage("crash n2"))).reason).toBeNull();
  });

  it("passes code that promotes only learners", async () => {
    const change: Change = ({ id, send, applied, storage }) => {
      if (id === "n1") setInterval(() => ["n4", "n5"].forEach((to) => send(to, applied())), 100);
      return {
        addLearner: async (member) => (storage.set(member, true), true),
        addMember: async (member) => storage.get(member),
      };
    };
    expect((await searchPrimary(change, { spares: 2 })).reason).toBeNull();
  });

  it("requires the members to agree on the voters", async () => {
    const change: Change = ({ id }) => ({
      status: () => ({ isLeader: id === "n1", voters: id === "n3" ? ["n3"] : ["n2", "n3"] }),
    });
    expect((await searchPrimary(change, {}, FAULT_FREE)).reason).toMatch(
      /the voters are n2 and n3 at the leader n1, but n3 at n3; n1 leads, but is no member/,
    );
  });
});

it("requires the leader's learners to catch up, and quotes the refusals of a stalled leader", async () => {
  const learning: Change = ({ id }) => ({
    status: () => ({ isLeader: id === "n1", learners: ["n4"] }),
  });
  const busy: Change = (_, base) => ({
    propose: (command) =>
      performance.now() < 900 ? base.propose(command) : Promise.reject(new Error("busy")),
  });

  expect((await searchPrimary(learning, { spares: 1 }, FAULT_FREE)).reason).toContain(
    "n4 has applied only 0",
  );
  expect((await searchPrimary(busy, {}, FAULT_FREE)).reason).toContain(
    "refuses `propose` with Error: busy",
  );
});

describe("a node that exits", () => {
  const exiting =
    (lives: number): Change =>
    ({ id, host }) => {
      if (id === "n3" && host.life < lives) setTimeout(() => process.exit(1), 50);
      return {};
    };

  it("stays down, and the report names the option", async () => {
    const { reason } = await searchPrimary(exiting(1), {}, FAULT_FREE);
    expect(reason).toMatch(/n3 has exited.*set `supervised`/);
  });

  it("is restarted by a supervisor", async () => {
    const report = await searchPrimary(exiting(2), { supervised: true }, FAULT_FREE);
    expect(report).toMatchObject({ verdict: "nothing-found", warnings: [] });
    expect(report.assumptions).toContain("a supervisor restarts a node that exits");
  });

  it("must not exit for ever", async () => {
    const change: Change = ({ id }) => (id === "n3" ? process.exit(1) : {});
    const { reason } = await searchPrimary(change, { supervised: true }, FAULT_FREE);
    expect(reason).toContain("n3 keeps exiting");
  });
});

it("shrinks a stall with the full time if a shorter run is only slow", async () => {
  // One restart makes n1 wait for 20 election timeouts, and two stop it for ever.
  const change: Change = ({ host }, base) => {
    const readyAt = performance.now() + [0, 2000, Infinity][Math.min(host.life, 2)]!;
    return { propose: (command) => performance.now() >= readyAt && base.propose(command) };
  };
  const faults = { crash: { n1: 3 }, partition: 0, pause: 0, drop: 0, duplicate: 0 };
  const { schedule } = await searchPrimary(change, { duration: 200, faults }, { runs: 300 });
  expect(schedule!.deviations).toEqual(["n1 crashes", "n1 crashes"]);
});
