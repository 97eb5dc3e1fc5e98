/** Compares the simulated comparison with the synchronous one. */
import { describe, expect, it } from "vitest";
import { conform } from "../../../checks/index.ts";
import { asyncAdapter, type AsyncNode, type StartAsyncNode } from "../../../checks/sim.ts";
import type { Adapter, RunningNode, StartNode } from "../../../impl/adapter.ts";
import twoPhaseAdapter from "../../../impl/adapters/commit/two-phase-commit.ts";
import oralAdapter from "../../../impl/adapters/traitors/oral-messages.ts";
import twoPhase from "../../../models/commit/two-phase-commit.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import { leases } from "./leases.ts";
import { askers, questions, withBug } from "./toys.ts";

/** The same implementation, which sleeps before each call and then handles it atomically. */
const sleepy = ({ roles }: Adapter) => {
  const startOf =
    (start: StartNode): StartAsyncNode =>
    (context, initial, host) => {
      const slowed = (node: RunningNode): AsyncNode => ({
        sent: node.sent ?? [],
        take: (event) => host.sleep(1).then(() => node.take(event)),
        state: () => host.sleep(1).then(() => node.state()),
        restarted: (loss) => host.sleep(1).then(() => slowed(node.restarted!(loss))),
      });
      return slowed(start(context, initial));
    };
  const entries = Object.entries(roles).map(
    ([role, start]) => [role, start === "model" ? start : startOf(start)] as const,
  );
  return asyncAdapter({ roles: Object.fromEntries(entries) });
};

const forgetful = withBug(askers, "asker", (good, event, count) =>
  count === 2 ? [] : good.take(event),
);

describe("an implementation that only adds sleeps", () => {
  it.each([
    ["restarts", questions(2, 1, 1), askers, {}],
    ["a bug", questions(2, 1, 1), forgetful, {}],
    ["two-phase commit", twoPhase, twoPhaseAdapter, {}],
    ["rounds", oralMessages, oralAdapter, {}],
    ["random rounds", oralMessages, oralAdapter, { random: { runs: 10 } }],
  ])("has the result of the synchronous one: %s", async (_, model, adapter, options) => {
    const { seconds: _1, ...expected } = await conform(model, adapter, options);
    const { seconds: _2, async, ...actual } = await conform(model, sleepy(adapter), options);
    expect(actual).toEqual(expected);
    expect(async?.overlaps === null).toBe(model === oralMessages);
  });
});

it("reports a node that never becomes quiescent", async () => {
  const server: StartAsyncNode = () => {
    setInterval(() => {}, 10);
    return { take: () => {}, state: () => ({ holder: null }) };
  };
  await expect(
    conform(leases(), asyncAdapter({ roles: { client: "model", server } })),
  ).rejects.toThrow(/full.test.ts:\d+: server, at its start: .* not quiescent .* lower shortSleep$/);
});
