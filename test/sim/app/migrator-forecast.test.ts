import { expect, test } from "vitest";
import { isAcceptedMigration } from "../../../checks/sim/app/migrator-forecast.ts";
import { project } from "../modules/project.ts";

test.for([
  "npx -y X up",
  "pnpm exec X up",
  "yarn X up",
  "cross-env MODE=a X up",
  "dotenv -e .env -- X up",
  "dotenvx run -- npm run tool -- up",
  "env-cmd -f .env X up",
  "run-s -l tool",
])("the program that `%s` runs decides whether it is accepted", (line) => {
  const accepts = (program: string): boolean => {
    const folder = project({
      "package.json": JSON.stringify({ scripts: { tool: program } }),
      "node_modules/.bin/scripted": "#!/usr/bin/env node",
      "node_modules/.bin/native": "ELF",
    });
    return isAcceptedMigration(line.replace("X", program), folder);
  };
  expect(["scripted", "native"].map(accepts)).toEqual([true, false]);
});

test("a script that calls itself is not accepted", () => {
  const folder = project({ "package.json": '{ "scripts": { "up": "npm run up" } }' });
  expect(isAcceptedMigration("npm run up", folder)).toBe(false);
});
