/** Runs small pieces of code in the simulator. */
import { type Host, simulate, world, type WorldReport } from "../../checks/sim.ts";

/** The report of the fault-free run of a world with the single host `a`. */
export const faultFreeReport = (main: (host: Host) => unknown): Promise<WorldReport> =>
  simulate(
    world((w) => w.host("a", main)),
    { replay: "v6; 1" },
  );

/** The result of a function in the fault-free run of a host. Throws if the run fails or never gets it. */
export async function inHost<T>(main: (host: Host) => T): Promise<Awaited<T>> {
  const results: Awaited<T>[] = [];
  const { problem, reason } = await faultFreeReport(
    async (host) => void results.push(await main(host)),
  );
  if (problem !== null) throw new Error(`${problem.source}: ${problem.message}`);
  if (reason !== null || results.length === 0) throw new Error(reason ?? "the host never finished");
  return results[0]!;
}
