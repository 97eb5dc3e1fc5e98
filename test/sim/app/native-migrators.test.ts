import { expect, test } from "vitest";
import { translateMigrator } from "../../../checks/sim/app/native-migrators.ts";
import { project } from "../modules/project.ts";

const stepsOf = (command: string, scripts: object = {}) => {
  const folder = project({
    "package.json": JSON.stringify({ scripts, prisma: { seed: "node seed.js" } }),
    "prisma/migrations/1/migration.sql": "",
  });
  return translateMigrator(command, folder).map(({ step }) => step);
};

test("a translated script keeps the scripts that npm runs before and after it", () => {
  const scripts = { predb: "psql -f a.sql", db: "psql -f b.sql", postdb: "node seed.js" };
  expect(stepsOf("npm run db", scripts)).toEqual(["a.sql", "b.sql", "npm run postdb"]);
  expect(stepsOf("npm run db", { db: "node a.js", postdb: "node b.js" })).toEqual(["npm run db"]);
});

test.for(["prisma generate & node seed.js", "prisma migrate deploy\nnode seed.js"])(
  "no part of %j is dropped",
  (command) => expect(stepsOf(command)).toEqual([command]),
);

test("a redirection does not prevent the translation", () => {
  expect(stepsOf("psql -f a.sql 2>&1")).toEqual(["a.sql"]);
});

test("Prisma's seed keeps the variables of its command", () => {
  expect(stepsOf("STOCK=1 npx prisma db seed")).toEqual(["STOCK=1 node seed.js"]);
  expect(stepsOf("prisma db seed")).toEqual(["node seed.js"]);
});
