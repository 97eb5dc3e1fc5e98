import { execFileSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { expect, it } from "vitest";
import { keepToOneCore, onAllCores } from "../../checks/base/host/single-core.ts";

const coresOfChild = (): number =>
  Number(execFileSync(process.execPath, ["-p", "os.availableParallelism()"]));

it.runIf(process.platform === "linux")("children share one core until the last release", () => {
  const all = availableParallelism();
  const releases = [keepToOneCore(), keepToOneCore()];
  expect([coresOfChild(), onAllCores(coresOfChild), coresOfChild()]).toEqual([1, all, 1]);
  releases[0]!();
  expect(coresOfChild()).toBe(1);
  releases[1]!();
  expect(coresOfChild()).toBe(all);
});
