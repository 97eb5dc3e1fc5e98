/** Logs do not pass while an invariant, a field or a named event is left unchecked. */
import { expect, it } from "vitest";
import "../../checks/vitest.ts";
import { explainedBy, simulate, world } from "../../checks/sim.ts";
import { validate } from "../../checks/validate/validate.ts";
import commit from "../../models/commit/two-phase-commit.ts";
import { always, become, Schema as S, vocabulary } from "../../models/language/protocol.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";

const BEGIN = { node: "coordinator", on: "Begin" };
const UNREAD = `${JSON.stringify(BEGIN)}\nnode=participant1 on=Commit\n`;

it("a skipped line that names an event ends validate with 3, until it is accepted", async () => {
  const args = ["validate", "two-phase-commit", write(temporaryFolder(), "run.log", UNREAD)];
  expect(await strategos(args)).toMatchObject({
    status: 3,
    out: expect.stringMatching(/--accepts\s+skipped-events/),
  });
  expect(await strategos([...args, "--accepts", "skipped-events"])).toMatchObject({
    status: 0,
    out: expect.stringMatching(/not covered[^]*could\s+not\s+be\s+read/),
  });
});

it("an open caveat fails the matcher, negated or not, until it is accepted", async () => {
  await expect(expect(UNREAD).toBeExplainedBy(commit)).rejects.toThrow("could not be read");
  await expect(expect(UNREAD).not.toBeExplainedBy(commit)).rejects.toThrow("could not be read");
  await expect(UNREAD).toBeExplainedBy(commit, { accepts: ["skipped-events"] });
});

it("a field that is undefined in every line is open", async () => {
  const { verdict, refused } = await validate(commit, [{ ...BEGIN, state: { phase: undefined } }]);
  expect([verdict, refused]).toMatchObject(["explained", [{ kind: "unset-field" }]]);
});

it("an unknown name in accepts is an error", async () => {
  await expect(validate(commit, [BEGIN], { accepts: ["unset-fields"] })).rejects.toThrow(
    'did you mean "unset-field"',
  );
});

it("a file of a folder that may be a log keeps the others from passing", async () => {
  const folder = temporaryFolder();
  write(folder, "coordinator.log", JSON.stringify(BEGIN));
  const other = write(folder, "participant.out", '{"node":"participant1","on":"Commit"}');
  const run = (...more: string[]) => strategos(["validate", "two-phase-commit", folder, ...more]);
  expect(await run()).toMatchObject({ status: 3, out: expect.stringContaining("unread-file") });
  expect((await run(other)).status).toBe(1);
});

it("a pass names a log that is cut off", async () => {
  const { refused, assumptions } = await validate(commit, `${JSON.stringify(BEGIN)}\n{"node":`);
  expect(refused).toBeUndefined();
  expect(assumptions).toContain("what is cut off from log is not checked");
});

const { model, observe, rules } = vocabulary({
  roles: { client: { state: S.Struct({ holds: S.Boolean }), requests: { Take: {}, Drop: {} } } },
});
/** A lock that anyone may take at any time. */
const lock = model({
  name: "lock",
  source: "a test",
  population: () => ({ client: 2 }),
  initial: { client: () => [become({ holds: false })] },
  rules: {
    client: rules.client({
      Take: () => become({ holds: true }),
      Drop: () => become({ holds: false }),
    }),
  },
  properties: {
    mutex: always(
      observe({ client: ({ holds }) => holds }),
      ({ client }) => client.filter(Boolean).length <= 1,
    ),
  },
  scenarios: { two: {} },
});

/** The search takes the nodes' lines in turns, so it lets client2 finish before client1 takes the lock. */
const linesOf = (take: number) => ({
  client1: [
    { node: "client1", on: "Drop", at: 1 },
    { node: "client1", on: "Drop", at: 2 },
    { node: "client1", on: "Take", at: take },
    { node: "client1", on: "Drop", at: take + 1 },
  ],
  client2: [
    { node: "client2", on: "Take", at: 10 },
    { node: "client2", on: "Drop", at: 20 },
  ],
});

it.each([
  [15, ["violated-in-order"]],
  [25, []],
])("a lock taken at %i leaves open %j, by timestamps or by lines", async (take, kinds) => {
  const logs = linesOf(take);
  const merged = Object.values(logs)
    .flat()
    .toSorted((a, b) => a.at - b.at)
    .map(({ node, on }) => ({ node, on }));
  for (const given of [logs, merged])
    for (const window of [4, 10_000]) {
      const { verdict, refused = [] } = await validate(lock, given, { window });
      expect([verdict, ...refused.map(({ kind }) => kind)]).toEqual(["explained", ...kinds]);
    }
});

it.each([
  [15, "violated"],
  [25, "nothing-found"],
])("a world in which a lock is taken at %i is judged in its true order", async (take, verdict) => {
  const locking = world((w) => {
    for (const [name, lines] of Object.entries(linesOf(take)))
      w.host(name, () => {
        for (const { on, at } of lines) setTimeout(() => console.log(JSON.stringify({ on })), at);
      });
    w.logs("follows the model", explainedBy(lock));
  });
  expect((await simulate(locking, { deviations: 0 })).verdict).toBe(verdict);
});

const kindsOf = async (...args: Parameters<typeof validate>) => {
  const { verdict, refused = [] } = await validate(...args);
  return [verdict, ...refused.map(({ kind }) => kind)];
};
const IN_ORDER = ["explained", "violated-in-order"];

it.each([
  ["at", "2027-01-05 12:00:00,0#"],
  ["at", "12:00:00.0000#"],
  ["time", "17000000000#"],
])("lines are ordered by a field %s such as %s", async (field, form) => {
  const logs = Object.values(linesOf(15)).map((lines) =>
    lines.map(({ at, ...line }) => ({
      ...line,
      [field]: form.replace("#", String(at).padStart(2, "0")),
    })),
  );
  expect(await kindsOf(lock, logs)).toEqual(IN_ORDER);
});

it("a timestamp that cannot be read is an error", async () => {
  await expect(validate(lock, '{"node":"client1","on":"Take","at":"noon"}')).rejects.toThrow(
    "log:1: at: expected milliseconds or an ISO date",
  );
});

it.each([4, 6])("lines are checked in their order if a second file begins after %i", async (at) => {
  const merged = Object.values(linesOf(15))
    .flat()
    .toSorted((a, b) => a.at - b.at)
    .map(({ node, on }) => ({ node, on }));
  expect(await kindsOf(lock, [merged.slice(0, at), merged.slice(at)])).toEqual(IN_ORDER);
});

const OWN = [
  { host: "tm", did: "Begin" },
  { host: "db", did: "Prepare", peer: "coordinator" },
];
type Own = Partial<Record<string, string>>;
const HOSTS: Own = { tm: "coordinator", db: "participant1" };
const node = ({ host }: Own) => HOSTS[host!];

it("a mapping that finds no event for a step is an error", async () => {
  const mapping = { node, steps: ({ event }: Own) => [{ on: event }] };
  await expect(validate(commit, OWN, { mapping })).rejects.toThrow(
    "log:1: the mapping's steps: on",
  );
});

it.each<[string[], (line: Own) => object]>([
  [[], ({ peer }) => ({ from: peer })],
  [["Prepare.from"], ({ per }) => ({ from: per })],
  [["sends"], ({ sent }) => ({ sends: sent })],
  [["vote.term"], ({ trem }) => ({ state: { vote: { term: trem } } })],
])("a mapping may leave %j undefined in every line, which is open", async (fields, partsOf) => {
  const steps = (line: Own) => [{ on: line["did"], ...partsOf(line) }];
  const mapping = { node, steps, view: () => ({ vote: { term: 1 } }) };
  const { refused = [] } = await validate(commit, OWN, { mapping });
  expect(refused.map(({ text }) => text.split(" ")[0])).toEqual(fields);
});

it("a field of an event that is undefined in every line is open", async () => {
  const { model: modelOf, rules: rulesOf } = vocabulary({
    roles: { cell: { state: S.Struct({ on: S.Boolean }), requests: { Set: { to: S.Boolean } } } },
  });
  const cell = modelOf({
    name: "cell",
    source: "a test",
    population: () => ({ cell: 1 }),
    initial: { cell: () => [become({ on: false })] },
    rules: { cell: rulesOf.cell({ Set: (_, { to }) => become({ on: to }) }) },
    properties: {},
    scenarios: { one: {} },
  });
  const { refused } = await validate(cell, [{ on: "Set", fields: { to: undefined } }]);
  expect(refused).toMatchObject([{ text: expect.stringMatching(/^Set\.to was not compared/) }]);
});

it.each([
  [{ host: "db-2", did: "committed" }, ["unassigned-lines"]],
  [{ host: "proxy", path: "/" }, []],
])("a line %j for which a mapping finds no node leaves open %j", async (line, kinds) => {
  const steps = ({ did }: Own) => [{ on: did }];
  const logs = [line, ...OWN];
  expect(await kindsOf(commit, logs, { mapping: { node, steps } })).toEqual([
    "explained",
    ...kinds,
  ]);
  const skipping = { node: (own: Own) => node(own) ?? null, steps };
  expect(await kindsOf(commit, logs, { mapping: skipping })).toEqual(["explained"]);
});
