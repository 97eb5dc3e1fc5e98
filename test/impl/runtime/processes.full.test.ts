import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { ended, start } from "../../support/processes.ts";
import { toyCluster } from "./fixtures.ts";

const writerOf = async () => {
  const cluster = await toyCluster();
  const script = join(import.meta.dirname, "writer.ts");
  const args = [script, cluster.folders[0]!, JSON.stringify(cluster.config)];
  /** Checks the records that a restart finds against the writer's output. */
  const expectNoLoss = async (out: string) => {
    const node = await cluster.start();
    await node.stop();
    const numbers = node.core.boot.records.map(Number);
    expect(numbers).toEqual([...numbers.keys()]);
    expect(numbers.length).toBeGreaterThanOrEqual(Number(out.trim().split("\n").at(-1)));
  };
  return { ...cluster, args, expectNoLoss };
};

test("the lock holds while its process is paused, and ends with kill -9", async () => {
  const writer = await writerOf();
  const child = start(process.execPath, [...writer.args, "100000"]);
  const end = ended(child);
  await once(child.stdout!, "data");
  child.kill("SIGSTOP");
  await expect(writer.start()).rejects.toThrow("is in use by a node that is running");
  child.kill("SIGKILL");
  await writer.expectNoLoss((await end).out);
  expect(readdirSync(writer.folders[0]!).filter((name) => name.startsWith("lock"))).toEqual([]);
});

test("a file that cannot grow stops the node with one line, and its process ends", async () => {
  const { args, expectNoLoss } = await writerOf();
  const limited = ["-c", 'ulimit -f 40 && exec "$@"', "sh", process.execPath, ...args, "1000"];
  const env = { ...process.env, TSX_DISABLE_CACHE: "1" };
  const { status, out, err } = await ended(start("/bin/sh", limited, { env }));
  const lines = err.trim().split("\n");
  expect([status, lines.map((line) => JSON.parse(line).event)]).toEqual([0, ["start", "failure"]]);
  expect(lines[1]).toMatch(/cannot write the log in .*: EFBIG: file too large/);
  expect(out).toMatch(/^1\n/);
  await expectNoLoss(out);
});

test("the runtime loads no package", () => {
  const [files, packages] = [new Set(["impl/runtime.ts"]), [] as string[]];
  const imports = /^(?:import|export) (?!type )[^;]*? from "(?!node:)([^"]+)";/gm;
  for (const file of files)
    for (const [, name = ""] of readFileSync(file, "utf8").matchAll(imports))
      if (name.startsWith(".")) files.add(join(dirname(file), name));
      else packages.push(`${file}: ${name}`);
  expect([files.has("impl/runtime/host.ts"), packages]).toEqual([true, []]);
});
