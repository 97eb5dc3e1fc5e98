/** Renders the output of `init`: the files that it wrote, and the next steps. */
import { nonEmptyTexts } from "../../base/text.ts";
import { paint, paragraphs, wrapText } from "../render/terminal.ts";

interface InitResult {
  readonly files: readonly string[];
  /**
   * The npm script that checks the generated model or world: its name, such as `check`, and its
   * command line. Null if the template has no script.
   */
  readonly script: { readonly name: string; readonly line: string } | null;
  /** Whether the script was added to package.json, which may already define a different one. */
  readonly isNew: boolean;
  /** The commands that the user should run next. */
  readonly next: readonly string[];
  /** Paragraphs of advice to print at the end of the output. */
  readonly advice: readonly string[];
  /** Path of package.json, relative to the working directory. */
  readonly manifest: string;
  /** Whether package.json has `"type": "module"`. */
  readonly isModule: boolean;
  /** The working directory relative to the folder of package.json; empty if they are the same. */
  readonly folder: string;
}

export const initText = (result: InitResult): string => {
  const { files, next, advice, manifest, folder } = result;
  const notes = nonEmptyTexts([
    folder !== "" &&
      !files[0]!.startsWith("..") &&
      `the files are in ${folder}, a folder of the project`,
    !result.isModule &&
      /\.m[jt]s$/.test(files[0]!) &&
      wrapText("", `${manifest} lacks "type": "module", so the file names end in mjs or mts`),
    scriptNote(result),
  ]);

  return `${paragraphs([
    [...files.map((file) => paint("good", `wrote ${file}`)), ...notes],
    ["next:", ...next.map((command) => `  ${command}`)],
    ...advice.map((text) => [wrapText("", text)]),
  ])}\n`;
};

const scriptNote = ({ script, isNew, manifest }: InitResult): string | false => {
  if (script === null) return false;
  const { name, line } = script;
  if (isNew) return `added to ${manifest}: the script ${name}, which runs ${line}`;
  const kept = `${manifest} already has a ${name} script, which was kept`;
  return wrapText("", `${kept}; the command is ${line}`);
};
