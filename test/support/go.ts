/** Finds the toolchains of Go that `.ci/programs` has installed, or else the one on the path. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { GO_VERSIONS } from "../../checks/sim/consensus/program/go/runtime.ts";

const installed = GO_VERSIONS.map((version) =>
  join(homedir(), `.cache/strategos-tests/go-${version}/go`),
).filter((root) => existsSync(root));

/** The GOROOT of each toolchain, the newest last. */
export const GO_ROOTS =
  installed.length > 0
    ? installed
    : [execFileSync("go", ["env", "GOROOT"], { encoding: "utf8" }).trim()];
