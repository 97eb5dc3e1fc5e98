/** `transaction_timeout`, the handlers of lock errors, and the negotiation of the protocol. */
import { once } from "node:events";
import * as net from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { Cluster } from "../../../checks/sim/postgres/cluster.ts";
import {
  encodeMessages,
  int32,
  MessageStream,
  pgMessage,
} from "../../../checks/sim/postgres/wire.ts";
import { ROWS, saying, type Scene, type Script, search, seenIn } from "./clients.ts";
import { HANDLERS, TIMED_TRANSACTIONS } from "./timeout-cases.ts";

const LATEST = { replay: "v6; 1" };

let cluster: Cluster;
beforeAll(async () => {
  cluster = await Cluster.open(null);
  await cluster.createDatabase();
});
afterAll(() => cluster.close());

/** Runs statements and waits of some ms, and records the results. */
const following =
  (steps: readonly (string | number)[]) =>
  async ({ sql, see, host }: Script) => {
    for (const step of steps)
      if (typeof step === "number") await host.sleep(step);
      else see(await sql(step));
  };

const withoutTimes = (seen: readonly string[]): string[] =>
  seen.map((line) => line.split(" ").slice(2).join(" "));

const holder = async ({ sql, host }: Script) => {
  await sql("BEGIN; UPDATE t SET n = n + 1 WHERE id = 1");
  await host.sleep(5_000);
  await sql("COMMIT");
};

it("takes a timeout from the startup options in any spelling", async () => {
  const config = { options: "--Statement-Timeout=100" };
  const hosts = { a: following(["SELECT pg_sleep(1)"]) };
  expect(withoutTimes(await seenIn({ config, hosts }, LATEST))).toEqual(["57014"]);
});

describe("transaction_timeout", () => {
  it.for(Object.entries(TIMED_TRANSACTIONS))("%s", async ([, [steps, end]]) => {
    const seen = withoutTimes(await seenIn({ hosts: { a: following(steps) } }, LATEST));
    expect(seen.find((result) => /^25P0[34]$/.test(result)) ?? seen.at(-1)).toBe(end);
  });

  it("rolls back, and releases the locks", async () => {
    const config = { options: "-c transaction_timeout=2s" };
    const b = following([1_000, "UPDATE t SET n = n + 10 WHERE id = 1 RETURNING n"]);
    const seen = await seenIn({ config, hosts: { a: holder, b } }, LATEST);
    expect(seen).toEqual(expect.arrayContaining(["a 2006 25P04", "b 2006 10"]));
  });

  it("ends the wait for a lock", async () => {
    const b = saying("SET transaction_timeout = 300", "UPDATE t SET n = 9");
    expect(withoutTimes(await seenIn({ hosts: { a: holder, b } }, LATEST))).toContain("25P04");
  });

  it("is only named in the run of an old token", async () => {
    const a = following(["SET transaction_timeout = 100", "BEGIN", 400, "COMMIT"]);
    const { seen, assumptions } = await search({ hosts: { a } }, { replay: "v5; 1" });
    expect(withoutTimes(seen).at(-1)).toBe("COMMIT");
    expect(assumptions).toContain("no transaction reaches its transaction_timeout");
  });
});

describe.for(["a temporary server", "a server with a URL"])("a PL/pgSQL handler on %s", (kind) => {
  const server = () =>
    kind.includes("URL")
      ? { url: `postgres://postgres@x/postgres?host=${cluster.scratch.host}` }
      : {};

  it.for(Object.entries(HANDLERS))("%s", async ([, [setting, body, result]]) => {
    const schema = `${ROWS}; CREATE FUNCTION f() RETURNS text LANGUAGE plpgsql AS $$ ${body} $$`;
    const b = saying(
      `SET ${setting}`,
      "SELECT f()",
      "SELECT prosrc FROM pg_proc WHERE proname = 'f'",
    );
    const { seen, problem, refused } = await search(
      { ...server(), schema, hosts: { a: holder, b } },
      LATEST,
    );

    expect([problem, refused]).toEqual([null, undefined]);
    expect(withoutTimes(seen)).toEqual([
      "SET",
      result,
      ` ${body.replace("pg_sleep", "strategos.pg_sleep")} `,
    ]);
  });

  it("catches a deadlock, and then waits for the winner's lock", async () => {
    const crossing = (first: number) =>
      saying(
        `DO $$ BEGIN
        UPDATE t SET n = 1 WHERE id = ${first}; PERFORM pg_sleep(0.2);
        UPDATE t SET n = 1 WHERE id = ${3 - first};
      EXCEPTION WHEN deadlock_detected THEN UPDATE t SET n = n + 10; END $$`,
        "SELECT sum(n) FROM t",
      );
    const seen = await seenIn({ ...server(), hosts: { a: crossing(1), b: crossing(2) } }, LATEST);
    expect(withoutTimes(seen.filter((line) => line.startsWith("a")))).toEqual(["DO", "22"]);
  });
});

describe("a handler that cannot get its lock error leaves the result open", () => {
  const definition = (
    condition: string,
  ) => `CREATE FUNCTION f() RETURNS void LANGUAGE plpgsql AS $f$
    BEGIN UPDATE t SET n = 9; EXCEPTION WHEN ${condition} THEN NULL; END $f$`;
  const dynamic = (condition: string) =>
    `DO $$ BEGIN EXECUTE $e$ ${definition(condition)} $e$; END $$`;

  it.for([
    ["if dynamic SQL has created it", dynamic("others"), "v6; 1", true],
    ["if it catches the cancellation instead", dynamic("query_canceled"), "v6; 1", true],
    ["in the run of an old token", definition("lock_not_available"), "v5; 1", true],
    ["but not if it handles other errors", dynamic("unique_violation"), "v6; 1", false],
  ] as const)("%s", async ([, routine, replay, isOpen]) => {
    const b = saying("SET lock_timeout = 100", "SELECT f()");
    const scene: Scene = { schema: [ROWS, routine], hosts: { a: holder, b } };
    const { refused = [] } = await search(scene, { replay });
    expect(refused.some(({ kind }) => kind === "uncaught-lock-errors")).toBe(isOpen);
  });
});

describe("the answer to a startup message is that of a real server", () => {
  /** Returns the first message of the answer. */
  const answerTo = async (socket: net.Socket, version: number, options: readonly string[]) => {
    const parameters = ["user", "postgres", ...options.flatMap((name) => [name, "on"]), ""];
    socket.write(encodeMessages([pgMessage("", int32(version), ...parameters)]));

    const stream = new MessageStream();
    stream.add((await once(socket, "data"))[0]);
    socket.destroy();
    const { type, body } = stream.next()!;
    // The newest minor version depends on the server.
    if (type === "v") return [type, body.readUInt16BE(), body.toString("latin1", 4)];
    return [type, type === "E" && body.includes("C0A000")];
  };

  it.for([
    ["version 3.0", 0x3_00_00, []],
    ["a later minor version", 0x3_27_0f, []],
    ["options of the protocol", 0x3_00_00, ["_pq_.a", "_pq_.b"]],
    ["a later major version", 0x4_00_00, []],
  ] as const)("for %s", async ([, version, options]) => {
    let simulated: unknown;
    const subject = world((w) => {
      w.postgres();
      w.host("a", async (host) => {
        const { connect } = await host.import<typeof net>("node:net");
        simulated = await answerTo(connect(5432, "postgres"), version, options);
      });
    });
    await simulate(subject, LATEST);

    const real = net.connect(`${cluster.scratch.host}/.s.PGSQL.5432`);
    expect(simulated).toEqual(await answerTo(real, version, options));
  });
});
