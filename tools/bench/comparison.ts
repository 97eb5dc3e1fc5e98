/** Runs the protocols of `protocols.ts` on the built program and on SPIN, and verifies all counts. */
import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Context, medianOf } from "./benchmark.ts";
import { runJsonScript } from "./command.ts";
import {
  comparisonTexts,
  type EngineFigures,
  protocolTexts,
  type SpinFigures,
} from "./comparison-text.ts";
import { printTable, showProgress } from "./output.ts";
import type { Usage } from "./probe.ts";
import { type Build, scriptOf, timeProgram, withFolder } from "./program.ts";
import type { Protocol, Size } from "./protocols.ts";
import * as spin from "./spin.ts";
import type { DelegatedRun } from "./delegated.ts";

interface Selection {
  readonly protocols: readonly Protocol[];
  readonly builds: readonly Build[];
  /** Whether SPIN also tries the options that have never been its fastest. */
  readonly spinAll: boolean;
}

/** A tool that is ready to search one protocol. */
interface Tool<Figures> {
  readonly round: () => Promise<void>;
  /** Takes the measurements that are not repeated, and the medians of the others. */
  readonly figures: () => Promise<Figures>;
}

export const compareWithSpin = (
  { smoke, rounds }: Context,
  { protocols, builds, spinAll }: Selection,
): Promise<readonly string[]> =>
  withFolder(async (folder) => {
    const others = [spin.MULTI_CORE, ...(spinAll ? [spin.PARTIAL_ORDER, spin.PARALLEL_BFS] : [])];
    const hasSpin = !smoke && (await spin.hasSpin());
    const rows = [];
    const measured = smoke ? protocols.slice(0, 1) : protocols;
    for (const protocol of measured) {
      const size = smoke ? "tiny" : "full";
      const rival = hasSpin ? await spinFor(folder, protocol, others) : null;
      const engines = builds.map((build) => engineFor(folder, build, protocol, size));
      for (let round = 1; round <= rounds; round++) {
        showProgress(`${protocol.name}, round ${round} of ${rounds}`);
        for (const tool of [rival, ...engines]) await tool?.round();
      }
      const ours = [];
      for (const engine of engines) ours.push(await engine.figures());
      rows.push({ name: protocol.name, ...protocol[size], spin: await rival?.figures(), ours });
      // Each protocol takes minutes, so its column is also printed ahead of the whole table.
      if (measured.length > 1) printTable(protocolTexts(rows.at(-1)!));
    }
    return [
      ...comparisonTexts(rows),
      ...(hasSpin || smoke
        ? []
        : ["SPIN: not measured; it needs the Debian packages spin and gcc"]),
    ];
  });

type Counts = Pick<Size, "states" | "generated">;

/** @throws if a search without reductions has other counts than it must. */
export const verified = <Found extends Counts>(who: string, found: Found, size: Counts): Found => {
  if (found.states === size.states && found.generated === size.generated) return found;
  const text = ({ states, generated }: Counts) => `${states} states and ${generated} transitions`;
  throw new Error(`${who}: expected ${text(size)}, actual ${text(found)}`);
};

const medianBy = <Key extends string>(runs: readonly Record<Key, number>[], key: Key) =>
  medianOf(runs.map((run) => run[key]));

const spinFor = async (
  folder: string,
  { name, full }: Protocol,
  others: readonly spin.Variant[],
): Promise<Tool<SpinFigures>> => {
  const file = join(spin.PROMELA_FOLDER, `${name}.pml`);
  const checked = (found: spin.SpinRun | null, variant: spin.Variant): spin.SpinRun => {
    const who = `SPIN, ${variant.name}, ${name}`;
    if (found?.verdict !== "holds") throw new Error(`${who}: ${found?.verdict ?? "failed"}`);
    return variant === spin.PARTIAL_ORDER ? found : verified(who, found, full);
  };
  showProgress(`SPIN: compiling ${name}`);
  const { search, compileSeconds } = await spin.verifierOf(folder, file, full, spin.ONE_CORE);
  const runs: spin.SpinRun[] = [];
  return {
    round: async () => void runs.push(checked(await search(), spin.ONE_CORE)),
    figures: async () => {
      const seconds = medianBy(runs, "seconds");
      const verdicts = [{ name: spin.ONE_CORE.name, seconds, compileSeconds, states: full.states }];
      for (const variant of others) {
        showProgress(`SPIN, ${variant.name}, ${name}`);
        const verifier = await spin.verifierOf(folder, file, full, variant);
        const found = await verifier.search();
        const works = found !== null && found.verdict !== "incomplete";
        const { seconds, states } = works ? checked(found, variant) : { seconds: NaN, states: NaN };
        const { compileSeconds } = verifier;
        verdicts.push({ name: variant.name, seconds, compileSeconds, states });
      }
      return { cpuSeconds: medianBy(runs, "cpuSeconds"), bytes: medianBy(runs, "bytes"), verdicts };
    },
  };
};

/** Writes the module that a user would check, and returns its path. */
const modelFile = (
  folder: string,
  build: Build,
  protocol: Protocol,
  size: Size,
  form: "bounded" | "unreduced",
): string => {
  const from = (path: string): string => JSON.stringify(pathToFileURL(path));
  const original = join(build.root, "dist/models", protocol.folder, `${protocol.name}.js`);
  const file = join(folder, `${build.name}-${protocol.name}-${form}.mjs`);
  const lines = [
    `import model from ${from(original)};`,
    `import { ${form} } from ${from(scriptOf(build, "protocols"))};`,
    `export default ${form}(model, ${JSON.stringify(protocol)}, ${JSON.stringify(size)});`,
  ];
  writeFileSync(file, lines.join("\n"));
  return file;
};

const engineFor = (
  folder: string,
  build: Build,
  protocol: Protocol,
  sizeName: "full" | "tiny",
): Tool<EngineFigures> => {
  const [size, who] = [protocol[sizeName], `${build.name}, ${protocol.name}`];
  const search = async (form: "bounded" | "unreduced", ...options: readonly string[]) => {
    const file = modelFile(folder, build, protocol, size, form);
    // With a single command or request, some invariants cannot fail, which gives exit status 1.
    const timing = await timeProgram(build, ["check", file, "--json", ...options], [0, 1]);
    const report = JSON.parse(timing.output) as Counts & {
      verdict: string;
      assumptions?: object[];
    };
    if (report.verdict !== "holds-within-bounds" || report.assumptions?.length)
      throw new Error(`${who} has no unconditional pass:\n${timing.output}`);
    return { ...timing, states: report.states, generated: report.generated };
  };
  const runs: Record<"one" | "two" | "verdict", Awaited<ReturnType<typeof search>>>[] = [];
  const median = (run: "one" | "two" | "verdict", key: "seconds" | "states" | keyof Usage) =>
    medianOf(runs.map((all) => all[run][key]));
  return {
    round: async () => {
      const { output: help } = await timeProgram(build, ["check", "--help"]);
      runs.push({
        one: verified(who, await search("unreduced", "--method=search", "--threads=1"), size),
        two: verified(who, await search("unreduced", "--method=search", "--threads=2"), size),
        verdict: await search("bounded", ...(help.includes("--fastest") ? ["--fastest"] : [])),
      });
    },
    figures: async () => {
      // Code that is not bundled is a tenth slower, so both figures come from the same script.
      const mainSeconds = async (threads: number): Promise<number> => {
        const args = [protocol.name, sizeName, String(threads)];
        const found = (await runJsonScript(scriptOf(build, "delegated"), args)) as DelegatedRun;
        return verified(who, found, size).mainSeconds ?? NaN;
      };
      // Enough workers to stay ahead, so that they also look up the visited set.
      const delegated = await mainSeconds(Math.max(3, availableParallelism()));
      return {
        build: build.name,
        cpuSeconds: median("one", "cpuSeconds"),
        bytes: median("one", "bytes"),
        oneThread: median("one", "seconds"),
        twoThreads: median("two", "seconds"),
        serialShare: delegated / (await mainSeconds(1)),
        verdictSeconds: median("verdict", "seconds"),
        verdictStates: median("verdict", "states"),
      };
    },
  };
};
