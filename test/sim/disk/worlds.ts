/** Worlds with one host that works on a disk. */
import { type Disk, type DiskContents, type Host, simulate, world } from "../../../checks/sim.ts";
import type { WorldOptions } from "../../../checks/sim.ts";
import type { Fs } from "./both.ts";

export const START = Date.parse("2024-01-01T00:00:00Z");

export const fsOf = async (host: Host): Promise<Fs> => (await host.import("node:fs")).default;

export const syncPath = (fs: Fs, path: string): void => {
  const fd = fs.openSync(path, "r");
  fs.fsyncSync(fd);
  fs.closeSync(fd);
};

export interface Recovery {
  readonly contents?: DiskContents;
  /** Runs in the first life. */
  readonly work: (fs: Fs) => unknown;
  /** Describes the disk at the start of the second life. */
  readonly observe: (disk: Disk) => unknown;
}

interface Observed {
  /** The distinct observations of all runs, sorted. */
  readonly all: unknown[];
  /** Those of the runs in which the work had returned. */
  readonly finished: unknown[];
}

/** Searches for all that a restarted host can find on its disk. */
export async function recover(
  { contents = {}, work, observe }: Recovery,
  options: WorldOptions,
): Promise<Observed> {
  const [all, finished] = [new Set<string>(), new Set<string>()];
  const recovering = world((w) => {
    const disk = w.disk(contents);
    let hasFinished = false;
    w.host("a", { disk }, async (host) => {
      if (host.life === 0) {
        await work(await fsOf(host));
        hasFinished = true;
        return;
      }
      const seen = JSON.stringify(observe(disk));
      all.add(seen);
      if (hasFinished) finished.add(seen);
    });
  });
  const report = await simulate(recovering, { outages: [5], ...options });
  if (report.problem !== null || report.property !== null)
    throw new Error(report.problem?.message ?? report.reason ?? "");
  const sorted = (seen: Set<string>): unknown[] =>
    [...seen].toSorted().map((text) => JSON.parse(text));
  return { all: sorted(all), finished: sorted(finished) };
}
