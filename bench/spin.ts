/**
 * Benchmarks SPIN on the same state spaces. The Promela files in `spin/` are compiled with spin and
 * gcc in a temporary folder, which is always removed.
 *
 * SPIN counts stored plus matched states as transitions, which here equals the engine's count,
 * initial state and self-loops included. It prints seven digits. Time is the verifier's CPU time,
 * without compilation. Memory is as SPIN reports it. Both depend on the size of the hash table,
 * which is chosen from the known number of states.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PromelaModel } from "./case.ts";
import { run, succeeded } from "./command.ts";
import type { Measurement } from "./measure.ts";

export const NOT_INSTALLED =
  "SPIN: not measured, spin and gcc are not installed (Debian packages spin, gcc)";

interface Variant {
  readonly name: string;
  /** Whether the engine's speed target is relative to this SPIN configuration. */
  readonly isDepthFirst: boolean;
  readonly compilerFlags: readonly string[];
  /** The least number of slots in the hash table for each state. */
  readonly slots: number;
}

const FLAGS = ["-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DNOCLAIM", "-DXUSAFE", "-DMEMLIM=8192"];
/**
 * SPIN's flags. Paths have at most 30 steps; `-n -E` mute unreached code and invalid end states.
 */
const VERIFIER_FLAGS = ["-m1000", "-n", "-E"];

const FASTEST: Variant = {
  name: "depth-first",
  isDepthFirst: true,
  compilerFlags: ["-O3", "-DNOBOUNDCHECK", ...FLAGS],
  slots: 4,
};
const OTHERS: readonly Variant[] = [
  {
    name: "smaller table",
    isDepthFirst: true,
    compilerFlags: ["-O2", ...FLAGS],
    slots: 1,
  },
  {
    name: "COLLAPSE",
    isDepthFirst: false,
    compilerFlags: ["-O3", "-DCOLLAPSE", ...FLAGS],
    slots: 1,
  },
  {
    name: "breadth-first",
    isDepthFirst: false,
    compilerFlags: ["-O3", "-DBFS", ...FLAGS],
    slots: 1,
  },
];

/** Runs SPIN verifiers, compiling each on first use. */
export interface Spin {
  readonly variants: readonly Variant[];
  readonly measure: (variant: Variant, text: PromelaModel, states: number) => Promise<Measurement>;
}

/**
 * Runs a task with SPIN, or with null if SPIN is not installed.
 * @param promelaFolder the folder of the Promela files
 */
export const withSpin = async <T>(
  promelaFolder: string,
  hasAll: boolean,
  task: (spin: Spin | null) => Promise<T>,
): Promise<T> => {
  if (!(await isInstalled("spin", "-V")) || !(await isInstalled("gcc", "--version")))
    return task(null);
  const folder = await mkdtemp(join(tmpdir(), "strategos-spin-"));
  const timer = join(promelaFolder, "cpu-time.c");
  const built = new Map<string, string>();
  try {
    const measure = async (
      variant: Variant,
      { name, size = 0 }: PromelaModel,
      states: number,
    ): Promise<Measurement> => {
      const key = `${variant.name}, ${name} ${size}`;
      const defined = [`-DN=${size}`, join(promelaFolder, `${name}.pml`)];
      const program =
        built.get(key) ??
        (await build(folder, defined, [...variant.compilerFlags, timer], built.size));
      built.set(key, program);
      const table = `-w${Math.ceil(Math.log2(variant.slots * states))}`;
      return measurementOf(succeeded("SPIN", await run(program, [table, ...VERIFIER_FLAGS])));
    };
    return await task({ variants: hasAll ? [FASTEST, ...OTHERS] : [FASTEST], measure });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
};

const isInstalled = async (command: string, flag: string): Promise<boolean> =>
  (await run(command, [flag])).status === 0;

const build = async (
  cwd: string,
  defined: readonly string[],
  compilerArguments: readonly string[],
  number: number,
): Promise<string> => {
  const program = join(cwd, `explorer-${number}`);
  succeeded("spin", await run("spin", ["-a", ...defined], { cwd }));
  const args = [...compilerArguments, "-w", "-o", program, "pan.c"];
  succeeded("gcc", await run("gcc", args, { cwd }));
  return program;
};

/** Parses the output of SPIN. */
export const measurementOf = (output: string): Measurement => {
  const numberAt = (pattern: RegExp): number => {
    const [, found] = pattern.exec(output) ?? [];
    if (found === undefined)
      throw new Error(`SPIN's output does not match ${pattern.source}:\n${output}`);
    return Number(found);
  };
  const errors = numberAt(/errors: (\d+)/);
  const seconds = numberAt(/CPU time ([\d.]+) seconds/);
  return {
    verdict: errors === 0 && !output.includes("Search not completed") ? HOLDS : "violated",
    states: numberAt(/([\d.e+]+) states, stored/),
    generated: numberAt(/([\d.e+]+) transitions/),
    depth: null,
    seconds,
    peak: numberAt(/([\d.]+)\s+total actual memory usage/) * 2 ** 20,
    arrays: null,
    gap: null,
  };
};
const HOLDS = "holds-within-bounds";
