import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { pathToFileURL } from "node:url";
import { expect, it, vi } from "vitest";
import { startGroup } from "../../../checks/base/host/process-group.ts";
import { start } from "../../support/processes.ts";
import { newFolder } from "../maelstrom/programs.ts";

const PATIENTLY = { timeout: 60_000, interval: 20 };
const MODULE = pathToFileURL("checks/base/host/process-group.ts").href;

/** Prints its id and its descendants'. Where it exists, `timeout` makes a group of its own. */
const WRAPPER = `trap '' HUP INT TERM; sleep 600 & child=$!
  $([ -d /proc/self ] && echo timeout 600) sh -c "echo $$ $child \\$\\$; exec sleep 600" & wait`;

const idsIn = async (output: NodeJS.ReadableStream) =>
  String((await once(output, "data"))[0])
    .trim()
    .split(" ");

/** The first letter of the state of each process that is alive: `T` if it is stopped. */
const statesOf = (ids: readonly string[]): string =>
  execFileSync("ps", ["-A", "-o", "pid=", "-o", "stat="], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([id, state]) => (ids.includes(id!) && state![0] !== "Z" ? [state![0]] : []))
    .join("");

it("pauses a wrapper with its child, and kills all its descendants", async () => {
  const group = await startGroup(["sh", "-c", WRAPPER], newFolder());
  const ids = await idsIn(group.stdout);
  expect(statesOf(ids)).toHaveLength(3);
  group.signal("SIGSTOP");
  await vi.waitFor(() => expect(statesOf(ids.slice(0, 2))).toBe("TT"), PATIENTLY);
  group.signal("SIGKILL");
  expect(await group.ended).toBe("was killed by SIGKILL");
  await vi.waitFor(() => expect(statesOf(ids)).toBe(""), PATIENTLY);
});

it.each([
  ["SIGINT", "group"],
  ["SIGTERM", "process"],
  ["SIGHUP", "group"],
  ["SIGKILL", "process"],
  ["SIGKILL", "group"],
  ["SIGUSR2", "process, which throws"],
])("leaves no paused descendant behind after %s to the harness's %s", async (signal, target) => {
  const code = `import { startGroup } from "${MODULE}";
    process.on("SIGUSR2", () => { throw new Error(); });
    const group = await startGroup(["sh", "-c", ${JSON.stringify(WRAPPER)}], ".");
    group.stdout.on("data", (ids) => (group.signal("SIGSTOP"), process.stdout.write(ids)));`;
  const harness = start(process.execPath, ["--input-type=module", "-e", code]);
  const ids = await idsIn(harness.stdout!);
  expect(statesOf(ids)).toHaveLength(3);
  process.kill(target === "group" ? -harness.pid! : harness.pid!, signal);
  await vi.waitFor(() => expect(statesOf(ids)).toBe(""), PATIENTLY);
});
