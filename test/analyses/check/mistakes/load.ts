/** Saves the source of a design, for the command line or the library. */
import { join } from "node:path";
import type { CheckReport } from "../../../../checks/index.ts";
import type { Model } from "../../../../models/language/protocol.ts";
import { reported, root, strategosHere, temporaryFolder, write } from "../../../cli/strategos.ts";

const LANGUAGE = JSON.stringify(join(root, "models/language/protocol.ts"));

const save = (source: string, folder = temporaryFolder()): string =>
  write(folder, "design.js", source.replace('"strategos/model"', LANGUAGE));

export const modelOf = async (source: string): Promise<Model> =>
  ((await import(save(source))) as { default: Model }).default;

/** Runs a command on a design. `text` has both outputs, without the line breaks of wrapping. */
export const runOn = async (source: string, command: string, ...options: readonly string[]) => {
  const cwd = temporaryFolder();
  save(source, cwd);
  const { status, out, err } = await strategosHere([command, "design.js", ...options], { cwd });
  return { status, out, text: (out + err).replaceAll(/\s+/g, " ") };
};

/** Runs `check` on a design, and returns its exit status and its JSON report. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters
export const reportOn = <Report = CheckReport>(source: string, ...options: readonly string[]) => {
  const cwd = temporaryFolder();
  save(source, cwd);
  return reported<Report>(["check", "design.js", ...options], { cwd });
};
