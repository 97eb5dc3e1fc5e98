/** Tests that each bound and each kind of assumption of a pass comes with what to do about it. */
import { describe, expect, it } from "vitest";
import {
  FOLLOWS_DECLARED_RECURSION,
  limitEndsRunsText,
  ONLY_COUNTING,
  PARTLY_VERIFIED,
  VOTES_AS_GUARDS,
} from "../../checks/engine/reductions/assumptions.ts";
import { check } from "../../checks/index.ts";
import { resolutionText } from "../../checks/model/instance/time.ts";
import { assumptionRemedy } from "../../checks/reports/check/assumption-remedies.ts";
import { passRemedies } from "../../checks/reports/check/pass-remedies.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";

const parameters = { participants: 1 };
const modelWith = (bounds: Partial<Scenario>): Model => ({
  ...twoPhaseCommit,
  scenarios: { only: { parameters, ...bounds } },
});
const remediesOf = (bounds: Partial<Scenario>, assumptions: readonly string[] = []): string =>
  passRemedies(modelWith(bounds), { scenario: "only", parameters, assumptions })
    .map((row) => row.join(": "))
    .join("\n");

describe("the remedy of a bound", () => {
  it.each<[Partial<Scenario>, string]>([
    [{}, "faults: { duplicate: 1 }"],
    [{ network: "fifo" }, 'network: "bag" in the scenario reorders'],
    [{ network: { Yes: "latest" } }, 'network: "bag" in the scenario reorders'],
    [{ lossy: true }, "faults: { crash: 1, restart: 1 }"],
    [{ faults: { crash: 1 } }, "faults: raise a budget"],
    [{ limits: { Begin: 2, VoteNo: Infinity } }, "limits: { Begin: 3 }"],
    [{ caps: { inFlight: 2 } }, "caps: raise"],
    [{ delay: 2 }, "delay: raise"],
    [{ delay: 2, resolution: 2 }, "resolution: lower"],
    [{ delay: 2, discrete: true }, "discrete: remove"],
    [{ perfect: ["VoteTimeout"] }, "faults: { suspect: 1 }"],
    [{ down: ["coordinator"] }, "without down and apart"],
    [{ resetsLinks: true }, "resetsLinks: remove"],
  ])("%j is %s", (bounds, remedy) => {
    expect(remediesOf(bounds)).toContain(remedy);
  });

  it.each(["bag", "fifo"] as const)("is left out for a %s network that lemmas cover", (network) => {
    const pass = { scenario: "only", parameters, method: "lemmas" } as const;
    const text = passRemedies(modelWith({ network }), pass).flat().join();
    expect(text).not.toMatch(/network|duplicate|drop/);
    expect(text).toContain("restart: 1");
  });

  it("is left out if the bound excludes nothing", () => {
    expect(remediesOf({ network: "set", limits: { Begin: Infinity } })).not.toMatch(
      /network|limits/,
    );
  });

  it("proposes faults that the checker accepts", async () => {
    expect(remediesOf({})).toContain("faults: { drop: 1, crash: 1, restart: 1 }");
    const { problem, states } = await check(
      modelWith({ faults: { drop: 1, crash: 1, restart: 1 } }),
    );
    expect(problem).toBeNull();
    expect(states).toBeGreaterThan(1);
  });
});

describe("the remedy of an assumption", () => {
  it.each([
    [FOLLOWS_DECLARED_RECURSION, "--method search"],
    [ONLY_COUNTING, "--verify-reductions"],
    [`the rules are symmetric ${PARTLY_VERIFIED}`, "--verify-reductions"],
    [VOTES_AS_GUARDS, "store each vote"],
    [resolutionText(2), "discrete: true"],
    [`${resolutionText(1)} (its verification reached the memory limit)`, "raise the memory limit"],
    [`${resolutionText(1)} (otherwise the model is invalid: n)`, "widen the schema"],
    [limitEndsRunsText("Tick"), "raise the limit of Tick"],
    ["runs end where a due timer would exceed caps or within", "raise caps"],
    ["lossy changes no verdict (check verifies that)", "check verifies lossy"],
    ["votes arrive one by one (countsVotes violates safe)", "countsVotes is not used"],
    ["a lost message is no longer in flight (lossy violates safe)", "history"],
    ["obsolete messages are no longer in flight", "remove obsolete"],
    ["fairness is strong for Retry", "cannot starve Retry"],
    ["Swap stops while a node cannot take part", "joint step Swap"],
    ["a crash of server breaks no further connection", "connections.of"],
    ["a crash breaks connections, and loses the messages to its node", "resetsLinks"],
    ["client closes a broken connection before it reconnects", "closesFirst"],
    ["both ends eventually notice a broken connection", "halfOpen"],
    ["no message of a connection is handled after its Disconnected", "readsAfterClose"],
    ["the reply to a message from a broken connection is lost", "reroutesReplies"],
    ["both ends do (without it safe is violated: see connections.halfOpen)", "safe needs it"],
    ["no node has more than 2 broken connections to one peer at once", "small budgets"],
    ["inboxEmpty is false at the end of a broken connection", "without inboxEmpty"],
    ["rename and unlink are atomic in a power loss", "file system"],
    ["no crash falls between the file changes of node.Save", "node.Save by a file call"],
    ["the history records nothing of node.Save if a crash interrupts it", "split node.Save"],
    ["the history may record a crash as late as the restart", "remove perfect"],
    ["certificates are threshold signatures", "its signers"],
    ["rules only count the signers in Commit, up to the number of nodes", "signed Commit"],
    ["the files have not changed since the first checkpoint", "empty --checkpoint folder"],
    ["pigs fly", "pigs fly: make sure that it is true of your system"],
  ])("that %s mentions %s", (assumption, remedy) => {
    expect(assumptionRemedy(assumption)).toContain(remedy);
    expect(remediesOf({}, [assumption])).toContain(`assumption: ${assumptionRemedy(assumption)}`);
  });
});
