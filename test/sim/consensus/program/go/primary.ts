import { readFileSync } from "node:fs";
import { FAULTLESS } from "../programs.ts";
import { GoProject } from "./project.ts";

/** A project whose program is `primary.go`. */
export const primaryProject = async (options: object, goroot?: string): Promise<GoProject> => {
  const project = await GoProject.init(goroot === undefined ? {} : { goroot });
  const settings = { go: ".", electionTimeout: 100, duration: 3_000, tolerance: 0, ...FAULTLESS };
  project.write("sim/main.go", readFileSync(new URL("primary.go", import.meta.url), "utf8"));
  project.write(
    "sim/raft.world.js",
    `import { consensus } from "strategos/sim";
     export default consensus(${JSON.stringify({ ...settings, ...options })});`,
  );
  return project;
};
