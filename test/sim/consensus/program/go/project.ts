import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { WorldReport } from "../../../../../checks/sim.ts";
import { strategosHere } from "../../../../cli/strategos.ts";
import { Project } from "../../../../docs/project.ts";
import { GO_ROOTS } from "../../../../support/go.ts";

/** Debian's packages of Go libraries can be used only as a GOPATH. */
const DEBIAN_LIBRARIES = "/usr/share/gocode";
const MODULE = "src/example.org/app";

/** A user's Go module after `init --consensus --go`. */
export class GoProject {
  readonly #project = new Project();
  readonly #environment: string;

  /** @param library a requirement for go.mod, which one of Debian's packages must provide. */
  static async init({
    library = "",
    goroot = GO_ROOTS.at(-1)!,
    flags = [] as string[],
  } = {}): Promise<GoProject> {
    const created = new GoProject(goroot, library !== "");
    const cwd = join(created.#project.folder, MODULE);
    mkdirSync(cwd, { recursive: true });
    created.write("go.mod", `module example.org/app\n\ngo 1.22\n\nrequire (\n\t${library}\n)\n`);
    expect((await strategosHere(["init", "--consensus", "--go", ...flags], { cwd })).status).toBe(
      0,
    );
    return created;
  }

  private constructor(goroot: string, needsGopath: boolean) {
    const gopath = `GO111MODULE=off GOPATH="${this.#project.folder}:${DEBIAN_LIBRARIES}"`;
    this.#environment = `PATH="${goroot}/bin:$PATH" GOTOOLCHAIN=local GOPROXY=off CGO_ENABLED=0 ${needsGopath ? gopath : ""}`;
  }

  write(file: string, text: string): void {
    this.#project.write(join(MODULE, file), text);
  }

  edit(file: string, from: string | RegExp, to: string): void {
    const text = this.#project.read(join(MODULE, file));
    expect(text).toMatch(from);
    this.write(file, text.replace(from, to));
  }

  async run(command: string) {
    const setUp = `cd ${MODULE} && export ${this.#environment}`;
    return (await this.#project.run([setUp, command]))[1]!;
  }

  /** Writes a `go` that runs a script before the real one. Returns the assignment that puts it on the path. */
  async wrapGo(script: string): Promise<string> {
    this.write("wrapped/go", `#!/bin/sh\nPATH=\${PATH#*:}\n${script}\nexec go "$@"\n`);
    await this.run("chmod +x wrapped/go");
    return 'PATH="$PWD/wrapped:$PATH"';
  }

  /** @param variables assignments for the environment, such as `VARIANT=panic`. */
  async simulate(flags: string, variables = ""): Promise<WorldReport> {
    const defaults = ["--jobs 1", "--step-timeout 120"].filter(
      (flag) => !flags.includes(flag.split(" ")[0]!),
    );
    const command = `strategos simulate sim/raft.world.js --json ${defaults.join(" ")}`;
    return JSON.parse((await this.run(`${variables} ${command} ${flags} 2>/dev/null`)).text);
  }

  /** Searches for a violation, checks that its token replays it in a new process, and returns it. */
  async violation(variables = ""): Promise<WorldReport> {
    const found = await this.simulate("--runs 300", variables);
    expect(found).toMatchObject({ problem: null, verdict: "violated" });
    const replayed = await this.simulate(`--replay '${found.schedule!.token}'`, variables);
    expect(replayed.reason).toBe(found.reason);
    return found;
  }
}
