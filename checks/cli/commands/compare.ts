/** The command-line options of `compare`. */
import type { Command } from "commander";
import { exampleText } from "../input/options.ts";

const note = `
Three servers have to decide, or four where some may lie. After each step of a shortest run to
that, some of them stop for ever, or one is cut off. With a name, the run is shown, who can still
decide after which of its steps, and how agreement is lost, if a cut or lies are enough for that.
To compare all protocols takes about 20 seconds.

compare cap-register shows CAP and BASE side by side: one register in two configurations.
`;

export const addCompare = (program: Command, done: (status: number) => void): void => {
  program
    .command("compare")
    .description("asks every protocol that decides something what that takes, and what faults do")
    .argument("[MODEL]", "one of these protocols")
    .option("--json", "one JSON document on standard output")
    .addHelpText("after", exampleText("strategos compare raft", note))
    .action(async (model: string | undefined, flags: { json?: true }) => {
      const { runCompare } = await import("../actions/compare.ts");
      done(await runCompare(model, flags));
    });
};
