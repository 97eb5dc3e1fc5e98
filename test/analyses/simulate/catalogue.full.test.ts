/** The bugs of the catalogue that `simulate` finds. */
import { describe, expect, it } from "vitest";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { simulate } from "../../../checks/analyses/simulate/simulate.ts";
import { replay } from "../../../checks/index.ts";
import { KINDS } from "../../../checks/model/kinds.ts";
import { catalogue } from "../../../models/index.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { IS_NIGHTLY, isInThisRun } from "../../support/tiers.ts";

const named = (name: string): Model => catalogue.find((entry) => entry.name === name)!;

/**
 * Bugs that 1,000 schedules of seed 1 do not find: they need many actions in a specific order, or
 * one of very many sets of nodes in a multi-node step.
 */
const NOT_FOUND: ReadonlySet<string> = new Set([
  "three-phase-commit heeds-a-former-leader",
  "paxos accepts-without-a-promise",
  "multi-paxos uses-a-ballot-again",
  "multi-paxos promises-only-used-slots",
  "multi-paxos-reads reads-without-a-lease",
  "multi-paxos-reads promises-in-spite-of-a-lease",
  "multi-paxos-reads counts-from-the-answer",
  "multi-paxos-reads has-clocks-that-drift",
  "multi-paxos-open ignores-earlier-proposals",
  "multi-paxos-open votes-before-it-writes",
  "multi-paxos-open promises-compacted-slots",
  "raft commits-what-it-is-told",
  "raft figure-8",
  "figure-8 commits-old-entries",
  "raft-atomic compares-length-only",
  "raft-open counts-itself-before-fsync",
  "raft-open acknowledges-before-fsync",
  "raft-open commits-by-heartbeat",
  "raft-open changes-two-at-once",
  "raft-open figure-8",
  "raft-open discards-its-log",
  "raft-open leads-two-changes-behind",
  "raft-reads has-clocks-that-drift",
  "raft-reads hands-over-with-its-lease",
  "raft-reads renews-its-lease",
  "raft-leases has-no-margin",
  "raft-leases counts-from-the-ack",
  "raft-leases counts-any-round",
  "raft-leases forgets-its-promise",
  "tendermint unlocks-for-old-votes",
  "zab hides-its-log",
  "zab enters-before-it-writes",
  "zab acknowledges-before-it-writes",
  "zab never-truncates",
  "zab skips-synchronization",
  "zab counts-old-agreements",
  "zab-membership elects-with-the-old-members",
  "zab-membership names-anybody",
  "zab-membership takes-over-too-late",
  "zab-open leads-behind-others",
  "zab-open commits-before-it-syncs",
  "redis-cluster forgets-its-vote",
  "redis-cluster counts-old-votes",
  "kafka-isr answers-any-epoch",
  "kafka-isr ignores-epochs",
  "zookeeper-new-leader enters-before-it-writes",
  "garbage-collection reuses-the-name",
]);
/** Whether a bug violates a liveness property. Simulation misses violations that need a cycle. */
const breaksLiveness = ({ bugs, properties }: Model, bug: string): boolean =>
  KINDS[properties[bugs[bug]!.breaks]!.kind].scope === "run";

/** Only the soak confirms that a bug is not found, since that takes all 1,000 schedules. */
const bugs = catalogue
  .flatMap((model) =>
    Object.keys(model.bugs)
      .filter((bug) => isInThisRun(model, { bug }) && !breaksLiveness(model, bug))
      .map((bug) => ({ name: model.name, bug })),
  )
  .filter(({ name, bug }) => IS_NIGHTLY || !NOT_FOUND.has(`${name} ${bug}`));

describe("1,000 schedules of seed 1", () => {
  it.each(bugs)("find $bug of $name, unless it is listed as not found", async (of) => {
    const { bug } = of;
    const model = named(of.name);
    const report = await simulate(model, { guided: false, bug, seed: 1, runs: 1_000 });
    if (NOT_FOUND.has(`${of.name} ${bug}`)) {
      expect(report).toMatchObject({ verdict: "nothing-found", random: { done: 1_000 } });
      return;
    }
    expect(report).toMatchObject({ verdict: "violated", property: model.bugs[bug]!.breaks });
    const counterexample = report.counterexample!;
    const trace = { ...report, counterexample };
    expect(replay(model, trace).outcome).toBe("violates");
    expect(follow(model, counterexample.path!, { bug }).trace).toEqual(counterexample);
  });
});
