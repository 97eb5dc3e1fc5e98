/** The requests that clients make of mature libraries. */
import { expect, it } from "vitest";
import type { ConsensusOptions } from "../../../checks/sim.ts";
import { worldWords } from "../../reports/world-report-text.ts";
import { type Change, searchPrimary } from "./primary.ts";

const OPERATIONS = [
  "addMember",
  "removeMember",
  "addLearner",
  "changeMembers",
  "transferLeadership",
];

/** Searches a log that confirms every request, and returns the requests of each run. */
const requestsOf = async (offered: readonly string[], options: Partial<ConsensusOptions>) => {
  const runs: string[][] = [];
  const change: Change = () =>
    Object.fromEntries(
      offered.map((name) => [
        name,
        async (...args: unknown[]) => runs.at(-1)!.push(`${name} ${JSON.stringify(args)}`) > 0,
      ]),
    );
  const setup = () => void runs.push([]);
  await searchPrimary(change, { ...options, setup, progress: "none" }, { runs: 20 });
  return runs;
};

it("requests transfers, learners, their promotion, and joint changes", async () => {
  const runs = (await requestsOf(OPERATIONS, { nodes: 4, spares: 2 })).map((run) => run.join("\n"));

  for (const pattern of [
    /transferLeadership \["n2"\]/,
    /transferLeadership \["n5"\]/,
    /addLearner \["(n\d)"\].*addMember \["\1"\]/s,
    /changeMembers \[\["n\d".*\],\["n\d"/,
  ])
    expect(runs).toContainEqual(expect.stringMatching(pattern));
});

it.for<[Partial<ConsensusOptions>, number]>([
  [{ nodes: 3 }, 1],
  [{ nodes: 3, minVoters: 1 }, 2],
  [{ nodes: 2 }, 1],
  [{ nodes: 2, minVoters: 2 }, 0],
])("with %j, removes up to %i of the initial members", async ([options, most]) => {
  const runs = await requestsOf(["removeMember"], options);
  expect(Math.max(...runs.map((requests) => new Set(requests).size))).toBe(most);
});

it("grows a cluster from one voter", async () => {
  const runs = await requestsOf(["addMember", "removeMember"], { nodes: 1, spares: 2 });
  expect(runs.flat()).toContain('addMember ["n3"]');
  expect(runs.flat()).not.toContain('removeMember ["n1"]');
});

it("retries commands, so that only a log with sessions applies each at most once", async () => {
  const options = { atMostOnce: true, retries: true };
  const sessions: Change = (node, base) => ({
    propose: async (command) => node.applied().includes(command) || base.propose(command),
    receive: base.receive,
  });

  expect((await searchPrimary(undefined, options)).property).toBe("at most once");
  const ofLeader: Change = (node, base) => (node.id === "n1" ? sessions(node, base) : {});
  expect(await searchPrimary(ofLeader, options, { runs: 20 })).toMatchObject({
    verdict: "nothing-found",
    assumptions: expect.not.arrayContaining([expect.stringContaining("sends a command again")]),
  });
});

it("a larger search begins with the runs of a smaller one", async () => {
  const runsOf = async (runs: number) => {
    const seen: string[] = [];
    const change: Change = (node, base) => ({
      receive: (from, log) => {
        seen[seen.length - 1] += ` ${node.id}@${performance.now()}`;
        base.receive(from, log);
      },
    });
    const options = {
      duration: 120,
      faults: { drop: 0, duplicate: 0 },
      setup: () => void seen.push(""),
    };
    await searchPrimary(change, options, { runs });
    return seen;
  };
  const [few, many] = [await runsOf(120), await runsOf(700)];
  expect(many.slice(0, few.length)).toEqual(few);
});

it("a search has only random runs, and its pass counts no single deviations", async () => {
  const report = await searchPrimary(() => ({}), { duration: 120 }, { runs: 120 });
  expect(report).toMatchObject({ verdict: "nothing-found", search: { runs: 120, random: 119 } });
  expect(worldWords(report, { verbose: true })).not.toContain("sampled:");
});

it.for([
  [{ ok: true }, ["unread-results"]],
  [7, ["unread-results"]],
  [true, []],
  [undefined, []],
] as const)("a `propose` that resolves to %o leaves %o open", async ([result, kinds]) => {
  const { verdict, refused = [] } = await searchPrimary(
    (_, base) => ({ propose: (command) => base.propose(command).then(() => result) }),
    { faults: { crash: 0, partition: 0, pause: 0, drop: 0, duplicate: 0 } },
    { runs: 2 },
  );
  expect([verdict, refused.map(({ kind }) => kind)]).toEqual(["nothing-found", kinds]);
});
