/** Tests that each bound and each kind of assumption of a pass comes with what to do about it. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { passRemedies } from "../../checks/reports/check/pass-remedies.ts";
import {
  assume,
  type Assumption,
  assumptionRemedy,
  assumptionText,
  partlyVerified,
  withVerification,
} from "../../checks/results/assumptions.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";

const parameters = { participants: 1 };
const modelWith = (bounds: Partial<Scenario>): Model => ({
  ...twoPhaseCommit,
  scenarios: { only: { parameters, ...bounds } },
});
const remediesOf = (bounds: Partial<Scenario>, assumed: readonly Assumption[] = []): string =>
  passRemedies(modelWith(bounds), { scenario: "only", parameters, assumed })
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

const PARTLY = "(partly verified; check --verify-reductions verifies it fully)";
const WHOLE = assume("time-unit", "whole units");

describe("the remedy of an assumption", () => {
  it.each([
    [
      "the rules follow the recursion that the model declares",
      "--method search",
      assume("recursion"),
    ],
    [
      `nodes only count votes ${PARTLY}`,
      "--verify-reductions",
      partlyVerified(assume("only-counting")),
    ],
    [
      `the rules are symmetric ${PARTLY}`,
      "--verify-reductions",
      partlyVerified(assume("symmetry", "rules")),
    ],
    [
      "nodes only count votes, and count those in flight",
      "store each vote",
      assume("votes-as-guards"),
    ],
    ["time passes in multiples of 2", "discrete: true", assume("time-unit", "multiples of 2")],
    [
      "time passes in whole units (its verification reached the memory limit)",
      "raise the memory limit",
      withVerification(WHOLE, "stopped", "memory"),
    ],
    [
      "time passes in whole units (otherwise the model is invalid: n)",
      "widen the schema",
      withVerification(WHOLE, "invalid-model", "n"),
    ],
    [
      "runs end when Tick is due beyond its limit",
      "raise the limit of Tick",
      assume("limit-ends-runs", "Tick"),
    ],
    [
      "runs end where a due timer would exceed caps or within",
      "raise caps",
      assume("bounds-end-runs"),
    ],
    [
      "lossy changes no verdict (check verifies that)",
      "check verifies lossy",
      assume("unverified-reduction", "lossy"),
    ],
    [
      "votes arrive one by one (countsVotes violates safe)",
      "countsVotes is not used",
      assume("single-votes", "countsVotes violates safe"),
    ],
    [
      "a lost message is no longer in flight (lossy violates safe)",
      "history",
      assume("lost-not-in-flight", "lossy violates safe"),
    ],
    [
      "obsolete messages are no longer in flight",
      "remove obsolete",
      assume("obsolete-not-in-flight"),
    ],
    ["fairness is strong for Retry", "cannot starve Retry", assume("strong-fairness", "Retry")],
    [
      "Swap stops while a node cannot take part",
      "joint step Swap",
      assume("joint-step-stops", "Swap"),
    ],
    [
      "a crash of server breaks no further connection",
      "connections.of",
      assume("unnoticed-crash", "server", "further connection"),
    ],
    [
      "a crash breaks connections, and loses the messages to its node",
      "resetsLinks",
      assume("crash-resets-links"),
    ],
    [
      "client closes a broken connection before it reconnects",
      "closesFirst",
      assume("closes-first", "client"),
    ],
    ["both ends eventually notice a broken connection", "halfOpen", assume("no-half-open")],
    [
      "no message of a connection is handled after its Disconnected",
      "readsAfterClose",
      assume("no-read-after-close"),
    ],
    [
      "the reply to a message from a broken connection is lost",
      "reroutesReplies",
      assume("no-rerouted-reply"),
    ],
    [
      "both ends eventually notice a broken connection (without it safe is violated: see connections.halfOpen)",
      "safe needs it",
      withVerification(assume("no-half-open"), "violated", "safe", "connections.halfOpen"),
    ],
    [
      "no node has more than 2 broken connections to one peer at once",
      "small budgets",
      assume("few-broken-connections", "2"),
    ],
    [
      "inboxEmpty is false at the end of a broken connection until it has reconnected",
      "without inboxEmpty",
      assume("inbox-of-broken-connection"),
    ],
    [
      "rename and unlink are atomic in a power loss",
      "file system",
      assume("atomic-file-changes", "rename", "unlink"),
    ],
    [
      "no crash falls between the file changes of node.Save",
      "node.Save by a file call",
      assume("uninterrupted-rule", "node.Save"),
    ],
    [
      "the history records nothing of node.Save if a crash interrupts it",
      "split node.Save",
      assume("unrecorded-interruption", "node.Save"),
    ],
    [
      "the history may record a crash as late as the restart",
      "remove perfect",
      assume("late-crash-record"),
    ],
    ["certificates are threshold signatures", "its signers", assume("threshold-signatures")],
    [
      "rules only count the signers in Commit, up to the number of nodes",
      "signed Commit",
      assume("counted-signers", "Commit"),
    ],
    [
      "the files have not changed since the first checkpoint",
      "empty --checkpoint folder",
      assume("checkpoint-inputs", "the files have not changed since the first checkpoint"),
    ],
  ])("that %s mentions %s", (text, remedy, assumption) => {
    expect(assumptionText(assumption)).toBe(text);
    expect(assumptionRemedy(assumption)).toContain(remedy);
    expect(remediesOf({}, [assumption])).toContain(`assumption: ${assumptionRemedy(assumption)}`);
  });
});
