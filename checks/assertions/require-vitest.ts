/** Refuses an old Vitest, which pnpm and Yarn install in spite of our `peerDependencies`. */
import { UsageError } from "../base/errors.ts";
import { readVitestVersion } from "../base/host/vitest-version.ts";

const OLDEST_VITEST = 5;

/** @throws UsageError if the installed Vitest is older than the matchers need. */
export const requireCurrentVitest = (): void => {
  const version = readVitestVersion();
  if (Number.parseInt(version) >= OLDEST_VITEST) return;

  throw new UsageError(
    `strategos/vitest needs Vitest ${OLDEST_VITEST} or later, but this is Vitest ${version}: install vitest@latest`,
  );
};
