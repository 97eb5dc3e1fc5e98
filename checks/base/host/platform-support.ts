/**
 * Strategos is made for Node on Unix. Much of it also runs on Bun, Deno and Windows, so they are
 * refused only for the features that are known to fail there.
 */
import { UsageError } from "../errors.ts";

type OtherPlatform = "Bun" | "Deno" | "Windows";

/** The platforms that cannot run each feature. */
const UNSUPPORTED = {
  // The simulator needs V8's promise hooks and Node's internal bindings.
  "the simulator": ["Bun", "Deno"],
  // Deno can report a refused connection for a request that a server has already executed, so the
  // clients would record a wrong history.
  "a cluster under faults": ["Deno"],
  // These features need process groups and a POSIX shell.
  "a temporary server": ["Windows"],
  "a local cluster": ["Windows"],
  "the test of a program": ["Windows"],
} satisfies Record<string, OtherPlatform[]>;

const REMEDIES: Readonly<Record<OtherPlatform, string>> = {
  Bun: "use Node",
  Deno: "use Node",
  Windows: "use WSL",
};

export const runsOn = (platform: OtherPlatform): boolean =>
  platform === "Windows"
    ? process.platform === "win32"
    : platform.toLowerCase() in process.versions;

/** Says that the current platform cannot run something; null if it is not among `platforms`. */
export const platformRefusal = (
  what: string,
  platforms: readonly OtherPlatform[] = ["Windows", "Bun", "Deno"],
): string | null => {
  const platform = platforms.find(runsOn);
  return platform === undefined ? null : `${platform} cannot run ${what}: ${REMEDIES[platform]}`;
};

/** @throws UsageError if the current platform cannot run the feature. */
export const assertPlatformRuns = (feature: keyof typeof UNSUPPORTED): void => {
  const refusal = platformRefusal(feature, UNSUPPORTED[feature]);
  if (refusal !== null) throw new UsageError(refusal);
};
