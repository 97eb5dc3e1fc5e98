/** Each test here does what no file of `npm test` may do, and expects to fail even where the program exists. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { simulate, world } from "../../checks/sim.ts";
import { startProgram } from "../../checks/sim/servers/process.ts";
import { findChromium } from "../../tools/scripts/chromium.mjs";

it.for(["redis-server", "postgres", "python3", "git", "gcc", "curl", "bash"])(
  "a test that needs only Node cannot start %s",
  (program) => {
    expect(spawnSync(program, ["--version"]).error).toMatchObject({ code: "ENOENT" });
  },
);

it.for(["postgres", "redis"] as const)(
  "a test that needs only Node cannot use w.%s()",
  async (server) => {
    const { problem } = await simulate(world((w) => void w[server]()));
    expect(problem?.message).toContain("is not installed");
  },
);

it("a world without a server of PostgreSQL is told of both remedies", async () => {
  const { problem } = await simulate(world((w) => void w.postgres()));
  expect(problem?.message).toMatch(/apt-get install postgresql.*`embedded: true`/);
});

it("a test that needs only Node cannot start a server from the system's folders", async () => {
  const program = { command: () => ["id"], probe: () => Promise.reject(new Error("down")) };
  await expect(startProgram(program)).rejects.toThrow(/id: .*(?:not found|Permission denied)/);
});

it("a test that needs only Node finds no browser", () => {
  expect(findChromium()).toBeNull();
});

it("a test that needs only Node can start Node from a shell", () => {
  const { stdout } = spawnSync("sh", ["-c", "node --version | cat"], { encoding: "utf8" });
  expect(stdout).toBe(`${process.version}\n`);
});
