/** Global test setup: says which tests `npm test` skips, since their server is not installed. */
import { postgresFolder } from "../../checks/sim/postgres/cluster.ts";
import { folderOfProgram } from "../../checks/sim/servers/process.ts";

export const IS_INSTALLED = {
  PostgreSQL: postgresFolder() !== null,
  "redis-server": folderOfProgram("redis-server") !== null,
};

export default (): (() => void) => () => {
  for (const [server, isInstalled] of Object.entries(IS_INSTALLED))
    if (!isInstalled)
      console.log(`Skipped the tests that need ${server}: \`bash .ci/programs\` installs it.`);
};
