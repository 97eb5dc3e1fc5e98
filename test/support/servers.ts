/** The real servers that worlds can run. `.ci/run` installs both; `npm test` needs neither. */
import { describe } from "vitest";
import { postgresFolder } from "../../checks/sim/postgres/cluster.ts";
import { folderOfProgram } from "../../checks/sim/servers/process.ts";
import { IS_QUICK } from "./tiers.ts";

const IS_INSTALLED = {
  PostgreSQL: postgresFolder() !== null,
  "redis-server": folderOfProgram("redis-server") !== null,
};

/** `describe` for tests that need a server. Without it `npm test` skips them; other tiers fail. */
export const describeWith =
  (server: keyof typeof IS_INSTALLED) =>
  (title: string, tests: () => void): void => {
    const isSkipped = IS_QUICK && !IS_INSTALLED[server];
    if (isSkipped) console.warn(`Skipped "${title}": it needs ${server}, which is not installed.`);
    describe.skipIf(isSkipped)(title, tests);
  };
