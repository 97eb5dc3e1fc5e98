/** Compares the orders of a program on real Node with those that the search reaches. */
import { simulate, world, type WorldOptions } from "../../../checks/sim.ts";
import type { Prng } from "../../fuzz/prng.ts";
import { brokenBy } from "./guarantees.ts";
import { MODULES, type Modules, type Program, runProgram } from "./programs.ts";

const loadedBy = async (load: (name: string) => Promise<unknown>): Promise<Modules> =>
  Object.fromEntries(
    await Promise.all(MODULES.map(async (name) => [name, await load(`node:${name}`)])),
  );

/** In ms: how long a run may be busy at the end of a callback, or before a call. */
const STALLS = [0, 0, 0, 0.1, 0.4, 1.1];

/** The orders of some runs on Node, some of which are busy now and then. */
export const realOrders = async (program: Program, runs: number, prng: Prng) => {
  const modules = await loadedBy((name) => import(name));
  const jitter = (isEnd: boolean): void => {
    const until = performance.now() + prng.pick(STALLS) / (isEnd ? 1 : 4);
    while (performance.now() < until);
  };
  const orders = new Set<string>();
  for (let run = 0; run < runs; run++)
    orders.add(await runProgram(program, modules, run % 2 === 0 ? jitter : undefined));
  return orders;
};

/** Searches until it has reached all `wanted` orders, and at least `least` runs are done. */
const searched = async (program: Program, options: WorldOptions, wanted: string[], least = 0) => {
  const [orders, stop] = [new Set<string>(), new AbortController()];
  const subject = world((w) =>
    w.host("a", async (host) => orders.add(await runProgram(program, await loadedBy(host.import)))),
  );
  const onRuns = (runs: number): void => {
    if (runs >= least && wanted.every((order) => orders.has(order))) stop.abort();
  };
  const { problem, reason } = await simulate(subject, { ...options, signal: stop.signal, onRuns });
  if (problem !== null || reason !== null) throw new Error(problem?.message ?? reason!);
  return orders;
};

/** The default search makes at least the first number of runs, and at most the second. */
const RUNS = { least: 100, most: 2_000 };
/** An order that it has not sampled must be within this bound of the exhaustive search. */
const DEVIATIONS = 4;

export const compareOrders = async (program: Program, real: ReadonlySet<string>) => {
  const [calm] = await searched(program, { replay: "1" }, []);
  const reached = await searched(program, { runs: RUNS.most }, [...real], RUNS.least);
  const rare = [...real].filter((order) => !reached.has(order));
  if (rare.length > 0)
    for (const order of await searched(program, { deviations: DEVIATIONS }, rare))
      reached.add(order);
  const broken = (orders: Iterable<string>, where: string): string[] =>
    [...orders].flatMap((order) => {
      const why = brokenBy(program, order);
      return why === null ? [] : [`${where} has ${order}, where ${why}`];
    });
  const differences = [
    ...broken(real, "Node"),
    ...broken(new Set([calm!, ...reached]), "the simulator"),
    ...[...real]
      .filter((order) => !reached.has(order))
      .map((order) => `the search misses ${order}`),
  ];
  return { differences, calm: calm!, reached };
};
