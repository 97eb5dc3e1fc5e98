/** Builds the stepped program of the option `go`, with the user's toolchain. */
import { execFile } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { listed, truncated } from "../../../../base/text.ts";
import { GO_VERSIONS, writeOverlay } from "./overlay.ts";

/** A message quotes this many characters of the compiler's errors. */
const MAX_ERRORS = 1_500;

export interface GoBuild {
  /** The main package, as `go build` takes it. */
  readonly target: string;
  readonly hasGoroutines: boolean;
  /** The folder in which `go` runs. */
  readonly cwd: string;
  /** An empty folder, which gets the program. */
  readonly out: string;
  readonly signal: AbortSignal;
}

/**
 * Returns the path of the built program.
 * @throws Error with a message for the user.
 */
export const buildGoProgram = async (build: GoBuild): Promise<string> => {
  const program = join(build.out, "program");
  const { flags = [], env = {} } = build.hasGoroutines ? await deterministicRuntime(build) : {};
  // With `-trimpath`, Go's cache serves a build whose overlay lies in another folder.
  const args = ["build", "-trimpath", "-buildvcs=false", ...flags, "-o", program, build.target];
  await runGo(build, args, env);
  return program;
};

/** Returns the flags and the environment with which `go build` uses the patched runtime. */
const deterministicRuntime = async (build: GoBuild) => {
  const names = ["GOVERSION", "GOROOT", "GOMODCACHE", "GOFLAGS"] as const;
  const { GOVERSION, GOROOT, GOMODCACHE, GOFLAGS } = JSON.parse(
    await runGo(build, ["env", "-json", ...names]),
  ) as Record<(typeof names)[number], string>;

  if (!GO_VERSIONS.includes(/^go(\d+\.\d+)/.exec(GOVERSION)?.[1] ?? ""))
    throw new Error(
      `\`goroutines\` needs Go ${listed(GO_VERSIONS, "or")}, and not ${GOVERSION}, so install one of those or set GOTOOLCHAIN=go${GO_VERSIONS.at(-1)}.0`,
    );

  // Go refuses to overlay a file of its module cache, where it keeps downloaded toolchains.
  const isDownloaded = GOMODCACHE !== "" && GOROOT.startsWith(`${GOMODCACHE}/`);
  const goroot = isDownloaded ? join(build.out, "goroot") : GOROOT;
  if (isDownloaded) symlinkSync(GOROOT, goroot);

  // The flag `-tags` replaces the one in GOFLAGS.
  const tags = ["stepped_goroutines", ...(/-tags=(\S+)/.exec(GOFLAGS)?.slice(1) ?? [])];
  const path = `${goroot}/bin:${process.env["PATH"]}`;
  return {
    flags: ["-overlay", writeOverlay(goroot, build.out), `-tags=${tags.join(",")}`],
    env: isDownloaded ? { GOROOT: goroot, GOTOOLCHAIN: "local", PATH: path } : {},
  };
};

const runGo = async ({ cwd, signal }: GoBuild, args: readonly string[], env = {}) => {
  try {
    const options = { cwd, signal, env: { ...process.env, ...env } };
    return (await promisify(execFile)("go", args, options)).stdout;
  } catch (error) {
    if (signal.aborted)
      throw new Error("its build was stopped, and Go's cache keeps what is done", { cause: error });
    const { code, stderr, message } = error as Error & { code?: unknown; stderr?: string };
    const errors = (stderr?.trim() || message).replaceAll(/\s*\n\s*/g, " | ");
    const reason =
      code === "ENOENT"
        ? "`go` is not on the PATH; get it from https://go.dev/dl"
        : `\`go ${args[0]}\` failed: ${truncated(errors, MAX_ERRORS)}`;
    throw new Error(reason, { cause: error });
  }
};
