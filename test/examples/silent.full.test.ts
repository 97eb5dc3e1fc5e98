/** The search raises no false alarm. Each world has a witness, so none passes by doing nothing. */
import { describe, expect, it } from "vitest";
import type { World } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import { idempotent } from "../../examples/double-charge.ts";
import expressClients from "../../examples/express-clients.ts";
import { withPartition } from "../../examples/raft-election.ts";
import { withWatch } from "../../examples/redis-counter.ts";
import { withFix } from "../../examples/redlock-expired.ts";
import { withPartitions } from "../../examples/redlock-two-holders.ts";
import { withAtomically, withCrash } from "../../examples/saved-file.ts";
import { withoutStaleLock } from "../../examples/stale-lock.ts";
import { withoutPause } from "../../examples/two-leaders.ts";
import websocketEcho from "../../examples/websocket-echo.ts";
import { sampled, sized } from "../support/tiers.ts";

const CASES: readonly (readonly [title: string, world: World, runs: number])[] = [
  ["proper-lockfile without a stale lock", withoutStaleLock, 100],
  ["broadcast-channel without a pause", withoutPause, 50],
  ["redlock under partitions", withPartitions, 20],
  ["liferaft's elections without a log, under a partition", withPartition, 50],
  ["steno after a crash of the process", withCrash, 100],
  ["the idempotent service", idempotent, 100],
  ["ws", websocketEcho, 50],
  ["express with fetch, axios and undici", expressClients, 5],
  ["node-redis with WATCH", withWatch, 15],
];

describe("the default search finds nothing in", () => {
  it.each(sampled(CASES, 3))("%s", (_, world, runs) =>
    expect(world).toHold({ seed: 1, runs: sized(runs, 1_000) }),
  );

  it("the fix of redlock's expired lock, if no message takes as long as the lock lasts", () =>
    expect(withFix).toHold({ delays: [5, 40], seed: 1, runs: sized(20, 1_000) }));

  it("the file that atomically writes, which is whole after a loss of power", () =>
    expect(withAtomically).toHold({
      properties: ["the file is whole"],
      seed: 1,
      runs: sized(200, 1_000),
    }));
});
