/** `strategos init --consensus`: a starter whose test needs no new test runner, where possible. */
import {
  isPackageMissing,
  type ModuleExtension,
  type Project,
  type ProjectAddition,
} from "./project.ts";
import { starterOf } from "./starters.ts";

export const consensusStarterOf = (
  kind: "consensus" | "bft" | "python" | `go/${"plain" | "bft" | "etcd" | "hashicorp"}`,
  name: string | undefined,
  extension: ModuleExtension,
  project: Project,
): ProjectAddition => {
  const starter = starterOf(kind, name, extension, project);
  const hasVitest = project.declares("vitest") || !isPackageMissing("vitest", project);
  // Node's own runner only strips types, which is too little for many TypeScript projects.
  if (hasVitest || extension.endsWith("ts")) return starter;

  const test = starter.files.at(-1)!;
  // The other name keeps Jest from running the file too.
  const file = project.declares("jest") ? test.file.replace(".test.", ".node.") : test.file;
  return {
    ...starter,
    files: [
      ...starter.files.slice(0, -1),
      { file, text: test.text.replace('"vitest"', '"node:test"') },
    ],
    devDependencies: ["strategos"],
    next: [...starter.next.slice(0, -1), `node --test ${file}`],
  };
};
