/** Sockets, files and ports have the outcomes in a world that they have on Node. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { PROBES } from "./probes.ts";

describe.each(Object.entries(PROBES))("%s", (_, [outcome, frequency, probe]) => {
  it(`${frequency} in a world`, async () => {
    const subject = world((w) => {
      let seen: string | undefined;
      w.host("a", { disk: w.disk({ "/tmp/": {} }) }, async (host) => {
        seen = await probe({ load: host.import, folder: "/tmp" });
      });
      w.always("another outcome", () => seen !== outcome);
      w.eventually("that outcome", () => seen === outcome);
    });
    const search =
      frequency === "always"
        ? { properties: ["that outcome"], deviations: 2 }
        : { properties: ["another outcome"] };
    expect(await simulate(subject, search)).toMatchObject({
      verdict: frequency === "always" ? "holds-within-bounds" : "violated",
      property: frequency === "always" ? null : "another outcome",
    });
  });

  it.runIf(process.platform === "linux")(`${frequency} on Node`, async () => {
    const folder = mkdtempSync(join(tmpdir(), "probe-"));
    const seen = new Set<string>();
    for (let run = 0; run < (frequency === "always" || seen.has(outcome) ? 20 : 5_000); run++)
      seen.add(await probe({ load: (name) => import(name), folder }));
    rmSync(folder, { recursive: true });
    if (frequency === "always") expect([...seen]).toEqual([outcome]);
    else expect(seen).toContain(outcome);
  });
});
