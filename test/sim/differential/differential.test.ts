import { beforeAll, describe, expect, test } from "vitest";
import { IS_LINUX } from "../disk/both.ts";
import { DISK_PROGRAMS } from "./disk-programs.ts";
import { PROGRAMS, REFUSED_PROGRAMS, SEEDED_PROGRAMS } from "./programs.ts";
import { moduleOf, outputInHost, outputsOnNode, REFUSED } from "./runners.ts";

const numbered = (programs: readonly string[]) =>
  programs.map((program, index) => [program.replaceAll(/\s+/g, " "), index] as const);

describe.runIf(IS_LINUX).each(Object.entries({ ...DISK_PROGRAMS, ...PROGRAMS }))(
  "a host agrees with Node on %s",
  (_, programs) => {
    let module = "";
    let real: readonly string[] = [];
    beforeAll(async () => {
      module = moduleOf(programs);
      real = await outputsOnNode(module);
    });

    test.each(numbered(programs))("%s", async (program, index) => {
      expect(real[index], program).not.toContain("ReferenceError");
      expect(await outputInHost(module, index), program).toBe(real[index]);
    });
  },
);

describe("a host refuses", () => {
  test.each(REFUSED_PROGRAMS)("%s", async (program) => {
    expect(await outputInHost(moduleOf([program]), 0), program).toBe(REFUSED);
  });
});

describe("neither real time nor chance reaches", () => {
  test.each(SEEDED_PROGRAMS)("%s", async (program) => {
    const module = moduleOf([program]);
    const first = await outputInHost(module, 0);
    expect(first, program).not.toMatch(/fails|refuses|never ends/);
    expect(await outputInHost(module, 0), program).toBe(first);
  });
});
