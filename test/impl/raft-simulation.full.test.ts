import { describe, expect, it } from "vitest";
import raft, { type RaftOptions } from "../../impl/consensus/raft.ts";
import { prngOf } from "../fuzz/prng.ts";
import { IS_SHORT_RUN, sampled, sized } from "../support/tiers.ts";
import { PARTITIONS_ONLY, runRandomSchedule, SMALL } from "./random-schedule.ts";

const RUNS = sized(5, 150);

/** Every combination of Raft's optional extensions. */
const choices: readonly Partial<RaftOptions>[] = [true, false].flatMap((preVote) =>
  [true, false].flatMap((checkQuorum) =>
    [true, false].flatMap((noOp) =>
      [true, false].flatMap((syncsLater) =>
        [0, 3].map((window) => ({ preVote, checkQuorum, noOp, syncsLater, window })),
      ),
    ),
  ),
);

describe("five simulated Raft servers", () => {
  it.each(
    sampled(
      choices.map((options, choice) => ({ options, choice })),
      7,
    ),
  )("stay safe under faults, and converge afterwards: $options", ({ options, choice }) => {
    const log = raft({ ...SMALL, ...options, leaseReads: options.checkQuorum === true });
    let [applied, reads] = [0, 0];
    for (let run = 0; run < RUNS; run++) {
      const counts = runRandomSchedule(log, prngOf(choice, run));
      applied += counts.applied;
      reads += counts.reads;
    }
    expect(Math.min(applied, reads)).toBeGreaterThan(RUNS);
  });

  it.each([
    ["default", {}],
    ["small", SMALL],
  ])("stay safe with the default extensions and %s limits", (_, options) => {
    let installed = 0;
    for (let run = 0; run < 4 * RUNS; run++)
      installed += runRandomSchedule(raft(options), prngOf(100, run)).installed;
    expect(installed).toBeGreaterThan(RUNS);
  });

  it("stay safe if two of them join later", () => {
    let acknowledged = 0;
    for (let run = 0; run < 4 * RUNS; run++)
      acknowledged += runRandomSchedule(raft(SMALL), prngOf(101, run), {
        peers: [0, 1, 2],
      }).acknowledged;
    expect(acknowledged).toBeGreaterThan(10 * RUNS);
  });

  it.skipIf(IS_SHORT_RUN).each([true, false])(
    "never serve a stale read under an expired lease, preVote: %s",
    (preVote) => {
      const options = { ticks: 600, probabilities: PARTITIONS_ONLY, clockDrift: 0.1 };
      for (let run = 0; run < 2 * RUNS; run++) {
        const log = raft({ preVote, leaseReads: true });
        expect(runRandomSchedule(log, prngOf(1, run), options).reads).toBeGreaterThan(0);
      }
    },
  );
});
