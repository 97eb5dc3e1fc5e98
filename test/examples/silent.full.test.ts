/** The search raises no false alarm. Each world has a witness, so none passes by doing nothing. */
import { describe, expect, it } from "vitest";
import type { World, WorldOptions } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import { withoutVerify } from "../../examples/worlds/cache-verify.ts";
import { fixed as jsonSocket, withAscii } from "../../examples/worlds/cut-message.ts";
import { idempotent } from "../../examples/worlds/double-charge.ts";
import expressClients from "../../examples/worlds/express-clients.ts";
import ioredisReconnect, { fixed as ioredis } from "../../examples/worlds/ioredis-reconnect.ts";
import { fixed as pgPool } from "../../examples/worlds/pg-pool-leak.ts";
import { fixed as pQueue, withRateLimitFixed } from "../../examples/worlds/queue-timers.ts";
import { withPartition } from "../../examples/worlds/raft-election.ts";
import { withWatch } from "../../examples/worlds/redis-counter.ts";
import { withFix } from "../../examples/worlds/redlock-expired.ts";
import { withPartitions } from "../../examples/worlds/redlock-two-holders.ts";
import { withAtomically, withCrash } from "../../examples/worlds/saved-file.ts";
import { withOneServer } from "../../examples/worlds/semaphore-limit.ts";
import { fixed as socketIo } from "../../examples/worlds/socket-io-ack.ts";
import { withNeither } from "../../examples/worlds/socket-io-recovery.ts";
import { withWaiting } from "../../examples/worlds/stale-cache.ts";
import { withoutStaleLock } from "../../examples/worlds/stale-lock.ts";
import { fixed as tarn } from "../../examples/worlds/tarn-leak.ts";
import { withoutPause } from "../../examples/worlds/two-leaders.ts";
import websocketEcho from "../../examples/worlds/websocket-echo.ts";
import { firstViolation } from "../sim/search/unshrunk.ts";
import { runs } from "../support/tiers.ts";

type Case = readonly [title: string, world: World, runs: number];

const CASES: readonly Case[] = [
  ["proper-lockfile without a stale lock", withoutStaleLock, 100],
  ["broadcast-channel without a pause", withoutPause, 50],
  ["redlock under partitions", withPartitions, 20],
  ["liferaft's elections without a log, under a partition", withPartition, 50],
  ["steno after a crash of the process", withCrash, 100],
  ["the idempotent service", idempotent, 100],
  ["ws", websocketEcho, 50],
  ["express with fetch, axios and undici", expressClients, 5],
  ["node-redis with WATCH", withWatch, 15],
  // Some of these need hundreds of runs to meet their witness.
  ["json-socket 0.3.0 with one message", jsonSocket, 100],
  ["json-socket 0.3.0 with ASCII", withAscii, 100],
  ["tarn 3.1.2", tarn, 100],
  ["pg-pool 2.0.6", pgPool, 500],
  ["the timeouts of p-queue 9.0.0", pQueue, 50],
  ["the rate limit of p-queue 9.0.0", withRateLimitFixed, 100],
  ["the acknowledgements of socket.io 4.8.4", socketIo, 150],
  ["socket.io's recovery without middleware, after a drop outside a listener", withNeither, 50],
  ["redis-semaphore on one server", withOneServer, 20],
  ["cacache after crashes, without verify", withoutVerify, 100],
  ["async-cache-dedupe, if an invalidation waits for the fetch", withWaiting, 100],
];

describe("the default search finds nothing in", () => {
  it.each(CASES)("%s", (_, world, usual) =>
    expect(world).toHold({ seed: 1, runs: runs({ usual, nightly: 1_000 }) }),
  );

  it("ioredis 6.2.0 after two crashes, in runs that find the earlier release's bug", async () => {
    // Only random runs have two crashes.
    const sample = runs<WorldOptions>({
      usual: { seed: 1, deviations: 0, runs: 120 },
      nightly: { seed: 1, runs: 1_000 },
    });
    const knownRun = 116;
    const { property } = await firstViolation(ioredisReconnect, sample, knownRun);
    expect(property).toBe("the command settles");

    await expect(ioredis).toHold(sample);
  });

  it("the fix of redlock's expired lock, if no message takes as long as the lock lasts", () =>
    expect(withFix).toHold({
      delays: [5, 40],
      seed: 1,
      runs: runs({ usual: 20, nightly: 1_000 }),
    }));

  it("the file that atomically writes, which is whole after a loss of power", () =>
    expect(withAtomically).toHold({
      properties: ["the file is whole"],
      seed: 1,
      runs: runs({ usual: 200, nightly: 1_000 }),
    }));
});
