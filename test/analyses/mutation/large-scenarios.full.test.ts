/** `--mutate` tries its survivors in scenarios that it cannot search, and claims no more than that. */
import { describe, expect, it } from "vitest";
import type { CheckReport } from "../../../checks/index.ts";
import { reported, strategosHere, temporaryFolder, write } from "../../cli/strategos.ts";
import { unwrapped } from "../../support/unwrapped.ts";

/** A room has two seats, so only a third guest needs its guard. Nothing reads its lamp. */
const roomWith = (scenarios: string): string => `
import { add, always, become, empty, int, NodeId, Schema as S, sometimes, vocabulary } from "strategos/model";
const { model, observe, to } = vocabulary({
  parameters: S.Struct({ guests: int(1, 9), spare: S.optional(S.Boolean) }),
  roles: {
    room: { state: S.Struct({ seated: S.ReadonlySet(NodeId), lamp: S.Boolean }), receives: { Enter: {} } },
    guest: { state: S.Struct({ asked: S.Boolean }), requests: { Knock: {} } },
  },
});
const hasSpareSeat = (seated) => (seated.size === -1 ? true : false);
const Enter = (node, { from }, { parameters }) => {
  if (parameters.spare && hasSpareSeat(node.seated)) return become({ ...node, seated: add(node.seated, from) });
  if (node.seated.size === 2) return null;
  if (node.seated.size === 9) return null;
  return become({ ...node, seated: add(node.seated, from), lamp: true });
};
const Knock = ({ asked }, _, { nodes }) => (asked ? null : become({ asked: true }, to(nodes.room, "Enter")));
const seated = observe({ room: (node) => node.seated.size });
export default model({
  name: "room",
  population: ({ guests }) => ({ room: 1, guest: guests }),
  initial: { room: () => [become({ seated: empty, lamp: false })], guest: () => [become({ asked: false })] },
  rules: { room: { Enter }, guest: { Knock } },
  properties: {
    fits: always(seated, ({ room }) => room[0] <= 2),
    admits: sometimes(seated, ({ room }) => room[0] > 0),
  },
  scenarios: { ${scenarios} },
});`;

const GUARD = "node.seated.size === 2 is always false";
const DEAD_GUARD = "node.seated.size === 9 is always false";
const LAMP = "lamp: true is left out";

const ONE = 'one: { parameters: { guests: 1 }, limits: { Knock: 1 }, accepts: ["always-true"] }';
const crowd = (fields = "") =>
  `crowd: { parameters: { guests: 6, spare: true }, limits: { Knock: 6 }, ${fields} }`;
const SAMPLED = 'method: "simulation", seed: 3, runs: 50';

/** The limit of states makes the crowd too large to search. */
const MUTATE = ["check", "room.js", "--mutate", "--max-states", "100"];

const projectOf = (scenarios: string) => {
  const cwd = temporaryFolder();
  write(cwd, "room.js", roomWith(scenarios));
  return { cwd };
};

const mutated = async (scenarios: string, ...flags: readonly string[]) => {
  const { status, report } = await reported<CheckReport>(
    [...MUTATE, ...flags],
    projectOf(scenarios),
  );
  const mutation = report.mutation!;
  const mutantWith = (change: string) =>
    mutation.mutants.find((mutant) => mutant.change === change);
  return { status, report, mutation, mutantWith };
};

describe.for([
  ["outgrows its search", ""],
  ["is nightly", "nightly: true"],
  ["is sampled", SAMPLED],
  ["is sampled at night", `${SAMPLED}, nightly: true`],
])("a further scenario that %s", async ([, fields]) => {
  const { status, mutation, mutantWith } = await mutated(`${ONE}, ${crowd(fields)}`);

  it("refutes the mutant of a guard that only it needs", () => {
    expect(mutantWith(GUARD)).toMatchObject({ outcome: "violated", scenario: "crowd" });
    expect(mutation).toMatchObject({ scenarios: ["one", "crowd"], sampled: ["crowd"] });
  });

  it("has the mutants of a function that only it calls", () => {
    expect(mutation.mutants.map(({ change }) => change)).toContain(
      "hasSpareSeat(node.seated) is always true",
    );
    expect(mutation.mutants.map(({ rule }) => rule)).toContain("hasSpareSeat");
  });

  it("lets no mutant be called unneeded or unnoticed", () => {
    expect(status).toBe(0);
    expect(mutantWith(DEAD_GUARD)!.outcome).toBe("survived");
    expect(mutantWith(LAMP)).toMatchObject({
      outcome: "survived",
      reason: expect.stringContaining("lamp"),
    });
    const claims = /^(?:unneeded|progress|unnoticed)$/;
    expect(mutation.mutants.filter(({ outcome }) => claims.test(outcome))).toEqual([]);
  });
});

it("calls the same mutants unneeded and unnoticed once every scenario is searched", async () => {
  const { mutation, mutantWith } = await mutated(`${ONE}, three: { parameters: { guests: 3 } }`);
  expect(mutation.sampled).toEqual([]);
  expect([DEAD_GUARD, LAMP].map((change) => mutantWith(change)!.outcome)).toEqual([
    "unneeded",
    "unnoticed",
  ]);
});

it("claims nothing about a scenario in which the correct rules do not pass", async () => {
  const failing = "silent: { parameters: { guests: 1 }, limits: { Knock: 0 } }";
  const { mutation, mutantWith } = await mutated(`${ONE}, ${failing}`);
  expect(mutation.leftOut).toContain("silent");
  expect(mutantWith(GUARD)!.outcome).toBe("survived");
});

it("words a survivor as such, and refuses under --strict one that changes what happens", async () => {
  const { status, out } = await strategosHere(
    [...MUTATE, "--strict"],
    projectOf(`${ONE}, ${crowd()}`),
  );
  const text = unwrapped(out);
  expect(status).toBe(3);
  expect(text).toMatch(/although they change what happens:.*lamp: true is left out/);
  expect(text).toContain("// accepted mutant `lamp: true`: REASON");
  expect(text).toContain("mutants beyond random runs of crowd");
  expect(text).not.toMatch(/not needed|unnoticed|no property notices/i);
});

describe("the user's own sampled scenario", () => {
  it("has its mutants sampled, and its witnesses must be met", async () => {
    const { status, report, mutation, mutantWith } = await mutated(crowd(SAMPLED));
    expect([status, report.verdict, mutation.sampled]).toEqual([0, "nothing-found", ["crowd"]]);
    expect(mutantWith(GUARD)).toMatchObject({ outcome: "violated", property: "fits" });
    expect(mutantWith(LAMP)!.outcome).toBe("survived");
    expect(mutantWith("Enter is not sent")).toMatchObject({
      outcome: "vacuous",
      reason: "no random run meets admits",
    });
  });

  it("gives its mutants the scenario's own budget", async () => {
    // Three guests need six steps to sit down.
    const { mutantWith } = await mutated(crowd(`${SAMPLED}, steps: 5`));
    expect(mutantWith(GUARD)!.outcome).toBe("survived");
  });
});
