/** Commands and matchers on models give no pass to a test that could not have seen the bug. */
import { describe, expect, it } from "vitest";
import { bounds, conform, cover, simulate } from "../../checks/index.ts";
import { conclusionOfReport } from "../../checks/results/conclusion.ts";
import type { Adapter, RunningNode } from "../../impl/adapter.ts";
import {
  always,
  become,
  int,
  leadsTo,
  type Model,
  NodeId,
  Schema as S,
  temporal,
  vocabulary,
} from "../../models/language/protocol.ts";

const counting = vocabulary({
  parameters: S.Struct({ top: int(1, 3) }),
  roles: {
    client: { state: S.Struct({}) },
    server: {
      state: S.Struct({ count: int(0, 9) }),
      durable: ["count"],
      receives: { Raise: { to: int(0, 9) } },
      timers: { Reset: {} },
    },
  },
});
const counts = counting.observe({ server: ({ count }) => count });
type Counts = { readonly server: readonly number[] };
const countIs = (count: number) => (seen: Counts) => seen.server[0] === count;

/** A server that keeps the highest number that it gets. Its rule `Reset` needs the count `resetAt`. */
const highest = (resetAt: number, more: Partial<Model> = {}): Model => ({
  ...counting.model({
    name: "highest",
    population: () => ({ client: 1, server: 1 }),
    initial: {
      client: ({ nodes }) => [
        become({}, ...[1, 2].map((to) => counting.to(nodes.server, "Raise", { to }))),
      ],
      server: () => [become({ count: 0 })],
    },
    rules: {
      client: {},
      server: counting.rules.server({
        Raise: ({ count }, { to }) => (to > count ? become({ count: to }) : null),
        Reset: ({ count }) => (count === resetAt ? become({ count: 3 }) : null),
      }),
    },
    properties: { small: always(counts, ({ server }) => server[0]! <= 3) },
    scenarios: { only: { parameters: { top: 1 } } },
  }),
  ...more,
});

const serverThat = (raise: (count: number, to: number) => number, isReused = false): Adapter => {
  const start = (count: number): RunningNode => {
    const node: RunningNode = {
      state: () => ({ count }),
      take: ({ tag, fields }) => {
        if (tag === "Raise") count = raise(count, Number(fields["to"]));
        else if (count === 2) count = 3;
        return [];
      },
      restarted: () => (isReused ? node : start(count)),
    };
    return node;
  };
  return { roles: { client: "model", server: () => start(0) } };
};

const voting = vocabulary({
  synchronous: true,
  roles: {
    proposer: { state: S.Struct({}), ordered: "the least wins" },
    follower: { state: S.Struct({ pick: S.NullOr(NodeId) }), receives: { Propose: {} } },
  },
});
const picks = voting.observe({ follower: ({ pick }) => pick });

/** Followers pick the least proposer or, by mistake, the first that they read. */
const election = (isFirst: boolean, scenario: { inboxOrder?: "fixed" | "any" }): Model => ({
  ...voting.model({
    name: "election",
    population: () => ({ proposer: 2, follower: 2 }),
    initial: {
      proposer: ({ nodes }) => [become({}, voting.to(nodes.follower, "Propose"))],
      follower: () => [become({ pick: null })],
    },
    rules: {
      proposer: { Round: (node, { round }) => (round === 0 ? become(node) : null) },
      follower: {
        Round: (node, { round }) => (round === 0 ? become(node) : null),
        Propose: ({ pick }, { from }) =>
          become({ pick: pick === null || (!isFirst && from < pick) ? from : pick }),
      },
    },
    properties: {
      agree: always(picks, ({ follower }) => new Set(follower.filter(Boolean)).size <= 1),
    },
    scenarios: { only: {} },
  }),
  scenarios: { only: { parameters: {}, ...scenario } },
});

describe.each([true, false])("a simulation with guided: %s", (guided) => {
  const options = { guided, runs: 20 };
  const ofKind = {
    leadsTo: (trigger: number) => leadsTo(counts, countIs(trigger), countIs(3)),
    formula: (trigger: number) =>
      temporal(counts, "[](due => <>done)", { due: countIs(trigger), done: countIs(3) }),
  };

  it.each(Object.entries(ofKind))("has not checked a %s that no run triggers", async (_, of) => {
    const reportOf = (trigger: number) =>
      simulate(highest(2, { properties: { served: of(trigger) } }), options);
    expect((await reportOf(7)).refused).toMatchObject([{ kind: "unsampled-property" }]);
    expect(conclusionOfReport(await reportOf(2))).toBe("passed");
  });

  it("is open if a limit is never used, or the only scenario never fires a rule", async () => {
    const scenarios = { only: { parameters: { top: 1 }, limits: { Reset: 1 } } };
    const { refused = [] } = await simulate(highest(7, { scenarios }), options);
    expect(refused.map(({ kind }) => kind)).toEqual(["unsampled-fault", "possibly-dead-rule"]);
    expect((await simulate(highest(2, { scenarios }), options)).refused).toBeUndefined();
  });

  it("fails in another order of an inbox, unless the scenario states the order", async () => {
    const conclusionOf = async (model: Model) => conclusionOfReport(await simulate(model, options));
    expect(await conclusionOf(election(true, {}))).toBe("failed");
    expect(await conclusionOf(election(true, { inboxOrder: "fixed" }))).toBe("passed");
    expect(await conclusionOf(election(false, {}))).toBe("passed");
  });
});

describe("conform", () => {
  it("delivers the messages that the model declares obsolete", async () => {
    const isStale = ({ count }: { count: number }, { to }: { to: number }) => to <= count;
    const model = highest(2, { obsolete: { server: { Raise: isStale } } as never });
    const lowering = serverThat((_, to) => to);
    expect((await conform(model, lowering)).verdict).toBe("differs");
    expect((await conform(model, serverThat(Math.max))).verdict).toBe("conforms-within-bounds");
  });

  it("refuses a restart that returns the same node", async () => {
    await expect(conform(highest(2), serverThat(Math.max, true))).rejects.toThrow(
      "returns the node itself",
    );
  });

  it("tries every order of an inbox if the scenario allows it", async () => {
    const follower = (): RunningNode => {
      let pick: string | null = null;
      return {
        take: ({ from }) => ((pick ??= from), []),
        state: () => ({ pick }),
      };
    };
    const adapter: Adapter = { roles: { proposer: "model", follower } };
    const verdictOf = async (isFirst: boolean) =>
      (await conform(election(isFirst, { inboxOrder: "any" }), adapter)).verdict;
    expect(await verdictOf(false)).toBe("differs");
    expect(await verdictOf(true)).toBe("conforms-within-bounds");
  });
});

it("a rule that the only scenario never fires refuses the pass of bounds and cover", async () => {
  const dead = [{ kind: "dead-rule" }];
  expect((await bounds(highest(7), { axes: { top: "1..2" } })).refused).toMatchObject(dead);
  expect((await cover(highest(7))).refused).toMatchObject(dead);
});

it("a prediction that reads an unknown parameter is an error", async () => {
  const predicts = (parameters: unknown) => (Object(parameters).faulty > 0 ? "violated" : "holds");
  await expect(bounds(highest(2, { predicts }), { axes: { top: "1..2" } })).rejects.toThrow(
    "faulty",
  );
});
