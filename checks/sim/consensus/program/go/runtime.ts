/** Prepares the deterministic runtime of `goroutines: true`, and tests it in an unknown release of Go. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { listed } from "../../../../base/text.ts";
import { GO_TEMPLATES, writeOverlay } from "./overlay.ts";
import { type GoWorkplace, runTool } from "./toolchain.ts";

/** The releases with whose runtimes the patches are tested. */
export const GO_VERSIONS = ["1.25", "1.26"];

/** The self-test must print the same in this many processes. */
const SELF_TEST_PROCESSES = 3;

/** The flags and the environment with which `go build` uses the patched runtime. */
interface PatchedRuntime {
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const SETTINGS = ["GOVERSION", "GOROOT", "GOMODCACHE", "GOFLAGS"] as const;
type GoSettings = Record<(typeof SETTINGS)[number], string>;

/** @throws Error with a message for the user. */
export const deterministicRuntime = async (place: GoWorkplace): Promise<PatchedRuntime> => {
  const settings = JSON.parse(
    await runTool(place, "go", "env", "-json", ...SETTINGS),
  ) as GoSettings;
  const { GOVERSION } = settings;
  if (GO_VERSIONS.includes(/^go(\d+\.\d+)/.exec(GOVERSION)?.[1] ?? ""))
    return patchRuntime(settings, place.out);

  try {
    const runtime = patchRuntime(settings, place.out);
    await runSelfTest(place, runtime);
    return runtime;
  } catch (error) {
    if (place.signal.aborted) throw error;
    throw new Error(
      `\`goroutines\` cannot make ${GOVERSION} deterministic (${(error as Error).message}), so install ` +
        `Go ${listed(GO_VERSIONS, "or")}, or set GOTOOLCHAIN=go${GO_VERSIONS.at(-1)}.0`,
      { cause: error },
    );
  }
};

const patchRuntime = ({ GOROOT, GOMODCACHE, GOFLAGS }: GoSettings, out: string): PatchedRuntime => {
  // Go refuses to overlay a file of its module cache, where it keeps downloaded toolchains.
  const isDownloaded = GOMODCACHE !== "" && GOROOT.startsWith(`${GOMODCACHE}/`);
  const goroot = isDownloaded ? join(out, "goroot") : GOROOT;
  if (isDownloaded) symlinkSync(GOROOT, goroot);

  // The flag `-tags` replaces the one in GOFLAGS.
  const tags = ["stepped_goroutines", ...(/-tags=(\S+)/.exec(GOFLAGS)?.slice(1) ?? [])];
  const path = `${goroot}/bin:${process.env["PATH"]}`;
  return {
    flags: ["-overlay", writeOverlay(goroot, out), `-tags=${tags.join(",")}`],
    env: isDownloaded ? { GOROOT: goroot, GOTOOLCHAIN: "local", PATH: path } : {},
  };
};

const runSelfTest = async (place: GoWorkplace, { flags, env }: PatchedRuntime): Promise<void> => {
  const program = join(place.out, "selftest");
  const source = join(GO_TEMPLATES, "selftest/main.go");
  await runTool({ ...place, env }, "go", "build", "-trimpath", ...flags, "-o", program, source);

  const outputs = new Set<string>();
  for (let count = 0; count < SELF_TEST_PROCESSES; count++)
    outputs.add(await runTool(place, program));
  if (outputs.size > 1) throw new Error("a self-test gives different results for one seed");
};
