/** Unpacks a folder of `stored` as a user's project. */
import { cpSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { filesBelow } from "../../checks/base/host/paths.ts";
import { root, temporaryFolder } from "../cli/strategos.ts";

/** @returns a temporary copy of the folder, in which the modules have their real names. */
export const storedProject = (name: string): string => {
  const folder = temporaryFolder();
  cpSync(join(root, "test/released/stored", name), folder, { recursive: true });
  for (const file of filesBelow(folder))
    renameSync(join(folder, file), join(folder, file.replace(/\.txt$/, "")));

  writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
  mkdirSync(join(folder, "node_modules"));
  // A checkpoint recognises its model only if that imports the same package as the command.
  symlinkSync(root, join(folder, "node_modules/strategos"));
  return folder;
};
