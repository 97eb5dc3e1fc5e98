/** Tests what a run in a queue survives, with a real server and real signals. */
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe } from "vitest";
import type { PortableJob } from "../../../checks/jobs/job.ts";
import { resultsOf } from "../../../checks/jobs/queue/coordinator.ts";
import { encodeMessage } from "../../../checks/jobs/queue/format.ts";
import { counter } from "../../cli/counter.ts";
import { write } from "../../cli/strategos.ts";
import { CHECK_ALL, COMPLETE, type Farm, gated, it, reportOf, until } from "./farm.ts";

/** Starts a run, and returns once its only worker is held in the second check. */
const held = async (farm: Farm, settings = "") => {
  gated(farm.folder);
  write(farm.folder, "hold");
  const server = await farm.server();
  const [worker, coordinator] = [farm.worker(["gated.ts"]), farm.coordinator(CHECK_ALL, settings)];
  await until(() => farm.begun().includes(2));
  return { server, worker, coordinator };
};

const times = (farm: Farm, nodes: number): number =>
  farm.begun().filter((size) => size === nodes).length;

describe.concurrent("a run in a queue", () => {
  it("loses nothing with a killed worker, and leaves nothing behind", async ({ farm, expect }) => {
    const { worker, coordinator } = await held(farm, "?lease=2");
    // The output closes only once the worker's child has ended too.
    await worker.kill();
    farm.release();
    farm.worker(["gated.ts"]);
    expect(reportOf(await coordinator.ended)).toMatchObject(COMPLETE);
    expect(times(farm, 2)).toBe(2);
    expect(await farm.streams()).toEqual([]);
  });

  it("counts a job once that two workers finish", async ({ farm, expect }) => {
    const { worker, coordinator } = await held(farm, "?lease=2");
    await coordinator.kill();
    worker.signal("SIGSTOP");
    farm.worker(["gated.ts"]);
    await until(() => times(farm, 2) === 2);
    farm.release();
    await Promise.all([farm.has("result.1"), farm.has("result.2")]);
    const stored = await farm.inspect(async (manager, nats) => {
      const news = nats.subscribe("strategos.*.news");
      await manager.getAccountInfo();
      worker.signal("SIGCONT");
      for await (const one of news) if (one.string() === '{"kind":"stored","index":1}') break;
      return (await manager.streams.list().next())[0]!.state.messages;
    });
    expect(stored).toBe(3);
    expect(reportOf(await farm.coordinator(CHECK_ALL).ended)).toMatchObject(COMPLETE);
  });

  it("goes on without its coordinator, which attaches again", async ({ farm, expect }) => {
    const { worker, coordinator } = await held(farm);
    await coordinator.kill();
    farm.release();
    await farm.has("result.2");
    await worker.kill();
    const again = await farm.coordinator(CHECK_ALL).ended;
    expect(reportOf(again)).toMatchObject(COMPLETE);
    expect(again.err).toBe(
      "strategos: continuing a run in the queue, which has finished 3 of 3 jobs\n",
    );
  });

  it("is found again by a coordinator that has a cache", async ({ farm, expect }) => {
    const endless = "Add: ({ count }, _, c) => { while (c.parameters.most > 2); return $1; },";
    write(
      farm.folder,
      "a.ts",
      ...counter().map((line) => line.replace(/Add: .*=> (.*),$/, endless)),
    );
    await farm.server();
    const args = ["check", "--all", "a.ts", "--cache", "cache"];
    const [worker, killed] = [farm.worker(["a.ts"]), farm.coordinator(args)];
    await killed.says("counter few");
    await Promise.all([killed.kill(), worker.kill()]);
    const again = farm.coordinator(args);
    await again.says("counter few");
    expect((await again.kill("SIGINT")).err).toContain("which has finished 1 of 4 jobs");
    expect(readdirSync(join(farm.folder, "cache"))).toHaveLength(1);
  });

  it("does not look complete if it stops behind its workers", async ({ farm, expect }) => {
    await farm.server();
    const done = { kind: "done", value: 0, paths: [] };
    const found: unknown[] = [];
    const results = resultsOf(
      { url: farm.url, lease: 30, expiry: 600, size: -1, hasSettings: false },
      {
        subject: "paxos",
        count: 4,
        jobAt: () => ({}) as PortableJob,
        key: null,
        stopped: () => (found.length > 0 ? "time" : null),
      },
    );
    const first = results.next();
    await farm.has("job.3");
    await farm.inspect(async (manager) => {
      const [name = ""] = await manager.streams.names().next();
      for (const index of [1, 0])
        await manager
          .jetstream()
          .publish(`${name.replace("-", ".")}.result.${index}`, encodeMessage(done));
    });
    found.push((await first).value);
    for await (const result of results) found.push(result);
    expect(found).toEqual([done, done, null]);
  });

  it("uses no result from before an import changed", async ({ farm, expect }) => {
    const { coordinator } = await held(farm);
    await coordinator.kill();
    write(farm.folder, "limit.ts", "export const LIMIT = 5;");
    farm.release();
    const { out } = await farm.coordinator(CHECK_ALL).ended;
    expect(JSON.parse(out).results).toMatchObject([{ states: 6 }, { states: 6 }, { states: 6 }]);
    // The second check was running when the file was saved.
    expect(await farm.streams()).toEqual([["job.1", "job.2", "result.0"]]);
  });

  it("repeats a job that timed out before the coordinator attached", async ({ farm, expect }) => {
    gated(farm.folder, 'most = exists("endless") ? 1e9 : LIMIT;');
    write(farm.folder, "endless");
    await farm.server();
    const args = ["check", "--all", "gated.ts", "--json", "--timeout", "2"];
    const coordinator = farm.coordinator(args);
    await farm.has("job.2");
    await coordinator.kill();
    const worker = farm.worker(["gated.ts"]);
    await farm.has("provisional.1");
    await worker.kill("SIGINT");
    rmSync(join(farm.folder, "endless"));
    farm.worker(["gated.ts"]);
    await farm.coordinator(args).ended;
    expect(times(farm, 2)).toBe(2);
  });

  it("gives up a job that kills its workers, and does not pass", async ({ farm, expect }) => {
    // It kills the first worker as a whole, and of the second only the process that runs it.
    const victim = 'exists("second") ? process.pid : process.ppid';
    gated(farm.folder, `process.kill(${victim}, "SIGKILL"); for (;;);`);
    await farm.server();
    const coordinator = farm.coordinator(CHECK_ALL, "?lease=2");
    await farm.worker(["gated.ts"]).ended;
    write(farm.folder, "second");
    farm.worker(["gated.ts"]);
    const { status, out, err } = await coordinator.ended;
    expect(err).toContain("gated second: no result: 3 worker processes died while they ran it\n");
    expect([status, times(farm, 2)]).toEqual([3, 3]);
    expect(JSON.parse(out).results).toMatchObject([
      { verdict: "holds-within-bounds" },
      { verdict: "budget-exceeded", stopped: "interrupt", ok: false },
      { verdict: "holds-within-bounds" },
    ]);
  });

  it("survives a killed server, and a result that is ready meanwhile", async ({ farm, expect }) => {
    const { server, worker, coordinator } = await held(farm, "?lease=2");
    await server.kill();
    await Promise.all([coordinator, worker].map(({ says }) => says("the connection is lost")));
    farm.release();
    await farm.server();
    expect(reportOf(await coordinator.ended)).toMatchObject(COMPLETE);
    expect(coordinator.output()).toContain(`${farm.url}: connected again\n`);
  });

  it("gets a job back at a worker's Ctrl-C, and restores a lost stream", async ({
    farm,
    expect,
  }) => {
    const { worker, coordinator } = await held(farm, "?lease=100000");
    expect(await worker.kill("SIGINT")).toMatchObject({ status: 0, err: "" });
    farm.worker(["gated.ts"]);
    await until(() => times(farm, 2) === 2);

    await farm.inspect(async ({ streams }) => streams.delete((await streams.names().next())[0]!));
    farm.release();
    expect(reportOf(await coordinator.ended)).toMatchObject(COMPLETE);
  });

  it("stops at Ctrl-C with the results so far, and continues later", async ({ farm, expect }) => {
    gated(farm.folder, 'writeFileSync("pid", String(process.pid));');
    write(farm.folder, "hold");
    await farm.server();
    const coordinator = farm.coordinator(CHECK_ALL);
    farm.worker(["gated.ts", "--jobs", "2"]);
    const pid = join(farm.folder, "pid");
    await Promise.all([farm.has("result.0"), farm.has("result.2"), until(() => existsSync(pid))]);
    const [first, , third] = COMPLETE.document.results;
    expect(reportOf(await coordinator.kill("SIGINT"))).toMatchObject({
      status: 3,
      document: { interrupted: true, results: [first, { stopped: "interrupt" }, third] },
    });
    await until(() => !isAlive(Number(readFileSync(pid, "utf8"))));
    farm.release();
    expect(reportOf(await farm.coordinator(CHECK_ALL).ended)).toMatchObject(COMPLETE);
    expect(farm.begun().toSorted((a, b) => a - b)).toEqual([1, 2, 2, 3]);
  });

  it("is shared by coordinators with one command, and by no others", async ({ farm, expect }) => {
    const { coordinator } = await held(farm);
    const [same, leaving] = [farm.coordinator(CHECK_ALL), farm.coordinator(CHECK_ALL)];
    const other = farm.coordinator([...CHECK_ALL, "--max-states", "2"]);
    await Promise.all([same, leaving].map(({ says }) => says("finished 1 of 3 jobs")));
    await leaving.kill("SIGINT");
    await until(async () => (await farm.streams()).length === 2);
    farm.release();
    for (const { ended } of [coordinator, same])
      expect(reportOf(await ended)).toMatchObject(COMPLETE);
    expect(JSON.parse((await other.ended).out).results[0]).toMatchObject({ stopped: "states" });
    expect([times(farm, 2), await farm.streams()]).toEqual([2, []]);
  });

  it("expires once it is abandoned", async ({ farm, expect }) => {
    gated(farm.folder);
    await farm.server();
    const coordinator = farm.coordinator(CHECK_ALL, "?expiry=1");
    await farm.has("job.2");
    await coordinator.kill();
    await until(async () => (await farm.streams()).flat().length === 0);
    expect(await farm.streams()).toEqual([[]]);
    farm.worker([]);
    await until(() =>
      farm.inspect(async (manager) => (await manager.getAccountInfo()).streams === 0),
    );
  });
});

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};
