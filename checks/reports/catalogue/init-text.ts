/** Renders the output of `init`: the files that it wrote, and the next steps. */
import { filled } from "../../base/text.ts";
import { paint, paragraphs, wrapped } from "../render/terminal.ts";

interface Initialised {
  readonly files: readonly string[];
  /** Scripts that were added to package.json. */
  readonly scripts: Readonly<Record<string, string>>;
  /** The subcommand that runs the first file, which is also the name of the script. */
  readonly script: "check" | "simulate";
  /** Command for that script, even if package.json already defines a different one. */
  readonly command: string;
  /** Required packages that are not installed yet. */
  readonly missing: readonly string[];
  readonly isModule: boolean;
  /** Path of package.json, relative to the working directory. */
  readonly manifest: string;
  /** The working directory relative to the folder of package.json; empty if they are the same. */
  readonly folder: string;
}

export const initText = (initialised: Initialised): string => {
  const { files, scripts, script, command, missing, isModule, manifest, folder } = initialised;
  const added = Object.entries(scripts).map(
    ([name, line]) => `added to ${manifest}: the script ${name}, which runs ${line}`,
  );
  const notes = filled([
    folder !== "" && `the files are in ${folder}, a folder of the project`,
    !isModule &&
      wrapped("", `${manifest} lacks "type": "module", so the file names end in mjs or mts`),
  ]);
  const kept = `${manifest} already has a ${script} script, which was kept; the command is ${command}`;
  const race = `Both find a race. A comment in ${files[1]} says how to fix it.`;
  const wrote = files.map((file) => paint("good", `wrote ${file}`));
  const install = missing.length > 0 ? [`  npm install --save-dev ${missing.join(" ")}`] : [];
  return `${paragraphs([
    [...wrote, ...notes, ...(added.length > 0 ? added : [wrapped("", kept)])],
    ["next:", ...install, `  npx strategos ${script} ${files[0]}`, "  npx vitest run"],
    script === "simulate" ? [wrapped("", race)] : [],
  ])}\n`;
};
