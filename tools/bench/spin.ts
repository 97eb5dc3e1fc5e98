/**
 * Compiles and runs the Promela files in `spin/`. SPIN counts stored plus matched states as
 * transitions, which equals the engine's `generated`. Its hash table is sized from the known number
 * of states, which a user would have to guess.
 */
import { mkdtempSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { run, succeeded } from "./command.ts";
import type { Size } from "./protocols.ts";

export const PROMELA_FOLDER = join(import.meta.dirname, "spin");

export interface Variant {
  readonly name: string;
  readonly spin?: readonly string[];
  readonly gcc: readonly string[];
  readonly verifier?: readonly string[];
}

const CORES = Math.max(2, availableParallelism());
const FLAGS = ["-O3", "-w", "-DSAFETY", "-DNOFAIR", "-DNOCLAIM", "-DNOBOUNDCHECK", "-DMEMLIM=4096"];

/** The fastest flags that we found. -DNOCOMP saves a sixth of the time, and costs a little memory. */
export const ONE_CORE: Variant = { name: "one core", gcc: ["-DNOREDUCE", "-DNOCOMP"] };

export const MULTI_CORE: Variant = {
  name: "-DNCORE",
  gcc: [...ONE_CORE.gcc, `-DNCORE=${CORES}`, "-DVMAX=256"],
  // The depth at which a core hands states over. The default of 20 suits deeper searches.
  verifier: ["-z8"],
};

/** It saves no state of these models: each step uses the network, a limit or an observed variable. */
export const PARTIAL_ORDER: Variant = {
  name: "partial-order reduction",
  spin: ["-DPROCESSES"],
  gcc: ["-DNOCOMP"],
};

export const PARALLEL_BFS: Variant = {
  name: "-DBFS_PAR",
  // Its default table stores only hashes, and may miss states; with -DNO_HC it needs 8 GiB.
  gcc: ["-DNOREDUCE", "-DBFS_PAR", "-DNO_TDH"],
  verifier: [`-u${CORES}`],
};

/** Stores only hashes, so that a search of minutes fits into memory. It may miss a few states. */
export const HASH_COMPACT: Variant = {
  name: "-DHC4",
  gcc: ["-DNOREDUCE", "-DHC4", "-UMEMLIM", "-DMEMLIM=8192"],
};

export const hasSpin = async (): Promise<boolean> =>
  (await run("spin", ["-V"])).status === 0 && (await run("gcc", ["--version"])).status === 0;

interface Search {
  readonly verdict: "holds" | "violated" | "incomplete";
  readonly states: number;
  readonly generated: number;
  /** Of one process, as is the peak memory. */
  readonly cpuSeconds: number;
  readonly bytes: number;
}

export interface SpinRun extends Search {
  /** Elapsed, without the compilation. */
  readonly seconds: number;
}

export interface Verifier {
  /** The elapsed time of spin and gcc. */
  readonly compileSeconds: number;
  /** Null if the verifier fails, as for lack of shared memory. */
  readonly search: (maxSeconds?: number) => Promise<SpinRun | null>;
}

/** @param folder a temporary folder, in which the verifier gets its own. */
export const verifierOf = async (
  folder: string,
  promelaFile: string,
  size: Omit<Size, "generated">,
  variant: Variant,
): Promise<Verifier> => {
  const cwd = mkdtempSync(join(folder, "spin-"));
  const macros = Object.entries({ ...size.parameters, ...size.limits }).map(
    ([name, value]) => `-D${name}=${Number(value)}`,
  );
  const began = performance.now();
  const generate = ["-a", ...macros, ...(variant.spin ?? []), promelaFile];
  succeeded("spin", await run("spin", generate, { cwd }));
  const sources = ["pan.c", join(PROMELA_FOLDER, "usage.c")];
  succeeded("gcc", await run("gcc", [...FLAGS, ...variant.gcc, "-o", "pan", ...sources], { cwd }));
  // Three to six slots for each state are fastest. -n and -E mute unreached code and end states.
  const table = `-w${Math.ceil(Math.log2(3 * size.states))}`;
  const args = [table, "-m1000", "-n", "-E", ...(variant.verifier ?? [])];
  const search = async (maxSeconds = 0): Promise<SpinRun | null> => {
    const since = performance.now();
    // Only on SIGINT does a multi-core verifier release its shared memory.
    const options = { cwd, killSignal: "SIGINT", timeout: Math.ceil(1_000 * maxSeconds) } as const;
    const { status, stdout } = await run(join(cwd, "pan"), args, options);
    const seconds = (performance.now() - since) / 1_000;
    return status === 0 ? { ...searchIn(stdout), seconds } : null;
  };
  return { compileSeconds: (performance.now() - began) / 1_000, search };
};

/** Parses the output of a verifier. */
export const searchIn = (output: string): Search => {
  const numberAt = (pattern: RegExp): number => {
    const [, found] = pattern.exec(output) ?? [];
    if (found === undefined)
      throw new Error(`SPIN's output does not match ${pattern.source}:\n${output}`);
    return Number(found);
  };
  const isWhole = numberAt(/errors: (\d+)/) === 0 && !/not completed|depth too small/.test(output);
  return {
    verdict: output.includes("assertion violated") ? "violated" : isWhole ? "holds" : "incomplete",
    states: numberAt(/([\d.e+]+) states, stored/),
    generated: numberAt(/([\d.e+]+) transitions/),
    cpuSeconds: numberAt(/CPU time ([\d.]+) seconds/),
    bytes: numberAt(/peak memory (\d+) bytes/),
  };
};
