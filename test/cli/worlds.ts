/** A user's world for the tests of the CLI. */
import { temporaryFolder, write } from "./strategos.ts";

/**
 * Defines `counter(isAtomic, defaults)`: two hosts add 1 to a remote number. Unless they do so
 * atomically, one late message loses an update. The read is on line 9.
 */
const definition = (from: string): string => `import { world } from "${from}";
const counter = (isAtomic: boolean, defaults = {}) => world((w) => {
  let [value, done] = [0, 0];
  const db = { get: () => value, set: (to: number) => void (value = to), add: () => void value++ };
  for (const [name, start] of [["a", 0], ["b", 5]] as const)
    w.host(name, { start }, async (host) => {
      const remote = host.remote("db", db);
      if (isAtomic) await remote.add();
      else await remote.set((await remote.get()) + 1);
      done++;
    });
  w.always("no lost update", () => value >= done);
  w.always("at most two", () => value <= 2);
  w.sometimes("both add", () => done === 2);
}, defaults);`;

/** Writes `counter.ts` to a new folder: the definition of `counter`, then more lines. */
export const counterFolder = (from: string, ...lines: readonly string[]): string => {
  const folder = temporaryFolder();
  write(folder, "counter.ts", definition(from), ...lines);
  return folder;
};

/** The arguments of the last command that an output offers. */
export const lastCommandIn = (text: string): readonly string[] => {
  const [, line = ""] = /npx strategos (.*)\n$/.exec(text) ?? [];
  return [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
};
