/** The default search finds the bug of each example, in packages as they come from npm. */
import { describe, expect, it } from "vitest";
import { simulate, type World, type WorldReport } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import doubleCharge from "../../examples/double-charge.ts";
import oversold from "../../examples/oversold.ts";
import raftElection, { withLog } from "../../examples/raft-election.ts";
import raftLog from "../../examples/raft-log.ts";
import redisCounter from "../../examples/redis-counter.ts";
import redlockExpired, { withFix } from "../../examples/redlock-expired.ts";
import redlockTwoHolders, { withClockJump } from "../../examples/redlock-two-holders.ts";
import savedFile, { withAtomically } from "../../examples/saved-file.ts";
import staleLock from "../../examples/stale-lock.ts";
import twoLeaders from "../../examples/two-leaders.ts";
import { IS_SHORT_RUN } from "../support/tiers.ts";

interface Bug {
  readonly world: World;
  readonly property: string;
  /** The faults of the shrunk schedule. Its other deviations are delays. */
  readonly faults: readonly string[];
  /** What tells this bug from others, in the trace's steps and its notes, as `HOST: note`. */
  readonly shows: RegExp;
  /** Default: 1. A rare bug in a slow world has a seed that finds it early. */
  readonly seed?: number;
  /** A token of the bug, for a slow search. A short run searches only if it is outdated. */
  readonly known?: string;
}

const BUGS: Readonly<Record<string, Bug>> = {
  "proper-lockfile lets two processes take over a stale lock": {
    world: staleLock,
    property: "one holder",
    faults: [],
    shows: /^(\w): rmdir .*f\.lock[^]*^\1: mkdir [^]*^(?!\1)\w: rmdir .*f\.lock/m,
  },
  "broadcast-channel has two leaders after a pause": {
    world: twoLeaders,
    property: "one leader",
    faults: ["pause"],
    shows: /^(tab\d) pauses[^]*^\1 resumes, and runs its timers first[^]*^\1: leads/m,
  },
  "redlock returns an expired lock": {
    world: redlockExpired,
    property: "a new lock has not expired",
    faults: [],
    shows: /holds the lock for \d+ ms[^]*holds the lock for (?:-\d+|0) ms/,
  },
  "the fix of that still returns an expired lock after a slow response": {
    world: withFix,
    property: "a new lock has not expired",
    faults: [],
    shows: /message to \S+ (?:takes [\d,]{5,} ms|is delayed until)[^]*holds the lock for -\d+ ms/,
    known: "333027; split a>redis3 #3=first; net redis1>b #4=11000",
  },
  "redlock has two holders after a Redis restarts empty": {
    world: redlockTwoHolders,
    property: "one holder",
    faults: ["crash"],
    shows: /^redis\d restarts[^]*holds the lock/m,
    seed: 3,
    known:
      "333040; start b #1=5; net redis1>a #4=40; split b>redis2 #3=first; after redis2 #12=crash 5",
  },
  "redlock has two holders after the clock of a Redis jumps": {
    world: withClockJump,
    property: "one holder",
    faults: ["clockJump"],
    shows: /^redis\d has its clock set forward[^]*holds the lock/m,
    seed: 4,
    known:
      "149997; split a>redis1 #2=first; net a>redis2 #3=5; split b>redis1 #3=last; before redis1 #15=clockJump 1100",
  },
  "liferaft forgets its vote in a restart": {
    world: raftElection,
    property: "one leader in a term",
    faults: ["crash"],
    shows:
      /^(\w): (votes for \w in|leads) term (\d+)[^]*^\1 restarts[^]*^\1: (?!\2)(?:votes for \w in|leads) term \3/m,
  },
  "liferaft with a log votes twice, without any fault": {
    world: withLog,
    property: "one leader in a term",
    faults: [],
    shows: /^(\w): votes for (\w) in term (\d+)[^]*^\1: votes for (?!\2)\w in term \3/m,
    known: "333090; split c>a #1=first; net c>a #2=race; net c>a #3=race; net c>b #2=race",
  },
  "liferaft overwrites a committed command after a partition": {
    world: raftLog,
    property: "all commit the same first command",
    faults: ["partition"],
    shows: /commits "from \w in term (\d+)"[^]*commits "from \w in term (?!\1)/,
  },
  "steno leaves an empty file after a loss of power": {
    world: savedFile,
    property: "the file is whole",
    faults: ["powerLoss"],
    shows: /rename[^]*loses power[^]*finds ""/,
  },
  "atomically loses a finished save, since it does not sync the directory": {
    world: withAtomically,
    property: "no save is undone",
    faults: ["powerLoss"],
    shows: /fsync[^]*rename[^]*loses power[^]*finds .*:[01]}" after saving version [12]/,
  },
  "a read and a write of a remote object oversell": {
    world: oversold,
    property: "never oversold",
    faults: [],
    shows: /db\.set\("free", (\d)\)[^]*db\.set\("free", \1\)/,
  },
  "a retry of fetch charges twice": {
    world: doubleCharge,
    property: "charged at most once",
    faults: [],
    shows: /POST \/order-1[^]*POST \/order-1/,
  },
  "node-redis loses an update without WATCH": {
    world: redisCounter,
    property: "no update is lost",
    faults: [],
    shows: /SET n 1[^]*SET n 1/,
  },
};

const reportOf = async ({ world, property, seed = 1, known }: Bug): Promise<WorldReport> => {
  const properties = [property];
  if (IS_SHORT_RUN && known !== undefined) {
    const replayed = await simulate(world, { properties, replay: known });
    if (replayed.verdict === "violated") return replayed;
  }
  return simulate(world, { properties, seed, runs: 1_000 });
};

describe("the default search finds that", () => {
  it.each(Object.entries(BUGS))("%s", async (_, bug) => {
    const { world, property, faults, shows } = bug;
    const report = await reportOf(bug);
    expect(report).toMatchObject({ verdict: "violated", property, warnings: [] });

    const { token } = report.schedule!;
    const taken = [...token.matchAll(/; (?:before|after|io) \S+ #\d+=(\w+)/g)];
    expect(taken.map(([, fault]) => fault)).toEqual(faults);
    const lines = report.counterexample!.steps.flatMap(({ node, deviations, text, notes }) => [
      ...deviations,
      text,
      ...notes.map((note) => `${node}: ${note}`),
    ]);
    expect(lines.join("\n")).toMatch(shows);
    await expect(world).toViolate(property, { replay: token });
  });
});
