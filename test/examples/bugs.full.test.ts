/** The default search finds the bug of each example, in packages as they come from npm. */
import { describe, expect, it } from "vitest";
import type { World } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import cacheVerify, { inBackground } from "../../examples/worlds/cache-verify.ts";
import cutMessage, { withTwoMessages } from "../../examples/worlds/cut-message.ts";
import doubleCharge from "../../examples/worlds/double-charge.ts";
import ioredisReconnect from "../../examples/worlds/ioredis-reconnect.ts";
import oversold from "../../examples/worlds/oversold.ts";
import pgPoolLeak from "../../examples/worlds/pg-pool-leak.ts";
import queueTimers, { withRateLimit } from "../../examples/worlds/queue-timers.ts";
import raftElection, { withLog } from "../../examples/worlds/raft-election.ts";
import raftLog from "../../examples/worlds/raft-log.ts";
import redisCounter from "../../examples/worlds/redis-counter.ts";
import redlockExpired, { withFix } from "../../examples/worlds/redlock-expired.ts";
import redlockTwoHolders, { withClockJump } from "../../examples/worlds/redlock-two-holders.ts";
import savedFile, { withAtomically } from "../../examples/worlds/saved-file.ts";
import semaphoreLimit from "../../examples/worlds/semaphore-limit.ts";
import socketIoAck from "../../examples/worlds/socket-io-ack.ts";
import socketIoRecovery, { withMiddleware } from "../../examples/worlds/socket-io-recovery.ts";
import staleCache from "../../examples/worlds/stale-cache.ts";
import staleLock from "../../examples/worlds/stale-lock.ts";
import tarnLeak from "../../examples/worlds/tarn-leak.ts";
import twoLeaders from "../../examples/worlds/two-leaders.ts";
import { simulateFromRun } from "../sim/search/known-run.ts";

interface Bug {
  readonly world: World;
  readonly property: string;
  /** The faults of the shrunk schedule. Its other deviations are delays. */
  readonly faults: readonly string[];
  /** What tells this bug from others, in the trace's steps and its notes, as `HOST: note`. */
  readonly shows: RegExp;
  /** Default: 1. A rare bug in a slow world has a seed that finds it early. */
  readonly seed?: number;
  /** Default: 1,000. */
  readonly runs?: number;
  /** The index of the random run that finds it, if that comes late. */
  readonly knownRun?: number;
  /** A token of the bug that an earlier release printed. */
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
    knownRun: 29,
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
    knownRun: 1,
    property: "a new lock has not expired",
    faults: [],
    shows: /message to \S+ (?:takes [\d,]{5,} ms|is delayed until)[^]*holds the lock for -\d+ ms/,
    known: "333027; split a>redis3 #3=first; net redis1>b #4=11000",
  },
  "redlock has two holders after a Redis restarts empty": {
    world: redlockTwoHolders,
    knownRun: 91,
    property: "one holder",
    faults: ["crash"],
    shows: /^redis\d restarts[^]*holds the lock/m,
    seed: 3,
    known:
      "333040; start b #1=5; net redis1>a #4=40; split b>redis2 #3=first; after redis2 #12=crash 5",
  },
  "redlock has two holders after the clock of a Redis jumps": {
    world: withClockJump,
    knownRun: 344,
    property: "one holder",
    faults: ["clockJump"],
    shows: /^redis\d has its clock set forward[^]*holds the lock/m,
    seed: 4,
    known:
      "149997; split a>redis1 #2=first; net a>redis2 #3=5; split b>redis1 #3=last; before redis1 #15=clockJump 1100",
  },
  "liferaft forgets its vote in a restart": {
    world: raftElection,
    knownRun: 47,
    property: "one leader in a term",
    faults: ["crash"],
    shows:
      /^(\w): (votes for \w in|leads) term (\d+)[^]*^\1 restarts[^]*^\1: (?!\2)(?:votes for \w in|leads) term \3/m,
    known: "v2; 333073; arrive a>c #1=1; again c #1=1; after a #4=crash 5",
  },
  "liferaft with a log votes twice, without any fault": {
    world: withLog,
    knownRun: 46,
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
  "json-socket garbles a message that is cut inside a character": {
    world: cutMessage,
    property: "all arrive intact",
    faults: [],
    shows: /is cut after byte[^]*Could not parse JSON[^]*\uFFFD/,
  },
  "the fix of that garbles two messages that arrive together": {
    world: withTwoMessages,
    property: "all arrive intact",
    faults: [],
    shows: /Could not parse JSON[^]*Request data: "Grüße"9/,
  },
  "tarn loses a connection if an acquire is aborted during validation": {
    world: tarnLeak,
    property: "no connection stays in use",
    faults: [],
    shows: /timer of 1000 ms\napp: fails with Error: aborted/,
  },
  "pg-pool loses a connection that opens after its request has timed out": {
    world: pgPoolLeak,
    property: "no connection stays in use",
    faults: [],
    shows: /timeout exceeded when trying to connect[^]*db → app/,
    known: "v2; 1; arrive app>db #4=900",
  },
  "p-queue emits no event for a task that times out": {
    world: queueTimers,
    property: "a task ends with one event",
    faults: [],
    shows: /timer of 1000 ms\napp: gets undefined/,
  },
  "p-queue exceeds its rate after a slow task": {
    world: withRateLimit,
    property: "one task a second",
    faults: [],
    shows: /interval of 1000 ms\napp: starts task 2[^]*starts task 3/,
  },
  "ioredis forgets a command if it loses its connection twice": {
    world: ioredisReconnect,
    knownRun: 116,
    property: "the command settles",
    faults: ["crash", "crash"],
    shows: /set k v[^]*has connection 2[^]*has connection 3/,
  },
  "socket.io never settles a request whose connection closes": {
    world: socketIoAck,
    property: "the request settles",
    faults: ["crash"],
    shows: /server crashes[^]*is disconnected/,
  },
  "socket.io delivers an event twice after a recovery": {
    world: socketIoRecovery,
    knownRun: 30,
    property: "no event comes twice",
    faults: [],
    shows: /"offset"[^]*\["news",[^]*has recovered/,
  },
  "socket.io loses an event while the middleware of a recovery runs": {
    world: withMiddleware,
    knownRun: 106,
    property: "no event is skipped",
    faults: [],
    shows: /"offset"[^]*server: timer of 200 ms[^]*users\.check returns[^]*has recovered/,
  },
  "redis-semaphore admits three holders to two places": {
    world: semaphoreLimit,
    knownRun: 7,
    property: "at most two holders",
    faults: [],
    shows: /(?:holds a place[^]*){3}/,
  },
  "cacache loses an entry in a crash during verify": {
    world: cacheVerify,
    knownRun: 12,
    property: "a stored entry is found",
    faults: ["crash"],
    shows: /ftruncate \S+index\S+ to 0[^]*app crashes[^]*No cache entry/,
  },
  "cacache misses an entry during verify": {
    world: inBackground,
    knownRun: 1_054,
    runs: 2_000,
    property: "a stored entry is found",
    faults: [],
    shows: /ftruncate \S+index\S+ to 0[^]*read \S+: ""[^]*No cache entry/,
  },
  "async-cache-dedupe stores an old value after its invalidation": {
    world: staleCache,
    property: "no old value after an invalidation",
    faults: [],
    shows: /has invalidated[^]*db\.read returns 1/,
  },
};

describe("the default search finds that", () => {
  it.each(Object.entries(BUGS))("%s", async (_, bug) => {
    const { world, property, faults, shows, seed = 1, runs = 1_000, known } = bug;
    const report = await simulateFromRun(bug.knownRun, world, {
      properties: [property],
      seed,
      runs,
    });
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
    if (known !== undefined && known !== token)
      await expect(world).toViolate(property, { replay: known });
  });
});
