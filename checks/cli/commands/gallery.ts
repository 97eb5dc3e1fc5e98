/** The command-line options of `gallery`. */
import type { Command } from "commander";
import type { GalleryFlags } from "../actions/gallery.ts";
import { addPage, exampleText } from "../options/shared.ts";

export const addGallery = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("gallery")
    .description("list famous bugs, or show one with its counterexample and its fix")
    .argument("[NAME]", "the bug to show");
  addPage(command, "gallery")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos gallery figure-8"))
    .action(async (name: string | undefined, flags: GalleryFlags) => {
      const { runGallery } = await import("../actions/gallery.ts");
      done(await runGallery(name, flags));
    });
};
