/** What the command lines of `verify.ts` and `ci.ts` share. */
import { Command, InvalidArgumentError } from "commander";
import { type Costs, secondsOf } from "./costs.ts";

/**
 * A command with `--plan` and `--record`. Wrong arguments end it with status 2.
 * @param recorded says in the help which files `--record` measures.
 */
export const queueCommand = (name: string, recorded: string): Command =>
  new Command(name)
    .option("--plan", "only print what would run, in its order")
    .option("--record", `record the costs and footprints of ${recorded}`)
    .on("option:record", () => {
      if (process.platform === "linux") return;
      console.error("error: --record needs Linux, which reports the CPU time of child processes");
      process.exit(2);
    })
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));

export const wholeNumber = (text: string): number => {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("Expected a whole number.");
  return Number(text);
};

const unknownText = (files: readonly string[], costs: Costs): string => {
  const { length } = files.filter((file) => !costs.has(file));
  return length === 0 ? "" : `, without the ${length} new files`;
};

/** A section of the output of `--plan`: some test files, each with its recorded CPU seconds. */
export const planText = (title: string, files: readonly string[], costs: Costs): string =>
  [
    `=== ${title}: ${files.length} files, ${Math.round(secondsOf(files, costs))} CPU seconds${unknownText(files, costs)}`,
    ...files.map(
      (file) => `${(costs.get(file)?.seconds.toFixed(1) ?? "new").padStart(7)}  ${file}`,
    ),
  ].join("\n");
