/** Builds the stepped program of the option `go`, with the user's toolchain. */
import { readFileSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { orNull } from "../../../../base/values.ts";
import { deterministicRuntime } from "./runtime.ts";
import { type GoWorkplace, runTool } from "./toolchain.ts";

/** The function of a test file that calls `stepped.RunTest`. */
const TEST_FUNCTION = "TestStepped";

export interface GoBuild extends GoWorkplace {
  /** A main package, as `go build` takes it, or the path of a `_test.go` file. */
  readonly target: string;
  readonly hasGoroutines: boolean;
}

/**
 * Returns the command that starts the built program.
 * @throws Error with a message for the user.
 */
export const buildGoProgram = async (build: GoBuild): Promise<readonly string[]> => {
  const { target, cwd, out, hasGoroutines } = build;
  const program = join(out, "program");
  const isTest = target.endsWith("_test.go");
  if (isTest) assertTestFunction(resolve(cwd, target));

  const { flags = [], env = {} } = hasGoroutines ? await deterministicRuntime(build) : {};
  const verb = isTest ? ["test", "-c", "-vet=off"] : ["build"];
  // With `-trimpath`, Go's cache serves a build whose overlay lies in another folder.
  const options = ["-trimpath", "-buildvcs=false", ...flags, "-o", program];
  await runTool({ ...build, env }, "go", ...verb, ...options, isTest ? packageOf(target) : target);
  if (isTest) return [program, `-test.run=^${TEST_FUNCTION}$`];

  // For any other package, `go build` writes an archive.
  if (!(statSync(program).mode & 0o100))
    throw new Error("it is no main package; to test it from inside, give `go` a _test.go file");
  return [program];
};

/** Go takes a relative path for an import path, unless it begins with a dot. */
const packageOf = (file: string): string =>
  isAbsolute(file) ? dirname(file) : `./${dirname(file)}`;

const assertTestFunction = (file: string): void => {
  const source = orNull(() => readFileSync(file, "utf8"));
  if (source === null) throw new Error("there is no such file, relative to the world's folder");
  if (!source.includes(`func ${TEST_FUNCTION}(`))
    throw new Error(`it needs a function ${TEST_FUNCTION}(*testing.T) that calls stepped.RunTest`);
};
