/** The real servers that worlds can run. `.ci/run` installs both; `npm test` needs neither. */
import { describe } from "vitest";
import { IS_INSTALLED } from "./installed.ts";
import { IS_QUICK } from "./tiers.ts";

/** `describe` for tests that need a server. Without it `npm test` skips them; other tiers fail. */
export const describeWith = (server: keyof typeof IS_INSTALLED) =>
  describe.skipIf(IS_QUICK && !IS_INSTALLED[server]);
