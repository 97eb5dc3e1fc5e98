/** The default search finds reported races on real servers, and nothing after their remedies. */
import { describe, expect, it } from "vitest";
import type { World, WorldOptions } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import bullmqWait, { withAge } from "../../examples/reported/bullmq-wait.ts";
import drizzleTimeout, { withStatementTimeout } from "../../examples/reported/drizzle-timeout.ts";
import knexLock, { withLockRow } from "../../examples/reported/knex-lock.ts";
import kyselyMigrator, { fixed as kysely } from "../../examples/reported/kysely-migrator.ts";
import postgresReconnect, {
  fixed as postgres,
  withoutHandler,
} from "../../examples/reported/postgres-reconnect.ts";
import sessionLogout, { withoutResave, withWrite } from "../../examples/reported/session-logout.ts";
import typeormVersion, { withCondition } from "../../examples/reported/typeorm-version.ts";
import { runs } from "../support/tiers.ts";
import { simulateFromRun } from "../sim/search/known-run.ts";
import { firstViolation } from "../sim/search/unshrunk.ts";

interface Race {
  readonly world: World;
  readonly property: string;
  /** What tells the reported race from others, in the trace's steps and their notes. */
  readonly shows: RegExp;
  /** The index of the random run that finds it, if that comes late. */
  readonly knownRun?: number;
  /** A token of the race that an earlier release printed. */
  readonly known?: string;
}

/** The session is read, deleted by the logout, and written again. */
const REVIVED = /GET sess:[^]*DEL sess:[^]*SET sess:[^]*GET \/user/;

const RACES: Readonly<Record<string, Race>> = {
  "Knex inserts two lock rows, and then cannot take its lock": {
    world: knexLock,
    property: "the migration runs once",
    shows: /(?:insert into "knex_migrations_lock"[^]*){2}(?:UPDATE 2[^]*already locked[^]*){2}/,
  },
  "Kysely runs a migration twice, although both replicas take its lock": {
    world: kyselyMigrator,
    property: "no migration runs twice",
    shows: /(?:pg_advisory_xact_lock\([^]*){2}(?:UPDATE prices[^]*){2}/,
  },
  "postgres.js commits the rest of a failed transaction on a new connection": {
    world: postgresReconnect,
    knownRun: 25,
    property: "a transfer is atomic",
    shows: /#1 UPDATE .*'ann'[^]*#1 error 25P03[^]*#2 UPDATE .*'bob'[^]*#2 commits/,
    known: "v2; 1; net app>audit #1=race",
  },
  "postgres.js throws outside of any promise after the server has ended a transaction": {
    world: withoutHandler,
    property: "no uncaught error",
    shows: /error 25P03[^]*Cannot read properties of null \(reading 'write'\)/,
  },
  "TypeORM saves two edits of one version": {
    world: typeormVersion,
    property: "one edit of a version is accepted",
    shows: /UPDATE 1: version=2[^]*UPDATE 1: version=3/,
  },
  "Drizzle returns a connection to the pool with its transaction open": {
    world: drizzleTimeout,
    property: "a confirmed order is stored",
    shows: /#1 begin(?:(?!rollback)[^])*Query read timeout(?:(?!rollback)[^])*#1 INSERT .*'jam'/,
    known: "v2; 1; statement postgres #1=slowStatement 2500",
  },
  "express-session saves an unchanged session after its logout": {
    world: sessionLogout,
    knownRun: 4,
    property: "a logout lasts",
    shows: REVIVED,
    known: "1; net api>redis #4=5",
  },
  "express-session saves a changed session after its logout, even without resave": {
    world: withWrite,
    knownRun: 4,
    property: "a logout lasts",
    shows: REVIVED,
  },
  "BullMQ misses a job that was removed on completion": {
    world: bullmqWait,
    knownRun: 26,
    property: "a job that succeeds is not reported as failed",
    shows: /fails with Error: Missing key for job \S+ isFinished/,
  },
};

describe("the default search finds that", () => {
  it.each(Object.entries(RACES))("%s", async (_, { world, property, shows, known, knownRun }) => {
    const report = await simulateFromRun(knownRun, world);
    expect(report).toMatchObject({ verdict: "violated", property, warnings: [] });
    const lines = report.counterexample!.steps.flatMap(({ text, notes }) => [text, ...notes]);
    expect([...lines, report.reason].join("\n")).toMatch(shows);
    if (known !== undefined) await expect(world).toViolate(property, { replay: known });
  });
});

/** So many runs find the race in the world without the remedy. */
const REMEDIES: readonly (readonly [title: string, world: World, runs: number])[] = [
  ["Knex, if its lock row exists", withLockRow, 50],
  ["Kysely 0.29.10", kysely, 10],
  ["TypeORM, if the UPDATE names the version", withCondition, 15],
  ["Drizzle with statement_timeout", withStatementTimeout, 150],
];

type RandomCase = readonly [title: string, remedied: World, racy: World, runs: number];

/** The remedies of the races that have a `knownRun`. Their usual sample has no systematic runs. */
const RANDOM_CASES: readonly RandomCase[] = [
  ["postgres.js 4.4.0", postgres, postgresReconnect, 30],
  ["express-session without resave, if the session is unchanged", withoutResave, sessionLogout, 10],
  ["BullMQ, if it keeps jobs for five minutes", withAge, bullmqWait, 27],
];

describe("the default search finds nothing in", () => {
  it.each(REMEDIES)("%s", (_, world, usual) =>
    expect(world).toHold({ runs: runs({ usual, nightly: 1_000 }) }),
  );

  it.each(RANDOM_CASES)("%s, in runs that find the race", async (_, remedied, racy, usual) => {
    const sample = runs<WorldOptions>({
      usual: { deviations: 0, runs: usual },
      nightly: { runs: 1_000 },
    });
    const { property, knownRun } = Object.values(RACES).find(({ world }) => world === racy)!;
    expect(await firstViolation(racy, sample, knownRun)).toMatchObject({ property });

    await expect(remedied).toHold(sample);
  });
});
